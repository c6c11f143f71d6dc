/* Streaming transactions are whole or absent on every node, as their clients were told; and the
 * core gives the views on which that rests. */
#include "test/sim/oracle.h"
#include "test/sim/world.h"
#include "wsrep/base/assert.h"
#include "wsrep/writeset/writeset.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* ---- transactions ---- */

uint32_t ls_oracle_stream_begun(struct ls_world *w, uint32_t fragments)
{
    struct ls_oracle *o = &w->oracle;

    if (o->stream_count == o->stream_capacity) {
        o->stream_capacity = o->stream_capacity ? 2 * o->stream_capacity : 256;
        o->streams = realloc(o->streams, o->stream_capacity * sizeof(*o->streams));
        LS_ASSERT(o->streams != NULL);
    }
    o->streams[o->stream_count] = (struct ls_stream_record){.fragments = fragments};
    return o->stream_count++;
}

static void check_refused(struct ls_oracle *o, uint64_t number)
{
    if (o->streams[number].committed && o->streams[number].fate == LS_FATE_REJECTED) {
        ls_oracle_fail(o, "stream: stream %" PRIu64 " was refused, and is committed", number);
    }
}

void ls_oracle_stream_ended(struct ls_world *w, uint32_t number, enum ls_fate fate)
{
    w->oracle.streams[number].fate = (uint8_t)fate;
    w->oracle.streams[number].ended_tag = w->next_tag;
    w->stats.streams_committed += fate == LS_FATE_ACKED;
    check_refused(&w->oracle, number);
}

void ls_oracle_stream_committed(const struct ls_node *n, uint64_t number, uint32_t fragments)
{
    struct ls_oracle *o = &n->world->oracle;

    LS_ASSERT(number < o->stream_count);
    if (fragments != o->streams[number].fragments) {
        ls_oracle_fail(o, "stream: node %d commits %u of the %u fragments of stream %" PRIu64,
                       n->slot, fragments, o->streams[number].fragments, number);
    }
    o->streams[number].committed = true;
    check_refused(o, number);
}

/* Certification exempts a node from conflicts with itself, so the applier would wait for a lock. */
void ls_oracle_stream_passed(const struct ls_node *n, const struct ls_entry *e, uint64_t tag)
{
    struct ls_oracle *o = &n->world->oracle;

    for (uint32_t i = 0; i < n->srv.db.stream_count; i++) {
        const struct ls_open_stream *s = &n->srv.db.streams[i];
        const struct ls_stream_record *r = &o->streams[s->number];
        if (r->fate != LS_FATE_PENDING && r->ended_tag <= tag &&
            ls_uuid_equal(&s->origin, &e->sub.origin)) {
            ls_oracle_fail(o,
                           "stream: node %d applies index %" PRIu64 " while stream %" PRIu64
                           " is open, which its origin had ended before",
                           n->slot, e->index, s->number);
        }
    }
}

bool ls_oracle_streams_settled(const struct ls_node *n, char *why, unsigned long size)
{
    struct ls_oracle *o = &n->world->oracle;

    for (int i = 0; i < LS_SIM_CLIENTS; i++) {
        const struct ls_sim_client *c = &n->srv.clients[i];
        if (c->state != LS_CLIENT_FREE) {
            snprintf(why, size, "stream %u of node %d is in state %d", c->number, n->slot,
                     c->state);
            return false;
        }
    }
    if (n->srv.db.stream_count > 0) {
        snprintf(why, size, "stream %" PRIu64 " is open on node %d", n->srv.db.streams[0].number,
                 n->slot);
        return false;
    }
    for (uint32_t i = 0; i < o->stream_count; i++) {
        if (o->streams[i].fate == LS_FATE_ACKED && !o->streams[i].committed) {
            snprintf(why, size, "stream %u was acknowledged, and is not committed", i);
            return false;
        }
    }
    return true;
}

/* ---- views ---- */

void ls_oracle_admissions(struct ls_oracle *o, const struct ls_entry *e,
                          const struct ls_config *before, const struct ls_config *c)
{
    const int64_t since = c->plan.transparent_since;
    const bool switches = since != before->plan.transparent_since;
    bool differs = before->count != c->count || switches ||
                   before->plan.other_engines != c->plan.other_engines;

    if (switches && since != 0 && since != e->seqno && !c->is_bootstrap) {
        ls_oracle_fail(o, "admit: the view %" PRId64 " turns cluster.transparent on from %" PRId64,
                       e->seqno, since);
    }
    for (uint32_t i = 0; i < c->count; i++) {
        const struct ls_member *m = &c->members[i], *was = ls_config_find(before, &m->id);
        bool admitted = m->joined_index == e->index;
        bool same = was != NULL && was->incarnation == m->incarnation &&
                    was->joined_index == m->joined_index;
        if (!same && !(admitted && c->is_view)) {
            ls_oracle_fail(o,
                           "admit: node %d enters at index %" PRIu64 " without an admitting view",
                           m->id.b[15], e->index);
        }
        differs |= admitted;
    }
    if (differs != (c->is_view != 0)) {
        ls_oracle_fail(o, "admit: the configuration at index %" PRIu64 " is %s", e->index,
                       differs ? "no view, and changes the members or a setting of the cluster"
                               : "a view that changes neither");
    }
}

void ls_oracle_readmitted(struct ls_oracle *o, const struct ls_entry *e,
                          const struct ls_submit_record *r)
{
    const struct ls_member *m = ls_config_find(&o->members, &e->sub.origin);

    if (e->type == LS_ENTRY_WRITESET && m != NULL && m->joined_index <= r->out_at) {
        ls_oracle_fail(o,
                       "admit: node %d was non-primary at index %" PRIu64
                       ", and has a later write-set at %" PRIu64 " without a view between",
                       m->id.b[15], r->out_at, e->index);
    }
}

void ls_oracle_fragment(struct ls_world *w, const struct ls_entry *e, bool pass)
{
    const struct ls_order_record *r = &w->oracle.order[e->index - 1];
    struct ls_ws_view view;

    if (r->verdict != LS_VERDICT_UNKNOWN ||
        ls_ws_view_init(&view, e->payload, e->size, NULL) != LS_OK ||
        !ls_ws_is_fragment(view.header.flags) || (view.header.flags & LS_WS_ROLLBACK) != 0 ||
        r->admitted_at == 0 || w->oracle.order[r->admitted_at - 1].seqno <= view.header.last_seen) {
        return;
    }
    w->stats.late_fragments++;
    w->stats.late_unknown += r->unknown;
    if (pass && w->plant != LS_PLANT_LATE_FRAGMENT) { /* which is to be found by its harm */
        ls_oracle_fail(&w->oracle,
                       "admit: the fragment at index %" PRIu64
                       " passes, and was sent before the view at %" PRIu64,
                       e->index, r->admitted_at);
    }
}
