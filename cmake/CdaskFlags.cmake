# How every file is compiled.

if((CMAKE_C_COMPILER_ID STREQUAL "GNU" AND CMAKE_C_COMPILER_VERSION VERSION_LESS 16) OR
   (CMAKE_C_COMPILER_ID STREQUAL "Clang" AND CMAKE_C_COMPILER_VERSION VERSION_LESS 22))
    message(FATAL_ERROR "cdask needs GCC 16 or Clang 22, but ${CMAKE_C_COMPILER} has version ${CMAKE_C_COMPILER_VERSION}. "
                        "Name a newer compiler in CC, or let `make demo` install one.")
endif()

set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS OFF)
set(CMAKE_C_VISIBILITY_PRESET hidden)
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
set(CMAKE_LIBRARY_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)
set(CMAKE_ARCHIVE_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/lib)

# Ninja alone would start a compiler for each processor of the host, whatever memory a container has.
execute_process(COMMAND sh ${PROJECT_SOURCE_DIR}/tools/jobs.sh OUTPUT_VARIABLE jobs OUTPUT_STRIP_TRAILING_WHITESPACE)
if(jobs AND NOT CMAKE_JOB_POOLS AND NOT DEFINED ENV{CMAKE_BUILD_PARALLEL_LEVEL})
    set(CMAKE_JOB_POOLS compilers=${jobs})
    set(CMAKE_JOB_POOL_COMPILE compilers)
    set(CMAKE_JOB_POOL_LINK compilers)
endif()

add_compile_definitions(_GNU_SOURCE)
include_directories(${PROJECT_SOURCE_DIR}/include ${PROJECT_SOURCE_DIR}/src)

add_compile_options(
    -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wno-sign-conversion
    -Wstrict-prototypes -Wmissing-prototypes -Wpointer-arith -Wcast-qual -Wwrite-strings -Wundef
    -fno-omit-frame-pointer # the profiler and perf walk our frames
    -ffp-contract=off)      # one sum on every machine, whether it can multiply-add or not

# Values are zeroed with {0}, and then hashed, compared and read by any member. By itself GCC zeroes only a union's first member.
add_compile_options($<$<C_COMPILER_ID:GNU>:-fzero-init-padding-bits=all>)

# The decoders take the sign of a byte from `char`, which has none on aarch64.
if(NOT CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    add_compile_options(-fsigned-char)
endif()

# Off in release, which strangers build with compilers we have not seen.
if(CDASK_WERROR)
    add_compile_options(-Werror)
endif()

if((CDASK_SANITIZE OR CDASK_TESTS) AND NOT APPLE)
    # Each unit test is linked by itself, 200 of them: mold does that in a third of gold's time. Builds have all cores busy, so it
    # needs no threads and no process in the background. What people install is linked as on their machines.
    include(CheckLinkerFlag)
    set(mold -fuse-ld=mold -Wl,--no-threads,--no-fork)
    check_linker_flag(C "${mold}" CDASK_HAS_MOLD)
    if(CDASK_HAS_MOLD)
        set(CDASK_QUICK_LINKER ${mold})
    endif()
endif()
if(CDASK_SANITIZE)
    add_compile_options(-fsanitize=${CDASK_SANITIZE} -fno-sanitize-recover=all)
    add_link_options(-fsanitize=${CDASK_SANITIZE} ${CDASK_QUICK_LINKER})
endif()
if(CDASK_SANITIZE MATCHES "address")
    add_compile_definitions(CDASK_SINGLE_BLOCKS) # src/base/arena.c
endif()
if(CDASK_FUZZ)
    add_compile_options(-fsanitize=fuzzer-no-link)
    add_link_options(-fsanitize=fuzzer-no-link)
endif()

find_package(Threads REQUIRED)
