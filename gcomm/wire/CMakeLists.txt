pkg_check_modules(PROTOBUFC REQUIRED IMPORTED_TARGET libprotobuf-c)
pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd>=1.4)
find_program(PROTOC_C protoc-c REQUIRED)
ls_library(wire LINK ls_core PkgConfig::PROTOBUFC PkgConfig::ZSTD)
foreach(name control report)
  set(pb ${CMAKE_CURRENT_BINARY_DIR}/${name}.pb-c)
  add_custom_command(OUTPUT ${pb}.c ${pb}.h
    COMMAND ${PROTOC_C} --c_out=${CMAKE_CURRENT_BINARY_DIR} --proto_path=${CMAKE_CURRENT_SOURCE_DIR} ${name}.proto
    DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${name}.proto)
  target_sources(ls_wire PRIVATE ${pb}.c ${pb}.h)
  set_source_files_properties(${pb}.c PROPERTIES COMPILE_OPTIONS -w) # generated
endforeach()
target_include_directories(ls_wire SYSTEM PRIVATE ${CMAKE_CURRENT_BINARY_DIR})
