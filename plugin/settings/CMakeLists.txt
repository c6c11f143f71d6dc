pkg_check_modules(JANSSON REQUIRED IMPORTED_TARGET jansson)
ls_library(settings LINK ls_options ls_os ls_base PkgConfig::JANSSON)
