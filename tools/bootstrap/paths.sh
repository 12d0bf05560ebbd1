# Sourced: makes conda-forge's packages under build/conda visible, and hides the user's settings that would break an install.
unset CDPATH
unset PYTHONHOME PYTHONPATH # whose packages would take the place of the pinned ones
export PIP_USER=0 PIP_REQUIRE_VIRTUALENV=0

checkout=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd -P)
conda=$checkout/build/conda
toolchain=$conda/toolchain

# prepend VARIABLE FOLDER
prepend() {
    [[ ! -d $2 || :${!1:-}: == *":$2:"* ]] || export "$1=$2${!1:+:${!1}}"
}

# is_installed PREFIX: completely, and at this path. Packages do not survive a move.
is_installed() {
    [[ -e $1/installed && $(<"$1/installed") == "$1" ]]
}

# Debian 12 and 13 have no GCC 16, but they have Clang 22.
choose_compiler() {
    local version
    [ -z "${CC:-}" ] && type -P clang-22 >/dev/null || return 0
    version=$(cc -dumpversion 2>/dev/null) || version=0
    ((${version%%.*} >= 16)) || export CC=clang-22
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
