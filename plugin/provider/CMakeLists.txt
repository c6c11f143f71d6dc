pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)
pkg_check_modules(ZLIB REQUIRED IMPORTED_TARGET zlib)
ls_library(provider LINK ls_sql ls_binlog ls_problems ls_records ls_settings ls_options ls_engine ls_index ls_keys ls_order ls_writeset ls_donor ls_transport ls_state ls_os ls_base PkgConfig::JANSSON
           PkgConfig::ZLIB m)

# The shared object: all of the house inside, nothing but the interface outside (provider.map).
add_library(lockstep SHARED provider.map)
set_target_properties(lockstep PROPERTIES LINKER_LANGUAGE C LIBRARY_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}
                      LINK_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/provider.map)
target_link_libraries(lockstep PRIVATE $<LINK_LIBRARY:WHOLE_ARCHIVE,ls_provider>)
target_link_options(lockstep PRIVATE
                    -Wl,--version-script=${CMAKE_CURRENT_SOURCE_DIR}/provider.map -Wl,-z,now -Wl,-z,nodelete
                    $<$<STREQUAL:${LS_SANITIZE},>:-Wl,-z,defs>)
