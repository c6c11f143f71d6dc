# Where this system's MariaDB and services expect their files. scripts/README.md lists the options.
if(CMAKE_INSTALL_PREFIX_INITIALIZED_TO_DEFAULT)
  set_property(CACHE CMAKE_INSTALL_PREFIX PROPERTY VALUE /usr) # the server looks for its plugins there
endif()

set(layout debian)
if(IS_DIRECTORY /etc/my.cnf.d AND NOT IS_DIRECTORY /etc/mysql/mariadb.conf.d)
  set(layout rpm)
endif()
set(LS_LAYOUT ${layout} CACHE STRING "debian, or rpm for RHEL and its relatives")

if(LS_LAYOUT STREQUAL rpm)
  # RHEL's own server has its plugins in lib64/mariadb, and that of MariaDB's packages in lib64/mysql.
  set(plugin_dir lib64/mariadb/plugin)
  if(IS_DIRECTORY /usr/lib64/mysql/plugin AND NOT IS_DIRECTORY /usr/${plugin_dir})
    set(plugin_dir lib64/mysql/plugin)
  endif()
  set(LS_OPTION_DIR /etc/my.cnf.d)
  set(LS_DEFAULTS_DIR /etc/sysconfig)
elseif(LS_LAYOUT STREQUAL debian)
  set(plugin_dir lib/mysql/plugin)
  set(LS_OPTION_DIR /etc/mysql/mariadb.conf.d)
  set(LS_DEFAULTS_DIR /etc/default)
else()
  message(FATAL_ERROR "LS_LAYOUT is debian or rpm, not '${LS_LAYOUT}'")
endif()
set(LS_PLUGIN_DIR ${plugin_dir} CACHE PATH "the server's plugin_dir")
cmake_path(ABSOLUTE_PATH LS_PLUGIN_DIR BASE_DIRECTORY ${CMAKE_INSTALL_PREFIX} OUTPUT_VARIABLE LS_PLUGIN_FULL_DIR)

# From 12.3 on, MariaDB's drop-in galera.conf sets ExecStart again after ours.
set(has_galera_conf OFF)
if(MARIADB_VERSION_ID GREATER_EQUAL 120300)
  set(has_galera_conf ON)
endif()
option(LS_AFTER_GALERA_CONF "repeat the drop-in for mariadb.service under a name that sorts after galera.conf" ${has_galera_conf})
