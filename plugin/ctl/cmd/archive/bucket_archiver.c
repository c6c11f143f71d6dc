/* See bucket_archiver.h and archive/store/pieces.h. The archiver that wrote the farthest piece
 * writes the next. The others follow along in their own logs, and one steps in when it has had more
 * for a while and no piece has come. That time only saves requests: any number of archivers may
 * write at once. */
#include "plugin/ctl/cmd/archive/bucket_archiver.h"

#include "plugin/ctl/archive/health/job_status.h"
#include "plugin/ctl/archive/history/ancestry.h"
#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/archive/store/piece_index.h"
#include "plugin/ctl/archive/store/policy.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <string.h>

constexpr int64_t ROUND_US = 2'000'000;
constexpr int64_t STEP_IN_US = 3'500'000;
/* For what changes rarely: the timelines, and the report. */
constexpr int64_t SURVEY_US = 30'000'000;
/* Before a new timeline, in which another node may continue. */
constexpr int64_t GIVE_UP_US = 15'000'000;
constexpr int64_t PROBLEM_PAUSE_US = 5'000'000;
constexpr int64_t RETRY_US = 3'000'000;
constexpr int64_t INDEX_US = 600'000'000;
#define IDLE_ROUNDS 5
constexpr size_t BLOCK_BYTES = 64 << 10;

struct shipper {
    struct ls_bucket *bucket;
    struct ls_source *source;
    const char *host;
    uint32_t id;
    bool once;

    /* The bucket, as last seen. */
    int timeline;            /* 0: there is none */
    struct ls_piece_id last; /* end_index 0: the timeline is empty */
    bool has_seen_backup;
    int64_t admitted_us; /* when it was last seen to be this cluster's; 0: it was not */
    int64_t moved_us, surveyed_us, reported_us, reported_seqno, index_due_us;

    /* The node's log. */
    struct ls_log_files files;
    struct ls_log_reader *reader;          /* NULL: the place in it must be found again */
    struct ls_log_pos pos;                 /* where the next piece would begin */
    struct ls_entry next;                  /* the reader has returned it; index 0: none */
    struct ls_ctl_buf config, next_config; /* payloads: the last up to pos, and that of next */
    int idle_rounds;
    int64_t waiting_us; /* since when it has had more than another archiver's last piece */
    int64_t caught_up_s;
    struct ls_ctl_buf piece;
};

static void detach(struct shipper *s)
{
    ls_log_reader_destroy(s->reader);
    ls_log_files_free(&s->files);
    s->reader = NULL;
    s->next.index = 0;
    s->config.size = 0;
    s->idle_rounds = 0;
}

static enum ls_rc survey(struct shipper *s, struct ls_error *err)
{
    int newest = 0;
    enum ls_rc rc = ls_pieces_newest_timeline(s->bucket, &newest, err);

    if (rc == LS_OK && newest != s->timeline) {
        s->timeline = newest;
        s->last = (struct ls_piece_id){};
        detach(s);
    }
    s->surveyed_us = ls_clock_us();
    return rc;
}

/* Lists from the last known piece on, or everything if that is gone. */
static enum ls_rc look(struct shipper *s, struct ls_error *err)
{
    struct ls_piece_id found = {};

    LS_TRY(s->reader == NULL || ls_clock_us() - s->surveyed_us > SURVEY_US ? survey(s, err)
                                                                           : LS_OK);
    if (s->timeline != 0) {
        LS_TRY(ls_pieces_find_last(s->bucket, s->timeline, s->last.end_index, &found, err));
    }
    if (found.end_index == 0 && s->last.end_index != 0) {
        detach(s);
        LS_TRY(ls_pieces_find_last(s->bucket, s->timeline, 0, &found, err));
    }
    if (found.end_index != s->last.end_index) {
        s->moved_us = ls_clock_us();
        s->waiting_us = 0;
    }
    s->last = found;
    return LS_OK;
}

/* ---- the place in the node's log ---- */

/* With the segment that the oldest backup in this node's log needs. */
static enum ls_rc begin_timeline(struct shipper *s, const struct ls_backups *backups,
                                 struct ls_error *err)
{
    enum ls_relation relation = LS_RELATION_DIFFERS;
    const struct ls_backup *b = backups->items;

    for (; b != ls_catalog_newest(backups); b++) {
        LS_TRY(b->record != NULL ? ls_timeline_relate(&s->files, &b->pos, &relation, err) : LS_OK);
        if (relation == LS_RELATION_CONTAINS) {
            break;
        }
    }
    int timeline = s->timeline + (s->timeline == 0 || s->last.end_index != 0);
    LS_TRY(ls_log_reader_seek(s->reader, ls_backup_first_part(b, &s->files), err));
    LS_TRY(ls_pieces_add_timeline(s->bucket, timeline, err));
    s->timeline = timeline;
    s->last = (struct ls_piece_id){};
    return LS_OK;
}

enum ls_rc ls_archiver_lacks_backup(const struct ls_backup *b, const char *damage,
                                    struct ls_error *err)
{
    return ls_error_set(err, LS_E_CLOSED,
                        "there is a gap: %.250s%sthis node's log lacks seqno %" PRId64
                        " of backup %s. Run the archiver on a node that has it, or take a new "
                        "backup",
                        damage != NULL ? damage : "", damage != NULL ? ", and " : "", b->pos.seqno,
                        b->name);
}

enum ls_rc ls_archiver_explain_break(enum ls_relation relation, int64_t end,
                                     const struct ls_log_files *log, struct ls_error *err)
{
    if (relation == LS_RELATION_BEGINS_AFTER) {
        return ls_error_set(err, LS_E_CLOSED,
                            "there is a gap: the archive ends at seqno %" PRId64
                            ", and this node's log begins after %" PRId64
                            ". Run the archiver on a node with a longer log, or take a new backup",
                            end, log->parts[0].seqno);
    }
    return ls_error_set(err, LS_E_CLOSED,
                        "there is a fork: this node's log is not part of the archive's, which ends "
                        "at seqno %" PRId64 ". If this node is right, take a new backup",
                        end);
}

/* The log does not continue the timeline. A new one needs a backup that only this log has. */
static enum ls_rc mend_break(struct shipper *s, enum ls_relation relation, struct ls_error *err)
{
    LS_AUTO_BY(ls_backups_free) struct ls_backups backups = {};
    enum ls_relation here = LS_RELATION_DIFFERS;
    bool there = false;

    LS_TRY(ls_catalog_list(s->bucket, &backups, err));
    const struct ls_backup *newest = ls_catalog_newest(&backups);
    if (newest == NULL) {
        return ls_error_set(err, LS_E_IO, "%s has no finished backup yet",
                            ls_bucket_url(s->bucket));
    }
    LS_TRY(ls_timeline_relate(&s->files, &newest->pos, &here, err));
    if (s->last.end_index == 0) {
        return here == LS_RELATION_CONTAINS ? begin_timeline(s, &backups, err)
                                            : ls_archiver_lacks_backup(newest, NULL, err);
    }
    LS_TRY(ls_pieces_contain(s->bucket, s->timeline, &newest->pos, &there, err));
    if (here != LS_RELATION_CONTAINS || there) {
        return ls_archiver_explain_break(relation, s->last.end_seqno, &s->files, err);
    }
    return !s->once && ls_clock_us() - s->moved_us < GIVE_UP_US
               ? ls_error_set(err, LS_E_BUSY, "another archiver may continue the timeline")
               : begin_timeline(s, &backups, err);
}

/* No piece is written with keys that open no backup. */
static enum ls_rc check_keys(struct shipper *s, struct ls_error *err)
{
    LS_AUTO_BY(ls_backups_free) struct ls_backups backups = {};
    enum ls_rc rc = ls_catalog_check_secrecy(s->bucket, s->source->key_file, err);

    rc = rc != LS_OK || s->has_seen_backup ? rc : ls_catalog_list(s->bucket, &backups, err);
    s->has_seen_backup |= rc == LS_OK && backups.count > 0;
    return rc == LS_OK && !s->has_seen_backup
               ? ls_error_set(err, LS_E_IO, "%s has no finished backup yet",
                              ls_bucket_url(s->bucket))
               : rc;
}

/* LS_E_EXISTS: the archive is another cluster's. Without a stored policy the backups tell, and
 * those are not read again once they have admitted this cluster. */
static enum ls_rc check_owner(struct shipper *s, struct ls_error *err)
{
    const char *url = ls_bucket_url(s->bucket);
    LS_AUTO_BY(ls_backups_free) struct ls_backups backups = {};
    LS_AUTO_BY(ls_policy_free) struct ls_policy policy = {};
    enum ls_rc rc = ls_policy_read(url, s->bucket, NULL, &policy, err);

    if (rc == LS_E_NOTFOUND) {
        rc = s->admitted_us != 0 ? LS_OK : ls_catalog_list(s->bucket, &backups, err);
        policy = ls_policy_derive(&backups, 0);
    }
    rc = rc != LS_OK ? rc : ls_ancestry_admit(s->source, &policy, url, err);
    s->admitted_us = rc == LS_OK ? ls_clock_us() : 0;
    return rc;
}

/* LS_E_BUSY: this node's log is only behind the archive. */
static enum ls_rc attach(struct shipper *s, struct ls_error *err)
{
    struct ls_log_pos end = {.index = s->last.end_index, .chain = s->last.end_chain}, own;
    enum ls_relation relation = LS_RELATION_BEGINS_AFTER;
    bool behind = false;

    LS_TRY(ls_log_files_list(s->source->dir, s->source->key_file, &s->files, err));
    if ((s->reader = ls_log_reader_create(&s->files)) == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory to read the log");
    }
    LS_TRY(end.index == 0 ? LS_OK : ls_timeline_relate(&s->files, &end, &relation, err));
    if (relation == LS_RELATION_ENDS_BEFORE) {
        LS_TRY(ls_timeline_end(&s->files, &own, err));
        LS_TRY(ls_pieces_contain(s->bucket, s->timeline, &own, &behind, err));
    }
    LS_TRY(behind ? ls_error_set(err, LS_E_BUSY, "this node's log is behind the archive")
           : relation == LS_RELATION_CONTAINS
               ? ls_log_reader_seek(s->reader, ls_log_files_find_index(&s->files, end.index), err)
               : mend_break(s, relation, err));
    s->pos = ls_log_reader_pos(s->reader);
    return LS_OK;
}

/* Into the buffer, or else into the stream. */
static enum ls_rc read_payload(struct shipper *s, struct ls_ctl_buf *buffer,
                               struct ls_parts_writer *stream, struct ls_error *err)
{
    uint8_t block[BLOCK_BYTES];
    enum ls_rc rc = LS_OK;

    for (size_t left = s->next.size; rc == LS_OK && left > 0;) {
        size_t size = left < sizeof(block) ? left : sizeof(block);

        if ((rc = ls_log_reader_read(s->reader, block, size, err)) == LS_OK && buffer == NULL) {
            rc = ls_parts_write(stream, block, size, err);
        } else if (rc == LS_OK) {
            ls_ctl_buf_bytes(buffer, block, size);
        }
        left -= size;
    }
    return rc != LS_OK ? rc : ls_log_reader_finish(s->reader, err);
}

/* Sets s->next, unless the log has no more. */
static enum ls_rc peek(struct shipper *s, struct ls_error *err)
{
    struct ls_entry e;
    enum ls_rc rc = s->next.index != 0 ? LS_E_NOTFOUND : ls_log_reader_next(s->reader, &e, err);

    if (rc == LS_OK) {
        s->next = e;
        s->next_config.size = 0;
        rc = e.type == LS_ENTRY_CONFIG ? read_payload(s, &s->next_config, NULL, err) : LS_OK;
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc == LS_E_BUSY ? LS_E_CORRUPT : rc;
}

static enum ls_rc pass(struct shipper *s, struct ls_error *err)
{
    if (s->next.type == LS_ENTRY_CONFIG) {
        s->config.size = 0;
        ls_ctl_buf_bytes(&s->config, s->next_config.text, s->next_config.size);
    }
    s->pos = ls_entry_pos(&s->next);
    s->next.index = 0;
    return peek(s, err);
}

/* Passes what other archivers have written. LS_E_BUSY: the log does not lead there. */
static enum ls_rc follow(struct shipper *s, struct ls_error *err)
{
    LS_TRY(peek(s, err));
    while (s->next.index != 0 && s->pos.index < s->last.end_index) {
        LS_TRY(pass(s, err));
    }
    if (s->last.end_index != 0 &&
        (s->pos.index != s->last.end_index || !ls_hash128_equal(s->pos.chain, s->last.end_chain))) {
        return ls_error_set(err, LS_E_BUSY, "this node's log is behind the archive");
    }
    return LS_OK;
}

/* ---- writing ---- */

static enum ls_rc store_payload(struct shipper *s, struct ls_error *err)
{
    LS_AUTO char *stem = ls_piece_payload_stem(s->timeline, &s->next);
    struct ls_parts_writer stream = {.pool = ls_pool_create(s->bucket), .stem = stem};
    enum ls_rc rc = read_payload(s, NULL, &stream, err);

    rc = rc != LS_OK ? rc : ls_parts_finish(&stream, err);
    rc = rc != LS_OK ? rc : ls_pool_drain(stream.pool, err);
    ls_pool_destroy(stream.pool);
    ls_parts_writer_free(&stream);
    return rc;
}

static bool next_fits(const struct shipper *s)
{
    const void *context;
    uint64_t end;

    return s->next.index != 0 && s->piece.size + s->next.size <= LS_PIECE_BYTES &&
           ls_log_reader_segment(s->reader, &context, &end)->base.index != s->pos.index;
}

/* What precedes an unreadable entry is stored, and the next round meets that entry again. */
static enum ls_rc store_piece(struct shipper *s, struct ls_error *err)
{
    struct ls_piece_id id = {.base_index = s->pos.index,
                             .base_seqno = s->pos.seqno,
                             .base_chain = s->pos.chain,
                             .writer = s->id};
    struct ls_error why;
    enum ls_rc read;
    bool large;

    ls_piece_begin(&s->piece, s->reader, &s->pos, &s->config);
    do {
        size_t whole = s->piece.size;

        large = s->next.size > LS_PIECE_BYTES;
        ls_piece_add(&s->piece, &s->next);
        ls_ctl_buf_bytes(&s->piece, s->next_config.text, s->next_config.size);
        read = large                             ? store_payload(s, &why)
               : s->next.type != LS_ENTRY_CONFIG ? read_payload(s, &s->piece, NULL, &why)
                                                 : LS_OK;
        s->piece.size = read == LS_OK ? s->piece.size : whole;
        read = read != LS_OK ? read : pass(s, &why);
    } while (read == LS_OK && !large && next_fits(s));
    if (s->pos.index > id.base_index) {
        id.end_index = s->pos.index;
        id.end_seqno = s->pos.seqno;
        id.end_chain = s->pos.chain;
        id.written_s = (uint32_t)ls_moment_now();
        LS_AUTO char *name = ls_piece_name(s->timeline, &id);
        LS_TRY(ls_bucket_put(s->bucket, name, s->piece.text, s->piece.size, NULL, err));
        s->last = id;
        s->moved_us = ls_clock_us();
    }
    return read == LS_OK ? LS_OK : ls_error_set(err, read, "%s", why.text);
}

/* By this report a restore sees that pieces are missing at the end. Unlike a piece it follows no
 * listing, so it would go into the mount point of a missing disk. */
static enum ls_rc report(struct shipper *s, const char *problem, struct ls_error *err)
{
    const char *url = ls_bucket_url(s->bucket);
    bool used = true;

    LS_TRY(ls_store_path(url) != NULL ? ls_catalog_is_used(s->bucket, &used, err) : LS_OK);
    if (!used) {
        return ls_error_set(err, LS_E_IO, "there is no archive in %s. Mount its disk", url);
    }
    json_auto_t *state =
        json_pack("{s:i, s:I, s:I, s:o, s:o}", "timeline", s->timeline, "seqno",
                  (json_int_t)s->last.end_seqno, "updated", (json_int_t)ls_moment_now(), "host",
                  ls_ctl_json_text(s->host), "problem", ls_ctl_json_text(problem));

    LS_TRY(ls_bucket_put_json(s->bucket, "log/state", state, err));
    s->reported_us = ls_clock_us();
    s->reported_seqno = problem == NULL ? s->last.end_seqno : -1;
    return LS_OK;
}

static bool is_writer(const struct shipper *s)
{
    return s->once || s->last.end_index == 0 || s->last.writer == s->id;
}

static bool has_waited(struct shipper *s)
{
    s->waiting_us = s->waiting_us != 0 ? s->waiting_us : ls_clock_us();
    return ls_clock_us() - s->waiting_us >= STEP_IN_US;
}

/* *more: it has stored a piece, and has more. */
static enum ls_rc run_round(struct shipper *s, bool *more, struct ls_error *err)
{
    int64_t began_s = ls_moment_now();
    enum ls_rc rc = s->reader != NULL ? peek(s, err) : check_keys(s, err);

    if (rc == LS_OK && (s->reader == NULL || ls_clock_us() - s->admitted_us > SURVEY_US)) {
        rc = check_owner(s, err);
    }
    if (rc == LS_OK &&
        (s->reader == NULL || (s->next.index != 0 && (is_writer(s) || has_waited(s))))) {
        rc = look(s, err);
        rc = rc != LS_OK || s->reader != NULL ? rc : attach(s, err);
        rc = rc != LS_OK ? rc : follow(s, err);
    }
    *more = false;
    if (rc == LS_OK && s->next.index != 0 && (is_writer(s) || has_waited(s))) {
        s->idle_rounds = 0;
        rc = store_piece(s, err);
        *more = s->next.index != 0;
    }
    if (rc != LS_OK || s->next.index != 0) {
        return rc;
    }
    s->caught_up_s = began_s;
    s->waiting_us = 0;
    if (is_writer(s) && s->reported_seqno != s->last.end_seqno &&
        (s->reported_seqno < 0 || ls_clock_us() - s->reported_us > SURVEY_US)) {
        rc = report(s, NULL, err);
    }
    /* An SST replaces the log, and a damaged place looks like its end. */
    if (rc == LS_OK && (++s->idle_rounds >= IDLE_ROUNDS || s->once)) {
        rc = ls_log_reader_check_end(s->reader, err);
        detach(s);
    }
    return rc;
}

/* For this long at most, so that an archive without an index holds no piece up. A failure only
 * costs readers some listings. */
static void extend_index(struct shipper *s, int64_t us)
{
    int64_t began_us = ls_clock_us();
    struct ls_error why;

    while (s->last.end_index != 0 && ls_clock_us() >= s->index_due_us &&
           ls_clock_us() - began_us < us && !ls_ctl_interrupted()) {
        bool wrote = false;

        if (ls_chapters_extend(s->bucket, s->timeline, &wrote, &why) != LS_OK) {
            ls_ctl_warn("The index of the archive is not extended: %s", why.text);
            wrote = false;
        }
        s->index_due_us = wrote ? 0 : ls_clock_us() + INDEX_US;
    }
}

enum ls_ctl_exit ls_archiver_report(enum ls_rc rc, const struct ls_error *err, int64_t seqno,
                                    int timeline)
{
    if (rc != LS_OK) {
        return ls_ctl_fail(rc == LS_E_CLOSED || rc == LS_E_BUSY || rc == LS_E_EXISTS
                               ? LS_CTL_PROBLEM
                               : LS_CTL_FAILED,
                           "Not archiving: %s", err->text);
    }
    ls_ctl_say(LS_CTL_PLAIN, "The archive is at seqno %" PRId64 ".", seqno);
    ls_ctl_print_json(json_pack("{s:I, s:i}", "seqno", (json_int_t)seqno, "timeline", timeline));
    return LS_CTL_OK;
}

static enum ls_ctl_exit ship_once(struct shipper *s, struct ls_archive_poster *poster)
{
    struct ls_error err = {};
    enum ls_rc rc = LS_OK;

    for (bool more = true; rc == LS_OK && more;) {
        rc = ls_ctl_interrupted() ? ls_error_set(&err, LS_E_INTERRUPTED, "interrupted")
                                  : run_round(s, &more, &err);
    }
    if (rc == LS_OK) {
        extend_index(s, INT64_MAX);
        ls_archive_post(poster, &(struct ls_archive_progress){.caught_up_s = s->caught_up_s,
                                                              .seqno = s->last.end_seqno});
    }
    return ls_archiver_report(rc, &err, s->last.end_seqno, s->timeline);
}

/* The name of an object differs each time, so the cause, which follows it, decides what is news. */
static bool is_news(const struct ls_error *err, const struct ls_error *known)
{
    const char *cause = strstr(err->text, ": "), *before = strstr(known->text, ": ");

    return known->code != err->code || strncmp(cause != NULL ? cause : err->text,
                                               before != NULL ? before : known->text, 24) != 0;
}

static void ship(struct shipper *s, struct ls_archive_poster *poster)
{
    struct ls_error err = {}, known = {}, ignored;
    int64_t pause_us = 0;

    ls_bucket_limit_retries(s->bucket, RETRY_US);
    while (ls_ctl_sleep(pause_us) && !ls_ctl_interrupted()) {
        int64_t began_us = ls_clock_us();
        bool more = false;

        if (s->reader == NULL) {
            ls_archive_poster_locate(poster, s->source);
        }
        enum ls_rc rc = run_round(s, &more, &err);
        bool failed = rc != LS_OK && rc != LS_E_BUSY && !ls_ctl_interrupted();

        if (rc != LS_OK) {
            detach(s);
        }
        extend_index(s, failed ? 0 : ROUND_US / 2);
        if (failed && is_news(&err, &known)) {
            ls_ctl_warn("Not archiving: %s", err.text);
            known = err;
            if (rc == LS_E_CLOSED && s->last.end_index != 0) {
                (void)report(s, err.text, &ignored);
            }
        } else if (rc == LS_OK && known.code != LS_OK) {
            ls_ctl_warn("Archiving continues, at seqno %" PRId64, s->last.end_seqno);
            known.code = LS_OK;
        }
        ls_archive_post(poster,
                        &(struct ls_archive_progress){s->caught_up_s, s->last.end_seqno,
                                                      failed ? err.text : NULL, rc == LS_E_CLOSED});
        pause_us = (rc == LS_E_CLOSED || rc == LS_E_EXISTS ? PROBLEM_PAUSE_US : ROUND_US) -
                   (ls_clock_us() - began_us);
        pause_us = (more && rc == LS_OK) || pause_us < 0 ? 0 : pause_us;
    }
}

/* After a boot, the credentials or keys may be written later than the archiver starts. Its unit
 * does not restart it after an error of usage. Returns NULL after any other error. */
static struct ls_bucket *await_files(const char *url)
{
    LS_AUTO_BY(ls_archive_poster_close)
    struct ls_archive_poster poster = ls_archive_poster_open(url);
    struct ls_error err = {}, known = {};
    struct ls_bucket *b = NULL;

    while (ls_bucket_open(url, &b, &err) == LS_E_IO) {
        if (strcmp(err.text, known.text) != 0) {
            ls_ctl_warn("Not archiving yet: %s", err.text);
            known = err;
        }
        ls_archive_post(&poster, &(struct ls_archive_progress){.problem = err.text});
        if (!ls_ctl_sleep(ROUND_US)) {
            break;
        }
    }
    return b;
}

enum ls_ctl_exit ls_bucket_archiver_run(const char *url, struct ls_source *source, const char *host,
                                        const char *name, bool once)
{
    struct ls_bucket *bucket = once ? NULL : await_files(url);

    if (ls_ctl_interrupted()) {
        ls_bucket_close(bucket);
        return LS_CTL_OK;
    }
    struct shipper s = {.source = source,
                        .bucket = bucket,
                        .host = host,
                        .id = (uint32_t)ls_hash64(name, strlen(name)),
                        .once = once,
                        .reported_seqno = -1};
    enum ls_ctl_exit code = LS_CTL_OK;

    if (s.bucket == NULL && ls_catalog_open(url, &s.bucket) != LS_CTL_OK) {
        return LS_CTL_USAGE;
    }
    LS_AUTO_BY(ls_archive_poster_close)
    struct ls_archive_poster poster = ls_archive_poster_open(url);
    if (once) {
        code = ship_once(&s, &poster);
    } else {
        ship(&s, &poster);
    }
    detach(&s);
    ls_ctl_buf_free(&s.piece);
    ls_ctl_buf_free(&s.config);
    ls_ctl_buf_free(&s.next_config);
    ls_bucket_close(s.bucket);
    return code;
}
