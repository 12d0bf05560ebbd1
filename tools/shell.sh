#!/bin/bash
# A shell that finds what tools/bootstrap.sh has installed under build/. The Makefile runs its commands in it.
. "$(dirname "$0")/bootstrap/paths.sh"

# Other checkouts, the wheel and the portable build compile the same files with the same flags.
if command -v ccache >/dev/null; then
    export CMAKE_C_COMPILER_LAUNCHER=${CMAKE_C_COMPILER_LAUNCHER-ccache} CCACHE_BASEDIR=$checkout CCACHE_NOHASHDIR=1
    export CCACHE_DEPEND=1 # or it would also run the preprocessor on each new file
fi
exec bash "$@"
