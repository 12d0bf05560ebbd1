#!/bin/bash
# Installs the wheel of dist/ in a chroot that has glibc 2.28, libstdc++ and Python, and runs tests/wheel there.
# The chroot has no compiler, no headers of the system, not even a shell, and no network but its own loopback.
set -euo pipefail
. "$(dirname "$0")/environment.sh"

chroot=$work/chroot
wheel=$(ls dist/cdask-*"$platform".whl)

make_chroot() {
    local glibc=$tools/x86_64-conda-linux-gnu/sysroot
    rm -rf "$chroot" && mkdir -p "$chroot"/{dev,etc,lib64,proc,tmp,wheels}
    conda_create "$chroot/opt/python" --relocate-prefix /opt/python python=3.15 pip
    cp -L "$glibc"/lib64/{ld-linux-x86-64,libc,libdl,libm,libnss_files,libpthread,librt,libutil}.so.[0-9] \
        "$libraries"/lib/{libstdc++.so.6,libgcc_s.so.1,libz.so.1} "$chroot/lib64"
    echo "127.0.0.1 localhost" >"$chroot/etc/hosts"
    "$work/venv/bin/pip" download -q --disable-pip-version-check --only-binary :all: --python-version 3.15 \
        --platform $platform --platform=manylinux_2_2{4,7}_x86_64 --platform manylinux2014_x86_64 -d "$chroot/wheels" "$wheel" pytest
}

in_chroot() {
    unshare --map-root-user --mount --net --pid --fork sh -ec '
        ip link set lo up
        mount --rbind /dev "$0/dev"
        mount -t proc proc "$0/proc"
        exec env -i HOME=/tmp PATH=/opt/python/bin "$(command -v chroot)" "$0" "$@"' "$chroot" "$@"
}

run_once make_chroot
rm -rf "$chroot"/{tests,wheels/cdask-*,etc/pki} && cp -r tests/wheel "$chroot/tests"
cp README.md "$chroot/tests" && cp "$wheel" "$chroot/wheels"
openssl req -x509 -newkey rsa:2048 -nodes -days 1 -subj /CN=localhost -addext subjectAltName=IP:127.0.0.1 \
    -keyout "$chroot/tests/server.key" -out "$chroot/tests/server.pem" 2>/dev/null
in_chroot python -m pip uninstall -qqy cdask
in_chroot python -m pip install -qq --no-compile --no-index --find-links /wheels cdask pytest
in_chroot python -m pytest -q -p no:cacheprovider /tests/in_chroot.py
