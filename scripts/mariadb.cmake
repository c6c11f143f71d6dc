# Finds what the status plugin is built against: the server's headers and its library of plugin services.
# mariadb_config says where to look. Each of the three variables may be set instead (cmake -D...).
find_program(MARIADB_CONFIG NAMES mariadb_config mariadb-config DOC "mariadb_config of the server to build for")
if(MARIADB_CONFIG)
  execute_process(COMMAND ${MARIADB_CONFIG} --include OUTPUT_VARIABLE flags)
  string(REGEX MATCHALL "-I[^ \n]+" include_hints "${flags}")
  list(TRANSFORM include_hints REPLACE "^-I(.*)" "\\1/server")
  execute_process(COMMAND ${MARIADB_CONFIG} --libs OUTPUT_VARIABLE flags)
  string(REGEX MATCHALL "-L[^ \n]+" library_hints "${flags}")
  list(TRANSFORM library_hints REPLACE "^-L" "")
endif()

find_path(MARIADB_SERVER_INCLUDE mysql/plugin.h HINTS ${include_hints} NO_DEFAULT_PATH
          DOC "the folder that has the server's mysql/plugin.h")
if(NOT EXISTS "${MARIADB_SERVER_INCLUDE}/mysql/plugin.h")
  message(FATAL_ERROR "The headers of the MariaDB server were not found. Install its development package "
                      "(Debian: libmariadbd-dev), or set MARIADB_CONFIG to its mariadb_config, or "
                      "MARIADB_SERVER_INCLUDE to the folder that has mysql/plugin.h.")
endif()
find_library(MARIADB_SERVICES_LIBRARY mysqlservices HINTS ${library_hints} REQUIRED DOC "the server's libmysqlservices.a")
