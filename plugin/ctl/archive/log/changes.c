/* See changes.h. */
#include "plugin/ctl/archive/log/changes.h"

#include "plugin/binlog/write.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/schema/sql_words.h"
#include "plugin/sql/head.h"
#include "plugin/sql/token.h"
#include "wsrep/base/alloc.h"
#include "wsrep/writeset/format.h"

#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

#define CHECKSUM_CRC32 1

struct walk {
    struct ls_log_reader *reader;
    const struct ls_transaction *transaction;
    enum ls_rc (*visit)(struct walk *w, const struct ls_binlog_event *e, struct ls_error *err);
    uint64_t number; /* of the event at hand */
    uint64_t connection;
    uint8_t *bytes;
    size_t capacity;
};

static enum ls_rc malformed(int64_t seqno, struct ls_error *err)
{
    return ls_error_set(
        err, LS_E_PROTO,
        "the write-set at seqno %" PRId64 " has a form that lockstepctl cannot read", seqno);
}

enum ls_rc ls_changes_read_header(struct ls_log_reader *r, const struct ls_entry *e,
                                  struct ls_ws_header *out, uint32_t *data_size,
                                  struct ls_error *err)
{
    uint8_t bytes[LS_WS_HEADER_SIZE] = {};
    enum ls_rc rc =
        e->size >= sizeof(bytes) ? ls_log_reader_read(r, bytes, sizeof(bytes), err) : LS_OK;
    struct ls_reader in = ls_reader_init(bytes, sizeof(bytes));
    uint16_t version = ls_get_u16(&in);

    out->pa_range = ls_get_u16(&in);
    out->flags = ls_get_u32(&in);
    out->last_seen = ls_get_i64(&in);
    out->trx_id = ls_get_u64(&in);
    out->conn_id = ls_get_u64(&in);
    uint64_t key_bytes = (uint64_t)ls_get_u32(&in) * LS_WS_KEY_SIZE;
    *data_size = ls_get_u32(&in);
    if (rc == LS_OK && (version != LS_WS_VERSION || (out->flags & ~LS_WS_FLAGS_ALL) != 0 ||
                        sizeof(bytes) + key_bytes + *data_size + ls_get_u32(&in) != e->size)) {
        rc = ls_log_reader_finish(r, err);
        return rc != LS_OK ? rc : malformed(e->seqno, err);
    }
    return rc != LS_OK ? rc : ls_log_reader_read(r, NULL, key_bytes, err);
}

static void reserve(struct walk *w, size_t size)
{
    if (size > w->capacity) {
        w->capacity = size;
        w->bytes = ls_resize_array(w->bytes, size, 1);
    }
}

/* Replaces what follows the event's head. */
static void expand(struct walk *w, struct ls_binlog_event *e, uint8_t type, size_t head,
                   void *plain, size_t size)
{
    reserve(w, head + size);
    memcpy(w->bytes + head, plain, size);
    w->bytes[LS_EVENT_TYPE_AT] = type;
    *e = (struct ls_binlog_event){w->bytes, head + size, type};
    free(plain);
}

static bool make_plain(struct walk *w, struct ls_binlog_event *e)
{
    struct ls_query query;
    struct ls_rows rows;
    size_t size;

    if (e->type == LS_EVENT_QUERY_COMPRESSED) {
        if (!ls_events_query(e, &query)) {
            return false;
        }
        expand(w, e, LS_EVENT_QUERY, query.head, query.inflated, query.len);
    } else if (ls_rows_read(e, &rows) && rows.compressed) {
        void *plain = ls_events_inflate(&rows.rest, &size);

        if (plain == NULL) {
            return false;
        }
        expand(w, e, rows.plain_type, rows.head, plain, size);
    }
    const char *text = w->transaction->replacement;
    if (text != NULL && ls_events_query(e, &query)) {
        expand(w, e, LS_EVENT_QUERY, query.head, ls_ctl_format("%s", text), strlen(text));
    }
    return true;
}

/* A TOI statement begins with a format description, which says whether a checksum ends the rest. */
static enum ls_rc walk_events(struct walk *w, size_t left, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;
    size_t checksum = 0;

    reserve(w, LS_EVENT_HEADER);
    while (rc == LS_OK && left > 0 &&
           (rc = ls_log_reader_read(w->reader, w->bytes, LS_EVENT_HEADER, err)) == LS_OK) {
        size_t size = ls_event_get(w->bytes, LS_EVENT_SIZE_AT);

        if (size < LS_EVENT_HEADER + checksum || size > left) {
            return malformed(w->transaction->seqno, err);
        }
        left -= size;
        reserve(w, size);
        rc = ls_log_reader_read(w->reader, w->bytes + LS_EVENT_HEADER, size - LS_EVENT_HEADER, err);
        struct ls_binlog_event e = {w->bytes, size - checksum, w->bytes[LS_EVENT_TYPE_AT]};
        if (rc != LS_OK || e.type == LS_EVENT_GTID || e.type == LS_EVENT_XID) {
            continue;
        }
        if (e.type == LS_EVENT_FORMAT) {
            bool has = w->bytes[size - LS_EVENT_CHECKSUM_SIZE - 1] == CHECKSUM_CRC32;
            checksum = has ? LS_EVENT_CHECKSUM_SIZE : 0;
        } else if (!make_plain(w, &e)) {
            rc = malformed(w->transaction->seqno, err);
        } else if (ls_ctl_interrupted()) {
            rc = ls_error_set(err, LS_E_INTERRUPTED, "interrupted");
        } else {
            ls_event_set(w->bytes, LS_EVENT_SIZE_AT, (uint32_t)e.size);
            w->number++;
            rc = w->visit(w, &e, err);
        }
    }
    return rc;
}

/* *out is for free(), also after an error. */
static enum ls_rc load_record(struct ls_log_reader *r, int64_t seqno, size_t size,
                              struct ls_change_record **out, struct ls_error *err)
{
    LS_AUTO uint8_t *bytes = ls_alloc(LS_CHANGE_RECORD_MAX);
    enum ls_rc rc = size <= LS_CHANGE_RECORD_MAX ? ls_log_reader_read(r, bytes, size, err)
                                                 : malformed(seqno, err);

    *out = ls_alloc(sizeof(**out));
    return rc != LS_OK || ls_change_decode(bytes, size, *out) ? rc : malformed(seqno, err);
}

enum ls_rc ls_changes_read_record(struct ls_log_reader *r, const struct ls_entry *e,
                                  struct ls_record_summary *out, struct ls_error *err)
{
    LS_AUTO struct ls_change_record *record = NULL;
    struct ls_ws_header header;
    uint32_t size;
    enum ls_rc rc = ls_changes_read_header(r, e, &header, &size, err);

    *out = (struct ls_record_summary){};
    if (rc != LS_OK || (header.flags & LS_WS_CHANGE) == 0) {
        return rc;
    }
    rc = load_record(r, e->seqno, size, &record, err);
    *out = (struct ls_record_summary){record->kind,
                                      record->kind == LS_CHANGE_BEGIN ? e->seqno : record->seqno,
                                      record->statement_size > 0};
    return rc != LS_OK ? rc : ls_log_reader_finish(r, err);
}

/* A record of rule 39 without a statement becomes a query that is shown and searched, but never
 * executed. */
static enum ls_rc walk_record(struct walk *w, size_t size, struct ls_error *err)
{
    static const char unknown[] = LS_WORDS_ALTER_ENDS ", and may drop a constraint";
    LS_AUTO struct ls_change_record *record = NULL;

    LS_TRY(load_record(w->reader, w->transaction->seqno, size, &record, err));
    uint8_t *bytes = (uint8_t *)record->statement;
    struct ls_binlog_event e;

    if (record->statement_size == 0) {
        record->statement_size = ls_event_make_query(
            &(struct ls_query_plan){.text = unknown, .time_zone = ""}, bytes, LS_EVENT_MADE_MAX);
    }
    struct ls_reader r = ls_reader_init(bytes, record->statement_size);
    w->number++;
    return ls_events_next(&r, &e) && e.type == LS_EVENT_QUERY
               ? w->visit(w, &e, err)
               : malformed(w->transaction->seqno, err);
}

static enum ls_rc walk_parts(struct walk *w, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    for (size_t i = 0; rc == LS_OK && i < w->transaction->part_count; i++) {
        struct ls_ws_header header;
        struct ls_entry e;
        uint32_t size = 0;

        rc = ls_log_reader_revisit(w->reader, &w->transaction->parts[i], &e, err);
        rc = rc != LS_OK ? rc : ls_changes_read_header(w->reader, &e, &header, &size, err);
        if (rc == LS_OK) {
            w->connection = header.conn_id;
            rc = (header.flags & LS_WS_CHANGE) != 0 ? walk_record(w, size, err)
                                                    : walk_events(w, size, err);
        }
        rc = rc != LS_OK ? rc : ls_log_reader_finish(w->reader, err);
    }
    free(w->bytes);
    return rc;
}

/* ---- savepoints ---- */

/* The server writes these two statements itself, and quotes the name as the session has it. For
 * free(); NULL if the query is not `verb` and a name. */
static char *savepoint_name(const struct ls_transaction *t, const struct ls_query *q,
                            const char *verb)
{
    size_t start = strlen(verb);

    if ((t->flags & LS_WS_ISOLATION) != 0 || q->len <= start || memcmp(q->text, verb, start) != 0) {
        return NULL;
    }
    char *name = ls_alloc(q->len);
    (void)ls_sql_unquote(q->text + start, q->len - start, LS_SQL_BACKSLASH_PLAIN, name, q->len);
    return name;
}

struct savepoint {
    char *name;
    uint64_t number;
};

struct survey {
    struct walk walk;
    struct ls_transaction *t;
    struct savepoint *savepoints;
    size_t count;
};

static void roll_back(struct survey *s, const char *name)
{
    struct ls_transaction *t = s->t;

    while (s->count > 0 && strcasecmp(s->savepoints[s->count - 1].name, name) != 0) {
        free(s->savepoints[--s->count].name);
    }
    if (s->count == 0) {
        t->is_opaque = true;
        return;
    }
    struct ls_event_span span = {s->savepoints[s->count - 1].number, s->walk.number};
    while (t->dropped_count > 0 && t->dropped[t->dropped_count - 1].first >= span.first) {
        t->dropped_count--;
    }
    t->dropped = ls_resize_array(t->dropped, t->dropped_count + 1, sizeof(*t->dropped));
    t->dropped[t->dropped_count++] = span;
}

bool ls_changes_deletes_history(const struct ls_binlog_event *e)
{
    if (e->type != LS_EVENT_ANNOTATE) {
        return false;
    }
    const struct ls_sql_text text = {(const char *)e->bytes + LS_EVENT_HEADER,
                                     e->size - LS_EVENT_HEADER, 0};
    const struct ls_lexer first = ls_lexer_begin(&text);
    if (!ls_lexer_is(&first, "DELETE|SET")) { /* most transactions need no parsing */
        return false;
    }
    const struct ls_statement st = ls_statement_parse(&text);
    return ls_lexer_is(&st.at_verb, "DELETE HISTORY FROM");
}

static enum ls_rc survey_event(struct walk *w, const struct ls_binlog_event *e,
                               struct ls_error *err)
{
    struct survey *s = (struct survey *)w;
    int64_t time_s = ls_event_get(e->bytes, 0);
    struct ls_query q;
    char *name;

    s->t->time_s = time_s > s->t->time_s ? time_s : s->t->time_s;
    s->t->deletes_history |= ls_changes_deletes_history(e);
    if (!ls_events_query(e, &q)) {
        return e->type == LS_EVENT_QUERY ? malformed(s->t->seqno, err) : LS_OK;
    }
    if ((name = savepoint_name(s->t, &q, "SAVEPOINT ")) != NULL) {
        s->savepoints = ls_resize_array(s->savepoints, s->count + 1, sizeof(*s->savepoints));
        s->savepoints[s->count++] = (struct savepoint){name, w->number};
    } else if ((name = savepoint_name(s->t, &q, "ROLLBACK TO ")) != NULL) {
        roll_back(s, name);
        free(name);
    } else {
        s->t->has_statement = true;
    }
    return LS_OK;
}

enum ls_rc ls_changes_survey(struct ls_log_reader *r, struct ls_transaction *t,
                             struct ls_error *err)
{
    struct survey s = {.walk = {.reader = r, .transaction = t, .visit = survey_event}, .t = t};
    enum ls_rc rc = walk_parts(&s.walk, err);

    t->connection = s.walk.connection;
    while (s.count > 0) {
        free(s.savepoints[--s.count].name);
    }
    free(s.savepoints);
    return rc;
}

/* ---- the events for a caller ---- */

struct delivery {
    struct walk walk;
    ls_change_fn *fn;
    void *ctx;
    size_t span;            /* the first dropped one that does not end before the event at hand */
    struct ls_ctl_buf maps; /* the table map events of the statement at hand */
    bool statement_ended;   /* in the write-set, so the next table map begins another */
    bool maps_passed;       /* the caller has them, and no end of a statement since */
    struct ls_ctl_buf held; /* a row event that ends its statement unless another follows */
};

static bool is_dropped(struct delivery *d)
{
    const struct ls_transaction *t = d->walk.transaction;

    while (d->span < t->dropped_count && t->dropped[d->span].last < d->walk.number) {
        d->span++;
    }
    return d->span < t->dropped_count && t->dropped[d->span].first <= d->walk.number;
}

static bool find_map(const struct delivery *d, struct ls_change *c, struct ls_table_map *map)
{
    struct ls_reader r = ls_reader_init(d->maps.text, d->maps.size);
    struct ls_binlog_event e;

    while (ls_events_next(&r, &e)) {
        if (ls_event_table_id(&e) == ls_event_table_id(&c->event)) {
            c->map_event = e;
        }
    }
    c->map = map;
    return c->map_event.bytes != NULL && ls_table_map_read(&c->map_event, map);
}

/* Table maps wait for the first rows, which may never come: NEXTVAL() leaves a map of its sequence
 * at the end of the write-set even if the value was cached. */
static enum ls_rc pass_rows(struct delivery *d, const struct ls_binlog_event *e,
                            struct ls_error *err)
{
    struct ls_reader maps = ls_reader_init(d->maps.text, d->maps.size);
    struct ls_change c = {.event = *e, .db = ""}, before = {.db = ""};
    struct ls_table_map map;

    if (!ls_rows_read(e, &c.rows) || !find_map(d, &c, &map)) {
        return malformed(d->walk.transaction->seqno, err);
    }
    while (!d->maps_passed && ls_events_next(&maps, &before.event)) {
        LS_TRY(d->fn(d->ctx, &before, err));
    }
    d->maps_passed = (c.rows.flags & LS_ROWS_STATEMENT_END) == 0;
    return d->fn(d->ctx, &c, err);
}

static enum ls_rc pass_held(struct delivery *d, bool ends_statement, struct ls_error *err)
{
    uint8_t *bytes = (uint8_t *)d->held.text;
    size_t size = d->held.size;

    if (size == 0) {
        return LS_OK;
    }
    d->held.size = 0;
    bytes[LS_ROWS_FLAGS_AT] |= ends_statement ? LS_ROWS_STATEMENT_END : 0;
    return pass_rows(d, &(struct ls_binlog_event){bytes, size, bytes[LS_EVENT_TYPE_AT]}, err);
}

static enum ls_rc take_rows(struct delivery *d, const struct ls_binlog_event *e,
                            struct ls_error *err)
{
    struct ls_rows rows;

    if (!ls_rows_read(e, &rows)) {
        return malformed(d->walk.transaction->seqno, err);
    }
    d->statement_ended = (rows.flags & LS_ROWS_STATEMENT_END) != 0;
    if (d->statement_ended) {
        return pass_rows(d, e, err);
    }
    ls_ctl_buf_bytes(&d->held, e->bytes, e->size);
    return LS_OK;
}

static enum ls_rc deliver(struct walk *w, const struct ls_binlog_event *e, struct ls_error *err)
{
    struct delivery *d = (struct delivery *)w;
    struct ls_change c = {.event = *e, .db = ""};
    struct ls_query q;
    char db[256];

    if (is_dropped(d)) {
        return LS_OK;
    }
    LS_TRY(pass_held(d, !ls_event_has_rows(e->type), err));
    if (e->type == LS_EVENT_TABLE_MAP) {
        d->maps.size = d->statement_ended ? 0 : d->maps.size;
        d->statement_ended = false;
        ls_ctl_buf_bytes(&d->maps, e->bytes, e->size);
        return LS_OK;
    }
    if (ls_event_has_rows(e->type)) {
        return take_rows(d, e, err);
    }
    if (e->type == LS_EVENT_ANNOTATE) {
        c.text = (const char *)e->bytes + LS_EVENT_HEADER;
        c.text_size = e->size - LS_EVENT_HEADER;
    } else if (ls_events_query(e, &q)) {
        LS_AUTO char *savepoint = savepoint_name(w->transaction, &q, "SAVEPOINT ");

        if (savepoint != NULL) {
            return LS_OK;
        }
        d->statement_ended = true;
        memcpy(db, q.db, q.db_len);
        db[q.db_len] = '\0';
        c = (struct ls_change){.event = *e, .text = q.text, .text_size = q.len, .db = db};
    } else if (e->type != LS_EVENT_INTVAR && e->type != LS_EVENT_RAND &&
               e->type != LS_EVENT_USER_VAR) {
        return ls_error_set(err, LS_E_PROTO,
                            "seqno %" PRId64 " has an event of type %u, which may change rows and "
                            "which this release of lockstepctl cannot read",
                            w->transaction->seqno, e->type);
    }
    return d->fn(d->ctx, &c, err);
}

enum ls_rc ls_changes_check_whole(const struct ls_history *h, struct ls_error *err)
{
    if (h->transaction.incomplete) {
        return ls_error_set(err, LS_E_CLOSED,
                            "the transaction at seqno %" PRId64
                            " was streamed, and began before the log in %s does",
                            h->transaction.seqno, h->files.dir);
    }
    return LS_OK;
}

enum ls_rc ls_changes_each(struct ls_history *h, ls_change_fn *fn, void *ctx, struct ls_error *err)
{
    struct delivery d = {
        .walk = {.reader = h->payloads, .transaction = &h->transaction, .visit = deliver},
        .fn = fn,
        .ctx = ctx};

    LS_TRY(ls_changes_check_whole(h, err));
    if (h->transaction.is_opaque) {
        return malformed(h->transaction.seqno, err);
    }
    enum ls_rc rc = walk_parts(&d.walk, err);
    rc = rc != LS_OK ? rc : pass_held(&d, true, err);
    ls_ctl_buf_free(&d.maps);
    ls_ctl_buf_free(&d.held);
    return rc;
}

const char *ls_changes_temporary_table(const struct ls_transaction *t, const struct ls_change *c,
                                       size_t *size)
{
    static const char verb[] = "CREATE TEMPORARY TABLE ", columns[] = " (\n";

    if ((t->flags & LS_WS_ISOLATION) == 0 || c->event.type != LS_EVENT_QUERY ||
        c->text_size < strlen(verb) || memcmp(c->text, verb, strlen(verb)) != 0) {
        return NULL;
    }
    const char *name = c->text + strlen(verb);
    const char *end = memmem(name, c->text_size - strlen(verb), columns, strlen(columns));
    *size = end != NULL ? (size_t)(end - name) : 0;
    return end != NULL ? name : NULL;
}

enum ls_rc ls_changes_check_replayable(const struct ls_transaction *t, struct ls_error *err)
{
    if ((t->flags & LS_WS_CHANGE) == 0 || t->begun != 0) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_PROTO,
                        "seqno %" PRId64 " ends an online or fenced 'lockstepctl alter' whose "
                        "statement is not in this log. End before that seqno, or begin after it",
                        t->seqno);
}
