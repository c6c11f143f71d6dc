/* See route.h. */
#include "plugin/ctl/backup/route.h"

#include "plugin/ctl/backup/timelines.h"
#include "plugin/ctl/backup/variables.h"
#include "plugin/ctl/frame/output.h"
#include "plugin/ctl/history/describe.h"
#include "plugin/ctl/history/moment.h"

#include <inttypes.h>
#include <stdlib.h>

void ls_route_free(struct ls_route *route)
{
    json_decref(route->last);
    json_decref(route->next);
    *route = (struct ls_route){0};
}

static bool is_latest(const struct ls_restore_goal *goal)
{
    return goal->seqno == INT64_MAX && goal->time_s == INT64_MAX;
}

static bool is_before_goal(const struct ls_restore_goal *goal, const struct ls_backup *b)
{
    return b->record != NULL && b->exact_from <= goal->seqno && b->finished_s < goal->time_s &&
           (goal->backup == NULL || strcmp(goal->backup, b->name) == 0);
}

static enum ls_rc check_change(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    const struct ls_transaction *t = ctx;
    struct ls_ctl_buf sql = {0};
    bool known = c->map != NULL || c->text != NULL || c->event.type == LS_EVENT_TABLE_MAP ||
                 ls_variables_add(&sql, &c->event);

    ls_ctl_buf_free(&sql);
    if (!known) {
        return ls_error_set(err, LS_E_PROTO,
                            "seqno %" PRId64 " has an event of type %u, which cannot be replayed",
                            t->seqno, c->event.type);
    }
    return LS_OK;
}

static enum ls_rc check_transaction(const struct ls_restore_goal *goal, const struct ls_backup *b,
                                    struct ls_history *h, struct ls_endings *endings,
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
    enum ls_rc rc = ls_changes_check_replayable(t, err);
    rc = rc != LS_OK ? rc : ls_endings_take(endings, goal->rulings, t, err);
    return rc != LS_OK ? rc : ls_changes_each(h, check_change, &h->transaction, err);
}

static enum ls_rc describe(struct ls_history *h, json_t **out, struct ls_error *err)
{
    bool matches;

    *out = ls_describe_transaction(h, &(struct ls_ctl_list){0}, &matches, err);
    return *out != NULL ? LS_OK : err->code;
}

/* Describes the first transaction after this seqno, if the log has one. */
static json_t *describe_next(struct ls_history *h, int64_t after)
{
    struct ls_error ignored;
    json_t *out = NULL;

    h->upto = INT64_MAX;
    if (ls_history_seek(h, after, &ignored) == LS_OK && ls_history_next(h, &ignored) == LS_OK) {
        describe(h, &out, &ignored);
    }
    return out;
}

static enum ls_rc check_end(const struct ls_restore_goal *goal, const struct ls_route *route,
                            const struct ls_history *h, int64_t reported, struct ls_error *err)
{
    if (ls_timeline_check_end(h, reported, err) != LS_OK) {
        return err->code;
    }
    if (!is_latest(goal)) {
        return ls_error_set(err, LS_E_NOTFOUND,
                            "timeline %d ends at seqno %" PRId64
                            ", before that point. Use --to latest for all that it has",
                            route->timeline, ls_log_reader_pos(h->reader).seqno - (h->open != 0));
    }
    if (h->open != 0) {
        ls_ctl_warn("The archive ends before the outcome of seqno %" PRId64
                    ", so the restore ends before that seqno",
                    h->open);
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

/* LS_E_NOTFOUND: the timeline ends before the goal. */
static enum ls_rc walk(const struct ls_restore_goal *goal, struct ls_history *h,
                       struct ls_route *route, struct ls_error *err)
{
    const struct ls_transaction *t = &h->transaction;
    int64_t start = route->backup->pos.seqno, last = 0;
    int64_t reported = ls_timeline_reported_end(goal->store, route->timeline);
    struct ls_endings endings = {0};
    enum ls_rc rc = ls_history_seek(h, start, err);

    h->upto = goal->seqno;
    route->mark = route->backup->pos.chain;
    while (rc == LS_OK && (rc = ls_history_next(h, err)) == LS_OK && t->time_s < goal->time_s) {
        rc = check_transaction(goal, route->backup, h, &endings, err);
        route->count++;
        route->mark = ls_log_reader_pos(h->reader).chain;
        last = t->seqno;
        ls_ctl_progress(last - start, goal->seqno != INT64_MAX ? goal->seqno - start : 0, "seqnos",
                        "Checking the log");
    }
    ls_ctl_progress_end();
    route->seqno = rc == LS_OK ? t->seqno - 1 : h->seqno;
    if (rc == LS_E_NOTFOUND) {
        rc = h->seqno >= goal->seqno ? LS_OK : check_end(goal, route, h, reported, err);
    }
    rc = rc != LS_OK ? rc : ls_endings_check(&endings, h, err);
    ls_endings_free(&endings);
    if (rc == LS_OK) {
        route->last = last > 0 ? describe_next(h, last - 1) : NULL;
        route->next = is_latest(goal) ? NULL : describe_next(h, route->seqno);
    }
    return rc;
}

/* With the newest backup before the goal that the timeline continues. */
static enum ls_rc try_timeline(const struct ls_restore_goal *goal, const struct ls_backups *backups,
                               struct ls_route *route, struct ls_error *err)
{
    char *dir = ls_timeline_dir(goal->store, route->timeline);
    struct ls_history h;
    enum ls_rc rc = ls_history_open(&h, dir, goal->key_file, err);

    rc = rc != LS_OK ? err->code : rc;
    for (size_t i = backups->count; rc == LS_OK && route->backup == NULL && i-- > 0;) {
        enum ls_relation relation = LS_RELATION_DIFFERS;

        if (is_before_goal(goal, &backups->items[i])) {
            rc = ls_timeline_relate(&h.files, &backups->items[i].pos, &relation, err);
        }
        route->backup = relation == LS_RELATION_CONTAINS ? &backups->items[i] : NULL;
    }
    if (rc == LS_OK && route->backup == NULL) {
        rc = ls_error_set(err, LS_E_NOTFOUND,
                          "timeline %d continues no backup from before that point: there is a gap "
                          "or fork in between",
                          route->timeline);
    }
    rc = rc != LS_OK ? rc : walk(goal, &h, route, err);
    ls_history_close(&h);
    free(dir);
    return rc;
}

/* A seqno can be in several timelines, and so can a time if clocks differ. */
static enum ls_rc try_timelines(const struct ls_restore_goal *goal,
                                const struct ls_backups *backups, struct ls_route *out,
                                struct ls_error *err)
{
    int newest = goal->timeline != 0 ? goal->timeline : ls_timeline_newest(goal->store);
    int oldest = goal->timeline != 0 ? newest : 1;
    struct ls_ctl_buf reasons = {0};
    enum ls_rc rc = LS_OK;

    for (int timeline = newest; rc == LS_OK && timeline >= oldest && timeline > 0; timeline--) {
        struct ls_route route = {.timeline = timeline};

        rc = try_timeline(goal, backups, &route, err);
        if (rc == LS_OK && out->backup == NULL) {
            *out = route;
            oldest = is_latest(goal) ? timeline : oldest;
            continue;
        }
        if (rc == LS_OK &&
            (route.seqno != out->seqno ||
             (route.count > 0 && out->count > 0 ? !ls_hash128_equal(route.mark, out->mark)
                                                : route.backup != out->backup))) {
            rc = ls_error_set(err, LS_E_INVAL,
                              "the cluster's history has forked, and timelines %d and %d both have "
                              "that point. Choose one with --timeline",
                              timeline, out->timeline);
        } else if (rc == LS_E_NOTFOUND) {
            ls_ctl_buf_add(&reasons, "%s%s", reasons.size > 0 ? "; " : "", err->text);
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
        rc = ls_error_set(err, LS_E_NOTFOUND, "%s",
                          reasons.size > 0 ? reasons.text : "no log has been archived");
    }
    ls_ctl_buf_free(&reasons);
    return rc;
}

enum ls_rc ls_route_find(const struct ls_restore_goal *goal, const struct ls_backups *backups,
                         struct ls_route *out, struct ls_error *err)
{
    const struct ls_backup *newest = NULL;

    *out = (struct ls_route){0};
    for (size_t i = 0; i < backups->count; i++) {
        newest = is_before_goal(goal, &backups->items[i]) ? &backups->items[i] : newest;
    }
    if (newest == NULL) {
        return ls_error_set(err, LS_E_NOTFOUND, "there is no %sbackup from before that point",
                            goal->backup != NULL ? "such " : "");
    }
    if (is_latest(goal) && goal->timeline == 0 &&
        ls_timeline_check_newest(goal->store, err) != LS_OK) {
        return ls_error_wrap(err, err->code, "only --before %" PRId64 " or earlier can be restored",
                             newest->pos.seqno + 1);
    }
    enum ls_rc rc = try_timelines(goal, backups, out, err);
    /* A backup can be ahead of the archived log. */
    bool is_ahead =
        rc == LS_OK ? out->backup != newest
                    : rc == LS_E_NOTFOUND &&
                          ls_timeline_reported_end(goal->store, ls_timeline_newest(goal->store)) <=
                              newest->pos.seqno;
    if ((rc == LS_E_NOTFOUND && newest->pos.seqno == goal->seqno) ||
        (is_ahead && is_latest(goal) && goal->timeline == 0)) {
        ls_route_free(out);
        *out = (struct ls_route){.backup = newest, .seqno = newest->pos.seqno};
        rc = LS_OK;
    }
    return rc != LS_OK ? rc : check_exact(out, err);
}
