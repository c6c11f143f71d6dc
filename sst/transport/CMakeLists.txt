pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd>=1.4)
ls_library(transport LINK ls_wire ls_os ls_base PkgConfig::ZSTD)
