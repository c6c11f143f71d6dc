/* Orders a reservation of a sequence's values for this thread's session (rule 67). It is a
 * write-set of its own, so no rollback takes it back. Every node applies it, its origin too. */
#ifndef LS_PROVIDER_CLIENT_RESERVATIONS_H
#define LS_PROVIDER_CLIENT_RESERVATIONS_H

#include "plugin/provider/mariadb/server/sequence.h"
#include "plugin/provider/node/sequences.h"

/* A session's turn at a sequence. */
struct ls_turn {
    struct ls_provider *p;
    struct ls_sequence *sequence;
    struct ls_sequence_slot *slot;
    /* As ls_turn_read() has found them: */
    int64_t last_seen; /* the row has all reservations up to this seqno */
    struct ls_sequence_state state;
    struct ls_course course;
    struct ls_point mark;
};

/* False: the session was killed while another one had the turn. */
bool ls_turn_begin(struct ls_turn *t, struct ls_provider *p, struct ls_sequence *s);
void ls_turn_end(struct ls_turn *t);
/* Reads the sequence, and drops a range that no longer counts for it. */
void ls_turn_read(struct ls_turn *t);

struct ls_point ls_turn_point(const struct ls_turn *t, uint64_t round, uint64_t value);
uint64_t ls_turn_value(const struct ls_turn *t, struct ls_point point);

/* Sends it with t->last_seen, and waits for its certification. The node gets the values from `from`
 * on that no earlier one has taken. Then it waits until the row here has followed, but only for a
 * second: the applier can be behind a lock request that waits for this session. Returns
 * LS_REQUEST_NONE if the session was killed first. */
enum ls_request_state ls_reservation_order(struct ls_turn *t, struct ls_point from,
                                           struct ls_reservation r);

#endif
