/* See batch.h. */
#include "plugin/ctl/cmd/repair/batch.h"

#include "plugin/ctl/archive/history/repair_record.h"
#include "plugin/ctl/cluster/binlog_statement.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/ctl/os/folder.h"
#include "plugin/records/barrier.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- the saved rows ---- */

#define HEADER                                                                                     \
    "-- The rows that lockstepctl repair has replaced or deleted, as they were.\n"                 \
    "SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = "                                         \
    "'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES';\n"

enum ls_rc ls_repair_saved_create(struct ls_repair_saved *s, struct ls_error *err)
{
    const char *slash = strrchr(s->path, '/');
    enum ls_rc rc = ls_folder_create_file(s->path, &s->fd, err);

    if (rc != LS_OK) {
        return rc;
    }
    LS_AUTO char *dir = slash != NULL ? ls_ctl_format("%.*s", (int)(slash - s->path + 1), s->path)
                                      : ls_ctl_format(".");
    s->size = strlen(HEADER);
    rc = ls_file_write_at(s->fd, HEADER, s->size, 0, s->path, err);
    rc = rc != LS_OK ? rc : ls_file_sync_dir(dir, err);
    if (rc != LS_OK) {
        ls_repair_saved_close(s);
    }
    return rc;
}

bool ls_repair_saved_close(struct ls_repair_saved *s)
{
    (void)ls_file_set_size(s->fd, s->size, s->path, NULL); /* drops a batch that was not applied */
    ls_file_close(s->fd);
    if (s->size == strlen(HEADER)) {
        (void)ls_file_unlink(s->path, NULL);
    }
    return s->size > strlen(HEADER);
}

/* Writes and syncs them behind s->size. The caller raises that once a node may have lost them. */
static enum ls_rc saved_write(const struct ls_repair_saved *s, const struct ls_ctl_buf *rows,
                              struct ls_error *err)
{
    if (rows->size == 0) {
        return LS_OK;
    }

    LS_TRY(ls_file_write_at(s->fd, rows->text, rows->size, s->size, s->path, err));
    return ls_file_sync_data(s->fd, s->path, err);
}

/* ---- a batch ---- */

/* What one node has of a share, and is to do. */
struct change {
    struct ls_repair_rows rows;
    struct ls_repair_pieces deleted, inserted; /* images */
    size_t cases;                              /* ids in which it differs from the source */
};

struct part {
    const struct ls_repair_share *share;
    const struct ls_repair_form *form;
    struct ls_repair_pieces conditions;
    struct change *changes; /* one for each peer */
};

struct target {
    int64_t rows; /* that it is to change */
    bool may_have_changed, committed;
};

struct work {
    struct ls_repair *r;
    const struct ls_repair_batch *batch;
    struct ls_repair_progress *progress;
    size_t source;
    struct part *parts, *part; /* the second: whose cases are being taken */
    struct target *targets;    /* one for each peer */
    struct ls_ctl_buf old_rows, record;
    const char *fault; /* that the cases have shown */
};

static size_t place_of(const struct work *w, const struct ls_verify_peer *p)
{
    return (size_t)(p - w->r->v.peers);
}

/* ---- before the pause ---- */

/* A unique key selects a row in any state, and all its versions. Other rows go by their values. */
static bool selects_by_hash(const struct ls_ctl_layout *t)
{
    return t->key_count == 0 || !t->key_unique;
}

static void add_condition(struct ls_ctl_buf *sql, const struct ls_ctl_layout *t,
                          const struct ls_repair_entry *entries, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (i == 0 || strcmp(entries[i].id.where, entries[i - 1].id.where) != 0) {
            ls_ctl_buf_add(sql, "%s%s", i == 0 ? "(" : " OR ", entries[i].id.where);
        }
    }
    if (selects_by_hash(t)) {
        ls_ctl_buf_add(sql, ") AND (");
        ls_repair_add_hash(sql, t);
        for (size_t i = 0; i < count; i++) {
            ls_ctl_buf_sql(sql, "%s'%s'", i == 0 ? " IN (" : ", ", entries[i].id.hash);
        }
        ls_ctl_buf_add(sql, ")");
    }
    ls_ctl_buf_add(sql, ")");
}

/* The optimizer uses no index for a condition that is too long. */
static struct part make_part(const struct ls_repair_share *s, size_t peers)
{
    struct part part = {s, &s->table->form, {0}, ls_alloc(peers * sizeof(*part.changes))};
    size_t most =
        part.form->layout.key_count > 0 ? LS_REPAIR_BATCH_ROWS : 16 * LS_REPAIR_BATCH_ROWS;

    for (size_t at = 0; at < s->count; at += most) {
        add_condition(ls_repair_pieces_add(&part.conditions), &part.form->layout, s->entries + at,
                      s->count - at < most ? s->count - at : most);
    }
    return part;
}

static size_t planned_cases(const struct part *part, size_t peer)
{
    size_t count = 0;

    for (size_t i = 0; i < part->share->count; i++) {
        count += part->share->entries[i].steps[peer].action != LS_REPAIR_KEEP;
    }
    return count;
}

/* Without a part: UTC, in which definitions are read. Most batches never leave it. */
static bool enter_zone(const struct work *w, const struct part *part, struct ls_ctl_node *n)
{
    bool leaves_utc = false;

    for (size_t i = 0; i < w->batch->count; i++) {
        leaves_utc = leaves_utc || w->parts[i].form->zone.is_local;
    }
    return !leaves_utc || ls_repair_zone_enter(n, part != NULL && part->form->zone.is_local);
}

static bool lock_rows(const struct work *w, struct ls_verify_peer *p)
{
    struct ls_ctl_node *n = p->reader;
    bool ok = ls_ctl_exec(n, "START TRANSACTION");

    for (const struct part *part = w->parts; part < w->parts + w->batch->count; part++) {
        LS_AUTO_BUF struct ls_ctl_buf from = {};
        bool changes = planned_cases(part, place_of(w, p)) > 0;

        ls_ctl_chunk_from(&from, &part->form->layout);
        ok = ok && enter_zone(w, part, n);
        for (size_t i = 0; ok && changes && i < part->conditions.count; i++) {
            ok = ls_ctl_exec(n, "SELECT COUNT(*) FROM %s WHERE %s FOR UPDATE WAIT 1", from.text,
                             part->conditions.at[i].text);
        }
    }
    return ok;
}

/* READ COMMITTED locks no gaps. The reading brings the rows into memory, which keeps the disk out
 * of the pause. If this process is frozen, the server ends its transaction soon after the pause. */
static bool warm_up(struct ls_verify_peer *p, void *ctx)
{
    const struct work *w = ctx;
    struct ls_ctl_node *n = p->reader;
    bool ok =
        ls_ctl_exec(n, "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED") &&
        ls_ctl_exec(n, "SET SESSION idle_transaction_timeout = %" PRId64,
                    w->batch->locks_first && !p->late ? 1 : w->r->v.max_pause_us / 1000000 + 2) &&
        ls_send_format(n);

    for (struct part *part = w->parts; ok && part < w->parts + w->batch->count; part++) {
        ok = enter_zone(w, part, n) &&
             ls_repair_rows_read(n, &part->form->layout, NULL, &part->conditions,
                                 &part->changes[place_of(w, p)].rows);
    }
    return ok;
}

static bool holds_locks(const struct work *w, const struct ls_verify_peer *p)
{
    size_t cases = 0;

    for (size_t i = 0; w->batch->locks_first && !p->late && i < w->batch->count; i++) {
        cases += planned_cases(&w->parts[i], place_of(w, p));
    }
    return cases > 0;
}

static bool lock_first(struct ls_verify_peer *p, void *ctx)
{
    return !holds_locks(ctx, p) || lock_rows(ctx, p);
}

/* ---- reading and deciding ---- */

static bool is_unchanged(struct ls_verify_peer *p, const struct ls_repair_table *t)
{
    struct ls_verify_object object = {"table", t->db, t->name};
    json_auto_t *definition = ls_verify_definition(p->reader, &object);
    bool read = definition != NULL, same = json_equal(definition, t->definition);

    return read && (same || ls_verify_fail_node(p->reader, 0, "DDL has changed the table")) &&
           ls_verify_is_at_rest(p, &object);
}

static bool read_rows(struct ls_verify_peer *p, void *ctx)
{
    struct work *w = ctx;
    int64_t read_us = 0;
    bool ok = true;

    for (struct part *part = w->parts; ok && part < w->parts + w->batch->count; part++) {
        ok = enter_zone(w, NULL, p->reader) && is_unchanged(p, part->share->table) &&
             enter_zone(w, part, p->reader);
        int64_t start_us = ls_clock_us();
        ok = ok && ls_repair_rows_read(p->reader, &part->form->layout, &part->form->shape,
                                       &part->conditions, &part->changes[place_of(w, p)].rows);
        read_us += ls_clock_us() - start_us;
    }
    if (place_of(w, p) == w->source) { /* to read, to write, to read back */
        w->progress->work_us = 3 * read_us;
    }
    return ok;
}

static void note_old_rows(struct work *w, size_t peer, const struct ls_repair_copy *own,
                          bool replaced)
{
    const struct ls_repair_form *f = w->part->form;
    LS_AUTO char *line =
        ls_ctl_format("-- On %s at seqno %" PRId64 "; %s:", w->r->v.peers[peer].label,
                      w->r->v.seqno, replaced ? "replaced" : "deleted");

    for (const struct ls_repair_row *row = own->at; row < own->at + own->count; row++) {
        ls_ctl_buf_safe(&w->old_rows, line, strlen(line));
        ls_ctl_buf_add(&w->old_rows, "\n");
        ls_repair_add_insert(&w->old_rows, &f->layout, &f->shape,
                             (struct ls_repair_values){row->values, row->sizes});
    }
}

static void take_case(void *ctx, const struct ls_repair_case *c)
{
    struct work *w = ctx;
    const struct ls_repair_form *f = w->part->form;

    if (c->right == LS_REPAIR_NO_PEER ||
        !ls_repair_copies_agree(&c->copies[c->right], &c->copies[w->source])) {
        w->fault = "the majority has changed since the nodes were compared";
        return;
    }
    for (size_t i = 0; i < w->r->voters.peers; i++) {
        struct ls_repair_copy own = c->copies[i], right = c->copies[w->source];
        struct change *change = &w->part->changes[i];

        if (!ls_verify_is_in_part(&w->r->v, &w->r->v.peers[i]) ||
            ls_repair_copies_agree(&own, &right)) {
            continue;
        }
        size_t common = own.count < right.count ? own.count : right.count;
        if (!ls_repair_has_key(&f->layout)) { /* they are all alike */
            own.count -= common;
            right.count -= common;
        }
        note_old_rows(w, i, &own, right.count > 0);
        if (!ls_repair_add_images(&change->deleted, &f->shape, own.at, own.count) ||
            !ls_repair_add_images(&change->inserted, &f->shape, right.at, right.count)) {
            w->fault = "a value is invalid for its column";
        }
        change->cases++;
        w->targets[i].rows += (int64_t)(own.count > right.count ? own.count : right.count);
    }
}

/* A row that goes by its values escapes the condition when it is written. Its wrong copy alone must
 * not be deleted then. */
static void take_cases(struct work *w, struct part *part)
{
    LS_AUTO struct ls_repair_rows *rows = ls_alloc(w->r->voters.peers * sizeof(*rows));

    for (size_t i = 0; i < w->r->voters.peers; i++) {
        rows[i] = part->changes[i].rows;
    }
    w->part = part;
    ls_repair_each_case(&w->r->voters, rows, take_case, w);
    for (size_t i = 0; selects_by_hash(&part->form->layout) && i < w->r->voters.peers; i++) {
        size_t cases = part->changes[i].cases;

        if (cases > 0 && cases != planned_cases(part, i)) {
            w->fault = "rows without a unique key have changed since the nodes were compared";
        }
    }
}

/* ---- writing ---- */

static bool send_pieces(const struct work *w, struct ls_verify_peer *p, const struct part *part,
                        enum ls_row_kind kind, const struct ls_repair_pieces *images)
{
    bool sent = true;

    for (size_t i = 0; sent && i < images->count; i++) {
        sent = (i == 0 || ls_verify_is_paused(&w->r->v, p)) &&
               ls_repair_send_images(p->reader, &part->form->shape, kind, &images->at[i]);
    }
    return sent;
}

static bool has_source_rows(const struct work *w, struct ls_ctl_node *n, const struct part *part)
{
    const struct ls_repair_rows *source = &part->changes[w->source].rows;
    LS_AUTO_BY(ls_repair_rows_free) struct ls_repair_rows after = {};

    return ls_repair_rows_read(n, &part->form->layout, NULL, &part->conditions, &after) &&
           (ls_repair_copies_agree(&(struct ls_repair_copy){after.at, after.count},
                                   &(struct ls_repair_copy){source->at, source->count}) ||
            ls_verify_fail_node(n, 0, "it stores other values than it is given"));
}

/* A storage engine without transactions has the changes as soon as they are sent. */
static bool write_rows(struct ls_verify_peer *p, void *ctx)
{
    struct work *w = ctx;
    struct target *target = &w->targets[place_of(w, p)];
    struct ls_ctl_node *n = p->reader;

    if (target->rows == 0) {
        return true;
    }
    bool ok = ls_verify_is_paused(&w->r->v, p) &&
              (holds_locks(w, p) || ls_ctl_exec(n, "START TRANSACTION"));
    for (const struct part *part = w->parts; ok && part < w->parts + w->batch->count; part++) {
        const struct change *c = &part->changes[place_of(w, p)];

        target->may_have_changed |= !part->form->is_transactional;
        ok = c->cases == 0 ||
             (enter_zone(w, part, n) && send_pieces(w, p, part, LS_ROW_DELETE, &c->deleted) &&
              send_pieces(w, p, part, LS_ROW_INSERT, &c->inserted) && has_source_rows(w, n, part) &&
              ls_verify_is_paused(&w->r->v, p));
    }
    return ok;
}

/* After a crash the node applies later write-sets again, so its disk must have the repair first. */
static bool commit(struct ls_verify_peer *p, void *ctx)
{
    struct work *w = ctx;
    struct target *target = &w->targets[place_of(w, p)];

    if (target->rows == 0) {
        return !holds_locks(w, p) || ls_ctl_exec(p->reader, "ROLLBACK");
    }
    if (!ls_verify_is_paused(&w->r->v, p)) {
        return false;
    }
    target->may_have_changed = true;
    target->committed = ls_ctl_exec(p->reader, "COMMIT");
    p->reader->timeout_us = ls_ctl_common.timeout_us;
    return target->committed && ls_ctl_exec(p->reader, "FLUSH LOCAL ENGINE LOGS");
}

/* Before the appliers go on, which would meet its locks. It keeps v->error. */
static bool roll_back(struct ls_verify_peer *p, void *ctx)
{
    p->reader->timeout_us = ls_ctl_common.timeout_us;
    if (p->reader->mysql != NULL) {
        ls_ctl_exec(p->reader, "ROLLBACK");
    }
    return true;
}

static bool make_record(struct work *w)
{
    bool valid = true;

    for (const struct part *part = w->parts; valid && part < w->parts + w->batch->count; part++) {
        valid = ls_repair_record_add(&w->record, part->share->table->object,
                                     part->form->zone.is_local, &part->conditions,
                                     &part->form->shape, &part->changes[w->source].rows);
    }
    return valid;
}

/* Replicas follow in a second call. The rows of the other nodes are still those of the barrier. */
static bool repair_in_pause(void *ctx)
{
    struct work *w = ctx;
    struct ls_verify *v = &w->r->v;
    struct ls_error err = {};

    for (size_t i = 0; i < w->batch->count; i++) {
        take_cases(w, &w->parts[i]);
    }
    bool ok = (w->fault == NULL || ls_verify_fail(v, 0, w->fault)) &&
              (saved_write(w->progress->saved, &w->old_rows, &err) == LS_OK ||
               ls_verify_fail(v, 0, err.text)) &&
              ls_verify_each(v, write_rows, w) && ls_verify_each(v, commit, w);
    if (!ok) {
        ls_verify_each(v, roll_back, NULL);
    }
    return ok;
}

/* ---- after the pause ---- */

/* Any voter that takes DDL will do, and the pause may have failed because one has crashed. */
static struct ls_ctl_node *connect_recorder(const struct ls_verify *v)
{
    struct ls_ctl_node *n = NULL;

    for (size_t i = 0; i == 0 || i < ls_verify_voting_peers(v); i++) {
        ls_ctl_node_free(n);
        n = ls_ctl_node_new(v->peers[i].reader->address);
        if (ls_ctl_connect(n) && ls_ctl_status_is(n, "wsrep_ready", "ON") &&
            strcmp(ls_ctl_variable(n, "read_only"), "OFF") == 0) {
            break;
        }
    }
    return n;
}

static void send_record(struct work *w, const char *id, bool changed)
{
    LS_AUTO_NODE struct ls_ctl_node *n = connect_recorder(&w->r->v);

    n->timeout_us = w->r->v.timeout_us;
    bool sent = n->mysql != NULL &&
                (!changed || make_record(w) ||
                 ls_verify_fail_node(n, 0, "a value is invalid for its column")) &&
                ls_ctl_exec(n, "SET SESSION wsrep_OSU_method = TOI") &&
                ls_repair_record_send(n, id, &w->record);
    if (!sent) {
        snprintf(w->progress->unrecorded, sizeof(w->progress->unrecorded), "%s", n->error);
    }
}

static void free_work(struct work *w)
{
    for (struct part *part = w->parts; part < w->parts + w->batch->count; part++) {
        for (size_t i = 0; i < w->r->voters.peers; i++) {
            ls_repair_rows_free(&part->changes[i].rows);
            ls_repair_pieces_free(&part->changes[i].deleted);
            ls_repair_pieces_free(&part->changes[i].inserted);
        }
        free(part->changes);
        ls_repair_pieces_free(&part->conditions);
    }
    free(w->parts);
    free(w->targets);
    ls_ctl_buf_free(&w->old_rows);
    ls_ctl_buf_free(&w->record);
}

static enum ls_verify_alignment pause_and_repair(struct work *w)
{
    struct ls_verify *v = &w->r->v;
    char table[sizeof(LS_BARRIER_REPAIR_TABLE) + LS_BARRIER_ID_DIGITS];
    bool changed = false;

    snprintf(table, sizeof(table), LS_BARRIER_REPAIR_TABLE "%016" PRIx64, ls_os_random());
    v->barrier_table = table;
    enum ls_verify_alignment result = ls_verify_paused(v, read_rows, repair_in_pause, w);
    v->barrier_table = NULL;
    if (result != LS_VERIFY_ALIGNED && w->batch->locks_first) {
        ls_verify_each(v, roll_back, NULL);
    }
    for (const struct target *t = w->targets; t < w->targets + w->r->voters.peers; t++) {
        changed = changed || t->may_have_changed;
        w->progress->changed += t->committed ? t->rows : 0;
    }
    w->progress->saved->size += changed ? w->old_rows.size : 0;
    if (v->peers[0].reader->provider == LS_CTL_LOCKSTEP) {
        send_record(w, table + strlen(LS_BARRIER_REPAIR_TABLE), changed);
    }
    return result;
}

enum ls_verify_alignment ls_repair_batch_run(struct ls_repair *r, const struct ls_repair_batch *b,
                                             struct ls_repair_progress *progress)
{
    LS_AUTO_BY(free_work)
    struct work w = {.r = r,
                     .batch = b,
                     .progress = progress,
                     .source = b->shares[0].table->choice.source,
                     .parts = ls_alloc(b->count * sizeof(*w.parts)),
                     .targets = ls_alloc(r->voters.peers * sizeof(*w.targets))};

    for (size_t i = 0; i < b->count; i++) {
        w.parts[i] = make_part(&b->shares[i], r->voters.peers);
    }
    return ls_verify_each(&r->v, warm_up, &w) && ls_verify_each(&r->v, lock_first, &w)
               ? pause_and_repair(&w)
               : LS_VERIFY_FAILED;
}
