ls_library(records LINK ls_core ls_writeset ls_base)
