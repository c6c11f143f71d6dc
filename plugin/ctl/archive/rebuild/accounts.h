/* Makes account statements end as they did in the cluster. An applier may grant anything, and acts
 * for the statement's invoker. BINLOG acts for our own account, and with only its rights.
 *
 * The functions with an address open a second connection to the server, which has the settings that
 * our quoting needs. */
#ifndef LS_CTL_ARCHIVE_REBUILD_ACCOUNTS_H
#define LS_CTL_ARCHIVE_REBUILD_ACCOUNTS_H

#include "plugin/binlog/events.h"
#include "plugin/ctl/cluster/node.h"

/* Adds the query event to `out`, reworded, if it is a GRANT, REVOKE or SET PASSWORD that means its
 * invoker without naming it. False: it is not, and nothing was added. */
bool ls_accounts_reword(const struct ls_binlog_event *e, struct ls_ctl_buf *out);
/* Lets our account grant PROXY and each role that exists now, which ALL PRIVILEGES does not. The
 * rights are only in the server's memory, and last until the next FLUSH PRIVILEGES. */
enum ls_rc ls_accounts_borrow_rights(const char *address, struct ls_error *err);
/* After a statement: puts its invoker where the server has stored our account, as the admin of a
 * new role or as a grantor. */
enum ls_rc ls_accounts_name_invoker(const char *address, const struct ls_query_session *invoker,
                                    struct ls_error *err);

#endif
