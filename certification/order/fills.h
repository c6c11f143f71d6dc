/* Finds out whether the removal of a parent may have missed a child that is ordered before it.
 *
 * When InnoDB searches for a parent's children, it does not lock all gaps between them, at any
 * isolation level. Another transaction can fill one and commit first. The other nodes would then
 * apply the removal to other rows than it has met on its origin.
 *
 * A tick is any count that never falls, and that tells whether a transaction began after a moment.
 * The caller locks. */
#ifndef LS_CERT_ORDER_FILLS_H
#define LS_CERT_ORDER_FILLS_H

#include "wsrep/base/hash.h"

#include <stdbool.h>

#define LS_FILL_ANY 0

/* A value of a parent, to which a child refers. */
struct ls_parent_value {
    uint64_t table; /* the parent's name; LS_FILL_ANY: unknown */
    uint64_t value; /* from link_value.h; LS_FILL_ANY: unknown */
};

/* All zero: empty. */
struct ls_fill_set {
    struct ls_parent_value *at;
    size_t count, capacity;
};

void ls_fill_set_add(struct ls_fill_set *set, struct ls_parent_value fill);
/* Sorts it, and drops repeats. Beyond `most` entries, only their tables are kept. */
void ls_fill_set_finish(struct ls_fill_set *set, size_t most);
void ls_fill_set_free(struct ls_fill_set *set);

/* A write-set carries its fills as unordered data, which older releases pass over: "fill", and the
 * two words of each. Returns the bytes for free(). */
#define LS_FILLS_SENT_MAX 1024
void *ls_fill_set_encode(const struct ls_fill_set *set, size_t *size);
/* Any bytes. */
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

/* A write-set with these unordered data has passed certification. */
void ls_fills_add(struct ls_fills *f, struct ls_piece unordered, int64_t seqno);
/* All write-sets up to that position are applied. Read the tick after the position. Returns whether
 * some fills are still not applied. */
bool ls_fills_applied(struct ls_fills *f, int64_t position, uint64_t tick);
/* removed: finished. Ask before the transaction's own write-set is added. stored: a seqno up to
 * which all was committed before it wrote the present rows; else 0. */
bool ls_fills_may_be_missed(const struct ls_fills *f, const struct ls_fill_set *removed,
                            uint64_t began_tick, int64_t stored);

#endif
