/* Reads the events of a local write-set, in one pass. The judging (order/objections.h) and the
 * adding of keys (ordering.h) work on its result. */
#ifndef LS_PROVIDER_CLIENT_WRITES_H
#define LS_PROVIDER_CLIENT_WRITES_H

#include "plugin/provider/order/objections.h"

#include "certification/order/fills.h"
#include "certification/order/order.h"

struct ls_provider;
struct ls_trx;

enum ls_table_use {
    LS_USE_READS,  /* the events change none of its rows */
    LS_USE_WRITES, /* they only insert */
    LS_USE_SCANS,  /* they update or delete, so an applier has to search for rows */
};

/* A table that the events name. */
struct ls_named_table {
    struct ls_named_table *next;
    struct ls_piece names[2]; /* its schema and its name, in `text` */
    /* The server maps whatever a trigger or a cascade might have changed, and an applier opens all
     * of that for writing. */
    bool is_mapped;
    uint64_t id;         /* in its last table map */
    bool decides_result; /* of a statement that the write-set has as text */
    bool has_rows;       /* then the next three are known */
    struct ls_table_traits traits;
    bool has_cut_text;            /* LS_TEXT_KEYS_CUT */
    struct ls_stream_needs needs; /* of a fragment that leaves its stream open */
    enum ls_table_use use;        /* known only for a fragment */
    char text[];
};

struct ls_writes {
    struct ls_objections objections; /* their texts last until this thread's next write-set */
    struct ls_named_table *tables;
    struct ls_order order;
    struct ls_fill_set filled;
    bool has_statements; /* or anything else that is no row event */
    bool creates_table;  /* it is a CREATE TABLE ... SELECT */
    bool has_cascades;   /* it may have; they have no events */
    bool needs_sync, changes_referenced, leaves_innodb, inserts_repeatable_ids;
};

/* Reads a write-set that has all its rows, and the server's flags. It adds no key. Notes the
 * write-set's removals in trx->rows, and corrects the session of a CREATE TABLE ... SELECT in
 * place. A parallel worker of an asynchronous replica first waits for the earlier transactions. */
struct ls_writes ls_writes_read(struct ls_provider *p, struct ls_trx *trx, uint32_t flags);
void ls_writes_free(struct ls_writes *w);

/* Returns the table with this schema and name; NULL if the events do not name it. */
struct ls_named_table *ls_writes_find(const struct ls_writes *w, const struct ls_piece names[2]);

#endif
