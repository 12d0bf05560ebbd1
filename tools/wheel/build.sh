#!/bin/bash
# Builds a manylinux wheel in dist/, with its libraries and their licences inside.
set -euo pipefail
. "$(dirname "$0")/environment.sh"

tools/wheel/libraries.sh
python=$work/venv/bin/python
stage=$work/stage
rm -rf "$stage" && mkdir -p "$stage" dist

echo "wheel: build cdask"
"$python" -m pip wheel -q --disable-pip-version-check --no-deps --no-build-isolation -w "$stage/plain" \
    --config-settings=build-dir="$work/cdask" --config-settings=cmake.define.CDASK_BUNDLE_LIBCURL=ON \
    --config-settings=cmake.define.CMAKE_PREFIX_PATH="$libraries" \
    --config-settings=cmake.define.CMAKE_SHARED_LINKER_FLAGS="-L$libraries/lib $LDFLAGS -Wl,--as-needed,--exclude-libs,ALL" . \
    >"$work/cdask.log" 2>&1 || { grep -vE '^ *\[[0-9]+/' "$work/cdask.log" >&2; exit 1; }

# auditwheel copies the libraries in under names of their own, and fails if one needs a newer glibc. Symbol tables stay in
# libcdask.so, for the profiler.
LD_LIBRARY_PATH=$libraries/lib "$python" -m auditwheel repair --only-plat --plat $platform -w "$stage/repaired" \
    "$stage"/plain/*.whl 2>"$work/auditwheel.log" || { cat "$work/auditwheel.log" >&2; exit 1; }
"$python" -m wheel unpack -d "$stage/unpacked" "$stage"/repaired/*.whl >/dev/null
"$python" tools/wheel/licenses.py "$stage"/unpacked/* "$libraries" "$work/sources"
rm -f dist/cdask-*"$platform".whl
"$python" -m wheel pack -d dist "$stage"/unpacked/* >/dev/null
ls -sh dist/cdask-*"$platform".whl
