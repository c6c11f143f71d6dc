/* See reverse.h. */
#include "plugin/ctl/cmd/undo/reverse.h"

#include "plugin/binlog/values.h"
#include "plugin/binlog/write.h"
#include "plugin/ctl/archive/history/row_match.h"
#include "plugin/ctl/archive/log/changes.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/binlog_statement.h"
#include "plugin/ctl/cmd/undo/column_scope.h"
#include "plugin/ctl/cmd/undo/conflicts.h"
#include "plugin/ctl/cmd/undo/plan.h"
#include "wsrep/base/alloc.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdlib.h>

#define BATCH_ROWS 100
#define BITMAP_BYTES (LS_COLUMNS_MAX / 8)

/* ---- equal rows ---- */

/* Only the rows that the range has written are counted, so memory does not grow
 * with the later writes. */

struct counting {
    struct ls_undo_plan *plan;
    bool is_later; /* than the range */
    struct ls_value image[LS_COLUMNS_MAX];
};

static bool can_have_duplicates(const struct ls_undo_table *t)
{
    return t != NULL && t->taken && !t->has[LS_UNDO_KEY] &&
           t->rows[LS_ROW_INSERT] + t->rows[LS_ROW_UPDATE] > 0;
}

/* `step` is 1 for an image that is written, and -1 for one that is taken away. */
static void count_image(struct counting *c, const struct ls_undo_table *t, int step)
{
    const struct ls_ctl_short name = ls_undo_row_name(t, c->image);
    json_t *count = json_object_get(c->plan->copies, name.text);

    if (count != NULL && c->is_later) {
        json_integer_set(count, json_integer_value(count) + step);
    } else if (count == NULL && !c->is_later && step > 0) {
        json_object_set_new(c->plan->copies, name.text, json_integer(0));
    }
}

static enum ls_rc count_change(void *ctx, const struct ls_change *change, struct ls_error *err)
{
    struct counting *c = ctx;
    const struct ls_table_map *map = change->map;
    const struct ls_undo_table *t =
        map != NULL ? ls_undo_find_table(c->plan, map->db, map->name) : NULL;
    struct ls_rows rows = change->rows;

    /* DDL that has dropped a column since the checks refuses the undo later. */
    if (!can_have_duplicates(t) || map->count < t->columns.count) {
        return LS_OK;
    }
    for (unsigned i = 0; ls_reader_left(&rows.rest) > 0; i++) {
        const bool is_new = rows.kind == LS_ROW_UPDATE && i % 2 == 1;

        if (!ls_rows_next_image(&rows, map, is_new, c->image)) {
            return ls_error_set(err, LS_E_CORRUPT, "later rows of %s.%s cannot be decoded", t->db,
                                t->name);
        }
        count_image(c, t, is_new || rows.kind == LS_ROW_INSERT ? 1 : -1);
    }
    return LS_OK;
}

enum ls_rc ls_undo_duplicates_count(struct ls_undo_plan *p, const struct ls_source *source,
                                    struct ls_schema *schema, struct ls_error *err)
{
    LS_AUTO_BY(ls_history_close) struct ls_history h = {};
    bool is_needed = false;
    enum ls_rc rc;

    for (size_t i = 0; i < p->table_count; i++) {
        is_needed = is_needed || can_have_duplicates(p->tables[i]);
    }
    if (!is_needed) {
        return LS_OK;
    }
    LS_TRY(ls_schema_catch_up(schema, err));
    LS_TRY(ls_history_open(&h, source->dir, source->key_file, err));
    LS_TRY(ls_history_seek(&h, p->first - 1, err));
    h.upto = schema->history.upto;
    p->copies = json_object();
    LS_AUTO struct counting *c = ls_alloc(sizeof(*c));
    c->plan = p;
    while ((rc = ls_history_next_patiently(&h, err)) == LS_OK) {
        c->is_later = h.transaction.seqno > p->last;
        LS_TRY(ls_changes_each(&h, count_change, c, err));
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

/* Whether later transactions have taken away more rows with this image than they have added. */
static bool duplicates_are_fewer(const struct ls_undo_plan *p, const struct ls_undo_table *t,
                                 const struct ls_value *image)
{
    return can_have_duplicates(t) &&
           json_integer_value(json_object_get(p->copies, ls_undo_row_name(t, image).text)) < 0;
}

/* ---- taking rows back ---- */

/* For an INSERT and a DELETE, both are the one image. */
struct row {
    struct ls_piece before, after;
};

enum outcome {
    REVERSED,
    CHANGED,     /* not as the transaction left it */
    REFERRED_TO, /* its undo would cascade */
    REJECTED,    /* by a unique or foreign key; the node has the error */
    LEFT,        /* a later change of it was not taken back */
};

struct reversal {
    struct ls_undo_plan *plan;
    struct ls_ctl_node *node, *reader;
    bool stopped, was_rejected;
    json_t *left; /* has the ls_undo_row_name() of each row that has conflicted */

    /* The row event at hand. */
    int64_t seqno;
    const struct ls_undo_table *table;
    struct ls_binlog_event map_event, event;
    struct ls_table_map map;
    struct ls_rows rows;

    /* The row at hand. */
    bool keeps_stamps;
    struct ls_value before[LS_COLUMNS_MAX], after[LS_COLUMNS_MAX];
    bool scope[LS_COLUMNS_MAX]; /* the columns that are compared, and for an UPDATE written */
};

static void load_row(struct reversal *r, const struct row *row)
{
    struct ls_rows rows = r->rows;

    rows.rest = ls_reader_init(row->before.data, row->before.len);
    ls_rows_next_image(&rows, &r->map, 0, r->before);
    rows.rest = ls_reader_init(row->after.data, row->after.len);
    ls_rows_next_image(&rows, &r->map, rows.kind == LS_ROW_UPDATE, r->after);
    memset(r->scope, rows.kind != LS_ROW_DELETE || !r->table->has[LS_UNDO_KEY], r->map.count);
    if (rows.kind == LS_ROW_UPDATE) {
        ls_undo_scope(r->table, r->before, r->after, r->keeps_stamps, r->scope);
    }
}

static void refuse_for_error(struct reversal *r, const struct ls_ctl_node *n)
{
    unsigned number = n->error_number;

    ls_undo_refuse(r->plan, "The rows of %s.%s cannot be taken back: %s%s", r->table->db,
                   r->table->name, n->error,
                   number == ER_LOCK_DEADLOCK
                       ? ". Another transaction has just changed them" LS_UNDO_DEADLOCK_HINT
                   : number == ER_NET_PACKET_TOO_LARGE ? ". Raise max_allowed_packet"
                                                       : "");
    r->stopped = true;
}

/* ---- comparing ---- */

/* What is there now may be a client's own write, and equal an older image only by chance. */
static bool has_left_row(struct reversal *r, const struct row *rows, size_t count)
{
    for (size_t i = 0; json_object_size(r->left) > 0 && i < count; i++) {
        load_row(r, &rows[i]);
        if (json_object_get(r->left, ls_undo_row_name(r->table, r->after).text) != NULL) {
            return true;
        }
    }
    return false;
}

/* The writer locks what it counts. Duplicates in a table without a key count once. */
static size_t count_matches(struct reversal *r, struct ls_ctl_node *n, const char *where,
                            const char *guard)
{
    bool keyed = r->table->has[LS_UNDO_KEY];
    LS_AUTO char *found =
        ls_ctl_value(n,
                     "SET STATEMENT time_zone = '+00:00' FOR SELECT %s FROM `%s`.`%s` "
                     "parent WHERE (0%s)%s LIMIT 1%s",
                     keyed ? "COUNT(*)" : "1", r->table->db, r->table->name, where, guard,
                     n == r->node ? " FOR UPDATE" : "");
    size_t count = found != NULL ? strtoull(found, NULL, 10) : 0;

    if (found == NULL && (keyed || n->error_number != 0)) {
        refuse_for_error(r, n);
    }
    return count;
}

/* REVERSED if nothing is in the way. A batch also differs if it has one row twice. */
static enum outcome compare(struct reversal *r, const char *where, size_t count)
{
    const struct ls_ctl_buf *guard = &r->table->guards[r->rows.kind];

    if (r->rows.kind == LS_ROW_DELETE) {
        /* The reader does not see the duplicates that this undo has put back. */
        bool absent = !r->table->has[LS_UNDO_KEY] && count_matches(r, r->reader, where, "") == 0;

        return absent || count_matches(r, r->node, where, "") == 0 ? REVERSED : CHANGED;
    }
    /* Without a key, a batch has one row. */
    if (duplicates_are_fewer(r->plan, r->table, r->after) ||
        count_matches(r, r->node, where, "") != count) {
        return CHANGED;
    }
    return guard->size == 0 || count_matches(r, r->node, where, guard->text) == count ? REVERSED
                                                                                      : REFERRED_TO;
}

/* ---- the inverse events ---- */

/* One statement: a table map, and a row event for each run of rows with the same columns. */
struct statement {
    struct ls_ctl_buf events;
    size_t last;                      /* where the last row event begins; 0: there is none yet */
    uint8_t present[2][BITMAP_BYTES]; /* the columns of its images */
};

/* The new write-set takes its time and server id from the events. */
static void stamp(const struct reversal *r, uint8_t *event, size_t size)
{
    ls_event_set(event, 0, (uint32_t)ls_moment_now());
    ls_event_set(event, LS_EVENT_SERVER_AT,
                 (uint32_t)ls_ctl_json_number(r->node->variables, "server_id", 1));
    ls_event_set(event, LS_EVENT_SIZE_AT, (uint32_t)size);
    memset(event + LS_EVENT_FLAGS_AT, 0, sizeof(uint16_t));
}

/* The checks of foreign and unique keys are on. */
static void end_event(const struct reversal *r, struct statement *s, bool ends_statement)
{
    uint8_t *event = (uint8_t *)s->events.text + s->last;
    uint16_t flags = r->rows.flags & ~(LS_ROWS_NO_FOREIGN_KEY_CHECKS | LS_ROWS_NO_UNIQUE_CHECKS |
                                       LS_ROWS_STATEMENT_END);

    stamp(r, event, s->events.size - s->last);
    if (s->last > 0) {
        flags |= ends_statement ? LS_ROWS_STATEMENT_END : 0;
        event[LS_EVENT_TYPE_AT] +=
            LS_ROW_DELETE - 2 * (int)r->rows.kind; /* swaps INSERT and DELETE */
        memcpy(event + LS_ROWS_FLAGS_AT, &flags, sizeof(flags));
    }
}

static void add_image(struct ls_ctl_buf *b, const struct ls_table_map *map,
                      const struct ls_value *values, const uint8_t *present)
{
    uint8_t nulls[BITMAP_BYTES] = {};
    size_t count = 0;

    for (size_t i = 0; i < map->count; i++) {
        if ((present[i / 8] >> i % 8 & 1) != 0) {
            nulls[count / 8] |= (values[i].state == LS_VALUE_NULL) << count % 8;
            count++;
        }
    }
    ls_ctl_buf_bytes(b, nulls, (count + 7) / 8);
    for (size_t i = 0; i < map->count; i++) {
        size_t prefix = map->columns[i].prefix;

        if ((present[i / 8] >> i % 8 & 1) != 0 && values[i].state == LS_VALUE_SET) {
            ls_ctl_buf_bytes(b, values[i].bytes - prefix, prefix + values[i].size);
        }
    }
}

/* The key is enough to find an updated row. But the server may compute generated columns from that
 * image. It logs the whole row in any case. */
static void add_inverse(const struct reversal *r, struct statement *s)
{
    const struct ls_undo_table *t = r->table;
    size_t images = r->rows.kind == LS_ROW_UPDATE ? 2 : 1, size = (r->map.count + 7) / 8;
    bool by_key = images == 2 && t->has[LS_UNDO_KEY] && !t->has[LS_UNDO_GENERATED];
    uint8_t present[2][BITMAP_BYTES] = {};

    for (size_t i = 0; i < r->map.count; i++) {
        bool finds =
            r->after[i].state != LS_VALUE_ABSENT && (!by_key || t->traits[i] == LS_UNDO_KEY);
        bool writes = r->before[i].state != LS_VALUE_ABSENT && r->scope[i];

        present[0][i / 8] |= finds << i % 8;
        present[1][i / 8] |= writes << i % 8;
    }
    if (s->last == 0 || memcmp(present[1], s->present[1], size) != 0) {
        end_event(r, s, false);
        s->last = s->events.size;
        memcpy(s->present, present, sizeof(present));
        ls_ctl_buf_bytes(&s->events, r->event.bytes, r->rows.head - images * size);
        for (size_t i = 0; i < images; i++) {
            ls_ctl_buf_bytes(&s->events, present[i], size);
        }
    }
    for (size_t i = 0; i < images; i++) {
        add_image(&s->events, &r->map, i == 0 ? r->after : r->before, present[i]);
    }
}

/* ---- rows ---- */

static bool is_rejection(unsigned error)
{
    return error == ER_DUP_ENTRY || error == ER_ROW_IS_REFERENCED_2 ||
           error == ER_NO_REFERENCED_ROW_2;
}

/* The server rejects a deleted row whose key exists again, so a search for it would only double
 * the work. It is still needed to name a conflict, and to go on after one without a failed
 * statement. */
static bool needs_comparison(const struct reversal *r, size_t count)
{
    return r->rows.kind != LS_ROW_DELETE || !r->table->has[LS_UNDO_KEY] || count == 1 ||
           r->was_rejected || r->plan->conflicts.path != NULL;
}

/* All of these rows, or none. */
static enum outcome try_rows(struct reversal *r, const struct row *rows, size_t count)
{
    LS_AUTO_BUF struct ls_ctl_buf where = {};
    struct statement s = {};
    bool compares = needs_comparison(r, count);

    if (has_left_row(r, rows, count)) {
        return LEFT;
    }
    ls_ctl_buf_bytes(&s.events, r->map_event.bytes, r->map_event.size);
    for (size_t i = count; i-- > 0;) {
        load_row(r, &rows[i]);
        if (compares) {
            ls_row_match_add(&where, &r->table->columns, &r->map, r->after, r->scope);
        }
        add_inverse(r, &s);
    }
    end_event(r, &s, true);
    enum outcome outcome = compares ? compare(r, where.text, count) : REVERSED;
    if (outcome == REVERSED && !r->stopped && !ls_send_events(r->node, &s.events)) {
        outcome = REJECTED;
        r->was_rejected = true;
        if (!is_rejection(r->node->error_number)) {
            refuse_for_error(r, r->node);
        }
    }
    ls_ctl_buf_free(&s.events);
    return outcome;
}

/* For a single row that the first attempt has left. */
static void settle_row(struct reversal *r, const struct row *row, enum outcome outcome)
{
    if (outcome == CHANGED && r->rows.kind == LS_ROW_UPDATE && r->table->has[LS_UNDO_STAMP]) {
        r->keeps_stamps = true;
        outcome = try_rows(r, row, 1);
        r->keeps_stamps = false;
    }
    if (outcome == REVERSED || r->stopped) {
        return;
    }
    LS_AUTO char *rejected = ls_ctl_format("cannot be taken back: %s", r->node->error);
    const char *reasons[] = {
        [CHANGED] = r->rows.kind == LS_ROW_DELETE ? "exists again" : "was changed or deleted since",
        [REFERRED_TO] = "has child rows, which a foreign key would delete or change",
        [REJECTED] = rejected,
        [LEFT] = "has a later change that cannot be taken back"};
    struct ls_undo_conflict c = {r->seqno,  r->table, &r->map,         r->rows.kind,
                                 r->before, r->after, reasons[outcome]};

    json_object_set_new(r->left, ls_undo_row_name(r->table, r->before).text, json_null());
    json_object_set_new(r->left, ls_undo_row_name(r->table, r->after).text, json_null());
    r->stopped = !ls_undo_conflicts_add(r->plan, &c);
}

/* Last first. A batch that fails is halved, down to the row that is in the way. */
static void reverse_rows(struct reversal *r, const struct row *rows, size_t left)
{
    size_t most = r->table->has[LS_UNDO_KEY] || r->rows.kind == LS_ROW_DELETE ? BATCH_ROWS : 1;

    for (size_t size = most; left > 0 && !r->stopped;) {
        size = size < left ? size : left;
        enum outcome outcome = try_rows(r, rows + left - size, size);
        if (outcome == REVERSED) {
            left -= size;
            size = 2 * size < most ? 2 * size : most;
        } else if (size > 1) {
            size /= 2;
        } else if (!r->stopped) {
            settle_row(r, &rows[--left], outcome);
        }
    }
}

static struct ls_piece next_image(struct ls_rows *rows, const struct ls_table_map *map,
                                  unsigned which)
{
    const uint8_t *start = rows->rest.pos;

    ls_rows_next_image(rows, map, which, NULL);
    return (struct ls_piece){start, (size_t)(rows->rest.pos - start)};
}

/* The plan has decoded these events before. Returns the number of rows. */
static size_t reverse_record(struct reversal *r, const struct ls_ctl_buf *record)
{
    struct ls_reader in = ls_reader_init(record->text, record->size);
    LS_AUTO struct row *rows = NULL;
    size_t count = 0;

    r->seqno = ls_get_i64(&in);
    ls_events_next(&in, &r->map_event);
    ls_events_next(&in, &r->event);
    ls_table_map_read(&r->map_event, &r->map);
    ls_rows_read(&r->event, &r->rows);
    r->table = ls_undo_find_table(r->plan, r->map.db, r->map.name);
    for (struct ls_rows rest = r->rows; r->table->taken && ls_reader_left(&rest.rest) > 0;
         count++) {
        rows = count % BATCH_ROWS == 0 ? ls_resize_array(rows, count + BATCH_ROWS, sizeof(*rows))
                                       : rows;
        rows[count].before = next_image(&rest, &r->map, 0);
        rows[count].after =
            rest.kind == LS_ROW_UPDATE ? next_image(&rest, &r->map, 1) : rows[count].before;
    }
    reverse_rows(r, rows, count);
    return count;
}

enum ls_rc ls_undo_reverse(struct ls_undo_plan *p, struct ls_ctl_node *n,
                           struct ls_ctl_node *reader, struct ls_error *err)
{
    LS_AUTO struct reversal *r = ls_alloc(sizeof(*r));
    LS_AUTO_BUF struct ls_ctl_buf record = {};
    int64_t done = 0, total = 0;
    enum ls_rc rc = LS_OK;

    r->plan = p;
    r->node = n;
    r->reader = reader;
    r->left = json_object();
    for (size_t i = 0; i < p->table_count; i++) {
        const int64_t *rows = p->tables[i]->rows;

        total += p->tables[i]->taken ? rows[0] + rows[1] + rows[2] : 0;
    }
    while (rc == LS_OK && !r->stopped && !ls_ctl_interrupted() && p->spool.size > 0) {
        rc = ls_spool_pop(&p->spool, &record, err);
        done += rc == LS_OK ? (int64_t)reverse_record(r, &record) : 0;
        ls_ctl_progress(done, total, "rows", "Taking back");
    }
    ls_ctl_progress_end();
    if (p->conflicts.count > 0 && p->conflicts.count == total) {
        ls_undo_refuse(
            p, "Every row conflicts. 'lockstepctl log' shows whether this was undone already");
    } else if (p->conflicts.count > 0 && p->conflicts.path == NULL) {
        ls_undo_refuse(p, "To undo the other rows, add --skip-conflicts FILE. It leaves the rows "
                          "that conflict as they are, and lists them all in FILE");
    }
    json_decref(r->left);
    return ls_ctl_interrupted() ? ls_error_set(err, LS_E_INTERRUPTED, "interrupted") : rc;
}
