/* Guesses whether several nodes insert into a table at once, while cluster.transparent is on. A
 * statement with one row then takes its id in its node's steps, so that they do not collide. A
 * wrong guess costs a gap or an error 1213, because id_rule.h keeps the ids unique in any case.
 *
 * Inserts that merely alternate between nodes stay consecutive. A table becomes *shared* when a
 * transaction that has written it loses a conflict, on a node that generates its ids. That node
 * sends the others a *hint*, because the winner may never see a row of it. A node takes steps while
 * the table is shared and another node inserts too, and repeats the hint meanwhile.
 *
 * A table is the 64-bit hash of its name. Times are in microseconds, and above 0. The caller locks.
 */
#ifndef LS_CERT_ORDER_ID_SHARING_H
#define LS_CERT_ORDER_ID_SHARING_H

#include <stddef.h>
#include <stdint.h>

#define LS_ID_SHARING_US 30000000 /* for so long an insert, a conflict or a hint counts */
#define LS_ID_HINT_US 2000000     /* between two hints for a table */
#define LS_ID_SHARING_SETS 512
#define LS_ID_SHARING_WAYS 8
#define LS_ID_HINTS_MAX 64

/* All zero at first. Of the tables of one set, the one that was idle for longest is forgotten. */
struct ls_id_sharing {
    struct ls_id_shared_table {
        uint64_t table, ddl_key;
        int64_t own_us, others_us, shared_us, hinted_us; /* 0: never */
    } tables[LS_ID_SHARING_SETS][LS_ID_SHARING_WAYS];
    uint64_t hints[LS_ID_HINTS_MAX]; /* to be sent; the caller empties it */
    size_t hint_count;
};

/* Notes that a client here generates an id. Returns whether it should be in this node's steps.
 * ddl_key: the hash by which DDL names the table. */
bool ls_id_sharing_generate(struct ls_id_sharing *s, uint64_t table, uint64_t ddl_key,
                            int64_t now_us);
/* Forgets a table that DDL names, so that a new or emptied one counts 1, 2, 3. */
void ls_id_sharing_note_ddl(struct ls_id_sharing *s, uint64_t ddl_key);
/* Notes that this node has applied another node's insert. */
void ls_id_sharing_note_applied(struct ls_id_sharing *s, uint64_t table, int64_t now_us);
/* Notes that a transaction here has written the table, and lost a conflict. */
void ls_id_sharing_note_loss(struct ls_id_sharing *s, uint64_t table, int64_t now_us);
/* Notes another node's hint. */
void ls_id_sharing_note_hint(struct ls_id_sharing *s, uint64_t table, int64_t now_us);

/* Returns the first id from `from` on that is `offset` plus a multiple of `step`, or `from` if
 * there is none. The offset is from 1 to `step`. */
uint64_t ls_id_in_steps(uint64_t from, uint64_t offset, uint64_t step);

#endif
