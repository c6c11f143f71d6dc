/* The tables that local CREATE OR REPLACE TABLE ... SELECT statements have dropped on this node
 * only (rule 42). Each keeps grastate.dat marked until this node has applied a statement that
 * replaces or drops the table on all nodes. */
#ifndef LS_PROVIDER_DDL_DROPPED_TABLES_H
#define LS_PROVIDER_DDL_DROPPED_TABLES_H

#include "plugin/sql/statement.h"

#include <stddef.h>
#include <stdint.h>

struct ls_provider;

/* Guarded by the provider's `lock`. */
struct ls_replacement {
    struct ls_replacement *next;
    struct ls_table_name name; /* empty: not known */
    uint64_t fingerprint;      /* of the old table's definition; 0: not known */
    int64_t
        linked; /* the first statement that has missed the table and involves another; 0: none */
    int64_t drop_seqno; /* of its DROP TABLE; 0: none is ordered */
    bool is_referenced; /* a statement has named it beside another table, as a foreign key does */
    bool superseded;    /* a later statement replaces the table */
    bool abandoned;     /* its client has gone on */
};

/* The server is about to drop this table, if `exists`. NULL: it has none to drop, and no earlier
 * replacement has dropped one. name may be NULL. */
struct ls_replacement *ls_replacements_open(struct ls_provider *p, const struct ls_table_name *name,
                                            bool exists, uint64_t fingerprint);
/* An ordered statement replaces this table. */
void ls_replacements_supersede(struct ls_provider *p, const struct ls_table_name *name);
/* Before and after this node executes a TOI statement with that note, other than DROP TABLE.
 * misses: it has failed for a missing table. */
void ls_replacements_meet(struct ls_provider *p, int64_t seqno, const void *note, size_t size,
                          bool misses);
/* The table is what the log says. Frees r. */
void ls_replacements_close(struct ls_provider *p, struct ls_replacement *r);
/* The DROP TABLE for r has this seqno. Takes r, which stays open until that is applied: the
 * statements before it miss the table on this node only. */
void ls_replacements_close_at(struct ls_provider *p, struct ls_replacement *r, int64_t seqno);
/* After an applier has passed a TOI statement. Closes those whose DROP TABLE is applied, and leaves
 * the cluster if an earlier statement has needed the table. */
void ls_replacements_close_applied(struct ls_provider *p);
/* No DROP TABLE makes this node equal. Takes r. The node leaves the cluster; if it is cut off, that
 * is decided when it is back. */
void ls_replacements_abandon(struct ls_provider *p, struct ls_replacement *r);
/* Closes the abandoned ones. Returns whether one of them has left this node different; the caller
 * then has one mark to end. */
bool ls_replacements_take_abandoned(struct ls_provider *p);

#endif
