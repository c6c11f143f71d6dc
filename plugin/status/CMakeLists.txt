# A plugin of the server. Its binary includes the server's headers, which are under GPL-2: README.md.
add_library(lockstep_status SHARED status.c provider.c reader.c endpoint.c guard.c crashed.c)
set_target_properties(lockstep_status PROPERTIES PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
target_compile_definitions(lockstep_status PRIVATE MYSQL_DYNAMIC_PLUGIN)
target_compile_options(lockstep_status PRIVATE -fvisibility=default) # the declaration's symbols
target_include_directories(lockstep_status SYSTEM PRIVATE ${MARIADB_SERVER_INCLUDE})
target_link_libraries(lockstep_status PRIVATE ls_health)
target_link_options(lockstep_status PRIVATE -Wl,-z,now -Wl,--version-script=${CMAKE_CURRENT_SOURCE_DIR}/status.map)
set_target_properties(lockstep_status PROPERTIES LINK_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/status.map)
