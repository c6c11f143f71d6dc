/* See plan.h. */
#include "plugin/ctl/cmd/undo/plan.h"

#include "plugin/ctl/archive/history/describe.h"
#include "plugin/ctl/archive/log/history.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/schema/sql_words.h"
#include "plugin/records/note.h"
#include "plugin/sql/head.h"
#include "plugin/sql/search.h"
#include "wsrep/base/alloc.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define TRANSACTIONS_SHOWN 10
#define SESSIONS_SHOWN 20
constexpr size_t EXCERPT_BYTES = 120;

/* ---- advice to restore ---- */

/* Words the restore that brings back what a statement has changed, which no undo can. */

struct naming {
    const struct ls_logged_sql *sql;
    struct ls_ctl_buf options;
};

static void add_name(struct ls_ctl_buf *b, const char *name)
{
    ls_ctl_buf_sql(b, strpbrk(name, ".`*") != NULL ? "`%s`" : "%s", name);
}

/* table is NULL for the whole database. */
static void add_option(struct naming *n, const char *db, const char *table)
{
    LS_AUTO_BUF struct ls_ctl_buf name = {}, option = {};

    add_name(&name, db);
    ls_ctl_buf_add(&name, table != NULL ? "." : ".*");
    add_name(&name, table != NULL ? table : "");
    ls_ctl_buf_add(&option, " --table ");
    ls_ctl_buf_shell(&option, name.text);
    if (table != NULL || strstr(ls_ctl_buf_text(&n->options), option.text) == NULL) {
        ls_ctl_buf_add(&n->options, "%s", option.text);
    }
}

/* A note also has the tables that foreign keys tie to those of the statement. */
static void add_table(void *ctx, const char *db, const char *table)
{
    const struct naming *n = ctx;

    if (table[0] != '\0' && ls_words_may_name(n->sql, table)) {
        add_option(ctx, db, table);
    }
}

static void add_database(void *ctx, const char *db, const char *table)
{
    const struct naming *n = ctx;

    if (table[0] != '\0' && ls_words_may_name(n->sql, table)) {
        add_option(ctx, db, NULL);
    }
}

/* Only DB.* restores anything but a table, and it leaves alone what exists. A note has only the
 * names of tables, views and sequences. */
static void add_dropped(struct naming *n, const struct ls_transaction *t,
                        const struct ls_statement *st)
{
    char db[LS_TABLE_PATTERN_SIZE];

    if (st->target == LS_ON_DATABASE && st->object.name.size > 0) {
        (void)ls_lexer_unquote(&st->object.name, db, sizeof(db));
        add_option(n, db, NULL);
    } else if (st->target == LS_ON_VIEW || st->target == LS_ON_SEQUENCE) {
        (void)ls_note_each(t->note.text, t->note.size, add_database, n);
    } else if (st->target == LS_ON_FUNCTION || st->target == LS_ON_PROCEDURE ||
               st->target == LS_ON_PACKAGE || st->target == LS_ON_EVENT) {
        if (st->object.db.size > 0) {
            (void)ls_lexer_unquote(&st->object.db, db, sizeof(db));
            add_option(n, db, NULL);
        } else if (n->sql->db[0] != '\0') {
            add_option(n, n->sql->db, NULL);
        }
    }
}

/* Sentences with the command, without the last full stop; for free(). */
static char *restore_advice(const struct ls_transaction *t, const struct ls_logged_sql *sql)
{
    const struct ls_statement st = ls_statement_of(sql->text, sql->size);
    const bool on_tables = st.target == LS_ON_TABLE || st.target == LS_ON_INDEX ||
                           st.target == LS_ON_TRIGGER || st.verb == LS_VERB_TRUNCATE;
    LS_AUTO char *archive = ls_store_configured();
    struct naming n = {.sql = sql};

    if (on_tables) {
        (void)ls_note_each(t->note.text, t->note.size, add_table, &n);
    } else if (st.verb == LS_VERB_DROP) {
        add_dropped(&n, t, &st);
    }
    LS_AUTO char *options = n.options.text;
    return ls_ctl_format(
        "Get %s from a backup with: lockstepctl restore%s --before %" PRId64 "%s%s%s",
        on_tables || options != NULL ? "it back" : "a copy of the database",
        archive != NULL ? "" : " DIR", t->seqno,
        options != NULL ? options
        : on_tables     ? " --table DB.TABLE"
                        : " --datadir NEW_DIR",
        archive != NULL ? "" : ". DIR is the archive, which the option files do not name",
        on_tables ? ". If the table exists, add --as DB.TABLE or --replace" : "");
}

/* ---- the plan ---- */

struct reading {
    struct ls_undo_plan *plan;
    const struct ls_transaction *transaction;
    bool takes, leaves;          /* rows of this transaction */
    json_t *maps;                /* of the statement at hand: [database, table] */
    struct ls_ctl_buf statement; /* the first whose rows are taken */
    struct ls_ctl_buf record;
};

static LS_CTL_PRINTF(2, 0) void add_once(json_t *list, const char *fmt, va_list args)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    ls_ctl_buf_vadd(&text, fmt, args);
    json_auto_t *line = ls_ctl_json_text(text.text);
    if (!json_equal(line, json_array_get(list, json_array_size(list) - 1))) {
        json_array_append(list, line);
    }
}

void ls_undo_refuse(struct ls_undo_plan *p, const char *fmt, ...)
{
    va_list args;

    va_start(args, fmt);
    add_once(p->refusals, fmt, args);
    va_end(args);
}

void ls_undo_warn(struct ls_undo_plan *p, const char *fmt, ...)
{
    va_list args;

    va_start(args, fmt);
    add_once(p->warnings, fmt, args);
    va_end(args);
}

bool ls_undo_is_refused(const struct ls_undo_plan *p)
{
    return json_array_size(p->refusals) > 0;
}

struct ls_undo_table *ls_undo_find_table(const struct ls_undo_plan *p, const char *db,
                                         const char *name)
{
    for (size_t i = 0; i < p->table_count; i++) {
        if (strcmp(p->tables[i]->name, name) == 0 && strcmp(p->tables[i]->db, db) == 0) {
            return p->tables[i];
        }
    }
    return NULL;
}

static struct ls_undo_table *note_table(struct reading *r, const struct ls_table_map *map)
{
    struct ls_undo_plan *p = r->plan;
    struct ls_undo_table *t = ls_undo_find_table(p, map->db, map->name);

    if (t == NULL) {
        t = ls_alloc(sizeof(*t));
        t->db = ls_ctl_format("%s", map->db);
        t->name = ls_ctl_format("%s", map->name);
        t->taken = ls_tables_match(p->patterns, map->db, map->name);
        t->first_seqno = r->transaction->seqno;
        t->column_count = map->count;
        p->tables = ls_resize_array(p->tables, p->table_count + 1, sizeof(*p->tables));
        p->tables[p->table_count++] = t;
    }
    t->has_triggers |= map->has_triggers;
    return t;
}

static bool count_rows(struct ls_undo_table *t, const struct ls_change *c)
{
    LS_AUTO struct ls_value *old = ls_alloc(2 * c->map->count * sizeof(*old));
    struct ls_value *new = old + c->map->count;
    struct ls_rows rows = c->rows;
    bool valid = true, update = rows.kind == LS_ROW_UPDATE;

    while (valid && ls_reader_left(&rows.rest) > 0) {
        valid = ls_rows_next_image(&rows, c->map, 0, old) &&
                (!update || ls_rows_next_image(&rows, c->map, 1, new));
        for (uint32_t i = 0; valid && update && i < c->map->count; i++) {
            t->updated[i] |= new[i].state != LS_VALUE_ABSENT && !ls_values_equal(&old[i], &new[i]);
        }
        t->rows[rows.kind]++;
    }
    return valid;
}

static bool has_old_type(const struct ls_table_map *map)
{
    for (uint32_t i = 0; i < map->count; i++) {
        uint8_t type = map->columns[i].type;

        if (type == LS_TYPE_OLD_TIMESTAMP || type == LS_TYPE_OLD_TIME ||
            type == LS_TYPE_OLD_DATETIME) {
            return true;
        }
    }
    return false;
}

/* If the statement's tables are unknown, "*" stands for all. */
static void note_opened(const struct reading *r)
{
    json_t *opened = r->plan->opened;

    for (size_t i = 0; i == 0 || i < json_array_size(r->maps); i++) {
        const json_t *names = json_array_get(r->maps, i);
        const char *db = names != NULL ? json_string_value(json_array_get(names, 0)) : "";
        const char *table = names != NULL ? json_string_value(json_array_get(names, 1)) : "*";

        if (json_object_get(opened, db) == NULL) {
            json_object_set_new_nocheck(opened, db, json_object());
        }
        json_object_set_new_nocheck(json_object_get(opened, db), table, json_null());
    }
}

static enum ls_rc take_rows(struct reading *r, const struct ls_change *c, struct ls_error *err)
{
    struct ls_undo_table *t = note_table(r, c->map);
    bool valid = count_rows(t, c);

    if ((c->rows.flags & LS_ROWS_NO_FOREIGN_KEY_CHECKS) == 0) {
        t->checked[c->rows.kind] = true;
        if (c->rows.kind != LS_ROW_INSERT && json_array_size(r->maps) != 1) {
            t->opened_others = true;
            note_opened(r);
        }
    }
    if ((c->rows.flags & LS_ROWS_STATEMENT_END) != 0) {
        json_array_clear(r->maps);
    }
    r->takes |= t->taken;
    r->leaves |= !t->taken;
    if (!t->taken) {
        return LS_OK;
    }
    if (!valid || has_old_type(c->map)) {
        ls_undo_refuse(r->plan,
                       "The rows of %s.%s cannot be decoded with certainty, as with dates in the "
                       "format of MariaDB 5",
                       t->db, t->name);
    }
    for (uint32_t i = 0; i < c->rows.count; i++) {
        t->absent[i] |= !ls_rows_have_column(&c->rows, i);
    }
    ls_ctl_buf_bytes(&r->record, &r->transaction->seqno, sizeof(int64_t));
    ls_ctl_buf_bytes(&r->record, c->map_event.bytes, c->map_event.size);
    ls_ctl_buf_bytes(&r->record, c->event.bytes, c->event.size);
    return ls_spool_push(&r->plan->spool, &r->record, err);
}

static enum ls_rc take_change(void *ctx, const struct ls_change *c, struct ls_error *err)
{
    struct ls_logged_sql sql = {c->text, c->text_size, c->db};
    struct reading *r = ctx;
    struct ls_piece names[2];

    if (c->event.type == LS_EVENT_QUERY && ls_tables_are_named(r->plan->patterns, &sql)) {
        LS_AUTO_BUF struct ls_ctl_buf text = {};
        LS_AUTO char *advice = restore_advice(r->transaction, &sql);

        ls_words_add_excerpt(&text, &sql, EXCERPT_BYTES);
        ls_undo_refuse(r->plan,
                       "Seqno %" PRId64 " is a statement whose rows are not in the log: %s. %s",
                       r->transaction->seqno, text.text, advice);
        r->plan->has_statement = true;
    }
    if (c->event.type == LS_EVENT_ANNOTATE && !r->takes) {
        r->statement.size = 0;
        ls_words_add_excerpt(&r->statement, &sql, EXCERPT_BYTES);
    }
    if (ls_table_map_names(&c->event, names)) {
        json_array_append_new(r->maps,
                              json_pack("[o, o]", json_stringn_nocheck(names[0].data, names[0].len),
                                        json_stringn_nocheck(names[1].data, names[1].len)));
    }
    return c->map != NULL ? take_rows(r, c, err) : LS_OK;
}

static void count_session(const struct reading *r)
{
    const struct ls_transaction *t = r->transaction;
    json_t *sessions = r->plan->sessions, *session;
    size_t i;

    json_array_foreach(sessions, i, session)
    {
        if (ls_ctl_json_number(session, "connection", 0) == (int64_t)t->connection &&
            ls_ctl_json_is(session, "node", t->node)) {
            json_t *count = json_object_get(session, "transaction_count");

            json_integer_set(count, json_integer_value(count) + 1);
            return;
        }
    }
    if (i < SESSIONS_SHOWN) {
        json_array_append_new(
            sessions, json_pack("{s:o, s:I, s:i, s:I, s:o}", "node", ls_ctl_json_text(t->node),
                                "connection", (json_int_t)t->connection, "transaction_count", 1,
                                "first_seqno", (json_int_t)t->seqno, "first_statement",
                                ls_ctl_json_text(r->statement.text)));
    }
}

static enum ls_rc take_transaction(struct ls_undo_plan *p, struct ls_history *h,
                                   struct ls_error *err)
{
    struct reading r = {.plan = p, .transaction = &h->transaction, .maps = json_array()};
    enum ls_rc rc = ls_changes_each(h, take_change, &r, err);
    bool matches;

    if (r.takes) {
        count_session(&r);
    }
    json_decref(r.maps);
    ls_ctl_buf_free(&r.statement);
    ls_ctl_buf_free(&r.record);
    p->splits |= r.takes && r.leaves;
    if (rc == LS_OK && r.takes && p->count++ < TRANSACTIONS_SHOWN) {
        json_t *description = NULL;

        LS_TRY(ls_describe_transaction(h, p->patterns, &description, &matches, err));
        json_array_append_new(p->transactions, description);
    }
    return rc;
}

/* A misspelt name would leave its table out of an undo that succeeds. */
static void check_patterns(struct ls_undo_plan *p)
{
    for (size_t i = 0; i < p->patterns->count; i++) {
        const struct ls_ctl_list one = {&p->patterns->items[i], 1};
        bool matches = false;

        for (size_t k = 0; k < p->table_count; k++) {
            matches |= ls_tables_match(&one, p->tables[k]->db, p->tables[k]->name);
        }
        if (!matches) {
            ls_undo_refuse(p,
                           "--table %s matches no table whose rows were changed there. Correct it, "
                           "or leave it out%s",
                           one.items[0], ls_tables_hint(one.items[0]));
        }
    }
}

enum ls_rc ls_undo_plan_read(struct ls_undo_plan *p, const struct ls_source *source,
                             struct ls_error *err)
{
    LS_AUTO_BY(ls_history_close) struct ls_history h = {};
    enum ls_rc rc = ls_history_open(&h, source->dir, source->key_file, err);

    p->transactions = json_array();
    p->refusals = json_array();
    p->warnings = json_array();
    p->sessions = json_array();
    p->opened = json_object();
    rc = rc != LS_OK ? rc : ls_history_seek(&h, p->first - 1, err);
    rc = rc != LS_OK ? rc : ls_spool_open(&p->spool, err);
    h.upto = p->last;
    while (rc == LS_OK && !ls_undo_is_refused(p) &&
           (rc = ls_history_next_patiently(&h, err)) == LS_OK) {
        rc = take_transaction(p, &h, err);
    }
    if (rc == LS_E_NOTFOUND && h.seqno < p->last) {
        ls_undo_refuse(p, "The log in %s does not reach seqno %" PRId64, h.files.dir, p->last);
    } else if (rc == LS_E_NOTFOUND && p->table_count == 0 && !ls_undo_is_refused(p)) {
        ls_undo_refuse(
            p, "No committed transaction at those seqnos changes rows. See 'lockstepctl log'");
    } else if (rc == LS_E_NOTFOUND && !ls_undo_is_refused(p)) {
        check_patterns(p);
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

static void free_table(struct ls_undo_table *t)
{
    for (size_t i = 0; i < t->tie_count; i++) {
        free(t->ties[i].inputs);
    }
    free(t->ties);
    ls_ctl_buf_free(&t->guards[LS_ROW_INSERT]);
    ls_ctl_buf_free(&t->guards[LS_ROW_UPDATE]);
    ls_columns_free(&t->columns);
    free(t->db);
    free(t->name);
    free(t);
}

void ls_undo_plan_free(struct ls_undo_plan *p)
{
    for (size_t i = 0; i < p->table_count; i++) {
        free_table(p->tables[i]);
    }
    free(p->tables);
    json_decref(p->transactions);
    json_decref(p->refusals);
    json_decref(p->warnings);
    json_decref(p->sessions);
    json_decref(p->opened);
    json_decref(p->copies);
    ls_spool_close(&p->spool);
}
