#!/bin/bash
# Installs what a command needs and lacks: tools/bootstrap.sh build|check|check-all|servers|coverage|tidy|bench|fuzz|docs|wheel|aarch64|fresh
#
# It uses what is there. The rest comes from apt, as root or with sudo, or else from conda-forge, under build/conda. CDASK_APT=no
# leaves the system alone. When all is there, it changes nothing and needs no network.
set -euo pipefail
cd "$(dirname "$0")/.."
for part in paths probes conda python; do . "tools/bootstrap/$part.sh"; done

step=${1:-build}
case $step in
build)      groups="build|tools" ;;
check)      groups="build|tools|python|check" ;;
check-all)  groups="build|tools|python|check|fuzz|servers|tidy" ;;
tidy)       groups="build|tools|tidy" ;;
servers)    groups="build|tools|python|check|servers" ;;
coverage)   groups="build|tools|python|check|servers" ;;
bench)      groups="build|tools|python|check|servers|bench" ;;
fuzz)       groups="build|tools|fuzz" ;;
docs)       groups="build|tools|python" ;;
wheel)      groups="tools|python|wheel" ;;
aarch64)    groups="tools|aarch64" ;;
fresh)      groups="python|fresh" ;;
*)          sed -n '2s/^# //p' "$0" >&2; exit 2 ;;
esac

# fail SENTENCE COMMAND...
fail() {
    { echo "bootstrap: $1"; printf '    %s\n' "${@:2}"; } >&2
    exit 1
}

# logged WHAT COMMAND...: its output is shown only if it fails.
logged() {
    echo "bootstrap: installing $1"
    mkdir -p build
    "${@:2}" >build/bootstrap.log 2>&1 </dev/null || { tail -n 15 build/bootstrap.log >&2; return 1; }
}

# The lines of packages.txt, and such lines for the libraries, that this step needs and whose probe fails.
missing() {
    local group probe packages
    { sed -n 's/^[^#].*/build library:& toolchain/p' cmake/libraries.txt; cat tools/bootstrap/packages.txt; } |
        sed "s/[$]python_version/$python_version/" |
        grep -E "^($groups)\?? " | while read -r group probe packages; do
        has "$probe" || echo "$group $probe $packages"
    done
}

required() { sed '/^[a-z0-9]*? /d'; }
debian_names() { awk '$3 != "-" { print $3 }' | tr , '\n' | sort -u; }

# Only administrators are asked for a password: sudo reports the attempts of others.
may_use_apt() {
    [ "${CDASK_APT:-}" != no ] && has program:apt-get || return 1
    [ "$(id -u)" = 0 ] || sudo -n -l apt-get >/dev/null 2>&1 || { [[ -t 0 && " $(id -Gn) " =~ \ (sudo|wheel|admin)\  ]] && sudo -v; }
}

# Releases differ in their packages. Those that this one lacks are left out, and are remembered so that the next run needs no network.
apt_install() {
    local sudo= known
    [ "$(id -u)" = 0 ] || sudo=sudo
    if $sudo apt-get update -qq --error-on=any; then # else one broken source need not spoil the others
        printf '%s\n' "$@" | grep -Fxvf <(apt-cache pkgnames) >>build/not-in-apt
    fi
    known=$(apt-cache pkgnames | grep -Fx "$(printf '%s\n' "$@")")
    $sudo env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends $known
}

install_packages() {
    local lines names probe package
    [ -z "${CC:-}" ] || has compiler || fail "CC=$CC is no working GCC 16 or Clang 22, or a newer one. This lets cdask choose one:" "unset CC"
    lines=$(missing)
    names=$(debian_names <<<"$lines" | grep -Fxvf <(cat build/not-in-apt 2>/dev/null) | xargs) || true
    if [ -n "$names" ] && may_use_apt && logged "$names" apt_install $names; then
        choose_compiler
        lines=$(missing)
    fi
    [ -n "$lines" ] || return 0

    # The toolchain comes first, since it brings much of the rest.
    while read -r _ probe _ package; do
        [ "$package" != - ] && ! has "$probe" || continue
        logged "$package from conda-forge into build/conda" install_from_conda "$probe" "$package" || break
        use_conda_packages
    done < <(sed -n '/ toolchain$/p' <<<"$lines"; sed '/ toolchain$/d' <<<"$lines")
    report_missing
}

report_missing() {
    local lines needed names
    lines=$(missing)
    needed=$(required <<<"$lines")
    [ -n "$lines" ] || return 0
    names=$(debian_names <<<"${needed:-$lines}" | xargs)
    if [ -z "$needed" ]; then
        echo "bootstrap: going on without optional packages. On Debian, this installs them: sudo apt-get install $names"
        return
    fi
    fail "could not install $(awk '{ sub(/:/, " ", $2); printf "%s%s", (NR > 1 ? ", " : ""), $2 }' <<<"$needed")." \
        ${names:+"On Debian, this installs them: sudo apt-get install $names"} \
        "Packages of conda-forge need no root, but the network, and micromamba, conda, or a python3 (3.10 or newer) with pip."
}

# recorded VARIABLE FILE: its value in a file that CMake has written.
recorded() { sed -n "s/^set($1 \"\(.*\)\")$/\1/p" "$2"; }

# CMake stays with the compiler that it found first, even if that is too old by now, or gone.
forget_old_compilers() {
    local record
    for record in build/*/CMakeFiles/*/CMakeCCompiler.cmake; do
        [ ! -e "$record" ] || is_new_compiler "$(recorded CMAKE_C_COMPILER "$record")" $(recorded CMAKE_C_COMPILER_ARG1 "$record") ||
            rm -rf "${record%/*}" "${record%/CMakeFiles/*}/CMakeCache.txt"
    done
}

# The probes miss an old toolchain if the system has a newer compiler and Python, but those do not go with its libraries.
update_toolchain() {
    ! is_installed "$toolchain" || is_made_of "$toolchain" $TOOLCHAIN ||
        logged "a newer toolchain from conda-forge into build/conda" install_toolchain
}

update_toolchain
install_packages
forget_old_compilers
case $step in
check|check-all|servers|bench)
    requirements create_venv build/venv tests/requirements.txt
    requirements add_to_venv build/venv tests/requirements-s3.txt
    ;;&
check-all|servers|bench)
    requirements add_to_venv build/venv tests/requirements-arrays.txt
    ;;&
check|check-all)
    requirements create_venv build/venv-2022 tests/requirements-2022.txt
    ;;&
check-all|docs)
    requirements create_venv build/venv-docs docs/requirements.txt
    ;;
coverage)
    requirements create_venv build/venv-coverage tests/requirements.txt
    requirements add_to_venv build/venv-coverage tests/requirements-s3.txt
    requirements add_to_venv build/venv-coverage tests/requirements-arrays.txt
    requirements add_to_venv build/venv-coverage tests/requirements-coverage.txt
    ;;
bench)
    # Without one of these, only its rows are left out.
    (requirements create_venv build/venv-ray bench/requirements-ray.txt) || true
    (requirements add_to_venv build/venv bench/requirements-tpcds.txt --upgrade --target build/benchbox) || true
    (requirements add_to_venv build/venv bench/requirements-tuned-dask.txt --upgrade --target build/tuned-dask) || true
    # So that no peer is timed while Python compiles it. Some packages have files that are no Python.
    build/venv/bin/python -m compileall -qq -j 0 build/venv build/venv-ray build/benchbox build/tuned-dask || true
    ;;
esac
