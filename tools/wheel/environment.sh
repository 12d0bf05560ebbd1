# Sourced by the scripts of this folder: the folders, the compiler and two helpers.
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

work=$PWD/build/manylinux
tools=$work/tools         # the compiler, and glibc 2.28
root=$work/root           # stands for / while the libraries are installed
relocated=/opt/cdask      # the prefix that the libraries believe in
libraries=$root$relocated
platform=manylinux_2_28_x86_64

export PATH=$tools/bin:$PATH CC=$tools/bin/x86_64-conda-linux-gnu-gcc LDFLAGS=-Wl,-rpath-link,$libraries/lib
export PKG_CONFIG_LIBDIR=$libraries/lib/pkgconfig PKG_CONFIG_SYSROOT_DIR=$root PKG_CONFIG_PATH=
mkdir -p "$work"

# conda_create PREFIX ARGUMENT...
conda_create() {
    command -v micromamba >/dev/null || { echo "wheel: the program micromamba is needed, for conda-forge's packages" >&2; return 1; }
    rm -rf "$1"
    micromamba create -y -q --override-channels -c conda-forge -p "$@"
}

# run_once FUNCTION: unless it has succeeded before, and the wheel's scripts are as they were then.
# Its output is shown only if it fails.
run_once() {
    local recipe
    recipe=$(cat tools/wheel/*.sh tools/wheel/requirements.txt | cksum)
    [ "$(cat "$work/$1.done" 2>/dev/null)" != "$recipe" ] || return 0
    echo "wheel: ${1//_/ }"
    set +e # a subshell in a condition would go on after an error
    (set -e; "$1") >"$work/$1.log" 2>&1
    local status=$?
    set -e
    [ $status = 0 ] || { tail -40 "$work/$1.log" >&2; exit $status; }
    echo "$recipe" >"$work/$1.done"
}
