# cdask_embed_build_id(TARGET): defines dk_build_id() in a C file of TARGET.
#
# The id is a hash of the sources and not of the binary, so that machines that each compile the same sources can work together.
# This file is its own script: the build runs it again whenever a source has changed.
function(cdask_embed_build_id target)
    set(out ${PROJECT_BINARY_DIR}/build_id.c)
    file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/src/*.[ch] ${PROJECT_SOURCE_DIR}/include/*.h)
    add_custom_command(OUTPUT ${out}
        COMMAND ${CMAKE_COMMAND} -DROOT=${PROJECT_SOURCE_DIR} -DVERSION=${PROJECT_VERSION} -DOUT=${out}
            -P ${CMAKE_CURRENT_FUNCTION_LIST_FILE}
        DEPENDS ${sources} ${CMAKE_CURRENT_FUNCTION_LIST_FILE}
        VERBATIM)
    target_sources(${target} PRIVATE ${out})
endfunction()

if(NOT CMAKE_SCRIPT_MODE_FILE)
    return()
endif()

file(GLOB_RECURSE sources ${ROOT}/src/*.[ch] ${ROOT}/include/*.h)
foreach(source IN LISTS sources)
    file(SHA1 ${source} hash)
    string(APPEND hashes ${hash})
endforeach()
string(SHA1 hash "${hashes}")
string(SUBSTRING ${hash} 0 12 hash)
file(WRITE ${OUT} "/* Made by cmake/CdaskBuildId.cmake. */
#include <cdask/external.h>

const char *dk_build_id(void)
{
    return \"${VERSION}+${hash}\";
}
")
