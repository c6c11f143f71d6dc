/* Decides which values of a sequence belong to which node (rule 67). Pure.
 *
 * A sequence's row has its mark: no value from there on has been handed out. A node asks for more
 * by a reservation, a write-set that raises the mark to a given point. Reservations do not
 * conflict. The origin gets the values between the highest mark before its reservation in the log
 * and that point, which may be none. So all ranges are disjoint, and below the row of any later
 * copy. */
#ifndef LS_PROVIDER_ORDER_RANGES_H
#define LS_PROVIDER_ORDER_RANGES_H

#include "plugin/records/reservation.h"

/* A sequence's definition, in the numbers of ls_point. */
struct ls_course {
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

/* What the log says of one sequence. All zero: nothing that is not applied. */
struct ls_reserved {
    int64_t seqno; /* of its last reservation */
    struct ls_point top;
};

/* The number of a value, and back. */
uint64_t ls_ranges_number(uint64_t value, bool is_unsigned, bool descends);
uint64_t ls_ranges_value(uint64_t number, bool is_unsigned, bool descends);

/* How many values to ask for. sessions: that wait for one. losses: reservations in a row that have
 * brought none. */
uint64_t ls_ranges_count(const struct ls_course *c, uint64_t sessions, unsigned losses);
/* Where the values after `mark` begin. False: the sequence has run out. */
bool ls_ranges_start(const struct ls_course *c, struct ls_point mark, struct ls_point *from);
/* The end of `count` values from there, or of that round. */
struct ls_point ls_ranges_until(const struct ls_course *c, struct ls_point from, uint64_t count);

/* The mark that reservations after `last_seen` have set; zero: there are none. */
struct ls_point ls_ranges_unseen(const struct ls_reserved *r, int64_t last_seen);
/* Notes a reservation that has passed certification, on every node and in the order of the log. */
void ls_ranges_note(struct ls_reserved *r, int64_t seqno, int64_t last_seen, struct ls_point until);

/* Gives its origin the values from `from` to `until`, if there are any. A range that ends at `from`
 * is continued. */
void ls_ranges_grant(struct ls_range *r, struct ls_point from, struct ls_point until,
                     uint64_t step);
/* Drops the values before `floor`. */
void ls_ranges_skip(struct ls_range *r, struct ls_point floor);
/* The range's next value, which ls_ranges_skip() then drops. False: it has none. */
bool ls_ranges_peek(const struct ls_course *c, const struct ls_range *r, struct ls_point *value);

#endif
