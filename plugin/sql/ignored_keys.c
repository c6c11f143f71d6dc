/* Tokens are replaced one by one. Comments stay where they are, since an executable one may begin
 * or end anywhere. */
#include "plugin/sql/ignored_keys.h"

#include "plugin/sql/edit.h"
#include "plugin/sql/head.h"

#include "wsrep/base/alloc.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

constexpr size_t NAME_SIZE = 260;
#define INDEXES_MAX 1024 /* far more than the server takes */
#define TABLE_KEYS "PRIMARY|UNIQUE|KEY|INDEX"
#define NO_COLUMNS "CHECK|FULLTEXT|SPATIAL|VECTOR|PERIOD FOR|PARTITION|SYSTEM VERSIONING"
#define KEY_ACTIONS "RESTRICT|CASCADE|SET NULL|SET DEFAULT|NO ACTION"

/* A clause of ALTER TABLE, or a definition between parentheses. */
struct item {
    struct ls_lexer start;   /* its text ends with the item */
    struct ls_lexer name;    /* of its index; the size is 0 if it has none */
    struct ls_lexer columns; /* at the first one of its index; the size is 0 if it has none */
    struct ls_lexer cut;     /* where the part begins that makes it a foreign key */
    enum { OTHER, INDEX, TABLE_FOREIGN_KEY, COLUMN_FOREIGN_KEY } kind;
    bool is_conditional;
    bool is_indexed; /* a column that has a key of its own */
};

struct rewriting {
    struct ls_edit edit;
    struct item *indexes; /* of the table and of the statement, in that order */
    size_t count, existing;
    bool is_writing; /* the first pass only collects the indexes */
};

static bool have_same_name(const struct ls_lexer *a, const struct ls_lexer *b)
{
    char first[NAME_SIZE], second[NAME_SIZE];

    (void)ls_lexer_unquote(a, first, sizeof(first));
    (void)ls_lexer_unquote(b, second, sizeof(second));
    return strcasecmp(first, second) == 0;
}

/* Moves to the next column of an index. Returns false after the last. */
static bool next_column(struct ls_lexer *s)
{
    const size_t depth = s->depth;

    while (ls_lexer_next(s) && !(s->depth == depth && ls_lexer_is(s, ",|)"))) {
    }
    return ls_lexer_skip(s, ",");
}

/* Whether the index begins with all columns of the key, in their whole length. */
static bool covers(struct ls_lexer index, struct ls_lexer key)
{
    while (have_same_name(&index, &key) && !ls_lexer_is(&index, "? (")) {
        if (!next_column(&key)) {
            return true;
        }
        if (!next_column(&index)) {
            break;
        }
    }
    return false;
}

/* Returns whether a foreign key gets an index. Of two with the same columns, the later one does. */
static bool needs_index(const struct rewriting *r, const struct item *key)
{
    for (const struct item *i = r->indexes; i < r->indexes + r->count; i++) {
        if (i->columns.size > 0 && covers(i->columns, key->columns) &&
            (i->kind == INDEX || i->is_indexed || i->start.at > key->start.at ||
             !covers(key->columns, i->columns))) {
            return false;
        }
    }
    return true;
}

static void add_index(struct rewriting *r, const struct item *index)
{
    if (r->count < INDEXES_MAX && index->columns.size > 0) {
        r->indexes = ls_resize(r->indexes, (r->count + 1) * sizeof(*index));
        r->indexes[r->count++] = *index;
    }
}

static void drop_index(struct rewriting *r, const struct ls_lexer *name)
{
    for (size_t i = 0; i < r->existing; i++) {
        if (have_same_name(&r->indexes[i].name, name)) {
            r->indexes[i].columns.size = 0;
        }
    }
}

/* ---- reading an item ---- */

/* Moves past CONSTRAINT and its name. Returns that name, whose size is 0 if there is none. */
static struct ls_lexer take_constraint(struct ls_lexer *s)
{
    struct ls_lexer name = {};

    if (ls_lexer_skip(s, "CONSTRAINT") && !ls_lexer_is(s, "FOREIGN|PRIMARY|UNIQUE|REFERENCES")) {
        name = *s;
        ls_lexer_next(s);
    }
    return name;
}

static void read_column(struct item *item, struct ls_lexer s)
{
    const size_t depth = s.depth;

    item->is_conditional = ls_lexer_skip(&s, "IF NOT EXISTS");
    const struct ls_lexer column = ls_lexer_until(&s, s.at + s.size);
    while (item->kind == OTHER && ls_lexer_next(&s)) {
        if (s.depth == depth && ls_lexer_is(&s, "KEY|UNIQUE|SERIAL")) {
            item->is_indexed = true;
        } else if (ls_lexer_is(&s, "REFERENCES|CONSTRAINT REFERENCES|CONSTRAINT ? REFERENCES")) {
            item->kind = COLUMN_FOREIGN_KEY;
            item->cut = s;
            item->name = take_constraint(&s);
        }
    }
    if (item->kind != OTHER || item->is_indexed) {
        item->columns = column;
    }
}

static void read_definition(struct item *item, struct ls_lexer s)
{
    item->cut = s;
    item->name = take_constraint(&s);
    if (ls_lexer_skip(&s, "FOREIGN KEY")) {
        item->is_conditional = ls_lexer_skip(&s, "IF NOT EXISTS");
        if (item->name.size == 0 && !ls_lexer_is_mark(&s, '(')) {
            item->name = s;
        }
        item->kind = TABLE_FOREIGN_KEY;
    } else if (ls_lexer_is(&s, TABLE_KEYS)) {
        item->kind = INDEX;
    } else if (!ls_lexer_is(&s, NO_COLUMNS)) {
        read_column(item, s);
        return;
    }
    if (item->kind != OTHER && ls_lexer_seek(&s, "(") && ls_lexer_next(&s)) {
        item->columns = s;
    } else {
        item->kind = OTHER;
    }
}

static void read_clause(struct rewriting *r, struct item *item, struct ls_lexer s)
{
    if (ls_lexer_skip(&s, "ADD COLUMN|ADD")) {
        read_definition(item, s);
    } else if (ls_lexer_is(&s, "DROP PRIMARY KEY")) {
        ls_lexer_next(&s);
        drop_index(r, &s);
    } else if (ls_lexer_skip(&s, "DROP INDEX|DROP KEY")) {
        (void)ls_lexer_skip(&s, "IF EXISTS");
        drop_index(r, &s);
    }
}

/* Moves to the mark that ends the item here, and returns a cursor for the item alone. */
static struct ls_lexer take_item(struct ls_lexer *s, size_t depth)
{
    const struct ls_lexer start = *s;
    const char *end = s->at;

    while (s->size > 0 &&
           !(s->depth == depth && ls_lexer_is(s, ",|)|;|PARTITION BY|REMOVE PARTITIONING"))) {
        end = s->at + s->size;
        ls_lexer_next(s);
    }
    return end > start.at ? ls_lexer_until(&start, end) : ls_lexer_of("");
}

/* ---- writing it ---- */

static void blank_until(struct rewriting *r, struct ls_lexer s, const char *end)
{
    for (; s.size > 0 && s.at < end; ls_lexer_next(&s)) {
        ls_edit_replace(&r->edit, s.at, s.size, " ");
    }
}

/* Blanks all from the cursor to the end of the next REFERENCES clause. */
static void blank_references(struct rewriting *r, struct ls_lexer from)
{
    struct ls_lexer s = from;

    (void)ls_lexer_seek(&s, "REFERENCES");
    ls_lexer_next(&s);
    (void)ls_lexer_take_name(&s);
    if (ls_lexer_is_mark(&s, '(') && ls_lexer_seek(&s, ")")) {
        ls_lexer_next(&s);
    }
    (void)ls_lexer_skip(&s, "MATCH ?");
    while (ls_lexer_skip(&s, "ON DELETE|ON UPDATE") && ls_lexer_skip(&s, KEY_ACTIONS)) {
    }
    blank_until(r, from, s.size > 0 ? s.at : s.end);
}

static void write_index_head(struct rewriting *r, const char *at, const char *words,
                             const struct item *key)
{
    ls_edit_replace(&r->edit, at, 0, words);
    ls_edit_replace(&r->edit, at, 0, key->is_conditional ? " IF NOT EXISTS " : " ");
    if (key->name.size > 0) {
        ls_edit_append(&r->edit, key->name.at, key->name.size);
    }
}

static void write_item(struct rewriting *r, const struct item *item, bool is_clause)
{
    struct ls_lexer s = item->cut;

    if (item->kind == TABLE_FOREIGN_KEY) {
        write_index_head(r, s.at, " KEY", item);
        (void)ls_lexer_seek(&s, "(");
        blank_until(r, item->cut, s.at);
        if (ls_lexer_seek(&s, "REFERENCES")) {
            blank_references(r, s);
        }
    } else if (item->kind == COLUMN_FOREIGN_KEY) {
        blank_references(r, s);
        if (needs_index(r, item)) {
            write_index_head(r, item->start.end, is_clause ? ", ADD KEY" : ", KEY", item);
            ls_edit_append(&r->edit, " (", 2);
            ls_edit_append(&r->edit, item->columns.at, item->columns.size);
            ls_edit_append(&r->edit, ")", 1);
        }
    }
}

/* A list of items, between commas. */
struct list {
    bool has_clauses;
    bool has_kept; /* an item that stays */
    const char *comma;
};

/* Collects or writes an item. A foreign key without an index goes with a comma, and so does the
 * first item that stays. is_last: no comma follows. */
static void visit(struct rewriting *r, struct list *l, const struct item *item, bool is_last)
{
    if (!r->is_writing) {
        add_index(r, item);
        return;
    }
    const bool goes = item->kind == TABLE_FOREIGN_KEY && !needs_index(r, item) &&
                      (l->has_clauses || l->has_kept || !is_last); /* () is invalid */

    if (l->comma != NULL && (goes || !l->has_kept)) {
        ls_edit_replace(&r->edit, l->comma, 1, " ");
    }
    if (goes) {
        blank_until(r, item->start, item->start.end);
    } else {
        write_item(r, item, l->has_clauses);
        l->has_kept = true;
    }
}

/* At the parenthesis before them. */
static void visit_definitions(struct rewriting *r, struct ls_lexer s)
{
    const size_t depth = s.depth;
    struct list l = {};

    do {
        ls_lexer_next(&s);
        struct item item = {.start = take_item(&s, depth)};

        read_definition(&item, item.start);
        visit(r, &l, &item, !ls_lexer_is_mark(&s, ','));
        l.comma = s.at;
    } while (ls_lexer_is_mark(&s, ','));
}

static void visit_clauses(struct rewriting *r, struct ls_lexer s)
{
    struct list l = {.has_clauses = true};

    (void)ls_lexer_skip(&s, "WAIT ?|NOWAIT");
    do {
        struct item item = {.start = take_item(&s, 0)};
        struct ls_lexer inner = item.start;

        (void)ls_lexer_skip(&inner, "ADD COLUMN|ADD");
        (void)ls_lexer_skip(&inner, "IF NOT EXISTS");
        const bool has_list = ls_lexer_is_mark(&inner, '(');
        if (!has_list) {
            read_clause(r, &item, item.start);
        }
        visit(r, &l, &item, false);
        if (has_list) {
            visit_definitions(r, inner);
        }
        l.comma = s.at;
    } while (ls_lexer_skip(&s, ","));
}

static void read_existing(struct rewriting *r, struct ls_lexer s)
{
    while (s.size > 0) {
        struct item index = {.kind = INDEX, .name = s};

        if (ls_lexer_skip(&s, "? (")) {
            index.columns = s;
            add_index(r, &index);
        }
        (void)ls_lexer_seek_outer(&s, ",");
        ls_lexer_next(&s);
    }
    r->existing = r->count;
}

char *ls_ignored_keys_rewrite(const struct ls_sql_text *text, const char *indexes, size_t *len)
{
    const struct ls_statement st = ls_statement_parse(text);
    struct rewriting r = {.edit = {.upto = text->at}};

    if (st.target != LS_ON_TABLE || st.object.name.size == 0) {
        return NULL;
    }
    read_existing(&r, ls_lexer_of(indexes));
    for (int pass = 0; pass < 2; pass++) {
        r.is_writing = pass == 1;
        if (st.verb == LS_VERB_ALTER) {
            visit_clauses(&r, st.body);
        } else if (st.verb == LS_VERB_CREATE && ls_lexer_is_mark(&st.body, '(')) {
            visit_definitions(&r, st.body);
        }
    }
    free(r.indexes);
    return ls_edit_finish(&r.edit, text->at + text->len, len);
}
