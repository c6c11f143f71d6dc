pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)
pkg_check_modules(MARIADB_CLIENT REQUIRED IMPORTED_TARGET libmariadb)
pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl>=7.62)
pkg_check_modules(EXPAT REQUIRED IMPORTED_TARGET expat)

# Everything but main(), so that unit tests can link it.
file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.c)
list(REMOVE_ITEM sources ${CMAKE_CURRENT_SOURCE_DIR}/main.c)

add_library(ls_ctl STATIC ${sources})
target_link_libraries(ls_ctl PUBLIC ls_sql ls_binlog ls_health_probe ls_health_token ls_index ls_problems ls_records ls_settings ls_state ls_transport ls_log ls_options ls_service ls_os ls_base
                      PkgConfig::JANSSON PkgConfig::MARIADB_CLIENT PkgConfig::CURL PkgConfig::EXPAT m)

add_executable(lockstepctl main.c)
set_target_properties(lockstepctl PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
target_link_libraries(lockstepctl PRIVATE ls_ctl ls_version)

# The program prints its own man page and completion.
set(man ${CMAKE_BINARY_DIR}/lockstepctl.1)
set(completion ${CMAKE_BINARY_DIR}/lockstepctl.bash)
add_custom_command(OUTPUT ${man} ${completion} DEPENDS lockstepctl
                   COMMAND lockstepctl --generate man > ${man}
                   COMMAND lockstepctl --generate bash > ${completion})
add_custom_target(lockstepctl_manual ALL DEPENDS ${man} ${completion})

set_source_files_properties(cmd/test_server/place.c PROPERTIES COMPILE_DEFINITIONS LS_PLUGIN_PATH="${LS_PLUGIN_FULL_DIR}/lockstep_status.so")
