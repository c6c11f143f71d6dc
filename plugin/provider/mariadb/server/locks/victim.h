/* Finds which connection a BF abort is meant for.
 *
 * The server names the victim only by its transaction id. That is a query id of the node where the
 * transaction began, so a stream of another node can have the id of a local transaction (trap 41).
 * But the server holds the victim's lock during the call, and that lock names its holder. */
#ifndef LS_PROVIDER_MARIADB_SERVER_LOCKS_VICTIM_H
#define LS_PROVIDER_MARIADB_SERVER_LOCKS_VICTIM_H

#include <stdint.h>

/* Finds where a connection's lock names its holder. Call it on a thread that has a connection and
 * none of the server's locks. Only the first such call does anything. */
void ls_victim_find_layout(void);
/* Whether that search has failed. */
bool ls_victim_layout_is_unknown(void);

/* This thread's connection, if it runs that transaction. NULL: it does not, or ls_victim_is() would
 * not work in this process. */
void *ls_victim_connection(uint64_t trx_id);
/* Inside abort_certification: whether the victim is this connection, which has not ended. */
bool ls_victim_is(const void *connection);
/* False: this server has not given out that id yet. */
bool ls_victim_may_be_local(uint64_t trx_id);
/* Returns an id above those of all transactions that have begun, or UINT64_MAX if it cannot be
 * read. */
uint64_t ls_victim_next_transaction_id(void);

/* ---- the count of replays ---- */

/* Changes the server's count of the transactions that wait to be replayed. While it is above zero
 * the server holds back all local commits, in a wait that no deadlock ends (client/replays.h). */

bool ls_replayers_are_known(void);
/* Inside replay_trx: takes this thread's replay out of that count, and puts it back. Both do
 * nothing unless the count is known. */
void ls_replayers_hide(void);
void ls_replayers_show(void);

#endif
