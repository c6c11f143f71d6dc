# Writes lockstep_version.h, whose LS_VERSION_LONG names the version and the commit for --version.
# Included, this defines the target ls_version, which runs the file as a script in every build. The header is rewritten
# only if the commit has changed. Include it in few files, because they are compiled again after each commit.
if(CMAKE_SCRIPT_MODE_FILE)
  set(archived "$Format:%h$") # git archive fills this in (.gitattributes)
  if(NOT COMMIT AND archived MATCHES "^[0-9a-f]+$")
    set(COMMIT ${archived})
  elseif(NOT COMMIT AND EXISTS "${SOURCE}/.git")
    set(git git -c "safe.directory=${SOURCE}" -C "${SOURCE}" --no-optional-locks)
    execute_process(COMMAND ${git} rev-parse --short HEAD OUTPUT_VARIABLE COMMIT OUTPUT_STRIP_TRAILING_WHITESPACE
                    ERROR_QUIET)
    execute_process(COMMAND ${git} status --porcelain --untracked-files=no OUTPUT_VARIABLE changes ERROR_QUIET)
    if(COMMIT AND NOT changes STREQUAL "")
      string(APPEND COMMIT ", modified")
    endif()
  endif()
  if(NOT COMMIT)
    set(COMMIT unknown)
  endif()
  file(CONFIGURE OUTPUT "${HEADER}" CONTENT "#define LS_VERSION_LONG LS_VERSION \" (commit ${COMMIT})\"\n")
  return()
endif()

set(LS_COMMIT "" CACHE STRING "the commit that --version names, for a source tree without .git")
set(version_header ${CMAKE_BINARY_DIR}/version/lockstep_version.h)
set(write_version ${CMAKE_COMMAND} -DSOURCE=${CMAKE_SOURCE_DIR} -DHEADER=${version_header} -DCOMMIT=${LS_COMMIT}
                  -P ${CMAKE_CURRENT_LIST_FILE})
execute_process(COMMAND ${write_version}) # clang-tidy and editors need the header before the first build
add_custom_target(version_header COMMAND ${write_version} BYPRODUCTS ${version_header} COMMENT "Checking the commit"
                  VERBATIM)
add_library(ls_version INTERFACE)
target_include_directories(ls_version INTERFACE ${CMAKE_BINARY_DIR}/version)
add_dependencies(ls_version version_header)
