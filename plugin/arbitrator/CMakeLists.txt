pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)
add_library(ls_arbitrator STATIC command.c member.c view.c)
target_link_libraries(ls_arbitrator PUBLIC ls_records ls_options ls_engine ls_donor ls_service ls_os ls_base PRIVATE ls_problems ls_version PkgConfig::JANSSON)
add_executable(lockstep-arbitrator main.c)
set_target_properties(lockstep-arbitrator PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
target_link_libraries(lockstep-arbitrator PRIVATE ls_arbitrator)

# The name that scripts, the Pacemaker agent and the server's suites start.
add_custom_command(TARGET lockstep-arbitrator POST_BUILD
  COMMAND ${CMAKE_COMMAND} -E make_directory ${CMAKE_BINARY_DIR}/garb
  COMMAND ${CMAKE_COMMAND} -E create_symlink ../lockstep-arbitrator ${CMAKE_BINARY_DIR}/garb/garbd)
