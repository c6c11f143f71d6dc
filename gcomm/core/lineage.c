/* Rule 31. A seqno alone proves nothing: after a bootstrap or a forced primary component, two nodes
 * can have different write-sets under the same seqnos. But histories only diverge at a view, and
 * the server stores its last view in the database. So a database at seqno S is part of this history
 * if its view is the one that was in force here at S.
 *
 * Each view names the one before it. The leader follows these links back from the view that admits
 * the joiner, and so reads no write-set and nothing at or below S. */
#include "gcomm/core/lineage.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/database_past_log.h"
#include "gcomm/core/early_commit.h"
#include "gcomm/core/gap.h"
#include "gcomm/core/leader.h"
#include "gcomm/core/store.h"

#define VIEW_LEAP_MAX (INT64_C(1) << 32)

static uint32_t member_tag(const struct ls_uuid *id)
{
    return (uint32_t)ls_hash64(id->b, sizeof(id->b));
}

bool ls_lineage_add_member(struct ls_lineage *l, const struct ls_uuid *id)
{
    if (l->count == LS_MAX_MEMBERS) {
        return false;
    }
    l->members[l->count++] = member_tag(id);
    return true;
}

/* The order of the members does not matter: the server's table has its own. */
static struct ls_view_link link_to(const struct ls_lineage *l)
{
    struct ls_view_link link = {
        .view = l->view, .seqno = l->view_seqno, .count = l->count, .witness = l->members[0]};

    for (uint32_t i = 0; i < l->count; i++) {
        link.sum += l->members[i];
    }
    return link;
}

/* A history can fork wherever it continues from disks alone, which may be copies, or without a
 * quorum. Both sides may then have the same members at the same seqnos, and the view's number is
 * the only other thing that the server stores. So it leaps by a random amount there. A cluster's
 * first view needs no leap: its member id is new. */
int64_t core_lineage_next_view(struct ls_core *c, const struct ls_config *next)
{
    bool may_fork = next->view > 0 && (next->is_bootstrap || core_is_joining(c));

    if (!may_fork || !c->stores_views || next->view > LS_COUNT_MAX - 2 * VIEW_LEAP_MAX) {
        return next->view + 1;
    }
    return next->view + 2 + (int64_t)(ls_prng_next(&c->prng) % VIEW_LEAP_MAX);
}

void core_lineage_link(const struct ls_core *c, struct ls_config *next)
{
    struct ls_lineage now = {.view = c->latest.view, .view_seqno = c->latest.view_seqno};

    next->previous = (struct ls_view_link){};
    /* During an IST the configuration is ahead of the log, and a bootstrap does not follow it. */
    if (now.view_seqno == 0 || now.view_seqno > c->last.seqno ||
        !ls_uuid_equal(&c->latest.group, &next->group)) {
        return;
    }
    for (uint32_t i = 0; i < c->latest.count; i++) {
        (void)ls_lineage_add_member(&now, &c->latest.members[i].id);
    }
    next->previous = link_to(&now);
}

void core_lineage_link_database(const struct ls_core *c, struct ls_config *first, int64_t seqno)
{
    const struct ls_lineage *own = &c->lineage;

    first->previous = (struct ls_view_link){};
    if (own->count > 0 && own->position.seqno == seqno && own->view_seqno <= seqno &&
        ls_uuid_equal(&own->position.uuid, &first->group)) {
        first->previous = link_to(own);
        first->previous.imported = 1;
    }
}

int64_t core_lineage_wanted(const struct ls_core *c, const struct peer *p)
{
    const struct ls_lineage *l = &p->join.lineage;

    return p->join.need_state && ls_lineage_has_evidence(l) &&
                   ls_uuid_equal(&l->position.uuid, &c->latest.group)
               ? l->position.seqno
               : LS_SEQNO_UNDEFINED;
}

/* ---- the leader ---- */

static bool is_same_view(const struct ls_lineage *l, const struct ls_view_link *link)
{
    struct ls_view_link its = link_to(l);

    return its.view == link->view && its.seqno == link->seqno && its.count == link->count &&
           its.sum == link->sum;
}

/* The joiner stopped before the bootstrap node, whose database was at `start`. Each view takes one
 * seqno and one view number, so only views lie between the two if both differ alike. Each of those
 * views must have removed a node, and a member of the last must have been in the joiner's. */
static bool lacks_only_views(const struct ls_lineage *l, const struct ls_view_link *last,
                             int64_t start)
{
    int64_t gap = start - l->position.seqno;
    bool shared = false;

    for (uint32_t i = 0; i < l->count; i++) {
        shared = shared || l->members[i] == last->witness;
    }
    return shared && last->seqno == start && last->view - l->view == gap &&
           (int64_t)l->count - (int64_t)last->count >= gap;
}

/* Replaces *link with the link of the view that it names. */
static bool follow_link(struct ls_core *c, struct ls_view_link *link)
{
    struct ls_config config;
    struct ls_log_pos before;
    struct ls_entry e;

    if (!c->log.find_seqno(c->log.ctx, link->seqno - 1, &before) ||
        !c->log.entry_get(c->log.ctx, before.index + 1, &e) || e.type != LS_ENTRY_CONFIG ||
        e.seqno != link->seqno || ls_config_decode(e.payload, e.size, &config, NULL) != LS_OK ||
        config.previous.seqno >= link->seqno) {
        return false;
    }
    *link = config.previous;
    return true;
}

static enum ls_lineage_result check_ahead(struct ls_core *c, const struct ls_lineage *l,
                                          const struct ls_config *config, struct ls_log_pos *base)
{
    enum ls_lineage_result result =
        ls_ahead_check(&l->ahead, l->position.seqno, &c->log, &c->base, &config->epoch_id);

    return result != LS_LINEAGE_PROVEN || c->log.find_seqno(c->log.ctx, l->position.seqno, base)
               ? result
               : LS_LINEAGE_PURGED;
}

enum ls_lineage_result core_lineage_check(struct ls_core *c, const struct peer *p,
                                          const struct ls_config *config, struct ls_log_pos *base)
{
    const struct ls_lineage *l = &p->join.lineage;
    struct ls_view_link link = config->previous;
    int64_t from = l->position.seqno;
    int64_t link_ends = config->view_seqno - 1; /* the last seqno under the linked view */

    if (l->ahead.term != 0) {
        return check_ahead(c, l, config, base);
    }
    if (config->view_seqno == 0) {
        return LS_LINEAGE_UNRECORDED;
    }
    if (from > link_ends) {
        return LS_LINEAGE_AHEAD;
    }
    while (link.count > 0 && !link.imported && link.seqno > from) {
        link_ends = link.seqno - 1;
        if (!follow_link(c, &link)) {
            return LS_LINEAGE_PURGED;
        }
    }
    if (link.count == 0) {
        return LS_LINEAGE_UNRECORDED;
    }
    if (link.imported && from < link_ends) {
        if (!lacks_only_views(l, &link, link_ends)) {
            return LS_LINEAGE_BEHIND;
        }
        from = link_ends;
    } else if (!is_same_view(l, &link)) {
        return LS_LINEAGE_DIVERGED;
    }
    if (!c->log.find_seqno(c->log.ctx, from, base)) {
        return LS_LINEAGE_PURGED;
    }
    return core_gap_contains(c, base) ? LS_LINEAGE_SKIPPED : LS_LINEAGE_PROVEN;
}

/* The joiner's certification index needs what is above the commit cut, so the base never moves
 * forward. The stream brings the cuts that follow an earlier base. */
void core_lineage_answer(struct ls_core *c, struct peer *p, struct ls_msg *welcome)
{
    struct ls_log_pos base = {};
    enum ls_lineage_result result = core_lineage_check(c, p, welcome->u.welcome.config, &base);

    if (result == LS_LINEAGE_PROVEN && base.seqno >= welcome->u.welcome.joined_pos.seqno) {
        result = LS_LINEAGE_AHEAD; /* no database has the view that admits it */
    }
    welcome->flags |= LS_WELCOME_LINEAGE;
    welcome->u.welcome.lineage = (uint8_t)result;
    if (result != LS_LINEAGE_PROVEN || base.index >= welcome->u.welcome.base.index) {
        return;
    }
    welcome->u.welcome.base = base;
    if (welcome->u.welcome.base_cut > base.seqno) {
        welcome->u.welcome.base_cut = base.seqno;
    }
    core_leader_track(c, p, base.index);
}

static bool begins_with_bootstrap(struct ls_core *c)
{
    struct ls_config first;
    struct ls_entry e;

    return c->log.entry_get(c->log.ctx, c->base.index + 1, &e) && e.type == LS_ENTRY_CONFIG &&
           ls_config_decode(e.payload, e.size, &first, NULL) == LS_OK && first.is_bootstrap;
}

/* Logs that differ only in views have lost nothing, so the write-set itself is compared. A log that
 * starts after it cannot tell. A node with data then has its lineage, but an arbitrator has no
 * other evidence, and keeps its log. Only the database of a bootstrap counts as having what it has
 * passed.
 */
bool core_lineage_lacks_commit(struct ls_core *c, const struct peer *p,
                               const struct ls_config *config)
{
    const struct ls_log_pos *commit = &p->join.last_commit;
    const struct ls_member *joiner = ls_config_find(config, &p->id);
    struct ls_log_pos before;
    struct ls_entry e;

    if (commit->index == 0 || commit->seqno <= 0 ||
        (core_store_pos_at(c, commit->index, &before) &&
         ls_hash128_equal(before.chain, commit->chain))) {
        return false;
    }
    if (commit->seqno > c->last.seqno) {
        return true;
    }
    if (!c->log.find_seqno(c->log.ctx, commit->seqno - 1, &before)) {
        return joiner != NULL && joiner->no_data && !begins_with_bootstrap(c);
    }
    return c->log.entry_get(c->log.ctx, before.index + 1, &e) && e.seqno == commit->seqno &&
           !ls_hash128_equal(e.chain, commit->chain);
}

/* ---- the joiner ---- */

bool core_lineage_needs_epoch(const struct ls_core *c, const struct peer *p)
{
    return !p->epoch_known && c->latest.count > 0 &&
           (c->me.no_data || core_early_commit_is_open(c));
}

/* An arbitrator does not certify, and may not know what is committed. Its own epoch has all of
 * that. Another one may lack any write-set of its log, so the leader must compare the last. */
static void name_last_write_set(struct ls_core *c, const struct peer *p, struct ls_msg *join)
{
    struct ls_entry e;

    if (!p->epoch_known || ls_uuid_equal(&p->epoch.id, &c->latest.epoch_id)) {
        return;
    }
    for (uint64_t i = c->last.index; i > c->base.index && c->log.entry_get(c->log.ctx, i, &e);
         i--) {
        if (e.type == LS_ENTRY_WRITESET && e.verdict != LS_VERDICT_FAIL) {
            join->flags |= LS_JOIN_COMMIT;
            join->u.join.last_commit = ls_entry_pos(&e);
            join->u.join.pos = i > join->u.join.pos.index ? ls_entry_pos(&e) : join->u.join.pos;
            return;
        }
    }
}

/* Without a stored certification result, only the database shows that a write-set was committed.
 * Not so one that it may have committed early, and that its own epoch lacks (rule 57). */
void core_lineage_name_commit(struct ls_core *c, const struct peer *p, struct ls_msg *join)
{
    bool early = core_early_commit_is_open(c) && p->epoch_known &&
                 ls_uuid_equal(&p->epoch.id, &c->latest.epoch_id);
    uint64_t shown = early ? c->commit : c->data_index;
    struct ls_entry e;

    if (c->me.no_data) {
        name_last_write_set(c, p, join);
        return;
    }
    for (uint64_t i = join->u.join.pos.index;
         i > c->base.index && c->log.entry_get(c->log.ctx, i, &e); i--) {
        if (e.type == LS_ENTRY_WRITESET &&
            (e.verdict == LS_VERDICT_UNKNOWN ? i <= shown : e.verdict != LS_VERDICT_FAIL)) {
            join->flags |= LS_JOIN_COMMIT;
            join->u.join.last_commit = ls_entry_pos(&e);
            return;
        }
    }
    /* The database has what came before the log, as after an SST. */
    if (c->base.seqno > 0) {
        join->flags |= LS_JOIN_COMMIT;
        join->u.join.last_commit = c->base;
    }
}

void core_lineage_offer(const struct ls_core *c, struct ls_msg *join)
{
    if (c->lineage.count > 0) {
        join->flags |= LS_JOIN_LINEAGE;
        join->u.join.lineage = c->lineage;
    } else if (c->lineage.ahead.term != 0) {
        join->flags |= LS_JOIN_LINEAGE | LS_JOIN_AHEAD;
        join->u.join.lineage = c->lineage;
    }
}

static const char *why_unproven(const struct ls_core *c, const struct ls_msg *m)
{
    if (c->lineage.count == 0) {
        return "the last view that its database has stored is unknown";
    }
    switch ((m->flags & LS_WELCOME_LINEAGE) != 0 ? m->u.welcome.lineage : 0) {
    case LS_LINEAGE_AHEAD:
        return "it is ahead of the cluster. What only this node has will be lost";
    case LS_LINEAGE_DIVERGED:
        return "it has diverged: the cluster had another view at that seqno. What only this node "
               "has will be lost";
    case LS_LINEAGE_BEHIND:
        return "the bootstrap node had write-sets that this node lacks, and they are in no log";
    case LS_LINEAGE_SKIPPED:
        return "the cluster has skipped that seqno. No client was told that its last transactions "
               "have succeeded";
    case LS_LINEAGE_PURGED:
        return "the leader's write-set log does not reach back to that seqno";
    case LS_LINEAGE_UNRECORDED:
        return "the cluster has no record of its view at that seqno";
    default:
        return "the leader did not compare it: this node's write-set log has diverged";
    }
}

/* Decides on a database that is beyond its log (rule 56). */
static enum ls_data_fate fate_of_ahead(struct ls_core *c, const struct ls_msg *m, bool diverged)
{
    int64_t seqno = c->lineage.position.seqno;
    uint8_t result = (m->flags & LS_WELCOME_LINEAGE) != 0 ? m->u.welcome.lineage : 0;

    if (result == LS_LINEAGE_PROVEN && !diverged && seqno >= m->u.welcome.base.seqno) {
        core_log(c, LS_LOGGER_INFO,
                 "This node's data (seqno %lld, term %llu) is part of the cluster's history. No "
                 "SST is needed",
                 (long long)seqno, (unsigned long long)c->lineage.ahead.term);
        return LS_DATA_CONTINUED;
    }
    core_log(c, LS_LOGGER_INFO,
             "IST is not possible from this node's position (seqno %lld, beyond its write-set "
             "log): %s. An SST follows",
             (long long)seqno,
             diverged || result == LS_LINEAGE_AHEAD || result == LS_LINEAGE_DIVERGED
                 ? "the cluster has continued without its last transactions, which will be lost"
                 : "the leader cannot tell whether the cluster has its last transactions");
    return LS_DATA_REPLACED;
}

enum ls_data_fate core_lineage_on_welcome(struct ls_core *c, const struct ls_msg *m, bool diverged)
{
    const struct ls_gtid *at = &c->lineage.position;
    int64_t base = m->u.welcome.base.seqno;

    if (ls_uuid_is_zero(&at->uuid) || !ls_uuid_equal(&at->uuid, &m->u.welcome.config->group)) {
        return LS_DATA_UNDECIDED;
    }
    if (c->lineage.ahead.term != 0) {
        return fate_of_ahead(c, m, diverged);
    }
    if (c->lineage.count == 0 || diverged || (m->flags & LS_WELCOME_LINEAGE) == 0 ||
        m->u.welcome.lineage != LS_LINEAGE_PROVEN) {
        core_log(c, LS_LOGGER_INFO,
                 "IST is not possible from this node's position (seqno %lld, no write-set log): "
                 "%s. An SST follows",
                 (long long)at->seqno, why_unproven(c, m));
        return at->seqno >= base ? LS_DATA_REPLACED : LS_DATA_UNDECIDED;
    }
    if (at->seqno < base) {
        core_log(c, LS_LOGGER_INFO,
                 "This node's data (seqno %lld) equals what the cluster was bootstrapped from "
                 "(seqno %lld): only views lie between. No SST is needed",
                 (long long)at->seqno, (long long)base);
    } else {
        core_log(c, LS_LOGGER_INFO,
                 "This node's data (seqno %lld, view %lld) is part of the cluster's history. No "
                 "SST is needed",
                 (long long)at->seqno, (long long)c->lineage.view);
    }
    return LS_DATA_CONTINUED;
}
