ls_library(writeset LINK ls_os)
