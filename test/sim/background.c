/* See background.h. It mirrors gcomm/log/backlog.c and gcomm/engine/written.c. */
#include "test/sim/background.h"

#include "test/sim/host.h"
#include "test/sim/server.h"

#include <inttypes.h>

static bool is_large(const struct ls_node *n, const struct ls_entry *e)
{
    return n->world->profile.background && e->size > n->params.big_bytes;
}

void ls_background_start(struct ls_node *n)
{
    const struct ls_world *w = n->world;

    n->background = (struct ls_sim_background){.done_at = LS_SIM_NEVER};
    if (w->profile.background && w->plant != LS_PLANT_ACK_UNWRITTEN) {
        n->params.background_bytes = n->params.big_bytes;
    }
}

static void begin_write(struct ls_node *n, uint64_t index)
{
    n->background.index = index;
    n->background.done_at = n->world->now + ls_world_between(n->world, 100, 20000) * n->slowness;
}

void ls_background_appended(struct ls_node *n, const struct ls_entry *e)
{
    if (is_large(n, e)) {
        n->background.awaited = true;
        if (n->background.index == 0) {
            begin_write(n, e->index);
        }
    }
}

uint64_t ls_background_written(const struct ls_node *n)
{
    return n->background.index != 0 ? n->background.index - 1 : ls_disk_last(&n->disk).index;
}

void ls_background_commit(struct ls_node *n, uint64_t index)
{
    uint64_t written = ls_background_written(n);

    n->background.commit_owed = index > written ? index : 0;
    ls_server_commit(n, index > written ? written : index);
}

void ls_background_check_sent(struct ls_node *n, const struct ls_msg *m)
{
    uint64_t claimed = 0;

    if (m->type == LS_MSG_ACK) {
        claimed = m->u.ack.pos.index;
    } else if (m->type == LS_MSG_APPEND && m->u.append.leader_held > m->u.append.commit) {
        claimed = m->u.append.leader_held;
    }
    if (n->background.index != 0 && claimed >= n->background.index) {
        ls_oracle_fail(&n->world->oracle,
                       "host: node %d acknowledges index %" PRIu64 ", which it has not written",
                       n->slot, claimed);
    }
}

static void pass_owed(struct ls_node *n)
{
    if (n->background.commit_owed != 0) {
        ls_background_commit(n, n->background.commit_owed);
    }
}

void ls_background_drain(struct ls_node *n)
{
    n->background.index = 0;
    n->background.done_at = LS_SIM_NEVER;
    pass_owed(n);
}

void ls_background_turn(struct ls_node *n)
{
    struct ls_sim_background *b = &n->background;
    uint64_t last = ls_disk_last(&n->disk).index;

    if (!b->awaited) {
        return;
    }
    if (b->index != 0 && b->done_at <= n->world->now) {
        uint64_t next = b->index + 1;

        while (next <= last && !is_large(n, &ls_disk_find(&n->disk, next)->e)) {
            next++;
        }
        if (next <= last) {
            begin_write(n, next);
            pass_owed(n);
        } else {
            ls_background_drain(n);
        }
    }
    struct ls_event ev = {.type = LS_EV_LOG_WRITTEN, .u.index = ls_background_written(n)};
    b->awaited = ev.u.index < last;
    ls_host_step(n, &ev);
}

void ls_background_crash(struct ls_node *n)
{
    if (n->background.index != 0) {
        ls_disk_truncate(&n->disk, n->background.index);
    }
}
