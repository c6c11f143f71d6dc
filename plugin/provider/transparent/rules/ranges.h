/* Decides which values of a sequence belong to which node, for rule 67 (sequences). Pure.
 *
 * - The *ceiling* is in a sequence's row: no value from there on has been handed out.
 * - A *reservation* is a write-set that raises the ceiling. Reservations do not conflict.
 * - A *range* has values that only one node hands out.
 * - A value's *number* maps it onto unsigned integers that rise as the sequence advances.
 *
 * The origin of a reservation gets the values between the highest earlier ceiling in the log and
 * the new one, which may be none. So all ranges are disjoint, and below the ceiling in any later
 * copy of the row. */
#ifndef LS_PROVIDER_TRANSPARENT_RULES_RANGES_H
#define LS_PROVIDER_TRANSPARENT_RULES_RANGES_H

#include "plugin/records/reservation.h"

/* A sequence's definition, in the numbers of ls_point. */
struct ls_sequence_definition {
    uint64_t first, limit; /* the limit is one past the last value */
    uint64_t step, cache;
    bool cycles;
    bool is_aligned; /* INCREMENT BY 0: each value leaves `phase` when divided by the step */
    uint64_t phase;
};

/* Values that only this node hands out. All zero: none. */
struct ls_range {
    uint64_t round, next, end, step;
};

/* The reservations of one sequence in the log. All zero: each of them is applied. */
struct ls_reserved {
    int64_t seqno; /* of its last reservation */
    struct ls_point top;
};

/* Converts a value to its number. */
uint64_t ls_ranges_number(uint64_t value, bool is_unsigned, bool descends);
/* Converts a number back to its value. */
uint64_t ls_ranges_value(uint64_t number, bool is_unsigned, bool descends);

/* Returns how many values to reserve. `sessions` is the number of sessions that wait for a value,
 * and `losses` that of the consecutive reservations that have brought none. */
uint64_t ls_ranges_count(const struct ls_sequence_definition *d, uint64_t sessions,
                         unsigned losses);
/* Sets *from to where the values from `ceiling` on begin, which may be in the next cycle. Returns
 * false if the sequence has run out. */
bool ls_ranges_start(const struct ls_sequence_definition *d, struct ls_point ceiling,
                     struct ls_point *from);
/* Returns the point `count` values after `from`, or the end of that cycle if it comes first. */
struct ls_point ls_ranges_until(const struct ls_sequence_definition *d, struct ls_point from,
                                uint64_t count);

/* Returns the ceiling that reservations after `last_seen` have set, or zero if there are none. */
struct ls_point ls_ranges_unseen(const struct ls_reserved *r, int64_t last_seen);
/* Notes a reservation that has passed certification, on every node and in the order of the log. */
void ls_ranges_note(struct ls_reserved *r, int64_t seqno, int64_t last_seen, struct ls_point until);

/* Makes the values from `from` to `until` the range, if there are any. Extends a range that ends at
 * `from`. */
void ls_ranges_grant(struct ls_range *r, struct ls_point from, struct ls_point until,
                     uint64_t step);
/* Drops the values before `floor`. */
void ls_ranges_skip(struct ls_range *r, struct ls_point floor);
/* Gets the range's next value, and leaves it to ls_ranges_skip() to drop it. Returns false if the
 * range has none. */
bool ls_ranges_peek(const struct ls_sequence_definition *d, const struct ls_range *r,
                    struct ls_point *value);

#endif
