/* Notices DDL that the server executes without a call to the provider, so that it can be ordered
 * afterwards: ALTER PROCEDURE, ALTER FUNCTION, DROP FUNCTION of a loadable one, and DROP SEQUENCE
 * of a sequence whose name a temporary table has too. Executing them twice does no harm. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_UNREPLICATED_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_UNREPLICATED_H

#include "plugin/sql/statement.h"
#include "wsrep/api/wsrep_api.h"

/* Has all nodes execute this query event, whose certification key is that table. It is called on
 * the client's thread, before the client has its answer. False: the event was not ordered. */
typedef bool ls_unreplicated_order(const struct ls_table_name *key, const wsrep_buf_t *event);

/* Has fn called for each such statement that succeeds from now on. `refuses` returns true, with the
 * client's error set, on a node that takes no writes. */
void ls_unreplicated_watch(ls_unreplicated_order *fn, bool (*refuses)(void));

/* Follows the statement of this thread before it updates or deletes a row of this table outside
 * InnoDB. Returns false, with the client's error set, if it must not. */
bool ls_unreplicated_may_change(const char *db, const char *table);

/* Follows the statement of this thread. Call it whenever the server has released a metadata lock.
 */
void ls_unreplicated_note_release(void);

#endif
