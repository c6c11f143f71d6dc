/* See route.h. */
#include "plugin/ctl/archive/rebuild/route.h"

#include "gcomm/log/identity.h"
#include "plugin/ctl/archive/history/describe.h"
#include "plugin/ctl/archive/rebuild/ddl_outcomes.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"

#include <inttypes.h>

constexpr int SKEW_S = 60;
#define WITNESSES 1000

void ls_route_free(struct ls_route *route)
{
    json_decref(route->last);
    json_decref(route->next);
    *route = (struct ls_route){};
}

bool ls_goal_is_latest(const struct ls_restore_goal *goal)
{
    return goal->seqno == INT64_MAX && goal->time_s == INT64_MAX;
}

static bool is_before_goal(const struct ls_restore_goal *goal, const struct ls_backup *b)
{
    return b->record != NULL && b->exact_from <= goal->seqno && b->finished_s < goal->time_s &&
           (goal->backup == NULL || strcmp(goal->backup, b->name) == 0);
}

static enum ls_rc check_transaction(const struct ls_restore_goal *goal, const struct ls_backup *b,
                                    struct ls_history *h, struct ls_ddl_outcomes *endings,
                                    struct ls_error *err)
{
    const struct ls_transaction *t = &h->transaction;

    if (ls_rulings_skip(goal->rulings, t)) {
        return LS_OK;
    }
    if (t->begun != 0 && t->begun <= b->pos.seqno) {
        return ls_error_set(
            err, LS_E_PROTO,
            "backup %s was taken during the 'lockstepctl alter' that ends at seqno %" PRId64
            ", and may or may not have its change. Name an older one with --backup",
            b->name, t->seqno);
    }
    LS_TRY(ls_changes_check_replayable(t, err));
    LS_TRY(ls_ddl_outcomes_take(endings, goal->rulings, t, err));
    LS_TRY(ls_changes_check_whole(h, err));
    if (t->has_statement && goal->on_statement != NULL) {
        LS_TRY(ls_changes_each(h, goal->on_statement, goal->ctx, err));
    }
    return ls_variables_check(h, goal->rulings, NULL, err);
}

/* Reads the first transaction after this seqno, if the log has one. */
static bool read_next(struct ls_history *h, int64_t after)
{
    struct ls_error ignored;

    return ls_history_seek(h, after, &ignored) == LS_OK && ls_history_next(h, &ignored) == LS_OK;
}

static json_t *describe_next(struct ls_history *h, int64_t after)
{
    struct ls_error ignored;
    json_t *out = NULL;
    bool matches;

    h->upto = INT64_MAX;
    if (read_next(h, after)) {
        (void)ls_describe_transaction(h, &(struct ls_ctl_list){}, &out, &matches, &ignored);
    }
    return out;
}

/* Whether the first transaction after this seqno may be from before the goal in spite of its time:
 * that is in the future, or many later ones are dated well before it. A few of those prove nothing,
 * since a long statement is dated by its beginning. */
static bool is_misdated(const struct ls_restore_goal *goal, struct ls_history *h, int64_t after)
{
    const struct ls_transaction *t = &h->transaction;
    int64_t now_s = ls_moment_now();
    int read = 0, earlier = 0;
    struct ls_error ignored;
    bool lacks = false;

    if (goal->time_s == INT64_MAX || !read_next(h, after)) {
        return false;
    }
    int64_t limit_s = t->time_s - SKEW_S;
    if (goal->time_s <= now_s && now_s < limit_s) {
        return true;
    }
    for (; read < WITNESSES && ls_history_next(h, &ignored) == LS_OK; read++) {
        earlier += t->time_s < limit_s;
        lacks |= t->time_s < limit_s && t->time_s < goal->time_s;
    }
    return lacks && earlier >= 2 && earlier * 4 >= read;
}

static enum ls_rc check_end(const struct ls_restore_goal *goal, const struct ls_route *route,
                            const struct ls_history *h, int64_t reported, struct ls_error *err)
{
    if (goal->mirror != NULL && goal->mirror->shortfall.code != LS_OK) {
        *err = goal->mirror->shortfall;
        return err->code;
    }
    LS_TRY(ls_timeline_check_end(h, reported, err));
    if (!ls_goal_is_latest(goal)) {
        return ls_error_set(err, LS_E_NOTFOUND,
                            "timeline %d ends at seqno %" PRId64
                            ", before that point. Check that an archiver is running. A restore "
                            "with --to latest gives all that the timeline has",
                            route->timeline, ls_log_reader_pos(h->reader).seqno - (h->open != 0));
    }
    return LS_OK;
}

static enum ls_rc check_exact(const struct ls_route *route, struct ls_error *err)
{
    const struct ls_backup *b = route->backup;

    if (route->seqno >= b->exact_from) {
        return LS_OK;
    }
    return ls_error_set(
        err, LS_E_PROTO,
        "backup %s may or may not have the CREATE TABLE ... SELECT at seqno %" PRId64
        ", and needs the log up to there. Run 'lockstepctl archive', or name an "
        "older one with --backup",
        b->name, b->exact_from);
}

/* Sets route->settings after a walk from `start`. One that has not moved has read no entry. */
static void note_settings(struct ls_history *h, int64_t start, struct ls_route *route)
{
    struct ls_error ignored;

    if (route->seqno > start || ls_history_read_config(h, start, &ignored) == LS_OK) {
        route->settings = ls_cluster_settings_of(&h->config);
    }
    if (route->settings.transparent == LS_SWITCH_UNKNOWN &&
        route->seqno == route->backup->pos.seqno) {
        route->settings = ls_cluster_settings_recorded(route->backup->record);
    }
}

/* From route->mark on. LS_E_NOTFOUND: the timeline ends before the goal. */
static enum ls_rc walk(const struct ls_restore_goal *goal, struct ls_history *h, int64_t reported,
                       struct ls_route *route, struct ls_error *err)
{
    const struct ls_transaction *t = &h->transaction;
    int64_t start = route->mark.seqno, last = 0;
    LS_AUTO_BY(ls_ddl_outcomes_free) struct ls_ddl_outcomes endings = {};
    enum ls_rc rc = ls_history_seek(h, start, err);

    h->upto = goal->seqno;
    while (rc == LS_OK && (rc = ls_history_next(h, err)) == LS_OK && t->time_s < goal->time_s) {
        rc = check_transaction(goal, route->backup, h, &endings, err);
        route->count++;
        route->mark = ls_log_reader_pos(h->reader);
        last = t->seqno;
        ls_ctl_progress(last - start, goal->seqno != INT64_MAX ? goal->seqno - start : 0, "seqnos",
                        "Checking the log");
    }
    ls_ctl_progress_end();
    route->seqno = rc == LS_OK ? t->seqno - 1 : h->seqno;
    route->end = ls_log_reader_pos(h->reader).seqno == goal->seqno ? ls_log_reader_pos(h->reader)
                                                                   : route->mark;
    if (rc == LS_E_NOTFOUND) {
        route->open = ls_goal_is_latest(goal) ? h->open : 0;
        rc = h->seqno >= goal->seqno ? LS_OK : check_end(goal, route, h, reported, err);
    }
    LS_TRY(rc);
    note_settings(h, start, route);
    /* How DDL has ended may be told long after it. */
    if (endings.count > 0 && ls_mirror_is_narrow(goal->mirror)) {
        return ls_error_set(err, LS_E_BUSY, "%s", goal->mirror->shortfall.text);
    }
    LS_TRY(ls_ddl_outcomes_check(&endings, h, err));
    route->last = last > 0 ? describe_next(h, last - 1) : NULL;
    route->next = ls_goal_is_latest(goal) ? NULL : describe_next(h, route->seqno);
    route->misdated = route->next != NULL && is_misdated(goal, h, route->seqno);
    return LS_OK;
}

enum ls_rc ls_route_open(const struct ls_restore_goal *goal, int timeline,
                         const struct ls_backup *b, struct ls_history *h, struct ls_error *err)
{
    struct ls_mirror_wish wish = {.backup = b, .last_seqno = goal->seqno, .until_s = goal->time_s};
    LS_AUTO char *dir = ls_timeline_dir(goal->store, timeline);

    *h = (struct ls_history){};
    LS_TRY(goal->mirror != NULL ? ls_mirror_fetch(goal->mirror, timeline, &wish, err) : LS_OK);
    LS_TRY(ls_history_open(h, dir, goal->key_file, err) == LS_OK ? LS_OK : err->code);
    h->files.supply = goal->mirror != NULL ? ls_mirror_supply : NULL;
    h->files.supply_ctx = goal->mirror;
    return LS_OK;
}

/* The backup's own time is by one clock. If that was behind, the commits around the backup's
 * position are later. */
static bool has_later_commits(const struct ls_restore_goal *goal, const struct ls_backup *b,
                              struct ls_history *h)
{
    const struct ls_transaction *t = &h->transaction;
    struct ls_error ignored;
    bool later = false;

    if (goal->time_s == INT64_MAX || ls_history_seek(h, b->pos.seqno, &ignored) != LS_OK ||
        (ls_history_next(h, &ignored) == LS_OK && t->time_s < goal->time_s)) {
        return false;
    }
    size_t part = ls_log_files_find_seqno(&h->files, b->pos.seqno - 1) + 1;
    h->upto = b->pos.seqno;
    for (bool found = false; !found && part-- > 0;) {
        enum ls_rc rc = ls_history_seek(h, h->files.parts[part].seqno, &ignored);

        while (rc == LS_OK && (rc = ls_history_next(h, &ignored)) == LS_OK) {
            found = true;
            later = t->time_s >= goal->time_s;
        }
    }
    h->upto = INT64_MAX;
    return later;
}

/* Sets route->backup to the newest backup before the goal that the timeline continues. */
static enum ls_rc choose_backup(const struct ls_restore_goal *goal,
                                const struct ls_backups *backups, struct ls_route *route,
                                struct ls_history *h, struct ls_error *err)
{
    enum ls_rc rc =
        goal->mirror == NULL ? ls_route_open(goal, route->timeline, NULL, h, err) : LS_OK;

    for (size_t i = backups->count; rc == LS_OK && route->backup == NULL && i-- > 0;) {
        const struct ls_backup *b = &backups->items[i];
        enum ls_relation relation = LS_RELATION_DIFFERS;

        if (is_before_goal(goal, b) && goal->mirror != NULL) {
            ls_history_close(h);
            rc = ls_route_open(goal, route->timeline, b, h, err);
        }
        if (is_before_goal(goal, b) && rc == LS_OK) {
            rc = ls_timeline_relate(&h->files, &b->pos, &relation, err);
        }
        rc = rc == LS_E_NOTFOUND ? LS_OK : rc;
        route->backup =
            relation == LS_RELATION_CONTAINS && !has_later_commits(goal, b, h) ? b : NULL;
    }
    if (rc == LS_OK && route->backup == NULL) {
        rc = ls_error_set(err, LS_E_NOTFOUND,
                          "timeline %d continues no backup from before that point: there is a gap "
                          "or fork in between",
                          route->timeline);
    }
    return rc;
}

static enum ls_rc try_timeline(const struct ls_restore_goal *goal, const struct ls_backups *backups,
                               struct ls_route *route, struct ls_error *err)
{
    int timeline = route->timeline;
    enum ls_rc rc;

    do {
        LS_AUTO_BY(ls_history_close) struct ls_history h = {};

        ls_route_free(route);
        route->timeline = timeline;
        rc = choose_backup(goal, backups, route, &h, err);
        if (rc == LS_OK) {
            route->mark = route->backup->pos;
            rc = walk(goal, &h, ls_timeline_reported_end(goal->store, timeline), route, err);
        }
    } while (rc == LS_E_BUSY && ls_mirror_widen(goal->mirror));
    return rc;
}

/* ---- whose history ---- */

static bool is_on_node(const struct ls_restore_goal *goal)
{
    return goal->ancestry != NULL && goal->ancestry->has_log;
}

static bool is_of_cluster(const struct ls_backup *b, const char *cluster)
{
    return cluster[0] == '\0' || ls_ctl_json_is(b->record, "cluster_uuid", cluster);
}

/* Without a node's log, only the archive can show that a seqno was used again: by a later backup
 * that the route has passed over or that is of another cluster, or by its archiver's report. */
static bool is_reused(const struct ls_restore_goal *goal, const struct ls_backups *backups,
                      const struct ls_route *route)
{
    const char *cluster = ls_ctl_json_get(route->backup->record, "cluster_uuid");
    json_auto_t *state = ls_store_archiver_state(goal->store);
    bool reused = strstr(ls_ctl_json_get(state, "problem"), "there is a fork") != NULL &&
                  goal->seqno > route->backup->pos.seqno;

    for (const struct ls_backup *b = route->backup + 1; b < backups->items + backups->count; b++) {
        reused |= b->record != NULL && (!is_of_cluster(b, cluster) ||
                                        (goal->backup == NULL && b->exact_from <= goal->seqno));
    }
    return reused;
}

static enum ls_rc find_kinship(const struct ls_restore_goal *goal, const struct ls_route *route,
                               enum ls_kinship *out, struct ls_error *err)
{
    struct ls_timelines archive = {goal->store, goal->key_file,
                                   goal->mirror != NULL ? goal->mirror->bucket : NULL,
                                   ls_timeline_newest(goal->store), goal->mirror};

    *out = goal->ancestry == NULL || is_of_cluster(route->backup, goal->ancestry->cluster)
               ? LS_KIN_OWN
               : LS_KIN_OTHER;
    return *out == LS_KIN_OWN && is_on_node(goal)
               ? ls_ancestry_relate(goal->ancestry, &archive, route->timeline, &route->end, out,
                                    err)
               : LS_OK;
}

/* LS_E_EXISTS: the route is not known to be part of the history that the goal asks for. */
static enum ls_rc check_history(const struct ls_restore_goal *goal,
                                const struct ls_backups *backups, const struct ls_route *route,
                                struct ls_error *err)
{
    enum ls_kinship kinship;
    enum ls_rc rc = find_kinship(goal, route, &kinship, err);

    if (rc != LS_OK || goal->ancestry == NULL ||
        (kinship == LS_KIN_OWN &&
         (is_on_node(goal) || goal->seqno == INT64_MAX || !is_reused(goal, backups, route)))) {
        return rc;
    }
    const char *why =
        kinship == LS_KIN_OWN ? "a later history may have used its seqnos again"
        : !is_of_cluster(route->backup, goal->ancestry->cluster)
            ? "it is of another cluster than this node"
        : kinship == LS_KIN_OTHER
            ? "it has commits that this node's history lacks, as after a forced bootstrap"
            : "no log leads from there to this node's, so it may be of a discarded history";
    return ls_error_set(err, LS_E_EXISTS,
                        "backup %s leads to that point, but %s. To restore it all the same, add "
                        "--timeline %d%s",
                        route->backup->name, why, route->timeline,
                        is_on_node(goal) ? ". This node's own history is archived from its next "
                                           "backup on"
                                         : "");
}

/* ---- the choice ---- */

static bool is_same_point(const struct ls_route *a, const struct ls_route *b)
{
    return a->seqno == b->seqno &&
           (a->count > 0 && b->count > 0 ? ls_hash128_equal(a->mark.chain, b->mark.chain)
                                         : a->backup == b->backup);
}

static char *describe_end(const struct ls_route *route)
{
    return route->last == NULL
               ? ls_ctl_format("backup %s", route->backup->name)
               : ls_ctl_format("a commit of %s on %s", ls_ctl_json_get(route->last, "time"),
                               ls_ctl_json_get(route->last, "node"));
}

static enum ls_rc report_fork(const struct ls_route *older, const struct ls_route *newer,
                              struct ls_error *err)
{
    LS_AUTO char *old_end = describe_end(older), *new_end = describe_end(newer);

    return ls_error_set(err, LS_E_INVAL,
                        "the cluster's history has forked, and timelines %d and %d both have that "
                        "point. For the history that the cluster went on with, add --timeline %d: "
                        "the restore ends with %s. For the one that it left behind, add --timeline "
                        "%d: it ends with %s. --dry-run shows those transactions",
                        older->timeline, newer->timeline, newer->timeline, new_end, older->timeline,
                        old_end);
}

/* A seqno can be in several timelines, and so can a time if clocks differ. LS_E_EXISTS: only
 * another history has the point. */
static enum ls_rc try_timelines(const struct ls_restore_goal *goal,
                                const struct ls_backups *backups, struct ls_route *out,
                                struct ls_error *err)
{
    int newest = goal->timeline != 0 ? goal->timeline : ls_timeline_newest(goal->store);
    int oldest = goal->timeline != 0 ? newest : 1;
    LS_AUTO_BUF struct ls_ctl_buf reasons = {};
    struct ls_error other = {};
    enum ls_rc rc = LS_OK;

    for (int timeline = newest; rc == LS_OK && timeline >= oldest && timeline > 0; timeline--) {
        struct ls_route route = {.timeline = timeline};

        rc = try_timeline(goal, backups, &route, err);
        if (rc == LS_OK && out->backup == NULL &&
            (rc = check_history(goal, backups, &route, err)) == LS_OK) {
            *out = route;
            oldest = ls_goal_is_latest(goal) || is_on_node(goal) ? timeline : oldest;
            continue;
        }
        if (rc == LS_OK && !is_same_point(&route, out)) {
            rc = report_fork(&route, out, err);
        } else if (rc == LS_E_EXISTS) {
            other = other.code != LS_OK ? other : *err;
            rc = LS_OK;
        } else if (rc == LS_E_NOTFOUND) {
            ls_ctl_buf_add(&reasons, "%s%s", reasons.size > 0 ? "; " : "", err->text);
            out->seqno = timeline == newest ? route.seqno : out->seqno;
            rc = LS_OK;
        } else if (rc != LS_OK && rc != LS_E_INTERRUPTED && out->backup != NULL) {
            rc =
                ls_error_wrap(err, rc,
                              "add --timeline %d, which has that point. Whether timeline %d has it "
                              "too is unknown",
                              out->timeline, timeline);
        }
        ls_route_free(&route);
    }
    if (rc == LS_OK && out->backup == NULL) {
        rc = other.code != LS_OK
                 ? ls_error_set(err, other.code, "%s", other.text)
                 : ls_error_set(err, LS_E_NOTFOUND, "%s",
                                reasons.size > 0 ? reasons.text : "no log has been archived");
    }
    return rc;
}

/* The newest before the goal that may be of the history; else the newest of any. */
static const struct ls_backup *find_newest(const struct ls_restore_goal *goal,
                                           const struct ls_backups *backups)
{
    const struct ls_backup *any = NULL;
    struct ls_error ignored;

    for (size_t i = backups->count; i-- > 0;) {
        const struct ls_backup *b = &backups->items[i];
        enum ls_relation relation = LS_RELATION_CONTAINS;

        if (!is_before_goal(goal, b)) {
            continue;
        }
        if (is_on_node(goal)) {
            (void)ls_timeline_relate(&goal->ancestry->files, &b->pos, &relation, &ignored);
        }
        if (goal->ancestry == NULL ||
            (is_of_cluster(b, goal->ancestry->cluster) && relation != LS_RELATION_DIFFERS)) {
            return b;
        }
        any = any != NULL ? any : b;
    }
    return any;
}

/* Whether the newest backup is a better route than the result of the timelines. It can be ahead of
 * the archived log, or the first of a history. */
static bool needs_no_log(const struct ls_restore_goal *goal, const struct ls_backup *newest,
                         enum ls_rc rc, const struct ls_route *found)
{
    if (rc != LS_OK && rc != LS_E_NOTFOUND && rc != LS_E_EXISTS) {
        return false;
    }
    if (!ls_goal_is_latest(goal) || goal->timeline != 0) {
        return rc != LS_OK && newest->pos.seqno == goal->seqno;
    }
    return rc == LS_OK
               ? found->backup < newest
               : rc == LS_E_EXISTS ||
                     ls_timeline_reported_end(goal->store, ls_timeline_newest(goal->store)) <=
                         newest->pos.seqno;
}

enum ls_rc ls_route_find(const struct ls_restore_goal *goal, const struct ls_backups *backups,
                         struct ls_route *out, struct ls_error *err)
{
    const struct ls_backup *newest = find_newest(goal, backups);

    *out = (struct ls_route){};
    if (newest == NULL) {
        return ls_error_set(err, LS_E_NOTFOUND, "there is no %sbackup from before that point",
                            goal->backup != NULL ? "such " : "");
    }
    if (ls_goal_is_latest(goal) && goal->timeline == 0 &&
        ls_timeline_check_newest(goal->store, err) != LS_OK) {
        return ls_error_wrap(err, err->code, "only --before %" PRId64 " or earlier can be restored",
                             newest->pos.seqno + 1);
    }
    enum ls_rc rc = try_timelines(goal, backups, out, err);
    if (needs_no_log(goal, newest, rc, out)) {
        struct ls_route bare = {.backup = newest,
                                .seqno = newest->pos.seqno,
                                .mark = newest->pos,
                                .end = newest->pos,
                                .settings = ls_cluster_settings_recorded(newest->record)};
        struct ls_error why;

        if (check_history(goal, backups, &bare, &why) == LS_OK) {
            ls_route_free(out);
            *out = bare;
            rc = LS_OK;
        } else if (rc == LS_E_NOTFOUND) {
            rc = ls_error_set(err, why.code, "%s", why.text);
        }
    }
    out->archived = out->seqno;
    return rc != LS_OK ? rc : check_exact(out, err);
}

/* The log begins after the route's end. */
static enum ls_rc check_gap(const struct ls_route *route, struct ls_history *h,
                            struct ls_error *err)
{
    struct ls_log_pos end;

    if (ls_history_seek(h, h->files.parts[h->files.count - 1].seqno, err) != LS_OK ||
        strcmp(LS_UUID_STR(&h->config.group),
               ls_ctl_json_get(route->backup->record, "cluster_uuid")) != 0 ||
        ls_timeline_end(&h->files, &end, err) != LS_OK || end.seqno <= route->seqno) {
        return LS_E_NOTFOUND;
    }
    return ls_error_set(err, LS_E_CLOSED,
                        "it goes up to seqno %" PRId64 ", but begins only after %" PRId64,
                        end.seqno, h->files.parts[0].seqno);
}

/* A machine that restores need not have a log, and the log that it has may be of another history.
 */
enum ls_rc ls_route_extend(const struct ls_restore_goal *goal, const char *log_dir,
                           const char *key_file, struct ls_route *route, struct ls_error *err)
{
    struct ls_route rest = {.backup = route->backup, .mark = route->mark};
    struct ls_restore_goal local = *goal;
    enum ls_relation relation = LS_RELATION_DIFFERS;
    LS_AUTO_BY(ls_history_close) struct ls_history h = {};

    if (!ls_identity_is_in(log_dir)) {
        return LS_E_NOTFOUND;
    }
    local.mirror = NULL;
    LS_TRY(ls_history_open(&h, log_dir, key_file, err) == LS_OK ? LS_OK : err->code);
    LS_TRY(ls_timeline_relate(&h.files, &route->mark, &relation, err));
    enum ls_rc rc = relation == LS_RELATION_CONTAINS       ? walk(&local, &h, 0, &rest, err)
                    : relation == LS_RELATION_BEGINS_AFTER ? check_gap(route, &h, err)
                                                           : LS_E_NOTFOUND;
    if (rc != LS_OK || (rest.seqno <= route->seqno && rest.count == 0)) {
        /* The log may go on with just one statement, whose outcome it does not show yet. */
        route->open = rc == LS_OK && rest.open != 0 ? rest.open : route->open;
        ls_route_free(&rest);
        return rc != LS_OK ? rc : LS_E_NOTFOUND;
    }
    rest.timeline = route->timeline;
    /* The views at the archive's end may be of a fork, whose seqnos this log has used again. */
    rest.archived = rest.seqno > route->seqno ? route->archived : route->mark.seqno;
    rest.log_from = route->mark.seqno;
    rest.count += route->count;
    rest.last = rest.last != NULL ? rest.last : json_incref(route->last);
    ls_route_free(route);
    *route = rest;
    return LS_OK;
}
