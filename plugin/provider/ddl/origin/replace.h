/* Keeps the nodes equal when CREATE OR REPLACE TABLE ... SELECT fails (rule 42). The server has
 * dropped the old table by then, and replicates nothing. */
#ifndef LS_PROVIDER_DDL_ORIGIN_REPLACE_H
#define LS_PROVIDER_DDL_ORIGIN_REPLACE_H

struct ls_provider;
struct ls_table_name;
struct ls_trx;

/* release: for a transaction that the server has ended without a word to the provider. */
void ls_client_replace_init(struct ls_provider *p, void (*release)(struct ls_provider *p));
void ls_client_replace_destroy(struct ls_provider *p);

/* Notes that such a statement has just dropped this table or created it, on a node without patches
 * (client/guard.h). ordered: it is applied, replayed or TOI. */
void ls_client_replace_follow(struct ls_provider *p, const struct ls_table_name *table,
                              bool ordered, bool has_dropped);
/* Notes that such a statement begins or has ended, on a node without patches. Until its drop is
 * reported, a crash must not leave a database that is trusted. */
void ls_client_replace_expect(struct ls_provider *p, bool is_expected);
/* Notes on such a node that a CREATE TABLE fails outside a transaction, and still has its locks. */
void ls_client_replace_fails_early(struct ls_provider *p);

/* Returns the client's error for a refused commit of this thread. If that has dropped a table, the
 * error no longer says that no node has changed. */
const char *ls_client_replace_reword(const char *error);

/* Before this thread's write-set is sent. True: it must fail with a deadlock error, because a new
 * foreign key may keep the other nodes from dropping the old table. */
bool ls_client_replace_refuses_commit(struct ls_provider *p, struct ls_trx *trx);

/* Before this thread's transaction is replayed, with all earlier seqnos applied. A replacement has
 * released its lock meanwhile, so one of those may have missed its table. */
void ls_client_replace_replays(struct ls_provider *p);

/* At the release of each local transaction, on its thread. If the transaction was such a statement,
 * this returns only when the drop is ordered, or this node cannot order it. So the drop takes
 * effect before the client has its error. failed: the provider knows that it has. */
void ls_client_replace_end(struct ls_provider *p, bool committed, bool failed);

#endif
