/* lockstepctl archive: copies the committed log of a node into the archive as it grows.
 *
 * It reads only files, so nothing that happens to it can delay the node. The archive's last entry
 * is the only state: whichever archiver has the lock continues behind that entry, if its log has it
 * with the same chain hash. It gives the lock up when its log stops growing. */
#include "gcomm/log/copy.h"
#include "plugin/ctl/archive/bucket/bucket.h"
#include "plugin/ctl/archive/health/job_status.h"
#include "plugin/ctl/archive/history/ancestry.h"
#include "plugin/ctl/archive/history/source.h"
#include "plugin/ctl/archive/store/policy.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/archive/bucket_archiver.h"
#include "plugin/ctl/host/disk_space.h"
#include "plugin/ctl/os/admin.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t ROUND_US = 1'000'000;
#define IDLE_ROUNDS 2
constexpr int64_t RETRY_US = 500'000;
constexpr int64_t OWNER_US = 10'000'000;
constexpr uint64_t BATCH_BYTES = 16 << 20;

static bool once;

struct archiver {
    char *store, *logs, *host;
    char *name; /* among the archivers */
    struct ls_source source;
    struct ls_error reported;
    struct ls_archive_poster poster;
    struct ls_archive_progress progress;
    int64_t admitted_us;

    /* While it has the lock. */
    struct ls_log_files files; /* the node's */
    struct ls_backups backups;
    json_t *state;
    int timeline;
    struct ls_log_pos end; /* of the timeline; index 0 while that is empty */
};

static void set_number(struct archiver *a, const char *name, int64_t value)
{
    json_object_set_new(a->state, name, json_integer(value));
}

/* problem may be NULL. */
static void set_problem(struct archiver *a, const char *problem)
{
    json_object_set_new(a->state, "host", ls_ctl_json_text(a->host));
    json_object_set_new(a->state, "archiver", ls_ctl_json_text(a->name));
    json_object_set_new(a->state, "problem", ls_ctl_json_text(problem));
}

static enum ls_rc write_state(struct archiver *a, struct ls_error *err)
{
    set_number(a, "updated", ls_moment_now());
    return ls_store_write_json(a->logs, "state.json", a->state, err);
}

/* LS_E_BUSY: this node's log is only behind the archive. */
static enum ls_rc relate(struct archiver *a, const struct ls_log_files *timeline,
                         struct ls_error *err)
{
    const struct ls_log_pos *backup = &a->backups.items[a->backups.count - 1].pos;
    enum ls_relation relation, reverse = LS_RELATION_DIFFERS, here, there;
    struct ls_log_pos own;

    LS_TRY(ls_timeline_relate(&a->files, &a->end, &relation, err));
    if (relation == LS_RELATION_CONTAINS) {
        return LS_OK;
    }
    if (relation == LS_RELATION_ENDS_BEFORE) {
        LS_TRY(ls_timeline_end(&a->files, &own, err));
        LS_TRY(ls_timeline_relate(timeline, &own, &reverse, err));
    }
    if (reverse == LS_RELATION_CONTAINS) {
        return ls_error_set(err, LS_E_BUSY, "this node's log is behind the archive");
    }
    /* A new timeline would be useless without a backup in it. Until one is taken, another node may
     * still have what this one lacks. */
    LS_TRY(ls_timeline_relate(&a->files, backup, &here, err));
    LS_TRY(ls_timeline_relate(timeline, backup, &there, err));
    if (here == LS_RELATION_CONTAINS && there != LS_RELATION_CONTAINS) {
        a->timeline++;
        a->end = (struct ls_log_pos){};
        return LS_OK;
    }
    if (reverse == LS_RELATION_BEGINS_AFTER) {
        return ls_error_set(err, LS_E_CLOSED,
                            "this node's log ends before the archive's begins: the node is far "
                            "behind, or there is a fork. If this node is right, take a new backup");
    }
    return ls_archiver_explain_break(relation, a->end.seqno, &a->files, err);
}

/* LS_E_CORRUPT: the timeline is of no use, since it has lost its beginning or its end. */
static enum ls_rc check_timeline(struct archiver *a, const struct ls_log_files *timeline,
                                 struct ls_error *err)
{
    for (size_t i = 0; i < a->backups.count; i++) {
        if (a->backups.items[i].pos.index >= timeline->parts[0].index) {
            return ls_timeline_end(timeline, &a->end, err);
        }
    }
    return ls_error_set(err, LS_E_CORRUPT, "the log in %s begins after every backup",
                        timeline->dir);
}

/* A timeline begins only with a log that has the newest backup's position. damage: why the last
 * timeline cannot go on; NULL if it is empty. */
static enum ls_rc begin_timeline(struct archiver *a, const char *damage, struct ls_error *err)
{
    const struct ls_backup *b = &a->backups.items[a->backups.count - 1];
    enum ls_relation relation;
    enum ls_rc rc = ls_timeline_relate(&a->files, &b->pos, &relation, err);

    if (rc == LS_OK && relation != LS_RELATION_CONTAINS) {
        return ls_archiver_lacks_backup(b, damage, err);
    }
    if (rc == LS_OK && damage != NULL) {
        ls_ctl_warn("Timeline %d begins, since %s", ++a->timeline, damage);
    }
    a->end = (struct ls_log_pos){};
    return rc;
}

/* Sets a->timeline and a->end. */
static enum ls_rc choose_timeline(struct archiver *a, struct ls_error *err)
{
    LS_AUTO_BY(ls_log_files_free) struct ls_log_files timeline = {};

    a->timeline = ls_timeline_newest(a->store);
    a->timeline += a->timeline == 0;
    a->end = (struct ls_log_pos){};
    LS_AUTO char *dir = ls_timeline_dir(a->store, a->timeline);
    enum ls_rc rc = ls_log_files_list(dir, a->source.key_file, &timeline, err);
    rc = rc != LS_OK ? rc : check_timeline(a, &timeline, err);
    if (rc == LS_OK) {
        rc = relate(a, &timeline, err);
    } else if (rc == LS_E_NOTFOUND || rc == LS_E_CORRUPT) {
        struct ls_error damage = *err;

        rc = begin_timeline(a, rc == LS_E_CORRUPT ? damage.text : NULL, err);
    }
    return rc;
}

/* One batch. *more: the log has further entries. */
static enum ls_rc copy_batch(struct archiver *a, struct ls_log_reader *r, struct ls_log_copy *copy,
                             bool *more, struct ls_error *err)
{
    enum ls_rc rc = ls_disk_check_space(a->logs, 0, err), read = LS_OK;
    int64_t began_s = ls_moment_now();
    struct ls_error why;
    struct ls_entry e;

    for (uint64_t bytes = 0;
         rc == LS_OK && bytes < BATCH_BYTES && (read = ls_log_reader_next(r, &e, &why)) == LS_OK;
         bytes += ls_log_entry_stride(e.size)) {
        rc = e.size > BATCH_BYTES ? ls_disk_check_space(a->logs, e.size, err) : LS_OK;
        rc = rc != LS_OK ? rc : ls_log_copy_append(copy, r, &e, err);
    }
    LS_TRY(rc);
    LS_TRY(ls_log_copy_commit(copy, err));
    if (ls_log_reader_pos(r).index != a->end.index) {
        a->end = ls_log_reader_pos(r);
        set_number(a, "grew", began_s);
        set_problem(a, NULL);
    } else if (ls_ctl_json_is(a->state, "archiver", a->name)) {
        /* Not another's: a node that was left behind by a fork has nothing to copy either. */
        set_problem(a, NULL);
    }
    set_number(a, "timeline", a->timeline);
    set_number(a, "seqno", a->end.seqno);
    *more = read == LS_OK;
    if (read == LS_E_NOTFOUND) {
        set_number(a, "caught_up", began_s);
        a->progress = (struct ls_archive_progress){.caught_up_s = began_s, .seqno = a->end.seqno};
    } else if (read != LS_OK) {
        return ls_error_set(err, read == LS_E_BUSY ? LS_E_CORRUPT : read, "%s", why.text);
    }
    return write_state(a, err);
}

/* LS_E_EXISTS: the archive is another cluster's. */
static enum ls_rc check_owner(struct archiver *a, struct ls_error *err)
{
    LS_AUTO_BY(ls_policy_free) struct ls_policy policy = {};

    a->admitted_us = ls_clock_us();
    LS_TRY(ls_policy_read(a->store, NULL, &a->backups, &policy, err));
    return ls_ancestry_admit(&a->source, &policy, a->store, err);
}

/* The archive's owner may be unable to read the login. */
static void post_as_self(struct archiver *a)
{
    ls_service_act_as_self();
    ls_archive_post(&a->poster, &a->progress);
    (void)ls_service_act_as_owner(a->logs, NULL);
}

static enum ls_rc copy_while_growing(struct archiver *a, struct ls_log_reader *r,
                                     struct ls_log_copy *copy, struct ls_error *err)
{
    bool more = true;

    for (int idle = 0; idle < IDLE_ROUNDS && (more || !once);) {
        uint64_t index = a->end.index;

        if (!ls_ctl_sleep(more ? 0 : ROUND_US) || ls_ctl_interrupted()) {
            return LS_OK;
        }
        LS_TRY(ls_clock_us() - a->admitted_us > OWNER_US ? check_owner(a, err) : LS_OK);
        LS_TRY(copy_batch(a, r, copy, &more, err));
        if (a->reported.code != LS_OK) {
            ls_ctl_warn("Archiving continues, at seqno %" PRId64, a->end.seqno);
        }
        a->reported = (struct ls_error){};
        post_as_self(a);
        idle = a->end.index == index ? idle + 1 : 0;
    }
    return ls_log_reader_check_end(r, err);
}

static enum ls_rc continue_timeline(struct archiver *a, struct ls_error *err)
{
    struct ls_log_reader *r = ls_log_reader_create(&a->files);
    LS_AUTO char *dir = ls_timeline_dir(a->store, a->timeline);
    struct ls_log_copy *copy = NULL;
    enum ls_rc rc = r != NULL ? ls_tree_make_dir(dir, LS_TREE_PRIVATE, err)
                              : ls_error_set(err, LS_E_NOMEM, "no memory to read the log");

    if (rc == LS_OK || rc == LS_E_EXISTS) {
        rc = ls_file_sync_dir(a->logs, err);
    }
    rc = rc != LS_OK ? rc : ls_log_copy_open(dir, a->source.key_file, &copy, err);
    rc = rc != LS_OK ? rc : ls_log_reader_seek_index(r, a->end.index, err);
    rc = rc != LS_OK ? rc : copy_while_growing(a, r, copy, err);
    ls_log_copy_close(copy);
    ls_log_reader_destroy(r);
    return rc;
}

static enum ls_rc archive_locked(struct archiver *a, struct ls_error *err)
{
    a->state = ls_store_archiver_state(a->store);
    if (!json_is_object(a->state)) {
        json_decref(a->state);
        a->state = json_object();
    }
    enum ls_rc rc = ls_log_files_list(a->source.dir, a->source.key_file, &a->files, err);
    rc = rc != LS_OK ? rc : choose_timeline(a, err);
    rc = rc != LS_OK ? rc : continue_timeline(a, err);
    if (rc != LS_OK && rc != LS_E_BUSY && rc != LS_E_EXISTS) {
        set_problem(a, err->text);
        (void)write_state(a, NULL);
    }
    ls_log_files_free(&a->files);
    json_decref(a->state);
    return rc;
}

/* It never creates the archive: the empty mount point of a missing disk is on another disk. Root
 * writes as the archive's owner, so that the service can continue. */
static enum ls_rc take_turn(struct archiver *a, struct ls_error *err)
{
    enum ls_rc rc = ls_backups_list(a->store, false, &a->backups, err);
    int lock = -1;

    if (rc == LS_OK && a->backups.count == 0) {
        rc = ls_error_set(err, LS_E_IO, "%s has no finished backup yet", a->store);
    }
    ls_archive_poster_locate(&a->poster, &a->source);
    rc = rc != LS_OK ? rc : check_owner(a, err);
    rc = rc != LS_OK ? rc : ls_service_act_as_owner(a->logs, err);
    rc = rc != LS_OK ? rc : ls_store_lock(a->store, "log", &lock, err);
    rc = rc != LS_OK ? rc : archive_locked(a, err);
    ls_service_act_as_self();
    ls_file_close(lock);
    ls_backups_free(&a->backups);
    return rc;
}

static enum ls_ctl_exit archive(struct archiver *a)
{
    struct ls_error err = {};
    enum ls_rc rc = take_turn(a, &err);

    for (; !once; rc = take_turn(a, &err)) {
        if (rc != LS_OK && rc != LS_E_BUSY && strcmp(err.text, a->reported.text) != 0) {
            ls_ctl_warn("Not archiving: %s", err.text);
            a->reported = err;
        }
        if (rc != LS_OK && rc != LS_E_BUSY) {
            ls_archive_post(&a->poster,
                            &(struct ls_archive_progress){.problem = err.text,
                                                          .needs_backup = rc == LS_E_CLOSED});
        }
        if (!ls_ctl_sleep(rc == LS_OK ? RETRY_US : ROUND_US)) {
            return LS_CTL_OK;
        }
    }
    return ls_archiver_report(rc != LS_OK ? rc : ls_check_interrupt(&err), &err, a->end.seqno,
                              a->timeline);
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct archiver a = {};
    LS_AUTO char *host = NULL;
    size_t size;

    if (ls_store_choose(arguments, &a.store) != LS_CTL_OK) {
        return LS_CTL_USAGE;
    }
    (void)ls_file_read_small("/proc/sys/kernel/hostname", 256, &host, &size, NULL);
    a.host = host != NULL ? ls_text_trim(host) : NULL;
    a.logs = ls_ctl_format("%s/log", a.store);
    a.source = ls_source_find(NULL);
    a.name = ls_ctl_format("%s:%s", a.host != NULL ? a.host : "", a.source.dir);
    enum ls_ctl_exit code;
    if (ls_bucket_is_url(a.store)) {
        code = ls_bucket_archiver_run(a.store, &a.source, a.host, a.name, once);
    } else {
        a.poster = ls_archive_poster_open(a.store);
        code = archive(&a);
        ls_archive_poster_close(&a.poster);
    }
    free(a.name);
    ls_source_free(&a.source);
    free(a.logs);
    free(a.store);
    return code;
}

static const struct ls_ctl_option options[] = {
    {"once", NULL, "Copy what the log has, and exit.", .flag = &once},
    LS_SOURCE_OPTIONS,
    LS_BUCKET_OPTIONS,
    {0},
};

const struct ls_ctl_command ls_ctl_archive_command = {
    .name = "archive",
    .arguments = "[DIR]",
    .max_arguments = 1,
    .summary = "Copy the write-set log to the backups as it grows",
    .description =
        "`lockstep-archive.service` keeps this command running. It copies the committed entries to "
        "a plain directory once a second, encrypted if the node has `log.key_file`. To an `s3://` "
        "or `file://` archive it copies them every two seconds. It logs in to the server only to "
        "report its lag for `status`, and goes on if it cannot. " LS_STORE_HELP "\n\n"
        "Run it on every node if DIR is a bucket, or a shared directory that supports `flock`. "
        "Only one archiver writes at a time. If that node's log stops growing, another continues "
        "at the same entry.\n\n"
        "The command waits, and reports why, in these cases:\n\n"
        "- DIR is missing, has no backup, or belongs to another cluster.\n"
        "- The disk of DIR has less than 1 GiB and less than a quarter of its space free.\n"
        "- There is a gap between the archive and the node's log, or the archive has commits that "
        "the cluster lacks. The command then begins a new timeline with the next backup.\n\n"
        "If the end of the archive is damaged, and the node's log reaches back to the newest "
        "backup, the command begins a new timeline at once.\n\n"
        "With `--once`, it exits with 1 if there is a gap, if the archive has commits that the "
        "cluster lacks, or if it belongs to another cluster. The JSON has `seqno` and `timeline`.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_UNATTENDED,
    .run = run,
};
