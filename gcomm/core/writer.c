/* Each node tells its peers how well it serves writes, so that any leader knows from its first
 * moment. The leader adds its own evidence, and asks writer_rule.c. */
#include "gcomm/core/writer.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/bulk.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/quorum.h"
#include "gcomm/core/reconfigure.h"
#include "gcomm/core/writer_lease.h"

#include <string.h>

constexpr int64_t REPEAT_US =
    1'000'000; /* a node that is isolated or not yet running drops the message */
constexpr int64_t CUT_OFF_US = 1'000'000; /* without connections to a quorum, which a lease needs */
constexpr int64_t JOINING_US =
    200'000; /* a move that a node learns of with its admission may be old */
constexpr int64_t SILENCE_HALF_LIFE_US = 10'000'000;

static void note(const struct ls_core *c, struct self_report *s, enum ls_write_ability value,
                 bool checked)
{
    if (!s->known || s->value != value) {
        s->since_us = c->now_us;
    }
    if (!s->known || s->checked != checked) {
        s->checked_since_us = c->now_us;
    }
    s->known = true;
    s->value = value;
    s->checked = checked;
}

static bool is_connected(struct ls_core *c, const struct ls_uuid *id)
{
    const struct peer *p = core_peers_find(c, id);

    return ls_uuid_equal(id, &c->me.id) || (p != NULL && p->up);
}

static enum ls_write_ability own_write_ability(struct ls_core *c)
{
    if (core_quorum_majority(c, is_connected)) {
        c->writer.connected_us = c->now_us;
    }
    if (core_is_leaving(c)) {
        return LS_WRITE_ABILITY_STOPPING;
    }
    return core_is_primary(c) && c->now_us - c->writer.connected_us < CUT_OFF_US
               ? (enum ls_write_ability)c->params.write_ability
               : LS_WRITE_ABILITY_NONE;
}

static void tell(struct ls_core *c)
{
    struct self_report *own = &c->writer.own;
    enum ls_write_ability value = own_write_ability(c);
    bool checked = c->params.proxy_checked != 0;
    bool due = value != own->value || checked != own->checked;

    note(c, own, value, checked);
    own->sync_grade = c->params.sync_grade;
    own->limited = c->params.limited != 0;
    for (uint32_t i = 0; i < c->peer_count; i++) {
        struct peer *p = &c->peers[i];

        if (p->up &&
            (due || p->writer.told_us == 0 || c->now_us - p->writer.told_us >= REPEAT_US)) {
            struct ls_msg *m = core_send(c, &p->id, LS_MSG_WRITE_ABILITY);

            m->flags = (uint8_t)((checked ? LS_WRITE_ABILITY_CHECKED : 0) |
                                 (own->limited ? LS_WRITE_ABILITY_LIMITED : 0) |
                                 own->sync_grade << LS_WRITE_ABILITY_GRADE_SHIFT);
            m->u.write_ability = (uint8_t)value;
            p->writer.told_us = c->now_us;
        }
    }
}

/* A follower hears nothing else from another follower than its requests for the lease. */
static int64_t last_heard_us(const struct peer *p)
{
    return p->heard_us > p->writer.asked_us ? p->heard_us : p->writer.asked_us;
}

/* The former writer's last write ability tells a stall from slow syncs. */
static enum ls_move_cause find_cause(const struct ls_core *c, enum ls_move_reason reason)
{
    const struct writer_state *w = &c->writer;
    const struct peer *p = core_peers_find(c, &w->former);
    bool self = ls_uuid_equal(&w->former, &c->me.id);
    const struct self_report *s = self ? &w->own : p != NULL && p->up ? &p->writer.reported : NULL;

    if (s == NULL || !s->known) {
        return LS_CAUSE_UNKNOWN;
    }
    if (reason == LS_MOVE_STALLED) {
        return s->value != LS_WRITE_ABILITY_STALLED && ls_sync_grade_is_slow(s->sync_grade)
                   ? LS_CAUSE_SLOW_SYNCS
                   : LS_CAUSE_UNKNOWN;
    }
    return reason == LS_MOVE_FAILED && (self || p->incarnation == w->incarnation)
               ? LS_CAUSE_SILENT
               : LS_CAUSE_UNKNOWN;
}

static bool former_is_inconsistent(const struct ls_config *config)
{
    for (uint32_t i = 0; i < config->missing_count; i++) {
        if (config->missing[i].absence == LS_ABSENCE_INCONSISTENT &&
            strcmp(config->missing[i].name, config->writer.former) == 0) {
            return true;
        }
    }
    return false;
}

/* Keeps the history of moves. An operator who chooses the writer has taken note of them. */
static void watch_moves(struct ls_core *c)
{
    struct writer_state *w = &c->writer;
    const struct ls_appointment *a = &c->committed.writer;
    enum ls_move_reason reason = (enum ls_move_reason)a->reason;

    w->primary_since_us = !core_is_primary(c)        ? 0
                          : w->primary_since_us != 0 ? w->primary_since_us
                                                     : c->now_us;
    if (strcmp(w->preferred, c->committed.plan.writer) != 0) {
        memcpy(w->preferred, c->committed.plan.writer, sizeof(w->preferred));
        w->history = (struct ls_writer_history){};
    }
    if (w->number != a->number) {
        w->witnessed = a->number == w->number + 1 && w->primary_since_us != 0 &&
                       c->now_us - w->primary_since_us >= JOINING_US;
        w->former = w->id;
        w->cause = w->witnessed ? find_cause(c, reason) : LS_CAUSE_UNKNOWN;
        if (w->witnessed) {
            ls_writer_note_move(&w->history, reason, c->now_us);
        }
        w->id = a->id;
        w->incarnation = a->incarnation;
        w->number = a->number;
        w->since_us = c->now_us;
        w->heard_us = w->late_us = w->slow_seen_us = 0;
    }
    /* Its removal may follow the move. */
    if ((reason == LS_MOVE_STOPPED || reason == LS_MOVE_FAILED) &&
        c->now_us - w->since_us < c->params.suspect_us && former_is_inconsistent(&c->committed)) {
        w->cause = LS_CAUSE_INCONSISTENT;
    }
}

void core_writer_get_moves(const struct ls_core *c, struct ls_writer_moves *out)
{
    const struct writer_state *w = &c->writer;

    *out = (struct ls_writer_moves){.backoff = ls_writer_backoff(&w->history, c->now_us),
                                    .frequent = ls_writer_frequent_moves(&w->history, c->now_us)};
    if (w->number == c->committed.writer.number) {
        out->learned_us = w->since_us;
        out->witnessed = w->witnessed;
        out->cause = w->cause;
        out->former = w->former;
    }
}

/* Remembers by how much the writer's messages have been late, as a follower does for its leader's
 * (rule 13, failure detection). */
static void watch_silence(struct ls_core *c)
{
    struct writer_state *w = &c->writer;
    const struct peer *p = core_peers_find(c, &c->committed.writer.id);

    if (c->now_us - w->decayed_us >= SILENCE_HALF_LIFE_US) {
        w->late_us /= 2;
        w->decayed_us = c->now_us;
    }
    if (p == NULL || last_heard_us(p) == w->heard_us) {
        return;
    }
    int64_t late_us = last_heard_us(p) - w->heard_us - c->params.heartbeat_us;

    if (w->heard_us > w->since_us && late_us > w->late_us && late_us < c->params.suspect_us) {
        w->late_us = late_us;
        w->decayed_us = c->now_us;
    }
    w->heard_us = last_heard_us(p);
}

void core_writer_tick(struct ls_core *c)
{
    /* An arbitrator never has a write ability. */
    if (c->params.write_ability != LS_WRITE_ABILITY_NONE || c->writer.own.known) {
        tell(c);
    }
    watch_moves(c);
    watch_silence(c);
    core_writer_lease_tick(c);
}

void core_writer_on_write_ability(struct ls_core *c, struct peer *p, const struct ls_msg *m)
{
    note(c, &p->writer.reported, (enum ls_write_ability)m->u.write_ability,
         (m->flags & LS_WRITE_ABILITY_CHECKED) != 0);
    p->writer.reported.limited = (m->flags & LS_WRITE_ABILITY_LIMITED) != 0;
    p->writer.reported.sync_grade =
        (m->flags & ~LS_WRITE_ABILITY_LIMITED) >> LS_WRITE_ABILITY_GRADE_SHIFT;
}

void core_writer_peer_up(struct ls_core *c, struct peer *p, bool fresh)
{
    p->writer.told_us = 0;
    p->writer.up_us = c->now_us;
    if (fresh) {
        p->writer.reported = (struct self_report){};
    }
}

bool ls_core_is_proxy_checked(const struct ls_core *core, const struct ls_uuid *id, bool *checked)
{
    const struct peer *p = id != NULL ? core_peers_find(core, id) : NULL;
    const struct self_report *s = id == NULL           ? &core->writer.own
                                  : p != NULL && p->up ? &p->writer.reported
                                                       : NULL;

    *checked = s != NULL && s->checked;
    return s != NULL && s->known &&
           (s->checked || core->now_us - s->checked_since_us >= LS_WRITER_UNCHECKED_US);
}

/* No successor could hold the lease before the promises to a silent writer end, so the leader waits
 * nearly as long. */
static bool is_silent(struct ls_core *c, const struct peer *p)
{
    int64_t limit_us = WRITER_PROMISE_US - c->params.heartbeat_us / 2 + 2 * c->writer.late_us +
                       (int64_t)(p->progress.inflight_bytes / WRITE_BYTES_PER_US);

    if (!p->up) {
        return p->unreachable || c->now_us - last_heard_us(p) >= LS_CORE_HOLD_US;
    }
    return c->now_us - last_heard_us(p) > limit_us;
}

static bool keeps_pace(struct ls_core *c, const struct peer *p)
{
    return core_reconfigure_is_fresh(c, &p->id) &&
           (c->leader.commit_then == UINT64_MAX || p->progress.match >= c->leader.commit_then);
}

static enum ls_write_ability peer_write_ability(struct ls_core *c, const struct peer *p,
                                                bool is_writer)
{
    const struct self_report *s = &p->writer.reported;

    if (is_silent(c, p)) {
        return LS_WRITE_ABILITY_NONE;
    }
    if (!s->known) {
        return is_writer ? LS_WRITE_ABILITY_LATE : LS_WRITE_ABILITY_NONE;
    }
    return s->value == LS_WRITE_ABILITY_ABLE && !keeps_pace(c, p) ? LS_WRITE_ABILITY_LATE
                                                                  : s->value;
}

static struct ls_writer_node describe(struct ls_core *c, const struct ls_config *config,
                                      const struct ls_uuid *id, uint64_t incarnation)
{
    const struct ls_member *m = ls_config_find(config, id);
    const struct peer *p = core_peers_find(c, id);
    bool self = ls_uuid_equal(id, &c->me.id);

    if (self ? incarnation != c->me.incarnation : p == NULL || incarnation != p->incarnation) {
        return (struct ls_writer_node){.write_ability = LS_WRITE_ABILITY_NONE};
    }
    if (self ? core_is_leaving(c) : p->wants_leave) {
        return (struct ls_writer_node){.write_ability = LS_WRITE_ABILITY_STOPPING};
    }
    if (m == NULL || m->incarnation != incarnation) {
        return (struct ls_writer_node){.write_ability = LS_WRITE_ABILITY_NONE};
    }
    if (m->role != LS_MEMBER_VOTER) {
        return (struct ls_writer_node){.write_ability = LS_WRITE_ABILITY_REFUSES};
    }
    const struct self_report *s = self ? &c->writer.own : &p->writer.reported;
    const bool writer_restarts = !ls_uuid_is_zero(&config->plan.turn) &&
                                 ls_uuid_equal(&config->plan.turn, &config->writer.id);

    return (struct ls_writer_node){
        .write_ability =
            self ? s->value : peer_write_ability(c, p, ls_uuid_equal(id, &config->writer.id)),
        .checked = s->checked,
        .write_ability_us = c->now_us - s->since_us,
        .checked_us = s->known ? c->now_us - s->checked_since_us : 0,
        .preferred = config->plan.writer[0] != '\0' && strcmp(m->name, config->plan.writer) == 0,
        .limited = s->limited && config->plan.transparent_since != 0,
        .sync_grade = s->sync_grade,
        .joined_index = writer_restarts ? m->joined_index : 0,
        .leads = self,
        .applied = self ? c->applied : p->progress.applied};
}

static uint32_t weight_of(const struct ls_member *m)
{
    return m != NULL && m->role == LS_MEMBER_VOTER ? m->weight : 0;
}

/* A new leader, or one that has not looked for a while, begins to count again. */
static int64_t slow_for_us(struct ls_core *c, const struct ls_writer_facts *f)
{
    struct writer_state *w = &c->writer;

    if (f->tenure_us == 0 || !ls_writer_is_slow(f)) {
        w->slow_seen_us = 0;
        return 0;
    }
    if (w->slow_seen_us == 0 || c->now_us - w->slow_seen_us > LS_WRITER_STEADY_US) {
        w->slow_since_us = c->now_us;
    }
    w->slow_seen_us = c->now_us;
    return c->now_us - w->slow_since_us;
}

static void appoint(struct ls_appointment *a, const struct ls_member *m, enum ls_move_reason reason)
{
    memcpy(a->former, a->name, sizeof(a->former));
    memcpy(a->name, m->name, sizeof(a->name));
    a->number++;
    a->id = m->id;
    a->incarnation = m->incarnation;
    a->reason = (uint8_t)reason;
}

bool core_writer_appoint(struct ls_core *c, struct ls_config *next)
{
    struct ls_appointment *a = &next->writer;
    const struct ls_member *others[LS_MAX_MEMBERS];

    watch_moves(c); /* the last move may have been committed since the tick */
    struct ls_writer_facts f = {
        .has_writer = !ls_uuid_is_zero(&a->id),
        .writer = describe(c, next, &a->id, a->incarnation),
        .tenure_us = c->writer.number == a->number ? c->now_us - c->writer.since_us : 0,
        .stall_us = c->params.writer_stall_us,
        .backoff = ls_writer_backoff(&c->writer.history, c->now_us)};

    f.writer.weight = weight_of(ls_config_find(next, &a->id));
    for (uint32_t i = 0; i < next->count; i++) {
        const struct ls_member *m = &next->members[i];

        if (!ls_appointment_names(a, m)) {
            others[f.count] = m;
            f.others[f.count] = describe(c, next, &m->id, m->incarnation);
            f.others[f.count++].weight = weight_of(m);
        }
    }
    f.slow_us = slow_for_us(c, &f);
    struct ls_writer_move move = ls_writer_decide(&f);

    if (move.reason != LS_MOVE_NONE) {
        appoint(a, others[move.to], move.reason);
    }
    return move.reason != LS_MOVE_NONE;
}
