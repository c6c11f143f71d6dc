/* See manager.h. The manager bootstraps nothing: in every turn, the oracle checks each node that it
 * could choose if all nodes lost power at that moment. */
#include "test/sim/manager.h"

#include <inttypes.h>
#include <string.h>

#define PATIENCE_US 10000

void ls_manager_committed(struct ls_node *n, uint64_t index)
{
    struct ls_server *s = &n->srv;

    if (!n->world->profile.syncing || index > n->world->oracle.order_count) {
        return;
    }
    if (s->unanswered_count == 0) {
        s->answer_by = n->world->now + PATIENCE_US;
    }
    if (s->unanswered_count < LS_SIM_MAX_SUBS) { /* else its client has gone */
        s->unanswered[s->unanswered_count++] = index;
    }
}

static bool is_synced_elsewhere(const struct ls_node *n, uint64_t index)
{
    for (int i = 0; i < n->world->count; i++) {
        if (i != n->slot && n->world->nodes[i].disk.synced < index) {
            return false;
        }
    }
    return ls_core_held_everywhere(n->core) != 0;
}

static bool may_answer(struct ls_node *n, uint64_t index)
{
    struct ls_world *w = n->world;

    if (!n->srv.data || n->srv.db.seqno < w->oracle.order[index - 1].seqno) {
        return false;
    }
    if (w->plant == LS_PLANT_ANSWER_UNSYNCED && is_synced_elsewhere(n, index)) {
        return true;
    }
    if (n->params.managed &&
        (w->plant == LS_PLANT_ANSWER_QUORUM || ls_core_held_everywhere(n->core) >= index)) {
        w->stats.answered_by_logs++;
        return true;
    }
    if (n->params.managed && w->now < n->srv.answer_by) {
        return false;
    }
    n->disk.db = n->srv.db;
    return true;
}

/* Whether its disk has that entry of the order: in the database, or in a log that continues it. */
static bool has_on_disk(const struct ls_node *n, uint64_t index)
{
    const struct ls_order_record *r = &n->world->oracle.order[index - 1];
    const struct ls_disk *d = &n->disk;

    if (d->db.seqno >= r->seqno) {
        return d->db.term >= r->term;
    }
    const struct ls_disk_entry *e = ls_disk_find(d, index);
    return d->db.valid && ls_disk_base(d).seqno <= d->db.seqno && index <= d->synced && e != NULL &&
           ls_hash128_equal(e->e.chain, r->chain);
}

static void check_choice(struct ls_world *w)
{
    uint64_t index = w->oracle.answered_index;
    int64_t highest = 0;

    for (int i = 0; i < w->count; i++) {
        highest = w->nodes[i].disk.db.seqno > highest ? w->nodes[i].disk.db.seqno : highest;
    }
    for (int i = 0; i < w->count; i++) {
        if (w->nodes[i].disk.db.seqno == highest && !has_on_disk(&w->nodes[i], index)) {
            ls_oracle_fail(&w->oracle,
                           "manager: node %d has the highest position (%" PRId64
                           "), and lacks the acknowledged index %" PRIu64,
                           i, highest, index);
        }
    }
}

void ls_manager_turn(struct ls_node *n)
{
    struct ls_server *s = &n->srv;
    struct ls_oracle *o = &n->world->oracle;

    while (s->unanswered_count > 0 && may_answer(n, s->unanswered[0])) {
        if (s->unanswered[0] > o->answered_index) {
            o->answered_index = s->unanswered[0];
        }
        memmove(s->unanswered, s->unanswered + 1, --s->unanswered_count * sizeof(s->unanswered[0]));
    }
    if (o->answered_index != 0) {
        check_choice(n->world);
    }
}
