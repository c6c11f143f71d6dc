/* See slow_reads.h. It mirrors gcomm/log/prefetch.c, with smaller batches and less room for them.
 */
#include "test/sim/slow_reads.h"

#include "test/sim/host.h"

#include <inttypes.h>

#define AGE_US 300000
#define IDLE_US 400000
#define BATCH_ENTRIES 40
#define READ_MAX_US 20000
#define LARGE_MAX_US 1500000 /* longer than a candidate waits */

static bool is_large(const struct ls_node *n, uint64_t index)
{
    const struct ls_disk_entry *e = ls_disk_find(&n->disk, index);

    return e != NULL && e->e.size > n->params.big_bytes;
}

static bool covers(const struct ls_sim_batch *b, const struct ls_need *need)
{
    if (b->need.kind != need->kind) {
        return false;
    }
    return need->kind == LS_NEED_SEQNO ? b->need.seqno == need->seqno
                                       : need->index - b->need.index < b->count;
}

/* A payload that is not large comes with its entry. */
static struct ls_need as_read(const struct ls_node *n, struct ls_need need)
{
    if (need.kind == LS_NEED_PAYLOAD && !is_large(n, need.index)) {
        need.kind = LS_NEED_ENTRY;
    }
    return need;
}

static bool is_at_hand(struct ls_node *n, const struct ls_need *need)
{
    struct ls_sim_reads *r = &n->slow_reads;
    const struct ls_log_pos *before = need->later ? &r->aging : &r->aged;
    struct ls_log_pos base = ls_disk_base(&n->disk);

    if (need->kind == LS_NEED_SEQNO ? need->seqno < base.seqno || need->seqno >= before->seqno
                                    : need->index <= base.index || (need->kind == LS_NEED_ENTRY &&
                                                                    need->index > before->index)) {
        return true;
    }
    for (size_t i = 0; i < LS_SIM_BATCHES; i++) {
        if (r->batches[i].count > 0 && covers(&r->batches[i], need)) {
            r->batches[i].at = n->world->now;
            return true;
        }
    }
    return false;
}

static bool prepare(void *ctx, const struct ls_need *asked)
{
    struct ls_node *n = ctx;
    struct ls_world *w = n->world;
    struct ls_need need = as_read(n, *asked);
    bool large = need.kind == LS_NEED_PAYLOAD;
    struct ls_sim_batch *read = &n->slow_reads.reading[large];

    if (w->plant == LS_PLANT_READ_UNPREPARED || is_at_hand(n, &need)) {
        return true;
    }
    if (read->count == 0) { /* else the core asks again after that read */
        int64_t most_us = large && ls_world_chance(w, 0.05) ? LARGE_MAX_US : READ_MAX_US;

        read->need = need;
        read->count = large ? 1 : (uint64_t)ls_world_between(w, 1, BATCH_ENTRIES);
        read->at = w->now + ls_world_between(w, 100, most_us);
    }
    return false;
}

/* A node may wait for its own uncommitted tail, and for its own position: what it compares with a
 * leader's, or names in an ACK or a JOIN. */
static bool serves_other_node(const struct ls_node *n, const struct ls_need *need)
{
    const struct ls_event *ev = n->event;

    if (ev == NULL || (need->kind == LS_NEED_ENTRY && need->index >= n->slow_reads.commit)) {
        return false;
    }
    struct ls_core_status st;
    ls_core_get_status(n->core, &st);
    uint8_t type = ev->type == LS_EV_MESSAGE ? ev->u.message.msg->type : 0;
    if (type == LS_MSG_VOTE_REQ && n->disk.half) {
        return false; /* it sends a JOIN before its vote (rule 22) */
    }
    return type != LS_MSG_APPEND && type != LS_MSG_ENTRIES && type != LS_MSG_WELCOME &&
           ((ev->type != LS_EV_TICK && ev->type != LS_EV_FLUSH) || st.role == LS_ROLE_LEADER);
}

static void check(struct ls_node *n, struct ls_need need)
{
    if (!is_at_hand(n, &need)) {
        ls_oracle_fail(&n->world->oracle,
                       "disk: node %d waits for index %" PRIu64 " or seqno %" PRId64
                       ", which it has not prepared",
                       n->slot, need.index, need.seqno);
    }
}

static struct ls_log_pos log_base(void *ctx)
{
    struct ls_node *n = ctx;

    return ls_disk_base(&n->disk);
}

static bool entry_get(void *ctx, uint64_t index, struct ls_entry *out)
{
    struct ls_node *n = ctx;
    struct ls_need need = {.kind = LS_NEED_ENTRY, .index = index};

    if (serves_other_node(n, &need)) {
        check(n, need);
    }
    return ls_disk_core_log(&n->disk).entry_get(&n->disk, index, out);
}

static bool find_segment(void *ctx, int64_t seqno, struct ls_log_pos *out)
{
    struct ls_node *n = ctx;

    return ls_disk_core_log(&n->disk).find_seqno(&n->disk, seqno, out);
}

static bool find_seqno(void *ctx, int64_t seqno, struct ls_log_pos *out)
{
    struct ls_need need = {.kind = LS_NEED_SEQNO, .seqno = seqno};

    if (serves_other_node(ctx, &need)) {
        check(ctx, need);
    }
    return find_segment(ctx, seqno, out);
}

struct ls_core_log ls_slow_reads_start(struct ls_node *n)
{
    struct ls_log_pos last = ls_disk_last(&n->disk);

    n->slow_reads = (struct ls_sim_reads){.aged = last, .aging = last};
    if (!n->world->profile.slow_reads) {
        return ls_disk_core_log(&n->disk);
    }
    return (struct ls_core_log){.base = log_base,
                                .entry_get = entry_get,
                                .find_seqno = find_seqno,
                                .prepare = prepare,
                                .find_segment = find_segment,
                                .ctx = n};
}

void ls_slow_reads_begin_step(struct ls_node *n)
{
    struct ls_core_status st;

    if (n->world->profile.slow_reads) {
        ls_core_get_status(n->core, &st);
        n->slow_reads.commit = st.commit;
    }
}

void ls_slow_reads_check_sent(struct ls_node *n, const struct ls_msg *m)
{
    if (!n->world->profile.slow_reads || (m->type != LS_MSG_APPEND && m->type != LS_MSG_ENTRIES)) {
        return;
    }
    uint8_t kind = (m->flags & LS_APPEND_META_ONLY) != 0 ? LS_NEED_ENTRY : LS_NEED_PAYLOAD;
    for (uint64_t i = m->u.append.first; i <= m->u.append.last; i++) {
        check(n, as_read(n, (struct ls_need){.kind = kind, .index = i}));
    }
}

void ls_slow_reads_forget(struct ls_node *n)
{
    struct ls_sim_reads *r = &n->slow_reads;
    struct ls_log_pos last = ls_disk_last(&n->disk);

    *r = (struct ls_sim_reads){.aged = r->aged.index < last.index ? r->aged : last,
                               .aging = r->aging.index < last.index ? r->aging : last,
                               .commit = r->commit};
}

static void keep(struct ls_sim_reads *r, const struct ls_sim_batch *read, int64_t now)
{
    struct ls_sim_batch *oldest = &r->batches[0];

    for (size_t i = 0; i < LS_SIM_BATCHES; i++) {
        oldest = r->batches[i].at < oldest->at ? &r->batches[i] : oldest;
    }
    *oldest = *read;
    oldest->at = now;
}

void ls_slow_reads_turn(struct ls_node *n)
{
    struct ls_sim_reads *r = &n->slow_reads;
    int64_t now = n->world->now;

    if (!n->running || !n->world->profile.slow_reads) {
        return;
    }
    if (now >= r->age_at) {
        r->age_at = now + AGE_US;
        r->aged = r->aging;
        r->aging = ls_disk_last(&n->disk);
        for (size_t i = 0; i < LS_SIM_BATCHES; i++) {
            r->batches[i].count = now - r->batches[i].at > IDLE_US ? 0 : r->batches[i].count;
        }
    }
    for (size_t lane = 0; lane < 2; lane++) {
        struct ls_event ev = {.type = LS_EV_LOG_READ};

        if (r->reading[lane].count > 0 && r->reading[lane].at <= now) {
            keep(r, &r->reading[lane], now);
            r->reading[lane].count = 0;
            ls_host_step(n, &ev);
        }
    }
}

int64_t ls_slow_reads_due(const struct ls_node *n)
{
    int64_t due = LS_SIM_NEVER;

    for (size_t lane = 0; lane < 2; lane++) {
        const struct ls_sim_batch *read = &n->slow_reads.reading[lane];

        due = read->count > 0 && read->at < due ? read->at : due;
    }
    return due;
}
