# The commands of every day. The build itself is CMakeLists.txt; `make help` lists what is here.

SHELL = tools/shell.sh
PREFIX ?= /usr/local
DESTDIR ?=
ONLY =
TURN =
FUZZ_SECONDS ?= 60
CHAOS_SECONDS ?= 120
SIM_RUNS ?= 100000
CDASK = build/release/bin/cdask
CHECK = build/venv/bin/python tools/check.py $(if $(STRICT),--strict) --suite

build:   ## build everything in build/release
	@cmake --preset release --log-level=WARNING
	@cmake --build --preset release

demo:    ## install what is missing, build, make data, compute: one screen
	@tools/bootstrap.sh build
	@mkdir -p build && echo "Building; the first time takes some minutes (build/build.log) ..."
	@$(MAKE) --no-print-directory build >build/build.log 2>&1 || { grep -v '^\[' build/build.log; exit 1; }
	@$(CDASK) demo-data
	@echo && $(CDASK) demo

check:   ## install what is missing, run the unit tests and a part of every test file; or the whole steps ONLY=tidy,examples
	@tools/bootstrap.sh check
	@$(CHECK) main "$(ONLY)"

check-all: ## all tests, with sanitizers, fuzzers, servers, a browser and other versions of Python; TURN=N as for check-rest
	@tools/bootstrap.sh check-all
	@$(CHECK) all $(if $(TURN),--turn $(TURN)) "$(ONLY)"

check-rest: ## what check-all adds to check; with TURN=N, only an eighth of the longest work
	@tools/bootstrap.sh check-all
	@$(CHECK) rest $(if $(TURN),--turn $(TURN)) "$(ONLY)"

quick:   ## build, then the static checks and the tests that matter most
	@tools/bootstrap.sh check
	@$(CHECK) quick "$(ONLY)"

matrix:  ## run the Python tests on one wheel in five environments, or ONLY=oldest,conda
	@tools/bootstrap.sh servers
	@$(CHECK) matrix "$(ONLY)"

sanitize: ## all differential, format and allocation tests on the verifying build, with ASan and UBSan
	@tools/bootstrap.sh check
	@$(CHECK) sanitize

compat:  ## the Python tests of the last release, or of RELEASE=commit, on today's build, and both builds together; or ONLY=upgrade,csv
	@tools/bootstrap.sh servers
	@$(CHECK) compat "$(ONLY)"

coverage: ## the lines of C and Python that tests reach, by layer; WHOLE=test runs every file whole
	@tools/bootstrap.sh coverage
	@build/venv-coverage/bin/python tools/check.py --suite coverage "$(WHOLE)"; status=$$?; \
	    build/venv-coverage/bin/python tools/coverage_report.py && exit $$status

fresh:   ## as root: try demo, check and pip install on bare systems, or ONLY=debian12,debian13,user
	@tools/bootstrap.sh fresh
	@tools/fresh.sh "$(ONLY)"

release-check: ## as root: check-all, sanitize, compat, matrix and fresh, but for those that have passed on this commit
	@tools/bootstrap.sh check
	@build/venv/bin/python tools/release_check.py "$(ONLY)"

docs:    ## build the manual and the API reference as a site in build/docs/html
	@tools/bootstrap.sh docs
	@cmake --preset release --log-level=WARNING
	@cmake --build --preset release --target cdask_shared
	@build/venv-docs/bin/python tools/docs_site.py

wheel:   ## build a manylinux wheel in dist/, and test it in a bare chroot; needs micromamba
	@tools/bootstrap.sh wheel
	@tools/wheel/build.sh
	@tools/wheel/test.sh

aarch64: ## cross-compile, and run the unit tests under qemu-user, or ONLY=csv,base
	@tools/bootstrap.sh aarch64
	@tools/aarch64.sh "$(ONLY)"

portable: ## build without Linux's own calls, and test that, or only the unit tests ONLY=csv,base
	@tools/bootstrap.sh check
	@tools/portable.sh "$(ONLY)"

macos:   ## compile every C file for macOS on arm64, without linking; installs zig
	@tools/bootstrap.sh check
	@tools/macos.sh

baseline: ## record additions to the public surface in baseline/; refuses a break
	@tools/bootstrap.sh check
	@$(MAKE) --no-print-directory build
	@build/venv/bin/python tools/surface.py --record

bench:   ## measure, beside Dask, pandas, polars and duckdb; AGAINST=commit adds an earlier build, ONLY=tpch,tasks chooses
	@tools/bootstrap.sh bench
	@$(MAKE) --no-print-directory build
	@build/venv/bin/python bench/run.py $(if $(AGAINST),--against "$(AGAINST)") $(if $(ONLY),--rows "$(ONLY)")

fuzz:    ## feed random bytes to every fuzzer, FUZZ_SECONDS each
	@tools/bootstrap.sh fuzz
	@cmake --preset fuzz && cmake --build --preset fuzz
	@for fuzzer in build/fuzz/fuzz/fuzz_*; do \
	    mkdir -p build/corpus/$${fuzzer##*/} && \
	    $$fuzzer -max_total_time=$(FUZZ_SECONDS) build/corpus/$${fuzzer##*/} || exit 1; \
	done

chaos:   ## kill workers and the scheduler, fill disks and stop tasks during joins, sorts and writes, CHAOS_SECONDS long
	@tools/bootstrap.sh check
	@$(MAKE) --no-print-directory build
	@build/venv/bin/python tests/chaos/chaos.py --seconds $(CHAOS_SECONDS)

sim:     ## simulate SIM_RUNS small clusters with faults, then 10,000 workers
	@$(MAKE) --no-print-directory build
	@build/release/bin/cdask-sim --draw --runs $(SIM_RUNS)
	@build/release/bin/cdask-sim --workers 10000 --tasks 100000 --task 1 --deaths 5 --joins 5 --cuts 5
	@build/release/bin/cdask-sim --workers 10000 --tasks 1000000 --task 1 --shape layers --measure
	@build/release/bin/cdask-sim --shape tpch-join --scale 1000 --workers 100 --threads 8 --bandwidth 1.25e9 --measure
	@build/release/bin/cdask-sim --shape tpch-join --scale 10000 --workers 1000 --threads 8 --bandwidth 1.25e9 --measure

differential: ## run 20,000 random programs and as many combinations in Python, with pandas as the oracle
	@tools/bootstrap.sh check
	@$(MAKE) --no-print-directory build
	@CDASK_DIFFERENTIAL_PARTS=40 CDASK_COMBINATIONS=20000 build/venv/bin/python -m pytest -q -p no:cacheprovider \
	    python/tests/differential

fmt:     ## format all C files in place
	@tools/bootstrap.sh check
	@find src include sim tests examples bench fuzz -name '*.[ch]' 2>/dev/null | xargs build/venv/bin/clang-format -i

install: ## install under PREFIX (/usr/local), staged under DESTDIR
	@cmake --preset release -DCMAKE_INSTALL_PREFIX=$(PREFIX) >/dev/null
	@cmake --build --preset release --target cdask_shared cdask_static cdask
	@DESTDIR=$(DESTDIR) cmake --install build/release >build/install.log || { cat build/install.log; exit 1; }

clean:   ## remove what was built; the Python environment stays
	@rm -rf build/dev build/asan build/tsan build/fuzz build/release build/wheel \
	    build/check build/docs build/manylinux build/aarch64 build/aarch64-sysroot \
	    build/compat build/releases build/bench-commits build/coverage build/portable build/macos build/macos-tools dist

help:    ## this list
	@sed -n 's/^\([a-z0-9-]*\): *## */\1\t/p' $(MAKEFILE_LIST) | expand -t 15

.PHONY: build demo check check-all check-rest quick matrix sanitize compat coverage fresh release-check docs wheel aarch64 portable macos baseline bench fuzz chaos sim differential fmt install clean help
