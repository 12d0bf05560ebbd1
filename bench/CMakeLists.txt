# What bench/run.py runs: ours, the limit, and those of our peers that are programs of C or C++. Each file
# NAME.c makes bin/bench_NAME. What a peer needs is optional: without it, its rows are left out.

function(cdask_bench source)
    cmake_path(GET source STEM LAST_ONLY name)
    add_executable(bench_${name} ${source})
    target_link_libraries(bench_${name} PRIVATE ${ARGN})
endfunction()

# As an outside program: the shared library and the public headers only.
file(GLOB sources CONFIGURE_DEPENDS cdask_*.c)
foreach(source IN LISTS sources)
    cdask_bench(${source} cdask_shared)
endforeach()
cdask_bench(limit_spread.c Threads::Threads)
# By hand: what lies below the public headers.
cdask_bench(node_stream.c cdask_node)
cdask_bench(column_sort.c cdask_column)

find_package(OpenMP QUIET COMPONENTS C)
if(OpenMP_C_FOUND)
    cdask_bench(peers/openmp_tasks.c OpenMP::OpenMP_C)
endif()

# TBB has no C face: the one file of C++ among the benchmarks.
include(CheckLanguage)
check_language(CXX)
if(CMAKE_CXX_COMPILER)
    enable_language(CXX)
    find_package(TBB QUIET)
endif()
if(TBB_FOUND)
    cdask_bench(peers/tbb_tasks.cpp TBB::tbb)
    target_compile_features(bench_tbb_tasks PRIVATE cxx_std_23)
    # In place of CdaskFlags.cmake's, some of which are for C alone.
    set_target_properties(bench_tbb_tasks PROPERTIES COMPILE_OPTIONS "-Wall;-Wextra")
endif()
