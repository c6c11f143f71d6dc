/* Walks over the body of an ALTER TABLE that the server has parsed before. */
#include "plugin/sql/clauses.h"

#include "plugin/sql/edit.h"
#include "plugin/sql/functions.h"
#include "plugin/sql/head.h"

#include <stdckdint.h>
#include <string.h>
#include <strings.h>

constexpr size_t NAME_SIZE = 256;

/* ---- columns that are filled ---- */

struct column {
    bool numbered, random;
    const char *unrepeatable, *time;
};

static void note_call(struct column *c, struct ls_sql_function f)
{
    if (c->unrepeatable == NULL && (f.traits & LS_FN_UNREPEATABLE) != 0) {
        c->unrepeatable = f.name;
    }
    if (c->time == NULL && (f.traits & LS_FN_TIME) != 0) {
        c->time = f.name;
    }
    c->random = c->random || (f.traits & LS_FN_SEEDED) != 0;
}

/* From a column's name to the comma or parenthesis that ends its definition. */
static struct column read_column(struct ls_lexer *s)
{
    static const char counters[] = "AUTO_INCREMENT|SERIAL";
    static const char before_name[] = "AFTER|REFERENCES";
    static const char after_default[] = "CHECK|CONSTRAINT|ON|PARTITION";
    const size_t depth = s->depth;
    struct column c = {};
    bool in_default = false;

    while (ls_lexer_next(s) && !(s->depth == depth && ls_lexer_is(s, ",|)"))) {
        if (s->depth == depth && ls_lexer_is(s, before_name)) {
            in_default = false;
            ls_lexer_next(s);
        } else if (s->depth == depth &&
                   (ls_lexer_is(s, "DEFAULT") || ls_lexer_is(s, after_default))) {
            in_default = ls_lexer_is(s, "DEFAULT");
        } else if (s->depth == depth && ls_lexer_is(s, counters)) {
            c.numbered = true;
        } else if (in_default) {
            note_call(&c, ls_sql_call_at(s));
        }
    }
    return c;
}

struct walk {
    bool (*fn)(void *ctx, const struct ls_fill *fill);
    void *ctx;
    bool adds, ended;
};

static void found(struct walk *w, struct ls_fill fill, enum ls_fill_kind kind, const char *source)
{
    fill.kind = kind;
    fill.source = source;
    w->ended = w->ended || !w->fn(w->ctx, &fill);
}

static void found_default(struct walk *w, struct ls_fill fill, const struct column *c)
{
    if (c->unrepeatable != NULL) {
        found(w, fill, LS_FILL_UNREPEATABLE, c->unrepeatable);
    }
    if (c->time != NULL) {
        found(w, fill, LS_FILL_TIME, c->time);
    }
    if (c->random) {
        found(w, fill, LS_FILL_RANDOM, "RAND");
    }
}

static bool skip_condition(struct ls_lexer *s)
{
    ls_lexer_skip(s, "COLUMN");
    return ls_lexer_skip(s, "IF EXISTS|IF NOT EXISTS");
}

static void read_new_column(struct ls_lexer *s, struct walk *w, bool if_missing)
{
    static const char others[] =
        "CONSTRAINT|INDEX|KEY|UNIQUE|PRIMARY|FOREIGN|SPATIAL|CHECK|PARTITION|FULLTEXT";
    const struct ls_fill fill = {.column = s->at, .column_len = s->size, .if_missing = if_missing};
    const bool is_column = !ls_lexer_is(s, others);
    const struct column c = read_column(s);

    if (is_column && c.numbered) {
        found(w, fill, LS_FILL_NUMBERS, "AUTO_INCREMENT");
    } else if (is_column) {
        found_default(w, fill, &c);
    }
}

static void read_addition(struct ls_lexer *s, struct walk *w)
{
    bool if_missing = skip_condition(s);

    w->adds = true;
    if (!ls_lexer_is_mark(s, '(')) {
        read_new_column(s, w, if_missing);
        return;
    }
    do {
        ls_lexer_next(s);
        read_new_column(s, w, if_missing);
    } while (ls_lexer_is_mark(s, ','));
}

/* The column may be one that the statement has added, and then gets this default. */
static void read_change(struct ls_lexer *s, struct walk *w, bool renames)
{
    skip_condition(s);
    struct ls_fill fill = {.column = s->at, .column_len = s->size};

    if (renames) {
        ls_lexer_next(s);
    }
    const struct column c = read_column(s);
    if (c.numbered) {
        found(w, fill, LS_FILL_GAPS, "AUTO_INCREMENT");
    } else if (w->adds) {
        fill.if_missing = true;
        found_default(w, fill, &c);
    }
}

static bool is_number(const struct ls_lexer *s)
{
    size_t digits = 0;

    while (digits < s->size && s->at[digits] >= '0' && s->at[digits] <= '9') {
        digits++;
    }
    return digits > 0 && digits == s->size;
}

/* At the name of a variable in SET STATEMENT. */
static bool gets_number(struct ls_lexer s, uint64_t *number)
{
    if (!ls_lexer_next(&s) || !ls_lexer_is_mark(&s, '=') || !ls_lexer_next(&s) || !is_number(&s)) {
        return false;
    }
    *number = 0;
    for (size_t i = 0; i < s.size; i++) {
        if (ckd_mul(number, *number, 10) || ckd_add(number, *number, s.at[i] - '0')) {
            return false;
        }
    }
    return ls_lexer_next(&s) && (ls_lexer_is_mark(&s, ',') || ls_lexer_is(&s, "FOR"));
}

static bool read_seeds(struct ls_lexer s, uint64_t seeds[2])
{
    bool seed1 = false, seed2 = false;

    for (; s.size > 0; ls_lexer_next(&s)) {
        seed1 = ls_lexer_is(&s, "rand_seed1") ? gets_number(s, &seeds[0]) : seed1;
        seed2 = ls_lexer_is(&s, "rand_seed2") ? gets_number(s, &seeds[1]) : seed2;
    }
    return seed1 && seed2;
}

static bool alters_table(const struct ls_statement *st)
{
    return st->verb == LS_VERB_ALTER && st->target == LS_ON_TABLE && st->object.name.size > 0;
}

/* Returns a cursor at the first clause; for any other statement, at the end. */
static struct ls_lexer begin_clauses(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);

    return alters_table(&st) ? st.body : ls_lexer_until(&st.body, st.body.at);
}

static bool names(const struct ls_lexer *s, const char *column)
{
    char name[NAME_SIZE];

    return ls_sql_unquote(s->at, s->size, LS_SQL_BACKSLASH_PLAIN, name, sizeof(name)) <
               sizeof(name) &&
           strcasecmp(name, column) == 0;
}

bool ls_clauses_read_alter(const struct ls_sql_text *text, struct ls_alter *out)
{
    const struct ls_statement st = ls_statement_parse(text);
    struct ls_lexer s = st.body;

    *out = (struct ls_alter){.table = st.object, .ignores = st.ignores};
    out->sets_seeds = read_seeds(st.settings, out->seeds);
    while (s.kind != LS_SQL_END) {
        const bool option = s.depth == 0 && ls_lexer_is(&s, "AUTO_INCREMENT");
        const bool algorithm = s.depth == 0 && ls_lexer_is(&s, "ALGORITHM");
        const bool engine = ls_lexer_is(&s, "ENGINE"); /* of the table, or of a partition */
        ls_lexer_next(&s);
        const struct ls_lexer value = ls_lexer_is_mark(&s, '=') ? ls_lexer_peek(&s) : s;
        out->sets_counter =
            out->sets_counter || (option && (ls_lexer_is_mark(&s, '=') || is_number(&s)));
        if (algorithm) {
            out->copies = names(&value, "COPY");
        } else if (engine) {
            const bool is_innodb =
                names(&value, "InnoDB") || names(&value, "innobase") || names(&value, "DEFAULT");

            out->names_engine = true;
            out->names_innodb |= is_innodb;
            out->asks_innodb_of_table |= is_innodb && value.depth == 0;
        }
    }
    return alters_table(&st);
}

bool ls_clauses_drop(const struct ls_sql_text *text, const char *column)
{
    static const char others[] = "PRIMARY|KEY|INDEX|FOREIGN|CONSTRAINT|CHECK|DEFAULT|PARTITION";

    for (struct ls_lexer s = begin_clauses(text); s.kind != LS_SQL_END; ls_lexer_next(&s)) {
        if (s.depth == 0 && ls_lexer_skip(&s, "DROP") && !ls_lexer_is(&s, others)) {
            skip_condition(&s);
            if (names(&s, column)) {
                return true;
            }
        }
    }
    return false;
}

bool ls_clauses_order_by(const struct ls_sql_text *text, const char *column)
{
    bool in_list = false;

    for (struct ls_lexer s = begin_clauses(text); s.kind != LS_SQL_END; ls_lexer_next(&s)) {
        in_list = in_list || (s.depth == 0 && ls_lexer_skip(&s, "ORDER BY"));
        if (in_list && names(&s, column)) {
            return true;
        }
    }
    return false;
}

void ls_clauses_each_fill(const struct ls_sql_text *text,
                          bool (*fn)(void *ctx, const struct ls_fill *fill), void *ctx)
{
    struct walk w = {.fn = fn, .ctx = ctx};

    for (struct ls_lexer s = begin_clauses(text); !w.ended && s.kind != LS_SQL_END;
         ls_lexer_next(&s)) {
        if (s.depth > 0) {
            continue;
        }
        if (ls_lexer_skip(&s, "ADD")) {
            read_addition(&s, &w);
        } else if (ls_lexer_skip(&s, "CHANGE")) {
            read_change(&s, &w, true);
        } else if (ls_lexer_skip(&s, "ALTER|MODIFY") &&
                   !ls_lexer_is_mark(&s, ',')) { /* or else a column of that name */
            read_change(&s, &w, false);
        }
    }
}

bool ls_clauses_have_parameter(const struct ls_sql_text *text)
{
    struct ls_lexer s = ls_lexer_begin(text);

    while (!ls_lexer_is_parameter(&s) && ls_lexer_next(&s)) {
    }
    return s.kind != LS_SQL_END;
}

/* ---- settings and clauses that are added ---- */

char *ls_clauses_add_settings(const struct ls_sql_text *text, const char *settings, size_t *len)
{
    struct ls_lexer own = ls_statement_parse(text).settings;
    struct ls_edit c = {.upto = text->at};
    const bool has_own = ls_lexer_skip(&own, "SET");
    const char *after = has_own ? "," : " FOR ";

    ls_edit_replace(&c, own.at + own.size, 0, has_own ? " " : "SET STATEMENT ");
    ls_edit_append(&c, settings, strlen(settings));
    ls_edit_append(&c, after, strlen(after));
    return ls_edit_finish(&c, text->at + text->len, len);
}

char *ls_clauses_add_first(const struct ls_sql_text *text, const char *clause, size_t *len)
{
    struct ls_statement st = ls_statement_parse(text);
    struct ls_edit c = {.upto = text->at};

    if (!alters_table(&st)) {
        return NULL;
    }
    const bool waits = ls_lexer_is(&st.body, "NOWAIT") || ls_lexer_skip(&st.body, "WAIT +|WAIT");
    const struct ls_lexer *last = waits ? &st.body : &st.object.name;
    ls_edit_replace(&c, last->at + last->size, 0, " ");
    ls_edit_append(&c, clause, strlen(clause));
    ls_edit_append(&c, ",", 1);
    return ls_edit_finish(&c, text->at + text->len, len);
}
