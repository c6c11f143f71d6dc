/* lockstepctl migrate switch: prepares one stopped node for the other provider. Everything is
 * checked before the first change, and each change can be repeated. */
#include "gcomm/options/option_table.h"
#include "gcomm/options/provider_options.h"
#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/server_paths.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/cmd/migrate/plan.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/host/open_invitations.h"
#include "plugin/ctl/host/option_edits.h"
#include "plugin/ctl/host/provider_edits.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/os/admin.h"
#include "sst/state/fence.h"
#include "sst/state/files.h"
#include "sst/state/grastate.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LOCKSTEP_LIBRARY "/usr/lib/lockstep/liblockstep.so"
#define GALERA_LIBRARY "/usr/lib/galera/libgalera_smm.so"
#define GRASTATE_MAX 65536

/* ---- the stopped node ---- */

/* Decides whether a stopped node can be switched, and what becomes of its position (rule 38).
 * Galera continues any node that has the cluster state UUID and a seqno in its cache, whatever came
 * before that seqno. A node that cannot be shown to have the fenced data must lose its position. */

struct migrate_stopped {
    enum ls_ctl_provider target;
    bool configured; /* the option files name the target already */
    bool bootstrap, rebuild;
    const struct ls_gtid *wanted; /* NULL: any position */
    struct ls_grastate state;
    const struct ls_fence *fence; /* NULL: the node has none */
};

enum migrate_fate {
    MIGRATE_KEEP,    /* the position in grastate.dat stays */
    MIGRATE_RESTORE, /* the node crashed at the fence, whose position is written there */
    MIGRATE_DISCARD, /* the position is removed, so that the node receives an SST */
    MIGRATE_LIFT,    /* the node stays with Lockstep as it is, and its fence is lifted */
};

#define REBUILD_ADVICE                                                                             \
    "If another node runs %s already, do not start this one as it is: switch it with --rebuild, "  \
    "and it receives an SST"

static bool is_known(const struct ls_gtid *at)
{
    return at->seqno >= 0 && !ls_uuid_is_zero(&at->uuid);
}

/* The fence that the node leaves Lockstep with; NULL: none. */
static const struct ls_fence *leaving_fence(const struct migrate_stopped *s)
{
    return s->target == LS_CTL_GALERA && !s->configured ? s->fence : NULL;
}

static bool crashed_at_fence(const struct migrate_stopped *s)
{
    const struct ls_fence *f = leaving_fence(s);

    return f != NULL && f->flushed && !f->lifted && s->state.position.seqno < 0 &&
           ls_uuid_equal(&s->state.position.uuid, &f->position.uuid);
}

static enum ls_ctl_exit refuse_unclean(const struct migrate_stopped *s)
{
    bool held = leaving_fence(s) != NULL && !s->fence->lifted;

    return ls_ctl_fail(LS_CTL_REFUSED,
                       "This node was not shut down cleanly: grastate.dat has no seqno. Its last "
                       "commits may be only in the old provider's files or on other nodes. Nothing "
                       "was changed. " REBUILD_ADVICE
                       ". Otherwise %sstart all nodes, and fence again",
                       ls_migrate_name(s->target),
                       held ? "lift the fence on each node (switch --to lockstep), " : "");
}

static enum ls_ctl_exit check_position(const struct migrate_stopped *s, const struct ls_gtid *at)
{
    if (s->wanted != NULL &&
        (at->seqno != s->wanted->seqno || !ls_uuid_equal(&at->uuid, &s->wanted->uuid))) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "This node stopped at %s:%" PRId64 ", not at %s:%" PRId64
                           ". Nothing was changed. " REBUILD_ADVICE
                           ". Otherwise bootstrap the node with the highest seqno, or start all "
                           "nodes and fence again",
                           LS_UUID_STR(&at->uuid), at->seqno, LS_UUID_STR(&s->wanted->uuid),
                           s->wanted->seqno, ls_migrate_name(s->target));
    }
    if (s->wanted == NULL && s->bootstrap && !s->state.safe_to_bootstrap) {
        return ls_ctl_fail(
            LS_CTL_REFUSED,
            "This node did not stop last (safe_to_bootstrap is 0), "
            "so other nodes may have newer data. Nothing was changed. Bootstrap the one that did. "
            "If none did, bootstrap the one with the highest seqno in grastate.dat, and add its "
            "position. This node's is: --position %s:%" PRId64,
            LS_UUID_STR(&at->uuid), at->seqno);
    }
    return LS_CTL_OK;
}

/* Anything but LS_CTL_OK: the refusal has been printed. */
static enum ls_ctl_exit migrate_decide(const struct migrate_stopped *s, enum migrate_fate *fate)
{
    const struct ls_fence *fence = leaving_fence(s);
    bool restores = crashed_at_fence(s);
    const struct ls_gtid *at = restores ? &s->fence->position : &s->state.position;
    bool lifts = s->target == LS_CTL_LOCKSTEP && s->configured && s->fence != NULL;

    *fate = s->rebuild ? MIGRATE_DISCARD
            : restores ? MIGRATE_RESTORE
            : lifts    ? MIGRATE_LIFT
                       : MIGRATE_KEEP;
    if (s->rebuild || (lifts && !s->bootstrap)) {
        return LS_CTL_OK;
    }
    if (!s->bootstrap && ls_uuid_is_zero(&at->uuid) && ls_uuid_is_zero(&s->state.ddl.uuid) &&
        (s->configured || fence != NULL)) {
        *fate = MIGRATE_DISCARD; /* as an earlier run has decided */
        return LS_CTL_OK;
    }
    if (!is_known(at)) {
        return refuse_unclean(s);
    }
    if (fence != NULL && !s->bootstrap && !ls_fence_proves(fence, at)) {
        *fate = MIGRATE_DISCARD;
    }
    return check_position(s, at);
}

/* ---- the key of the log ---- */

/* Gives a node that comes to Lockstep the key of its write-set log, without which a server that can
 * encrypt tables would not start. */

struct migrate_log_key {
    char *path; /* beside the option file; NULL: no key is needed */
    char *line; /* the edits point to it */
};

#define ADDED_OPTIONS "wsrep_provider_options=\""

/* The last line with the provider's options, or else the one that names the provider. */
struct place {
    char *path, *options;
    int line;
};

static void note_place(const struct ls_ctl_setting *s, void *ctx)
{
    struct place *p = ctx;
    const bool has_options = strcmp(s->name, "wsrep-provider-options") == 0;

    if (ls_ctl_is_server_group(s->group) && s->value != NULL &&
        (has_options || (p->options == NULL && strcmp(s->name, "wsrep-provider") == 0))) {
        free(p->path);
        free(p->options);
        *p = (struct place){ls_ctl_format("%s", s->path),
                            has_options ? ls_ctl_format("%s", s->value) : NULL, s->line};
    }
}

/* --tune may add a line with options too, somewhere else. Takes it away, and returns its value with
 * the closing quote. */
static const char *take_added_options(struct ls_option_edits *edits)
{
    for (size_t i = 0; i < edits->count; i++) {
        const char *line = edits->items[i].added[1];

        if (line != NULL && strncmp(line, ADDED_OPTIONS, strlen(ADDED_OPTIONS)) == 0) {
            edits->items[i].added[1] = NULL;
            return line + strlen(ADDED_OPTIONS);
        }
    }
    return "\"";
}

/* Adds log.key_file to the other edits. */
static struct migrate_log_key log_key_plan(struct ls_option_edits *edits)
{
    struct migrate_log_key key = {};
    struct place p = {};

    if (ls_setup_secrecy_log_option()[0] != '\0') {
        (void)ls_ctl_option_files_read(note_place, &p, NULL);
    }
    if (p.path == NULL) {
        return key;
    }
    LS_AUTO char *path = p.path, *options = p.options;
    const char *slash = path[0] == '/' ? strrchr(path, '/') : NULL;
    struct ls_option_edit *e = ls_option_edits_at(edits, path, p.line);

    key.path = slash != NULL ? ls_ctl_format("%.*s/lockstep-log.keys", (int)(slash - path), path)
                             : ls_ctl_format(LS_SETUP_LOG_KEYS);
    if (options != NULL) {
        const struct ls_ctl_setting s = {
            .path = path, .line = p.line, .name = "wsrep-provider-options"};

        ls_option_edits_set(
            edits, &s,
            ls_ctl_format("log.key_file=%s;%s", key.path, e->value != NULL ? e->value : options));
    } else {
        key.line =
            ls_ctl_format(ADDED_OPTIONS "log.key_file=%s;%s", key.path, take_added_options(edits));
        e->added[2] = key.line;
    }
    return key;
}

/* Before the edits are applied. */
static enum ls_rc log_key_create(const struct migrate_log_key *key, struct ls_error *err)
{
    LS_AUTO char *user = key->path != NULL ? ls_local_server_user() : NULL;

    return key->path != NULL ? ls_setup_secrecy_make_log_key(key->path, user, err) : LS_OK;
}

static void log_key_free(struct migrate_log_key *key)
{
    free(key->path);
    free(key->line);
}

/* ---- settings that were taken out ---- */

/* The settings that an earlier switch to Galera has taken out of the option files. The switch has
 * kept each old line as a comment. */

#define FILE_MAX (4 << 20)
#define COMMENT "# Before lockstepctl migrate: "
#define LOOSE "loose-"

static bool has_option(const char *options, const char *name)
{
    struct ls_option_pair pair;

    while (options != NULL && ls_options_next_pair(&options, &pair, NULL) == LS_OK) {
        if (strcmp(pair.name, name) == 0) {
            return true;
        }
    }
    return false;
}

static void check_options(const char *path, const char *former, const char *present)
{
    struct ls_option_pair pair;

    while (ls_options_next_pair(&former, &pair, NULL) == LS_OK) {
        if (ls_provider_option_is_own(pair.name) && !has_option(present, pair.name)) {
            ls_ctl_warn("The switch to Galera removed an option. To have it again, add '%s=%s' to "
                        "wsrep_provider_options in %s, and restart the server",
                        pair.name, pair.value, path);
        }
    }
}

/* The value in what follows a setting's name, without its quotes or comment. For free(). */
static char *value_in(const char *rest)
{
    rest += strspn(rest, " \t=");
    bool quoted = *rest == '"' || *rest == '\'';
    const char *ends = !quoted ? "#\r\n" : *rest == '"' ? "\"\r\n" : "'\r\n";

    return ls_ctl_format("%.*s", (int)strcspn(rest + quoted, ends), rest + quoted);
}

static void check_line(const char *path, const char *line)
{
    size_t size = strcspn(line, " \t=\r\n");
    LS_AUTO char *word = ls_ctl_format("%.*s", (int)size, line), *value = value_in(line + size);

    for (char *mark = word; (mark = strchr(mark, '_')) != NULL;) {
        *mark = '-';
    }
    const char *name = word + (strncmp(word, LOOSE, strlen(LOOSE)) == 0 ? strlen(LOOSE) : 0);
    LS_AUTO char *present = ls_ctl_server_setting(name);

    if (strcmp(name, "wsrep-provider-options") == 0) {
        check_options(path, value, present);
    } else if (present == NULL && ls_option_is_own_variable(name)) {
        ls_ctl_warn("The switch to Galera removed a setting. To have it again, add '%.*s' to "
                    "[mysqld] in %s, and restart the server%s",
                    (int)strcspn(line, "\r\n"), line, path,
                    strcmp(name, "lockstep-health-port") == 0
                        ? ". If lockstep-health has taken that port over, keep the daemon instead, "
                          "or first run 'systemctl disable --now lockstep-health'"
                        : "");
    }
}

static void note_file(const struct ls_ctl_setting *s, void *paths)
{
    json_object_set_new_nocheck(paths, s->path, json_true());
}

/* Warns of each that is still unset, such as the health port or the log's key. They are not put
 * back unasked: lockstep-health may have the port by now, and newer nodes never had the options. */
static void warn_of_removed(void)
{
    json_auto_t *paths = json_object();

    (void)ls_ctl_option_files_read(note_file, paths, NULL); /* main() has reported errors */
    for (void *i = json_object_iter(paths); i != NULL; i = json_object_iter_next(paths, i)) {
        const char *path = json_object_iter_key(i);
        LS_AUTO char *text = NULL;
        size_t size;

        if (ls_file_read_small(path, FILE_MAX, &text, &size, NULL) == LS_OK) {
            for (const char *at = text; (at = strstr(at, COMMENT)) != NULL;) {
                at += strlen(COMMENT);
                check_line(path, at + strspn(at, " \t"));
            }
        }
    }
}

/* ---- the command ---- */

static const char *position_text, *library, *datadir, *tune_text;
static bool bootstrap, rebuild;

static const struct ls_ctl_option options[] = {
    {"to", "PROVIDER", "`lockstep` or `galera`. Required.", .text = &ls_migrate_to},
    {"position", "UUID:SEQNO",
     "Refuse unless the node stopped at this position, which `migrate "
     "fence` prints.",
     .text = &position_text},
    {"bootstrap", NULL,
     "You will bootstrap this node. With `--position`, the command marks it as safe for that. "
     "Otherwise it checks that this node has stopped last.",
     .flag = &bootstrap},
    {"rebuild", NULL,
     "Discard this node's position, so that it receives an SST. Commits that only this node has "
     "are lost.",
     .flag = &rebuild},
    {"tune", "WAY",
     "Towards Lockstep, also write the setting that saves a sync in each commit. `safe` is "
     "`innodb_flush_log_at_trx_commit=0`, which loses no commit, and `galera` is "
     "`cluster.guarantees=galera`. Use the same on every node.",
     .text = &tune_text},
    {"provider", "FILE",
     "The provider's library. Default: `" LOCKSTEP_LIBRARY "` or `" GALERA_LIBRARY "`.",
     .text = &library},
    {"datadir", "DIR", "The data directory. Default: the server's.", .text = &datadir},
    {0}};

struct job {
    enum ls_ctl_provider target;
    bool configured; /* the option files name the target already */
    char data_dir[PATH_MAX];
    char cache_name[PATH_MAX];
    struct ls_provider_settings settings;
    char *grastate_path;
    struct ls_grastate state;
    char *state_dir; /* of grastate.dat and the fence */
    struct ls_fence fence;
    bool has_fence;
    enum migrate_fate fate;
    enum ls_provider_tune tune;
    struct ls_option_edits edits;
    struct migrate_log_key log_key;
    json_t *stale; /* paths to remove */
};

static void discard_line(enum ls_logger_level level, const char *text)
{
}

/* Also shows whether Lockstep starts with these options. */
static enum ls_ctl_exit read_settings(struct job *job)
{
    LS_AUTO char *data = datadir != NULL ? ls_ctl_format("%s", datadir) : ls_server_datadir();
    LS_AUTO char *home = ls_ctl_server_setting("wsrep_data_home_dir");
    LS_AUTO char *text = ls_ctl_server_setting("wsrep_provider_options");
    struct ls_provider_options *parsed = NULL;
    struct ls_error err = {};

    snprintf(job->data_dir, sizeof(job->data_dir), "%s", data);
    ls_logger_set_sink(discard_line);
    enum ls_rc rc = ls_provider_options_create(
        home != NULL && home[0] == '/' ? home : job->data_dir, NULL, &parsed, &err);
    if (rc == LS_OK) {
        rc = ls_provider_options_load(parsed, text, &err);
        ls_provider_options_get(parsed, &job->settings);
        ls_provider_options_text(parsed, "gcache.name", job->cache_name, sizeof(job->cache_name));
        ls_provider_options_destroy(parsed);
    }
    return rc == LS_OK ? LS_CTL_OK
                       : ls_ctl_fail(LS_CTL_REFUSED,
                                     "wsrep_provider_options: %s. Correct that in "
                                     "the option file. Nothing was changed",
                                     err.text);
}

static enum ls_ctl_exit check_library(struct job *job)
{
    LS_AUTO char *current = ls_ctl_server_setting("wsrep_provider");

    if (library == NULL) {
        library = job->target == LS_CTL_LOCKSTEP ? LOCKSTEP_LIBRARY : GALERA_LIBRARY;
    }
    if (current == NULL) {
        return ls_ctl_fail(LS_CTL_REFUSED, "No option file sets wsrep_provider. Name the server's "
                                           "file with --defaults-file");
    }
    const char *file = strrchr(current, '/');
    job->configured = ls_file_is_same(current, library) ||
                      strstr(file != NULL ? file : current, ls_migrate_word(job->target)) != NULL;
    if (library[0] != '/' || !ls_file_exists(library)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "There is no %s. Install %s, or give the absolute path "
                           "of its library with --provider",
                           library, ls_migrate_name(job->target));
    }
    return LS_CTL_OK;
}

/* Relative paths start at the data directory, as for the server. For free(). */
static char *path_in(const struct job *job, const char *dir, const char *name)
{
    return name[0] == '/'  ? ls_ctl_format("%s", name)
           : dir[0] == '/' ? ls_ctl_format("%s/%s", dir, name)
                           : ls_ctl_format("%s/%s/%s", job->data_dir, dir, name);
}

/* Galera writes grastate.dat before the server has shut InnoDB down, so that file cannot tell. */
static bool is_running(const struct job *job)
{
    static const char *const names[] = {"aria_log_control", "ibdata1"};
    bool locked = false;

    for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++) {
        LS_AUTO char *path = ls_ctl_format("%s/%s", job->data_dir, names[i]);

        locked = locked || ls_service_is_locked(path);
    }
    return locked;
}

static enum ls_ctl_exit read_state(struct job *job)
{
    struct ls_error err = {};
    LS_AUTO char *text = NULL;
    size_t size;

    job->state_dir = path_in(job, job->settings.base_dir, ".");
    job->has_fence = ls_fence_read(job->state_dir, &job->fence, NULL) != LS_E_NOTFOUND;
    job->grastate_path = path_in(job, job->settings.base_dir, "grastate.dat");
    enum ls_rc rc = ls_file_read_small(job->grastate_path, GRASTATE_MAX, &text, &size, &err);
    if (rc == LS_OK) {
        rc = ls_grastate_parse(text, size, &job->state, &err);
    }
    return rc == LS_OK ? LS_CTL_OK
                       : ls_ctl_fail(LS_CTL_FAILED,
                                     "Cannot read the position in %s: %s. Run this "
                                     "as root, on the node",
                                     job->grastate_path, err.text);
}

static enum ls_ctl_exit decide(struct job *job, const struct ls_gtid *wanted)
{
    struct migrate_stopped node = {.target = job->target,
                                   .configured = job->configured,
                                   .bootstrap = bootstrap,
                                   .rebuild = rebuild,
                                   .wanted = wanted,
                                   .state = job->state,
                                   .fence = job->has_fence ? &job->fence : NULL};
    enum ls_ctl_exit code = migrate_decide(&node, &job->fate);

    if (job->fate == MIGRATE_RESTORE) {
        job->state.position = job->fence.position;
    }
    return code;
}

/* A node that stays with Lockstep remembers the fence: other nodes may have been switched at it. */
static bool keeps_fence(const struct job *job)
{
    return job->has_fence && job->target == LS_CTL_LOCKSTEP && job->configured;
}

static void add_stale(struct job *job, const char *dir, const char *name)
{
    LS_AUTO char *path = path_in(job, dir, name);
    json_auto_t *text = json_string_nocheck(path);
    bool wanted = ls_file_exists(path);

    LS_EACH_JSON (item, job->stale) {
        const char *listed = json_string_value(item);

        /* A directory may be listed twice. A link and its file are two names, and both must go. */
        wanted = wanted && !(strcmp(strrchr(path, '/'), strrchr(listed, '/')) == 0 &&
                             ls_file_is_same(path, listed));
    }
    if (wanted) {
        json_array_append(job->stale, text);
    }
}

static void add_stale_log(struct job *job, const char *dir)
{
    struct ls_file_list list = {};
    LS_AUTO char *full = path_in(job, dir, "");

    if (ls_file_list_dir(full, "lockstep-", "", &list, NULL) == LS_OK) {
        for (size_t i = 0; i < list.count; i++) {
            const struct ls_state_file *file = ls_state_file_find(list.names[i]);

            if (file != NULL && file->at_switch == LS_FATE_REMOVED) {
                add_stale(job, dir, list.names[i]);
            }
        }
        ls_file_list_free(&list);
    }
}

/* After a clean shutdown the database has all that the old provider's files hold. Files of the
 * target are left from an earlier time, unless the node has been switched before. */
static void find_stale(struct job *job)
{
    if (job->target == LS_CTL_GALERA || !job->configured) {
        add_stale_log(job, job->settings.gcache_dir);
        add_stale_log(job, job->settings.base_dir);
    }
    if (job->target == LS_CTL_LOCKSTEP || !job->configured) {
        add_stale(job, job->settings.gcache_dir, job->cache_name);
    }
    add_stale(job, job->settings.base_dir, "gvwstate.dat");
}

static void print_position(const struct job *job)
{
    const struct ls_gtid *at = &job->state.position;

    if (job->fate == MIGRATE_RESTORE) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "This node crashed at the fence, with its data on disk up to %s:%" PRId64 ".",
                   LS_UUID_STR(&at->uuid), at->seqno);
    } else if (at->seqno >= 0) {
        ls_ctl_say(LS_CTL_PLAIN, "This node stopped cleanly at %s:%" PRId64 ".",
                   LS_UUID_STR(&at->uuid), at->seqno);
    }
    if (job->fate == MIGRATE_DISCARD) {
        ls_ctl_warn("%sIt will receive an SST, and commits that only it has will be lost",
                    rebuild || at->seqno < 0 ? "This node's position is discarded. "
                                             : "This node went past the fence. ");
    } else if (bootstrap && job->has_fence && job->fence.passed) {
        ls_ctl_warn("An earlier fence covered more nodes. If one of them runs Galera, do not "
                    "bootstrap this node: switch it without --bootstrap");
    }
    if (keeps_fence(job) && !job->fence.lifted) {
        ls_ctl_warn("This lifts the fence on this node. If any node has been started with Galera, "
                    "two clusters will take writes, and those of one will be lost");
    }
}

static void offer_tuning(const struct job *job)
{
    LS_AUTO char *flush = ls_ctl_server_setting("innodb_flush_log_at_trx_commit");
    bool lazy = flush != NULL && (strcmp(flush, "0") == 0 || strcmp(flush, "2") == 0);
    bool keeps_both = flush != NULL && strcmp(flush, "3") == 0;

    if (job->target == LS_CTL_LOCKSTEP && job->tune == LS_PROVIDER_TUNE_NONE && keeps_both &&
        job->settings.log_sync_majority) {
        ls_ctl_say(LS_CTL_PLAIN, "With innodb_flush_log_at_trx_commit=3, each commit syncs both "
                                 "the write-set log and InnoDB. To save one "
                                 "sync, run this with --tune safe.");
    }
    if (job->tune == LS_PROVIDER_TUNE_GALERA && lazy) {
        ls_ctl_warn(
            "innodb_flush_log_at_trx_commit is %s, so no commit will wait for a sync, and a "
            "power cut of all nodes loses the last ones. To prevent that, set it to 1 in the "
            "option file",
            flush);
    }
}

/* With both logs unsynced, commits would be lost. */
static enum ls_ctl_exit check_tuning(const struct job *job)
{
    if (job->tune == LS_PROVIDER_TUNE_SAFE && !job->settings.log_sync_majority) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "--tune safe needs a synced write-set log. Remove log.sync=none and "
                           "cluster.guarantees from wsrep_provider_options. Nothing was changed");
    }
    return LS_CTL_OK;
}

static void print_plan(const struct job *job)
{
    size_t stale = json_array_size(job->stale);

    print_position(job);
    for (size_t i = 0; i < job->edits.count; i++) {
        const struct ls_option_edit *e = &job->edits.items[i];

        if (!e->kept) {
            ls_ctl_say(LS_CTL_PLAIN, "%s, line %d: %s %s%s", e->path, e->line, e->name,
                       e->value == NULL ? "is commented out" : "becomes ",
                       e->value == NULL      ? ""
                       : e->value[0] == '\0' ? "empty"
                                             : e->value);
        }
        for (size_t k = 0; k < sizeof(e->added) / sizeof(e->added[0]); k++) {
            if (e->added[k] != NULL) {
                ls_ctl_say(LS_CTL_PLAIN, "%s: %s is added", e->path, e->added[k]);
            }
        }
    }
    if (job->target == LS_CTL_LOCKSTEP) {
        warn_of_removed();
    }
    offer_tuning(job);
    if (stale > 0) {
        ls_ctl_say(LS_CTL_PLAIN, "Files of the providers to remove: %zu, such as %s", stale,
                   json_string_value(json_array_get(job->stale, 0)));
    }
    if (bootstrap && !job->state.safe_to_bootstrap) {
        ls_ctl_say(LS_CTL_PLAIN, "%s: safe_to_bootstrap becomes 1", job->grastate_path);
    }
}

static enum ls_rc write_position(const struct job *job, struct ls_error *err)
{
    struct ls_gtid at = job->state.position;

    if (job->fate == MIGRATE_DISCARD) {
        at = (struct ls_gtid){ls_uuid_zero, LS_SEQNO_UNDEFINED};
    } else if (job->fate != MIGRATE_RESTORE && (!bootstrap || job->state.safe_to_bootstrap)) {
        return LS_OK;
    }
    LS_AUTO char *text =
        ls_ctl_format("# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   %" PRId64
                      "\nsafe_to_bootstrap: %d\n",
                      LS_UUID_STR(&at.uuid), at.seqno, bootstrap);

    return ls_service_edit_file(job->grastate_path, false, text, strlen(text), err);
}

static enum ls_rc end_fence(const struct job *job, struct ls_error *err)
{
    struct ls_fence lifted = job->fence;
    char text[LS_FENCE_TEXT_SIZE];

    if (!keeps_fence(job)) {
        return job->has_fence ? ls_fence_remove(job->state_dir, err) : LS_OK;
    }
    lifted.lifted = true;
    ls_fence_format(&lifted, text);
    LS_AUTO char *path = ls_ctl_format("%s/" LS_FENCE_FILE, job->state_dir);

    return ls_service_edit_file(path, false, text, strlen(text), err);
}

/* Their listener has port 4568, on which Galera receives an IST, and exits with the last one. They
 * belong to the server of the default option files. */
static enum ls_rc cancel_invitations(struct ls_error *err)
{
    size_t open;
    int lock;

    if (ls_ctl_file_choice.none || ls_ctl_file_choice.only != NULL ||
        !ls_file_exists(LS_LEDGER_DIR)) {
        return LS_OK;
    }
    enum ls_rc rc = ls_ledger_lock(&lock, err);
    rc = rc != LS_OK ? rc : ls_ledger_sweep(true, &open, err);
    ls_file_close(lock);
    return rc;
}

/* The option files follow the other changes: once they name the target, its files count as in use.
 * The fence holds until then. */
static enum ls_ctl_exit change(const struct job *job)
{
    struct ls_error err = {};
    enum ls_rc rc = write_position(job, &err);

    for (size_t i = 0; i < json_array_size(job->stale) && rc == LS_OK; i++) {
        rc = ls_file_unlink(json_string_value(json_array_get(job->stale, i)), &err);
    }
    if (rc == LS_OK && job->target == LS_CTL_GALERA) {
        rc = cancel_invitations(&err);
    }
    rc = rc != LS_OK ? rc : log_key_create(&job->log_key, &err);
    if (rc == LS_OK) {
        rc = ls_option_edits_apply(&job->edits, &err);
    }
    if (rc == LS_OK) {
        rc = end_fence(job, &err);
    }
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "The switch is incomplete: %s. Fix that, or make the "
                           "change by hand, and repeat this command",
                           err.text);
    }
    ls_ctl_say(LS_CTL_GOOD, "This node is ready for %s. Start it with: %s",
               ls_migrate_name(job->target),
               bootstrap ? "galera_new_cluster" : "systemctl start mariadb");
    ls_ctl_print_json(json_pack("{s:s, s:I, s:b, s:b}", "to", ls_migrate_word(job->target), "seqno",
                                (json_int_t)job->state.position.seqno, "bootstrap", bootstrap,
                                "needs_sst", job->fate == MIGRATE_DISCARD));
    return LS_CTL_OK;
}

static enum ls_ctl_exit switch_node(struct job *job, const struct ls_gtid *wanted)
{
    enum ls_ctl_exit code = check_library(job);

    code = code != LS_CTL_OK ? code : read_settings(job);
    code = code != LS_CTL_OK ? code : check_tuning(job);
    if (code == LS_CTL_OK && is_running(job)) {
        return ls_ctl_fail(LS_CTL_REFUSED, "A server is running on %s. %s. Nothing was changed",
                           job->data_dir,
                           job->configured ? "Its option files name the new provider "
                                             "already"
                                           : "Stop it first");
    }
    code = code != LS_CTL_OK ? code : read_state(job);
    code = code != LS_CTL_OK ? code : decide(job, wanted);
    if (code != LS_CTL_OK) {
        return code;
    }
    ls_provider_edits_find(&job->edits, job->target, library,
                           job->target == LS_CTL_LOCKSTEP && !keeps_fence(job), job->tune);
    if (job->target == LS_CTL_LOCKSTEP) {
        job->log_key = log_key_plan(&job->edits);
    }
    find_stale(job);
    print_plan(job);
    return ls_ctl_confirm(&code, "Switch this node to %s?", ls_migrate_name(job->target))
               ? change(job)
               : code;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct job job = {.target = ls_migrate_target()};
    struct ls_gtid wanted;

    if (job.target == LS_CTL_NO_PROVIDER) {
        return LS_CTL_USAGE;
    }
    if (position_text != NULL && (!ls_gtid_parse(position_text, &wanted) || wanted.seqno < 0)) {
        return ls_ctl_fail(LS_CTL_USAGE, "--position: '%s' is not a UUID:SEQNO", position_text);
    }
    if (datadir != NULL && datadir[0] != '/') {
        return ls_ctl_fail(LS_CTL_USAGE, "--datadir: '%s' is not an absolute path", datadir);
    }
    if (rebuild && bootstrap) {
        return ls_ctl_fail(LS_CTL_USAGE, "--rebuild and --bootstrap exclude each other");
    }
    if (tune_text != NULL) {
        job.tune = strcmp(tune_text, "safe") == 0     ? LS_PROVIDER_TUNE_SAFE
                   : strcmp(tune_text, "galera") == 0 ? LS_PROVIDER_TUNE_GALERA
                                                      : LS_PROVIDER_TUNE_NONE;
        if (job.tune == LS_PROVIDER_TUNE_NONE) {
            return ls_ctl_fail(LS_CTL_USAGE, "--tune: '%s' is neither safe nor galera", tune_text);
        }
        if (job.target != LS_CTL_LOCKSTEP) {
            return ls_ctl_fail(LS_CTL_USAGE, "--tune is only for --to lockstep");
        }
    }
    job.stale = json_array();
    enum ls_ctl_exit code = switch_node(&job, position_text != NULL ? &wanted : NULL);
    ls_option_edits_free(&job.edits);
    log_key_free(&job.log_key);
    json_decref(job.stale);
    free(job.grastate_path);
    free(job.state_dir);
    return code;
}

const struct ls_ctl_command ls_ctl_migrate_switch_command = {
    .name = "migrate switch",
    .summary = "Prepare this stopped node for the other provider",
    .description =
        "Run it as root on each node, after a clean shutdown. The command checks the position in "
        "`grastate.dat`, removes the write-set log and `galera.cache`, and changes "
        "`wsrep_provider` in the option files. The old lines stay there as comments.\n\n"
        "For Lockstep, it also adds the status plugin. For Galera, it removes that plugin, the "
        "plugin's settings and Lockstep's own options, and sets "
        "`innodb_flush_log_at_trx_commit=1`.\n\n"
        "If the node has committed anything since `migrate fence`, it loses its position, and "
        "receives an SST.\n\n"
        "You can repeat the command. You can also run it for the former provider, which lets this "
        "node start with that one again.",
    .options = options,
    .flags = LS_CTL_CHANGES,
    .run = run,
};
