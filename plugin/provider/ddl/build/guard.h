/* Keeps what would need a build's locks out of the order, and drops the build for what is in it
 * already. On a node that builds, the server's locks stop most writers before they come here. */
#ifndef LS_PROVIDER_DDL_BUILD_GUARD_H
#define LS_PROVIDER_DDL_BUILD_GUARD_H

#include "wsrep/api/wsrep_api.h"

#include <stddef.h>

struct ls_provider;
struct ls_trx;

/* Before a transaction's write-set is sent: waits while a build stops the writers of one of its
 * tables. Returns true if it must fail with a deadlock error. */
bool ls_build_guard_refuses_commit(struct ls_provider *p, struct ls_trx *trx);
/* Whether a statement with these keys and events needs a table of a build. */
bool ls_build_guard_holds(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                          wsrep_buf_t events);
/* Before a statement is ordered: waits while that is so. Returns false with the client's error set.
 */
bool ls_build_guard_await(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                          wsrep_buf_t events);

/* Before ordered rows are applied, and before a statement other than a build's own is executed. */
void ls_build_guard_yield_to_rows(struct ls_provider *p, wsrep_buf_t events);
void ls_build_guard_yield_to_statement(struct ls_provider *p, wsrep_buf_t note, wsrep_buf_t events);
/* Drops a build whose InnoDB locks hold up this seqno. No name in a statement need show that: DDL
 * locks all children of its table, and a copy its table's parents. InnoDB aborts no such holder.
 * Call it while the seqno runs for long, at intervals of over 100 ms: InnoDB renews its list of
 * waits only after such a pause. */
void ls_build_guard_yield_to_waiter(struct ls_provider *p, int64_t seqno);

#endif
