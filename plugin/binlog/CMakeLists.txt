pkg_check_modules(ZLIB REQUIRED IMPORTED_TARGET zlib)
ls_library(binlog LINK ls_os PkgConfig::ZLIB)
