/* lockstepctl restore: makes a data directory from a backup and the archived log. */
#include "plugin/ctl/backup/restore.h"

#include "gcomm/log/names.h"
#include "plugin/ctl/backup/omissions.h"
#include "plugin/ctl/backup/readable.h"
#include "plugin/ctl/backup/replay.h"
#include "plugin/ctl/backup/route.h"
#include "plugin/ctl/backup/scratch.h"
#include "plugin/ctl/backup/timelines.h"
#include "plugin/ctl/frame/output.h"
#include "plugin/ctl/history/describe.h"
#include "plugin/ctl/history/moment.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/os/file.h"
#include "wsrep/service/folder.h"
#include "wsrep/service/service.h"

#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

/* No node starts a cluster from a directory that has this file. */
#define UNFINISHED "sst_in_progress"

static struct {
    const char *datadir, *to, *before, *backup;
    int64_t timeline;
    struct ls_ctl_list server_options;
    struct ls_rulings rulings;
} opt;

struct restore {
    struct ls_restore_goal goal;
    struct ls_backups backups;
    struct ls_route route;
    char *datadir, *data;
    bool exists;         /* the data directory did before, and is empty */
    struct ls_uuid uuid; /* of the new cluster */
    bool suspect;        /* the backup may have lost commits */
    json_t *unreadable;  /* names of tables */
};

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

static enum ls_ctl_exit read_goal(struct ls_restore_goal *goal)
{
    struct ls_error err = {0};
    int64_t first, last;

    goal->seqno = goal->time_s = INT64_MAX;
    goal->backup = opt.backup;
    goal->rulings = &opt.rulings;
    goal->timeline = opt.timeline < INT32_MAX ? (int)opt.timeline : INT32_MAX;
    if ((opt.to == NULL) == (opt.before == NULL) || opt.datadir == NULL || opt.datadir[0] == '\0') {
        return ls_ctl_fail(LS_CTL_USAGE, "Give --datadir, and either --to or --before");
    }
    if (!are_seqnos("--skip", &opt.rulings.skipped) ||
        !are_seqnos("--accept", &opt.rulings.accepted)) {
        return LS_CTL_USAGE;
    }
    if (opt.before != NULL) {
        if (!ls_seqnos_parse(opt.before, &first, &last) || first != last) {
            return ls_ctl_fail(LS_CTL_USAGE, "--before needs a seqno, not '%s'", opt.before);
        }
        goal->seqno = first - 1;
    } else if (strcasecmp(opt.to, "latest") != 0 &&
               ls_moment_parse(opt.to, ls_moment_now(), &goal->time_s, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_USAGE, "%s", err.text);
    }
    return LS_CTL_OK;
}

static enum ls_rc refuse_content(void *ctx, const struct ls_folder_entry *e, struct ls_error *err)
{
    char *mark = ls_ctl_format("%s/" UNFINISHED, (const char *)ctx);
    bool unfinished = ls_file_exists(mark);

    free(mark);
    return ls_error_set(err, LS_E_EXISTS, "%s is not empty%s", (const char *)ctx,
                        unfinished ? ": it has the files of an unfinished restore or SST" : "");
}

static enum ls_rc check_target(struct restore *r, struct ls_error *err)
{
    struct ls_file_list list = {0};
    enum ls_rc rc = ls_file_list_dir(r->datadir, "", "", &list, err);

    ls_file_list_free(&list);
    r->exists = rc == LS_OK;
    return rc == LS_OK           ? ls_folder_walk(r->datadir, refuse_content, r->datadir, err)
           : rc == LS_E_NOTFOUND ? LS_OK
                                 : rc;
}

/* Reads the backup, and copies it if `to` is not NULL. */
static enum ls_rc check_backup(const struct restore *r, const char *to, struct ls_error *err)
{
    const struct ls_backup *b = r->route.backup;
    struct ls_ctl_short digest;
    enum ls_rc rc =
        ls_backup_digest(r->data, to, ls_ctl_json_number(b->record, "bytes", 0), &digest, err);

    if (rc == LS_OK && strcmp(digest.text, ls_ctl_json_get(b->record, "digest")) != 0) {
        return ls_error_set(err, LS_E_CORRUPT,
                            "the files of backup %s were changed or are corrupt. Name an older one "
                            "with --backup",
                            b->name);
    }
    return rc;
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

static void print_plan(const struct restore *r)
{
    const struct ls_route *route = &r->route;

    ls_ctl_say(LS_CTL_BOLD,
               "Restore backup %s (seqno %" PRId64 ") to %s, and replay %" PRId64
               " transactions, up to seqno %" PRId64 ".",
               route->backup->name, route->backup->pos.seqno, r->datadir, route->count,
               route->seqno);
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
    }
}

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

static enum ls_rc replay(const struct restore *r, struct ls_ctl_node *n, struct ls_error *err)
{
    char *dir = ls_timeline_dir(r->goal.store, r->route.timeline);
    struct ls_history h;
    enum ls_rc rc = ls_history_open(&h, dir, r->goal.key_file, err);

    rc = rc != LS_OK ? rc : ls_history_seek(&h, r->route.backup->pos.seqno, err);
    h.upto = r->route.seqno;
    rc = rc != LS_OK ? rc : ls_replay(&h, n, &opt.rulings, r->route.backup->exact_from, err);
    ls_history_close(&h);
    free(dir);
    return rc;
}

static enum ls_rc run_server(struct restore *r, struct ls_error *err)
{
    struct ls_scratch server = {
        .datadir = r->datadir, .backup = r->route.backup, .options = &opt.server_options};
    enum ls_rc rc = ls_scratch_start(&server, err);

    rc = rc != LS_OK ? rc : ls_readable_check(server.node, r->unreadable, err);
    if (rc == LS_OK && r->route.count > 0) {
        rc = replay(r, server.node, err);
    }
    rc = rc != LS_OK ? rc : ls_scratch_finish(&server, &r->uuid, err);
    ls_scratch_close(&server);
    return rc;
}

/* Keeps the database out of the cluster that it is from. */
static enum ls_rc mark_restored(const struct restore *r, struct ls_error *err)
{
    struct ls_gtid from = {.seqno = r->route.seqno};

    if (!ls_uuid_parse(ls_ctl_json_get(r->route.backup->record, "cluster_uuid"), &from.uuid)) {
        return ls_error_set(err, LS_E_CORRUPT, "backup %s names no cluster", r->route.backup->name);
    }
    enum ls_rc rc = ls_recovery_mark_set(r->datadir, LS_MARK_RESTORED, &from, err);
    return rc != LS_OK ? rc : ls_folder_give(r->datadir, r->data, err);
}

static enum ls_rc fill(struct restore *r, struct ls_error *err)
{
    uint64_t bytes = (uint64_t)ls_ctl_json_number(r->route.backup->record, "bytes", 0);
    char *mark = ls_ctl_format("%s/" UNFINISHED, r->datadir);
    enum ls_rc rc = ls_store_check_space(r->datadir, bytes, err);
    rc = rc != LS_OK ? rc : ls_file_replace(mark, "", 0, err);
    rc = rc != LS_OK ? rc : check_backup(r, r->datadir, err);
    rc = rc != LS_OK ? rc : ls_folder_walk(r->datadir, remove_ties, NULL, err);
    rc = rc != LS_OK ? rc : ls_folder_give(r->datadir, r->data, err);
    rc = rc != LS_OK ? rc : run_server(r, err);
    rc = rc != LS_OK ? rc : ls_folder_walk(r->datadir, remove_ties, NULL, err);
    rc = rc != LS_OK ? rc : mark_restored(r, err);
    rc = rc != LS_OK ? rc : ls_file_sync_all(r->datadir, err);
    rc = rc != LS_OK ? rc : ls_file_unlink(mark, err);
    free(mark);
    return rc != LS_OK ? rc : ls_file_sync_dir(r->datadir, err);
}

static enum ls_rc make_directory(struct restore *r, struct ls_error *err)
{
    enum ls_rc rc = check_target(r, err); /* again, after the question */

    rc = rc != LS_OK || r->exists ? rc : ls_folder_make(r->datadir, err);
    if (rc == LS_OK && (rc = fill(r, err)) != LS_OK) {
        (void)ls_folder_remove(r->datadir, r->exists, NULL);
    }
    return rc;
}

static enum ls_ctl_exit print_result(const struct restore *r, bool done)
{
    ls_ctl_print_json(json_pack(
        "{s:b, s:o, s:i, s:I, s:I, s:O?, s:O?, s:s?, s:b, s:O}", "restored", done, "backup",
        ls_ctl_json_text(r->route.backup->name), "timeline", r->route.timeline, "seqno",
        (json_int_t)r->route.seqno, "transactions", (json_int_t)r->route.count, "last",
        r->route.last, "next", r->route.next, "cluster_uuid", done ? LS_UUID_STR(&r->uuid) : NULL,
        "suspect", r->suspect, "unreadable", r->unreadable));
    const char *flaw =
        r->suspect ? ", but from a backup that may have lost commits"
        : json_array_size(r->unreadable) > 0
            ? ", but some tables cannot be read. Install the plugins and keys that they need"
            : "";
    if (done) {
        ls_ctl_say(flaw[0] == '\0' ? LS_CTL_GOOD : LS_CTL_BAD,
                   "Restored %s to seqno %" PRId64 ", as the new cluster %s%s.", r->datadir,
                   r->route.seqno, LS_UUID_STR(&r->uuid), flaw);
    }
    return flaw[0] == '\0' ? LS_CTL_OK : LS_CTL_PROBLEM;
}

static enum ls_ctl_exit restore(struct restore *r)
{
    struct ls_error err = {0};
    enum ls_ctl_exit code = LS_CTL_OK;
    enum ls_rc rc = check_target(r, &err);

    rc = rc != LS_OK ? rc : ls_backups_list(r->goal.store, false, &r->backups, &err);
    rc = rc != LS_OK ? rc : ls_route_find(&r->goal, &r->backups, &r->route, &err);
    if (rc == LS_OK) {
        r->data = ls_ctl_format("%s/data", r->route.backup->dir);
        rc = check_backup(r, NULL, &err);
    }
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_REFUSED, "Nothing was written: %s", err.text);
    }
    print_plan(r);
    r->suspect = ls_omissions_warn(r->route.backup);
    if (r->route.next == NULL) {
        warn_if_stopped(r->goal.store);
    }
    bool confirmed = ls_ctl_confirm(&code, "Restore?");
    if (confirmed && make_directory(r, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "The restore has failed, and its files are removed: %s",
                           err.text);
    }
    return code == LS_CTL_OK ? print_result(r, confirmed) : code;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct restore r = {0};
    enum ls_ctl_exit code = read_goal(&r.goal);
    char *store = code == LS_CTL_OK ? ls_store_choose(arguments) : NULL;

    if (store == NULL) {
        return LS_CTL_USAGE;
    }
    struct ls_source source = ls_source_find(NULL);
    r.unreadable = json_array();
    r.goal.store = store;
    r.goal.key_file = source.key_file;
    r.datadir = ls_service_absolute(opt.datadir);
    code = r.datadir != NULL ? restore(&r)
                             : ls_ctl_fail(LS_CTL_USAGE, "Give --datadir as an absolute path");
    ls_route_free(&r.route);
    ls_backups_free(&r.backups);
    ls_source_free(&source);
    json_decref(r.unreadable);
    free(r.datadir);
    free(r.data);
    free(store);
    return code;
}

static const struct ls_ctl_option options[] = {
    {"datadir", "PATH", "The directory to make. If it exists, it must be empty.",
     .text = &opt.datadir},
    {"before", "SEQNO", "Restore everything before this seqno.", .text = &opt.before},
    {"to", "TIME",
     "Stop before the first transaction of this time or later. `latest` is all that the archive "
     "has.",
     .text = &opt.to},
    {"backup", "NAME", "Start from this backup. Default: the newest before the point.",
     .text = &opt.backup},
    {"timeline", "N", "Follow this timeline, where a fork has left several.",
     .number = &opt.timeline},
    {"skip", "RANGE",
     "Leave out the DDL at these seqnos: `N`, `FIRST-LAST` or `FIRST-`. May be repeated.",
     .list = &opt.rulings.skipped},
    {"accept", "RANGE",
     "Execute the DDL at these seqnos however it ends, where the log cannot prove its outcome. May "
     "be repeated.",
     .list = &opt.rulings.accepted},
    {"server-option", "OPTION",
     "An option for the server that replays, such as `innodb-buffer-pool-size=8G` or a plugin to "
     "load. May be repeated.",
     .list = &opt.server_options},
    LS_SOURCE_KEY_OPTION,
    {0},
};

const struct ls_ctl_command ls_ctl_restore_command = {
    .name = "restore",
    .arguments = "[DIR]",
    .max_arguments = 1,
    .summary = "Make a data directory as the cluster was at a time or seqno",
    .description =
        "Copies a backup and replays the archived log in a temporary `mariadbd` without a network, "
        "which must be of the backup's release series. It does not touch a running cluster. The "
        "result has a new cluster state UUID and no write-set log, and belongs to the owner of the "
        "backup's files. " LS_STORE_HELP "\n\n" LS_MOMENT_HELP "\n\n"
        "It first reads the backup and every entry that it needs; `--dry-run` stops there. A gap, "
        "a fork, corruption, a missing key, a point beyond the archive or DDL of unknown outcome "
        "gives the exit code 4. A "
        "statement that ends otherwise in the replay than the log says ends the restore with "
        "3, and the files are removed. If the backup may have lost commits, or the server cannot "
        "read a table, the files stay and the exit code is 1.\n\n"
        "The JSON has `restored`, `backup`, `timeline`, `seqno`, `transactions`, `cluster_uuid`, "
        "`suspect`, `unreadable` (tables), "
        "and the transactions on both sides of the point as `last` and `next`.",
    .options = options,
    .flags = LS_CTL_CHANGES,
    .run = run,
};
