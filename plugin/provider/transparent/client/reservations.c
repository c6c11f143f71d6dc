/* Each wait here looks for a kill: an applier may need a lock of the waiting session. */
#include "plugin/provider/transparent/client/reservations.h"

#include "plugin/binlog/sequence_row.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"

#include "wsrep/base/assert.h"
#include "wsrep/os/clock.h"
#include "wsrep/writeset/writeset.h"

#include <string.h>

constexpr int64_t KILL_CHECK_US = 5000;
constexpr int64_t APPLY_WAIT_US = 1'000'000;
constexpr int64_t FLOW_WAIT_US = 1'000'000;
constexpr size_t PAYLOAD_MAX = 1024;
#define FIRST_ID (UINT64_C(1) << 62) /* above the ids of the server's transactions */

/* Waits briefly for a change of the slot, with the lock held. Returns false if the session is
 * killed, or its client has gone. */
static bool await_change(struct ls_sequence_use *u)
{
    ls_mutex *lock = &u->p->sequences->lock;

    if (ls_cond_wait_until(&u->slot->changed, lock, ls_clock_us() + KILL_CHECK_US)) {
        return true;
    }
    ls_mutex_unlock(lock);
    const bool is_killed = ls_server_is_shutting_down() || ls_client_socket_is_closed();
    ls_mutex_lock(lock);
    return !is_killed;
}

static bool await_free(struct ls_sequence_use *u)
{
    bool is_alive = true;

    ls_server_wait_begin();
    ls_mutex_lock(&u->p->sequences->lock);
    while (u->slot->is_taken && is_alive) {
        is_alive = await_change(u);
    }
    u->slot->is_taken |= is_alive;
    u->slot->sessions -= !is_alive;
    ls_mutex_unlock(&u->p->sequences->lock);
    ls_server_wait_end();
    return is_alive;
}

bool ls_sequence_use_begin(struct ls_sequence_use *u, struct ls_provider *p, struct ls_sequence *s)
{
    const struct ls_hash128 schema = ls_hash128_of(s->name[0].data, s->name[0].len);

    *u = (struct ls_sequence_use){.p = p, .sequence = s};
    ls_mutex_lock(&p->sequences->lock);
    u->slot = ls_sequences_slot(p, ls_hash128_seeded(s->name[1].data, s->name[1].len, schema.lo));
    const bool is_free = !u->slot->is_taken;
    u->slot->sessions++;
    u->slot->is_taken = true;
    ls_mutex_unlock(&p->sequences->lock);
    return is_free || await_free(u);
}

void ls_sequence_use_end(struct ls_sequence_use *u)
{
    ls_mutex_lock(&u->p->sequences->lock);
    u->slot->sessions--;
    u->slot->is_taken = false;
    ls_cond_signal(&u->slot->changed);
    ls_mutex_unlock(&u->p->sequences->lock);
}

struct ls_point ls_sequence_use_point(const struct ls_sequence_use *u, uint64_t round,
                                      uint64_t value)
{
    return (struct ls_point){round,
                             ls_ranges_number(value, u->state.is_unsigned, u->state.increment < 0)};
}

uint64_t ls_sequence_use_value(const struct ls_sequence_use *u, struct ls_point point)
{
    return ls_ranges_value(point.at, u->state.is_unsigned, u->state.increment < 0);
}

static struct ls_sequence_definition definition_of(const struct ls_sequence_use *u)
{
    const struct ls_sequence_state *s = &u->state;
    const bool descends = s->increment < 0;
    const uint64_t step = s->increment == 0 ? s->step
                          : descends        ? -(uint64_t)s->increment
                                            : (uint64_t)s->increment;

    return (struct ls_sequence_definition){
        .first = ls_sequence_use_point(u, 0, descends ? s->max : s->min).at,
        .limit = ls_sequence_use_point(u, 0, descends ? s->min : s->max).at + 1,
        .step = step,
        .cache = s->cache,
        .cycles = s->cycles,
        .is_aligned = s->increment == 0,
        .phase = ls_sequence_use_point(u, 0, s->offset).at % step};
}

void ls_sequence_use_read(struct ls_sequence_use *u)
{
    struct ls_sequence_slot *slot = u->slot;
    const int64_t since = ls_transparent_since();

    u->last_seen = ls_monitor_position(&u->p->apply_order);
    u->state = ls_sequence_read(u->sequence);
    u->definition = definition_of(u);
    u->ceiling = ls_sequence_use_point(u, u->state.round, u->state.ceiling);
    ls_mutex_lock(&u->p->sequences->lock);
    if (slot->stamp != u->state.stamp || slot->since != since ||
        slot->range.round < u->state.round) {
        slot->range = (struct ls_range){};
    }
    slot->stamp = u->state.stamp;
    slot->since = since;
    ls_mutex_unlock(&u->p->sequences->lock);
}

/* Encodes the reservation as a write-set. Its only key is the table's, so it conflicts with DDL on
 * the sequence and with nothing else. */
static size_t encode(const struct ls_sequence_use *u, const struct ls_reservation *r, uint64_t id,
                     uint8_t out[PAYLOAD_MAX])
{
    const struct ls_ws_header header = {.flags = LS_WS_TRX_START | LS_WS_TRX_END | LS_WS_PA_UNSAFE,
                                        .last_seen = u->last_seen,
                                        .trx_id = id,
                                        .conn_id = ls_server_connection_id(),
                                        .pa_range = LS_WS_PA_RANGE_MAX};
    const struct ls_sequence_row row = {.schema = u->sequence->name[0],
                                        .name = u->sequence->name[1],
                                        .type = u->state.type,
                                        .value = ls_sequence_use_value(u, r->until),
                                        .round = r->until.round,
                                        .time_s = (uint32_t)(ls_clock_wall_ms() / 1000),
                                        .server_id = u->state.server_id};
    uint8_t events[LS_SEQUENCE_EVENTS_MAX], record[LS_RESERVATION_SIZE];
    const size_t events_size = ls_sequence_row_events(&row, events);
    struct ls_ws_builder *b = ls_ws_builder_create();
    struct ls_writer w = ls_writer_init(out, PAYLOAD_MAX);
    struct ls_piece pieces[LS_WS_PIECES];

    ls_reservation_encode(r, record);
    const bool is_built = b != NULL && events_size > 0 &&
                          ls_ws_add_key(b, u->sequence->name, 2, LS_KEY_SHARED) == LS_OK &&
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

/* Returns false if the client stops waiting. */
static bool await_applied(struct ls_provider *p, int64_t seqno)
{
    const int64_t deadline_us = ls_clock_us() + APPLY_WAIT_US;

    while (ls_monitor_wait(&p->apply_order, seqno, ls_clock_us() + KILL_CHECK_US, NULL, NULL) !=
               LS_OK &&
           ls_clock_us() < deadline_us) {
        if (ls_server_is_shutting_down() || ls_client_socket_is_closed()) {
            return false;
        }
    }
    return true;
}

enum ls_request_state ls_reservation_order(struct ls_sequence_use *u, struct ls_point from,
                                           struct ls_reservation r)
{
    struct ls_sequences *all = u->p->sequences;
    struct ls_sequence_slot *slot = u->slot;
    uint8_t payload[PAYLOAD_MAX];

    r.name = slot->name;
    ls_mutex_lock(&all->lock);
    const uint64_t id = FIRST_ID + all->requests++;
    slot->request = (struct ls_sequence_request){LS_REQUEST_SENT, id, u->definition.step, from, 0};
    ls_mutex_unlock(&all->lock);

    ls_server_wait_begin();
    const bool is_sent = submit(u->p, payload, encode(u, &r, id, payload));
    ls_mutex_lock(&all->lock);
    while (is_sent && slot->request.state == LS_REQUEST_SENT && await_change(u)) {
    }
    const struct ls_sequence_request answered = slot->request;
    slot->request.state = LS_REQUEST_NONE;
    ls_mutex_unlock(&all->lock);
    const bool has_ended = answered.state == LS_REQUEST_SENT ||
                           (answered.seqno > 0 && !await_applied(u->p, answered.seqno));
    ls_server_wait_end();
    return !is_sent ? LS_REQUEST_LOST : has_ended ? LS_REQUEST_NONE : answered.state;
}
