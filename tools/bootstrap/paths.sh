# Sourced: makes conda-forge's packages under build/conda visible, and hides the user's settings that would break an install.
unset CDPATH
unset PYTHONHOME PYTHONPATH # whose packages would take the place of the pinned ones
export PIP_USER=0 PIP_REQUIRE_VIRTUALENV=0

checkout=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
conda=$checkout/build/conda
toolchain=$conda/toolchain
python_version=$(<"$checkout/.python-version") # the newest for which all of tests/requirements.txt has wheels

# prepend VARIABLE FOLDER
prepend() {
    [[ ! -d $2 || :${!1:-}: == *":$2:"* ]] || export "$1=$2${!1:+:${!1}}"
}

# is_installed PREFIX: completely, and at this path. Packages do not survive a move.
is_installed() {
    [[ -e $1/installed && $(<"$1/installed") == "$1" ]]
}

# is_new_compiler COMMAND...: whether cmake/CdaskFlags.cmake accepts it.
is_new_compiler() {
    "$@" -E -xc - >/dev/null 2>&1 <<<'#if defined __clang__ ? __clang_major__ < 22 : __GNUC__ < 16
        #error too old
        #endif'
}

# Debian 12 and 13 have no GCC 16, but they have Clang 22.
choose_compiler() {
    [ -z "${CC:-}" ] && type -P clang-22 >/dev/null || return 0
    is_new_compiler cc || export CC=clang-22
}

use_conda_packages() {
    if is_installed "$toolchain"; then
        prepend PATH "$toolchain/bin"
        prepend LIBRARY_PATH "$toolchain/lib" # for another compiler in $CC
        # Its pkg-config must not find libraries that were built for the system's compiler.
        unset PKG_CONFIG_PATH
    else
        prepend PKG_CONFIG_PATH "$conda/cmocka/lib/pkgconfig"
    fi
    prepend PATH "$conda/bin"
    if is_installed "$conda/tzdata"; then
        export TZDIR=$conda/tzdata/share/zoneinfo PYTHONTZPATH=$conda/tzdata/share/zoneinfo
    fi
}
use_conda_packages
choose_compiler
