/* Finds statements whose result the log lacks. Under binlog_format=STATEMENT, a server without
 * log_bin replicates no user variable, so only the origin has stored the right rows. */
#ifndef LS_CTL_ARCHIVE_REBUILD_USER_VARIABLES_H
#define LS_CTL_ARCHIVE_REBUILD_USER_VARIABLES_H

#include "plugin/ctl/archive/rebuild/ddl_outcomes.h"

/* An error if h->transaction may read such a variable, and the user has not accepted that. Unless n
 * is NULL, the triggers and routines that it can reach on that server count too. */
enum ls_rc ls_variables_check(struct ls_history *h, const struct ls_rulings *rulings,
                              struct ls_ctl_node *n, struct ls_error *err);

#endif
