/* Finds out whether a local transaction may have missed a row that is ordered before it.
 *
 * When InnoDB searches for a parent's children, it does not lock all gaps between them, at any
 * isolation level. Another transaction can fill one and commit first. The other nodes then apply
 * this one to other rows than it has met here, so its origin must replay it.
 *
 * A tick is any count that never falls, and that tells whether a transaction began after a moment.
 * The caller locks. */
#ifndef LS_CERT_ORDER_FILLS_H
#define LS_CERT_ORDER_FILLS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* All zero at first. The arrays have a place for each bit of a set of tables. */
struct ls_fills {
    int64_t seqno[64];      /* of the last write-set that has filled such a table */
    uint64_t seen_from[64]; /* a transaction that begins at this tick or later meets its rows */
    uint64_t unapplied;     /* the set of those whose write-set is not applied here yet */
};

/* A write-set has passed certification. */
void ls_fills_add(struct ls_fills *f, uint64_t tables, int64_t seqno);
/* All write-sets up to that position are applied. Read the tick after the position. */
void ls_fills_applied(struct ls_fills *f, int64_t position, uint64_t tick);
/* Ask before the transaction's own write-set is added. stored: the seqno of its last fragment,
 * after which it has written the present rows; else 0. */
bool ls_fills_may_be_missed(const struct ls_fills *f, uint64_t tables, uint64_t began_tick,
                            int64_t stored);

/* A write-set carries the tables that it fills as its unordered data, which older releases pass
 * over: "fill" and the set, in 8 bytes. */
#define LS_FILLS_NOTE_SIZE 12
void ls_fills_note_write(uint64_t tables, uint8_t out[LS_FILLS_NOTE_SIZE]);
/* Takes any bytes, and returns 0 unless they end with such a note. */
uint64_t ls_fills_note_read(const void *bytes, size_t size);

#endif
