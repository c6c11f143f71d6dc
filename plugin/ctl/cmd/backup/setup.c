/* lockstepctl backup setup: tries the archive, writes its option file and starts the units. It can
 * be repeated, and then keeps the options that it is not given. */
#include "plugin/ctl/archive/health/audit.h"
#include "plugin/ctl/archive/health/job_status.h"
#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/archive/store/retention.h"
#include "plugin/ctl/archive/store/schedule.h"
#include "plugin/ctl/cli/arguments.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cmd/backup/backup.h"
#include "plugin/ctl/cmd/backup/turn.h"
#include "plugin/ctl/host/option_edits.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/os/admin.h"
#include "plugin/ctl/os/folder.h"
#include "plugin/ctl/os/host.h"
#include "plugin/problems/jobs.h"
#include "wsrep/os/cipher.h"
#include "wsrep/os/file.h"
#include "wsrep/service/service.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define FILE_NAME "63-lockstep-backup.cnf"
#define SECRETS_DIR "/etc/lockstep"
#define HEADING "# Written by lockstepctl backup setup.\n"
#define ARCHIVER "lockstep-archive.service"
#define TIMER "lockstep-backup.timer"
#define FILE_BYTES_MAX (1 << 20)
constexpr int64_t TRY_US = 5'000'000;
constexpr int64_t SECOND_US = 1'000'000;

static struct {
    const char *option_file;
    bool off, take_over, new_archive, accept_gaps;
} opt;

static const struct ls_ctl_option bucket_options[] = {LS_BUCKET_OPTIONS, {0}};
static const struct ls_ctl_option plan_options[] = {LS_PLAN_OPTIONS, {0}};

struct setup {
    char *store, *path, *owner;
    struct ls_ctl_node *node;
    const char *datadir;
    struct ls_archive archive;
    int64_t chosen_s; /* --backup-keep-for; -1: not given */
    int64_t kept_s;   /* the archive's retention until now; -1: none */
    bool makes_key, takes_over;
};

static char *dir_of(const char *path)
{
    return ls_ctl_format("%.*s", (int)(strrchr(path, '/') - path), path);
}

/* `usual`, unless this host loses its /etc. For free(). */
static char *lasting_dir(const char *usual)
{
    const struct ls_supervisor *host = ls_supervisor();

    return ls_ctl_format("%s",
                         host != NULL && host->settings_dir != NULL ? host->settings_dir : usual);
}

/* ---- before the question ---- */

/* The services run elsewhere. The paths last as long as the process. */
static void make_absolute(const char **path)
{
    const char *absolute = ls_bucket_is_set(*path) ? ls_service_absolute(*path) : NULL;

    *path = absolute != NULL ? absolute : *path;
}

static enum ls_rc read_options(struct setup *s, struct ls_error *err)
{
    struct ls_bucket_choice *c = &ls_bucket_choice;
    bool is_dir = false, is_chosen = ls_plan.keep_us >= 0;
    enum ls_rc rc = ls_plan_read(err);

    s->chosen_s = is_chosen ? ls_plan.keep_us / SECOND_US : -1;
    if (!ls_bucket_is_url(s->store) && c->key_file != NULL) {
        return ls_error_set(err, LS_E_INVAL,
                            "a plain directory has no key. For an encrypted one, name file://%s",
                            s->store);
    }
    rc = rc != LS_OK || !ls_bucket_is_url(s->store)
             ? rc
             : ls_ctl_options_from_files(bucket_options, err);
    make_absolute(&c->credentials_file);
    make_absolute(&c->token_file);
    make_absolute(&c->ca_file);
    make_absolute(&c->key_file);
    make_absolute(&ls_plan.scratch);
    s->makes_key = ls_bucket_is_set(c->key_file) && !ls_file_exists(c->key_file);
    if (rc == LS_OK && ls_plan.scratch != NULL &&
        (ls_file_is_dir(ls_plan.scratch, &is_dir, NULL) != LS_OK || !is_dir)) {
        return ls_error_set(err, LS_E_INVAL, "backup-scratch needs a directory, not '%s'",
                            ls_plan.scratch);
    }
    /* A number without a unit is seconds, and would let the next prune take all history. */
    return rc == LS_OK && is_chosen && ls_plan.keep_us < ls_plan.every_us
               ? ls_error_set(
                     err, LS_E_INVAL,
                     "backup-keep-for is shorter than backup-every. Give a unit, as in 14d")
               : rc;
}

static enum ls_rc check_own_file(const struct setup *s, struct ls_error *err)
{
    LS_AUTO char *text = NULL;
    size_t size = 0;
    enum ls_rc rc = ls_file_read_small(s->path, FILE_BYTES_MAX, &text, &size, err);

    if (rc == LS_OK && size > 0 && strncmp(text, HEADING, strlen(HEADING)) != 0) {
        rc = ls_error_set(err, LS_E_EXISTS, "%s was not written by this command", s->path);
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

/* A key is made only for an archive that no node has used. */
static enum ls_rc survey_for_key(struct setup *s, struct ls_error *err)
{
    const char *key_file = ls_bucket_choice.key_file, *path = ls_store_path(s->store);
    struct ls_bucket *b = NULL;
    bool used = false;

    ls_bucket_choice.key_file = "";
    enum ls_rc rc = ls_bucket_open(s->store, &b, err);
    if (rc == LS_OK && (path == NULL || ls_file_exists(path))) {
        ls_bucket_limit_retries(b, TRY_US);
        rc = ls_catalog_is_used(b, &used, err);
    }
    ls_bucket_choice.key_file = key_file;
    ls_bucket_close(b);
    s->archive = (struct ls_archive){.store = s->store, .blank = true};
    s->archive.policy = ls_policy_derive(&s->archive.backups, 0);
    return used ? ls_error_set(err, LS_E_EXISTS,
                               "%s is in use, and %s is missing. Copy that file from the node that "
                               "was set up first",
                               s->store, key_file)
                : rc;
}

static enum ls_rc open_archive(struct setup *s, struct ls_error *err)
{
    LS_AUTO_BY(ls_source_free) struct ls_source source = ls_source_find(s->node);

    ls_archive_close(&s->archive);
    LS_TRY(ls_archive_open(&s->archive, s->store, TRY_US, err));
    return s->archive.bucket != NULL
               ? ls_catalog_check_secrecy(s->archive.bucket, source.key_file, err)
               : LS_OK;
}

/* Makes the policy that the archive gets. The option file repeats a retention that is settled. */
static enum ls_rc decide(struct setup *s, struct ls_error *err)
{
    struct ls_archive *a = &s->archive;
    struct ls_policy *p = &a->policy;
    enum ls_rc rc = ls_archive_admit(
        a, s->node, opt.new_archive || !ls_job_status_expect_archive(s->node, s->store), err);

    s->takes_over = rc == LS_E_EXISTS;
    if (s->takes_over && !opt.take_over) {
        return ls_error_set(
            err, rc,
            "%s belongs to another cluster, %s. If this one replaces it, as after a "
            "restore, add --take-over: its backups are then pruned as they expire",
            s->store, p->owner);
    }
    s->kept_s = ls_policy_retention(p);
    ls_backup_propose_retention(p, s->node, ls_plan_proposed_s());
    ls_policy_set_up(p, s->chosen_s, &a->backups, ls_moment_now());
    if (p->held_s == 0) {
        ls_plan.keep_us = p->keep_s * SECOND_US;
        ls_policy_propose(p, s->node->name, ls_plan_proposed_s());
    }
    if (opt.accept_gaps && a->backups.count > 0) {
        p->accepted = a->backups.items[a->backups.count - 1].order;
        ls_policy_begin_at(p, &a->backups, 0);
    }
    return s->takes_over ? LS_OK : rc;
}

static enum ls_rc survey(struct setup *s, struct ls_error *err)
{
    LS_AUTO char *program = ls_host_find_program("mariabackup");

    LS_TRY(check_own_file(s, err));
    LS_TRY(s->makes_key ? survey_for_key(s, err) : open_archive(s, err));
    LS_TRY(decide(s, err));
    return program != NULL
               ? LS_OK
               : ls_error_set(err, LS_E_NOTFOUND, "mariabackup is missing. Install mariadb-backup");
}

static struct ls_ctl_short span(int64_t us)
{
    static const struct {
        int64_t us;
        const char *name;
    } units[] = {
        {86400000000, "d"}, {3600000000, "h"}, {60000000, "m"}, {1000000, "s"}, {1000, "ms"}};
    struct ls_ctl_short out;
    size_t i = 0;

    while (i + 1 < sizeof(units) / sizeof(units[0]) && us % units[i].us != 0) {
        i++;
    }
    snprintf(out.text, sizeof(out.text), "%" PRId64 "%s", us / units[i].us, units[i].name);
    return out;
}

static void print_retention(const struct setup *s)
{
    const struct ls_archive *a = &s->archive;
    struct ls_retention rule = {-1, ls_policy_retention(&a->policy), ls_plan.every_us / SECOND_US,
                                ls_moment_now()};
    size_t first_kept = ls_prune_plan(&a->backups, &rule).first_kept;

    if (s->kept_s > rule.keep_s) {
        ls_ctl_say(LS_CTL_WARN, "Shorten the archive's retention from %s, for all nodes.",
                   span(s->kept_s * SECOND_US).text);
    } else if (a->policy.held_s > a->policy.keep_s) {
        ls_ctl_say(LS_CTL_PLAIN, "The archive keeps everything until every node has reported its "
                                 "backup-keep-for. Then the longest of those applies.");
    }
    for (size_t i = 0; i < first_kept; i++) {
        ls_ctl_say(LS_CTL_WARN, "The next prune removes the backup %s.", a->backups.items[i].name);
    }
}

static void print_plan(const struct setup *s)
{
    const char *key_file = ls_bucket_choice.key_file;

    ls_ctl_say(LS_CTL_BOLD, "Archive the log in %s%s.", s->store,
               !ls_bucket_is_url(s->store)  ? ""
               : ls_bucket_is_set(key_file) ? ", encrypted"
                                            : ", not encrypted");
    ls_ctl_say(LS_CTL_PLAIN, "Take a backup every %s, at %s, and keep what restores the last %s.",
               span(ls_plan.every_us).text, ls_plan.at,
               span(ls_policy_retention(&s->archive.policy) * SECOND_US).text);
    print_retention(s);
    if (s->takes_over) {
        ls_ctl_say(LS_CTL_WARN, "Take the archive over from the cluster %s.",
                   s->archive.policy.owner);
    } else if (s->archive.blank) {
        ls_ctl_say(LS_CTL_PLAIN, "This begins a new archive.");
    }
    if (ls_plan.test_every_us > 0) {
        ls_ctl_say(LS_CTL_PLAIN, "Test a restore every %s, with a copy of the database in %s.",
                   span(ls_plan.test_every_us).text,
                   ls_plan.scratch != NULL ? ls_plan.scratch : "/var/tmp");
    }
    if (s->makes_key) {
        ls_ctl_say(LS_CTL_PLAIN, "Create the key file %s.", key_file);
    }
    ls_ctl_say(LS_CTL_PLAIN, "Write %s%s.", s->path,
               ls_supervisor() != NULL ? ", and start " ARCHIVER " and " TIMER : "");
}

/* ---- the changes ---- */

static enum ls_rc put_secret(const struct setup *s, const char *path, const char *text,
                             struct ls_error *err)
{
    LS_AUTO char *dir = dir_of(path);

    LS_TRY(ls_host_make_dir(dir, 0755, NULL, err));
    return ls_host_put_file(path, 0600, s->owner, text, err);
}

static enum ls_rc make_key(const struct setup *s, struct ls_error *err)
{
    uint8_t key[LS_CIPHER_KEY_BYTES];
    char text[2 * sizeof(key) + 4] = "1;";

    ls_cipher_random(key, sizeof(key));
    for (size_t i = 0; i < sizeof(key); i++) {
        snprintf(text + 2 + 2 * i, 4, "%02x\n", key[i]);
    }
    enum ls_rc rc = put_secret(s, ls_bucket_choice.key_file, text, err);
    ls_cipher_wipe(key, sizeof(key));
    ls_cipher_wipe(text, sizeof(text));
    if (rc == LS_OK) {
        ls_ctl_say(LS_CTL_WARN,
                   "Copy %s to the other nodes, and to a safe place. Without it nothing can be "
                   "restored.",
                   ls_bucket_choice.key_file);
    }
    return rc;
}

static bool archiver_can_read(const struct setup *s, const char *path)
{
    LS_AUTO_FD int fd = -1;
    bool opened = ls_service_act_as_owner(s->datadir, NULL) == LS_OK &&
                  ls_file_open(path, LS_FILE_READ, &fd, NULL) == LS_OK;

    ls_service_act_as_self();
    return opened;
}

/* The archiver runs as the server's user, who gets a copy of a file that only root can read. */
static enum ls_rc hand_over(const struct setup *s, const char **path, const char *name,
                            struct ls_error *err)
{
    if (!ls_bucket_is_set(*path) || archiver_can_read(s, *path)) {
        return LS_OK;
    }
    LS_AUTO char *dir = opt.option_file != NULL ? dir_of(s->path) : lasting_dir(SECRETS_DIR);
    char *copy = ls_ctl_format("%s/%s", dir, name);
    LS_AUTO char *text = NULL;
    size_t size = 0;
    enum ls_rc rc = ls_file_read_small(*path, FILE_BYTES_MAX, &text, &size, err);

    rc = rc != LS_OK ? rc : put_secret(s, copy, text, err);
    if (rc == LS_OK && !archiver_can_read(s, copy)) {
        rc =
            ls_error_set(err, LS_E_IO, "the server's user can read neither %s nor %s", *path, copy);
    } else if (rc == LS_OK && strcmp(copy, *path) != 0) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "The server's user cannot read %s. Backups use the copy %s, so make later "
                   "changes there.",
                   *path, copy);
    }
    *path = copy;
    ls_cipher_wipe(text, size);
    return rc;
}

static enum ls_rc make_directory(const struct setup *s, const char *name, struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s%s", ls_store_path(s->store), name);

    return ls_store_make_folder(path, s->datadir, err);
}

static enum ls_rc prepare_archive(const struct setup *s, struct ls_error *err)
{
    struct ls_bucket_choice *c = &ls_bucket_choice;
    struct ls_bucket *b = NULL;

    if (!ls_bucket_is_url(s->store)) {
        LS_TRY(make_directory(s, "", err));
        return make_directory(s, "/backups", err);
    }
    /* A copy of a token would expire. */
    if (ls_bucket_is_set(c->token_file) && !archiver_can_read(s, c->token_file)) {
        return ls_error_set(err, LS_E_IO, "the server's user cannot read %s", c->token_file);
    }
    LS_TRY(s->makes_key ? make_key(s, err) : LS_OK);
    LS_TRY(hand_over(s, &c->key_file, "archive.key", err));
    LS_TRY(hand_over(s, &c->credentials_file, "archive-credentials", err));
    LS_TRY(hand_over(s, &c->ca_file, "archive-ca.pem", err));
    LS_TRY(ls_store_path(s->store) != NULL ? make_directory(s, "", err) : LS_OK);
    LS_TRY(ls_bucket_open(s->store, &b, err));
    enum ls_rc rc = ls_catalog_begin(b, err);
    ls_bucket_close(b);
    return rc;
}

/* Another node may have changed the policy during the question. */
static enum ls_rc store_policy(struct setup *s, int64_t proposed_us, struct ls_error *err)
{
    enum ls_rc rc = open_archive(s, err);

    ls_plan.keep_us = proposed_us;
    rc = rc != LS_OK ? rc : decide(s, err);
    return rc != LS_OK ? rc : ls_archive_take_ownership(&s->archive, s->node, err);
}

static void add_text(struct ls_ctl_buf *file, const char *name, const char *value)
{
    ls_ctl_buf_add(file, "%s = ", name);
    ls_option_add_quoted(file, value);
    ls_ctl_buf_add(file, "\n");
}

static void add_options(struct ls_ctl_buf *file, const struct ls_ctl_option *o)
{
    for (; o->name != NULL; o++) {
        if (o->text != NULL && *o->text != NULL) {
            add_text(file, o->name, *o->text);
        } else if (o->number != NULL && *o->number >= 0) {
            ls_ctl_buf_add(file, "%s = %" PRId64 "\n", o->name, *o->number);
        } else if (o->duration_us != NULL && *o->duration_us >= 0) {
            ls_ctl_buf_add(file, "%s = %s\n", o->name, span(*o->duration_us).text);
        }
    }
}

static enum ls_rc write_options(const struct setup *s, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf file = {};

    ls_ctl_buf_add(&file, HEADING "[lockstepctl]\n");
    add_text(&file, "archive-dir", s->store);
    add_options(&file, bucket_options);
    add_options(&file, plan_options);
    LS_TRY(ls_host_put_file(s->path, 0644, NULL, file.text, err));
    return !ls_store_is_configured(s->store)
               ? ls_error_set(err, LS_E_INVAL,
                              "%s is not among the option files, or a later one sets another "
                              "archive-dir",
                              s->path)
               : LS_OK;
}

static enum ls_rc start_units(struct ls_error *err)
{
    if (ls_supervisor() == NULL) {
        ls_ctl_say(LS_CTL_WARN,
                   "This machine has no systemd. Keep 'lockstepctl archive' running, and "
                   "run 'lockstepctl backup run' every five minutes.");
        return LS_OK;
    }
    LS_TRY(ls_supervisor_do(LS_UNIT_ENABLE, ARCHIVER " " TIMER, err));
    return ls_supervisor_do(LS_UNIT_RESTART, ARCHIVER " " TIMER, err);
}

static enum ls_ctl_exit take_first(struct setup *s, json_t **result)
{
    if (ls_routine_latest(&s->archive.backups, s->node) != NULL && !s->takes_over) {
        return LS_CTL_OK;
    }
    if (!s->takes_over && ls_routine_spares(s->node)) {
        ls_ctl_say(LS_CTL_WARN,
                   "There is no backup yet. This node is the writer, so the next node that you set "
                   "up takes the first backup. Otherwise this node takes it in 15 minutes.");
        return LS_CTL_OK;
    }
    struct ls_backup_turn *turn = ls_backup_turn_take(s->node);
    if (turn == NULL) {
        return LS_CTL_OK;
    }
    enum ls_ctl_exit code =
        ls_backup_take(s->store, (struct ls_backup_choice){.take_over = opt.take_over}, result);
    ls_backup_turn_end(turn);
    return code;
}

static enum ls_ctl_exit turn_on(struct setup *s)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err = {};
    json_t *backup = NULL;

    if (read_options(s, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_USAGE, "%s", err.text);
    }
    int64_t proposed_us = ls_plan.keep_us;
    if (survey(s, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_REFUSED, "Nothing was set up: %s", err.text);
    }
    print_plan(s);
    if (opt.option_file == NULL) {
        ls_supervisor_warn_of_lost_settings();
    }
    if (!ls_ctl_confirm(&code, "Set it up?")) {
        return code;
    }
    if (prepare_archive(s, &err) != LS_OK || store_policy(s, proposed_us, &err) != LS_OK ||
        write_options(s, &err) != LS_OK || start_units(&err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "The backups are not set up: %s", err.text);
    }
    if (!ls_ctl_connect(s->node) || !ls_routine_announce(s->node, &s->archive.backups) ||
        (opt.accept_gaps &&
         !ls_job_status_update(s->node, LS_JOB_BACKUP, json_pack("{s:n}", "flaw")))) {
        ls_ctl_warn("The cluster's status does not show the backups: %s", s->node->error);
    }
    if ((code = take_first(s, &backup)) == LS_CTL_OK) {
        ls_ctl_say(LS_CTL_GOOD, "This node is set up. Run the same command on each other node.");
        ls_ctl_print_json(json_pack("{s:o, s:o, s:o?}", "archive", ls_ctl_json_text(s->store),
                                    "option_file", ls_ctl_json_text(s->path), "backup", backup));
    }
    return code;
}

/* A node that never had backups only ends the warning about that. */
static bool withdraw_jobs(struct ls_ctl_node *n)
{
    struct ls_facts f = ls_ctl_facts(n);

    if (ls_job_lists(&f, LS_JOB_BACKUP, LS_JOB_LACKING, n->name)) {
        return ls_ctl_job_set_listed(n, LS_JOB_BACKUP, LS_JOB_LACKING, n->name, false);
    }
    return ls_ctl_job_post(n, LS_JOB_ARCHIVE, NULL) && ls_ctl_job_post(n, LS_JOB_BACKUP, NULL) &&
           ls_ctl_job_post(n, LS_JOB_RESTORE, NULL) && ls_ctl_job_post(n, LS_JOB_TEST, NULL);
}

static enum ls_ctl_exit turn_off(const struct setup *s)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err = {};

    if (check_own_file(s, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_REFUSED, "%s", err.text);
    }
    ls_ctl_say(LS_CTL_BOLD, "Stop archiving and backups on this node, and remove %s.", s->path);
    ls_ctl_say(LS_CTL_PLAIN, "The archive and the keys stay.");
    if (!ls_ctl_confirm(&code, "Turn them off?")) {
        return code;
    }
    if (ls_supervisor_do(LS_UNIT_TURN_OFF, ARCHIVER " " TIMER, &err) != LS_OK ||
        (ls_file_exists(s->path) && ls_file_unlink(s->path, &err) != LS_OK)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    if (!ls_ctl_connect(s->node) || !withdraw_jobs(s->node)) {
        ls_ctl_warn("The cluster still expects backups: %s", s->node->error);
    }
    ls_ctl_print_json(json_pack("{s:n}", "archive"));
    return LS_CTL_OK;
}

static enum ls_ctl_exit set_up(struct setup *s, const struct ls_ctl_list *arguments)
{
    struct ls_ctl_node *n = s->node;

    if (opt.off) {
        return turn_off(s);
    }
    if (ls_store_choose(arguments, &s->store) != LS_CTL_OK) {
        return LS_CTL_USAGE;
    }
    if (!ls_ctl_connect(n)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s", n->name, n->error);
    }
    if (!ls_ctl_is_local(n) || n->provider != LS_CTL_LOCKSTEP || !ls_ctl_is_synced(n)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Backups are set up on a Synced node of Lockstep, through its socket");
    }
    s->datadir = ls_ctl_variable(n, "datadir");
    s->owner = ls_folder_owner(s->datadir);
    return ls_store_is_inside(s->store, s->datadir)
               ? ls_ctl_fail(LS_CTL_REFUSED, "%s is in the data directory, which an SST replaces",
                             s->store)
               : turn_on(s);
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO char *usual = dir_of(ls_setup_settings_path()), *dir = lasting_dir(usual);
    struct setup s = {.path = opt.option_file != NULL ? ls_service_absolute(opt.option_file)
                                                      : ls_ctl_format("%s/" FILE_NAME, dir),
                      .node = ls_ctl_node_new(NULL)};
    enum ls_ctl_exit code =
        s.path != NULL ? set_up(&s, arguments)
                       : ls_ctl_fail(LS_CTL_USAGE, "Give --option-file as an absolute path");

    ls_archive_close(&s.archive);
    ls_ctl_node_free(s.node);
    free(s.store);
    free(s.path);
    free(s.owner);
    return code;
}

static const struct ls_ctl_option options[] = {
    LS_PLAN_OPTIONS,
    LS_BUCKET_OPTIONS,
    {"take-over", NULL,
     "Make this cluster the owner of another cluster's archive, as after a restore.",
     .flag = &opt.take_over},
    {"new-archive", NULL, "Begin a new archive, although the cluster already has one.",
     .flag = &opt.new_archive},
    {"accept-gaps", NULL, "End the warning about moments that the archive can no longer restore.",
     .flag = &opt.accept_gaps},
    {"option-file", "FILE", "The file to write. Default: `" FILE_NAME "` beside the server's.",
     .text = &opt.option_file},
    {"off", NULL, "Stop the units, and remove that file.", .flag = &opt.off},
    {0},
};

const struct ls_ctl_command ls_ctl_backup_setup_command = {
    .name = "backup setup",
    .arguments = "[DIR]",
    .max_arguments = 1,
    .summary = "Turn on the archive, and regular backups, tests and pruning",
    .description =
        "Run it as root on each node. The command checks that it can use the archive, and writes "
        "these options into the group `[lockstepctl]` of an option file. It starts `" ARCHIVER
        "` and `" TIMER "`, and takes the first backup unless this node is the writer. If you run "
        "it again, it keeps the options that you leave out. DIR is a directory, "
        "`s3://BUCKET/PREFIX` or `file:///PATH`.\n\n"
        "If the archive is new, and the file of `--archive-key-file` does not exist, the command "
        "creates that file. If the server's user cannot read a file that you name, the command "
        "copies it to `" SECRETS_DIR "`.\n\n"
        "The JSON has `archive` and `option_file`, and the result of the first backup as `backup`.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
