/* lockstepctl restore: makes a data directory from a backup and the archived log. */
#include "plugin/ctl/archive/rebuild/rebuild.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cmd/restore/plan.h"
#include "plugin/ctl/cmd/restore/tables.h"
#include "plugin/ctl/host/argv.h"
#include "plugin/ctl/host/disk_space.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/option_effect.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/os/folder.h"
#include "plugin/sql/local_writes.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/error.h"
#include "wsrep/os/file.h"
#include "wsrep/os/spawn.h"
#include "wsrep/os/tree.h"
#include "wsrep/service/service.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- files outside the data directory ---- */

/* The server's options can put InnoDB's and Aria's own files outside of the data directory. A
 * backup has them all inside, where a server with those options would not look. */

constexpr size_t BLOCK_BYTES = 1 << 20;

/* Is called for each place outside, with the start of the names that belong there. */
typedef enum ls_rc home_fn(const char *datadir, const char *option, const char *home,
                           const char *prefix, void *ctx, struct ls_error *err);

static bool is_same_dir(const char *a, const char *b)
{
    size_t size = strlen(a), other = strlen(b);

    while (size > 1 && a[size - 1] == '/') {
        size--;
    }
    while (other > 1 && b[other - 1] == '/') {
        other--;
    }
    return (size == other && strncmp(a, b, size) == 0) || ls_file_is_same(a, b);
}

static enum ls_rc visit_if_external(const char *datadir, const char *option, const char *dir,
                                    const char *prefix, home_fn *fn, void *ctx,
                                    struct ls_error *err)
{
    LS_AUTO char *home =
        dir[0] == '/' ? ls_ctl_format("%s", dir) : ls_ctl_format("%s/%s", datadir, dir);
    bool inside = strspn(dir, "./") == strlen(dir) ? strstr(dir, "..") == NULL && dir[0] != '/'
                                                   : is_same_dir(home, datadir);

    return inside ? LS_OK : fn(datadir, option, home, prefix, ctx, err);
}

/* innodb_data_file_path is "PATH:SIZE[:...];...", and a PATH may be absolute. */
static enum ls_rc each_system_file(const char *datadir, home_fn *fn, void *ctx,
                                   struct ls_error *err)
{
    LS_AUTO char *home = ls_ctl_server_setting("innodb-data-home-dir");
    LS_AUTO char *list = ls_ctl_server_setting("innodb-data-file-path");
    enum ls_rc rc = LS_OK;

    for (const char *at = list != NULL ? list : "ibdata1"; rc == LS_OK && *at != '\0';) {
        LS_AUTO char *path = ls_ctl_format("%s/%.*s",
                                           at[0] == '/'                      ? ""
                                           : home != NULL && home[0] != '\0' ? home
                                                                             : ".",
                                           (int)strcspn(at, ":;"), at);
        char *name = strrchr(path, '/');

        *name++ = '\0';
        rc = visit_if_external(datadir,
                               home != NULL && at[0] != '/' ? "innodb_data_home_dir"
                                                            : "innodb_data_file_path",
                               path, name, fn, ctx, err);
        at += strcspn(at, ";");
        at += *at == ';';
    }
    return rc;
}

static enum ls_rc each_home(const char *datadir, home_fn *fn, void *ctx, struct ls_error *err)
{
    static const struct {
        const char *setting, *option, *prefix;
    } homes[] = {
        {"innodb-log-group-home-dir", "innodb_log_group_home_dir", "ib_logfile"},
        {"innodb-undo-directory", "innodb_undo_directory", "undo"},
        {"aria-log-dir-path", "aria_log_dir_path", "aria_log"},
    };

    LS_TRY(each_system_file(datadir, fn, ctx, err));
    for (size_t i = 0; i < sizeof(homes) / sizeof(homes[0]); i++) {
        LS_AUTO char *dir = ls_ctl_server_setting(homes[i].setting);

        LS_TRY(dir != NULL
                   ? visit_if_external(datadir, homes[i].option, dir, homes[i].prefix, fn, ctx, err)
                   : LS_OK);
    }
    return LS_OK;
}

static bool is_configured(const char *datadir)
{
    LS_AUTO char *configured = ls_ctl_default_datadir();

    return is_same_dir(configured, datadir);
}

/* Not a database whose name begins like it. */
static bool is_engine_file(const char *dir, const char *name, const char *prefix)
{
    const char *rest = name + strlen(prefix);
    LS_AUTO char *path = ls_ctl_format("%s/%s", dir, name);
    bool is_dir = false;

    (void)ls_file_is_dir(path, &is_dir, NULL);
    return !is_dir && (rest[strspn(rest, ".0123456789")] == '\0' || strcmp(rest, "_control") == 0);
}

static enum ls_rc find_file(const char *datadir, const char *option, const char *home,
                            const char *prefix, void *ctx, struct ls_error *err)
{
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};
    struct ls_restore_dir_facts *f = ctx;
    enum ls_rc rc = ls_file_list_dir(home, prefix, "", &list, err);

    for (size_t i = 0; rc == LS_OK && i < list.count; i++) {
        if (f->external_option == NULL && is_engine_file(home, list.names[i], prefix)) {
            f->external_option = option;
            snprintf(f->external_file, sizeof(f->external_file), "%s/%s", home, list.names[i]);
        }
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

static enum ls_rc warn(const char *datadir, const char *option, const char *home,
                       const char *prefix, void *ctx, struct ls_error *err)
{
    ls_ctl_warn("The copy has its %s in its own directory. Start it without this machine's %s",
                prefix, option);
    return LS_OK;
}

/* If f->path is the option files' datadir, notes the first file of the old database in such a
 * place. */
static enum ls_rc external_dirs_find_file(struct ls_restore_dir_facts *f, struct ls_error *err)
{
    return is_configured(f->path) ? each_home(f->path, find_file, f, err) : LS_OK;
}

/* For another directory, warns that those options must not be used with it. */
static enum ls_rc external_dirs_warn(const char *datadir, struct ls_error *err)
{
    return is_configured(datadir) ? LS_OK : each_home(datadir, warn, NULL, err);
}

/* By a copy, since it may lead to another disk. It replaces no file. */
static enum ls_rc move_file(const char *datadir, const char *home, const char *name,
                            struct ls_argv *made, struct ls_error *err)
{
    LS_AUTO char *source = ls_ctl_format("%s/%s", datadir, name);
    LS_AUTO char *target = ls_ctl_format("%s/%s", home, name);
    LS_AUTO_FD int from = -1, to = -1;
    LS_AUTO uint8_t *block = ls_alloc(BLOCK_BYTES);
    size_t got = BLOCK_BYTES;

    LS_TRY(ls_file_open(source, LS_FILE_READ, &from, err));
    LS_TRY(ls_folder_create_file(target, &to, err));
    ls_argv_add(made, "%s", target);
    for (uint64_t at = 0; got == BLOCK_BYTES; at += got) {
        LS_TRY(ls_file_read_at(from, block, BLOCK_BYTES, at, &got, target, err));
        LS_TRY(ls_file_write_at(to, block, got, at, target, err));
    }
    LS_TRY(ls_file_sync_data(to, target, err));
    LS_TRY(ls_folder_give(target, datadir, err));
    LS_TRY(ls_file_sync_dir(home, err));
    return ls_file_unlink(source, err);
}

static enum ls_rc move_files(const char *datadir, const char *option, const char *home,
                             const char *prefix, void *made, struct ls_error *err)
{
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};
    enum ls_rc rc = ls_tree_make_dir(home, LS_TREE_PRIVATE, err);

    rc = rc == LS_OK ? ls_folder_give(home, datadir, err) : rc == LS_E_EXISTS ? LS_OK : rc;
    rc = rc != LS_OK ? rc : ls_file_list_dir(datadir, prefix, "", &list, err);
    for (size_t i = 0; rc == LS_OK && i < list.count; i++) {
        if (is_engine_file(datadir, list.names[i], prefix)) {
            rc = move_file(datadir, home, list.names[i], made, err);
        }
    }
    return rc;
}

/* Moves the files there, if this is the option files' datadir. An error leaves none of them
 * there. */
static enum ls_rc external_dirs_fill(const char *datadir, struct ls_error *err)
{
    LS_AUTO_BY(ls_argv_free) struct ls_argv made = {};
    enum ls_rc rc = is_configured(datadir) ? each_home(datadir, move_files, &made, err) : LS_OK;

    for (size_t i = 0; rc != LS_OK && i < made.count; i++) {
        (void)ls_file_unlink(made.items[i], NULL);
    }
    return rc;
}

/* ---- moving a data directory aside ---- */

/* --move-aside: empties the server's data directory into another one. The directory itself stays,
 * because it may be a mount point. */

#define STANDARD_ERROR 2

/* It is the datadir of the option files. */
static bool aside_is_possible(const char *datadir)
{
    LS_AUTO char *configured = ls_ctl_default_datadir();

    return ls_file_is_same(datadir, configured);
}

static enum ls_rc add_size(void *ctx, const struct ls_folder_entry *e, struct ls_error *err)
{
    *(uint64_t *)ctx += e->size;
    return LS_OK;
}

static char *parent_of(const char *path)
{
    size_t size = strlen(path);

    while (size > 1 && path[size - 1] == '/') {
        size--;
    }
    while (size > 1 && path[size - 1] != '/') {
        size--;
    }
    return ls_ctl_format("%.*s", (int)size, path);
}

/* An error is a refusal. */
static enum ls_rc aside_check(const char *datadir, const char *aside, struct ls_error *err)
{
    LS_AUTO char *parent = parent_of(aside);
    uint64_t bytes = 0;

    if (!aside_is_possible(datadir)) {
        return ls_error_set(err, LS_E_INVAL,
                            "--move-aside empties only the datadir of the option files, and %s is "
                            "another directory",
                            datadir);
    }
    if (ls_local_server_runs()) {
        return ls_error_set(err, LS_E_BUSY, "a server runs on %s. Stop it first", datadir);
    }
    if (aside[0] != '/' || ls_file_exists(aside) || !ls_file_exists(parent) ||
        ls_file_is_same(parent, datadir) || ls_file_is_below(parent, datadir)) {
        return ls_error_set(err, LS_E_INVAL,
                            "--move-aside needs the absolute path of a new directory outside of "
                            "%s, not '%s'",
                            datadir, aside);
    }
    if (ls_file_on_same_disk(parent, datadir)) {
        return LS_OK;
    }
    LS_TRY(ls_folder_walk(datadir, add_size, &bytes, err));
    enum ls_rc rc = ls_disk_check_space(parent, bytes, err);
    return rc != LS_E_NOSPC ? rc
                            : ls_error_set(err, rc,
                                           "the disk of %s is too small for the files of %s. Name "
                                           "another with --move-aside",
                                           aside, datadir);
}

/* mv also moves between file systems, and keeps owners and labels. */
static enum ls_rc aside_move(const char *datadir, const char *aside, struct ls_error *err)
{
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};
    LS_AUTO_BY(ls_argv_free) struct ls_argv a = {};
    int pid;

    LS_TRY(ls_file_list_dir(datadir, "", "", &list, err));
    LS_TRY(ls_tree_make_dir(aside, LS_TREE_PRIVATE, err));
    ls_argv_add_all(&a, (const char *[]){"mv", "-t", aside, NULL});
    for (size_t i = 0; i < list.count; i++) {
        if (!ls_tree_is_dots(list.names[i]) && strcmp(list.names[i], LS_FOLDER_LOST) != 0) {
            ls_argv_add(&a, "%s/%s", datadir, list.names[i]);
        }
    }
    const struct ls_spawn_plan plan = {.argv = a.items,
                                       .input = LS_SPAWN_NOTHING,
                                       .output = LS_SPAWN_NOTHING,
                                       .errors = STANDARD_ERROR,
                                       .own_session = true};
    if (ls_spawn(&plan, &pid) != 0 || ls_spawn_wait(pid) != 0) {
        return ls_error_set(err, LS_E_IO, "mv has failed, and some files of %s may be in %s",
                            datadir, aside);
    }
    return ls_file_sync_all(aside, err);
}

/* ---- the command ---- */

static struct {
    const char *datadir, *to, *before, *aside;
    int64_t timeline;
    struct ls_tables_choice tables;
} opt = {.timeline = -1};

struct restore {
    struct ls_rebuild *rebuild;
    char *datadir;
    enum ls_restore_action action;
    bool moves;          /* its files go aside first */
    struct ls_uuid uuid; /* of the new cluster */
};

static enum ls_ctl_exit read_goal(struct ls_restore_goal *goal)
{
    struct ls_error err = {};
    int64_t first, last;

    goal->timeline = opt.timeline < 0           ? 0
                     : opt.timeline < INT32_MAX ? (int)opt.timeline
                                                : INT32_MAX;
    if ((opt.to == NULL) == (opt.before == NULL) ||
        (opt.datadir != NULL && opt.datadir[0] != '\0') == (opt.tables.names.count > 0)) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "Give either --datadir or --table, and either --to or --before");
    }
    if (opt.tables.names.count == 0 &&
        (opt.tables.as != NULL || opt.tables.replace ||
         (ls_rebuild_choice.scratch != NULL && goal->mirror == NULL))) {
        return ls_ctl_fail(LS_CTL_USAGE, "--as, --replace and --scratch need --table");
    }
    if (opt.aside != NULL && opt.tables.names.count > 0) {
        return ls_ctl_fail(LS_CTL_USAGE, "--move-aside needs --datadir");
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

static enum ls_rc stop_at_content(void *ctx, const struct ls_folder_entry *e, struct ls_error *err)
{
    return e->is_dir && strcmp(e->relative, LS_FOLDER_LOST) == 0 ? LS_OK : LS_E_EXISTS;
}

static enum ls_rc gather_facts(struct ls_restore_dir_facts *f, struct ls_error *err)
{
    LS_AUTO char *mark = ls_ctl_format("%s/" LS_REBUILD_UNFINISHED, f->path);
    LS_AUTO_BY(ls_file_list_free) struct ls_file_list list = {};
    enum ls_rc rc = ls_file_list_dir(f->path, "", "", &list, err);

    f->exists = rc != LS_E_NOTFOUND;
    rc = rc != LS_OK ? rc : ls_folder_walk(f->path, stop_at_content, NULL, err);
    f->has_files = rc == LS_E_EXISTS;
    f->unfinished = ls_file_exists(mark);
    if (f->has_files) {
        return LS_OK;
    }
    return rc != LS_OK && f->exists ? rc : external_dirs_find_file(f, err);
}

static enum ls_rc plan_directory(struct restore *r, struct ls_error *err)
{
    struct ls_restore_dir_facts facts = {.path = r->datadir};
    enum ls_rc rc = gather_facts(&facts, err);

    rc = rc != LS_OK ? rc : ls_restore_plan_dir(&facts, &r->action, err);
    LS_ASSERT(rc != LS_OK || !facts.has_files); /* a failed restore removes all that is there */
    return rc;
}

/* Before the question. */
static enum ls_rc plan_target(struct restore *r, struct ls_error *err)
{
    struct ls_restore_dir_facts facts = {.path = r->datadir};

    LS_TRY(gather_facts(&facts, err));
    if (facts.has_files && opt.aside != NULL) {
        LS_TRY(aside_check(r->datadir, opt.aside, err));
        LS_TRY(external_dirs_find_file(&facts, err));
        facts.has_files = false;
        r->moves = true;
    }
    facts.is_configured = aside_is_possible(r->datadir);
    return ls_restore_plan_dir(&facts, &r->action, err);
}

/* The route may end in the node's own log, which moves along. */
static enum ls_rc move_aside(struct restore *r, struct ls_error *err)
{
    struct ls_source *log = &r->rebuild->source;

    LS_TRY(aside_check(r->datadir, opt.aside, err));
    LS_TRY(aside_move(r->datadir, opt.aside, err));
    ls_ctl_say(LS_CTL_PLAIN, "The former files are in %s.", opt.aside);
    if (ls_file_is_same(log->dir, r->datadir)) {
        free(log->dir);
        log->dir = ls_ctl_format("%s", opt.aside);
    }
    return LS_OK;
}

/* A bootstrap without a log prefers these files to the option files. */
static enum ls_rc keep_settings(const struct restore *r, struct ls_error *err)
{
    const enum ls_cluster_switch transparent = r->rebuild->route.settings.transparent;
    const struct ls_gtid since = {r->uuid, transparent == LS_SWITCH_ON};
    const struct ls_gtid engines = {r->uuid, r->rebuild->route.settings.other_engines};

    if (transparent != LS_SWITCH_ON && transparent != LS_SWITCH_OFF) {
        return LS_OK;
    }
    const enum ls_rc rc = ls_recovery_mark_set(r->datadir, LS_MARK_TRANSPARENT, &since, err);
    return rc == LS_OK ? ls_recovery_mark_set(r->datadir, LS_MARK_OTHER_ENGINES, &engines, err)
                       : rc;
}

/* Keeps the database out of the cluster that it is from. */
static enum ls_rc mark_restored(const struct restore *r, struct ls_error *err)
{
    struct ls_gtid from = {.seqno = r->rebuild->route.seqno};

    if (!ls_uuid_parse(ls_ctl_json_get(r->rebuild->route.backup->record, "cluster_uuid"),
                       &from.uuid)) {
        return ls_error_set(err, LS_E_CORRUPT, "backup %s names no cluster",
                            r->rebuild->route.backup->name);
    }
    LS_TRY(ls_recovery_mark_set(r->datadir, LS_MARK_RESTORED, &from, err));
    return ls_folder_give(r->datadir, r->datadir, err);
}

/* Only `refuse` rules out, in every cluster format, writes to such tables that the log lacks. The
 * query opens no table, which for FEDERATED would reach its server. */
static enum ls_rc warn_of_other_engines(const struct ls_rebuild *r, struct ls_error *err)
{
    if (r->route.settings.other_engines == LS_ENGINES_REFUSE) {
        return LS_OK;
    }
    json_auto_t *tables = ls_ctl_rows(
        r->server.node,
        "SELECT TABLE_SCHEMA AS db, TABLE_NAME AS name, ENGINE AS engine"
        " FROM information_schema.TABLES WHERE ENGINE <> 'InnoDB' AND TABLE_SCHEMA NOT IN"
        " ('mysql', 'sys', 'information_schema', 'performance_schema') ORDER BY 1, 2");

    LS_EACH_JSON (table, tables) {
        const char *engine = ls_ctl_json_get(table, "engine");

        if (ls_local_write_engine_keeps_rows(engine)) {
            ls_ctl_warn("%s.%s is in %s, whose rows are not replicated. What was written to it "
                        "after the backup may be lost",
                        ls_ctl_json_get(table, "db"), ls_ctl_json_get(table, "name"), engine);
        }
    }
    return ls_check_query(tables != NULL, r->server.node, err);
}

static enum ls_rc fill_directory(struct restore *r, struct ls_error *err)
{
    LS_AUTO char *mark = ls_ctl_format("%s/" LS_REBUILD_UNFINISHED, r->datadir);
    enum ls_rc rc = ls_file_replace(mark, "", 0, err);

    rc = rc != LS_OK ? rc : ls_rebuild_run(r->rebuild, r->datadir, err);
    rc = rc != LS_OK ? rc : warn_of_other_engines(r->rebuild, err);
    rc = rc != LS_OK ? rc : ls_scratch_finish(&r->rebuild->server, &r->uuid, err);
    ls_scratch_close(&r->rebuild->server);
    rc = rc != LS_OK ? rc : ls_rebuild_untie(r->datadir, false, err);
    rc = rc != LS_OK ? rc : keep_settings(r, err);
    rc = rc != LS_OK ? rc : mark_restored(r, err);
    rc = rc != LS_OK ? rc : external_dirs_fill(r->datadir, err);
    rc = rc != LS_OK ? rc : ls_file_sync_all(r->datadir, err);
    rc = rc != LS_OK ? rc : ls_file_unlink(mark, err);
    return rc != LS_OK ? rc : ls_file_sync_dir(r->datadir, err);
}

static enum ls_rc make_directory(struct restore *r, struct ls_error *err)
{
    enum ls_rc rc = plan_directory(r, err); /* again, after the question */
    bool exists = r->action == LS_RESTORE_FILL;

    rc = rc != LS_OK || exists ? rc : ls_tree_make_dir(r->datadir, LS_TREE_PRIVATE, err);
    if (rc == LS_OK && (rc = fill_directory(r, err)) != LS_OK) {
        (void)ls_folder_remove(r->datadir, exists, NULL);
    }
    return rc;
}

static void print_next_step(void)
{
    ls_ctl_say(LS_CTL_PLAIN,
               "To make it the first node of a cluster, run 'lockstepctl init NAME'.");
    if (ls_setup_effect_is_node()) {
        ls_ctl_say(LS_CTL_PLAIN, "If all machines keep their addresses, option files and "
                                 "certificates, run 'galera_new_cluster' instead.");
    }
}

static void print_settings(const struct ls_cluster_settings *s)
{
    if (s->transparent == LS_SWITCH_ON) {
        ls_ctl_say(LS_CTL_PLAIN, "cluster.transparent was on at that point, and stays on.");
    } else if (s->transparent == LS_SWITCH_UNKNOWN) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "This backup does not carry cluster.transparent, and no log does. If it was on, "
                   "add --transparent to init, or run 'lockstepctl set cluster.transparent=yes' "
                   "before clients connect.");
    }
    if (s->other_engines != LS_ENGINES_UNSET) {
        ls_ctl_say(LS_CTL_PLAIN, "cluster.other_engines was %s at that point, and stays so.",
                   ls_engine_policy_name(s->other_engines));
    }
}

static enum ls_ctl_exit print_result(const struct restore *r, bool done)
{
    const struct ls_cluster_settings *settings = &r->rebuild->route.settings;
    json_t *result = ls_rebuild_json(r->rebuild);

    json_object_set_new(result, "transparent",
                        settings->transparent == LS_SWITCH_UNKNOWN
                            ? json_null()
                            : json_boolean(settings->transparent == LS_SWITCH_ON));
    const enum ls_engine_policy engines = ls_engine_policy_in_force(settings->other_engines);
    json_object_set_new(result, "other_engines",
                        settings->transparent == LS_SWITCH_UNKNOWN
                            ? json_null()
                            : json_string(ls_engine_policy_name(engines)));
    json_object_update_new(result, json_pack("{s:b, s:s?}", "restored", done, "cluster_uuid",
                                             done ? LS_UUID_STR(&r->uuid) : NULL));
    ls_ctl_print_json(result);
    const char *flaw =
        r->rebuild->suspect      ? ", but from a backup that may have lost commits"
        : r->rebuild->incomplete ? ", but it may lack later commits"
        : json_array_size(r->rebuild->unreadable) > 0
            ? ", but some tables cannot be read. Install the plugins and keys that they need"
            : "";
    if (done) {
        ls_ctl_say(flaw[0] == '\0' ? LS_CTL_GOOD : LS_CTL_BAD,
                   "Restored %s to seqno %" PRId64 ", as the new cluster %s%s.", r->datadir,
                   r->rebuild->route.seqno, LS_UUID_STR(&r->uuid), flaw);
        print_settings(settings);
    }
    if (done && aside_is_possible(r->datadir)) {
        print_next_step();
    }
    if (done && ls_store_is_configured(r->rebuild->store)) {
        ls_ctl_say(LS_CTL_PLAIN, "If it replaces the old cluster, run 'lockstepctl backup "
                                 "--take-over' once it is started.");
    }
    return flaw[0] == '\0' ? LS_CTL_OK : LS_CTL_PROBLEM;
}

/* The node's log has chosen the history, and a restore in place runs without that log. */
static void name_timeline(const struct ls_rebuild *r)
{
    if (r->ancestry.has_log && r->route.timeline != 0 && !ls_goal_is_latest(&r->goal)) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "To restore this point without the node's data, add --timeline %d.",
                   r->route.timeline);
    }
}

static enum ls_ctl_exit restore(struct restore *r)
{
    struct ls_error err = {};
    enum ls_ctl_exit code = LS_CTL_OK;
    enum ls_rc rc = plan_target(r, &err);

    rc = rc != LS_OK ? rc : external_dirs_warn(r->datadir, &err);
    rc = rc != LS_OK ? rc : ls_rebuild_plan(r->rebuild, &err);
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_REFUSED, "Nothing was written: %s", err.text);
    }
    if (r->moves) {
        ls_ctl_say(LS_CTL_BOLD, "Move the files of %s to %s.", r->datadir, opt.aside);
    }
    ls_rebuild_print_plan(r->rebuild, r->datadir);
    if (ls_ctl_common.dry_run) {
        name_timeline(r->rebuild);
    }
    bool confirmed = ls_ctl_confirm(&code, "Restore?");
    if (confirmed && r->moves && move_aside(r, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "Nothing was restored: %s", err.text);
    }
    if (confirmed && make_directory(r, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "The restore has failed, and its files are removed: %s",
                           err.text);
    }
    return code == LS_CTL_OK ? print_result(r, confirmed) : code;
}

/* A data directory is made without a login. */
static enum ls_ctl_exit choose_history(struct ls_rebuild *rebuild)
{
    LS_AUTO_NODE struct ls_ctl_node *n = NULL;
    struct ls_error err = {};

    if (opt.tables.names.count > 0 && (n = ls_ctl_open_first()) == NULL) {
        return LS_CTL_FAILED;
    }
    return ls_rebuild_bind(rebuild, n, &err) == LS_OK
               ? LS_CTL_OK
               : ls_ctl_fail(LS_CTL_REFUSED, "Nothing was restored: %s", err.text);
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO_BY(ls_rebuild_close) struct ls_rebuild rebuild = {};
    enum ls_ctl_exit code = ls_rebuild_open(&rebuild, arguments);

    ls_ctl_show_steps();
    code = code != LS_CTL_OK ? code : read_goal(&rebuild.goal);
    code = code != LS_CTL_OK || opt.timeline >= 0 ? code : choose_history(&rebuild);
    if (code == LS_CTL_OK && opt.tables.names.count > 0) {
        code = ls_tables_restore(&rebuild, &opt.tables);
    } else if (code == LS_CTL_OK) {
        struct restore r = {.rebuild = &rebuild, .datadir = ls_service_absolute(opt.datadir)};

        code = r.datadir != NULL ? restore(&r)
                                 : ls_ctl_fail(LS_CTL_USAGE, "Give --datadir as an absolute path");
        free(r.datadir);
    }
    return code;
}

static const struct ls_ctl_option options[] = {
    {"datadir", "PATH", "A new directory, or one that is empty but for `lost+found`.",
     .text = &opt.datadir},
    {"move-aside", "DIR",
     "If `--datadir` has the stopped server's files, first move them into this new directory.",
     .text = &opt.aside},
    {"table", "DB.TABLE",
     "Bring this table, or with `DB.*` this database, into the running cluster instead.",
     .list = &opt.tables.names},
    {"as", "DB.TABLE", "Another name for the one table, or as `DB.*` for the one database.",
     .text = &opt.tables.as},
    {"replace", NULL,
     "Replace an existing table, and with `DB.*` also a view, routine or event. Its present rows "
     "or text are lost.",
     .flag = &opt.tables.replace},
    {"before", "SEQNO", "Restore everything before this seqno.", .text = &opt.before},
    {"to", "TIME",
     "Stop before the first transaction of this time or later. `latest` restores all that the "
     "archive has, and then the later commits in the local node's log.",
     .text = &opt.to},
    {"timeline", "N",
     "Follow this timeline, even if it is not the local node's history. 0 allows any timeline. "
     "Default: the local node's history, or else the archive's last.",
     .number = &opt.timeline},
    LS_REBUILD_OPTIONS,
    {0},
};

const struct ls_ctl_command ls_ctl_restore_command = {
    .name = "restore",
    .arguments = "[DIR]",
    .max_arguments = 1,
    .summary = "Restore a table, a database or all data as of a time or seqno",
    .description =
        "The command copies a backup, and replays the archived log on it in a temporary `mariadbd` "
        "that has no network. That server must be of the backup's release series. " LS_STORE_HELP
        "\n\n"
        "    lockstepctl restore --before 4711 --table shop.orders\n"
        "    lockstepctl restore --to latest --datadir /var/tmp/copy\n\n" LS_MOMENT_HELP "\n\n"
        "The command first checks the backup and each log entry that it needs, and `--dry-run` "
        "stops after that. Without `--dry-run`, a backup in a bucket is checked while it is "
        "fetched. The command refuses if it finds a gap, corruption, a missing key, or DDL whose "
        "result the log lacks. It also refuses a point beyond the end of the archive, or one that "
        "it cannot prove to be in the local node's history.\n\n"
        "If a replayed statement has another result than in the cluster, the command removes its "
        "files, and exits with 3. If the result may lack commits, or if the server cannot read a "
        "table, the command keeps the files, and exits with 1.\n\n"
        "With `--datadir`, the command does not touch a running cluster. The new data directory "
        "belongs to the server's user, and has a new cluster state UUID and no write-set log.\n\n"
        "With `--table`, the command copies InnoDB tables into the running cluster, with their "
        "foreign keys, triggers and history. It compares their checksums before it gives them "
        "their names. It refuses to overwrite a table unless you give `--replace`. `DB.*` also "
        "restores sequences, views, routines and events. It leaves existing objects alone, and "
        "names each object that is not as it was at the restored point. The command then exits "
        "with 1, as it does for a broken view or a row without its parent. With `--as 'DB.*'`, the "
        "objects of the copy refer to each other, and its events are disabled.\n\n"
        "The JSON has these fields:\n\n"
        "- Always: `restored`, `backup`, `timeline`, `seqno`, `transactions`, `suspect`, "
        "`incomplete`, the `unreadable` tables, and `transparent` and `other_engines` (null if "
        "unknown). `last` and `next` are the transactions before and after the restored point.\n"
        "- With `--datadir`: `cluster_uuid`.\n"
        "- With `--table`: `tables` (`name`, `rows`, `versions_left_out`), `broken_keys`, "
        "`broken_views` and `dropped_triggers` (`name`, `definition`). Three more lists have a "
        "`kind` and a `name` for each entry: the other restored `objects`, those `not_restored` "
        "(with a `reason`), and those that are still `missing` beside a named table.\n"
        "- For a database under another name: `keys_left_out`, `unreadable_views`, and the objects "
        "that use `other_databases` (`databases`).",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
