/* Finds out whether the removal of a parent may have missed a child that is ordered before it.
 *
 * When InnoDB searches for a parent's children, it does not lock all gaps between them, at any
 * isolation level. Another transaction can fill one and commit first. The other nodes would then
 * apply the removal to other rows than it has met on its origin.
 *
 *   fill      The parent's value to which a new or changed child refers, if that child may have
 *             gone into such a gap. order.h decides which writes have fills.
 *   removed   The values of the parents that a transaction deletes or changes.
 *   tick      Any count that never falls, and that tells whether a transaction began after a
 *             moment.
 *
 * The caller locks. */
#ifndef LS_CERT_ORDER_FILLS_H
#define LS_CERT_ORDER_FILLS_H

#include "wsrep/base/hash.h"

#define LS_FILL_ANY 0

/* A value of a parent, to which a child refers. */
struct ls_parent_value {
    uint64_t table; /* the parent's name; LS_FILL_ANY: unknown */
    uint64_t value; /* from link_value.h; LS_FILL_ANY: unknown */
};

/* The fills of one write-set, or the values that it removes. All zero: empty. */
struct ls_fill_set {
    struct ls_parent_value *at;
    size_t count, capacity;
};

/* Appends a value to the set, unless it equals the last one. */
void ls_fill_set_add(struct ls_fill_set *set, struct ls_parent_value fill);
/* Sorts the set, and drops repeats. If more than `most` values remain, it keeps only their
 * tables. */
void ls_fill_set_finish(struct ls_fill_set *set, size_t most);
void ls_fill_set_free(struct ls_fill_set *set);

#define LS_FILLS_SENT_MAX 1024

/* Encodes fills as the unordered data of their write-set: the four
 * bytes "fill", and then each table and value. Returns the bytes, for free(). */
void *ls_fill_set_encode(const struct ls_fill_set *set, size_t *size);
/* Whether a write-set's unordered data, which may be any bytes, are encoded fills. */
bool ls_fills_are_in(struct ls_piece unordered);

#define LS_FILLS_KEPT 16384

/* The fills of recent write-sets. All zero at first. */
struct ls_fills {
    struct ls_filled {
        struct ls_parent_value fill;
        int64_t seqno;
        uint64_t seen_from; /* a transaction that begins at this tick or later meets its rows */
    } ring[LS_FILLS_KEPT], lost[64]; /* the last one that has left the ring, by its table's bit */
    uint64_t count, applied;
    uint64_t lost_unapplied; /* a bit for each of `lost` */
};

/* Remembers the fills in a write-set's unordered data, if there are any. Call it when the write-set
 * has passed certification. */
void ls_fills_add(struct ls_fills *f, struct ls_piece unordered, int64_t seqno);
/* Notes that all write-sets up to `position` are applied, so that a transaction which begins at
 * `tick` or later meets their rows. Read the tick after the position. Returns whether some fills
 * are still not applied. */
bool ls_fills_applied(struct ls_fills *f, int64_t position, uint64_t tick);
/* Whether another transaction may have added a child of a parent that this transaction removes.
 * InnoDB can miss such a child here, and the other nodes would meet it.
 *
 * A fill does not count if it was applied before began_tick, or if its seqno is at most `stored`.
 * That is a seqno up to which all was committed before the transaction wrote its present rows, or
 * else 0. Call ls_fill_set_finish() on `removed` first, and call this before ls_fills_add() for the
 * transaction's own write-set. */
bool ls_fills_may_be_missed(const struct ls_fills *f, const struct ls_fill_set *removed,
                            uint64_t began_tick, int64_t stored);

#endif
