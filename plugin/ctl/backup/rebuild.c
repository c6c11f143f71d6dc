/* See rebuild.h. */
#include "plugin/ctl/backup/rebuild.h"

#include "gcomm/log/names.h"
#include "plugin/ctl/backup/digest.h"
#include "plugin/ctl/backup/omissions.h"
#include "plugin/ctl/backup/readable.h"
#include "plugin/ctl/backup/replay.h"
#include "plugin/ctl/backup/timelines.h"
#include "plugin/ctl/frame/output.h"
#include "plugin/ctl/history/describe.h"
#include "plugin/ctl/history/moment.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/service/folder.h"
#include "wsrep/service/service.h"

#include <inttypes.h>
#include <stdlib.h>

struct ls_rebuild_choice ls_rebuild_choice;

/* Prints what is wrong. */
static bool are_seqnos(const char *option, const struct ls_ctl_list *list)
{
    int64_t first, last;

    for (size_t i = 0; i < list->count; i++) {
        if (!ls_seqnos_parse(list->items[i], &first, &last)) {
            ls_ctl_fail(LS_CTL_USAGE, "%s needs a seqno or a range, not '%s'", option,
                        list->items[i]);
            return false;
        }
    }
    return true;
}

bool ls_rebuild_open(struct ls_rebuild *r, const struct ls_ctl_list *arguments)
{
    const struct ls_rebuild_choice *c = &ls_rebuild_choice;
    bool is_dir = false;

    *r = (struct ls_rebuild){.store = ls_store_choose(arguments),
                             .source = ls_source_find(NULL),
                             .unreadable = json_array()};
    r->goal = (struct ls_restore_goal){.store = r->store,
                                       .key_file = r->source.key_file,
                                       .seqno = INT64_MAX,
                                       .time_s = INT64_MAX,
                                       .backup = c->backup,
                                       .rulings = &c->rulings};
    if (c->scratch != NULL && (ls_file_is_dir(c->scratch, &is_dir, NULL) != LS_OK || !is_dir)) {
        ls_ctl_fail(LS_CTL_USAGE, "--scratch needs a directory, not '%s'", c->scratch);
        return false;
    }
    return r->store != NULL && are_seqnos("--skip", &c->rulings.skipped) &&
           are_seqnos("--accept", &c->rulings.accepted);
}

void ls_rebuild_close(struct ls_rebuild *r)
{
    struct ls_error why;

    ls_scratch_close(&r->server);
    if (r->temporary != NULL && ls_folder_remove(r->temporary, false, &why) != LS_OK) {
        ls_ctl_warn("The temporary copy stays: %s", why.text);
    }
    ls_route_free(&r->route);
    ls_backups_free(&r->backups);
    ls_source_free(&r->source);
    json_decref(r->unreadable);
    free(r->temporary);
    free(r->store);
}

/* ---- the plan ---- */

/* Changes to the newest sound backup from which the same timeline leads to the same seqno. */
static bool fall_back(struct ls_rebuild *r)
{
    struct ls_restore_goal goal = r->goal;
    struct ls_error why = {0};

    goal.timeline = r->route.timeline;
    for (size_t i = (size_t)(r->route.backup - r->backups.items);
         r->goal.backup == NULL && goal.timeline != 0 && why.code != LS_E_INTERRUPTED && i-- > 0;) {
        const struct ls_backup *b = &r->backups.items[i];
        struct ls_route route;

        goal.backup = b->name;
        if (ls_route_find(&goal, &r->backups, &route, &why) == LS_OK &&
            route.timeline == goal.timeline && route.seqno >= r->route.seqno &&
            !ls_omissions_warn(b) && ls_digest_check(b, NULL, &why) == LS_OK) {
            ls_ctl_warn("Using the older backup %s in place of %s", b->name, r->route.backup->name);
            ls_route_free(&r->route);
            r->route = route;
            return true;
        }
        ls_route_free(&route);
    }
    return false;
}

enum ls_rc ls_rebuild_plan(struct ls_rebuild *r, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    if (r->backups.items == NULL) {
        rc = ls_backups_list(r->store, true, &r->backups, err);
        r->fell_back = ls_backups_warn(&r->backups) && r->goal.backup == NULL;
    }
    ls_route_free(&r->route);
    rc = rc != LS_OK ? rc : ls_route_find(&r->goal, &r->backups, &r->route, err);
    if (rc != LS_OK) {
        return rc;
    }
    rc = ls_digest_check(r->route.backup, NULL, err);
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

/* The end of the archive is then not the end of the cluster's history. */
static void warn_if_stopped(const char *store)
{
    json_t *state = ls_store_read_json(store, "log/state.json", NULL);

    if (ls_ctl_json_get(state, "problem")[0] != '\0') {
        ls_ctl_warn("The archiver on %s has stopped: %s", ls_ctl_json_get(state, "host"),
                    ls_ctl_json_get(state, "problem"));
    }
    json_decref(state);
}

/* A machine that restores need not have a log, and the log that it has may be of another history.
 */
static void warn_if_node_has_more(const struct ls_rebuild *r)
{
    enum ls_relation relation = LS_RELATION_DIFFERS;
    struct ls_log_files log;
    struct ls_log_pos end;
    struct ls_error ignored;

    if (ls_log_files_list(r->source.dir, r->source.key_file, &log, &ignored) == LS_OK &&
        ls_timeline_relate(&log, &r->route.backup->pos, &relation, &ignored) == LS_OK &&
        relation != LS_RELATION_DIFFERS && ls_timeline_end(&log, &end, &ignored) == LS_OK &&
        end.seqno > r->route.seqno) {
        ls_ctl_warn("The restore lacks seqnos %" PRId64 " to %" PRId64
                    ", up to which the log in %s goes. To include them, run 'lockstepctl archive "
                    "--once' first",
                    r->route.seqno + 1, end.seqno, r->source.dir);
    }
    ls_log_files_free(&log);
}

void ls_rebuild_print_plan(const struct ls_rebuild *r, const char *target)
{
    const struct ls_route *route = &r->route;

    ls_ctl_say(LS_CTL_BOLD,
               "Restore backup %s (seqno %" PRId64 ") to %s, and replay %" PRId64
               " transactions, up to seqno %" PRId64 ".",
               route->backup->name, route->backup->pos.seqno, target, route->count, route->seqno);
    if (route->timeline == 0) {
        ls_ctl_say(LS_CTL_WARN, "No archived log continues this backup.");
    }
    if (route->last != NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "The last transaction that it has:");
        ls_describe_print(route->last);
    }
    if (route->next != NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "The first that it lacks:");
        ls_describe_print(route->next);
    } else if (r->goal.seqno == INT64_MAX) {
        warn_if_stopped(r->store);
        warn_if_node_has_more(r);
    }
}

json_t *ls_rebuild_json(const struct ls_rebuild *r)
{
    const struct ls_route *route = &r->route;

    return json_pack("{s:o, s:i, s:I, s:I, s:O?, s:O?, s:b, s:O}", "backup",
                     ls_ctl_json_text(route->backup->name), "timeline", route->timeline, "seqno",
                     (json_int_t)route->seqno, "transactions", (json_int_t)route->count, "last",
                     route->last, "next", route->next, "suspect", r->suspect, "unreadable",
                     r->unreadable);
}

/* ---- the work ---- */

static bool ends_with(const char *text, const char *end)
{
    return strlen(text) >= strlen(end) && strcmp(text + strlen(text) - strlen(end), end) == 0;
}

/* Removes what ties the directory to a node. An .isl file leads to a table outside of the data
 * directory, which may be the running server's; the backup has that table beside it. */
static enum ls_rc remove_ties(void *ctx, const struct ls_folder_entry *e, struct ls_error *err)
{
    const char *name = e->relative;
    bool ties = ends_with(name, ".isl") ||
                (strchr(name, '/') == NULL &&
                 (strncmp(name, LS_LOG_PREFIX, strlen(LS_LOG_PREFIX)) == 0 ||
                  strstr(name, "_galera_info") != NULL || strcmp(name, "gvwstate.dat") == 0));

    return ties && !e->is_dir ? ls_file_unlink(e->path, err) : LS_OK;
}

static enum ls_rc replay(const struct ls_rebuild *r, struct ls_ctl_node *n, struct ls_error *err)
{
    char *dir = ls_timeline_dir(r->goal.store, r->route.timeline);
    struct ls_history h;
    enum ls_rc rc = ls_history_open(&h, dir, r->goal.key_file, err);

    rc = rc != LS_OK ? rc : ls_history_seek(&h, r->route.backup->pos.seqno, err);
    h.upto = r->route.seqno;
    rc = rc != LS_OK ? rc : ls_replay(&h, n, r->goal.rulings, r->route.backup->exact_from, err);
    ls_history_close(&h);
    free(dir);
    return rc;
}

enum ls_rc ls_rebuild_untie(const char *datadir, struct ls_error *err)
{
    return ls_folder_walk(datadir, remove_ties, NULL, err);
}

/* The backup's files have the server's owner only if their file system allows chown. */
static enum ls_rc give_to_server(const struct ls_backup *b, const char *datadir,
                                 struct ls_error *err)
{
    char *data = ls_ctl_format("%s/data", b->dir);
    enum ls_rc rc = ls_folder_give_to(datadir, ls_ctl_json_get(b->record, "owner"), err);

    rc = rc == LS_E_NOTFOUND ? ls_folder_give(datadir, data, err) : rc;
    free(data);
    return rc;
}

static enum ls_rc make_temporary(struct ls_rebuild *r, struct ls_error *err)
{
    if (ls_rebuild_choice.scratch == NULL) {
        return ls_service_temp_dir(&r->temporary, err);
    }
    char *name =
        ls_ctl_format("%s/lockstep-%016" PRIx64, ls_rebuild_choice.scratch, ls_os_random());
    enum ls_rc rc = ls_folder_make(name, err);
    if (rc == LS_OK && (r->temporary = ls_service_absolute(name)) == NULL) {
        rc = ls_error_set(err, LS_E_INVAL, "give --scratch as an absolute path");
    }
    free(name);
    return rc;
}

enum ls_rc ls_rebuild_run(struct ls_rebuild *r, const char *datadir, struct ls_error *err)
{
    const struct ls_backup *b = r->route.backup;
    enum ls_rc rc = datadir == NULL ? make_temporary(r, err) : LS_OK;

    datadir = datadir != NULL ? datadir : r->temporary;
    r->server = (struct ls_scratch){
        .datadir = datadir, .backup = b, .options = &ls_rebuild_choice.server_options};
    rc = rc != LS_OK ? rc
                     : ls_store_check_space(
                           datadir, (uint64_t)ls_ctl_json_number(b->record, "bytes", 0), err);
    if (rc == LS_E_NOSPC && r->temporary != NULL) {
        return ls_error_set(
            err, rc,
            "the disk of %s is too small for a copy of the database. Name another with --scratch",
            datadir);
    }
    rc = rc != LS_OK ? rc : ls_digest_check(b, datadir, err);
    rc = rc != LS_OK ? rc : ls_rebuild_untie(datadir, err);
    rc = rc != LS_OK ? rc : give_to_server(b, datadir, err);
    rc = rc != LS_OK ? rc : ls_scratch_start(&r->server, err);
    rc = rc != LS_OK ? rc : ls_readable_check(r->server.node, r->unreadable, err);
    rc = rc != LS_OK || r->route.count == 0 ? rc : replay(r, r->server.node, err);
    return rc != LS_OK ? rc : ls_scratch_log_in(&r->server, err);
}
