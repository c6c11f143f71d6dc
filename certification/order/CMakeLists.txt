ls_library(order LINK ls_traits)
