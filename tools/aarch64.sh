#!/bin/bash
# Cross-compiles the library for aarch64 and runs unit tests under qemu-user: tools/aarch64.sh [WORD,WORD...]
# With words, only the tests that have one of them in their names are built and run.
set -euo pipefail
cd "$(dirname "$0")/.."

sysroot=$PWD/build/aarch64-sysroot

# The distribution's arm64 packages, unpacked but not installed: the machine's own packages stay as they are.
unpack_sysroot() {
    local apt_folder=$sysroot/apt link
    rm -rf "$sysroot" && mkdir -p "$apt_folder"/{lists,archives}/partial && : >"$apt_folder/status"
    local apt=(apt-get -qq -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o APT::Sandbox::User="$(id -un)"
               -o Dir::State::status="$apt_folder/status" -o Dir::State::lists="$apt_folder/lists" -o Dir::Cache="$apt_folder")
    "${apt[@]}" update
    "${apt[@]}" install -y --download-only --no-install-recommends libc6-dev libcmocka-dev \
        $(sed -n 's/^[^#]* //p' cmake/libraries.txt)
    for package in "$apt_folder"/archives/*.deb; do
        dpkg-deb -x "$package" "$sysroot"
    done
    find "$sysroot" -type l -lname '/*' | while read -r link; do
        ln -sfn "$sysroot$(readlink "$link")" "$link"
    done
    rm -rf "$apt_folder"
    touch "$sysroot/unpacked"
}

[ "$sysroot/unpacked" -nt cmake/libraries.txt ] || unpack_sysroot
cmake --preset aarch64 --log-level=WARNING
pattern=$(tr , '|' <<<"${1:-.}")
tests=$(ctest --test-dir build/aarch64 -N -R "$pattern" 2>/dev/null | sed -n 's/^ *Test *#[0-9]*: //p')
cmake --build build/aarch64 --target cdask_shared $tests
export CDASK_EMULATOR=qemu-aarch64 QEMU_LD_PREFIX=$sysroot # for tests/support/emulator.h
ctest --test-dir build/aarch64 -R "$pattern" -j"$(tools/jobs.sh)" --output-on-failure --no-tests=error
