/* See readers.h. A new leader must wait for every reader, so with read.mode=auto a node is one only
 * while it uses leases. Each acknowledgement says what the node wants, and the leader orders that.
 *
 * Neither change needs a wait of its own. A lease is granted only to a committed reader. The entry
 * that ends the role commits under the old configuration too: the holder has then seen it, which
 * ends its lease, or the lease has run out. */
#include "gcomm/core/readers.h"

#include "gcomm/core/peers.h"
#include "gcomm/core/quorum.h"

void core_readers_note_use(struct ls_core *c)
{
    c->read_lease.reader_until_us = c->now_us + c->params.reader_idle_us;
}

void core_readers_tick(struct ls_core *c)
{
    bool wanted =
        c->now_us < c->read_lease.reader_until_us && core_quorum_is_voter(&c->latest, &c->me.id);

    if (c->params.reader_idle_us != 0 && wanted != c->me.reader) {
        c->me.reader = wanted;
        c->follower.ack_due = true;
    }
}

bool core_readers_apply(const struct ls_core *c, struct ls_config *next)
{
    bool changed = false;

    for (uint32_t i = 0; i < next->count; i++) {
        struct ls_member *m = &next->members[i];
        const struct peer *p = core_peers_find(c, &m->id);
        uint8_t before = m->reader;

        if (ls_uuid_equal(&m->id, &c->me.id)) {
            m->reader = c->me.reader;
        } else if (p != NULL && p->progress.reader_known && p->incarnation == m->incarnation) {
            m->reader = p->progress.reader;
        }
        changed |= m->reader != before;
    }
    return changed;
}
