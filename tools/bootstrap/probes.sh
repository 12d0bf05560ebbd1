# Sourced: finds out whether something works here, whoever installed it.

# has KIND[:NAME]
has() {
    "has_${1%%:*}" "${1#*:}" >/dev/null 2>&1 </dev/null
}

has_program() { type -P "$1"; }
has_file()    { [ -e "$1" ]; }
has_zone()    { [ -e "${TZDIR:-/usr/share/zoneinfo}/$1" ]; }
has_header()  { ${CC:-cc} ${CPPFLAGS:-} ${CFLAGS:-} -E -xc - <<<"#include <$1>"; }
has_fuzzer()  { clang-22 -fsanitize=fuzzer,address -xc - -o /dev/null <<<'int LLVMFuzzerTestOneInput(void) { return 0; }'; }
has_cmake()   { printf '%s\n' "$1" "$(cmake --version | sed -n 's/^cmake version //p')" | sort -CV; }

# The folders of tools/servers.py.
has_server() {
    PATH=$PATH:/usr/sbin$(printf ':%s' /usr/lib/postgresql/*/bin) type -P "$1"
}

has_compiler() {
    is_new_compiler ${CC:-cc} && ${CC:-cc} -xc - -o /dev/null <<<'#include <stdio.h>
        int main(void) { return 0; }'
}

# In the same way as CMakeLists.txt.
has_library() {
    case $1 in
    bzip2)   has_header bzlib.h ;;
    libcurl) has_header curl/curl.h ;;
    msgpack) pkg-config --exists msgpack || pkg-config --exists msgpack-c ;;
    *)       pkg-config --exists "$1" ;;
    esac
}

# A library that cdask loads when it is first needed.
has_shared() {
    [ -e "$toolchain/lib/$1" ] || [[ $(${CC:-cc} -print-file-name="$1") == /* ]]
}

# What can install conda-forge's packages: see conda.sh.
has_conda() { type -P micromamba || type -P mamba || type -P conda || python3 -c 'import ensurepip' || python3 -m pip --version; }

# Prints an interpreter of that version. The toolchain's libraries need its own. The system's comes before that of PATH, since
# version managers often compile theirs without a profile, a tenth slower.
has_python() {
    local python
    for python in "$toolchain/bin/python3" /usr/bin/python3 python3 "python$python_version" "$conda/python/bin/python3"; do
        "$python" -c 'import ctypes, ensurepip, os, sqlite3, ssl, sys, venv
assert "%d.%d" % sys.version_info[:2] == sys.argv[1] and "t" not in sys.abiflags
print(os.path.realpath(sys.executable))' "$python_version" 2>/dev/null && return
    done
}
