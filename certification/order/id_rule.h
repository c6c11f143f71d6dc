/* Decides whether a generated id may also be another node's, while cluster.transparent gives all
 * nodes one step.
 *
 * Where a unique index has the id alone, locks and certification find the collision, unless the
 * other row was applied after the id was reserved and before its own row was written. The server
 * would take that for a duplicate: it would report error 1062, skip the row, or update the other
 * one. The transaction is aborted instead.
 *
 * Any other table, as with PRIMARY KEY (id, day), would take both rows. So each id gets a
 * certification key. That leaves write-sets which were applied while the transaction ran: it fails
 * if one of them has inserted an id of the same *class*, which is the table and the id's remainder
 * by LS_ID_CLASSES. The steps of up to six nodes (id_sharing.h) have no class in common.
 *
 * A "table" below is the 64-bit hash of such a class. A tick is any count that never falls, and
 * that tells whether a transaction began after a moment. The caller locks. */
#ifndef LS_CERT_ORDER_ID_RULE_H
#define LS_CERT_ORDER_ID_RULE_H

#include <stddef.h>
#include <stdint.h>

/* ---- one row ---- */

/* What has come of a client's row with a generated id. */
struct ls_id_row {
    enum {
        LS_ID_ROW_WRITTEN,
        LS_ID_ROW_SAME_ID,         /* a duplicate in an index that has the id, or of unknown kind */
        LS_ID_ROW_OTHER_DUPLICATE, /* in another index */
        LS_ID_ROW_FAILED,          /* for another reason */
    } result;
    bool has_own_step;   /* the server keeps this node's ids apart from the other nodes' */
    bool is_transparent; /* the switch, as read after the write */
    bool may_repeat;     /* no index of the table keeps the id unique */
};

enum ls_id_action {
    LS_ID_GO_ON,
    LS_ID_ADD_KEY,
    LS_ID_REMEMBER, /* REPLACE writes the row again, and its id then looks like a given one */
    LS_ID_ABORT,
};

/* Returns what the origin must do about that row. */
enum ls_id_action ls_id_action_for(const struct ls_id_row *row);

/* ---- a transaction ---- */

/* A set of tables. All zero: empty. */
struct ls_id_tables {
    uint64_t *at;
    size_t count;
};

/* Adds a table to the set, unless it is there. */
void ls_id_tables_add(struct ls_id_tables *set, uint64_t table);
void ls_id_tables_free(struct ls_id_tables *set);

#define LS_ID_CLASSES 60
#define LS_ID_TABLES_KEPT 4096

/* What this node has applied. All zero at first. */
struct ls_id_history {
    struct ls_id_insert {
        uint64_t table;
        uint64_t seen_from; /* a transaction that begins at this tick or later meets its rows */
    } inserts[LS_ID_TABLES_KEPT]; /* the last one of each table, sorted by table */
    size_t count;
    uint64_t forgotten_from; /* the highest seen_from that was dropped to make space */
    uint64_t switched_at;    /* the first tick after the switch last changed */
};

/* Notes that a write-set has inserted into a table whose ids may repeat. Read the tick after it is
 * applied. */
void ls_id_history_note(struct ls_id_history *h, uint64_t table, uint64_t tick);

/* Whether another node's row may have an id that a transaction, which began at that tick, has
 * generated for one of these tables. */
bool ls_id_may_be_taken(const struct ls_id_history *h, const struct ls_id_tables *tables,
                        uint64_t began);

/* Whether cluster.transparent has kept its value since a transaction began, at that tick. Ids from
 * before and after a change can be equal, and have no keys in common. */
bool ls_id_began_after_switch(const struct ls_id_history *h, uint64_t began);

#endif
