/* The tables that each connection holds by LOCK TABLES, as the audit interface reports them to a
 * node without patches (guard.h).
 *
 * Such a node can neither read the server's lock graph nor release a session's locks. So a holder's
 * certified write-set must never wait for a seqno that needs them. It carries an exclusive key for
 * each of these tables, and fails certification if this node has yet to apply a write to one. That
 * includes the tables that foreign keys connect with them, since the server locks across those.
 *
 * A CREATE TABLE ... SELECT has such keys for the tables that it reads. So it fails certification
 * where an earlier write would abort it, and need not be replayed.
 *
 * All functions but the last two are about this thread's connection. */
#ifndef LS_PROVIDER_CLIENT_HELD_TABLES_H
#define LS_PROVIDER_CLIENT_HELD_TABLES_H

struct ls_trx;
struct ls_ws_view;

enum ls_holding { LS_HELD_BY_LOCK_TABLES, LS_HELD_BY_STATEMENT };

/* The statement with this query id has locked a table. That forgets those of an earlier one. */
void ls_held_tables_add(enum ls_holding how, unsigned long long query_id, const char *db,
                        const char *table);
/* Call it after each statement, also one of a stored program. */
void ls_held_tables_end_statement(unsigned long long query_id);

bool ls_held_tables_exist(void);
void ls_held_tables_add_keys(struct ls_trx *trx);
/* Whether the write-set names one of them, or excludes its database or the whole server. */
bool ls_held_tables_are_needed_by(const struct ls_ws_view *view);

/* On any thread. fn must not call into this module. */
void ls_held_tables_each(void (*fn)(void *ctx, unsigned long holder, const char *db,
                                    const char *table),
                         void *ctx);
/* On any thread, when that connection has ended. */
void ls_held_tables_forget(unsigned long connection_id);

#endif
