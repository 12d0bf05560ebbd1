# The target `fuzzers`: a program for each file of fuzz/.
#
# They reach half of the files, so they have a library of their own. The linker names what a new fuzzer lacks.

file(GLOB_RECURSE parsers CONFIGURE_DEPENDS
    src/platform/*.c src/base/*.c src/compression/*.c src/wire/*.c src/core/*.c src/column/*.c src/io/*.c
    src/graph/*.c src/payload/*.c)
file(GLOB programs CONFIGURE_DEPENDS src/frame/exec/program*.c src/frame/expr/lifetime.c
    src/frame/expr/nodes.c src/frame/expr/query_syntax.c src/frame/expr/sample_cache.c
    src/frame/exec/sender.c src/frame/exec/shared.c
    src/frame/ops/shuffle/shard_codec.c src/frame/ops/shuffle/shard_dictionaries.c)
file(GLOB connections CONFIGURE_DEPENDS src/node/*.c)
add_library(cdask_fuzzed STATIC ${parsers} ${programs} ${connections} ${PROJECT_BINARY_DIR}/version.c)
get_target_property(libraries cdask_static INTERFACE_LINK_LIBRARIES)
target_link_libraries(cdask_fuzzed PUBLIC ${libraries})

# What fuzzers spend no time in is compiled in half the time without optimisation: connections, where they wait for the
# system, and kernels that readers do not run.
file(GLOB_RECURSE kernels CONFIGURE_DEPENDS src/column/kernels/*.c src/column/format/*.c src/column/functions/*.c)
list(FILTER kernels EXCLUDE REGEX "/kernels/[a-z]+/(date_[a-z]+|timestamp|zone|category|unite|convert|regex[a-z_]*)[.]c$")
set_source_files_properties(${connections} ${kernels} PROPERTIES COMPILE_OPTIONS -O0)

cdask_programs(fuzz fuzz cdask_fuzzed -fsanitize=fuzzer)
add_custom_target(fuzzers)
add_dependencies(fuzzers ${CDASK_PROGRAMS})
