# Finds what the status plugin is built against: the server's headers.
# mariadb_config says where to look. Either variable may be set instead (cmake -D...).
find_program(MARIADB_CONFIG NAMES mariadb_config mariadb-config DOC "mariadb_config of the server to build for")
if(MARIADB_CONFIG)
  execute_process(COMMAND ${MARIADB_CONFIG} --include OUTPUT_VARIABLE flags)
  string(REGEX MATCHALL "-I[^ \n]+" include_hints "${flags}")
  list(TRANSFORM include_hints REPLACE "^-I(.*)" "\\1/server")
endif()

find_path(MARIADB_SERVER_INCLUDE mysql/plugin.h HINTS ${include_hints} NO_DEFAULT_PATH
          DOC "the folder that has the server's mysql/plugin.h")
if(NOT EXISTS "${MARIADB_SERVER_INCLUDE}/mysql/plugin.h")
  message(FATAL_ERROR "The headers of the MariaDB server were not found. Install its development package "
                      "(Debian: libmariadbd-dev; RHEL: mariadb-devel), or set MARIADB_CONFIG to its mariadb_config, or "
                      "MARIADB_SERVER_INCLUDE to the folder that has mysql/plugin.h.")
endif()
file(STRINGS "${MARIADB_SERVER_INCLUDE}/mysql_version.h" line REGEX "^#define[ \t]+MYSQL_VERSION_ID")
string(REGEX MATCH "[0-9]+" MARIADB_VERSION_ID "${line}")
