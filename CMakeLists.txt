# Lockstep: one library per second-level folder, each with the same few lines.
cmake_minimum_required(VERSION 4.4)
project(lockstep VERSION 0.9.0 LANGUAGES C)

if(CMAKE_C_COMPILER_ID STREQUAL "GNU" AND CMAKE_C_COMPILER_VERSION VERSION_LESS 16 OR
   CMAKE_C_COMPILER_ID STREQUAL "Clang" AND CMAKE_C_COMPILER_VERSION VERSION_LESS 22)
  message(FATAL_ERROR "Lockstep needs GCC 16 or clang 22, and ${CMAKE_C_COMPILER} is ${CMAKE_C_COMPILER_VERSION}. "
                      "Name another compiler in CC, and remove ${CMAKE_BINARY_DIR}.")
endif()

set(CMAKE_C_STANDARD 23)
set(CMAKE_C_STANDARD_REQUIRED ON)
set(CMAKE_C_EXTENSIONS ON) # _GNU_SOURCE: pipe2, sched_setaffinity, fallocate
set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE RelWithDebInfo)
endif()
# Assertions stay on in every build: a replica that has lost an invariant must not go on.
string(REPLACE "-DNDEBUG" "" CMAKE_C_FLAGS_RELWITHDEBINFO "${CMAKE_C_FLAGS_RELWITHDEBINFO}")

option(BUILD_TESTING "build the tests and benchmarks, which need cmocka" ON)
option(LS_WERROR "treat warnings as errors" ON)
set(LS_SANITIZE "" CACHE STRING "address, thread, fuzzer or empty")
add_compile_options(-Wall -Wextra -Wshadow -Wstrict-prototypes -Wmissing-prototypes
                    -Wpointer-arith -Wno-unused-parameter -fno-omit-frame-pointer
                    -fvisibility=hidden)
# An initializer clears all of a union, and all padding. GCC otherwise clears only a union's first member.
add_compile_options($<$<C_COMPILER_ID:GNU>:-fzero-init-padding-bits=all>)
add_compile_definitions(_GNU_SOURCE LS_VERSION="${PROJECT_VERSION}" LS_VERSION_MAJOR=${PROJECT_VERSION_MAJOR}
                        LS_VERSION_MINOR=${PROJECT_VERSION_MINOR})
# Only some builds of GCC pass these by themselves. A debugger finds the package of debug symbols by the build ID.
add_link_options(LINKER:--as-needed,--build-id)
if(LS_WERROR)
  add_compile_options(-Werror)
endif()
if(LS_SANITIZE STREQUAL "address")
  add_compile_options(-fsanitize=address,undefined -fno-sanitize-recover=undefined)
  add_link_options(-fsanitize=address,undefined)
elseif(LS_SANITIZE STREQUAL "fuzzer") # clang's, with coverage; test/fuzz brings the main
  add_compile_options(-fsanitize=fuzzer-no-link,address,undefined
                      -fno-sanitize-recover=undefined)
  add_link_options(-fsanitize=address,undefined)
elseif(LS_SANITIZE STREQUAL "thread")
  add_compile_options(-fsanitize=thread)
  add_link_options(-fsanitize=thread)
endif()

include(scripts/hardening.cmake)

find_package(PkgConfig REQUIRED)
find_package(Threads REQUIRED)
pkg_check_modules(UV REQUIRED IMPORTED_TARGET libuv)
pkg_check_modules(OPENSSL REQUIRED IMPORTED_TARGET openssl>=3.0)
pkg_check_modules(XXHASH REQUIRED IMPORTED_TARGET libxxhash)
include(scripts/mariadb.cmake)
include(scripts/layout.cmake)
include(scripts/version.cmake)

include_directories(${CMAKE_SOURCE_DIR})

# ls_library(name [LINK libs...]): every .c file in and below the folder becomes lib ls_<name>.
function(ls_library name)
  cmake_parse_arguments(A "" "" "LINK" ${ARGN})
  file(GLOB_RECURSE srcs CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/*.c)
  add_library(ls_${name} STATIC ${srcs})
  target_link_libraries(ls_${name} PUBLIC ${A_LINK})
endfunction()

# ls_test(name SOURCES ... LINK ...): a test program, known to ctest.
function(ls_test name)
  cmake_parse_arguments(A "" "" "SOURCES;LINK" ${ARGN})
  add_executable(${name} ${A_SOURCES})
  target_link_libraries(${name} PRIVATE ${A_LINK})
  add_test(NAME ${name} COMMAND ${name})
endfunction()

foreach(dir wsrep/base wsrep/os wsrep/service wsrep/writeset
            gcomm/core gcomm/log gcomm/wire gcomm/net gcomm/engine gcomm/options
            certification/traits certification/keys certification/order certification/index
            sst/state sst/donor sst/transport plugin/sql plugin/binlog plugin/records plugin/settings
            plugin/provider plugin/arbitrator plugin/problems plugin/health plugin/status)
  add_subdirectory(${dir})
endforeach()
add_subdirectory(plugin/ctl)
if(BUILD_TESTING)
  pkg_check_modules(CMOCKA REQUIRED IMPORTED_TARGET cmocka)
  enable_testing()
  foreach(dir unit trace sim fuzz node bench)
    add_subdirectory(test/${dir})
  endforeach()
endif()
include(scripts/package.cmake)
