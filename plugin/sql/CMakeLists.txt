ls_library(sql LINK ls_base)
