/* Decides what a node does with its files; see start.h.
 *
 * A voter that has lost entries which it acknowledged must not vote with the rest. Whenever the
 * log is discarded, the identity is therefore discarded too: the node joins as a new member, a
 * learner. A log with commits that the database lacks may hold their only copy, so it is never
 * simply discarded. */
#include "gcomm/core/start.h"

#include "gcomm/core/start_loss.h"

#include <stdio.h>
#include <string.h>

constexpr size_t WHY_SIZE = 320;
#define LAG_MAX 100000 /* write-sets; a database that is further ahead has run without this log */

static const struct ls_gtid no_position = {.seqno = LS_SEQNO_UNDEFINED};

static bool has_position(const struct ls_start_evidence *ev)
{
    return ev->position.seqno >= 0 && !ls_uuid_is_zero(&ev->position.uuid);
}

/* ---- where the files were last used ---- */

struct changes {
    bool renamed, moved, copied;
    int count;
};

static struct changes changes_of(const struct ls_start_evidence *ev)
{
    const struct ls_start_home *before = &ev->files.home;
    struct changes c = {.renamed = start_differs(before->name, ev->home.name),
                        .moved = start_differs(before->address, ev->home.address),
                        .copied = start_differs(before->file, ev->home.file)};

    c.count = c.renamed + c.moved + c.copied;
    return c;
}

static bool is_unchanged(const struct ls_start_evidence *ev)
{
    const struct ls_start_home *a = &ev->files.home;
    const struct ls_start_home *b = &ev->home;

    return a->name == b->name && a->address == b->address && a->file == b->file &&
           a->peers == b->peers;
}

/* Rule 34. A bootstrap only asks the members whether they object, which a copy must not do. */
static bool remembers(const struct ls_start_evidence *ev)
{
    return ev->confirmed || (ev->bootstrap ? changes_of(ev).count < 2 : is_unchanged(ev));
}

/* A copy can have every setting of its original, but not its machine. The files must also be those
 * of this database: one of another cluster was put here to join that. */
static bool is_in_place(const struct ls_start_evidence *ev)
{
    const struct ls_start_home *a = &ev->files.home;
    const struct ls_start_home *b = &ev->home;

    return (ev->confirmed || is_unchanged(ev) ||
            (a->machine != 0 && a->machine == b->machine && a->address == b->address)) &&
           (!has_position(ev) || ls_uuid_equal(&ev->position.uuid, &ev->files.member_group));
}

/* Nothing tells a member that has moved to another machine from a copy there. But a volume that
 * follows its pod keeps its files and its list, whose names follow the pod too. */
static bool is_transplanted(const struct ls_start_evidence *ev)
{
    const struct ls_start_home *before = &ev->files.home;
    struct changes c = changes_of(ev);

    return c.moved && start_differs(before->hardware, ev->home.hardware) &&
           (c.copied || (!ev->container && start_differs(before->peers, ev->home.peers)));
}

void ls_start_note_others(struct ls_start_files *f, const struct ls_config *config,
                          const struct ls_uuid *self)
{
    memset(f->others, 0, sizeof(f->others));
    for (uint32_t i = 0; i < config->count + config->missing_count && i < LS_MAX_MEMBERS; i++) {
        bool member = i < config->count;
        const char *name =
            member ? config->members[i].name : config->missing[i - config->count].name;

        if (!member || !ls_uuid_equal(&config->members[i].id, self)) {
            f->others[i] = ls_hash64(name, strlen(name));
        }
    }
}

/* One member's disk was put into another member's machine. */
static bool has_name_of_other(const struct ls_start_evidence *ev)
{
    bool has = false;

    for (size_t i = 0; i < LS_MAX_MEMBERS; i++) {
        has = has || ev->files.others[i] == ev->home.name;
    }
    return has;
}

/* A copy must not use the original's member id, but a voter that has only moved must keep it, or a
 * cluster whose containers all get new addresses would not restart by itself. So the evidence
 * needed depends on what the id is worth.
 *
 * - A member that has left returns as a learner in any case.
 * - A member that is a quorum by itself would form a second primary component at once.
 * - So does a bootstrap, and the original's cluster would follow a member into that later epoch.
 * - Any other voter needs other nodes for that, and after a crash its vote may protect commits. */
static bool is_copy(const struct ls_start_evidence *ev)
{
    struct changes c = changes_of(ev);

    if (((ev->files.alone || ev->bootstrap) && c.count >= 2) ||
        (c.renamed && c.moved && has_name_of_other(ev))) {
        return true;
    }
    return ev->data.clean &&
           ((c.renamed && c.copied) || (!ev->files.listed && (c.renamed || c.count >= 2)));
}

/* ---- whether the log is fit to vote with ---- */

enum ls_start_reason ls_start_check_files(const struct ls_start_files *f, char *why, size_t size)
{
    uint64_t last = f->last.index;

    if (f->identity == LS_FOUND_MISSING && last > 0) {
        (void)snprintf(why, size, "the identity file is missing, so the log's owner is unknown");
        return LS_WHY_IDENTITY_LOST;
    }
    if (f->identity == LS_FOUND_DAMAGED) {
        (void)snprintf(why, size, "the identity file is corrupt");
        return LS_WHY_IDENTITY_LOST;
    }
    if (f->log != LS_FOUND_WHOLE) {
        (void)snprintf(why, size, "the write-set log is corrupt");
        return LS_WHY_LOG_CORRUPT;
    }
    if (last < f->durable_index) {
        (void)snprintf(why, size,
                       "the write-set log ends at entry %llu, but was on disk up to entry %llu",
                       (unsigned long long)last, (unsigned long long)f->durable_index);
        return LS_WHY_LOG_SHORT;
    }
    if (last == 0 && !ls_uuid_is_zero(&f->member_group)) {
        (void)snprintf(why, size, "the write-set log of a former member is missing");
        return LS_WHY_LOG_MISSING;
    }
    if (last > 0 && f->durable_index == 0 && f->rebooted) {
        (void)snprintf(why, size,
                       "the machine was restarted without a clean shutdown of this node, and with "
                       "log.sync=none the end of the log may have been lost");
        return LS_WHY_LOG_SHORT;
    }
    if (!ls_uuid_is_zero(&f->group) && !ls_uuid_is_zero(&f->member_group) &&
        !ls_uuid_equal(&f->group, &f->member_group)) {
        (void)snprintf(why, size,
                       "the write-set log belongs to cluster %s, the identity file to %s: one of "
                       "them is another cluster's",
                       LS_UUID_STR(&f->group), LS_UUID_STR(&f->member_group));
        return LS_WHY_OTHER_CLUSTER;
    }
    return LS_WHY_NOTHING;
}

static void drop_log(const struct ls_start_evidence *ev, struct ls_start_plan *plan,
                     enum ls_start_reason reason, const char *why)
{
    start_plan_set(plan, LS_START_NEW_LOG, reason, LS_LOGGER_INFO,
                   "Not using the write-set log: %s. This node joins as a new member and receives "
                   "what it lacks by IST or SST. If all nodes report this, bootstrap the one with "
                   "the highest seqno",
                   why);
    plan->set_aside = !ev->bootstrap && ls_start_has_unapplied(ev);
}

/* ---- whether the log continues the database ---- */

/* With log.sync=majority a commit waits for the logs of a quorum, which need not include this one,
 * and the storage engine may flush it at once. A power cut then leaves the database ahead of a log
 * that has all that this node promised. While the machine runs a log loses nothing, so there a
 * database ahead of it means an older copy of the log, which has forgotten promises. The identity
 * file keeps the place, because the next start may come before the log has caught up. */
static bool is_ahead_by_lag(const struct ls_start_evidence *ev)
{
    const struct ls_start_files *f = &ev->files;

    return ((f->rebooted && ev->sync_majority) || ev->position.seqno <= f->ahead_seqno) &&
           ev->position.seqno - f->last.seqno <= LAG_MAX;
}

/* An earlier start has found this database beyond the log, and no leader has compared it yet. The
 * log may have grown since, with other write-sets under the same seqnos (rule 56). */
static bool is_unproven(const struct ls_start_evidence *ev)
{
    const struct ls_start_files *f = &ev->files;

    return f->ahead.term != 0 && !f->ahead_proven && has_position(ev) &&
           ls_uuid_equal(&ev->position.uuid, &f->group) && ev->position.seqno >= f->base_seqno &&
           ev->position.seqno <= f->ahead_seqno;
}

static void keep_ahead(const struct ls_start_evidence *ev, struct ls_start_plan *plan)
{
    const struct ls_start_files *f = &ev->files;

    plan->ahead = is_unproven(ev) ? f->ahead : (struct ls_ahead){f->term, f->member_epoch, f->last};
    start_plan_set(plan, LS_START_SST, LS_WHY_DATA_AHEAD, LS_LOGGER_INFO,
                   "The database is at seqno %lld, but the write-set log was on disk only up "
                   "to %lld when the machine went down. This node keeps its vote and receives "
                   "the rest from another node",
                   (long long)ev->position.seqno, (long long)plan->ahead.last.seqno);
}

/* The log stays valid if the database is lost, too old, or ahead of it after a power cut. The node
 * stays a voter, or a cluster of two would be stuck after one crash. */
static void check_position(const struct ls_start_evidence *ev, struct ls_start_plan *plan)
{
    const struct ls_start_files *f = &ev->files;
    const struct ls_gtid *p = &ev->position;
    char why[WHY_SIZE];

    if (f->last.index == 0) {
        plan->action = f->identity == LS_FOUND_MISSING ? LS_START_NEW_LOG : LS_START_SST;
    } else if (ev->arbitrator) {
        plan->action = LS_START_CONTINUE;
    } else if (!has_position(ev)) {
        start_plan_set(plan, LS_START_SST, LS_WHY_NO_POSITION, LS_LOGGER_INFO,
                       "The position of the database is unknown: this node needs an SST");
    } else if (!ls_uuid_equal(&p->uuid, &f->member_group)) {
        (void)snprintf(why, sizeof(why),
                       "the database belongs to cluster %s, the write-set log to %s",
                       LS_UUID_STR(&p->uuid), LS_UUID_STR(&f->member_group));
        drop_log(ev, plan, LS_WHY_OTHER_CLUSTER, why);
    } else if (p->seqno < f->base_seqno) {
        start_plan_set(plan, LS_START_SST, LS_WHY_DATA_BEHIND, LS_LOGGER_INFO,
                       "The position of the database is older than the write-set log: this node "
                       "needs an SST, unless another node's log reaches back to it");
    } else if (p->seqno <= f->last.seqno && !is_unproven(ev)) {
        plan->action = LS_START_CONTINUE;
    } else if (is_ahead_by_lag(ev)) {
        keep_ahead(ev, plan);
    } else {
        (void)snprintf(why, sizeof(why),
                       "the database is at seqno %lld, the write-set log only reaches to %lld",
                       (long long)p->seqno, (long long)f->last.seqno);
        drop_log(ev, plan, LS_WHY_DATA_AHEAD, why);
    }
}

/* ---- a database that has run under another provider ---- */

/* The server is also shown views that stand in for one: with the number of the view before, or with
 * further members (rule 28). Another provider has member ids of its own. */
bool ls_start_view_fits(const struct ls_lineage *stored, const struct ls_config *config,
                        bool beyond_log)
{
    struct ls_lineage own = {};
    bool shared = false;

    for (uint32_t i = 0; i < config->count; i++) {
        (void)ls_lineage_add_member(&own, &config->members[i].id);
        for (uint32_t k = 0; k < stored->count; k++) {
            shared = shared || stored->members[k] == own.members[i];
        }
    }
    return shared &&
           (beyond_log || config->view == stored->view || config->view == stored->view + 1);
}

static bool may_be_foreign(const struct ls_start_evidence *ev)
{
    return ev->data.saved == LS_SAVED_OTHER && has_position(ev) && !ev->data.interrupted_ddl &&
           ev->files.last.index > 0 && ls_uuid_equal(&ev->position.uuid, &ev->files.group) &&
           ev->position.seqno >= ev->files.base_seqno;
}

/* The other provider has assigned seqnos that the log has too, so the log does not continue this
 * database, whichever is ahead. */
static void check_foreign(const struct ls_start_evidence *ev, struct ls_start_plan *plan, bool fit)
{
    const struct ls_start_files *f = &ev->files;
    const struct ls_lineage *view = &ev->data.view;
    const struct ls_gtid last = {f->group, f->last_commit};
    bool first = view->view <= 1; /* of that provider's cluster */
    bool applied = f->last_commit < 0 || (first && f->last_commit < view->view_seqno) ||
                   (f->left && f->last_commit <= ev->position.seqno);
    char why[WHY_SIZE];

    (void)snprintf(why, sizeof(why),
                   "the database has run under another provider (its view at seqno %lld is not in "
                   "the write-set log), and may lack the log's commits up to seqno %lld",
                   (long long)view->view_seqno, (long long)f->last_commit);
    if (applied || (ev->position.seqno > f->last.seqno && view->view_seqno < ev->position.seqno)) {
        drop_log(ev, plan, LS_WHY_OTHER_PROVIDER, "the database has run under another provider");
    } else if (start_loss_is_permitted(ev, &last.uuid, last.seqno)) {
        start_loss_permit(ev, plan, LS_START_NEW_LOG, why);
    } else if (first && view->view_seqno == ev->position.seqno && fit && !ev->bootstrap) {
        start_plan_set(plan, LS_START_SST, LS_WHY_OTHER_PROVIDER, LS_LOGGER_INFO,
                       "This node keeps its vote and needs an SST: %s", why);
        plan->position = no_position;
    } else {
        start_loss_refuse(ev, plan, "Not starting", why,
                          "start the other nodes, remove grastate.dat here and join them, which "
                          "replaces this database",
                          &last);
    }
}

/* ---- a bootstrap ---- */

/* A cluster bootstrapped from an interrupted SST would copy that over the other nodes' data, so
 * safe_to_bootstrap does not count against the scripts' mark. */
static bool is_unsafe(const struct ls_start_evidence *ev, struct ls_start_plan *plan)
{
    enum ls_start_reason reason = LS_WHY_NO_POSITION;
    const char *why =
        "grastate.dat has no position (an SST or DDL was interrupted, or the node was "
        "inconsistent), so its data may be incomplete. Bootstrap a node that has one, and start "
        "this one normally. If there is none, run 'lockstepctl recover --force', which sets "
        "safe_to_bootstrap";

    if (!has_position(ev) && ev->data.interrupted_sst) {
        reason = LS_WHY_INTERRUPTED_SST;
        why = "an SST into its data directory was interrupted, so its data may be incomplete. "
              "Bootstrap a node that has a position, and start this one normally. If you know "
              "that its data is complete, remove the file sst_in_progress first";
    } else if (!ev->data.unsafe || start_is_saved_missing(ev)) {
        return false;
    } else if (has_position(ev) || ev->data.named) {
        reason = LS_WHY_UNSAFE;
        why = "it was not the last one to leave, so other nodes may have newer data. Start all "
              "nodes normally. If too many are lost for good, run 'lockstepctl recover', which "
              "compares the survivors and sets safe_to_bootstrap in grastate.dat";
    }
    start_plan_set(plan, LS_START_REFUSE, reason, LS_LOGGER_ERROR,
                   "It may not be safe to bootstrap the cluster from this node: %s", why);
    return true;
}

/* The log has commits that the database may lack, and does not continue the position that
 * grastate.dat vouches for. The storage engine's position is not trusted as a starting point, but
 * shows which commits the database has. */
static void guard_bootstrap(const struct ls_start_evidence *ev, struct ls_start_plan *plan)
{
    const struct ls_start_files *f = &ev->files;
    const struct ls_gtid *stored = &ev->data.stored;
    const struct ls_gtid last = {f->group, f->last_commit};
    const struct start_loss l = start_loss_measure(ev);
    const struct changes c = changes_of(ev);
    bool missing = start_is_saved_missing(ev);
    bool elsewhere = missing && (c.renamed || c.moved);
    bool continues = l.same && stored->seqno >= f->base_seqno;
    /* After a lost vote the database may be inconsistent, and must not continue that cluster. */
    bool doubtful = l.same && f->voted >= stored->seqno;
    /* The same cluster continues in a later epoch than the log's, which only that log knows. */
    bool same = has_position(ev) && ls_uuid_equal(&ev->position.uuid, &f->member_group) &&
                ls_start_check_files(f, NULL, 0) == LS_WHY_NOTHING;

    if (l.nothing) {
        plan->action = same ? LS_START_SST : LS_START_NEW_LOG;
    } else if (start_loss_is_permitted(ev, &last.uuid, last.seqno)) {
        start_loss_permit(ev, plan, same ? LS_START_SST : LS_START_NEW_LOG, l.text);
    } else if (elsewhere && start_is_snapshot(ev, &l)) {
        start_plan_set(plan, LS_START_NEW_LOG, LS_WHY_SNAPSHOT, LS_LOGGER_INFO,
                       "This data directory is a snapshot of another node, which was paused at "
                       "seqno %lld of cluster %s. Bootstrapping a new cluster from that state, "
                       "without the later commits in its write-set log (up to seqno %lld)",
                       (long long)f->paused_seqno, LS_UUID_STR(&f->group), (long long)last.seqno);
    } else if (elsewhere) {
        start_loss_refuse(ev, plan,
                          "Not bootstrapping from files that were last used under another node "
                          "name or address. For a separate cluster from a copy, discard the rest",
                          l.text,
                          "join that cluster if it is running and this node is to be part of it; "
                          "otherwise run 'lockstepctl recover --keep-commits'",
                          &last);
    } else if (doubtful && f->left && missing) {
        start_plan_set(plan, LS_START_NEW_LOG, LS_WHY_NO_SAVED_STATE, LS_LOGGER_INFO,
                       "Bootstrapping a new cluster without grastate.dat, although %s. This node "
                       "left that cluster after a vote, so its other nodes have them; here they "
                       "are lost",
                       l.text);
    } else if (continues && !doubtful && !f->left && missing && f->beside_database) {
        /* Elsewhere (gcache.dir) the log may have outlived a restore, which applying it would undo.
         * A node that left with write-sets unapplied may be inconsistent without a vote. */
        start_plan_set(plan, LS_START_READ_FILES, LS_WHY_NO_SAVED_STATE, LS_LOGGER_INFO,
                       "There is no grastate.dat, but %s: applying them, and keeping that cluster "
                       "state UUID. To bootstrap a new cluster without them, set "
                       "log.discard=%s:%lld",
                       l.text, LS_UUID_STR(&f->group), (long long)last.seqno);
        plan->position = *stored;
    } else {
        start_loss_refuse(
            ev, plan, "Not bootstrapping the cluster", l.text,
            continues ? "join that cluster if it is running; otherwise run 'lockstepctl recover "
                        "--keep-commits'"
            : stored->seqno < 0
                ? "join that cluster if it is running; otherwise run 'lockstepctl recover "
                  "--keep-commits', with a --start-command that gives the --wsrep_start_position "
                  "that mariadbd --wsrep-recover prints"
                : "bootstrap a node whose database has them, or that its log continues",
            &last);
    }
}

/* A bootstrap starts an epoch of its own, so it can continue a log that is not fit to vote with. */
static void bootstrap_unapplied(const struct ls_start_evidence *ev, struct ls_start_plan *plan,
                                enum ls_start_reason unfit, const char *why)
{
    const struct ls_start_files *f = &ev->files;

    if (!has_position(ev) || !ls_uuid_equal(&ev->position.uuid, &f->group) ||
        ev->position.seqno < f->base_seqno) {
        if (ev->data.stored_asked) {
            guard_bootstrap(ev, plan);
        } else {
            plan->action = LS_START_ASK_POSITION;
        }
    } else if (unfit != LS_WHY_NOTHING || !ls_uuid_equal(&f->member_group, &f->group)) {
        start_plan_set(plan, LS_START_NEW_MEMBER,
                       unfit != LS_WHY_NOTHING ? unfit : LS_WHY_IDENTITY_LOST, LS_LOGGER_INFO,
                       "This node takes a new member id: %s. The log still has the commits of "
                       "seqnos %lld to %lld, which the bootstrap applies",
                       unfit != LS_WHY_NOTHING ? why : "its identity names no cluster",
                       (long long)ev->position.seqno + 1, (long long)f->last_commit);
    } else {
        plan->action = LS_START_CONTINUE;
    }
}

/* The log has been filled from a cluster that may have other write-sets than this database. */
static void bootstrap_unproven(const struct ls_start_evidence *ev, struct ls_start_plan *plan)
{
    const struct ls_gtid last = {ev->files.group, ev->files.last.seqno};
    char why[WHY_SIZE];

    (void)snprintf(why, sizeof(why),
                   "the write-set log has received seqnos %lld to %lld since a power cut, and they "
                   "do not continue this database",
                   (long long)ev->files.ahead.last.seqno + 1, (long long)last.seqno);
    if (start_loss_is_permitted(ev, &last.uuid, last.seqno)) {
        start_loss_permit(ev, plan, LS_START_NEW_LOG, why);
    } else {
        start_loss_refuse(ev, plan, "Not bootstrapping the cluster", why,
                          "bootstrap another node, and start this one normally", &last);
    }
}

/* ---- the decision ---- */

static void choose_action(const struct ls_start_evidence *ev, struct ls_start_plan *plan)
{
    char why[WHY_SIZE] = "";
    enum ls_start_reason unfit = ls_start_check_files(&ev->files, why, sizeof(why));

    if (may_be_foreign(ev) && !ev->data.view_asked) {
        plan->action = LS_START_ASK_VIEW;
    } else if (may_be_foreign(ev) && ev->files.foreign_view) {
        check_foreign(ev, plan, unfit == LS_WHY_NOTHING);
    } else if (ev->bootstrap && is_unproven(ev) && ev->position.seqno <= ev->files.last.seqno) {
        bootstrap_unproven(ev, plan);
    } else if (ev->bootstrap && ls_start_has_unapplied(ev)) {
        bootstrap_unapplied(ev, plan, unfit, why);
    } else if (!has_position(ev) && (start_is_saved_missing(ev) || ev->bootstrap)) {
        /* That is how operators and test suites ask for a fresh start. */
        start_plan_set(plan, LS_START_NEW_LOG, LS_WHY_NO_SAVED_STATE, LS_LOGGER_INFO,
                       "There is no saved position: starting with a new write-set log and member "
                       "id");
        plan->set_aside =
            ls_start_has_unapplied(ev) || (!ev->bootstrap && start_newest_in_files(ev) >= 0);
    } else if (unfit != LS_WHY_NOTHING) {
        drop_log(ev, plan, unfit, why);
    } else {
        check_position(ev, plan);
    }
}

/* Beside the database an identity file shows that only grastate.dat was removed. On another disk it
 * says nothing of a database that was lost, nor does one that was never a member's. */
static bool is_empty(const struct ls_start_evidence *ev)
{
    const struct ls_start_files *f = &ev->files;
    bool never = f->identity == LS_FOUND_WHOLE && ls_uuid_is_zero(&f->member_group) &&
                 ls_uuid_is_zero(&f->member_epoch);

    return ev->data.saved == LS_SAVED_NEVER || never || f->identity == LS_FOUND_MISSING ||
           !f->beside_database;
}

/* Rule 35. Without a position, only the log of a member counts: its vote protects the commits in
 * it. An operator gives either up by removing grastate.dat, or by naming the last commit. */
static struct ls_uuid kept_history(const struct ls_start_evidence *ev,
                                   const struct ls_start_plan *plan, bool logless)
{
    const struct ls_start_files *f = &ev->files;
    struct ls_uuid kept = has_position(ev) ? ev->position.uuid : ev->data.history;

    if (ls_uuid_is_zero(&kept) && !logless && f->listed && start_newest_in_files(ev) >= 0) {
        kept = f->group;
    }
    bool logged = ls_uuid_equal(&kept, &f->group);
    int64_t newest =
        logged && f->last.seqno > plan->position.seqno ? f->last.seqno : plan->position.seqno;
    bool named = ls_uuid_equal(&ev->permit.uuid, &kept) && ev->permit.seqno == newest;

    return named || ls_start_is_given_up(ev) ? ls_uuid_zero : kept;
}

static void complete(const struct ls_start_evidence *ev, struct ls_start_plan *plan)
{
    const struct ls_start_files *f = &ev->files;
    bool logless = plan->action == LS_START_NEW_LOG || f->last.index == 0;

    plan->log_usable = plan->action == LS_START_CONTINUE || plan->action == LS_START_NEW_MEMBER;
    plan->offers_view = !plan->log_usable && !ev->data.interrupted_ddl && has_position(ev) &&
                        plan->position.seqno >= 0 &&
                        (logless || ev->position.seqno < f->base_seqno);
    if (plan->offers_view && !ev->data.view_asked) {
        *plan = (struct ls_start_plan){.action = LS_START_ASK_VIEW, .position = ev->position};
        return;
    }
    plan->keeps = kept_history(ev, plan, logless);
    plan->new_history = !plan->log_usable && plan->position.seqno < 0;
    plan->fresh = is_empty(ev) && !has_position(ev) && start_is_saved_missing(ev);
    plan->remembers = !logless && remembers(ev);
    plan->renews_id = logless && plan->action == LS_START_SST;
    plan->in_place = is_in_place(ev);
    if (logless || plan->action == LS_START_NEW_MEMBER || ev->confirmed ||
        (ev->moved_here && !changes_of(ev).renamed)) {
        return;
    }
    if (is_copy(ev)) {
        plan->in_place = false;
        start_plan_set(
            plan, LS_START_NEW_MEMBER, LS_WHY_COPY, LS_LOGGER_INFO,
            "This data directory was last used under another node %s, so it is taken for a copy. "
            "This node keeps the data and the write-set log, and %s",
            changes_of(ev).renamed ? "name" : "address",
            ev->bootstrap ? "takes a new member id"
                          : "joins as a new member the cluster that wsrep_cluster_address leads "
                            "to. If no such cluster runs, bootstrap the node that stopped last, "
                            "with galera_new_cluster");
    } else if (is_transplanted(ev) && !ev->moved_here) {
        /* With the member's id, a copy could vote a second time beside its original. */
        plan->transplanted = true;
        start_plan_set(plan, LS_START_NEW_MEMBER, LS_WHY_COPY, LS_LOGGER_INFO,
                       "This data directory was last used at another address and on another "
                       "machine, so it may be a copy. This node keeps the data and the write-set "
                       "log, and has no vote until it is in a primary component, as a new member");
    }
}

void ls_start_decide(const struct ls_start_evidence *ev, struct ls_start_plan *plan)
{
    const struct ls_gtid *stored = &ev->data.view.position;

    *plan = (struct ls_start_plan){.position = has_position(ev) ? ev->position : no_position};
    if (ev->bootstrap && is_unsafe(ev, plan)) {
        return;
    }
    if (ev->files.log == LS_FOUND_UNREAD) {
        plan->action = LS_START_READ_FILES;
        return;
    }
    /* grastate.dat may have been written by hand; the rows are with the storage engine. */
    if (has_position(ev) && ev->data.view_asked && stored->seqno >= 0 &&
        ls_uuid_equal(&stored->uuid, &ev->position.uuid) && stored->seqno != ev->position.seqno) {
        plan->action = LS_START_READ_FILES;
        plan->position = *stored;
        return;
    }
    choose_action(ev, plan);
    if (plan->action >= LS_START_CONTINUE && plan->action != LS_START_REFUSE) {
        complete(ev, plan);
    }
}
