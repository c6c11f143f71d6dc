/* The server's own function still produces each result, so PREVIOUS VALUE and errors are its own.
 *
 * It returns a value only below the ceiling in this node's row. The applier raises that. If it is
 * late, the session has the server do it, as without the switch. */
#include "plugin/provider/transparent/client/sequence_values.h"

#include "plugin/provider/mariadb/hooks/sequence_values.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/isolation.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/transparent/client/reservations.h"

#include "wsrep/os/clock.h"

#include <stdio.h>

constexpr int64_t KILL_CHECK_US = 5000;
constexpr int64_t MEMBERS_WAIT_US = 20'000'000;
constexpr size_t FAILURES_MAX = 3; /* of certification, which DDL on the sequence causes */
constexpr size_t LOSSES_MAX = 64;

struct draw {
    struct ls_sequence_use use;
    unsigned losses, failures;
};

static bool is_innodb(const struct ls_sequence *s)
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    return !ls_table_traits_get_index(s->name[0], s->name[1], 0, &traits, &shape) ||
           ls_table_has(&traits, LS_TRAIT_INNODB);
}

/* Waits until each member has reported what it had reserved while the switch was off. Returns
 * false, with the statement's error set, after a kill or a time-out. */
static bool await_members(struct ls_provider *p)
{
    struct ls_sequences *all = p->sequences;
    const int64_t deadline_us = ls_clock_us() + MEMBERS_WAIT_US;
    char text[LS_NAME_SIZE + 192];

    for (;;) {
        ls_mutex_lock(&all->lock);
        const struct ls_exchange_member *m = ls_exchange_awaited(&all->exchange);
        if (m != NULL) {
            snprintf(
                text, sizeof(text),
                "Node %s has not reported its sequences since cluster.transparent was turned "
                "on, so no value can be drawn yet. End its backup or table locks, and try again",
                m->name);
        }
        ls_mutex_unlock(&all->lock);
        if (m == NULL) {
            return true;
        }
        if (ls_server_is_shutting_down()) {
            ls_isolation_fail();
            return false;
        }
        if (ls_clock_us() >= deadline_us) {
            ls_sequence_fail(LS_SEQUENCE_TIMED_OUT, text);
            return false;
        }
        ls_server_wait_begin();
        ls_thread_sleep(KILL_CHECK_US);
        ls_server_wait_end();
    }
}

/* Whether the session may go on after this answer to a reservation. If not, fails its statement. */
static bool may_go_on(struct draw *d, enum ls_request_state answer)
{
    d->failures += answer == LS_REQUEST_FAILED;
    if (answer == LS_REQUEST_LOST) {
        ls_sequence_fail(
            LS_SEQUENCE_NOT_READY,
            "This node cannot reserve values of a sequence now: it has lost quorum, or "
            "is still catching up. Use another node");
    } else if (answer == LS_REQUEST_NONE || ls_server_is_shutting_down()) {
        ls_isolation_fail();
    } else if (d->failures >= FAILURES_MAX || d->losses++ >= LOSSES_MAX) {
        ls_sequence_fail(LS_SEQUENCE_CONFLICT,
                         "Deadlock found when trying to reserve values of a sequence that another "
                         "node changes; try restarting transaction");
    } else {
        return true;
    }
    return false;
}

/* Has the server raise the row by its cache, and discards the value. False: it has raised an error,
 * as when the sequence has run out, or needs no value. */
static bool raise_row(struct ls_sequence_use *u)
{
    uint64_t round = u->state.round, next = u->state.ceiling;

    if (ls_sequence_call_at(u->sequence, &round, &next) != LS_SEQUENCE_CALLED) {
        return false;
    }
    const struct ls_sequence_state after = ls_sequence_read(u->sequence);
    return ls_session_error() == 0 &&
           ls_point_is_before(u->ceiling, ls_sequence_use_point(u, after.round, after.ceiling));
}

/* Orders a reservation for more values. Returns false when the call of NEXTVAL is over. */
static bool reserve(struct draw *d)
{
    struct ls_sequence_use *u = &d->use;
    struct ls_point from, beyond;

    if (!ls_ranges_start(&u->definition, u->ceiling, &from)) {
        return raise_row(u);
    }
    if (ls_replica_refuses_write(u->p)) {
        return false;
    }
    ls_mutex_lock(&u->p->sequences->lock);
    const struct ls_point unseen = ls_ranges_unseen(&u->slot->reserved, u->last_seen);
    const uint64_t count = ls_ranges_count(&u->definition, u->slot->sessions, d->losses);
    ls_mutex_unlock(&u->p->sequences->lock);
    if (ls_ranges_start(&u->definition, ls_point_later(u->ceiling, unseen), &beyond)) {
        from = beyond;
    }
    const struct ls_reservation r = {.until = ls_ranges_until(&u->definition, from, count)};
    return may_go_on(d, ls_reservation_order(u, from, r));
}

static bool peek(const struct ls_sequence_use *u, struct ls_point *value)
{
    ls_mutex_lock(&u->p->sequences->lock);
    const bool has = ls_ranges_peek(&u->definition, &u->slot->range, value);
    ls_mutex_unlock(&u->p->sequences->lock);
    return has;
}

/* Takes one step towards a value. Returns false when the call of NEXTVAL is over. */
static bool draw(struct draw *d)
{
    struct ls_sequence_use *u = &d->use;
    struct ls_point value;

    ls_sequence_use_read(u);
    if (!peek(u, &value)) {
        if (ls_transparent_is_on() && is_innodb(u->sequence)) {
            return reserve(d);
        }
        ls_sequence_values_leave(u->sequence);
        return false;
    }
    if (!ls_point_is_before(value, u->ceiling)) { /* the applier is late */
        return raise_row(u);
    }
    const enum ls_sequence_call how = ls_sequence_hand_out(u->sequence, u->state.stamp, value.round,
                                                           ls_sequence_use_value(u, value));
    if (how == LS_SEQUENCE_CALLED) {
        ls_mutex_lock(&u->p->sequences->lock);
        ls_ranges_skip(&u->slot->range, (struct ls_point){value.round, value.at + 1});
        ls_mutex_unlock(&u->p->sequences->lock);
    }
    return how == LS_SEQUENCE_NOT_CALLED;
}

static void next_value(void *provider, struct ls_sequence *s)
{
    struct draw d = {};

    if (!await_members(provider)) {
        return;
    }
    if (!ls_sequence_use_begin(&d.use, provider, s)) {
        ls_isolation_fail();
        return;
    }
    while (draw(&d)) {
    }
    ls_sequence_use_end(&d.use);
}

/* Carries out SETVAL. The server evaluates it against this node's next value. A reservation then
 * makes all nodes skip the values before the resulting next value, even if that has not moved here:
 * their ranges may lie before the given value. */
static void set_while_in_use(struct draw *d)
{
    struct ls_sequence_use *u = &d->use;
    struct ls_point before;

    ls_sequence_use_read(u);
    const bool has_range = peek(u, &before);
    uint64_t round = has_range ? before.round : u->state.round;
    uint64_t next = has_range ? ls_sequence_use_value(u, before) : u->state.ceiling;
    if (ls_sequence_call_at(u->sequence, &round, &next) != LS_SEQUENCE_CALLED ||
        ls_session_error() != 0) {
        return;
    }
    const struct ls_point floor = ls_sequence_use_point(u, round, next);
    ls_mutex_lock(&u->p->sequences->lock);
    struct ls_range *range = &u->slot->range;
    if (range->round == floor.round && range->next < floor.at && floor.at <= range->end) {
        range->next = floor.at; /* which need not be a whole number of steps further */
    }
    ls_mutex_unlock(&u->p->sequences->lock);

    enum ls_request_state answer;
    do {
        ls_sequence_use_read(u);
        const struct ls_reservation r = {.until = ls_point_later(u->ceiling, floor),
                                         .floor = floor};
        answer = ls_reservation_order(u, r.until, r);
    } while (answer != LS_REQUEST_PASSED && may_go_on(d, answer));
}

static void set_value(void *provider, struct ls_sequence *s)
{
    struct draw d = {};

    if (!is_innodb(s)) {
        ls_sequence_values_leave(s);
    } else if (ls_replica_refuses_write(provider)) {
        return;
    } else if (!ls_sequence_use_begin(&d.use, provider, s)) {
        ls_isolation_fail();
    } else {
        set_while_in_use(&d);
        ls_sequence_use_end(&d.use);
    }
}

void ls_sequence_values_start(struct ls_provider *p)
{
    static struct ls_sequence_handlers handlers = {next_value, set_value, NULL};

    handlers.ctx = p;
    ls_sequence_values_intercept(&handlers);
}

void ls_sequence_values_stop(void)
{
    ls_sequence_values_intercept(NULL);
}
