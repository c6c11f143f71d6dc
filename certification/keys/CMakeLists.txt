ls_library(keys LINK ls_traits ls_writeset)
