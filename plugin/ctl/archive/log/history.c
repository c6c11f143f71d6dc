/* See history.h. One reader goes from write-set to write-set. A second, the scout, runs ahead of it
 * until the outcome of the write-set at hand is known. */
#include "plugin/ctl/archive/log/history.h"

#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/records/digest_report.h"
#include "plugin/records/facts.h"
#include "plugin/records/lock.h"
#include "plugin/records/note.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stdlib.h>

constexpr int CLOCK_SKEW_S = 5;
constexpr int64_t PATIENCE_US = 10'000'000;
constexpr int64_t POLL_US = 50'000;
constexpr uint64_t LOOK_AHEAD_BYTES = 256 << 20; /* nodes repeat their reports every second */
/* The largest entries that are no write-sets. */
#define CONTROL_BYTES                                                                              \
    (LS_CONFIG_MAX_BYTES > LS_DIGEST_REPORT_SIZE_MAX ? LS_CONFIG_MAX_BYTES                         \
                                                     : LS_DIGEST_REPORT_SIZE_MAX)

static_assert(LS_LOCK_HEADER_MAX + LS_LOCK_PART_MAX <= CONTROL_BYTES, "a record of locks fits");

/* The fragments so far of a streaming transaction. */
struct ls_history_stream {
    struct ls_uuid origin;
    uint64_t trx_id;
    struct ls_log_place *parts;
    size_t count;
};

/* The write-set that the reader has passed, while its outcome is open. */
struct ls_history_held {
    bool valid;
    bool unconfirmed; /* it is taken to have passed */
    struct ls_entry entry;
    struct ls_ws_header header;
    struct ls_log_place place;
    uint8_t control[CONTROL_BYTES]; /* the payload of the last other entry */
};

static void drop_stream(struct ls_history *h, struct ls_history_stream *s)
{
    free(s->parts);
    *s = h->streams[--h->stream_count];
}

static void clear_transaction(struct ls_transaction *t)
{
    free(t->parts);
    free(t->dropped);
    free(t->replacement);
    ls_ctl_buf_free(&t->note);
    free(t->premise_query);
    free(t->premise_value);
    *t = (struct ls_transaction){};
}

static void forget(struct ls_history *h)
{
    while (h->stream_count > 0) {
        drop_stream(h, &h->streams[h->stream_count - 1]);
    }
    ls_fates_clear(&h->fates);
    h->change_begun = 0;
    clear_transaction(&h->transaction);
}

void ls_history_close(struct ls_history *h)
{
    forget(h);
    ls_log_reader_destroy(h->reader);
    ls_log_reader_destroy(h->scout);
    ls_log_reader_destroy(h->payloads);
    ls_log_files_free(&h->files);
    free(h->streams);
    free(h->held);
    *h = (struct ls_history){};
}

static enum ls_rc start_at(struct ls_history *h, size_t part, int64_t after, struct ls_error *err)
{
    LS_TRY(ls_log_reader_seek(h->reader, part, err));
    LS_TRY(ls_log_reader_seek(h->scout, part, err));
    if (!ls_log_reader_config(h->reader, &h->config)) {
        h->config = (struct ls_config){};
    }
    forget(h);
    h->held->valid = false;
    h->first_part = part;
    h->time_s = h->files.parts[part].begun_s;
    h->seqno = after;
    return LS_OK;
}

enum ls_rc ls_history_open(struct ls_history *h, const char *dir, const char *key_file,
                           struct ls_error *err)
{
    *h = (struct ls_history){.upto = INT64_MAX, .held = ls_alloc(sizeof(*h->held))};
    enum ls_rc rc = ls_log_files_list(dir, key_file, &h->files, err);

    if (rc != LS_OK) {
        return rc == LS_E_NOTFOUND ? LS_E_IO : rc;
    }
    h->reader = ls_log_reader_create(&h->files);
    h->scout = ls_log_reader_create(&h->files);
    h->payloads = ls_log_reader_create(&h->files);
    h->seqno = h->files.parts[0].seqno;
    h->first_part = SIZE_MAX; /* the oldest segment may need a key that no command will ask for */
    if (h->reader == NULL || h->scout == NULL || h->payloads == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory to read the log");
    }
    return LS_OK;
}

enum ls_rc ls_history_seek(struct ls_history *h, int64_t after, struct ls_error *err)
{
    if (after < h->files.parts[0].seqno) {
        return ls_error_set(err, LS_E_CLOSED,
                            "the log in %s begins at seqno %" PRId64 ", and %" PRId64
                            " is needed. Use the archive, or the log of another node",
                            h->files.dir, h->files.parts[0].seqno + 1, after + 1);
    }
    return start_at(h, ls_log_files_find_seqno(&h->files, after), after, err);
}

enum ls_rc ls_history_seek_time(struct ls_history *h, int64_t time_s, struct ls_error *err)
{
    const struct ls_log_part *parts = h->files.parts;
    size_t part = h->files.count - 1;

    while (part > 0 && (parts[part].begun_s == 0 || parts[part].begun_s > time_s - CLOCK_SKEW_S)) {
        part--;
    }
    return start_at(h, part, parts[part].seqno, err);
}

/* Sets e->payload. */
static enum ls_rc read_control(struct ls_history *h, struct ls_log_reader *r, struct ls_entry *e,
                               struct ls_error *err)
{
    if (e->size > sizeof(h->held->control)) {
        return ls_error_set(err, LS_E_PROTO, "it has %" PRIu32 " bytes", e->size);
    }
    enum ls_rc rc = ls_log_reader_read(r, h->held->control, e->size, err);
    e->payload = h->held->control;
    return rc != LS_OK ? rc : ls_log_reader_finish(r, err);
}

static enum ls_rc blame(enum ls_rc rc, const struct ls_entry *e, struct ls_error *err)
{
    return rc == LS_OK ? rc
                       : ls_error_wrap(err, rc, "entry %" PRIu64 " of the log, at seqno %" PRId64,
                                       e->index, e->seqno);
}

static enum ls_rc scout_entry(struct ls_history *h, struct ls_entry *e, struct ls_error *err)
{
    enum ls_rc rc = ls_log_reader_next(h->scout, e, err);

    if (rc == LS_OK && ls_fates_need(e)) {
        rc = read_control(h, h->scout, e, err);
        rc = blame(rc != LS_OK ? rc : ls_fates_note(&h->fates, e, err), e, err);
    }
    return rc;
}

enum ls_rc ls_history_look_ahead(struct ls_history *h, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;
    struct ls_entry e;

    for (uint64_t bytes = 0; bytes < LOOK_AHEAD_BYTES && (rc = scout_entry(h, &e, err)) == LS_OK;) {
        bytes += e.size;
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

/* Of the held write-set. LS_E_NOTFOUND: the log does not say yet. */
static enum ls_rc find_fate(struct ls_history *h, enum ls_fate *fate, struct ls_error *err)
{
    const struct ls_entry *held = &h->held->entry;
    uint32_t flags = h->held->header.flags;
    enum ls_rc rc = LS_OK;
    struct ls_entry e;

    while (rc == LS_OK &&
           (*fate = ls_fates_decide(&h->fates, held, flags, false)) == LS_FATE_OPEN) {
        rc = scout_entry(h, &e, err);
    }
    if (rc == LS_E_NOTFOUND) {
        *fate = ls_fates_decide(&h->fates, held, flags, !h->waits);
        if (*fate == LS_FATE_OPEN && h->files.unconfirmed && !h->waits) {
            /* DDL that lacks only its commit cut must not hide the commits behind it. */
            struct ls_fates assumed = h->fates;

            assumed.cut = INT64_MAX;
            *fate = ls_fates_decide(&assumed, held, flags, true);
            h->held->unconfirmed |= *fate != LS_FATE_OPEN;
        }
        rc = *fate != LS_FATE_OPEN ? LS_OK : rc;
    }
    h->open = rc == LS_E_NOTFOUND ? held->seqno : 0;
    return rc;
}

/* Rule 28: a view ends the streams of the nodes that it lacks or admits. */
static enum ls_rc take_config(struct ls_history *h, struct ls_entry *e, struct ls_error *err)
{
    enum ls_rc rc = read_control(h, h->reader, e, err);

    rc = rc != LS_OK ? rc : ls_config_decode(e->payload, e->size, &h->config, err);
    for (size_t i = h->stream_count; rc == LS_OK && h->config.is_view && i-- > 0;) {
        const struct ls_member *m = ls_config_find(&h->config, &h->streams[i].origin);

        if (m == NULL || m->joined_index == e->index) {
            drop_stream(h, &h->streams[i]);
        }
    }
    return blame(rc, e, err);
}

enum ls_rc ls_history_read_config(struct ls_history *h, int64_t seqno, struct ls_error *err)
{
    enum ls_rc rc = ls_history_seek(h, seqno, err);
    struct ls_entry e;

    while (rc == LS_OK && ls_log_reader_pos(h->reader).seqno < seqno) {
        rc = ls_log_reader_next(h->reader, &e, err);
        rc = rc == LS_OK && e.type == LS_ENTRY_CONFIG ? take_config(h, &e, err) : rc;
    }
    return rc;
}

/* Passes one entry, and holds it if it is a write-set. */
static enum ls_rc take_entry(struct ls_history *h, struct ls_error *err)
{
    struct ls_history_held *held = h->held;
    uint32_t data_size;
    enum ls_rc rc = ls_log_reader_next(h->reader, &held->entry, err);

    if (rc != LS_OK || held->entry.type != LS_ENTRY_WRITESET) {
        return rc == LS_OK && held->entry.type == LS_ENTRY_CONFIG
                   ? take_config(h, &held->entry, err)
                   : rc;
    }
    held->unconfirmed = held->entry.verdict == LS_VERDICT_UNKNOWN;
    held->entry.verdict = held->unconfirmed ? LS_VERDICT_PASS : held->entry.verdict;
    rc = ls_changes_read_header(h->reader, &held->entry, &held->header, &data_size, err);
    if (rc == LS_E_PROTO && held->entry.verdict == LS_VERDICT_FAIL) { /* every node skipped it */
        return LS_OK;
    }
    held->place = ls_log_reader_place(h->reader);
    rc = rc != LS_OK ? rc : ls_log_reader_finish(h->reader, err);
    held->valid = rc == LS_OK;
    return rc;
}

/* NULL: its first fragment was not seen. */
static struct ls_history_stream *stream_of_held(struct ls_history *h)
{
    const struct ls_history_held *held = h->held;
    struct ls_history_stream *s = NULL;

    for (size_t i = 0; i < h->stream_count && s == NULL; i++) {
        if (h->streams[i].trx_id == held->header.trx_id &&
            ls_uuid_equal(&h->streams[i].origin, &held->entry.sub.origin)) {
            s = &h->streams[i];
        }
    }
    if ((held->header.flags & LS_WS_TRX_START) == 0) {
        return s;
    }
    if (s != NULL) {
        drop_stream(h, s);
    }
    h->streams = ls_resize_array(h->streams, h->stream_count + 1, sizeof(*h->streams));
    s = &h->streams[h->stream_count++];
    *s = (struct ls_history_stream){held->entry.sub.origin, held->header.trx_id, NULL, 0};
    return s;
}

/* A TOI statement's unordered data name the table that it may only have dropped, say whether a
 * recovery source executes it again, and have its premise. */
static enum ls_rc read_note(struct ls_history *h, struct ls_error *err)
{
    struct ls_transaction *t = &h->transaction;
    LS_AUTO uint8_t *payload = ls_alloc(h->held->entry.size);
    struct ls_ws_view view;
    struct ls_survey premise;
    struct ls_entry e;
    enum ls_rc rc = ls_log_reader_revisit(h->payloads, &h->held->place, &e, err);

    rc = rc != LS_OK ? rc : ls_log_reader_read(h->payloads, payload, e.size, err);
    rc = rc != LS_OK ? rc : ls_log_reader_finish(h->payloads, err);
    rc = rc != LS_OK ? rc : ls_ws_view_init(&view, payload, e.size, err);
    if (rc == LS_OK && view.unordered_size > 0) {
        ls_ctl_buf_bytes(&t->note, view.unordered, view.unordered_size);
    }
    if (rc == LS_OK && ls_note_repeat(view.unordered, view.unordered_size) == LS_REPEAT_ALWAYS) {
        t->ending.view = 0;
    }
    if (rc == LS_OK && ls_note_premise(view.unordered, view.unordered_size, &premise)) {
        t->premise_query = ls_ctl_format("%s", premise.query);
        t->premise_value = ls_ctl_format("%s", premise.reading.value);
        t->premise_is_unsure = premise.needs_backup;
    }
    if (rc == LS_OK && t->fate == LS_FATE_DROPPED) {
        t->fate = LS_FATE_EXECUTED;
        t->ending = (struct ls_ending){};
        t->replacement = ls_alloc(LS_DROP_TEXT_SIZE);
        if (!ls_note_drop_text(view.unordered, view.unordered_size, t->replacement)) {
            rc = ls_error_set(err, LS_E_PROTO, "it does not name the table that it has dropped");
        }
    }
    return blame(rc, &h->held->entry, err);
}

static struct ls_transaction *begin_transaction(struct ls_history *h, enum ls_fate fate)
{
    const struct ls_entry *e = &h->held->entry;
    const struct ls_member *m = ls_config_find(&h->config, &e->sub.origin);
    struct ls_transaction *t = &h->transaction;

    *t = (struct ls_transaction){.seqno = e->seqno,
                                 .flags = h->held->header.flags,
                                 .fate = fate,
                                 .unconfirmed = h->held->unconfirmed};
    ls_text_copy(t->node, sizeof(t->node), m != NULL ? m->name : LS_UUID_STR(&e->sub.origin));
    return t;
}

/* A transaction without events takes the time of the one before. */
static enum ls_rc survey(struct ls_history *h, struct ls_error *err)
{
    struct ls_transaction *t = &h->transaction;
    enum ls_rc rc = ls_changes_survey(h->payloads, t, err);

    h->time_s = t->time_s = t->time_s != 0 ? t->time_s : h->time_s;
    return rc;
}

static enum ls_rc make_transaction(struct ls_history *h, struct ls_history_stream *s,
                                   enum ls_fate fate, struct ls_error *err)
{
    struct ls_transaction *t = begin_transaction(h, fate);

    t->incomplete = s == NULL;
    if (s != NULL) {
        t->parts = s->parts;
        t->part_count = s->count;
        s->parts = NULL;
    }
    if ((t->flags & LS_WS_ISOLATION) != 0) {
        t->ending = ls_fates_ending(&h->fates, &h->held->entry);
        LS_TRY(read_note(h, err));
    }
    return survey(h, err);
}

/* For a transaction whose beginning was not seen: starts again from twice as far back. */
static enum ls_rc go_back(struct ls_history *h, struct ls_error *err)
{
    size_t behind = ls_log_files_find_seqno(&h->files, h->seqno) + 1 - h->first_part;

    return start_at(h, h->first_part > behind ? h->first_part - behind : 0, h->seqno, err);
}

/* Rule 39: the statement of the beginning takes effect at the end. It has passed whatever checks
 * the nodes' innodb_strict_mode asked for. */
static enum ls_rc take_record(struct ls_history *h, struct ls_error *err)
{
    struct ls_history_held *held = h->held;
    struct ls_record_summary record;
    struct ls_entry e;

    LS_TRY(ls_log_reader_revisit(h->payloads, &held->place, &e, err));
    LS_TRY(ls_changes_read_record(h->payloads, &e, &record, err));
    enum ls_rc rc = LS_OK;
    bool ends = ls_change_is_end(record.kind);
    bool wanted =
        ends && record.kind != LS_CHANGE_NOT_MADE && e.seqno > h->seqno && !h->only_discarded;
    if (wanted && h->change_begun == 0 && h->first_part > 0) {
        return go_back(h, err);
    }
    held->valid = false;
    if (wanted) {
        struct ls_transaction *t = begin_transaction(h, LS_FATE_EXECUTED);

        t->flags |= LS_WS_ISOLATION | LS_WS_STRICT_OFF;
        t->begun = h->change_begun;
        t->orphaned = record.kind == LS_CHANGE_ORPHANED;
        t->parts = ls_alloc(sizeof(*t->parts));
        t->parts[t->part_count++] = t->begun != 0 ? h->change : held->place;
        rc = survey(h, err);
    }
    h->change = held->place;
    h->change_begun = !ends && record.has_statement ? record.begun : 0;
    return rc;
}

/* Adds the held write-set to its transaction, and fills h->transaction if it commits that. */
static enum ls_rc take_held(struct ls_history *h, struct ls_error *err)
{
    struct ls_history_held *held = h->held;
    uint32_t flags = held->header.flags;
    enum ls_fate fate = LS_FATE_REFUSED;

    if (held->entry.verdict == LS_VERDICT_PASS && (flags & LS_WS_CHANGE) != 0) {
        return take_record(h, err);
    }
    if (held->entry.verdict == LS_VERDICT_PASS && (flags & LS_WS_ROLLBACK) == 0) {
        LS_TRY(find_fate(h, &fate, err));
    }
    bool ends = (flags & LS_WS_TRX_END) != 0;
    bool is_discarded = fate == LS_FATE_FAILED && (flags & LS_WS_ISOLATION) == 0;
    bool counts = fate != LS_FATE_REFUSED && (!is_discarded || (h->only_discarded && ends));
    bool wanted = counts && ends && held->entry.seqno > h->seqno &&
                  is_discarded == h->only_discarded &&
                  (!h->skips_rows || (flags & LS_WS_ISOLATION) != 0);
    struct ls_history_stream *s = stream_of_held(h);
    if (wanted && s == NULL && h->first_part > 0) {
        return go_back(h, err);
    }
    held->valid = false;
    if (s != NULL && counts) {
        s->parts = ls_resize_array(s->parts, s->count + 1, sizeof(*s->parts));
        s->parts[s->count++] = held->place;
    }
    enum ls_rc rc = wanted ? make_transaction(h, s, fate, err) : LS_OK;
    if (s != NULL && (ends || !counts)) {
        drop_stream(h, s);
    }
    return rc;
}

enum ls_rc ls_history_next(struct ls_history *h, struct ls_error *err)
{
    enum ls_rc rc = h->first_part == SIZE_MAX ? start_at(h, 0, h->seqno, err) : LS_OK;

    clear_transaction(&h->transaction);
    while (rc == LS_OK && h->transaction.seqno == 0) {
        LS_TRY(ls_check_interrupt(err));
        if (h->seqno >= h->upto) {
            return LS_E_NOTFOUND;
        }
        rc = h->held->valid ? take_held(h, err) : take_entry(h, err);
        int64_t at = ls_log_reader_pos(h->reader).seqno;
        if (rc == LS_OK && !h->held->valid && at > h->seqno) {
            h->seqno = at;
        }
    }
    return rc;
}

enum ls_rc ls_history_next_patiently(struct ls_history *h, struct ls_error *err)
{
    int64_t deadline_us = 0;

    for (;;) {
        enum ls_rc rc = ls_history_next(h, err);
        bool short_end = rc == LS_E_NOTFOUND && h->seqno < h->upto;

        if (!short_end && rc != LS_E_BUSY) {
            return rc;
        }
        deadline_us = deadline_us != 0 ? deadline_us : ls_clock_us() + PATIENCE_US;
        if ((short_end && h->open == 0 && h->upto == INT64_MAX) || ls_clock_us() > deadline_us) {
            enum ls_rc end =
                short_end ? ls_log_reader_check_end(h->open != 0 ? h->scout : h->reader, err) : rc;
            return end != LS_OK ? end : rc;
        }
        ls_ctl_sleep(POLL_US);
    }
}

/* ---- the cluster's settings ---- */

#define TRANSPARENT "transparent"     /* null: the cluster format had no such setting */
#define OTHER_ENGINES "other_engines" /* only if a value is chosen */

struct ls_cluster_settings ls_cluster_settings_of(const struct ls_config *c)
{
    return (struct ls_cluster_settings){
        .transparent = c->count == 0                       ? LS_SWITCH_UNKNOWN
                       : c->format < LS_FORMAT_TRANSPARENT ? LS_SWITCH_ABSENT
                       : c->plan.transparent_since != 0    ? LS_SWITCH_ON
                                                           : LS_SWITCH_OFF,
        .other_engines = (enum ls_engine_policy)c->plan.other_engines};
}

void ls_cluster_settings_record(const struct ls_cluster_settings *s, json_t *record)
{
    if (s->transparent != LS_SWITCH_UNKNOWN) {
        json_object_set_new(record, TRANSPARENT,
                            s->transparent == LS_SWITCH_ABSENT
                                ? json_null()
                                : json_boolean(s->transparent == LS_SWITCH_ON));
    }
    if (s->other_engines != LS_ENGINES_UNSET) {
        json_object_set_new(record, OTHER_ENGINES,
                            json_string(ls_engine_policy_name(s->other_engines)));
    }
}

struct ls_cluster_settings ls_cluster_settings_recorded(const json_t *record)
{
    const json_t *value = json_object_get(record, TRANSPARENT);
    const char *engines = json_string_value(json_object_get(record, OTHER_ENGINES));

    return (struct ls_cluster_settings){.transparent = json_is_true(value)    ? LS_SWITCH_ON
                                                       : json_is_false(value) ? LS_SWITCH_OFF
                                                       : json_is_null(value)  ? LS_SWITCH_ABSENT
                                                                              : LS_SWITCH_UNKNOWN,
                                        .other_engines =
                                            ls_engine_policy_parse(engines != NULL ? engines : "")};
}
