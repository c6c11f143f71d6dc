ls_library(state LINK ls_log ls_core ls_os ls_base)
