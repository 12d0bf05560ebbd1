# What is built to be run here, not installed: unit tests, examples, the fuzzers of CdaskFuzzers.cmake,
# and the benchmarks of bench/CMakeLists.txt.

# tests/unit/LAYER/test_NAME.c is the ctest test_LAYER_NAME. It links LAYER and what lies below,
# so the linker, too, keeps the layer rule.
function(cdask_unit_test source)
    cmake_path(GET source STEM LAST_ONLY name)
    cmake_path(GET source PARENT_PATH folder)
    cmake_path(GET folder FILENAME layer)
    string(REGEX REPLACE "^test_" "test_${layer}_" test ${name})

    add_executable(${test} ${source})
    target_include_directories(${test} PRIVATE ${PROJECT_SOURCE_DIR}/tests)
    target_link_libraries(${test} PRIVATE PkgConfig::cmocka)
    if(cmocka_VERSION VERSION_GREATER_EQUAL 2) # it deprecates assertions whose successors version 1 lacks
        target_compile_options(${test} PRIVATE -Wno-deprecated-declarations)
    endif()
    # The time goes into the library. A test's own code takes longer to optimise than to run.
    target_compile_options(${test} PRIVATE -O0)
    if(name MATCHES "_out_of_memory_" AND NOT CDASK_SANITIZE)
        # As an outside program, bound call by call: tools/out_of_memory.py watches that.
        target_link_libraries(${test} PRIVATE cdask_shared)
        target_compile_options(${test} PRIVATE $<$<NOT:$<PLATFORM_ID:Darwin>>:-fplt>)
        target_link_options(${test} PRIVATE $<$<NOT:$<PLATFORM_ID:Darwin>>:LINKER:-z,lazy>)
    elseif(name MATCHES "_out_of_memory_")
        target_link_libraries(${test} PRIVATE cdask_cli)
    else()
        target_link_libraries(${test} PRIVATE cdask_${layer})
    endif()
    # With its runtime in the program itself the address sanitizer takes a fifth less time, that of threads a tenth. One test loads
    # a library that has the shared runtime.
    if(CMAKE_C_COMPILER_ID STREQUAL "GNU" AND NOT test STREQUAL "test_api_cluster_client")
        if(CDASK_SANITIZE MATCHES "address")
            target_link_options(${test} PRIVATE -static-libasan)
        elseif(CDASK_SANITIZE STREQUAL "thread")
            target_link_options(${test} PRIVATE -static-libtsan)
        endif()
    endif()
    set_target_properties(${test} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
    add_dependencies(unit_tests ${test})
    if(CMAKE_BUILD_TYPE STREQUAL "Release") # `make check` asks for them there
        set_target_properties(${test} PROPERTIES EXCLUDE_FROM_ALL ON)
        target_link_options(${test} PRIVATE LINKER:-S) # copies of the library's debug information would take gigabytes
    else() # mold would drop the symbols too
        target_link_options(${test} PRIVATE ${CDASK_QUICK_LINKER})
    endif()

    set(labels unit)
    if(layer MATCHES "^(local|node)$" OR name MATCHES "_threads")
        list(APPEND labels threads) # these run under the thread sanitizer as well
        add_dependencies(threads_tests ${test})
    endif()
    add_test(NAME ${test} COMMAND ${test} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
    set(timeout 300)
    set(ncalls 10)
    # Those that fail each allocation take minutes under a sanitizer on a busy machine: a quarter less where it keeps one call of
    # who allocated a block. To see more, run the test by itself.
    if(name MATCHES "_out_of_memory_")
        set(timeout 1200)
        set(ncalls 1)
    endif()
    # Tests provoke allocations that cannot succeed; a sanitizer must let malloc say so. It keeps freed blocks to see who still uses
    # them: more than a scenario frees only costs pages. Of who allocated a block it keeps ten calls, which costs a tenth less time
    # than thirty.
    set_tests_properties(${test} PROPERTIES TIMEOUT ${timeout} LABELS "${labels}" ENVIRONMENT
        "ASAN_OPTIONS=allocator_may_return_null=1:detect_stack_use_after_return=1:quarantine_size_mb=16:malloc_context_size=${ncalls};UBSAN_OPTIONS=print_stacktrace=1;TSAN_OPTIONS=allocator_may_return_null=1:second_deadlock_stack=1")
endfunction()

if(CDASK_TESTS)
    # So that `make check` builds under each preset what runs there, and no more.
    add_custom_target(threads_tests)
    add_custom_target(unit_tests)
    enable_testing()
    pkg_check_modules(cmocka REQUIRED QUIET IMPORTED_TARGET cmocka)
    file(GLOB sources CONFIGURE_DEPENDS tests/unit/*/test_*.c)
    if(APPLE) # these make system calls of Linux themselves
        list(FILTER sources EXCLUDE REGEX "/test_(cluster_signals|http_start|fallbacks)[.]c$")
    endif()
    foreach(source IN LISTS sources)
        cdask_unit_test(${source})
    endforeach()
endif()

# cdask_programs(FOLDER PREFIX LIBRARY...): one executable PREFIX_NAME for each FOLDER/NAME.c. Sets CDASK_PROGRAMS to
# their names.
function(cdask_programs folder prefix)
    file(GLOB sources CONFIGURE_DEPENDS ${folder}/*.c)
    set(programs "")
    foreach(source IN LISTS sources)
        cmake_path(GET source STEM LAST_ONLY name)
        string(REGEX REPLACE "^${prefix}_" "" name ${name})
        set(program ${prefix}_${name})
        add_executable(${program} ${source})
        target_link_libraries(${program} PRIVATE ${ARGN})
        set_target_properties(${program} PROPERTIES
            RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/${folder})
        list(APPEND programs ${program})
    endforeach()
    set(CDASK_PROGRAMS ${programs} PARENT_SCOPE)
endfunction()

# The simulator of sim/: what it may include is what it links.
file(GLOB sources CONFIGURE_DEPENDS sim/*.c)
add_executable(cdask-sim ${sources})
target_include_directories(cdask-sim PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(cdask-sim PRIVATE cdask_core)

# As an outside program: the shared library and the public headers only.
cdask_programs(examples example cdask_shared m)
# What tests in other languages run to reach a layer below the public headers.
cdask_programs(tests/programs test cdask_api cdask_node)
# Tasks of tests, for `cdask worker --preload`. They call what the executable exports.
add_library(test_clock MODULE tests/programs/clock/clock.c)
set_target_properties(test_clock PROPERTIES
    LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests/programs)

if(NOT APPLE) # One filters system calls by seccomp. The others replace functions of glibc, through LD_PRELOAD.
    add_executable(test_sandbox tests/programs/sandbox/sandbox.c)
    target_include_directories(test_sandbox PRIVATE ${PROJECT_SOURCE_DIR}/tests)
    set_target_properties(test_sandbox PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests/programs)
    add_library(test_faults MODULE tests/programs/faults/faults.c)
    target_link_libraries(test_faults PRIVATE ${CMAKE_DL_LIBS})
    add_library(test_huge_pages MODULE tests/programs/huge_pages/huge_pages.c)
    set_target_properties(test_faults test_huge_pages PROPERTIES
        LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests/programs)
endif()

add_library(test_tasks MODULE tests/programs/tasks/tasks.c)
set_target_properties(test_tasks PROPERTIES
    LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests/programs)
if(APPLE)
    target_link_options(test_clock PRIVATE LINKER:-undefined,dynamic_lookup)
    target_link_options(test_tasks PRIVATE LINKER:-undefined,dynamic_lookup)
endif()
add_executable(test_python tests/programs/python/python.c)
set_target_properties(test_python PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests/programs)
if(CDASK_TESTS) # one loads them by itself
    set_target_properties(test_api_cluster_client PROPERTIES ENABLE_EXPORTS ON)
    target_compile_definitions(test_api_cluster_client PRIVATE
        TEST_TASKS="$<TARGET_FILE:test_tasks>")
    add_dependencies(test_api_cluster_client test_tasks)
endif()
if(CDASK_BENCH)
    add_subdirectory(bench)
endif()
if(CDASK_FUZZ)
    include(cmake/CdaskFuzzers.cmake)
endif()
