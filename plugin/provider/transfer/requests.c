/* Chooses donors and tracks which node donates to which, identically on all members. */
#include "plugin/provider/transfer/requests.h"

#include "plugin/provider/node/backup_hold.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/transfer/context.h"
#include "plugin/provider/transfer/deferred.h"
#include "plugin/provider/transfer/outside_tables.h"

#include "sst/donor/donor.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DUMP_METHOD "mysqldump" /* with its NUL: so the server's request begins */

bool ls_requests_is_dump(const struct ls_sst_request *r)
{
    return r->request_size >= sizeof(DUMP_METHOD) &&
           memcmp(r->request, DUMP_METHOD, sizeof(DUMP_METHOD)) == 0;
}

/* The same process as when it was chosen: one that was started again knows nothing of it. */
static bool is_still_in(const struct ls_config *c, const struct ls_uuid *donor,
                        uint64_t incarnation)
{
    const struct ls_member *m = ls_config_find(c, donor);

    return m != NULL && m->incarnation == incarnation;
}

/* Fails the SST of a joiner whose donor is gone. missed: entries that were ordered while this node
 * was away are not in the stream, and the donor's report may be among them. The SST then fails too,
 * because the donor's state proves nothing: it may just be desynced. `lock` is held. */
void ls_requests_check_donor(struct ls_provider *p, bool missed)
{
    struct ls_sst_wait *s = &p->transfer->sst;

    if (s->state != LS_SST_GRANTED) {
        return;
    }
    if (!is_still_in(&p->cluster.config, &s->donor, s->donor_incarnation)) {
        snprintf(s->failure, sizeof(s->failure),
                 "The donor left the cluster before the SST was complete");
        s->donor_failed = true;
    } else if (missed) {
        snprintf(s->failure, sizeof(s->failure),
                 "This node was disconnected for longer than the other nodes keep write-sets "
                 "(gcache.size), and cannot know whether its donor has failed meanwhile");
    } else {
        return;
    }
    ls_cond_broadcast(&p->changed);
}

void ls_requests_forget(struct ls_provider *p, const struct ls_uuid *donor)
{
    size_t kept = 0;
    for (size_t i = 0; i < p->cluster.transfer_count; i++) {
        const struct ls_transfer *t = &p->cluster.transfers[i];
        bool gone = donor != NULL
                        ? ls_uuid_equal(&t->donor, donor)
                        : !is_still_in(&p->cluster.config, &t->donor, t->donor_incarnation);
        if (!gone) {
            p->cluster.transfers[kept++] = p->cluster.transfers[i];
        }
    }
    p->cluster.transfer_count = kept;
}

/* Forgets the transfers that ended while this node was away, as their donors' states show. A donor
 * that has only been chosen has not announced a state yet, and one that was non-primary too has yet
 * to report its result. `lock` is held. */
void ls_requests_forget_ended(struct ls_provider *p)
{
    size_t kept = 0;

    ls_requests_forget(p, NULL);
    for (size_t i = 0; i < p->cluster.transfer_count; i++) {
        const struct ls_member *donor =
            ls_config_find(&p->cluster.config, &p->cluster.transfers[i].donor);
        bool ended = donor->state == LS_NODE_JOINED || donor->state == LS_NODE_SYNCED;
        if (!ended || !p->cluster.transfers[i].begun) {
            p->cluster.transfers[kept++] = p->cluster.transfers[i];
        }
    }
    p->cluster.transfer_count = kept;
}

struct ls_transfer *ls_requests_find(struct ls_provider *p, const struct ls_uuid *donor)
{
    for (size_t i = 0; i < p->cluster.transfer_count; i++) {
        if (ls_uuid_equal(&p->cluster.transfers[i].donor, donor)) {
            return &p->cluster.transfers[i];
        }
    }
    return NULL;
}

/* A donor reports the end of its donation. `lock` is held. */
void ls_requests_end(struct ls_provider *p, const struct ls_member_state *s,
                     const struct ls_transfer *t)
{
    char donor[LS_MEMBER_TEXT_SIZE], joiner[LS_MEMBER_TEXT_SIZE];

    ls_node_member_text(&p->cluster.config, &t->donor, donor);
    ls_node_member_text(&p->cluster.config, &t->joiner, joiner);
    if (s->seqno >= 0) {
        ls_info("%s: State transfer to %s complete.", donor, joiner);
        if (t->begun && ls_uuid_equal(&t->joiner, &p->cluster.self)) {
            ls_sst_state_move(&p->transfer->sst.state, LS_SST_ON_SENT);
            p->transfer->sst.delivered = true;
        }
    } else {
        ls_warn("%s: State transfer to %s failed: %lld (%s)", donor, joiner, (long long)s->seqno,
                strerror((int)-s->seqno));
    }
    ls_requests_forget(p, &s->id);
}

/* Handles an ordered failure of a donation. If it is this node's own, the other nodes now know. If
 * it is that of this node's donor, it counts from the request on, even if it was ordered while this
 * node was away. `lock` is held. */
void ls_requests_take_failure(struct ls_provider *p, uint64_t index,
                              const struct ls_member_state *s)
{
    struct ls_sst_wait *w = &p->transfer->sst;
    char donor[LS_MEMBER_TEXT_SIZE];

    if (ls_uuid_equal(&s->id, &p->cluster.self)) {
        p->state.unreported_sst_error = 0;
    } else if (w->state == LS_SST_GRANTED && index > w->granted_at &&
               ls_uuid_equal(&s->id, &w->donor) && s->incarnation == w->donor_incarnation) {
        ls_node_member_text(&p->cluster.config, &w->donor, donor);
        const char *refusal = ls_outside_tables_refusal(s->seqno);
        if (refusal != NULL) {
            snprintf(w->failure, sizeof(w->failure),
                     "The donor %s refuses the SST; its error log names the tables. %s", donor,
                     refusal);
        } else {
            snprintf(w->failure, sizeof(w->failure),
                     "The donor %s could not send the SST (error %lld, see its error log)", donor,
                     (long long)s->seqno);
        }
        w->donor_failed = true;
        ls_cond_broadcast(&p->changed);
    }
}

static void queue_donation(struct ls_provider *p, const struct ls_entry *e,
                           const struct ls_sst_request *r)
{
    struct ls_donation *d = ls_alloc_raw(sizeof(*d) + r->request_size);

    d->joiner = r->joiner;
    /* This thread alone writes the configuration. */
    d->joiner_incarnation = ls_config_find(&p->cluster.config, &r->joiner)->incarnation;
    d->bypass_at = r->ist_wanted ? r->position.seqno : LS_SEQNO_UNDEFINED;
    d->size = r->request_size;
    if (d->size > 0) {
        memcpy(d->request, r->request, d->size);
    }
    d->dumps = d->bypass_at == LS_SEQNO_UNDEFINED && ls_requests_is_dump(r);
    ls_deferred_donate(
        p, &(struct ls_item){
               .type = LS_ITEM_DONATE, .seqno = e->seqno, .index = e->index, .donation = d});
}

/* `lock` is held. What the choice means for this node as the joiner. */
static void note_answer(struct ls_provider *p, uint64_t index, enum ls_rc rc,
                        const struct ls_donor_choice *choice)
{
    struct ls_sst_wait *w = &p->transfer->sst;

    if (!ls_sst_state_needs_donor(w->state)) {
        return;
    }
    ls_sst_state_move(&w->state, rc == LS_OK ? LS_SST_ON_GRANTED : LS_SST_ON_REFUSED);
    w->granted_at = index;
    if (rc == LS_OK) {
        w->donor = p->cluster.config.members[choice->index].id;
        w->donor_incarnation = p->cluster.config.members[choice->index].incarnation;
    } else {
        snprintf(w->why, sizeof(w->why), "%.*s", (int)sizeof(w->why) - 1, choice->line);
    }
    ls_cond_broadcast(&p->changed);
}

/* A joiner that did not learn whether its request was ordered asks again. The answer is the donor
 * that it already has: a second one would write into the same files. `lock` is held. */
static bool is_served(struct ls_provider *p, const struct ls_sst_request *r,
                      struct ls_donor_choice *out)
{
    const struct ls_member *joiner = ls_config_find(&p->cluster.config, &r->joiner);
    char donor_text[LS_MEMBER_TEXT_SIZE], joiner_text[LS_MEMBER_TEXT_SIZE];

    for (size_t i = 0; joiner != NULL && i < p->cluster.transfer_count; i++) {
        const struct ls_transfer *t = &p->cluster.transfers[i];
        int donor = ls_config_index_of(&p->cluster.config, &t->donor);
        if (donor >= 0 && ls_uuid_equal(&t->joiner, &joiner->id) &&
            t->joiner_incarnation == joiner->incarnation) {
            out->index = (uint32_t)donor;
            snprintf(out->line, sizeof(out->line),
                     "Member %s requested state transfer again: its donor is %s already.",
                     ls_node_member_text(&p->cluster.config, &joiner->id, joiner_text),
                     ls_node_member_text(&p->cluster.config, &t->donor, donor_text));
            return true;
        }
    }
    return false;
}

/* `lock` is held. Whether this node is the donor. */
static bool begin_transfer(struct ls_provider *p, const struct ls_sst_request *r, uint32_t index)
{
    /* Busy from here on for every node, not only when its own STATE entry is ordered. */
    struct ls_member *donor = &p->cluster.config.members[index];
    const struct ls_member *joiner = ls_config_find(&p->cluster.config, &r->joiner);

    LS_ASSERT(joiner != NULL); /* else no donor would have been chosen */
    donor->state = LS_NODE_DONOR;
    ls_requests_forget(p, &donor->id);
    LS_ASSERT(p->cluster.transfer_count < LS_MAX_MEMBERS); /* one per donor */
    p->cluster.transfers[p->cluster.transfer_count++] =
        (struct ls_transfer){.donor = donor->id,
                             .donor_incarnation = donor->incarnation,
                             .joiner = r->joiner,
                             .joiner_incarnation = joiner->incarnation};
    return ls_uuid_equal(&donor->id, &p->cluster.self);
}

/* The donor of such a request may dial this node: see transport.c. */
static void note_missed(struct ls_provider *p, const struct ls_entry *e)
{
    struct ls_sst_wait *w = &p->transfer->sst;
    struct ls_sst_request r;

    ls_mutex_lock(&p->lock);
    if (ls_sst_state_needs_donor(w->state) &&
        ls_sst_request_decode(e->payload, e->size, &r, NULL) == LS_OK &&
        ls_uuid_equal(&r.joiner, &p->cluster.self)) {
        w->missed_at = e->index;
    }
    ls_mutex_unlock(&p->lock);
}

void ls_requests_deliver(struct ls_provider *p, const struct ls_entry *e)
{
    struct ls_sst_request r;
    struct ls_donor_choice choice;
    struct ls_error err = {};
    bool chosen = false;

    if (ls_node_is_past(p, e)) {
        note_missed(p, e);
        return;
    }
    if (ls_sst_request_decode(e->payload, e->size, &r, &err) != LS_OK) {
        ls_error_log(
            "Ignoring an SST request, on all nodes: %s. Its joiner keeps waiting; restart it",
            err.text);
        return;
    }
    ls_mutex_lock(&p->lock);
    enum ls_rc rc = LS_OK;
    if (!is_served(p, &r, &choice)) {
        /* Each node learns of a new leader at its own time, so the leader must not affect the
         * choice. */
        rc = ls_donor_choose(&p->cluster.config, NULL, &ls_uuid_zero, &r, &choice);
        chosen = rc == LS_OK && begin_transfer(p, &r, choice.index);
    }
    ls_info("%s", choice.line);
    if (ls_uuid_equal(&r.joiner, &p->cluster.self)) {
        note_answer(p, e->index, rc, &choice);
    }
    if (chosen) {
        ls_backup_hold_note_donation(atomic_load(&p->delivered_seqno));
        p->state.donations++;
        ls_state_shift(p, LS_PHASE_ON_CHOSEN);
    }
    ls_mutex_unlock(&p->lock);
    if (chosen) {
        /* Before what is ordered so far is applied, which may take minutes: a view that comes
         * meanwhile shows the state that the log has, and a second joiner must not choose this
         * node. */
        (void)ls_state_announce(p, LS_NODE_DONOR, false, ls_monitor_position(&p->apply_order));
        ls_state_update_flow(p);
        queue_donation(p, e, &r);
    }
}
