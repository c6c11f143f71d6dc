/* Keeps the members and their states as the log orders them, so that every node decides alike,
 * and logs each change in the words that Galera's log analysers read. */
#include "plugin/provider/delivery/membership.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/ddl/compare.h"
#include "plugin/provider/ddl/driver.h"
#include "plugin/provider/ddl/report.h"
#include "plugin/provider/ddl/surveys.h"
#include "plugin/provider/delivery/context.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/outcome.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/recv/context.h"
#include "plugin/provider/recv/stream_views.h"
#include "plugin/provider/transfer/requests.h"
#include "plugin/provider/transparent/engine_choice.h"
#include "plugin/provider/transparent/locks.h"
#include "plugin/provider/transparent/sequences.h"

#include "certification/index/index.h"
#include "gcomm/core/config.h"
#include "gcomm/core/expected.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- the timeline ---- */

/* Adds views, changes of state and SSTs to the timeline. The error log has them in Galera's
 * words. */

static void add_change(char *text, size_t size, const struct ls_member *m, const char *change)
{
    size_t used = strlen(text);

    snprintf(text + used, size - used, "; %s %s", m->name, change);
}

static const char *departure(const struct ls_config *view, const struct ls_member *m)
{
    const struct ls_missing *missing = ls_expected_find(view, &m->id);

    switch (missing != NULL ? missing->absence : LS_ABSENCE_NONE) {
    case LS_ABSENCE_STOPPED:
        return "left cleanly";
    case LS_ABSENCE_FAILED:
        return "crashed or became unreachable";
    case LS_ABSENCE_EVICTED:
        return "was evicted";
    case LS_ABSENCE_OUTAGE:
        return "has not returned";
    case LS_ABSENCE_INCONSISTENT:
        return "left as inconsistent";
    default:
        return "left";
    }
}

/* Adds a view to the timeline, before it takes effect at this log index. */
static void note_view(struct ls_provider *p, const struct ls_config *view, uint64_t index)
{
    const struct ls_config *before = &p->cluster.config;
    char changes[2 * LS_TIMELINE_TEXT_SIZE] = "";

    for (uint32_t i = 0; i < before->count; i++) {
        if (ls_config_find(view, &before->members[i].id) == NULL) {
            add_change(changes, sizeof(changes), &before->members[i],
                       departure(view, &before->members[i]));
        }
    }
    enum ls_timeline_level level = changes[0] != '\0' ? LS_TIMELINE_WARNING : LS_TIMELINE_INFO;
    for (uint32_t i = 0; i < view->count; i++) {
        if (view->members[i].joined_index == index) {
            add_change(changes, sizeof(changes), &view->members[i], "joined");
        }
    }
    ls_timeline_add(&p->timeline, "view", level, "The cluster has %u member%s%s", view->count,
                    view->count == 1 ? "" : "s", changes);
}

/* Adds the changes of roles to the timeline, before a configuration that is no view takes
 * effect. */
static void note_roles(struct ls_provider *p, const struct ls_config *next)
{
    for (uint32_t i = 0; i < next->count; i++) {
        const struct ls_member *m = &next->members[i];
        const struct ls_member *before = ls_config_find(&p->cluster.config, &m->id);

        if (before != NULL && before->replica != m->replica) {
            ls_timeline_add(&p->timeline, "state", LS_TIMELINE_INFO, "%s is a %s", m->name,
                            m->replica ? "replica" : "voter");
        }
    }
}

static void add_transfer(struct ls_provider *p, const struct ls_member *donor,
                         const struct ls_member_state *s, const struct ls_transfer *t)
{
    const struct ls_member *joiner = ls_config_find(&p->cluster.config, &t->joiner);
    bool begins = s->state == LS_NODE_DONOR && !t->begun;
    bool failed = !begins && s->seqno < 0;

    if (begins || s->state == LS_NODE_JOINED) {
        ls_timeline_add(&p->timeline, "transfer", failed ? LS_TIMELINE_WARNING : LS_TIMELINE_INFO,
                        "SST from %s to %s %s", donor->name,
                        joiner != NULL ? joiner->name : "a node that has left",
                        begins   ? "has begun"
                        : failed ? "has failed"
                                 : "is complete");
    }
}

/* Before the member's new state takes effect. t: its donation, or NULL. `lock` is held. */
static void note_state(struct ls_provider *p, const struct ls_member *m,
                       const struct ls_member_state *s, const struct ls_transfer *t)
{
    if (t != NULL && !s->desynced) {
        add_transfer(p, m, s, t);
    }
    if (s->state != m->state) {
        ls_timeline_add(&p->timeline, "state", LS_TIMELINE_INFO, "%s is %s", m->name,
                        s->state == LS_NODE_DONOR && s->desynced
                            ? "desynced, or has left flow control"
                            : ls_node_state_text(s->state));
    }
}

/* ---- membership ---- */

static void take_config(struct ls_provider *p, const struct ls_config *c)
{
    if (c->format > p->cluster.config.format) {
        ls_info("The cluster format is raised to %u. Releases that do not support it can no longer "
                "join",
                c->format);
    }
    ls_engine_choice_deliver(c);
    ls_mutex_lock(&p->lock);
    p->cluster.config = *c;
    ls_replica_follow(p);
    p->cluster.group = c->group;
    ls_requests_forget(p, NULL);
    ls_requests_check_donor(p, false);
    ls_cond_broadcast(&p->changed);
    if (ls_config_find(c, &p->cluster.self) != NULL) {
        ls_state_shift(p, LS_PHASE_ON_CONFIG);
    }
    ls_mutex_unlock(&p->lock);
    ls_state_update_flow(p);
}

/* A view ends the streaming transactions of the nodes that it lacks, and of those that it admits.
 */
static void end_streams(struct ls_provider *p, const struct ls_entry *e, const struct ls_config *c)
{
    const struct ls_member *me = ls_config_find(c, &p->cluster.self);

    for (uint32_t i = 0; i < c->count; i++) {
        if (c->members[i].joined_index == e->index) {
            ls_cert_admit(p->delivery->cert, &c->members[i].id);
        }
    }
    if (me == NULL || me->joined_index == e->index) {
        ls_outcome_end_undecided(p);
    }
    ls_stream_views_note_view(p, e, c);
}

/* Marks that stayed would hide this component's commits in the next outage. */
static void clear_outage_marks(struct ls_provider *p)
{
    static const enum ls_recovery_mark marks[] = {
        LS_MARK_NO_QUORUM, LS_MARK_NO_ARBITRATOR, LS_MARK_WITH_ARBITRATOR, LS_MARK_ALONE,
        LS_MARK_TAKE_OVER, LS_MARK_MOVED,         LS_MARK_GIVEN_UP};
    const char *dir = ls_saved_state_dir(p->data.saved);
    struct ls_error err = {};

    for (size_t i = 0; i < sizeof(marks) / sizeof(marks[0]); i++) {
        enum ls_rc rc = ls_recovery_mark_clear(dir, marks[i], &err);

        while (ls_unrecorded_waits(rc, "that this node has quorum", &err)) {
            rc = ls_recovery_mark_clear(dir, marks[i], &err);
            rc = rc == LS_OK ? ls_file_sync_dir(dir, &err) : rc; /* only that may have failed */
        }
    }
}

/* A change of roles is no view, but it may decide whether this node is safe to bootstrap. */
static void follow_roles(struct ls_provider *p, const struct ls_entry *e, const struct ls_config *c)
{
    bool only_voter = ls_replica_is_only_voter(c, &p->cluster.self);

    if (only_voter != ls_replica_is_only_voter(&p->cluster.config, &p->cluster.self)) {
        ls_queue_put(&p->queue, &(struct ls_item){.type = LS_ITEM_ROLES,
                                                  .mine = only_voter,
                                                  .seqno = e->seqno,
                                                  .index = e->index});
    }
}

void ls_membership_config(struct ls_provider *p, struct ls_stream_event *ev)
{
    const struct ls_entry *e = &ev->entry;
    bool past = ls_node_is_past(p, e);

    ls_node_note_format(p, ev->config->format, e->seqno);
    if (!past) {
        ls_engine_log_gone(&p->cluster.config, ev->config);
        if ((e->flags & LS_EF_SEQNO) != 0) {
            note_view(p, ev->config, e->index);
        } else {
            note_roles(p, ev->config);
            follow_roles(p, e, ev->config);
        }
        take_config(p, ev->config);
        ls_locks_deliver_config(p, e, ev->config);
    }
    if ((e->flags & LS_EF_SEQNO) == 0) {
        return; /* promotions, weights: nothing that the server sees (rule 10) */
    }
    if (!past) {
        ls_engine_log_view(ev->config, &p->cluster.self, true);
        ls_outcome_view(p);
        ls_sequences_deliver_view(p, e->seqno, ev->config);
        ls_compare_view(p);
    }
    ls_cert_view(p->delivery->cert, e->seqno);
    ls_cert_view_transparent(p->delivery->cert, ev->config->plan.transparent_since != 0);
    end_streams(p, e, ev->config);
    const struct ls_member *me = ls_config_find(ev->config, &p->cluster.self);
    bool in = me != NULL;
    if (!past && in && me->joined_index == e->index) {
        clear_outage_marks(p); /* a member that was only non-primary gets no CONNECTED */
    }
    struct ls_item item = {
        .type = LS_ITEM_VIEW,
        .mine = !past && in,
        .parting = !past && !in,
        .seqno = e->seqno,
        .index = e->index,
        .config = ev->config,
        .pin = ev->pin,
    };
    ev->config = NULL; /* the item's now */
    ev->pin = NULL;
    ls_queue_put(&p->queue, &item);
}

/* The phase follows this node's own STATE entries, because what the other nodes have seen counts.
 * `lock` is held. Returns whether the server must be notified that the node is Synced. */
static bool follow_own_state(struct ls_provider *p, const struct ls_member_state *s)
{
    switch (s->state) {
    case LS_NODE_DONOR:
        ls_state_shift(p, LS_PHASE_ON_DONOR);
        return false;
    case LS_NODE_JOINED:
        if (p->recv->losses_met != p->delivery->losses) {
            return false; /* from a resync; what was ordered while non-primary is not applied yet */
        }
        if (atomic_load(&p->apply->tables_upto) == INT64_MAX) {
            atomic_store(&p->apply->tables_upto, atomic_load(&p->delivered_seqno));
        }
        p->state.sync_asked = false;
        p->state.left_flow = false;
        ls_state_shift(p, LS_PHASE_ON_JOINED);
        return false;
    case LS_NODE_SYNCED:
        return ls_state_shift(p, LS_PHASE_ON_SYNCED);
    default:
        return false;
    }
}

/* `lock` is held. */
static void log_state(struct ls_provider *p, const struct ls_member *m,
                      const struct ls_member_state *s)
{
    char text[LS_MEMBER_TEXT_SIZE];
    struct ls_transfer *t = ls_requests_find(p, &s->id);

    note_state(p, m, s, t);
    ls_node_member_text(&p->cluster.config, &s->id, text);
    if (s->state == LS_NODE_SYNCED && m->state != LS_NODE_SYNCED) {
        ls_info("Member %s synced with group.", text);
    } else if (s->state == LS_NODE_DONOR && s->desynced) {
        if (m->state != LS_NODE_DONOR) { /* else it had left flow control before */
            ls_info("Member %s desyncs itself from group", text);
        }
    } else if (s->state == LS_NODE_DONOR && t != NULL) {
        t->begun = true;
    } else if (s->state == LS_NODE_JOINED && t != NULL && !s->desynced) {
        ls_requests_end(p, s, t);
    } else if (s->state == LS_NODE_JOINED && m->state == LS_NODE_DONOR) {
        ls_info("Member %s resyncs itself to group.", text);
    } else if (s->state == LS_NODE_JOINED && m->state != LS_NODE_JOINED && s->seqno >= 0) {
        ls_info("Member %s has joined at seqno %lld.", text, (long long)s->seqno);
    }
}

void ls_membership_state(struct ls_provider *p, const struct ls_entry *e)
{
    struct ls_member_state s;
    struct ls_error err = {};
    bool synced = false;

    if (ls_member_state_decode(e->payload, e->size, &s, &err) != LS_OK) {
        ls_error_log("Entry %llu of the write-set log is malformed. Every node ignores it, so the "
                     "nodes stay consistent. Report this as a bug, with this log. Cause: %s",
                     (unsigned long long)e->index, err.text);
        return;
    }
    ls_mutex_lock(&p->lock);
    if (s.state == LS_NODE_JOINED && !s.desynced && s.seqno < 0) {
        ls_requests_take_failure(p, e->index, &s);
    }
    struct ls_member *m = (struct ls_member *)ls_config_find(&p->cluster.config, &s.id);
    bool counts = !ls_node_is_past(p, e) && m != NULL && m->incarnation == s.incarnation &&
                  ls_node_state_counts(m->state, s.state);
    if (counts) {
        log_state(p, m, &s);
        m->state = s.state;
        if (ls_uuid_equal(&s.id, &p->cluster.self)) {
            synced = follow_own_state(p, &s);
        }
    }
    ls_mutex_unlock(&p->lock);
    if (!counts) {
        return;
    }
    ls_state_update_flow(p);
    if (synced) {
        ls_queue_put(&p->queue, &(struct ls_item){
                                    .type = LS_ITEM_SYNCED, .seqno = e->seqno, .index = e->index});
    }
    ls_state_check_sync(p);
}

/* Unless the stream continues, creates a new certification index after `base`, with the cut in
 * force there. The stream brings the entries that fill it. */
static void start_index(struct ls_provider *p, const struct ls_stream_event *ev, bool continues)
{
    if (!continues) {
        ls_cert_destroy(p->delivery->cert);
        p->delivery->cert = ls_cert_create(ev->base.seqno, ev->base_cut);
        LS_ASSERT(p->delivery->cert != NULL);
    }
    p->cluster.known_upto = ev->joined.index;
    /* Right after a start nothing is in flight: the database position is the apply order's. */
    p->delivery->unneeded_upto =
        !continues && ev->from_log ? ls_monitor_position(&p->apply_order) : -1;
}

void ls_membership_connected(struct ls_provider *p, struct ls_stream_event *ev)
{
    struct ls_join *join = ls_alloc_raw(sizeof(*join));

    LS_ASSERT(ev->config != NULL);
    clear_outage_marks(p);
    join->bootstrap = ev->bootstrap;
    join->from_log = ev->from_log;
    join->proven = ev->proven;
    join->continues = p->delivery->cert != NULL && ev->from_log;
    /* Entries between the last delivered one and the base are not in the stream. */
    bool missed = !join->continues && ev->base.seqno > atomic_load(&p->delivered_seqno);
    if (!join->continues) {
        ls_ddl_gap(p);
    }
    if (!ev->from_log) {
        ls_node_note_format(p, ev->config->format, ev->base.seqno);
    }
    start_index(p, ev, join->continues);
    join->base = ev->base;
    join->joined = ev->joined;
    join->config = *ev->config;
    ls_engine_choice_deliver(ev->config);
    ls_mutex_lock(&p->lock);
    p->cluster.config = *ev->config;
    ls_replica_follow(p);
    p->cluster.group = ev->config->group;
    p->cluster.joined_seqno = ev->joined.seqno;
    p->cluster.left_because[0] = '\0';
    p->state.sync_asked = false;
    p->cluster.components++;
    ls_requests_forget_ended(p);
    ls_requests_check_donor(p, missed);
    ls_state_shift(p, LS_PHASE_ON_ADMITTED);
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    ls_outcome_connected(p);
    ls_compare_connected(p);
    ls_surveys_connected(p);
    ls_locks_connected(p, ev->config);
    ls_queue_put(&p->queue, &(struct ls_item){.type = LS_ITEM_CONNECTED,
                                              .seqno = atomic_load(&p->delivered_seqno),
                                              .join = join});
}

/* Every commit that this node has acknowledged was delivered before it lost quorum. Without the
 * mark, the end of its log counts. Stopping would not help then, but rejoining does. */
static void mark_no_quorum(struct ls_provider *p)
{
    const char *dir = ls_saved_state_dir(p->data.saved);
    struct ls_gtid committed = {p->cluster.group, atomic_load(&p->delivered_seqno)};
    struct ls_error err = {};

    if (p->delivery->cert != NULL && !ls_recovery_mark_is_set(dir, LS_MARK_NO_QUORUM) &&
        ls_recovery_mark_set(dir, LS_MARK_NO_QUORUM, &committed, &err) != LS_OK) {
        ls_error_log("Cannot record the loss of quorum at seqno %lld: %s. Until this node has "
                     "rejoined, do not let a "
                     "cluster manager bootstrap it: the other nodes' later commits could be lost",
                     (long long)committed.seqno, err.text);
    }
}

void ls_membership_nonprimary(struct ls_provider *p, struct ls_stream_event *ev)
{
    LS_ASSERT(ev->config != NULL);
    ls_engine_log_view(ev->config, &p->cluster.self, false);
    ls_timeline_add(&p->timeline, "view", LS_TIMELINE_WARNING,
                    "This node has no quorum: it reaches %u of %u members", ev->config->count,
                    p->cluster.config.count);
    ls_streams_forget_rollbacks(&p->streams);
    ls_locks_leave(p);
    ls_mutex_lock(&p->lock);
    p->cluster.components++;
    p->delivery->losses++;
    ls_state_shift(p, LS_PHASE_ON_NONPRIMARY);
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    ls_queue_put(&p->queue, &(struct ls_item){.type = LS_ITEM_NONPRIMARY,
                                              .seqno = atomic_load(&p->delivered_seqno),
                                              .config = ev->config});
    ev->config = NULL; /* the item's now */
    mark_no_quorum(p);
}

void ls_membership_left(struct ls_provider *p, const struct ls_stream_event *ev)
{
    if (ev->text[0] != '\0') {
        ls_info("Left the cluster: %s", ev->text);
    }
    ls_timeline_add(&p->timeline, "view", LS_TIMELINE_WARNING, "This node has left the cluster%s%s",
                    ev->text[0] != '\0' ? ": " : "", ev->text);
    ls_mutex_lock(&p->lock);
    ls_text_copy(p->cluster.left_because, sizeof(p->cluster.left_because), ev->text);
    bool fault = ev->failed && p->link.connected; /* a start that fails reports it itself */
    p->link.state = ls_link_next(p->link.state, fault ? LS_LINK_ON_FAULT : LS_LINK_ON_LEFT);
    bool failed = p->link.state == LS_LINK_FAILED;
    const char *ends_for = p->link.connected ? p->link.ends_for : NULL;
    ls_state_shift(p, LS_PHASE_ON_LEFT);
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    ls_streams_forget_rollbacks(&p->streams);
    ls_locks_leave(p);
    ls_outcome_end_undecided(p);
    ls_monitor_kick_all(&p->commit_order);
    ls_monitor_kick_all(&p->apply_order);
    ls_queue_put(&p->queue, &(struct ls_item){.type = LS_ITEM_FINAL,
                                              .seqno = atomic_load(&p->delivered_seqno)});
    if (failed || ends_for != NULL) {
        ls_fatal_end_failed(p, failed ? ev->text : ends_for);
    }
}
