/* Keeps this node's statements off the tables of an open schema change (rule 39).
 *
 * A write-set that has seen the change's BEGIN is refused here, before it is sent. One that has not
 * fails certification against that record. */
#ifndef LS_PROVIDER_DDL_ORIGIN_TABLE_FENCE_H
#define LS_PROVIDER_DDL_ORIGIN_TABLE_FENCE_H

#include "wsrep/api/wsrep_api.h"

#include <stdint.h>

struct ls_provider;
struct ls_table_name;
struct ls_trx;

/* Before a transaction's write-set is sent. True: it must fail with a deadlock error.
 * replaced: as ls_client_replace_table() gives it. */
bool ls_table_fence_refuses_commit(struct ls_provider *p, struct ls_trx *trx, bool fragment,
                                   const struct ls_table_name *replaced);
/* The same for a TOI statement, whose error this sets. */
bool ls_table_fence_refuses_statement(struct ls_provider *p, struct ls_trx *toi,
                                      const wsrep_key_t *keys, size_t count);
/* The same for one that the provider has written. The client's error stays. */
bool ls_table_fence_refuses_own_statement(struct ls_provider *p, struct ls_trx *toi,
                                          const wsrep_key_t *key);
/* The last_seen to send: a write-set has not seen a BEGIN that it was not checked against, even one
 * that has ended. So every submission must pass one of the checks above. */
int64_t ls_table_fence_limit_seen(struct ls_provider *p, const struct ls_trx *trx, int64_t seen);
/* How long the client of a released transaction should wait before it tries again. */
int64_t ls_table_fence_pause_us(const struct ls_trx *trx);

/* Whether a fenced change of this table is open. */
bool ls_table_fence_holds(struct ls_provider *p, const char *db, const char *table);

#endif
