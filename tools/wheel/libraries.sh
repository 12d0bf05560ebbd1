#!/bin/bash
# Installs the wheel's compiler and libraries in build/manylinux, all for glibc 2.28. A step that is done is skipped.
#
# Most libraries are conda-forge's builds. Its libcurl and libmicrohttpd would bring Kerberos, SSH and GnuTLS, so these two
# are compiled from the distribution's source packages, which have its security patches.
set -euo pipefail
. "$(dirname "$0")/environment.sh"

conda_packages="bzip2 liblzma-devel libunwind libuv lz4-c msgpack-c openssl=3.5 pcre2 snappy xxhash yaml zlib zstd"

install_compiler() {
    conda_create "$tools" gcc_impl_linux-64=16 sysroot_linux-64=2.28 patchelf
    python3 -m venv "$work/venv"
    "$work/venv/bin/pip" install -q --disable-pip-version-check --no-compile -r tools/wheel/requirements.txt
}

# OpenSSL loads its configuration and modules from its prefix. On a user's machine that must be a folder which only root can create.
install_conda_libraries() {
    conda_create "$libraries" --relocate-prefix "$relocated" $conda_packages
    # Snappy has no file for pkg-config of its own.
    printf '%s\n' "Name: snappy" "Description: Snappy" "Version: 1" "Cflags: -I$relocated/include" \
        "Libs: -L$relocated/lib -lsnappy" >"$libraries/lib/pkgconfig/snappy.pc"
}

download_sources() {
    local sources=$work/sources
    rm -rf "$sources" && mkdir -p "$sources/apt/lists/partial" && cd "$sources"
    apt-get indextargets --format 'deb-src $(REPO_URI) $(RELEASE) $(COMPONENT)' 'Identifier: Packages' \
        "Origin: $(. /etc/os-release && echo "${NAME%% *}")" | sort -u >apt/sources.list
    local apt=(apt-get -qq -o Dir::Etc::sourcelist="$sources/apt/sources.list" -o Dir::Etc::sourceparts=-
               -o Dir::State::lists="$sources/apt/lists" -o Dir::Cache="$sources/apt")
    "${apt[@]}" update
    "${apt[@]}" source curl libmicrohttpd
}

# Static, and without a path for certificates: src/io/remote/libcurl.c finds the machine's.
build_libcurl() {
    cmake -G Ninja -S "$work"/sources/curl-*/ -B "$work/sources/build-curl" \
        -DCMAKE_BUILD_TYPE=MinSizeRel -DCMAKE_INSTALL_PREFIX="$relocated" -DCMAKE_INSTALL_LIBDIR=lib \
        -DCMAKE_POSITION_INDEPENDENT_CODE=ON -DCMAKE_C_VISIBILITY_PRESET=hidden -DBUILD_SHARED_LIBS=OFF \
        -DBUILD_CURL_EXE=OFF -DBUILD_TESTING=OFF -DHTTP_ONLY=ON -DCURL_USE_OPENSSL=ON -DOPENSSL_ROOT_DIR="$libraries" \
        -DCURL_CA_BUNDLE=none -DCURL_CA_PATH=none -DCURL_ZLIB=OFF -DCURL_ZSTD=OFF -DCURL_BROTLI=OFF -DUSE_NGHTTP2=OFF \
        -DUSE_LIBIDN2=OFF -DCURL_USE_LIBPSL=OFF -DCURL_USE_LIBSSH2=OFF -DCURL_DISABLE_NTLM=ON
    cmake --build "$work/sources/build-curl"
    DESTDIR=$root cmake --install "$work/sources/build-curl"
}

# Shared, so that users can replace it, as its licence asks. HTTPS is src/node/https.c's.
build_libmicrohttpd() {
    cd "$work"/sources/libmicrohttpd-*/
    ./configure CFLAGS=-O2 --prefix="$relocated" --disable-https --disable-static --disable-doc --disable-examples --disable-curl \
        --disable-postprocessor --disable-bauth --disable-dauth --disable-httpupgrade --disable-dependency-tracking
    make -C src/microhttpd -j"$(nproc)" install DESTDIR="$root"
    make -C src/include install DESTDIR="$root"
    make install-pkgconfigDATA DESTDIR="$root"
}

for step in install_compiler install_conda_libraries download_sources build_libcurl build_libmicrohttpd; do
    run_once $step
done
