/* lockstepctl backup: runs mariabackup, and records where in the log the copy is. */
#include "plugin/ctl/backup/backup.h"

#include "plugin/ctl/backup/digest.h"
#include "plugin/ctl/backup/mariabackup.h"
#include "plugin/ctl/backup/scheduled.h"
#include "plugin/ctl/backup/settings.h"
#include "plugin/ctl/backup/store.h"
#include "plugin/ctl/backup/zone.h"
#include "plugin/ctl/frame/interrupt.h"
#include "plugin/ctl/frame/output.h"
#include "plugin/ctl/history/changes.h"
#include "plugin/ctl/history/moment.h"
#include "plugin/ctl/history/source.h"
#include "sst/transport/data_size.h"
#include "wsrep/os/file.h"
#include "wsrep/service/date.h"
#include "wsrep/service/folder.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define POLL_US 250000
#define DESCRIBE_US 60000000
#define POLLS_FOR_LOG 40
#define OUTPUT_BYTES (1 << 20)
#define ALTERING "an online or fenced 'lockstepctl alter' is in flight. Take the backup after it"

struct job {
    struct ls_ctl_node *node;
    const char *store, *datadir;
    struct ls_backup backup;
    char *output;
    int64_t expected_bytes;
    int64_t before, after; /* the node's positions around the copying */
    bool keeps_owner;      /* the archive's file system has refused chown */
};

/* A stream that is open at the backup's position is in the table by now, or begins later. */
static enum ls_rc find_log_start(struct job *j, struct ls_error *err)
{
    char *after = ls_ctl_value(j->node,
                               "SELECT LEAST(COALESCE(MIN(seqno) - 1, %" PRId64 "), %" PRId64
                               ") FROM mysql.wsrep_streaming_log WHERE seqno > 0",
                               j->before, j->before);

    if (after == NULL) {
        return ls_error_set(err, LS_E_IO, "%.400s", j->node->error);
    }
    j->backup.log_after = strtoll(after, NULL, 10);
    free(after);
    return LS_OK;
}

/* On a new connection: the first may have timed out. */
static enum ls_rc read_state_after(struct job *j, struct ls_error *err)
{
    struct ls_ctl_node *n = ls_ctl_node_new(j->node->address);

    j->after = ls_ctl_connect(n) ? ls_ctl_status_number(n, "wsrep_last_committed", -1) : -1;
    enum ls_rc rc =
        j->after >= j->before
            ? LS_OK
            : ls_error_set(err, LS_E_IO, "cannot read the node's position after the copy: %.300s",
                           n->mysql == NULL ? n->error : "it has left the cluster");
    rc = rc != LS_OK ? rc : ls_scheduled_record(n, j->backup.record, err);
    ls_ctl_node_free(n);
    return rc;
}

/* The position that InnoDB has in the prepared copy. The *_galera_info files may have the one that
 * the server reported instead. */
static enum ls_rc read_position(struct job *j, struct ls_error *err)
{
    static const char mark[] = "Recovered WSREP position: ";
    char *output = ls_store_read_tail(j->output, OUTPUT_BYTES), *text = strstr(output, mark);
    struct ls_gtid position = {.seqno = -1};

    if (text != NULL) {
        text += strlen(mark);
        text[strcspn(text, " ,\n")] = '\0';
    }
    bool valid = text != NULL && ls_gtid_parse(text, &position) && position.seqno >= 0 &&
                 ls_ctl_status_is(j->node, "wsrep_cluster_state_uuid", LS_UUID_STR(&position.uuid));
    j->backup.pos.seqno = position.seqno;
    free(output);
    return valid ? LS_OK
                 : ls_error_set(err, LS_E_CORRUPT, "the copy has no position in this cluster");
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
    struct ls_source source = ls_source_find(j->node);
    struct ls_history h;
    enum ls_rc rc = ls_history_open(&h, source.dir, source.key_file, err);

    rc = rc != LS_OK ? rc : find_created_tables(j, &h, err);
    int64_t seqno = j->backup.pos.seqno;
    int64_t from = j->backup.log_after < seqno ? j->backup.log_after : seqno;

    rc = rc != LS_OK
             ? rc
             : ls_log_reader_seek(h.reader, ls_log_files_find_seqno(&h.files, from - 1), err);
    rc = rc != LS_OK ? rc : advance_to(h.reader, seqno, err);
    if (rc == LS_OK) {
        j->backup.pos = ls_log_reader_pos(h.reader);
    }
    ls_history_close(&h);
    ls_source_free(&source);
    return rc;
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
    char *owner = ls_folder_owner(j->datadir);
    json_t *record = j->backup.record =
        json_pack("{s:o, s:s, s:s, s:s, s:o}", "node", ls_ctl_json_text(n->name), "cluster_uuid",
                  ls_ctl_status(n, "wsrep_cluster_state_uuid"), "server_version",
                  ls_ctl_variable(n, "version"), "provider", ls_ctl_variable(n, "wsrep_provider"),
                  "owner", ls_ctl_json_text(owner));

    free(owner);
    n->timeout_us += DESCRIBE_US;
    enum ls_rc rc = ls_settings_record(n, record, err);
    return rc != LS_OK ? rc : ls_zone_record(n, record, err);
}

static enum ls_rc finish(struct job *j, struct ls_error *err)
{
    enum ls_rc rc = ls_digest_record(&j->backup, err);

    json_object_set_new(j->backup.record, "whole", json_true()); /* see omissions.h */
    give(j, j->backup.dir);
    return rc != LS_OK ? rc : ls_backup_finish(&j->backup, err);
}

static enum ls_rc take(struct job *j, struct ls_error *err)
{
    struct ls_date d = ls_date_utc(ls_moment_now());
    struct ls_backup *b = &j->backup;

    b->name = ls_ctl_format("%04d%02d%02dT%02d%02d%02dZ", d.year, d.month, d.day, d.hour, d.minute,
                            d.second);
    b->dir = ls_ctl_format("%s/backups/%s", j->store, b->name);
    j->output = ls_ctl_format("%s/" LS_BACKUP_OUTPUT, b->dir);
    j->before = ls_ctl_status_number(j->node, "wsrep_last_committed", 0);
    j->expected_bytes = (int64_t)ls_data_size_to_send(j->datadir, "mariabackup");
    enum ls_rc rc = ls_store_check_space(j->store, (uint64_t)j->expected_bytes, err);
    rc = rc != LS_OK ? rc : find_log_start(j, err);
    rc = rc != LS_OK ? rc : describe_server(j, err);
    rc = rc != LS_OK ? rc : ls_folder_make(b->dir, err);
    if (rc != LS_OK) {
        return rc;
    }
    rc = ls_mariabackup_copy(b, j->node, j->expected_bytes, err);
    rc = rc != LS_OK ? rc : read_state_after(j, err);
    rc = rc != LS_OK ? rc : ls_mariabackup_prepare(b, err);
    b->finished_s = ls_moment_now();
    rc = rc != LS_OK ? rc : read_position(j, err);
    rc = rc != LS_OK ? rc : find_in_log(j, err);
    rc = rc != LS_OK ? rc : finish(j, err);
    if (rc != LS_OK) {
        (void)ls_folder_remove(b->dir, false, NULL);
    }
    return rc;
}

static enum ls_rc make_folder(struct job *j, const char *name, struct ls_error *err)
{
    char *path = ls_ctl_format("%s%s", j->store, name);
    enum ls_rc rc = ls_folder_make(path, err);

    if (rc == LS_OK) {
        give(j, path);
    }
    free(path);
    return rc == LS_E_EXISTS ? LS_OK : rc;
}

static enum ls_rc lock_store(struct job *j, int *lock, struct ls_error *err)
{
    char *backups = ls_ctl_format("%s/backups", j->store);
    bool begins = !ls_file_exists(backups);
    enum ls_rc rc = make_folder(j, "", err);

    free(backups);
    if (rc == LS_OK && begins) {
        ls_ctl_warn("This begins a new archive in %s", j->store);
    }
    rc = rc != LS_OK ? rc : make_folder(j, "/log", err);
    rc = rc != LS_OK ? rc : make_folder(j, "/backups", err);
    return rc != LS_OK ? rc : ls_store_lock(j->store, "backups", lock, err);
}

static enum ls_ctl_exit back_up(struct job *j)
{
    struct ls_ctl_node *n = j->node;
    struct ls_error err = {0};
    int lock = -1;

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
    char *parent = ls_ctl_format("%.*s/.", (int)(strrchr(j->store, '/') - j->store), j->store);
    bool inside = ls_file_is_below(parent, j->datadir) || ls_file_is_same(parent, j->datadir) ||
                  ls_file_is_same(j->store, j->datadir);
    free(parent);
    if (inside) {
        return ls_ctl_fail(LS_CTL_REFUSED, "%s is in the data directory, which an SST replaces",
                           j->store);
    }
    enum ls_rc rc = lock_store(j, &lock, &err);
    rc = rc != LS_OK ? rc : take(j, &err);
    ls_file_close(lock);
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "No backup was taken: %s", err.text);
    }
    ls_ctl_say(LS_CTL_GOOD, "Backup %s is at seqno %" PRId64 " (%s), in %s.", j->backup.name,
               j->backup.exact_from,
               ls_ctl_bytes(ls_ctl_json_number(j->backup.record, "bytes", 0)).text, j->store);
    ls_ctl_print_json(json_pack("{s:s, s:I, s:O}", "name", j->backup.name, "seqno",
                                (json_int_t)j->backup.exact_from, "bytes",
                                json_object_get(j->backup.record, "bytes")));
    return LS_CTL_OK;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    char *store = ls_store_choose(arguments);

    if (store == NULL) {
        return LS_CTL_USAGE;
    }
    struct job j = {.node = ls_ctl_node_new(NULL), .store = store};
    enum ls_ctl_exit code = back_up(&j);
    json_decref(j.backup.record);
    free(j.backup.name);
    free(j.backup.dir);
    free(j.output);
    ls_ctl_node_free(j.node);
    free(store);
    return code;
}

const struct ls_ctl_command ls_ctl_backup_command = {
    .name = "backup",
    .arguments = "[DIR]",
    .max_arguments = 1,
    .summary = "Take a backup that restore can continue from",
    .description =
        "Copies the local node with `mariabackup`, prepares the copy, and records its position in "
        "the log, checksums, and the server's settings and time zone. Run it as root on a `Synced` "
        "node. A backup that fails is "
        "removed. " LS_STORE_HELP "\n\n"
        "`mariabackup` logs in with this command's account. Of the `[mariabackup]` group it gets "
        "the options that only tune it, such as `parallel` and `use-memory`; one that would change "
        "the copy is ignored with a warning.\n\n"
        "The JSON has `name`, `seqno` and `bytes`.",
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
