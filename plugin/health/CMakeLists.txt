pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd)
pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)
pkg_check_modules(MARIADB_CLIENT REQUIRED IMPORTED_TARGET libmariadb)
pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl>=7.62)

add_subdirectory(web)

# What the daemon, the server's plugin and lockstepctl share.
add_library(ls_health_token STATIC token.c)
target_link_libraries(ls_health_token PUBLIC ls_os ls_base)

# What the daemon and the server's plugin share.
add_library(ls_health STATIC text.c sample.c sampler.c grace.c verdict.c pages.c metrics.c recorder.c http.c agent.c health.c)
target_link_libraries(ls_health PUBLIC ls_web ls_health_token ls_problems ls_os ls_base PkgConfig::MICROHTTPD PkgConfig::JANSSON m)

# What the daemon and lockstepctl share.
add_library(ls_health_probe STATIC probe.c)
target_link_libraries(ls_health_probe PUBLIC ls_os ls_base PkgConfig::JANSSON PkgConfig::CURL)

add_executable(lockstep-health main.c command.c sql_source.c)
set_target_properties(lockstep-health PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})
target_link_libraries(lockstep-health PRIVATE ls_health ls_health_probe ls_service ls_version PkgConfig::MARIADB_CLIENT)
