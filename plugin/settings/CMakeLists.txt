ls_library(settings LINK ls_options ls_os ls_base)
