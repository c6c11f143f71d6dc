/* A table without a key stays sorted (ddl/rules/existing_rows.h) only until its next write, because
 * each node stores new rows in an order of its own.
 *
 * The log shows whether a write has come before the statement that needs the order. To make that
 * rare, each node refuses commits to a sorted table for a moment. */
#ifndef LS_PROVIDER_DDL_SORTED_H
#define LS_PROVIDER_DDL_SORTED_H

#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/hash.h"

#include <stdint.h>

struct ls_provider;
struct ls_ws_builder;

struct ls_last_use {
    bool is_found; /* also if the log cannot be read that far */
    bool is_sort;
    int64_t seqno;
};

/* The hash by which write-sets name the table. */
struct ls_hash128 ls_sorted_key(const char *db, const char *table);
/* The last write-set with this table among its keys, above `after` and up to `upto`. */
struct ls_last_use ls_sorted_last_use(struct ls_provider *p, const struct ls_hash128 *table,
                                      int64_t after, int64_t upto);

/* Around each TOI statement, on origin and applier. */
void ls_sorted_begin_statement(const wsrep_buf_t *events, const wsrep_buf_t *note);
void ls_sorted_end_statement(void);
/* Before a transaction's write-set is sent. True: it must fail with a deadlock error. */
bool ls_sorted_refuses_commit(const struct ls_ws_builder *b);

#endif
