ls_library(traits LINK ls_base)
