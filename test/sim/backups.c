/* The simulation has one history, so a diverged backup is forged from a true one. The oracle knows
 * which it is: a forged one must never be continued, and a true one never be called diverged. */
#include "test/sim/backups.h"

#include "test/sim/fault.h"
#include "test/sim/server.h"

#include <inttypes.h>

void ls_backups_store_view(struct ls_node *n, uint64_t index)
{
    const struct ls_disk_entry *d = ls_disk_find(&n->disk, index);
    struct ls_backup *backup = &n->world->backup;
    struct ls_lineage *view = &n->srv.db.view;
    struct ls_config c;

    if (d == NULL || d->e.type != LS_ENTRY_CONFIG ||
        ls_config_decode(d->blob->data, d->blob->size, &c, NULL) != LS_OK) {
        return;
    }
    *view = (struct ls_lineage){.view = c.view, .view_seqno = d->e.seqno};
    for (uint32_t i = c.count; i-- > 0;) {
        ls_lineage_add_member(view, &c.members[i].id);
    }
    if (backup->db.valid && c.previous.view == backup->db.view.view) {
        backup->next_view_seqno = d->e.seqno;
    }
}

void ls_backups_take(struct ls_world *w)
{
    struct ls_node *n = ls_fault_random_node(w);

    if (ls_server_ready(n) && n->srv.db.view.count > 0) {
        w->backup = (struct ls_backup){.db = n->srv.db};
        ls_world_trace(w, n, "--- backup at seqno %" PRId64, n->srv.db.seqno);
    }
}

/* Its node went on in a primary component that was forced without the cluster. */
static void fork_by_view(struct ls_world *w, struct ls_database *db)
{
    const struct ls_uuid other = ls_uuid_generate(&w->rng);

    db->seqno++;
    if (w->plant != LS_PLANT_FORGET_VIEW) {
        db->view.view++;
        db->view.view_seqno = db->seqno;
        db->view.count--;
        ls_lineage_add_member(&db->view, &other);
    }
    db->seqno += ls_world_between(w, 0, 20);
}

void ls_backups_restore(struct ls_node *n)
{
    struct ls_world *w = n->world;
    struct ls_backup *b = &n->restored;

    *b = n->arbiter ? (struct ls_backup){} : w->backup;
    if (!b->db.valid) {
        return;
    }
    b->diverged = ls_world_chance(w, 0.4);
    if (b->diverged && b->next_view_seqno > 0 && ls_world_chance(w, 0.5)) {
        /* The cluster was bootstrapped from a node that had less. */
        b->db.seqno = b->next_view_seqno + ls_world_between(w, 0, 2);
    } else if (b->diverged) {
        fork_by_view(w, &b->db);
    }
    b->db.hash += b->diverged;
    ls_world_trace(w, n, "--- is seeded from a %s backup at seqno %" PRId64,
                   b->diverged ? "diverged" : "true", b->db.seqno);
}

struct ls_lineage ls_backups_lineage(const struct ls_node *n)
{
    struct ls_lineage l = {};

    if (n->restored.db.valid) {
        l = n->restored.db.view;
        l.position = (struct ls_gtid){n->world->group, n->restored.db.seqno};
    }
    return l;
}

static void check_refusal(struct ls_node *n, const struct ls_msg *welcome)
{
    uint8_t why = welcome->u.welcome.lineage;

    if (!n->restored.diverged && (welcome->flags & LS_WELCOME_LINEAGE) != 0 &&
        why != LS_LINEAGE_PURGED) {
        ls_oracle_fail(&n->world->oracle,
                       "lineage: the true backup of node %d (seqno %" PRId64
                       ") is refused with result %u",
                       n->slot, n->restored.db.seqno, why);
    }
}

void ls_backups_settle(struct ls_node *n, const struct ls_action *reset)
{
    struct ls_world *w = n->world;
    struct ls_backup *b = &n->restored;

    if (!b->db.valid) {
        return;
    }
    if (reset->u.reset.fate != LS_DATA_CONTINUED) {
        check_refusal(n, &n->event_msg->m);
    } else if (b->diverged || b->db.seqno < reset->u.reset.base.seqno) {
        ls_oracle_fail(&w->oracle,
                       "lineage: node %d continues a %s backup at seqno %" PRId64
                       " with a log that starts after %" PRId64,
                       n->slot, b->diverged ? "diverged" : "true", b->db.seqno,
                       reset->u.reset.base.seqno);
    } else {
        n->srv.db = n->disk.db = b->db;
        n->srv.data = true;
        w->stats.seeded++;
    }
    b->db.valid = false;
}
