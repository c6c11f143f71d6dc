ls_library(sql LINK ls_records ls_base)
