cmake_minimum_required(VERSION 3.22)
project(cdask VERSION 0.2.0 LANGUAGES C DESCRIPTION "Dask, natively: lazy dataframes and task graphs in C")

set(CDASK_SANITIZE "" CACHE STRING "Sanitizers to build with, as in -fsanitize=")
option(CDASK_WERROR "Treat warnings as errors" OFF)
option(CDASK_TESTS "Build tests/unit" OFF)
option(CDASK_BENCH "Build bench/" OFF)
option(CDASK_FUZZ "Build fuzz/ (clang)" OFF)

include(GNUInstallDirs)
include(cmake/CdaskBuildId.cmake)
include(cmake/CdaskFlags.cmake)
include(cmake/CdaskRequire.cmake)
include(cmake/CdaskLayer.cmake)
include(cmake/CdaskPage.cmake)
include(cmake/CdaskText.cmake)

cdask_choose_name(msgpack msgpack msgpack-c) # its name since version 6

# The layers, lowest first. A layer may include the ones it depends on, and theirs; `make check`
# reads this table to see that it does.
cdask_layer(base PACKAGES libxxhash)
cdask_layer(wire DEPENDS base PACKAGES ${msgpack} liblz4 snappy libzstd zlib)
cdask_layer(core DEPENDS wire)
cdask_layer(column DEPENDS base PACKAGES libpcre2-8)
cdask_require_header(bzip2 bzlib.h)
cdask_require_header(libcurl curl/curl.h) # loaded when the first URL is used
cdask_layer(io DEPENDS column PACKAGES zlib libzstd liblz4 liblzma snappy openssl LIBRARIES bz2)
cdask_layer(graph DEPENDS column)
cdask_layer(payload DEPENDS graph wire)
cdask_layer(local DEPENDS graph)
cdask_layer(node DEPENDS core payload local PACKAGES libuv openssl libmicrohttpd yaml-0.1)
cdask_embed_build_id(cdask_node)
cdask_embed_page(cdask_node ${PROJECT_SOURCE_DIR}/page)
cdask_embed_text(cdask_node graph_helper ${PROJECT_SOURCE_DIR}/python/graph_helper.py)
cdask_layer(plot DEPENDS column)
cdask_layer(diagnostics DEPENDS local plot PACKAGES libunwind libdw)
cdask_layer(frame DEPENDS io local diagnostics)
cdask_layer(api DEPENDS frame diagnostics node)
cdask_layer(cli DEPENDS api)
cdask_report_missing()

include(cmake/CdaskProducts.cmake)
include(cmake/CdaskPrograms.cmake)
