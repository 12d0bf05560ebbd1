#!/bin/bash
# Installs what a step needs and is missing: tools/bootstrap.sh build|check|bench|fuzz|docs|wheel|aarch64 [--no-python]
# Prints nothing and touches nothing when all is there. With --no-python only the system's packages
# are installed: tools/check.py asks for Python's while it builds.
set -euo pipefail
cd "$(dirname "$0")/.."

build="gcc libc6-dev make cmake ninja-build pkg-config libjemalloc-dev graphviz git tzdata
       $(sed -n 's/^[^#]* //p' cmake/libraries.txt)"
# iproute2: networks for the tests of several hosts. libunistring: GnuTLS names it when one
# links statically, as the install test does. libcairo2 draws PNG pictures. g++: other people's
# libraries. locales: other people's numbers. abigail-tools: abidiff. nginx-light, postgresql,
# mariadb: servers that tests start on loopback. MariaDB's core packages have no system service.
fuzz="clang libclang-rt-dev"
check="$fuzz ccache mold libcmocka-dev clang-format clang-tidy python3 python3-venv
       libunistring-dev libcairo2 iproute2 openssl g++ locales abigail-tools
       nginx-light postgresql mariadb-server-core mariadb-client-core"
bench="libtbb-dev"
# A browser for the live page. Elsewhere it has other names, and the tests that want it are skipped.
if grep -qsx 'ID=debian' /etc/os-release; then check="$check chromium-driver"; fi

step=${1:-build}
case $step in
build) packages=$build ;;
check) packages="$build $check" ;;
bench) packages="$build $check $bench" ;;
fuzz)  packages="$build $fuzz" ;;
docs)  packages="$build python3 python3-venv" ;;
wheel) packages="make cmake ninja-build pkg-config python3 python3-venv dpkg-dev iproute2 openssl" ;;
aarch64) packages="cmake ninja-build pkg-config gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user" ;;
*)     echo "usage: tools/bootstrap.sh build|check|bench|fuzz|docs|wheel|aarch64 [--no-python]" >&2; exit 2 ;;
esac

# Those of $packages that dpkg does not have.
missing_packages() {
    local have
    have=$(dpkg-query -W -f '${db:Status-Status} ${Package}\n' $packages 2>/dev/null |
           sed -n 's/^installed //p') || true
    comm -23 <(printf '%s\n' $packages | sort -u) <(sort -u <<<"$have")
}

install_packages() {
    local missing become=
    if ! command -v apt-get >/dev/null; then
        # Without apt we cannot tell what is there: a compiler and the libraries decide.
        printf '%s\n' "No apt-get here. cdask needs (Debian's names):" $packages >&2
        exit 1
    fi
    missing=$(missing_packages)
    [ -n "$missing" ] || return 0
    if [ "$(id -u)" != 0 ]; then
        become=sudo
        if ! command -v sudo >/dev/null; then
            printf '%s\n' "Neither root nor sudo. Please have these installed:" $missing >&2
            exit 1
        fi
    fi
    echo "bootstrap: installing" $missing
    $become apt-get update -qq
    $become env DEBIAN_FRONTEND=noninteractive \
        apt-get install -y -qq --no-install-recommends $missing >/dev/null
}

# A python3 new enough for today's pandas and able to make virtual environments. The system's own is
# asked first: the first on PATH may be a version manager's, which are often compiled without a
# profile and take a tenth longer.
find_python() {
    local python
    for python in /usr/bin/python3 python3; do
        if "$python" -c 'import sys, venv, ensurepip; sys.exit(sys.version_info < (3, 11))' \
            2>/dev/null; then
            echo "$python"
            return
        fi
    done
    return 1
}

# install_into VENV WHAT...: by VENV's own pip, or else by that of build/venv. Python compiles
# a module when it is first imported, and most never are: pip would take as long for all of them as
# for the rest of its work.
install_into() {
    local pip=build/venv/bin/python
    [ ! -e "$1/bin/pip" ] || pip=$1/bin/python
    "$pip" -m pip --python "$1/bin/python" install -q --disable-pip-version-check \
        --no-compile --retries 1 --timeout 30 "${@:2}" >>build/pip.log 2>&1
}

# install_python FILE VENV COST: FILE's requirements into VENV, unless this very FILE is in.
# COST says what is lost when the packages cannot be had.
install_python() {
    local file=$1 venv=$2 cost=$3 stamp python
    stamp=$venv/$(sha256sum "$file" | cut -c1-16).installed
    [ ! -e "$stamp" ] || return 0
    if ! python=$(find_python); then
        echo "bootstrap: no python3 >= 3.11 with venv: $cost"
        return
    fi
    echo "bootstrap: installing $file into $venv"
    if [ "$venv" = build/venv ]; then
        "$python" -m venv --clear "$venv"
        : >build/pip.log
        # It reads the index in half the time of Debian's, which does the work if it cannot be had.
        install_into "$venv" "$(grep '^pip==' "$file")" || true
    elif [ "$venv" = build/venv-docs ]; then # `make docs` needs no build/venv
        "$python" -m venv --clear "$venv"
    else
        "$python" -m venv --clear --without-pip "$venv"
    fi
    if install_into "$venv" -r "$file"; then
        touch "$stamp"
    else
        echo "bootstrap: packages of $file could not be installed (build/pip.log): $cost"
    fi
}

# give_up WHAT REMEDY: for what `make check` must not go without.
give_up() {
    printf '%s\n' "bootstrap: $1 could not be installed. The end of build/pip.log:" "$(tail -n 5 build/pip.log)" "$2" >&2
    exit 1
}

# install_without_dependencies FILE: into build/venv, whose other versions stay as they are.
install_without_dependencies() {
    local stamp=build/venv/$(sha256sum "$1" | cut -c1-16).installed
    [ -e "$stamp" ] || { install_into build/venv --no-deps -r "$1" && touch "$stamp"; } ||
        give_up "the packages of $1" "The tests of S3 need them: let pip reach its index, and run this again."
}

# An S3 server that checks signatures. Debian has none.
install_s3_server() {
    [ ! -e build/servers/bin/weed ] && ! command -v weed >/dev/null || return 0
    echo "bootstrap: installing seaweedfs into build/servers"
    build/venv/bin/python tools/conda_install.py "$PWD/build/servers" seaweedfs=4.18 >>build/pip.log 2>&1 ||
        micromamba create -y -q -p "$PWD/build/servers" --override-channels -c conda-forge seaweedfs=4.18 >>build/pip.log 2>&1 ||
        give_up "SeaweedFS, the S3 server of the tests," "Let this machine reach conda-forge, or put SeaweedFS' program weed on PATH."
}

install_packages
[ "${2:-}" != --no-python ] || exit 0
case $step in
check|bench)
    mkdir -p build
    install_python tests/requirements.txt build/venv "tests and benchmarks beside other libraries are skipped"
    install_without_dependencies tests/requirements-s3.txt
    install_s3_server
    ;;&
check)
    install_python tests/requirements-2022.txt build/venv-2022 "tests with Dask 2022.12 are skipped"
    ;;
docs)
    mkdir -p build
    install_python docs/requirements.txt build/venv-docs "the manual cannot be built"
    ;;
bench)
    install_python bench/requirements-ray.txt build/venv-ray "benchmarks beside Ray are skipped"
    stamp=build/benchbox/$(sha256sum bench/requirements-tpcds.txt | cut -c1-16).installed
    [ -e "$stamp" ] || { rm -rf build/benchbox &&
        install_into build/venv --no-deps --target build/benchbox -r bench/requirements-tpcds.txt && touch "$stamp"; } ||
        echo "bootstrap: BenchBox could not be installed (build/pip.log): TPC-DS is skipped"
    # So that no peer is timed while Python compiles it. Some packages have files that are no Python.
    build/venv/bin/python -m compileall -qq -j 0 build/venv build/venv-ray build/benchbox || true
    ;;
esac
