/* See apply.h. */
#include "plugin/ctl/repair/apply.h"

#include "plugin/ctl/frame/interrupt.h"
#include "plugin/ctl/frame/output.h"
#include "plugin/ctl/history/send.h"
#include "plugin/ctl/repair/zone.h"
#include "plugin/ctl/verify/align.h"
#include "plugin/ctl/verify/rows.h"
#include "plugin/ctl/verify/schema.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/service/folder.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FIRST_BATCH 32
#define BATCH_ROWS 1024
#define BATCH_BYTES (1 << 20)
#define WORK_US 20000 /* that a batch should add to a pause */
#define RESTS 4  /* on a busy cluster, commits run this many times as long as they were paused */
#define TRIES 12 /* in a row that may fail, of which each halves the batch */
#define LATE_TRIES 3 /* of those: pauses that ran out of time */
#define RETRY_US 100000
#define HEADER                                                                                     \
    "-- The rows that lockstepctl repair has replaced or deleted, as they were.\n"                 \
    "SET NAMES utf8mb4, time_zone = '+00:00', sql_mode = "                                         \
    "'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES';\n"

/* What one node is to do in a batch. */
struct change {
    struct ls_ctl_buf deleted, inserted; /* images */
    uint64_t digest;                     /* of the rows that it must have afterwards */
    int64_t rows;
    bool commit_sent, committed;
};

struct work {
    struct ls_repair *r;
    struct ls_repair_saved *saved;
    const struct ls_repair_table *table;
    struct ls_verify_object object;
    struct ls_ctl_layout layout; /* a fine one */
    struct ls_repair_shape shape;
    struct ls_repair_zone zone;
    size_t limit; /* of a batch, in rows */
    int64_t changed;

    /* The batch, in the order of the ids. */
    const struct ls_repair_entry **entries;
    size_t count;
    struct ls_ctl_buf where, old_rows;
    struct ls_repair_rows *rows; /* these two for each peer */
    struct change *changes;
    bool invalid; /* a value could not be encoded */
    int64_t work_us;
};

/* ---- the saved rows ---- */

enum ls_rc ls_repair_saved_create(struct ls_repair_saved *s, struct ls_error *err)
{
    const char *slash = strrchr(s->path, '/');
    enum ls_rc rc = ls_folder_create_file(s->path, &s->fd, err);

    if (rc != LS_OK) {
        return rc;
    }
    char *dir = slash != NULL ? ls_ctl_format("%.*s", (int)(slash - s->path + 1), s->path)
                              : ls_ctl_format(".");
    s->size = strlen(HEADER);
    rc = ls_file_write_at(s->fd, HEADER, s->size, 0, s->path, err);
    rc = rc != LS_OK ? rc : ls_file_sync_dir(dir, err);
    if (rc != LS_OK) {
        ls_repair_saved_close(s);
    }
    free(dir);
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

static bool fail(struct work *w, const char *why)
{
    w->r->v.error_number = 0;
    snprintf(w->r->v.error, sizeof(w->r->v.error), "%s", why);
    return false;
}

static bool save(struct work *w)
{
    const struct ls_repair_saved *s = w->saved;
    struct ls_error err = {0};

    return w->old_rows.size == 0 ||
           (ls_file_write_at(s->fd, w->old_rows.text, w->old_rows.size, s->size, s->path, &err) ==
                LS_OK &&
            ls_file_sync_data(s->fd, s->path, &err) == LS_OK) ||
           fail(w, err.text);
}

/* ---- within the pause ---- */

static bool node_fails(struct ls_ctl_node *n, const char *why)
{
    n->error_number = 0;
    snprintf(n->error, sizeof(n->error), "%s", why);
    return false;
}

static bool read_rows(struct ls_verify_peer *p, void *ctx)
{
    struct work *w = ctx;
    json_t *definition = ls_verify_definition(p->reader, &w->object);
    bool read = definition != NULL, same = json_equal(definition, w->table->definition);
    int64_t start_us = ls_clock_us();

    json_decref(definition);
    read = read && (same || node_fails(p->reader, "DDL has changed the table")) &&
           ls_verify_is_at_rest(p, &w->object) &&
           (!w->zone.is_local ||
            ls_ctl_exec(p->reader, "SET SESSION time_zone = @@GLOBAL.time_zone")) &&
           ls_repair_rows_read(p->reader, &w->layout, &w->shape, w->where.text,
                               &w->rows[p - w->r->v.peers]);
    if (p == w->r->v.peers) {
        w->work_us = ls_clock_us() - start_us;
    }
    return read;
}

static uint64_t digest_of(const struct ls_repair_row *rows, size_t count)
{
    uint64_t sum = 0;

    for (size_t i = 0; i < count; i++) {
        sum += strtoull(rows[i].hash + strlen(rows[i].hash) / 2, NULL, 16);
    }
    return sum;
}

static int find_id(const void *id, const void *entry)
{
    return ls_repair_id_order(id, &(*(const struct ls_repair_entry *const *)entry)->id);
}

static void add_images(struct work *w, struct ls_ctl_buf *images, const struct ls_repair_copy *copy)
{
    for (const struct ls_repair_row *row = copy->at; row < copy->at + copy->count; row++) {
        if (!ls_repair_add_image(images, &w->shape,
                                 (struct ls_repair_values){row->values, row->sizes})) {
            w->invalid = true;
        }
    }
}

static void note_old_rows(struct work *w, size_t peer, const struct ls_repair_copy *own,
                          bool replaced)
{
    char *line = ls_ctl_format("-- On %s at seqno %" PRId64 "; %s:", w->r->v.peers[peer].label,
                               w->r->v.seqno, replaced ? "replaced" : "deleted");

    for (const struct ls_repair_row *row = own->at; row < own->at + own->count; row++) {
        ls_ctl_buf_safe(&w->old_rows, line, strlen(line));
        ls_ctl_buf_add(&w->old_rows, "\n");
        ls_repair_add_insert(&w->old_rows, &w->layout, &w->shape,
                             (struct ls_repair_values){row->values, row->sizes});
    }
    free(line);
}

/* A condition can also select rows that are not in the batch, such as 'A' for 'a'. */
static void take_case(void *ctx, const struct ls_repair_case *c)
{
    struct work *w = ctx;

    if (c->right == LS_REPAIR_NO_PEER ||
        bsearch(&c->row->id, w->entries, w->count, sizeof(*w->entries), find_id) == NULL) {
        return;
    }
    for (size_t i = 0; i < w->r->voters.peers; i++) {
        struct ls_repair_copy own = c->copies[i], right = c->copies[c->right];
        struct change *change = &w->changes[i];

        if (!ls_verify_is_in_part(&w->r->v, &w->r->v.peers[i]) ||
            ls_repair_copies_agree(&own, &right)) {
            continue;
        }
        size_t common = own.count < right.count ? own.count : right.count;
        if (!ls_repair_has_key(&w->layout)) { /* they are all alike */
            own.count -= common;
            right.count -= common;
        }
        note_old_rows(w, i, &own, right.count > 0);
        add_images(w, &change->deleted, &own);
        add_images(w, &change->inserted, &right);
        change->digest += digest_of(right.at, right.count) - digest_of(own.at, own.count);
        change->rows += (int64_t)(own.count > right.count ? own.count : right.count);
    }
}

static bool has_right_rows(const struct work *w, struct ls_ctl_node *n, const struct change *c)
{
    struct ls_repair_rows after = {0};
    bool read = ls_repair_rows_read(n, &w->layout, NULL, w->where.text, &after);
    bool right = read && digest_of(after.at, after.count) == c->digest;

    ls_repair_rows_free(&after);
    return right || (read && node_fails(n, "it stores other values than it is given"));
}

/* A storage engine without transactions has the changes as soon as they are sent. */
static bool write_rows(struct ls_verify_peer *p, void *ctx)
{
    struct work *w = ctx;
    const struct ls_verify *v = &w->r->v;
    struct change *c = &w->changes[p - v->peers];
    struct ls_ctl_node *n = p->reader;
    struct ls_ctl_buf deletes = {0}, inserts = {0}; /* sent apart, since a row can fill a packet */

    if (c->rows == 0) {
        return true;
    }
    ls_repair_add_events(&deletes, &w->shape, LS_ROW_DELETE, &c->deleted);
    ls_repair_add_events(&inserts, &w->shape, LS_ROW_INSERT, &c->inserted);
    c->commit_sent = strcmp(ls_ctl_json_get(w->table->object, "engine"), "InnoDB") != 0;
    bool ready = ls_verify_is_paused(v, p) && ls_ctl_exec(n, "START TRANSACTION") &&
                 ls_send_events(n, &deletes) && ls_send_events(n, &inserts) &&
                 has_right_rows(w, n, c) && ls_verify_is_paused(v, p);
    ls_ctl_buf_free(&deletes);
    ls_ctl_buf_free(&inserts);
    if (ready) {
        c->commit_sent = true;
        c->committed = ls_ctl_exec(n, "COMMIT");
    } else if (n->mysql != NULL) { /* before the appliers go on, which would meet its locks */
        struct ls_ctl_node failure = *n;

        n->timeout_us = ls_ctl_common.timeout_us;
        ls_ctl_exec(n, "ROLLBACK");
        memcpy(n->error, failure.error, sizeof(n->error));
        n->error_number = failure.error_number;
    }
    return c->committed;
}

/* Replicas follow in a second call. The rows of the other nodes are still those of the barrier. */
static bool repair_in_pause(void *ctx)
{
    struct work *w = ctx;
    int64_t start_us = ls_clock_us();

    for (size_t i = 0; i < w->r->voters.peers; i++) {
        w->changes[i].digest = digest_of(w->rows[i].at, w->rows[i].count);
    }
    ls_repair_each_case(&w->r->voters, w->rows, take_case, w);
    if (w->r->v.part != LS_VERIFY_LATE) { /* to read, to write, to read back */
        w->work_us = 3 * w->work_us + (ls_clock_us() - start_us);
    }
    return (!w->invalid || fail(w, "a value is invalid for its column")) && save(w) &&
           ls_verify_each(&w->r->v, write_rows, w);
}

/* ---- batches ---- */

static void make_condition(struct work *w)
{
    for (size_t i = 0; i < w->count; i++) {
        if (i == 0 || strcmp(w->entries[i]->id.where, w->entries[i - 1]->id.where) != 0) {
            ls_ctl_buf_add(&w->where, "%s%s", i == 0 ? "(" : " OR ", w->entries[i]->id.where);
        }
    }
    if (!ls_repair_has_key(&w->layout)) {
        ls_ctl_buf_add(&w->where, ") AND (");
        ls_repair_add_hash(&w->where, &w->layout);
        for (size_t i = 0; i < w->count; i++) {
            ls_ctl_buf_sql(&w->where, "%s'%s'", i == 0 ? " IN (" : ", ", w->entries[i]->id.hash);
        }
        ls_ctl_buf_add(&w->where, ")");
    }
    ls_ctl_buf_add(&w->where, ")");
}

/* READ COMMITTED locks no gaps. The reading brings the rows into memory, which keeps the disk out
 * of the pause. */
static bool warm_up(struct ls_verify_peer *p, void *ctx)
{
    const struct work *w = ctx;

    return ls_ctl_exec(p->reader, "SET SESSION TRANSACTION ISOLATION LEVEL READ COMMITTED") &&
           ls_ctl_chunks_session(p->reader) && ls_send_format(p->reader) &&
           ls_repair_rows_read(p->reader, &w->layout, NULL, w->where.text,
                               &w->rows[p - w->r->v.peers]);
}

static enum ls_verify_alignment try_batch(struct work *w)
{
    struct ls_verify *v = &w->r->v;
    size_t peers = w->r->voters.peers;
    int64_t seqno = v->seqno, start_us = ls_clock_us();
    bool kept = false;

    w->rows = ls_ctl_alloc(peers * sizeof(*w->rows));
    w->changes = ls_ctl_alloc(peers * sizeof(*w->changes));
    w->invalid = false;
    make_condition(w);
    enum ls_verify_alignment result = ls_verify_each(v, warm_up, w)
                                          ? ls_verify_paused(v, read_rows, repair_in_pause, w)
                                          : LS_VERIFY_FAILED;
    for (size_t i = 0; i < peers; i++) {
        kept = kept || w->changes[i].commit_sent;
        w->changed += w->changes[i].committed ? w->changes[i].rows : 0;
        ls_ctl_buf_free(&w->changes[i].deleted);
        ls_ctl_buf_free(&w->changes[i].inserted);
        ls_repair_rows_free(&w->rows[i]);
    }
    w->saved->size += kept ? w->old_rows.size : 0;
    free(w->rows);
    free(w->changes);
    ls_ctl_buf_free(&w->where);
    ls_ctl_buf_free(&w->old_rows);
    if (v->seqno > seqno + 1) { /* more was ordered than the last pause's statement */
        ls_ctl_sleep(RESTS * (ls_clock_us() - start_us));
    }
    return result;
}

static size_t batch_size(const struct work *w, const struct ls_repair_entry **entries, size_t left)
{
    int64_t bytes = entries[0]->bytes;
    size_t count = 1;

    while (count < left && count < w->limit && (bytes += entries[count]->bytes) <= BATCH_BYTES) {
        count++;
    }
    return count;
}

static bool is_duplicate(const struct ls_verify *v)
{
    return v->error_number == ER_DUP_ENTRY || v->error_number == ER_DUP_KEY;
}

static bool is_passing(const struct ls_verify *v)
{
    return v->error_number == ER_LOCK_WAIT_TIMEOUT || ls_verify_may_retry(v);
}

/* Goes through the entries, in batches or as one. It keeps those in the list that a unique key
 * rejects, because a wrong row of a later batch has the value. False: the table is skipped. */
static bool repair_entries(struct work *w, const struct ls_repair_entry **entries, size_t *count,
                           bool as_one)
{
    struct ls_verify *v = &w->r->v;
    size_t done = 0, kept = 0;
    int tries = 0, late = 0;

    while (done < *count && ls_verify_goes_on(v)) {
        ls_ctl_progress((int64_t)done, (int64_t)*count, "rows", "Repairing %s.%s", w->object.db,
                        w->object.name);
        w->entries = entries + done;
        w->count = as_one ? *count : batch_size(w, w->entries, *count - done);
        enum ls_verify_alignment result = try_batch(w);
        if (result != LS_VERIFY_ALIGNED && !ls_verify_recover(v)) {
            return false;
        }
        if (result == LS_VERIFY_ALIGNED) {
            w->limit = w->work_us < WORK_US / 2 ? 2 * w->limit
                       : w->work_us > WORK_US   ? w->limit / 2
                                                : w->limit;
        } else if (is_duplicate(v)) {
            memmove(entries + kept, w->entries, w->count * sizeof(*entries));
            kept += w->count;
        } else if (!is_passing(v) || ++tries == TRIES ||
                   (result == LS_VERIFY_BUSY && ++late == LATE_TRIES)) {
            return false;
        } else {
            w->limit = w->count > 1 ? w->count / 2 : 1;
            ls_ctl_sleep(tries * (int64_t)RETRY_US);
            continue;
        }
        w->limit = w->limit < 1 ? 1 : w->limit > BATCH_ROWS ? BATCH_ROWS : w->limit;
        done += w->count;
        tries = late = 0;
    }
    *count = kept;
    return ls_verify_goes_on(v);
}

/* Rows that have swapped the values of a unique key can only be repaired together. */
static bool repair_table(struct work *w)
{
    const struct ls_repair_table *t = w->table;
    const struct ls_repair_entry **entries = ls_ctl_alloc((t->count + 1) * sizeof(*entries));
    size_t count = 0, before = SIZE_MAX;
    bool ok = true;

    for (size_t i = 0; i < t->count; i++) {
        if (t->entries[i].actions != NULL) {
            entries[count++] = &t->entries[i];
        }
    }
    w->limit = FIRST_BATCH;
    while (ok && count > 0 && count < before) {
        before = count;
        ok = repair_entries(w, entries, &count, false);
    }
    ok = ok && repair_entries(w, entries, &count, true) && count == 0;
    free(entries);
    return ok;
}

static const char *advice_for(const struct ls_verify *v)
{
    if (v->error_number == ER_LOCK_WAIT_TIMEOUT) {
        return "A transaction holds the rows; repeat it when that has ended";
    }
    if (v->error_number == ER_NET_PACKET_TOO_LARGE ||
        v->error_number == ER_WARN_ALLOWED_PACKET_OVERFLOWED) {
        return "Raise that node's max_allowed_packet to twice the size of the row, and repeat it";
    }
    return is_passing(v) ? "Repeat it, if need be with a larger --max-pause"
                         : "If a repetition fails too, rebuild that node";
}

static void prepare_and_repair(struct work *w)
{
    struct ls_verify *v = &w->r->v;
    struct ls_verify_peer *p = &v->peers[0];
    const char *definition = json_string_value(w->table->definition);
    struct ls_ctl_layout layout;
    bool ok = ls_verify_layout(p->reader, w->table->object, &layout) &&
              ls_repair_shape_read(p->reader, &layout, &w->shape);

    w->layout = ls_ctl_layout_fine(&layout);
    ok = (ok || ls_verify_failed(v, p, p->reader)) &&
         ls_repair_zone_choose(v, &w->layout, definition != NULL ? definition : "", &w->zone) &&
         repair_table(w);
    ls_ctl_progress_end();
    if (!ok && !ls_ctl_interrupted()) {
        ls_ctl_warn("The repair of %s.%s has stopped: %s. %s", w->object.db, w->object.name,
                    v->error, advice_for(v));
    }
    json_decref(w->zone.compared);
    w->zone = (struct ls_repair_zone){0};
    ls_repair_shape_free(&w->shape);
    ls_ctl_layout_free(&layout);
}

/* The changes are in no write-set log, so only InnoDB's own keeps them through a crash. The server
 * has its accounts in memory too. */
static bool make_last(struct ls_verify_peer *p, void *accounts)
{
    return ls_ctl_exec(p->reader, "FLUSH LOCAL ENGINE LOGS%s",
                       *(bool *)accounts ? ", PRIVILEGES" : "");
}

int64_t ls_repair_apply(struct ls_repair *r, struct ls_repair_saved *saved)
{
    struct ls_verify *v = &r->v;
    struct work w = {.r = r, .saved = saved};
    /* If this process is frozen, the server ends its transaction soon after the pause. */
    char *session =
        ls_ctl_format("SET SESSION wsrep_on = OFF, sql_log_bin = 0, "
                      "innodb_lock_wait_timeout = 0, idle_transaction_timeout = %" PRId64,
                      v->max_pause_us / 1000000 + 2);
    bool accounts = false;

    v->session = session;
    ls_verify_recover(v);
    for (w.table = r->tables; w.table < r->tables + r->count && ls_verify_goes_on(v); w.table++) {
        w.object = (struct ls_verify_object){"table", ls_ctl_json_get(w.table->object, "db"),
                                             ls_ctl_json_get(w.table->object, "name")};
        if (w.table->refusal == NULL) {
            accounts = accounts || ls_verify_has_accounts(w.object.db, w.object.name);
            prepare_and_repair(&w);
        }
    }
    if (w.changed > 0 && !ls_verify_each(v, make_last, &accounts)) {
        ls_ctl_warn("Run FLUSH LOCAL ENGINE LOGS, PRIVILEGES on the repaired nodes: %s", v->error);
    }
    v->session = NULL;
    free(session);
    for (size_t i = 0; i < v->count; i++) {
        ls_ctl_disconnect(v->peers[i].reader);
    }
    ls_verify_recover(v);
    return w.changed;
}
