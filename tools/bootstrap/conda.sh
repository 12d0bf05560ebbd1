# Sourced: installs packages of conda-forge under build/conda. That needs no root.

# conda-forge's compiler does not see the system's libraries, and two builds of one library do not mix in a process. So the
# compiler, all libraries and the Python that loads them come together.
TOOLCHAIN="gcc=16 gxx=16 binutils conda-gcc-specs pkg-config python=$python_version bzip2 cairo cmocka jemalloc
           libbrotlidec libcurl liblzma-devel libmicrohttpd libunwind libuv lz4-c msgpack-c openssl pcre2 snappy xxhash yaml zlib zstd"

# Machines without conda get its client as a Python library.
install_rattler() {
    local python=python3
    [ ! -e "$conda/rattler/installed" ] || return 0
    rm -rf "$conda/rattler"
    if ! python3 -m pip --version; then
        python=$conda/rattler/venv/bin/python
        python3 -m venv "$conda/rattler/venv" || return
    fi
    "$python" -m pip install --only-binary :all: --retries 1 --target "$conda/rattler" "$(grep ^py-rattler== tests/requirements-s3.txt)" &&
        touch "$conda/rattler/installed"
}

mark_installed() { echo "$1" >"$1/installed"; }

# is_made_of PREFIX PACKAGE...
is_made_of() { is_installed "$1" && [ "$(cat "$1/requested" 2>/dev/null)" = "${*:2}" ]; }

# conda_create PREFIX PACKAGE...: replaces a prefix that was made of other packages or versions.
conda_create() {
    local client
    ! is_made_of "$@" || return 0
    rm -rf "$1"
    if client=$(type -P micromamba || type -P mamba || type -P conda); then
        "$client" create --yes --quiet --override-channels --channel conda-forge --prefix "$@"
    else
        install_rattler && PYTHONPATH=$conda/rattler python3 tools/conda_install.py "$@"
    fi && echo "${*:2}" >"$1/requested" && mark_installed "$1"
}

repair_pkg_config() {
    local folder=$toolchain/lib/pkgconfig
    # Snappy has no such file of its own, and libidn2's has a flag that GCC does not know.
    printf '%s\n' "Name: snappy" "Description: Snappy" "Version: 1" "Libs: -L$toolchain/lib -lsnappy" >"$folder/snappy.pc"
    sed -i 's| -R/| -Wl,-rpath,/|' "$folder"/*.pc
    # conda's wrapper would search the user's active environment instead.
    [ ! -e "$toolchain/bin/pkg-config.bin" ] || ln -sf pkg-config.bin "$toolchain/bin/pkg-config"
}

install_toolchain() {
    rm -f build/*/CMakeCache.txt # which remember the system's compiler and libraries
    conda_create "$toolchain" $TOOLCHAIN && rm "$toolchain/installed" && repair_pkg_config && mark_installed "$toolchain"
}

# install_from_conda PROBE PACKAGE. Each package has a prefix of its own, and only the wanted programs are put on PATH, so that
# its dependencies hide nothing of the system's.
install_from_conda() {
    local prefix=$conda/${2%%=*} programs= program
    [ "$2" != toolchain ] || { install_toolchain; return; }
    conda_create "$prefix" ${2//,/ } || return
    case $1 in
    cmake:*)            programs="cmake ctest" ;;
    server:postgres)    programs="postgres initdb pg_isready" ;;
    program:*|server:*) programs=${1#*:} ;;
    esac
    mkdir -p "$conda/bin"
    for program in $programs; do
        ln -sf "$(PATH=$prefix/sbin:$prefix/bin type -P "${program%-[0-9]*}")" "$conda/bin/$program" || return
    done
}
