/* lockstepctl backup: runs mariabackup, and records where in the log the copy is. */
#include "plugin/ctl/cmd/backup/backup.h"

#include "plugin/ctl/archive/health/job_status.h"
#include "plugin/ctl/archive/history/ancestry.h"
#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/archive/log/history.h"
#include "plugin/ctl/archive/rebuild/event_status.h"
#include "plugin/ctl/archive/rebuild/mariabackup.h"
#include "plugin/ctl/archive/rebuild/server_settings.h"
#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/archive/store/checksums.h"
#include "plugin/ctl/archive/store/policy.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/reports.h"
#include "plugin/ctl/host/disk_space.h"
#include "plugin/ctl/os/folder.h"
#include "sst/transport/data_size.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/tree.h"
#include "wsrep/service/service.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 250'000;
constexpr int64_t DESCRIBE_US = 60'000'000;
#define POLLS_FOR_LOG 40
#define ALTERING "an online or fenced 'lockstepctl alter' is in flight. Take the backup after it"

static struct ls_backup_choice opt;

struct job {
    struct ls_ctl_node *node;
    struct ls_source source;
    const char *store, *datadir;
    struct ls_backup backup;
    struct ls_archive archive;
    struct ls_backup_choice choice;
    json_t *result;
    int64_t expected_bytes;
    int64_t before, after; /* the node's positions around the copying */
    bool keeps_owner;      /* the archive's file system has refused chown */
};

/* A stream that is open at the backup's position is in the table by now, or begins later. */
static enum ls_rc find_log_start(struct job *j, struct ls_error *err)
{
    LS_AUTO char *after =
        ls_ctl_value(j->node,
                     "SELECT LEAST(COALESCE(MIN(seqno) - 1, %" PRId64 "), %" PRId64
                     ") FROM mysql.wsrep_streaming_log WHERE seqno > 0",
                     j->before, j->before);

    LS_TRY(ls_check_query(after != NULL, j->node, err));
    j->backup.log_after = strtoll(after, NULL, 10);
    return LS_OK;
}

/* On a new connection: the first may have timed out. */
static enum ls_rc read_state_after(struct job *j, struct ls_error *err)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_node_new(j->node->address);

    j->after = ls_ctl_connect(n) ? ls_ctl_status_number(n, "wsrep_last_committed", -1) : -1;
    if (j->after < j->before) {
        return ls_error_set(err, LS_E_IO, "cannot read the node's position after the copy: %.300s",
                            n->mysql == NULL ? n->error : "it has left the cluster");
    }
    return ls_scheduled_record(n, j->backup.record, err);
}

/* A copy from between the records of rule 39 may have either definition of the table. */
static enum ls_rc advance_to(struct ls_log_reader *r, int64_t seqno, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;
    struct ls_entry e;
    bool altering = false;

    for (int polls = 0; rc == LS_OK && ls_log_reader_pos(r).seqno < seqno;) {
        rc = ls_log_reader_next(r, &e, err);
        if ((rc == LS_E_NOTFOUND || rc == LS_E_BUSY) && polls++ < POLLS_FOR_LOG) {
            ls_ctl_sleep(POLL_US);
            rc = LS_OK;
        } else if (rc == LS_OK && e.type == LS_ENTRY_WRITESET && e.verdict == LS_VERDICT_PASS) {
            struct ls_record_summary record;

            rc = ls_changes_read_record(r, &e, &record, err);
            altering = record.kind != 0 ? !ls_change_is_end(record.kind) : altering;
        }
    }
    if (rc == LS_OK && altering) {
        rc = ls_error_set(err, LS_E_BUSY, ALTERING);
    }
    if (rc == LS_E_NOTFOUND || (rc == LS_OK && ls_log_reader_pos(r).seqno != seqno)) {
        rc =
            ls_error_set(err, LS_E_CLOSED, "the node's log lacks the copy's seqno %" PRId64, seqno);
    }
    return rc;
}

/* The server stores no position with its own CREATE TABLE ... SELECT. The copy has one that was
 * committed before it began, and may have one that was committed meanwhile. The search may end at a
 * write-set of open outcome: that would have stored its position, so the copy ends before it. */
static enum ls_rc find_created_tables(struct job *j, struct ls_history *h, struct ls_error *err)
{
    const struct ls_transaction *t = &h->transaction;
    struct ls_backup *b = &j->backup;
    enum ls_rc rc = ls_history_seek(h, b->pos.seqno, err);

    b->exact_from = b->pos.seqno;
    h->upto = j->after;
    while (rc == LS_OK && (rc = ls_history_next_patiently(h, err)) == LS_OK) {
        if (t->has_statement && (t->flags & LS_WS_ISOLATION) == 0) {
            b->exact_from = t->seqno;
            b->pos.seqno = t->seqno <= j->before ? t->seqno : b->pos.seqno;
        }
    }
    if (rc == LS_E_NOTFOUND && h->seqno < h->upto && h->open == 0) {
        return ls_error_set(err, LS_E_CLOSED, "the node's log ends before its seqno %" PRId64,
                            j->after);
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

static enum ls_rc find_in_log(struct job *j, struct ls_error *err)
{
    LS_AUTO_BY(ls_history_close) struct ls_history h = {};

    LS_TRY(ls_history_open(&h, j->source.dir, j->source.key_file, err));
    LS_TRY(find_created_tables(j, &h, err));
    int64_t from = ls_backup_log_start(&j->backup);
    LS_TRY(ls_log_reader_seek(h.reader, ls_log_files_find_seqno(&h.files, from - 1), err));
    LS_TRY(advance_to(h.reader, j->backup.pos.seqno, err));
    j->backup.pos = ls_log_reader_pos(h.reader);
    LS_TRY(ls_history_read_config(&h, j->backup.pos.seqno, err));
    const struct ls_cluster_settings settings = ls_cluster_settings_of(&h.config);
    ls_cluster_settings_record(&settings, j->backup.record);
    return LS_OK;
}

/* What a backup creates belongs to the server's user, as whom the archiver runs. NFS may forbid
 * that, and decide the owner by itself. */
static void give(struct job *j, const char *path)
{
    struct ls_error why;

    if (!j->keeps_owner && ls_folder_give(path, j->datadir, &why) != LS_OK) {
        j->keeps_owner = true;
        ls_ctl_warn("The files keep their owner, since lockstepctl %s. The archiver must run as a "
                    "user who can read and write them",
                    why.text);
    }
}

/* What a restore must know of the server. */
static enum ls_rc describe_server(struct job *j, struct ls_error *err)
{
    struct ls_ctl_node *n = j->node;
    LS_AUTO char *owner = ls_folder_owner(j->datadir);
    json_t *record = j->backup.record =
        json_pack("{s:o, s:s, s:s, s:s, s:o}", "node", ls_ctl_json_text(n->name), "cluster_uuid",
                  ls_ctl_status(n, "wsrep_cluster_state_uuid"), "server_version",
                  ls_ctl_variable(n, "version"), "provider", ls_ctl_variable(n, "wsrep_provider"),
                  "owner", ls_ctl_json_text(owner));

    n->timeout_us += DESCRIBE_US;
    LS_TRY(ls_settings_record(n, record, err));
    return ls_zone_record(n, record, err);
}

static enum ls_rc begin(struct job *j, struct ls_error *err)
{
    ls_backups_name_next(&j->archive.backups, &j->backup);
    j->before = ls_ctl_status_number(j->node, "wsrep_last_committed", 0);
    j->expected_bytes = (int64_t)ls_data_size_to_send(j->datadir, "mariabackup");
    LS_TRY(find_log_start(j, err));
    return describe_server(j, err);
}

static enum ls_rc copy(struct job *j, struct ls_error *err)
{
    struct ls_backup *b = &j->backup;
    LS_AUTO char *output = ls_ctl_format("%s/" LS_BACKUP_OUTPUT, b->dir);
    LS_AUTO char *data = ls_ctl_format("%s/data", b->dir);

    ls_ctl_step("Copying the database, about %s", ls_ctl_bytes(j->expected_bytes).text);
    LS_TRY(ls_mariabackup_copy(b->dir, output, j->node, j->expected_bytes, err));
    LS_TRY(read_state_after(j, err));
    ls_ctl_step("Preparing the backup");
    LS_TRY(ls_mariabackup_prepare(data, output, err));
    LS_TRY(ls_omissions_check(b, err));
    b->finished_s = ls_moment_now();
    LS_TRY(ls_mariabackup_read_position(output, b, &b->pos.seqno, err));
    LS_TRY(find_in_log(j, err));
    ls_ctl_step("Computing its checksums");
    LS_TRY(ls_digest_record(b, err));
    json_object_set_new(b->record, "whole", json_true()); /* see archive/rebuild/mariabackup.h */
    give(j, b->dir);
    return ls_backup_finish(b, err);
}

static enum ls_rc make_folder(struct job *j, const char *name, struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s%s", j->store, name);
    enum ls_rc rc = ls_tree_make_dir(path, LS_TREE_PRIVATE, err);

    if (rc == LS_OK) {
        give(j, path);
    }
    return rc == LS_E_EXISTS ? LS_OK : rc;
}

static enum ls_rc take_into_directory(struct job *j, struct ls_error *err)
{
    struct ls_backup *b = &j->backup;
    LS_AUTO_FD int lock = -1;

    LS_TRY(make_folder(j, "", err));
    LS_TRY(make_folder(j, "/log", err));
    LS_TRY(make_folder(j, "/backups", err));
    LS_TRY(ls_store_lock(j->store, "backups", &lock, err));
    LS_TRY(begin(j, err));
    b->dir = ls_ctl_format("%s/backups/%s", j->store, b->name);
    LS_TRY(ls_disk_check_space(j->store, (uint64_t)j->expected_bytes, err));
    LS_TRY(ls_tree_make_dir(b->dir, LS_TREE_PRIVATE, err));
    enum ls_rc rc = copy(j, err);
    if (rc != LS_OK) {
        (void)ls_folder_remove(b->dir, false, NULL);
    }
    return rc;
}

/* ---- into a bucket ---- */

/* Another node's pages differ in nearly all bytes, so its backup would save nothing. */
static const struct ls_backup *choose_base(const struct job *j, const struct ls_backups *backups)
{
    const struct ls_backup *newest = ls_catalog_newest(backups);

    if (j->choice.incremental && newest != NULL &&
        (!json_equal(json_object_get(newest->record, "node"),
                     json_object_get(j->backup.record, "node")) ||
         !json_equal(json_object_get(newest->record, "cluster_uuid"),
                     json_object_get(j->backup.record, "cluster_uuid")))) {
        ls_ctl_warn("This is a full backup, since the newest one is of another node");
        return NULL;
    }
    return j->choice.incremental ? newest : NULL;
}

/* A streamed copy is prepared only by its restore, so its position is the one that the server has
 * reported. InnoDB's may be lower, as far as no rows were committed in between. The restore
 * compares it with `rows_until`, and replays from there if it is lower still. */
static enum ls_rc find_last_rows(struct job *j, struct ls_error *err)
{
    int64_t last = j->before, reported = j->backup.pos.seqno;
    LS_AUTO_BY(ls_history_close) struct ls_history h = {};
    enum ls_rc rc = ls_history_open(&h, j->source.dir, j->source.key_file, err);

    if (rc == LS_OK && reported > last) {
        int64_t from = h.files.parts[ls_log_files_find_seqno(&h.files, reported - 1)].seqno;

        last = from > last ? from : last;
        rc = ls_history_seek(&h, last, err);
        h.upto = reported;
        while (rc == LS_OK && (rc = ls_history_next_patiently(&h, err)) == LS_OK) {
            const struct ls_transaction *t = &h.transaction;

            last = !t->has_statement || (t->flags & LS_WS_ISOLATION) != 0 ? t->seqno : last;
        }
        last = h.seqno < reported ? reported : last;
        rc = rc == LS_E_NOTFOUND ? LS_OK : rc;
    }
    json_object_update_new(
        j->backup.record,
        json_pack("{s:I, s:I}", "began_at", (json_int_t)j->before, "rows_until", (json_int_t)last));
    return rc;
}

static enum ls_rc stream(struct job *j, const char *dir, const struct ls_backup *base,
                         struct ls_error *err)
{
    LS_AUTO char *output = ls_ctl_format("%s/" LS_BACKUP_OUTPUT, dir);
    LS_AUTO struct ls_pack *pack = ls_alloc(sizeof(*pack));
    struct ls_backup *b = &j->backup;

    ls_ctl_step("Copying the database, about %s", ls_ctl_bytes(j->expected_bytes).text);
    enum ls_rc rc = ls_pack_open(pack, b, base, err);
    rc = rc != LS_OK ? rc
                     : ls_mariabackup_stream(dir, output, j->node, j->expected_bytes, pack, err);
    b->finished_s = ls_moment_now();
    rc = rc != LS_OK ? rc : read_state_after(j, err);
    rc = rc != LS_OK
             ? rc
             : ls_mariabackup_parse_position(ls_ctl_buf_text(&pack->galera), b, &b->pos.seqno, err);
    rc = rc != LS_OK ? rc : find_in_log(j, err);
    rc = rc != LS_OK ? rc : find_last_rows(j, err);
    if (rc == LS_OK) {
        ls_ctl_step("Waiting for the upload to the archive to finish");
        rc = ls_pack_finish(pack, err);
    }
    ls_pack_close(pack, rc != LS_OK);
    json_object_set_new(b->record, "whole", json_true()); /* see archive/rebuild/mariabackup.h */
    return rc != LS_OK ? rc : ls_catalog_add(b, err);
}

static enum ls_rc take_into_bucket(struct job *j, struct ls_error *err)
{
    LS_AUTO char *dir = NULL;

    LS_TRY(ls_catalog_check_secrecy(j->backup.bucket, j->source.key_file, err));
    if (ls_store_path(j->store) != NULL) {
        LS_TRY(ls_store_make_folder(ls_store_path(j->store), j->datadir, err));
    }
    LS_TRY(begin(j, err));
    LS_TRY(ls_service_temp_dir(&dir, err));
    enum ls_rc rc = stream(j, dir, choose_base(j, &j->archive.backups), err);
    (void)ls_folder_remove(dir, false, NULL);
    return rc;
}

/* ---- the command ---- */

static void report(struct job *j)
{
    const struct ls_backup *b = &j->backup;
    int64_t bytes = ls_ctl_json_number(b->record, "bytes", 0);
    int64_t stored = ls_ctl_json_number(b->record, "stored", bytes);
    json_t *base = json_object_get(b->record, "base");
    LS_AUTO char *details =
        b->bucket == NULL
            ? ls_ctl_format("%s", "")
            : ls_ctl_format("; %s stored%s%s", ls_ctl_bytes(stored).text,
                            base != NULL ? " on top of " : "", ls_ctl_json_get(b->record, "base"));

    ls_ctl_say(LS_CTL_GOOD, "Backup %s is at seqno %" PRId64 " (%s%s), in %s.", b->name,
               b->exact_from, ls_ctl_bytes(bytes).text, details, j->store);
    j->result =
        json_pack("{s:s, s:I, s:I, s:I, s:O?}", "name", b->name, "seqno", (json_int_t)b->exact_from,
                  "bytes", (json_int_t)bytes, "stored", (json_int_t)stored, "base", base);
    json_t *fields = json_pack("{s:n}", "flaw"); /* the timer looks again */
    if (j->choice.take_over || j->choice.new_archive) {
        json_object_update_new(fields,
                               json_pack("{s:n, s:n, s:n}", "refusal", "refused_by", "refused"));
    }
    bool is_doubted = ls_ctl_doubts_definitions(j->node);
    if (is_doubted) {
        ls_ctl_warn("The nodes' definitions may differ, and this backup may have the wrong ones. "
                    "Follow 'lockstepctl status', and then take another");
    }
    json_object_set_new(fields, "doubted", is_doubted ? json_integer(1) : json_null());
    json_object_update(fields, j->result);
    ls_job_status_outcome(j->store, LS_JOB_BACKUP, NULL, fields);
    ls_job_status_clear_obstacle(j->store, b->pos.seqno > j->before ? b->pos.seqno : j->before);
}

/* A place that the option files do not name may be new at any time, as for a single copy. */
static enum ls_rc admit(const struct job *j, struct ls_error *err)
{
    bool may_begin = j->choice.new_archive ||
                     (!j->choice.take_over && !(ls_store_is_configured(j->store) &&
                                                ls_job_status_expect_archive(j->node, j->store)));
    enum ls_rc rc = ls_archive_admit(&j->archive, j->node, may_begin, err);

    if (rc == LS_E_EXISTS && j->choice.take_over) {
        ls_ctl_warn("This takes %s over from the cluster %s. Its backups stay until they expire",
                    j->store, j->archive.policy.owner);
        return LS_OK;
    }
    if (rc == LS_OK && j->archive.backups.count == 0) {
        ls_ctl_warn("This begins a new archive in %s", j->store);
    }
    return rc != LS_OK || j->choice.take_over ? rc
                                              : ls_ancestry_check_rival(&j->archive, j->node, err);
}

/* Only a backup that has succeeded changes the owner. The policy may have changed meanwhile. */
static enum ls_rc take_ownership(struct job *j, struct ls_error *err)
{
    struct ls_archive *a = &j->archive;

    ls_policy_free(&a->policy);
    LS_TRY(ls_policy_read(j->store, a->bucket, &a->backups, &a->policy, err));
    return a->policy.stored == NULL || j->choice.take_over
               ? ls_archive_take_ownership(a, j->node, err)
               : LS_OK;
}

static enum ls_ctl_exit back_up(struct job *j)
{
    struct ls_ctl_node *n = j->node;
    struct ls_error err = {};

    if (!ls_ctl_connect(n)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s", n->name, n->error);
    }
    if (!ls_ctl_is_local(n) || n->provider != LS_CTL_LOCKSTEP || !ls_ctl_is_synced(n)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "A backup is taken on a Synced node of Lockstep, through its socket");
    }
    if (ls_ctl_status(n, "wsrep_schema_change")[0] == '{') {
        return ls_ctl_fail(LS_CTL_REFUSED, "No backup was taken: " ALTERING);
    }
    j->datadir = ls_ctl_variable(n, "datadir");
    j->source = ls_source_find(n);
    if (ls_store_is_inside(j->store, j->datadir)) {
        return ls_ctl_fail(LS_CTL_REFUSED, "%s is in the data directory, which an SST replaces",
                           j->store);
    }
    if (ls_ctl_status_is(n, "lockstep_writer", "ON") &&
        ls_ctl_status_number(n, "wsrep_cluster_size", 1) > 1 && ls_store_is_configured(j->store)) {
        ls_ctl_warn("This node is the writer, and the backup will pause its commits for a moment. "
                    "To avoid that pause, take the backup on another node");
    }
    enum ls_rc rc = ls_archive_open(&j->archive, j->store, -1, &err);
    if ((j->backup.bucket = j->archive.bucket) == NULL && ls_bucket_is_url(j->store)) {
        return ls_ctl_fail(LS_CTL_USAGE, "The archive cannot be used: %s", err.text);
    }
    if (rc == LS_OK && admit(j, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_REFUSED, "No backup was taken: %s", err.text);
    }
    if (rc == LS_OK) {
        rc = j->backup.bucket != NULL ? take_into_bucket(j, &err) : take_into_directory(j, &err);
    }
    if (rc != LS_OK) {
        if (rc != LS_E_BUSY && !ls_ctl_interrupted()) {
            ls_job_status_outcome(j->store, LS_JOB_BACKUP, err.text, NULL);
        }
        return ls_ctl_fail(LS_CTL_FAILED, "No backup was taken: %s", err.text);
    }
    if (take_ownership(j, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "Backup %s was taken, but the archive's owner is not "
                           "stored: %s",
                           j->backup.name, err.text);
    }
    report(j);
    return LS_CTL_OK;
}

enum ls_ctl_exit ls_backup_take(const char *store, struct ls_backup_choice choice, json_t **result)
{
    struct job j = {.store = store, .choice = choice};

    *result = NULL;
    if (!ls_bucket_is_url(store) && choice.incremental) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "A directory of prepared copies takes no incremental backup. Use an "
                           "s3:// or file:// archive");
    }
    j.node = ls_ctl_node_new(NULL);
    enum ls_ctl_exit code = back_up(&j);
    *result = j.result;
    ls_archive_close(&j.archive);
    ls_source_free(&j.source);
    json_decref(j.backup.record);
    free(j.backup.name);
    free(j.backup.dir);
    ls_ctl_node_free(j.node);
    return code;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO char *store = NULL;
    json_t *result = NULL;
    enum ls_ctl_exit code = ls_store_choose(arguments, &store);

    ls_ctl_show_steps();
    code = code != LS_CTL_OK ? code : ls_backup_take(store, opt, &result);
    if (result != NULL) {
        ls_ctl_print_json(result);
    }
    return code;
}

static const struct ls_ctl_option options[] = {
    {"incremental", NULL,
     "Store only the blocks that differ from the newest backup, if this node has taken that one.",
     .flag = &opt.incremental},
    {"take-over", NULL,
     "Make this cluster the owner of another cluster's archive, as after a restore.",
     .flag = &opt.take_over},
    {"new-archive", NULL,
     "Begin a new archive in the place that the option files name, although the cluster has had "
     "one before.",
     .flag = &opt.new_archive},
    LS_BUCKET_OPTIONS,
    {0},
};

const struct ls_ctl_command ls_ctl_backup_command = {
    .name = "backup",
    .arguments = "[DIR]",
    .max_arguments = 1,
    .summary = "Take a backup, to which restore can apply the later commits",
    .description =
        "Run it as root on a `Synced` node. The command copies that node with `mariabackup`. A "
        "plain directory gets a prepared copy, and any other archive gets a compressed stream. If "
        "the backup fails, the command removes it. It refuses an archive that is missing, or that "
        "belongs to another cluster.\n\n" LS_STORE_HELP "\n\n"
        "`mariabackup` logs in with this command's account. From the option group `[mariabackup]` "
        "it gets only the options for tuning, such as `parallel` and `use-memory`. The command "
        "warns about an option there that would change what is copied.\n\n"
        "The JSON has `name`, `seqno`, `bytes`, and the bytes in the archive as `stored`. For an "
        "incremental backup, `base` names the backup on which it builds.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
