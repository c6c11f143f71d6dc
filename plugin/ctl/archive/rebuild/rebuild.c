/* See rebuild.h. */
#include "plugin/ctl/archive/rebuild/rebuild.h"

#include "plugin/ctl/archive/history/describe.h"
#include "plugin/ctl/archive/rebuild/mariabackup.h"
#include "plugin/ctl/archive/rebuild/replay.h"
#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/archive/store/checksums.h"
#include "plugin/ctl/archive/store/pack.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/disk_space.h"
#include "plugin/ctl/os/folder.h"
#include "plugin/problems/units.h"
#include "sst/state/files.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"
#include "wsrep/service/service.h"

#include <inttypes.h>
#include <stdlib.h>

constexpr int64_t POLL_US = 2'000'000;
constexpr int64_t WAIT_US = 20'000'000; /* another archiver steps in well within this */
constexpr int64_t OUTCOME_WAIT_US = 4'000'000;
constexpr int RECENT_S = 30;

struct ls_rebuild_choice ls_rebuild_choice;

static enum ls_ctl_exit check_seqnos(const char *option, const struct ls_ctl_list *list)
{
    int64_t first, last;

    for (size_t i = 0; i < list->count; i++) {
        if (!ls_seqnos_parse(list->items[i], &first, &last)) {
            return ls_ctl_fail(LS_CTL_USAGE, "%s needs a seqno or a range, not '%s'", option,
                               list->items[i]);
        }
    }
    return LS_CTL_OK;
}

static enum ls_rc make_temporary(char **path, struct ls_error *err)
{
    if (ls_rebuild_choice.scratch == NULL) {
        return ls_service_temp_dir(path, err);
    }
    LS_AUTO char *name =
        ls_ctl_format("%s/lockstep-%016" PRIx64, ls_rebuild_choice.scratch, ls_os_random());
    LS_TRY(ls_tree_make_dir(name, LS_TREE_PRIVATE, err));
    if ((*path = ls_service_absolute(name)) == NULL) {
        return ls_error_set(err, LS_E_INVAL, "give --scratch as an absolute path");
    }
    return LS_OK;
}

static enum ls_ctl_exit open_mirror(struct ls_rebuild *r)
{
    struct ls_bucket *bucket = NULL;
    struct ls_error err = {};
    char *dir = NULL;

    if (ls_catalog_open(r->store, &bucket) != LS_CTL_OK) {
        return LS_CTL_USAGE;
    }
    if (make_temporary(&dir, &err) != LS_OK) {
        ls_bucket_close(bucket);
        return ls_ctl_fail(LS_CTL_USAGE, "There is no place for the archived log: %s", err.text);
    }
    r->goal.mirror = ls_mirror_create(bucket, dir);
    r->goal.store = dir;
    r->goal.key_file = ls_bucket_key_file(bucket);
    return LS_CTL_OK;
}

enum ls_ctl_exit ls_rebuild_open(struct ls_rebuild *r, const struct ls_ctl_list *arguments)
{
    const struct ls_rebuild_choice *c = &ls_rebuild_choice;
    bool is_dir = false;

    *r = (struct ls_rebuild){.source = ls_source_find(NULL), .unreadable = json_array()};
    enum ls_ctl_exit code = ls_store_choose(arguments, &r->store);
    r->goal = (struct ls_restore_goal){.store = r->store,
                                       .key_file = r->source.key_file,
                                       .seqno = INT64_MAX,
                                       .time_s = INT64_MAX,
                                       .backup = c->backup,
                                       .rulings = &c->rulings};
    if (c->scratch != NULL && (ls_file_is_dir(c->scratch, &is_dir, NULL) != LS_OK || !is_dir)) {
        return ls_ctl_fail(LS_CTL_USAGE, "--scratch needs a directory, not '%s'", c->scratch);
    }
    code = code != LS_CTL_OK ? code : check_seqnos("--skip", &c->rulings.skipped);
    code = code != LS_CTL_OK ? code : check_seqnos("--accept", &c->rulings.accepted);
    return code == LS_CTL_OK && ls_bucket_is_url(r->store) ? open_mirror(r) : code;
}

void ls_rebuild_close(struct ls_rebuild *r)
{
    struct ls_error why;

    ls_scratch_close(&r->server);
    if (r->temporary != NULL && ls_folder_remove(r->temporary, false, &why) != LS_OK) {
        ls_ctl_warn("The temporary copy stays: %s", why.text);
    }
    ls_route_free(&r->route);
    ls_ancestry_close(&r->ancestry);
    ls_backups_free(&r->backups);
    ls_mirror_destroy(r->goal.mirror);
    ls_source_free(&r->source);
    json_decref(r->unreadable);
    free(r->temporary);
    free(r->store);
}

/* ---- the plan ---- */

/* A new data directory at the latest point is still made if the log cannot be read, and extend()
 * says what it may lack. */
enum ls_rc ls_rebuild_bind(struct ls_rebuild *r, const struct ls_ctl_node *n, struct ls_error *err)
{
    const char *cluster = n != NULL ? ls_ctl_status(n, "wsrep_cluster_state_uuid") : "";
    bool is_local = n != NULL && ls_ctl_is_local(n);

    if (is_local) {
        ls_source_free(&r->source);
        r->source = ls_source_find(n);
        r->goal.key_file = r->goal.mirror != NULL ? r->goal.key_file : r->source.key_file;
    }
    enum ls_rc rc = ls_ancestry_open(&r->ancestry, r->source.dir, r->source.key_file, err);
    r->goal.ancestry = &r->ancestry;
    r->waits = true;
    if (n != NULL) {
        r->ancestry.has_log &= is_local || strcmp(r->ancestry.cluster, cluster) == 0;
        ls_text_copy(r->ancestry.cluster, sizeof(r->ancestry.cluster), cluster);
        r->committed = ls_ctl_status_number(n, "wsrep_last_committed", 0);
    }
    if (rc == LS_OK ||
        (n != NULL ? !is_local : rc == LS_E_NOTFOUND || ls_goal_is_latest(&r->goal))) {
        return LS_OK;
    }
    return ls_error_wrap(err, rc,
                         "name the history with --timeline, which 'lockstepctl backup list' shows. "
                         "This node's own is unknown");
}

static enum ls_rc check_backup(const struct ls_backup *b, struct ls_error *err)
{
    return b->bucket == NULL       ? ls_digest_check(b, NULL, err)
           : ls_ctl_common.dry_run ? ls_unpack(b, NULL, err)
                                   : ls_catalog_check(b, err);
}

/* Changes to the newest sound backup from which the same timeline leads to the same seqno. */
static bool fall_back(struct ls_rebuild *r)
{
    struct ls_restore_goal goal = r->goal;
    struct ls_error why = {};

    goal.timeline = r->route.timeline;
    goal.ancestry = NULL; /* that timeline is proven */
    for (size_t i = (size_t)(r->route.backup - r->backups.items);
         r->goal.backup == NULL && goal.timeline != 0 && why.code != LS_E_INTERRUPTED && i-- > 0;) {
        const struct ls_backup *b = &r->backups.items[i];
        struct ls_route route;

        goal.backup = b->name;
        if (ls_route_find(&goal, &r->backups, &route, &why) == LS_OK &&
            route.timeline == goal.timeline && route.seqno >= r->route.archived &&
            !ls_omissions_warn(b) && check_backup(b, &why) == LS_OK) {
            ls_ctl_warn("Using the older backup %s in place of %s", b->name, r->route.backup->name);
            ls_route_free(&r->route);
            r->route = route;
            return true;
        }
        ls_route_free(&route);
    }
    return false;
}

/* What shows, without a node's log, that the cluster went on after the route; for free(), or NULL.
 */
static char *find_later_commits(const struct ls_rebuild *r)
{
    const struct ls_route *route = &r->route;
    const json_t *cluster = json_object_get(route->backup->record, "cluster_uuid");

    if (route->seqno < r->committed) {
        return ls_ctl_format("the cluster is at seqno %" PRId64, r->committed);
    }
    for (const struct ls_backup *b = r->backups.items + r->backups.count; --b > route->backup;) {
        if (b->record != NULL && b->pos.seqno > route->seqno && !r->ancestry.has_log &&
            json_equal(json_object_get(b->record, "cluster_uuid"), cluster)) {
            return ls_ctl_format("backup %s is at seqno %" PRId64, b->name, b->pos.seqno);
        }
    }
    json_auto_t *state = ls_store_archiver_state(r->goal.store);
    int newest = ls_timeline_newest(r->goal.store);
    if (r->goal.mirror != NULL && state == NULL && route->timeline < newest &&
        !r->ancestry.has_log) {
        return ls_ctl_format("the archive had a log in timeline %d, which is missing", newest);
    }
    bool has_stopped = ls_ctl_json_get(state, "problem")[0] != '\0' && route->timeline != 0 &&
                       !(r->ancestry.has_log && r->ancestry.last.index >= route->mark.index);
    return has_stopped
               ? ls_ctl_format("the archiver on %s has stopped: %s", ls_ctl_json_get(state, "host"),
                               ls_ctl_json_get(state, "problem"))
               : NULL;
}

/* The latest point is not the end of the archive if the local node's log goes on. */
static void extend(struct ls_rebuild *r)
{
    const struct ls_restore_goal *g = &r->goal;
    struct ls_wait wait = ls_wait_begin(r->waits ? OUTCOME_WAIT_US : 0, POLL_US / 4);
    struct ls_error why;
    enum ls_rc rc;

    if (!ls_goal_is_latest(g) || g->timeline != 0) {
        return;
    }
    do {
        rc = ls_route_extend(g, r->source.dir, r->source.key_file, &r->route, &why);
    } while (r->ancestry.has_log && (r->route.open != 0 || r->route.seqno < r->committed) &&
             ls_wait_again(&wait));
    bool failed = rc != LS_OK && rc != LS_E_NOTFOUND;
    LS_AUTO char *later = failed || r->route.open != 0 ? NULL : find_later_commits(r);
    if (failed) {
        ls_ctl_warn("The restore lacks whatever the log in %s has after seqno %" PRId64 ": %s",
                    r->source.dir, r->route.seqno, why.text);
    } else if (later != NULL) {
        ls_ctl_warn("The restore lacks the commits after seqno %" PRId64 ": %s", r->route.seqno,
                    later);
    }
    r->incomplete = failed || later != NULL || r->route.open != 0;
}

enum ls_rc ls_rebuild_refresh(struct ls_rebuild *r, struct ls_error *err)
{
    r->refreshed = true;
    return r->goal.mirror != NULL ? ls_mirror_refresh(r->goal.mirror, err) : LS_OK;
}

static enum ls_rc plan_from_archive(struct ls_rebuild *r, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    if (r->backups.items == NULL) {
        struct ls_bucket *bucket = r->goal.mirror != NULL ? r->goal.mirror->bucket : NULL;

        if ((rc = ls_catalog_need_backups(r->store, bucket, &r->backups, err)) != LS_OK) {
            ls_backups_free(&r->backups);
        }
        r->fell_back = ls_backups_warn(&r->backups) && r->goal.backup == NULL;
    }
    ls_route_free(&r->route);
    LS_TRY(rc != LS_OK || r->refreshed ? rc : ls_rebuild_refresh(r, err));
    LS_TRY(ls_route_find(&r->goal, &r->backups, &r->route, err));
    LS_TRY(r->check_route != NULL && !ls_goal_is_latest(&r->goal) ? r->check_route(r, err) : LS_OK);
    rc = check_backup(r->route.backup, err);
    r->suspect = rc == LS_OK && ls_omissions_warn(r->route.backup);
    if ((rc == LS_OK && !r->suspect) || rc == LS_E_INTERRUPTED || !fall_back(r)) {
        return rc == LS_E_NOTFOUND ? LS_E_CORRUPT : rc;
    }
    if (rc != LS_OK) {
        ls_ctl_warn("The reason: %s", err->text);
    }
    r->suspect = false;
    r->fell_back = true;
    return LS_OK;
}

/* After a plan that has not found the point: the newest timeline ends before it, and may yet grow
 * that far. */
static bool is_on_its_way(const struct ls_rebuild *r)
{
    const struct ls_ancestry *own = &r->ancestry;
    int64_t now_s = ls_moment_now();

    if (!r->waits || r->route.seqno == 0 || ls_goal_is_latest(&r->goal)) {
        return false;
    }
    return own->has_log ? own->last.seqno > r->route.seqno &&
                              (r->goal.seqno == INT64_MAX || r->goal.seqno <= own->last.seqno)
                        : r->goal.time_s <= now_s && r->goal.time_s > now_s - RECENT_S;
}

enum ls_rc ls_rebuild_plan(struct ls_rebuild *r, struct ls_error *err)
{
    struct ls_wait wait = ls_wait_begin(WAIT_US, POLL_US);
    enum ls_rc rc = plan_from_archive(r, err);

    for (int round = 0; (rc == LS_E_NOTFOUND || rc == LS_E_EXISTS) && is_on_its_way(r); round++) {
        if (round == 0) {
            ls_ctl_warn("The archive ends at seqno %" PRId64 ". Waiting for the archiver",
                        r->route.seqno);
        }
        ls_wait_renew_if(&wait, round == 0);
        if (!ls_wait_again(&wait) && wait.end == LS_E_INTERRUPTED) {
            return ls_error_set(err, LS_E_INTERRUPTED, "interrupted");
        }
        if (wait.end != LS_OK && r->ancestry.has_log) {
            return ls_error_set(err, rc,
                                "the archive stays at seqno %" PRId64
                                ", and this node is at %" PRId64 ". Check %s, or run 'lockstepctl "
                                "archive --once'",
                                r->route.seqno, r->ancestry.last.seqno, ls_advice_on_archiver());
        }
        if (wait.end != LS_OK) {
            break;
        }
        r->refreshed = false;
        rc = plan_from_archive(r, err);
    }
    LS_TRY(rc);
    extend(r);
    LS_TRY(r->check_route != NULL && ls_goal_is_latest(&r->goal) ? r->check_route(r, err) : LS_OK);
    if (r->route.misdated) {
        ls_ctl_warn("The restore may lack commits from before that time: it stops at seqno %" PRId64
                    ", whose timestamp may come from a wrong clock. Find the point with "
                    "'lockstepctl log', and name it with --before",
                    r->route.seqno + 1);
        r->incomplete = true;
    }
    if (r->route.open != 0) {
        ls_ctl_warn("The log ends before the outcome of seqno %" PRId64
                    ", so the restore ends before that seqno",
                    r->route.open);
    }
    return LS_OK;
}

/* The end of the archive is then not the end of the cluster's history. */
static void warn_if_stopped(const char *store)
{
    json_auto_t *state = ls_store_archiver_state(store);

    if (ls_ctl_json_get(state, "problem")[0] != '\0') {
        ls_ctl_warn("The archiver on %s has stopped: %s", ls_ctl_json_get(state, "host"),
                    ls_ctl_json_get(state, "problem"));
    }
}

void ls_rebuild_print_plan(const struct ls_rebuild *r, const char *target)
{
    const struct ls_route *route = &r->route;

    ls_ctl_say(LS_CTL_BOLD,
               "Restore backup %s (seqno %" PRId64 ") to %s, and replay %" PRId64
               " transactions, up to seqno %" PRId64 ".",
               route->backup->name, route->backup->pos.seqno, target, route->count, route->seqno);
    if (route->archived < route->seqno) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "The archive ends at seqno %" PRId64 ". The rest is from the log in %s.",
                   route->archived, r->source.dir);
    } else if (route->timeline == 0) {
        ls_ctl_say(LS_CTL_WARN, "No archived log continues this backup.");
    }
    if (route->last != NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "The last transaction that is restored:");
        ls_describe_print(route->last);
    }
    if (route->next != NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "The first that it lacks:");
        ls_describe_print(route->next);
    } else if (r->goal.seqno == INT64_MAX && !r->incomplete) {
        warn_if_stopped(r->goal.store);
    }
}

json_t *ls_rebuild_json(const struct ls_rebuild *r)
{
    const struct ls_route *route = &r->route;

    return json_pack("{s:o, s:i, s:I, s:I, s:O?, s:O?, s:b, s:b, s:O}", "backup",
                     ls_ctl_json_text(route->backup->name), "timeline", route->timeline, "seqno",
                     (json_int_t)route->seqno, "transactions", (json_int_t)route->count, "last",
                     route->last, "next", route->next, "suspect", r->suspect, "incomplete",
                     r->incomplete, "unreadable", r->unreadable);
}

/* ---- the work ---- */

/* Removes what ties the directory to a node. An .isl file leads to a table outside of the data
 * directory, which may be the running server's; the backup has that table beside it. */
static enum ls_rc remove_ties(void *ctx, const struct ls_folder_entry *e, struct ls_error *err)
{
    const char *name = e->relative;
    const struct ls_state_file *file = ls_state_file_find(name);
    bool ties = ls_name_ends_with(name, ".isl") ||
                (file != NULL && file->at_restore == LS_FATE_REMOVED) ||
                (strchr(name, '/') == NULL && strstr(name, "_galera_info") != NULL);

    if (*(const bool *)ctx && ls_name_ends_with(name, ".isl")) {
        ls_ctl_warn(
            "The table %.*s is restored into the data directory, not into its DATA DIRECTORY",
            (int)(strlen(name) - strlen(".isl")), name);
    }
    return ties && !e->is_dir ? ls_file_unlink(e->path, err) : LS_OK;
}

static enum ls_rc replay_range(struct ls_rebuild *r, struct ls_history *h, int64_t after,
                               int64_t upto, struct ls_error *err)
{
    const struct ls_source *sequel = upto < r->route.seqno ? &r->source : NULL;

    LS_TRY(ls_history_seek(h, after, err));
    h->upto = upto;
    return ls_replay(h, sequel, &r->server, r->goal.rulings, err);
}

/* The database has everything up to this seqno. */
static enum ls_rc replay(struct ls_rebuild *r, int64_t has, struct ls_error *err)
{
    const struct ls_route *route = &r->route;
    bool extended = route->archived < route->seqno;
    int64_t turn = extended ? route->log_from : route->seqno;
    LS_AUTO_BY(ls_history_close) struct ls_history archived = {}, local = {};

    if (has == route->backup->pos.seqno && route->count == 0) {
        return LS_OK;
    }
    if (has > route->seqno || (has < turn && route->timeline == 0 && !extended)) {
        return ls_error_set(err, LS_E_PROTO,
                            "backup %s turns out to be at seqno %" PRId64
                            ", from where no log leads to %" PRId64 ". Name another with --backup",
                            route->backup->name, has, route->seqno);
    }
    if (route->timeline != 0 && has < turn) {
        LS_TRY(ls_route_open(&r->goal, route->timeline, route->backup, &archived, err));
        LS_TRY(replay_range(r, &archived, has, turn, err));
        has = turn;
    }
    if (extended) {
        LS_TRY(ls_history_open(&local, r->source.dir, r->source.key_file, err));
        LS_TRY(replay_range(r, &local, has, route->seqno, err));
    }
    return LS_OK;
}

enum ls_rc ls_rebuild_untie(const char *datadir, bool tells, struct ls_error *err)
{
    return ls_folder_walk(datadir, remove_ties, &tells, err);
}

/* The backup's files have the server's owner only if their file system allows chown. */
static enum ls_rc give_to_server(const struct ls_backup *b, const char *datadir,
                                 struct ls_error *err)
{
    LS_AUTO char *data = ls_ctl_format("%s/data", b->bucket == NULL ? b->dir : "");
    enum ls_rc rc = ls_folder_give_to(datadir, ls_ctl_json_get(b->record, "owner"), err);

    return rc != LS_E_NOTFOUND ? rc
           : b->bucket == NULL ? ls_folder_give(datadir, data, err)
                               : ls_folder_give_to(datadir, "mysql", err);
}

/* Applies the redo log, and finds how far the copy is: see find_last_rows() in cmd/backup/backup.c.
 */
static enum ls_rc prepare(const struct ls_rebuild *r, const char *datadir, int64_t *has,
                          struct ls_error *err)
{
    const struct ls_backup *b = r->route.backup;
    LS_AUTO char *output = ls_ctl_format("%s/" LS_BACKUP_OUTPUT, r->goal.store);
    int64_t stored = -1, began = ls_ctl_json_number(b->record, "began_at", 0);

    (void)ls_file_unlink(output, NULL);
    LS_TRY(ls_rebuild_untie(datadir, r->temporary == NULL, err));
    LS_TRY(ls_mariabackup_prepare(datadir, output, err));
    LS_TRY(ls_omissions_check_prepare(output, err));
    LS_TRY(ls_mariabackup_read_position(output, b, &stored, err));
    stored = stored > began ? stored : began;
    *has = stored >= ls_ctl_json_number(b->record, "rows_until", 0) && stored <= b->pos.seqno
               ? b->pos.seqno
               : stored;
    return LS_OK;
}

static enum ls_rc remove_files(const char *datadir, struct ls_error *err)
{
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};

    LS_TRY(ls_file_list_dir(datadir, "", "", &list, err));
    for (size_t i = 0; i < list.count; i++) {
        const char *name = list.names[i];
        LS_AUTO char *path = ls_ctl_format("%s/%s", datadir, name);

        if (name[0] != '.' && strcmp(name, LS_REBUILD_UNFINISHED) != 0 &&
            strcmp(name, LS_FOLDER_LOST) != 0) {
            LS_TRY(ls_folder_remove(path, false, err));
        }
    }
    return LS_OK;
}

/* A bucket is read only once, so this is where its damage shows. */
static enum ls_rc fetch(struct ls_rebuild *r, const char *datadir, int64_t *has,
                        struct ls_error *err)
{
    for (;;) {
        enum ls_rc rc = ls_unpack(r->route.backup, datadir, err);

        rc = rc != LS_OK ? rc : prepare(r, datadir, has, err);
        if (rc != LS_E_CORRUPT || !fall_back(r)) {
            return rc;
        }
        ls_ctl_warn("The reason: %s", err->text);
        r->fell_back = true;
        extend(r);
        LS_TRY(remove_files(datadir, err));
    }
}

enum ls_rc ls_rebuild_run(struct ls_rebuild *r, const char *datadir, struct ls_error *err)
{
    const struct ls_backup *b = r->route.backup;
    enum ls_rc rc = datadir == NULL ? make_temporary(&r->temporary, err) : LS_OK;
    int64_t has = b->pos.seqno;

    datadir = datadir != NULL ? datadir : r->temporary;
    rc = rc != LS_OK ? rc
                     : ls_disk_check_space(
                           datadir, (uint64_t)ls_ctl_json_number(b->record, "bytes", 0), err);
    if (rc == LS_E_NOSPC && r->temporary != NULL) {
        return ls_error_set(
            err, rc,
            "the disk of %s is too small for a copy of the database. Name another with --scratch",
            datadir);
    }
    LS_TRY(rc);
    ls_ctl_step("Copying backup %s, %s", b->name,
                ls_ctl_bytes(ls_ctl_json_number(b->record, "bytes", 0)).text);
    LS_TRY(b->bucket != NULL ? fetch(r, datadir, &has, err) : ls_digest_check(b, datadir, err));
    b = r->route.backup;
    r->server = (struct ls_scratch){
        .datadir = datadir, .backup = b, .options = &ls_rebuild_choice.server_options};
    LS_TRY(ls_rebuild_untie(datadir, r->temporary == NULL, err));
    LS_TRY(give_to_server(b, datadir, err));
    ls_ctl_step("Starting a temporary server");
    LS_TRY(ls_scratch_start(&r->server, err));
    LS_TRY(ls_readable_check(r->server.node, r->unreadable, err));
    ls_ctl_step("Replaying %" PRId64 " transactions", r->route.count);
    LS_TRY(replay(r, has, err));
    return ls_scratch_log_in(&r->server, err);
}
