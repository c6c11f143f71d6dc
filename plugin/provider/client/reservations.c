/* Each wait here looks for a kill: an applier may need a lock of the waiting session. */
#include "plugin/provider/client/reservations.h"

#include "plugin/binlog/sequence_row.h"
#include "plugin/provider/mariadb/server/server.h"
#include "plugin/provider/mariadb/server/transparent.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"

#include "wsrep/base/assert.h"
#include "wsrep/os/clock.h"
#include "wsrep/writeset/writeset.h"

#include <string.h>

#define KILL_CHECK_US 5000
#define APPLY_WAIT_US 1000000
#define FLOW_WAIT_US 1000000
#define PAYLOAD_MAX 1024
#define FIRST_ID (UINT64_C(1) << 62) /* above the ids of the server's transactions */

/* Waits briefly for a change of the slot, with the lock held. Returns false if the session is
 * killed. */
static bool await_change(struct ls_turn *t)
{
    ls_mutex *lock = &t->p->sequences->lock;

    if (ls_cond_wait_until(&t->slot->changed, lock, ls_clock_us() + KILL_CHECK_US)) {
        return true;
    }
    ls_mutex_unlock(lock);
    const bool is_killed = ls_server_is_shutting_down();
    ls_mutex_lock(lock);
    return !is_killed;
}

static bool await_turn(struct ls_turn *t)
{
    bool is_alive = true;

    ls_server_wait_begin();
    ls_mutex_lock(&t->p->sequences->lock);
    while (t->slot->is_taken && is_alive) {
        is_alive = await_change(t);
    }
    t->slot->is_taken |= is_alive;
    t->slot->sessions -= !is_alive;
    ls_mutex_unlock(&t->p->sequences->lock);
    ls_server_wait_end();
    return is_alive;
}

bool ls_turn_begin(struct ls_turn *t, struct ls_provider *p, struct ls_sequence *s)
{
    const struct ls_hash128 schema = ls_hash128_of(s->name[0].data, s->name[0].len);

    *t = (struct ls_turn){.p = p, .sequence = s};
    ls_mutex_lock(&p->sequences->lock);
    t->slot = ls_sequences_slot(p, ls_hash128_seeded(s->name[1].data, s->name[1].len, schema.lo));
    const bool is_free = !t->slot->is_taken;
    t->slot->sessions++;
    t->slot->is_taken = true;
    ls_mutex_unlock(&p->sequences->lock);
    return is_free || await_turn(t);
}

void ls_turn_end(struct ls_turn *t)
{
    ls_mutex_lock(&t->p->sequences->lock);
    t->slot->sessions--;
    t->slot->is_taken = false;
    ls_cond_signal(&t->slot->changed);
    ls_mutex_unlock(&t->p->sequences->lock);
}

struct ls_point ls_turn_point(const struct ls_turn *t, uint64_t round, uint64_t value)
{
    return (struct ls_point){round,
                             ls_ranges_number(value, t->state.is_unsigned, t->state.increment < 0)};
}

uint64_t ls_turn_value(const struct ls_turn *t, struct ls_point point)
{
    return ls_ranges_value(point.at, t->state.is_unsigned, t->state.increment < 0);
}

static struct ls_course course_of(const struct ls_turn *t)
{
    const struct ls_sequence_state *s = &t->state;
    const bool descends = s->increment < 0;
    const uint64_t step = s->increment == 0 ? s->step
                          : descends        ? -(uint64_t)s->increment
                                            : (uint64_t)s->increment;

    return (struct ls_course){.first = ls_turn_point(t, 0, descends ? s->max : s->min).at,
                              .limit = ls_turn_point(t, 0, descends ? s->min : s->max).at + 1,
                              .step = step,
                              .cache = s->cache,
                              .cycles = s->cycles,
                              .is_aligned = s->increment == 0,
                              .phase = ls_turn_point(t, 0, s->offset).at % step};
}

void ls_turn_read(struct ls_turn *t)
{
    struct ls_sequence_slot *slot = t->slot;
    const int64_t since = ls_transparent_since();

    t->last_seen = ls_monitor_position(&t->p->apply_order);
    t->state = ls_sequence_read(t->sequence);
    t->course = course_of(t);
    t->mark = ls_turn_point(t, t->state.round, t->state.mark);
    ls_mutex_lock(&t->p->sequences->lock);
    if (slot->stamp != t->state.stamp || slot->since != since ||
        slot->range.round < t->state.round) {
        slot->range = (struct ls_range){0};
    }
    slot->stamp = t->state.stamp;
    slot->since = since;
    ls_mutex_unlock(&t->p->sequences->lock);
}

/* Encodes the reservation as a write-set. Its only key is the table's, so it conflicts with DDL on
 * the sequence and with nothing else. */
static size_t encode(const struct ls_turn *t, const struct ls_reservation *r, uint64_t id,
                     uint8_t out[PAYLOAD_MAX])
{
    const struct ls_ws_header header = {.flags = LS_WS_TRX_START | LS_WS_TRX_END | LS_WS_PA_UNSAFE,
                                        .last_seen = t->last_seen,
                                        .trx_id = id,
                                        .conn_id = ls_server_connection_id(),
                                        .pa_range = LS_WS_PA_RANGE_MAX};
    const struct ls_sequence_row row = {.schema = t->sequence->name[0],
                                        .name = t->sequence->name[1],
                                        .type = t->state.type,
                                        .value = ls_turn_value(t, r->until),
                                        .round = r->until.round,
                                        .time_s = (uint32_t)(ls_clock_wall_ms() / 1000),
                                        .server_id = t->state.server_id};
    uint8_t events[LS_SEQUENCE_EVENTS_MAX], record[LS_RESERVATION_SIZE];
    const size_t events_size = ls_sequence_row_events(&row, events);
    struct ls_ws_builder *b = ls_ws_builder_create();
    struct ls_writer w = ls_writer_init(out, PAYLOAD_MAX);
    struct ls_piece pieces[LS_WS_PIECES];

    ls_reservation_encode(r, record);
    const bool is_built = b != NULL && events_size > 0 &&
                          ls_ws_add_key(b, t->sequence->name, 2, LS_KEY_SHARED) == LS_OK &&
                          ls_ws_add_data(b, events, events_size, true) == LS_OK &&
                          ls_ws_add_data(b, record, sizeof(record), false) == LS_OK;
    LS_ASSERT(is_built);
    const size_t count = ls_ws_encode(b, &header, pieces);
    for (size_t i = 0; i < count; i++) {
        ls_put_bytes(&w, pieces[i].data, pieces[i].len);
    }
    LS_ASSERT(!w.failed);
    ls_ws_builder_destroy(b);
    return (size_t)(w.pos - out);
}

/* Submits the reservation. It waits for flow control for at most a second, because this session's
 * own locks may be the cause. */
static bool submit(struct ls_provider *p, const uint8_t *payload, size_t size)
{
    const int64_t deadline_us = ls_clock_us() + FLOW_WAIT_US;
    struct ls_engine *e = ls_state_accepts_commits(p) ? ls_node_use_engine(p) : NULL;

    if (e == NULL) {
        return false;
    }
    while (ls_engine_is_paused(e) && ls_clock_us() < deadline_us && !ls_server_is_killed()) {
        ls_thread_sleep(KILL_CHECK_US);
    }
    const enum ls_rc rc = ls_engine_submit_control(e, LS_ENTRY_WRITESET, payload, size);
    ls_node_drop_engine(p);
    return rc == LS_OK;
}

static void await_applied(struct ls_provider *p, int64_t seqno)
{
    const int64_t deadline_us = ls_clock_us() + APPLY_WAIT_US;

    while (ls_monitor_wait(&p->apply_order, seqno, ls_clock_us() + KILL_CHECK_US, NULL, NULL) !=
               LS_OK &&
           ls_clock_us() < deadline_us && !ls_server_is_shutting_down()) {
    }
}

enum ls_request_state ls_reservation_order(struct ls_turn *t, struct ls_point from,
                                           struct ls_reservation r)
{
    struct ls_sequences *all = t->p->sequences;
    struct ls_sequence_slot *slot = t->slot;
    uint8_t payload[PAYLOAD_MAX];

    r.name = slot->name;
    ls_mutex_lock(&all->lock);
    const uint64_t id = FIRST_ID + all->requests++;
    slot->request = (struct ls_sequence_request){LS_REQUEST_SENT, id, t->course.step, from, 0};
    ls_mutex_unlock(&all->lock);

    ls_server_wait_begin();
    const bool is_sent = submit(t->p, payload, encode(t, &r, id, payload));
    ls_mutex_lock(&all->lock);
    while (is_sent && slot->request.state == LS_REQUEST_SENT && await_change(t)) {
    }
    const struct ls_sequence_request answered = slot->request;
    slot->request.state = LS_REQUEST_NONE;
    ls_mutex_unlock(&all->lock);
    if (answered.seqno > 0) {
        await_applied(t->p, answered.seqno);
    }
    ls_server_wait_end();
    return !is_sent                            ? LS_REQUEST_LOST
           : answered.state == LS_REQUEST_SENT ? LS_REQUEST_NONE
                                               : answered.state;
}
