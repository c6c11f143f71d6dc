ls_library(transport LINK ls_os ls_base)
