/* Access to the replication engine, and the small operations on shared state that several layers
 * need. */
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct ls_engine *ls_node_use_engine(struct ls_provider *p)
{
    atomic_fetch_add(&p->link.engine_users, 1);
    struct ls_engine *e = atomic_load(&p->link.engine);
    if (e == NULL) {
        atomic_fetch_sub(&p->link.engine_users, 1);
    }
    return e;
}

void ls_node_drop_engine(struct ls_provider *p)
{
    /* The lock is needed only if a thread waits to destroy the replication engine. */
    if (atomic_fetch_sub(&p->link.engine_users, 1) == 1 && atomic_load(&p->link.engine) == NULL) {
        ls_mutex_lock(&p->lock);
        ls_cond_broadcast(&p->changed);
        ls_mutex_unlock(&p->lock);
    }
}

const char *ls_node_member_text(const struct ls_config *c, const struct ls_uuid *id,
                                char out[LS_MEMBER_TEXT_SIZE])
{
    const struct ls_member *m = ls_config_find(c, id);

    if (m == NULL) {
        snprintf(out, LS_MEMBER_TEXT_SIZE, "(left the cluster)");
    } else {
        snprintf(out, LS_MEMBER_TEXT_SIZE, "%d.%u (%s)", ls_config_index_of(c, id), m->segment,
                 m->name);
    }
    return out;
}

bool ls_node_is_past(const struct ls_provider *p, const struct ls_entry *e)
{
    return e->index < p->cluster.known_upto;
}

unsigned ls_node_format(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    unsigned format = p->cluster.config.format;
    ls_mutex_unlock(&p->lock);
    return format;
}

/* The first whose outcomes and digests are those of this release. */
constexpr unsigned FORMAT_OUTCOMES = 9;

void ls_node_note_format(struct ls_provider *p, unsigned format, int64_t seqno)
{
    if (format < FORMAT_OUTCOMES) {
        atomic_store(&p->cluster.old_format_below, INT64_MAX);
    } else if (atomic_load(&p->cluster.old_format_below) == INT64_MAX) {
        atomic_store(&p->cluster.old_format_below, seqno);
    }
}

bool ls_node_is_old_format(const struct ls_provider *p, int64_t seqno)
{
    return seqno < atomic_load(&p->cluster.old_format_below);
}

void ls_node_init(struct ls_provider *p, int64_t position)
{
    ls_mutex_init(&p->lock);
    ls_cond_init(&p->changed);
    ls_monitor_init(&p->commit_order, position);
    ls_monitor_init(&p->apply_order, position);
    ls_queue_init(&p->queue);
    ls_pending_init(&p->pending);
    ls_streams_init(&p->streams);
    ls_mutex_init(&p->fills.lock);
    ls_timeline_init(&p->timeline);
    atomic_store(&p->delivered_seqno, position);
    atomic_store(&p->counters.reset_ns, ls_clock_ns());
}

static void drop_donations(struct ls_deferred *c)
{
    while (c->donation_count > 0) {
        free(c->donations[--c->donation_count].donation);
    }
}

void ls_node_destroy(struct ls_provider *p)
{
    drop_donations(&p->deferred);
    ls_monitor_destroy(&p->commit_order);
    ls_monitor_destroy(&p->apply_order);
    ls_queue_destroy(&p->queue);
    ls_mutex_destroy(&p->fills.lock);
    ls_pending_destroy(&p->pending);
    ls_streams_destroy(&p->streams);
    ls_timeline_destroy(&p->timeline);
    ls_cond_destroy(&p->changed);
    ls_mutex_destroy(&p->lock);
}

void ls_node_reset(struct ls_provider *p, int64_t position)
{
    p->link.state = ls_link_next(p->link.state, LS_LINK_ON_CONNECT);
    p->gate.pause = ls_pause_state_next(p->gate.pause, LS_PAUSE_ON_RESUME);
    p->gate.dumping = false;
    p->state.desyncs = 0;
    p->state.donations = 0;
    drop_donations(&p->deferred);
    p->state.unreported_sst_error = 0;
    p->state.left_flow = false;
    p->state.sync_asked = false;
    p->cluster.joined_seqno = 0;
    p->cluster.transfer_count = 0;
    p->cluster.known_upto = 0;
    memset(&p->cluster.config, 0, sizeof(p->cluster.config));
    atomic_store(&p->delivered_seqno, position);
    atomic_store(&p->delivered_own, 0);
}
