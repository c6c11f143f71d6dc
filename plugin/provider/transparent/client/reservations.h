/* Orders a reservation of a sequence's values for this thread's session; see rule 67 (sequences).
 * transparent/rules/ranges.h defines *reservation*, *range* and *ceiling*. A reservation is a
 * write-set of its own, so no rollback takes it back. Every node applies it, its origin too. */
#ifndef LS_PROVIDER_TRANSPARENT_CLIENT_RESERVATIONS_H
#define LS_PROVIDER_TRANSPARENT_CLIENT_RESERVATIONS_H

#include "plugin/provider/mariadb/server/transparent/sequence.h"
#include "plugin/provider/transparent/sequences.h"

/* One session's exclusive use of a sequence on this node. */
struct ls_sequence_use {
    struct ls_provider *p;
    struct ls_sequence *sequence;
    struct ls_sequence_slot *slot;
    /* As ls_sequence_use_read() has found them: */
    int64_t last_seen; /* the row has all reservations up to this seqno */
    struct ls_sequence_state state;
    struct ls_sequence_definition definition;
    struct ls_point ceiling;
};

/* Waits until no other session of this node uses the sequence, and takes it. Returns false if the
 * session is killed first. */
bool ls_sequence_use_begin(struct ls_sequence_use *u, struct ls_provider *p, struct ls_sequence *s);
/* Lets the next session use the sequence. */
void ls_sequence_use_end(struct ls_sequence_use *u);
/* Reads the sequence's row and definition into *t. Drops this node's range if the sequence was
 * opened again, has begun a new cycle, or the switch has changed since. */
void ls_sequence_use_read(struct ls_sequence_use *u);

/* Converts a value of the sequence in this cycle to a point. */
struct ls_point ls_sequence_use_point(const struct ls_sequence_use *u, uint64_t round,
                                      uint64_t value);
/* Converts a point back to a value of the sequence. */
uint64_t ls_sequence_use_value(const struct ls_sequence_use *u, struct ls_point point);

/* Sends a reservation with t->last_seen, and waits for its certification. The node gets the values
 * from `from` on that no earlier reservation has taken. Then waits until this node has applied it,
 * but only for a second: the applier can be behind a lock request that waits for this session.
 * Returns LS_REQUEST_NONE if the session is killed before the certification. */
enum ls_request_state ls_reservation_order(struct ls_sequence_use *u, struct ls_point from,
                                           struct ls_reservation r);

#endif
