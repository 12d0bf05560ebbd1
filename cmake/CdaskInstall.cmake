# What makes an installation usable: programs that were linked to it have to start.

# Sets `out` to TRUE if the loader looks into `folder` by itself, which ldconfig knows.
function(cdask_is_searched folder out)
    find_program(CDASK_LDCONFIG ldconfig PATHS /sbin /usr/sbin)
    mark_as_advanced(CDASK_LDCONFIG)
    set(${out} FALSE PARENT_SCOPE)
    if(CDASK_LDCONFIG)
        # It lists the folders with a colon behind each, and complains in the same way of those that are not there yet.
        execute_process(COMMAND ${CDASK_LDCONFIG} -N -X -v OUTPUT_VARIABLE folders ERROR_VARIABLE folders)
        string(REGEX MATCHALL "/[^:\n]*:" folders "${folders}")
        get_filename_component(wanted ${folder} REALPATH)
        foreach(searched IN LISTS folders)
            string(REPLACE ":" "" searched ${searched})
            get_filename_component(searched ${searched} REALPATH)
            if(searched STREQUAL wanted)
                set(${out} TRUE PARENT_SCOPE)
            endif()
        endforeach()
    endif()
endfunction()

# Where the loader does not look, cdask.pc tells programs to remember the place.
set(rpath "")
cdask_is_searched(${CMAKE_INSTALL_FULL_LIBDIR} is_searched)
if(NOT is_searched)
    set(rpath " -Wl,-rpath,\${libdir}")
endif()

# Comes after all files. Where the loader does look, it uses a list that has to be written anew. Packages, which are
# staged, leave that to whoever installs them.
function(cdask_finish_install)
    set(list_anew "")
    if(is_searched) # here, as scripts of an installation have no policies: to them if(TRUE) asks for a variable
        set(list_anew "execute_process(COMMAND ${CDASK_LDCONFIG} ERROR_QUIET)")
    endif()
    # `cmake --install --prefix` changes the prefix after cdask.pc was made.
    install(CODE "
        get_filename_component(prefix \"\${CMAKE_INSTALL_PREFIX}/\" ABSOLUTE)
        set(folder \"${CMAKE_INSTALL_LIBDIR}/pkgconfig\")
        cmake_path(ABSOLUTE_PATH folder BASE_DIRECTORY \"\${prefix}\")
        set(configured \"${CMAKE_INSTALL_PREFIX}\")
    ")
    install(CODE [[
        if(NOT prefix STREQUAL configured AND EXISTS "$ENV{DESTDIR}${folder}/cdask.pc")
            file(READ "$ENV{DESTDIR}${folder}/cdask.pc" text)
            string(REPLACE "prefix=${configured}\n" "prefix=${prefix}\n" text "${text}")
            string(REPLACE " -lcdask\n" " -lcdask -Wl,-rpath,\${libdir}\n" text "${text}")
            file(WRITE "$ENV{DESTDIR}${folder}/cdask.pc" "${text}")
        endif()
    ]])
    install(CODE "
        if(NOT \"\$ENV{DESTDIR}\")
            ${list_anew}
            set(path \"\")
            execute_process(COMMAND pkg-config --variable=pc_path pkg-config OUTPUT_VARIABLE known ERROR_QUIET)
            string(STRIP \"\${known}\" known)
            string(FIND \":\${known}:\$ENV{PKG_CONFIG_PATH}:\" \":\${folder}:\" place)
            if(place EQUAL -1)
                set(path \"PKG_CONFIG_PATH=\${folder} \")
            endif()
            message(\"cdask is in \${prefix}. This compiles a program with it:\")
            message(\"    cc program.c \$(\${path}pkg-config --cflags --libs cdask)\")
        endif()
    ")
endfunction()
