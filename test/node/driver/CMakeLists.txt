# ls-driver: plays the server for any wsrep provider (../README.md).
file(GLOB srcs CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.c)
add_executable(ls-driver ${srcs})
target_link_libraries(ls-driver PRIVATE ls_os ls_base ${CMAKE_DL_LIBS})
