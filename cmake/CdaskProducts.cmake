# What is installed: libcdask (shared and static), cdask.pc, the CMake package, the headers, the executable, the manual.

# All layers as one library. Objects rather than archives go in, so nothing
# is dropped for want of a reference.
set(objects "")
foreach(layer IN LISTS CDASK_LAYERS)
    list(APPEND objects $<TARGET_OBJECTS:cdask_${layer}>)
endforeach()

set(libraries Threads::Threads m ${CMAKE_DL_LIBS} ${CDASK_LIBRARIES})
foreach(package IN LISTS CDASK_PACKAGES)
    list(APPEND libraries PkgConfig::${package})
endforeach()

add_library(cdask_shared SHARED ${objects})
set_target_properties(cdask_shared PROPERTIES
    OUTPUT_NAME cdask EXPORT_NAME cdask VERSION 1.${PROJECT_VERSION_MINOR}.0 SOVERSION 1 LINKER_LANGUAGE C)
target_link_libraries(cdask_shared PRIVATE ${libraries})
if(NOT CDASK_SANITIZE AND NOT APPLE) # whose linker does so by itself
    target_link_options(cdask_shared PRIVATE -Wl,-z,defs)
endif()

add_library(cdask_static STATIC ${objects})
set_target_properties(cdask_static PROPERTIES OUTPUT_NAME cdask LINKER_LANGUAGE C)
target_link_libraries(cdask_static PUBLIC ${libraries})

# libunwind, too, has functions that throw C++ exceptions. Whoever is loaded together with us, such as libstdc++, has
# to find those of the compiler's library, as the rest of the process does: so that one is named first.
if(NOT APPLE)
    set(compilers_first -Wl,--push-state,--no-as-needed -lgcc_s -Wl,--pop-state)
endif()
target_link_options(cdask_shared PRIVATE ${compilers_first})

include(cmake/CdaskInstall.cmake)
list(JOIN CDASK_PACKAGES " " requires_private)
list(TRANSFORM CDASK_LIBRARIES PREPEND "-l" OUTPUT_VARIABLE libs_private)
list(JOIN libs_private " " libs_private)
set(version @version@) # left for CdaskVersion.cmake
configure_file(cmake/cdask.pc.in cdask.pc.in @ONLY)
execute_process(COMMAND ${CDASK_WRITE_VERSION} COMMAND_ERROR_IS_FATAL ANY) # an install need not build first

# In a wheel (pyproject.toml) there is only the library, beside the Python package.
if(SKBUILD)
    install(FILES $<TARGET_FILE:cdask_shared> DESTINATION cdask RENAME libcdask${CMAKE_SHARED_LIBRARY_SUFFIX} COMPONENT python)
endif()
install(TARGETS cdask_shared EXPORT cdask INCLUDES DESTINATION ${CMAKE_INSTALL_INCLUDEDIR})
install(TARGETS cdask_static)
install(DIRECTORY include/cdask TYPE INCLUDE)
install(FILES ${PROJECT_BINARY_DIR}/cdask.pc DESTINATION ${CMAKE_INSTALL_LIBDIR}/pkgconfig)
install(DIRECTORY docs/man/ DESTINATION ${CMAKE_INSTALL_MANDIR}/man1
    OPTIONAL FILES_MATCHING PATTERN "*.1")

# find_package(cdask) gives cdask::cdask, the shared library. Later releases keep the API, so any newer one will do.
include(CMakePackageConfigHelpers)
write_basic_package_version_file(cdaskConfigVersion.cmake COMPATIBILITY AnyNewerVersion)
install(EXPORT cdask NAMESPACE cdask:: FILE cdaskConfig.cmake DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/cdask)
install(FILES ${PROJECT_BINARY_DIR}/cdaskConfigVersion.cmake DESTINATION ${CMAKE_INSTALL_LIBDIR}/cmake/cdask)

# Executables with Dask's names, for its deployers: docs/reference/deployers.md. They find the executable from where they are.
install(DIRECTORY python/cdask/dask-names DESTINATION lib/cdask USE_SOURCE_PERMISSIONS)

if("cli" IN_LIST CDASK_LAYERS)
    # What `cdask worker --preload` loads may call any public function: all are in the executable, which exports them.
    add_executable(cdask src/cli/main.c ${objects})
    set_target_properties(cdask PROPERTIES LINKER_LANGUAGE C ENABLE_EXPORTS ON)
    target_link_libraries(cdask PRIVATE ${libraries})
    target_link_options(cdask PRIVATE ${compilers_first})
    # The library must load into any host and leaves malloc alone; the executable is ours.
    pkg_check_modules(jemalloc QUIET IMPORTED_TARGET jemalloc)
    if(jemalloc_FOUND AND NOT CDASK_SANITIZE AND NOT APPLE)
        target_link_libraries(cdask PRIVATE PkgConfig::jemalloc)
    endif()
    install(TARGETS cdask)
endif()
cdask_finish_install()
