/* A chunk with one checksum on all nodes is equal, whenever each node was read. Otherwise it is
 * read again in snapshots of one seqno (align.h), and halved there until the differing rows are
 * found. The snapshots also serve the following chunks and tables, so a busy table costs one pause
 * a minute and not one a chunk.
 *
 * A throttled comparison runs unattended. Its snapshots lock only the table that it is reading, and
 * it neither rests nor calls its guide while they are open. Any comparison gives way to statements
 * that wait for a table (peers.h). */
#include "plugin/ctl/compare/rows.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/compare/align.h"
#include "plugin/ctl/compare/definitions.h"
#include "plugin/ctl/compare/peers.h"
#include "plugin/ctl/compare/report.h"
#include "plugin/ctl/schema/foreign_keys.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"

#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t SNAPSHOT_US = 60'000'000; /* an open snapshot keeps InnoDB from purging */
constexpr int64_t THROTTLED_SNAPSHOT_US = 500'000;
#define SNAPSHOT_TABLES 32
#define NARROWED_MAX 10 /* single rows that are named for a table; then come whole ranges */
#define RANGES_MAX 50   /* findings after which a table is abandoned */
#define REREADS 5
#define THROTTLED_REREADS 2 /* before a pause */
#define TRIES 10
constexpr int64_t GIVE_WAY_US = 1'000'000; /* before the next try */

struct walk {
    struct ls_verify *v;
    struct ls_verify_watch *watch;
    const json_t *tables;
    size_t place; /* of the current table */
    struct ls_verify_object object;
    struct ls_ctl_layout layout;
    bool has_snapshots; /* its storage engine */
    size_t findings;
    bool examined; /* the guide has got one of its ranges */
    int64_t busy_chunks;
    char *first_busy;

    size_t snapshot_end; /* the snapshots are open for the tables before this place; 0: closed */
    int64_t snapshot_us;
};

static bool read_sum(struct ls_verify_peer *p, void *ctx)
{
    const struct ls_verify_range *r = ctx;

    return ls_ctl_chunk_sum(p->reader, r->layout, r->after, r->through, &p->sum);
}

static bool sums_agree(const struct ls_verify *v)
{
    for (size_t i = 1; i < v->count; i++) {
        if (!ls_ctl_sum_same(&v->peers[0].sum, &v->peers[i].sum)) {
            return false;
        }
    }
    return true;
}

static struct ls_ctl_sum *copy_sums(const struct ls_verify *v)
{
    struct ls_ctl_sum *sums = ls_alloc((v->count + 1) * sizeof(*sums));

    for (size_t i = 0; i < v->count; i++) {
        sums[i] = v->peers[i].sum;
    }
    return sums;
}

/* ---- snapshots ---- */

/* A snapshot does not cover DDL: a table that is renamed or altered on one node first would look
 * different. With its metadata lock held, such DDL BF-aborts the transaction instead. It does
 * not wait for that lock, whose holder may be waiting for the pause to end. */
static bool begin_snapshot(struct ls_verify_peer *p, void *ctx)
{
    return ls_ctl_exec(p->reader, "START TRANSACTION WITH CONSISTENT SNAPSHOT") &&
           ls_ctl_exec(p->reader, "SET STATEMENT lock_wait_timeout = 0 FOR %s", (const char *)ctx);
}

static bool close_snapshots(struct walk *w)
{
    w->snapshot_end = 0;
    return ls_verify_each(w->v, ls_verify_exec, "ROLLBACK");
}

/* Closes the snapshots if they are too old, or of no use for the table at this place. What they
 * have shown stands even if that fails. */
static void end_chunk(struct walk *w, size_t next_place)
{
    int64_t limit_us = w->v->duty > 0 ? THROTTLED_SNAPSHOT_US : SNAPSHOT_US;

    if (w->snapshot_end > 0 &&
        (next_place >= w->snapshot_end || ls_clock_us() - w->snapshot_us > limit_us) &&
        !close_snapshots(w)) {
        ls_verify_recover(w->v);
    }
    ls_verify_watch_set(w->watch, w->snapshot_end > 0);
}

static bool is_innodb(const json_t *table)
{
    return ls_ctl_json_is(table, "engine", "InnoDB");
}

static enum ls_verify_alignment open_snapshots(struct walk *w, size_t tables)
{
    LS_AUTO_BUF struct ls_ctl_buf sql = {};
    enum ls_verify_alignment result = LS_VERIFY_FAILED;
    size_t end = w->place;

    for (; end < w->place + tables && is_innodb(json_array_get(w->tables, end)); end++) {
        const json_t *table = json_array_get(w->tables, end);
        ls_ctl_buf_sql(&sql, "%sSELECT 1 FROM `%s`.`%s` WHERE FALSE",
                       end > w->place ? " UNION ALL " : "", ls_ctl_json_get(table, "db"),
                       ls_ctl_json_get(table, "name"));
    }
    /* Opening them beforehand keeps the disk out of the pause. */
    if (ls_verify_each(w->v, ls_verify_exec, sql.text)) {
        result = ls_verify_aligned(w->v, begin_snapshot, sql.text, true);
    }
    if (result == LS_VERIFY_ALIGNED) {
        w->snapshot_end = end;
        w->snapshot_us = ls_clock_us();
    } else if (result == LS_VERIFY_BUSY && !close_snapshots(w)) {
        result = LS_VERIFY_FAILED;
    }
    return result;
}

/* ---- narrowing, within the snapshots ---- */

/* Leaves the hash of each stored column of the range's only row in p->found. */
static bool read_columns(struct ls_verify_peer *p, void *ctx)
{
    const struct ls_verify_range *r = ctx;
    LS_AUTO_BUF struct ls_ctl_buf sql = {};

    ls_ctl_buf_add(&sql, "SELECT 0");
    LS_EACH_COLUMN(c, &r->layout->columns)
    {
        if (c->stored) {
            ls_ctl_buf_add(&sql, ", MD5(");
            ls_ctl_column_image(&sql, c);
            ls_ctl_buf_sql(&sql, ") AS `%s`", c->name);
        }
    }
    ls_ctl_chunk_rows(&sql, r->layout, r->after, r->through);
    return ls_verify_read_found(p, sql.text);
}

static json_t *differing_columns(const struct walk *w)
{
    json_t *names = json_array();

    LS_EACH_COLUMN(column, &w->layout.columns)
    {
        const char *first = ls_ctl_json_get(json_array_get(w->v->peers[0].found, 0), column->name);
        for (size_t i = 1; i < w->v->count; i++) {
            if (!ls_ctl_json_is(json_array_get(w->v->peers[i].found, 0), column->name, first)) {
                json_array_append_new(names, ls_ctl_json_text(column->name));
                break;
            }
        }
    }
    return names;
}

static void report(struct walk *w, const struct ls_verify_range *r, const struct ls_ctl_sum *sums)
{
    w->findings++;
    ls_verify_report_rows(w->v, r, sums, false);
}

static bool key_of_row(struct walk *w, size_t peer, const struct ls_verify_range *r, int64_t row,
                       struct ls_ctl_bound *key)
{
    struct ls_verify_peer *p = &w->v->peers[peer];

    return ls_ctl_chunk_end(p->reader, r->layout, r->after, r->through, row, key) ||
           ls_verify_failed(w->v, p, p->reader);
}

/* No node has more than one row in the range. Names it if they agree on its key. */
static bool report_single(struct walk *w, struct ls_verify_range *r, const struct ls_ctl_sum *sums)
{
    LS_AUTO_BOUND struct ls_ctl_bound key = {};
    bool ok = true;
    bool one_key = r->layout->key_unique;
    bool all_have = true;

    for (size_t i = 0; ok && i < w->v->count; i++) {
        LS_AUTO_BOUND struct ls_ctl_bound other = {};
        all_have = all_have && sums[i].rows == 1;
        ok = sums[i].rows == 0 || key_of_row(w, i, r, 1, key.count == 0 ? &key : &other);
        one_key = one_key && (other.count == 0 || ls_ctl_bound_same(&key, &other));
    }
    ok = ok && (!all_have || ls_verify_each(w->v, read_columns, r));
    if (ok) {
        json_auto_t *columns = all_have && one_key ? differing_columns(w) : NULL;
        struct ls_verify_range row = {r->layout, r->after, r->through,
                                      one_key && key.count > 0 ? &key : NULL, columns};
        report(w, &row, sums);
    }
    return ok;
}

/* The peers hold the range's sums, which differ. parent_rows ends the recursion where a split makes
 * no progress, as among rows that share the leading columns of their key. */
static bool narrow(struct walk *w, struct ls_verify_range *r, int64_t parent_rows)
{
    struct ls_verify *v = w->v;
    LS_AUTO struct ls_ctl_sum *sums = copy_sums(v);
    LS_AUTO_BOUND struct ls_ctl_bound middle = {};
    size_t most = 0;
    int64_t rows = 0;
    bool ok = true;

    for (size_t i = 0; i < v->count; i++) {
        most = sums[i].rows > sums[most].rows ? i : most;
        rows += sums[i].rows;
    }
    if (r->layout->key_count == 0 || w->findings >= NARROWED_MAX || rows >= parent_rows) {
        report(w, r, sums);
    } else if (sums[most].rows == 1) {
        ok = report_single(w, r, sums);
    } else if ((ok = key_of_row(w, most, r, sums[most].rows / 2, &middle))) {
        struct ls_verify_range halves[] = {{r->layout, r->after, .through = &middle},
                                           {r->layout, &middle, .through = r->through}};
        size_t before = w->findings;
        for (size_t i = 0; ok && middle.count > 0 && i < 2; i++) {
            ok = ls_verify_each(v, read_sum, &halves[i]) &&
                 (sums_agree(v) || narrow(w, &halves[i], rows));
        }
        if (ok && w->findings == before) { /* a corrupt index can answer differently each time */
            report(w, r, sums);
        }
    }
    return ok;
}

/* ---- chunks ---- */

/* Without alignment, only a reading that happens to agree settles the chunk. */
static bool reread(struct walk *w, struct ls_verify_range *r)
{
    for (int i = 0; i < REREADS; i++) {
        if (!ls_verify_each(w->v, ls_verify_catch_up, NULL) || !ls_verify_each(w->v, read_sum, r)) {
            return false;
        }
        if (sums_agree(w->v)) {
            w->v->rows += w->v->peers[0].sum.rows;
            return true;
        }
    }
    if (w->busy_chunks++ == 0) {
        w->first_busy = ls_verify_range_text(r->after, r->through);
    }
    return true;
}

static bool take_difference(struct walk *w, const struct ls_verify_range *r)
{
    const struct ls_verify_guide *guide = &w->v->guide;
    struct ls_ctl_layout fine = ls_ctl_layout_fine(r->layout);

    if (guide->examine == NULL && w->has_snapshots) {
        return narrow(w, &(struct ls_verify_range){&fine, r->after, .through = r->through},
                      INT64_MAX);
    }
    LS_AUTO struct ls_ctl_sum *sums = copy_sums(w->v);
    if (guide->examine == NULL) {
        report(w, r, sums);
    } else if (!w->examined) {
        w->examined = true;
        ls_verify_report_rows(w->v, r, sums, true);
    }
    return guide->examine == NULL || guide->examine(guide->ctx, json_array_get(w->tables, w->place),
                                                    r->layout, r->after, r->through);
}

static bool compare_chunk(struct walk *w, struct ls_verify_range *r, bool first_try)
{
    struct ls_verify *v = w->v;
    int64_t start_us = ls_clock_us();

    if (!ls_verify_each(v, read_sum, r)) {
        return false;
    }
    int64_t took_us = ls_clock_us() - start_us;
    for (int i = 0; i < THROTTLED_REREADS && v->duty > 0 && !sums_agree(v) &&
                    w->snapshot_end == 0 && took_us < v->max_pause_us;
         i++) {
        if (!ls_verify_each(v, ls_verify_catch_up, NULL) || !ls_verify_each(v, read_sum, r)) {
            return false;
        }
    }
    if (!sums_agree(v) && w->snapshot_end == 0) {
        /* Without snapshots, the chunk itself must be read within the pause. After a failure, only
         * this table is locked: DDL on a later one may have been the cause. */
        enum ls_verify_alignment result =
            w->has_snapshots ? open_snapshots(w, first_try && v->duty == 0 ? SNAPSHOT_TABLES : 1)
                             : ls_verify_aligned(v, read_sum, r, took_us < v->max_pause_us / 2);
        if (result == LS_VERIFY_BUSY) {
            return reread(w, r);
        }
        if (result == LS_VERIFY_FAILED || (w->has_snapshots && !ls_verify_each(v, read_sum, r))) {
            return false;
        }
    }
    /* A change may have begun since the definitions were compared. */
    if (!sums_agree(v) && !ls_verify_each(v, ls_verify_is_at_rest, &w->object)) {
        return false;
    }
    int64_t rows = v->peers[0].sum.rows;
    if (!sums_agree(v) && !take_difference(w, r)) {
        return false;
    }
    v->rows += rows;
    return true;
}

/* An account without the version of the server that wrote it, and without a hash of its password
 * that each node salts for itself. */
#define ACCOUNT_COMPARED                                                                           \
    "JSON_REMOVE(Priv, '$.version_id', '$.password_last_changed', IF(JSON_VALUE(Priv, "            \
    "'$.plugin') IN ('parsec', 'caching_sha2_password'), '$.authentication_string', '$.none'))"

/* The server fills in who made a grant, and when, on each node for itself. */
static void leave_out_local_columns(struct ls_ctl_layout *t)
{
    size_t len = strlen(t->name);
    bool has_grants = strcmp(t->db, "mysql") == 0 && len > strlen("_priv") &&
                      strcmp(t->name + len - strlen("_priv"), "_priv") == 0;

    for (size_t i = 0; has_grants && i < t->columns.count; i++) {
        struct ls_table_column *c = &t->columns.at[i];
        if (ls_is_among(c->name, "Grantor Timestamp")) {
            c->stored = false;
        } else if (strcmp(t->name, "global_priv") == 0 && strcmp(c->name, "Priv") == 0) {
            c->compared = ACCOUNT_COMPARED;
        }
    }
}

bool ls_verify_layout(struct ls_ctl_node *n, const json_t *table, struct ls_ctl_layout *t)
{
    bool read =
        ls_ctl_layout_read(n, ls_ctl_json_get(table, "db"), ls_ctl_json_get(table, "name"), t);

    leave_out_local_columns(t);
    if (!read || !ls_ctl_json_is(table, "type", "SYSTEM VERSIONED")) {
        return read;
    }
    /* Up to 0.5.0 and with Galera, each node has dated the versions that its cascades made. */
    json_auto_t *keys = ls_foreign_keys_read(n, LS_KEYS_OF, t->db, t->name);
    bool cascades = false;

    LS_EACH_JSON (key, keys) {
        cascades |= ls_ctl_json_number(key, "rule", 0) != 0;
    }
    ls_ctl_layout_add_history(t, !cascades);
    return keys != NULL;
}

/* Between two chunks. */
static void rest(struct walk *w)
{
    if (w->snapshot_end == 0) {
        ls_verify_rest(w->v);
    }
    if (w->v->duty == 0) {
        ls_ctl_progress(w->v->rows,
                        w->v->rows_expected > w->v->rows ? w->v->rows_expected : w->v->rows, "rows",
                        "%s.%s", w->object.db, w->object.name);
    }
}

static bool same_key(const struct ls_ctl_layout *a, const struct ls_ctl_layout *b)
{
    bool same = a->key_count == b->key_count;

    for (size_t i = 0; same && i < a->key_count; i++) {
        const struct ls_table_column *x = a->key[i];
        const struct ls_table_column *y = b->key[i];
        same = strcmp(x->name, y->name) == 0 && strcmp(x->type, y->type) == 0 &&
               strcmp(x->charset, y->charset) == 0;
    }
    return same;
}

/* Goes on behind *after, or from the start if DDL has changed the key. Resets *tries whenever a
 * chunk is done. */
static bool walk_table(struct walk *w, struct ls_ctl_bound *after, int *tries)
{
    struct ls_verify *v = w->v;
    struct ls_ctl_layout before = w->layout;
    bool ok =
        ls_verify_layout(v->peers[0].reader, json_array_get(w->tables, w->place), &w->layout) ||
        ls_verify_failed(v, &v->peers[0], v->peers[0].reader);

    if (!ok || !same_key(&before, &w->layout)) {
        ls_ctl_bound_free(after);
    }
    ls_ctl_layout_free(&before);
    if (ok && after->count == 0 && v->guide.resume != NULL) {
        v->guide.resume(v->guide.ctx, &w->layout, after);
    }
    while (ok && ls_verify_goes_on(v)) {
        LS_AUTO_BOUND struct ls_ctl_bound end = {};
        struct ls_verify_range r = {&w->layout, after, .through = &end};
        int64_t pauses = v->pauses;
        size_t findings = w->findings;

        rest(w);
        if (!ls_verify_goes_on(v)) {
            break;
        }
        ls_verify_watch_set(w->watch, true);
        if (!key_of_row(w, 0, &r, v->chunk_rows, &end) || !compare_chunk(w, &r, *tries == 0)) {
            return false;
        }
        end_chunk(w, w->place);
        *tries = 0;
        ls_ctl_bound_move(after, &end);
        if (after->count == 0) {
            v->tables++;
            break;
        }
        if (v->guide.chunk_done != NULL && w->snapshot_end == 0) {
            v->guide.chunk_done(v->guide.ctx, &w->layout,
                                w->findings == 0 && w->busy_chunks == 0 ? after : NULL);
        }
        if (w->findings >= RANGES_MAX ||
            (!w->has_snapshots && w->findings > findings && v->pauses > pauses)) {
            ls_verify_report_not_compared(
                v, &w->object, "keys after %s, since the table is known to differ", after->text);
            break;
        }
    }
    return ok;
}

/* The table is gone from the first node, which has caught up. DDL has dropped or renamed it since
 * its definitions were compared. */
static bool was_dropped(const struct walk *w)
{
    return w->layout.columns.count == 0 &&
           (w->v->error_number == ER_NO_SUCH_TABLE || w->v->error_number == ER_BAD_DB_ERROR);
}

/* If the last failure was for an application's sake, leaves it some time. */
static bool give_way(struct walk *w)
{
    struct ls_verify *v = w->v;
    bool killed = ls_verify_watch_gave_way(w->watch);

    if (!killed && v->error_number != ER_LOCK_WAIT_TIMEOUT) {
        return false;
    }
    if (killed) {
        snprintf(v->error, sizeof(v->error),
                 "the comparison was cancelled each time, because other statements were waiting "
                 "for a table");
    }
    ls_ctl_sleep(GIVE_WAY_US);
    v->rested_us += GIVE_WAY_US;
    return true;
}

static void compare_table(struct walk *w)
{
    struct ls_verify *v = w->v;
    const json_t *table = json_array_get(w->tables, w->place);
    LS_AUTO_BOUND struct ls_ctl_bound after = {};
    int tries = 0;

    w->object = (struct ls_verify_object){"table", ls_ctl_json_get(table, "db"),
                                          ls_ctl_json_get(table, "name")};
    w->has_snapshots = is_innodb(table);
    w->findings = 0;
    w->examined = false;
    w->busy_chunks = 0;
    while (!walk_table(w, &after, &tries)) {
        w->snapshot_end = 0;
        if (!ls_verify_recover(v) || was_dropped(w)) {
            break;
        }
        ls_verify_watch_set(w->watch, false);
        bool yields = give_way(w);
        /* The first failure may also be that of a later table in the snapshots. */
        if (++tries == TRIES || (!yields && !ls_verify_may_retry(v) &&
                                 (tries > 1 || v->error_number == ER_STATEMENT_TIMEOUT))) {
            ls_verify_report_not_compared(v, &w->object, "%s", v->error);
            break;
        }
    }
    if (w->busy_chunks > 0) {
        ls_verify_report_not_compared(
            v, &w->object, "%lld of its chunks (first: %s) differ or are being written, and %s",
            (long long)w->busy_chunks, w->first_busy,
            v->no_barrier[0] != '\0' ? v->no_barrier : "reading one takes longer than --max-pause");
        free(w->first_busy);
    }
    ls_ctl_layout_free(&w->layout);
}

/* These storage engines keep no rows on the node, or none that survive a restart. */
#define WITHOUT_OWN_ROWS "MEMORY BLACKHOLE MRG_MyISAM FEDERATED SPIDER CONNECT S3 SPHINX"

void ls_verify_rows(struct ls_verify *v, const json_t *tables)
{
    struct walk w = {.v = v, .watch = ls_verify_watch_start(v), .tables = tables};

    LS_EACH_JSON (table, tables) {
        v->rows_expected += ls_ctl_json_number(table, "rows", 0);
    }
    for (; w.place < json_array_size(tables) && ls_verify_goes_on(v); w.place++) {
        if (!ls_is_among(ls_ctl_json_get(json_array_get(tables, w.place), "engine"),
                         WITHOUT_OWN_ROWS)) {
            compare_table(&w);
        }
        if (!ls_ctl_interrupted()) {
            end_chunk(&w, ls_verify_goes_on(v) ? w.place + 1 : SIZE_MAX);
        }
        if (v->guide.table_done != NULL && ls_verify_goes_on(v)) {
            v->guide.table_done(v->guide.ctx, w.place);
        }
    }
    if (w.snapshot_end > 0) {
        (void)close_snapshots(&w);
    }
    ls_verify_watch_stop(w.watch);
    ls_ctl_progress_end();
}
