/* lockstepctl backup prune. archive/store/retention.h decides what stays. */
#include "plugin/ctl/archive/health/inventory.h"
#include "plugin/ctl/archive/history/ancestry.h"
#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/store/blocks.h"
#include "plugin/ctl/archive/store/bucket_listing.h"
#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/archive/store/checksums.h"
#include "plugin/ctl/archive/store/pack.h"
#include "plugin/ctl/archive/store/retention.h"
#include "plugin/ctl/archive/store/schedule.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/arguments.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/backup/backup.h"
#include "plugin/ctl/os/folder.h"
#include "plugin/problems/jobs.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"

#include <string.h>

constexpr int64_t SECOND_US = 1'000'000;
constexpr int DAY_S = 86'400;

static struct {
    int64_t keep;
    const char *keep_for;
} opt = {.keep = -1};

static bool is_continued_later(const struct ls_inventory *v, const struct ls_inventory_timeline *t,
                               const struct ls_backup *b)
{
    enum ls_relation relation;
    struct ls_error ignored;

    while (++t < v->timelines + v->count) {
        if (ls_timeline_relate(&t->history.files, &b->pos, &relation, &ignored) == LS_OK &&
            relation == LS_RELATION_CONTAINS) {
            return true;
        }
    }
    return false;
}

/* Reads how the timeline relates to each backup that stays, and sets its first_needed. */
static enum ls_rc plan_timeline(const struct ls_inventory *v, struct ls_inventory_timeline *t,
                                struct ls_error *err)
{
    LS_AUTO struct ls_prune_link *links = ls_alloc((v->backups.count + 1) * sizeof(*links));
    const struct ls_log_files *log = &t->history.files;

    for (size_t i = v->plan.first_kept; i < v->backups.count; i++) {
        const struct ls_backup *b = &v->backups.items[i];
        enum ls_rc rc =
            b->record != NULL ? ls_timeline_relate(log, &b->pos, &links[i].relation, err) : LS_OK;

        LS_TRY(ls_inventory_pass_damage(t, rc, err));
        links[i].damaged = rc == LS_E_CORRUPT;
        links[i].continued_later = links[i].damaged && is_continued_later(v, t, b);
    }
    t->first_needed = ls_prune_first_part(&v->backups, v->plan.first_kept, links, log,
                                          t == &v->timelines[v->count - 1]);
    return LS_OK;
}

static enum ls_rc remove_backup(const struct ls_backup *b, struct ls_error *err)
{
    LS_AUTO char *record = ls_ctl_format("%s/backup.json", b->dir);

    LS_TRY(b->record != NULL ? ls_file_unlink(record, err) : LS_OK);
    LS_TRY(ls_file_sync_dir(b->dir, err));
    return ls_folder_remove(b->dir, false, err);
}

static enum ls_rc remove_parts(const struct ls_inventory_timeline *t, struct ls_error *err)
{
    const struct ls_log_files *files = &t->history.files;

    for (size_t i = 0; i < t->first_needed; i++) {
        LS_AUTO char *path = ls_log_files_path(files, files->parts[i].number);

        LS_TRY(path != NULL ? ls_file_unlink(path, err)
                            : ls_error_set(err, LS_E_NOMEM, "no memory for a path"));
    }
    return t->first_needed == files->count ? ls_folder_remove(files->dir, false, err) : LS_OK;
}

/* Reads a backup. In S3, which has checksums of its own and may charge for a download, it reads
 * only the list of files, and compares the sizes of the other objects. */
static enum ls_rc check_backup(const struct ls_backup *b, struct ls_error *err)
{
    json_auto_t *files = NULL;

    if (b->bucket == NULL) {
        return ls_digest_check(b, NULL, err);
    }
    LS_TRY(ls_catalog_check(b, err));
    return strncasecmp(ls_bucket_url(b->bucket), "s3:", strlen("s3:")) == 0
               ? ls_blocks_read_files(b, &files, err)
               : ls_unpack(b, NULL, err);
}

/* Sets v->plan. Backups go only if the oldest that stays is sound, because its log then leads to
 * all later moments. */
static enum ls_rc choose_backups(struct ls_inventory *v, struct ls_error *err)
{
    while ((v->plan = ls_prune_plan(&v->backups, &v->rule)).first_kept > 0) {
        struct ls_backup *b = &v->backups.items[v->plan.first_kept];
        enum ls_rc rc = check_backup(b, err);

        if (rc != LS_E_CORRUPT && rc != LS_E_NOTFOUND) {
            return rc;
        }
        ls_ctl_warn("Backup %s cannot be used, so an older one stays: %s", b->name, err->text);
        b->unsound = true;
    }
    return LS_OK;
}

/* Adds to `names` the unfinished backups that a bucket loses. */
static enum ls_rc plan_prune(struct ls_inventory *v, json_t *names, struct ls_error *err)
{
    LS_TRY(choose_backups(v, err));
    for (size_t i = 0; i < v->count; i++) {
        LS_TRY(plan_timeline(v, &v->timelines[i], err));
    }
    return v->bucket != NULL
               ? ls_bucket_listing_unfinished(&v->stock, v->plan.first_kept, names, err)
               : LS_OK;
}

/* Adds the other removed backups to those names, and returns the command's JSON. */
static json_t *print_plan(const struct ls_inventory *v, json_t *names)
{
    uint64_t bytes =
        v->bucket != NULL ? ls_bucket_listing_spare_log(&v->stock, v->plan.first_kept) : 0;

    LS_EACH_JSON (name, names) {
        ls_ctl_say(LS_CTL_PLAIN, "Remove the unfinished backup %s.", json_string_value(name));
    }
    for (size_t i = 0; i < v->count; i++) {
        for (size_t part = 0; part < v->timelines[i].first_needed; part++) {
            bytes += v->timelines[i].history.files.parts[part].bytes;
        }
    }
    for (size_t i = 0; i < v->backups.count; i++) {
        const struct ls_backup *b = &v->backups.items[i];

        if (ls_prune_removes_backup(&v->backups, v->plan.first_kept, i)) {
            ls_ctl_say(LS_CTL_PLAIN, "Remove the %sbackup %s.",
                       b->damage != NULL   ? "damaged "
                       : b->record == NULL ? "unfinished "
                                           : "",
                       b->name);
            json_array_append_new(names, ls_ctl_json_text(b->name));
        }
    }
    if (v->plan.doubted > 0) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "Keep %zu more, since an unusually long gap between backups may mean that a "
                   "clock is wrong. --keep N removes backups whatever their age.",
                   v->plan.doubted);
    }
    ls_ctl_say(LS_CTL_PLAIN, "Remove %s of log that no remaining backup needs.",
               ls_ctl_bytes((int64_t)bytes).text);
    return json_pack("{s:O, s:I}", "backups", names, "log_bytes", (json_int_t)bytes);
}

static enum ls_rc execute(const struct ls_inventory *v, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    if (v->bucket != NULL) {
        return ls_bucket_listing_prune(&v->stock, v->plan.first_kept, err);
    }
    for (size_t i = 0; rc == LS_OK && i < v->backups.count; i++) {
        rc = ls_prune_removes_backup(&v->backups, v->plan.first_kept, i)
                 ? remove_backup(&v->backups.items[i], err)
                 : LS_OK;
    }
    for (size_t i = 0; rc == LS_OK && i < v->count; i++) {
        rc = remove_parts(&v->timelines[i], err);
    }
    return rc;
}

/* Stores in the policy where the archive now begins, or the removed backups would count as lost. */
static bool record_oldest_backup(const struct ls_inventory *v)
{
    LS_AUTO_BY(ls_policy_free) struct ls_policy p = {};
    struct ls_error ignored;
    bool noted = true;

    if (v->plan.first_kept > 0 &&
        ls_policy_read(v->store, v->bucket, NULL, &p, &ignored) == LS_OK) {
        ls_policy_begin_at(&p, &v->backups, v->plan.first_kept);
        noted = ls_policy_write(v->store, v->bucket, &p, &ignored) == LS_OK;
    }
    return noted;
}

static enum ls_ctl_exit prune(struct ls_inventory *v)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err = {};
    json_auto_t *names = json_array();
    int lock = -1;
    enum ls_rc rc = v->bucket == NULL ? ls_store_lock(v->store, "backups", &lock, &err) : LS_OK;

    rc = rc != LS_OK ? rc : ls_inventory_open(v, &err);
    rc = rc != LS_OK ? rc : plan_prune(v, names, &err);
    json_auto_t *plan = rc == LS_OK ? print_plan(v, names) : NULL;
    if (rc == LS_OK && ls_ctl_confirm(&code, "Remove them?")) {
        bool noted = record_oldest_backup(v);

        rc = execute(v, &err);
        if (!noted) { /* the disk may have been full */
            (void)record_oldest_backup(v);
        }
    }
    ls_file_close(lock);
    if (rc == LS_OK && code == LS_CTL_OK) {
        v->result = json_incref(plan);
    }
    return rc == LS_OK ? code : ls_ctl_fail(LS_CTL_FAILED, "Cannot prune: %s", err.text);
}

enum ls_ctl_exit ls_inventory_prune(const char *store, int64_t keep, int64_t keep_s,
                                    json_t **result)
{
    struct ls_inventory v = {.rule = {keep, keep_s,
                                      ls_plan.every_us > 0 ? ls_plan.every_us / SECOND_US : DAY_S,
                                      ls_moment_now()}};
    enum ls_ctl_exit code = ls_inventory_run(&v, store, prune);

    *result = v.result;
    return code;
}

/* `30` is seconds and `6m` minutes, but both are more often meant as days and months. */
static enum ls_ctl_exit read_period(int64_t *keep_s)
{
    const char *text = opt.keep_for;
    int64_t us = 0;

    if (!ls_ctl_parse_duration(text, &us)) {
        return ls_ctl_fail(LS_CTL_USAGE, "--keep-for needs a time such as 14d, not '%s'", text);
    }
    *keep_s = us / SECOND_US;
    return *keep_s < DAY_S && strchr("shdn", text[strlen(text) - 1]) == NULL
               ? ls_ctl_fail(LS_CTL_USAGE,
                             "--keep-for %s is only %s. Give days, as in 30d, or if so short a "
                             "time is meant, the unit s, min or h",
                             text, ls_job_span(*keep_s).text)
               : LS_CTL_OK;
}

/* What the schedule keeps must not go by a prune without options. */
static enum ls_ctl_exit prune_by_policy(struct ls_archive *a, int64_t keep_s, json_t **result)
{
    LS_AUTO_BY(ls_source_free) struct ls_source source = ls_source_find(NULL);
    struct ls_policy *p = &a->policy;
    struct ls_error err = {};
    bool follows_policy = opt.keep < 0 && keep_s < 0;

    if (ls_ancestry_admit(&source, p, a->store, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_REFUSED, "Nothing was pruned: %s", err.text);
    }
    if (ls_store_is_configured(a->store) && ls_plan_read(&err) != LS_OK && follows_policy) {
        return ls_ctl_fail(LS_CTL_USAGE, "%s", err.text);
    }
    if (follows_policy && ls_plan.keep_us >= 0 && ls_plan_proposed_s() == 0 && p->keep_s == 0) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "backup-keep-for is shorter than backup-every. Give a unit, as in 14d");
    }
    if (follows_policy && !p->chosen && ls_plan_proposed_s() > p->keep_s) {
        p->keep_s = ls_plan_proposed_s();
    }
    if (!follows_policy && ls_policy_retention(p) > keep_s) {
        ls_ctl_say(LS_CTL_WARN, "This overrides the archive's retention of %s.",
                   ls_job_span(ls_policy_retention(p)).text);
    }
    enum ls_ctl_exit code = ls_inventory_prune(
        a->store, opt.keep, follows_policy ? ls_policy_retention(p) : keep_s, result);
    /* Or the hold would grow with the archive. */
    if (code == LS_CTL_OK && follows_policy && !ls_ctl_common.dry_run && p->stored == NULL &&
        p->keep_s > 0 && ls_policy_write(a->store, a->bucket, p, &err) != LS_OK) {
        ls_ctl_warn("The archive's policy is not stored: %s", err.text);
    }
    return code;
}

static enum ls_ctl_exit run_prune(const struct ls_ctl_list *arguments)
{
    LS_AUTO char *store = NULL;
    enum ls_ctl_exit code = ls_store_choose(arguments, &store);
    LS_AUTO_BY(ls_archive_close) struct ls_archive a = {};
    struct ls_error err = {};
    json_t *result = NULL;
    int64_t keep_s = -1;

    if (code == LS_CTL_OK && opt.keep == 0) {
        return ls_ctl_fail(LS_CTL_USAGE, "--keep must be at least 1");
    }
    if (code != LS_CTL_OK || (opt.keep_for != NULL && (code = read_period(&keep_s)) != LS_CTL_OK)) {
        return code;
    }
    if (ls_archive_open(&a, store, -1, &err) != LS_OK) {
        code = a.bucket == NULL && ls_bucket_is_url(store) ? LS_CTL_USAGE : LS_CTL_FAILED;
        return ls_ctl_fail(code, "Cannot prune: %s", err.text);
    }
    code = prune_by_policy(&a, keep_s, &result);
    if (result != NULL) {
        ls_ctl_print_json(result);
    }
    return code;
}

static const struct ls_ctl_option prune_options[] = {
    {"keep", "N", "How many newest backups stay. Default: 2, or 1 with `--keep-for`.",
     .number = &opt.keep},
    {"keep-for", "TIME",
     "Also keep what is needed to restore any moment of this last period. A period below a day "
     "needs the unit `h`, `min` or `s`. Default without `--keep`: the archive's retention.",
     .text = &opt.keep_for},
    LS_SOURCE_KEY_OPTION,
    LS_BUCKET_OPTIONS,
    {0},
};

const struct ls_ctl_command ls_ctl_backup_prune_command = {
    .name = "backup prune",
    .arguments = "[DIR]",
    .max_arguments = 1,
    .summary = "Remove old backups, and the log that only they need",
    .description =
        "If an incremental backup stays, so do the backups on which it builds. The archiver can "
        "keep running meanwhile. The command refuses an archive of another cluster. " LS_STORE_HELP
        "\n\n"
        "The command also removes unfinished backups. In a bucket, it does so only if they began "
        "before all backups that stay, or a day before the newest one.\n\n"
        "A backup whose `backup.json` is damaged does not count as one of those to keep. It stays, "
        "and so does the whole log, until it is older than all that are kept.\n\n"
        "The JSON has the removed `backups` and `log_bytes`.",
    .options = prune_options,
    .flags = LS_CTL_CHANGES,
    .run = run_prune,
};
