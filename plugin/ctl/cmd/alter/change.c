/* The few rules of ALTER TABLE that change.h needs, in MariaDB's default sql_mode. */
#include "plugin/ctl/cmd/alter/change.h"

#include "plugin/sql/lexer.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <stdlib.h>
#include <string.h>

#define PLAIN "Run it as a plain ALTER TABLE, which may pause commits on all nodes while it runs"

/* Returns why the text cannot be split into tokens, or NULL. *end: where it ends without final
 * semicolons. */
static const char *check_tokens(struct ls_lexer s, const char **end)
{
    size_t open = 0;

    for (*end = s.at; s.size > 0 && !s.passed_executable; ls_lexer_next(&s)) {
        if (s.unclosed) {
            return "a quote is not closed";
        }
        if (ls_lexer_is_mark(&s, ')') && s.depth == 0) {
            return "its parentheses do not match";
        }
        open = s.depth - ls_lexer_is_mark(&s, ')');
        *end = ls_lexer_is_mark(&s, ';') ? *end : s.at + s.size;
    }
    if (s.passed_executable || s.unclosed) {
        return "a comment is not closed, or is an executable one (/*! ... */). Remove the comment";
    }
    return open == 0 ? NULL : "its parentheses do not match";
}

static bool has(struct ls_lexer s, const char *pattern)
{
    return ls_lexer_seek(&s, pattern);
}

static bool has_outer(struct ls_lexer s, const char *pattern)
{
    return ls_lexer_seek_outer(&s, pattern);
}

static json_t *name_of(struct ls_lexer s)
{
    LS_AUTO char *name = ls_alloc(s.size + 1);

    (void)ls_sql_unquote(s.at, s.size, LS_SQL_BACKSLASH_PLAIN, name, s.size + 1);
    return ls_ctl_json_text(name);
}

/* Adds a column's name, which may be qualified, to the array. */
static void take_name(struct ls_lexer *s, json_t *names)
{
    const struct ls_sql_name n = ls_lexer_take_name(s);

    json_array_append_new(names, name_of(n.name.size > 0 ? n.name : n.db));
}

static bool drops_column(struct ls_lexer *s)
{
    return ls_lexer_skip(s, "DROP") &&
           !ls_lexer_is(s, "PRIMARY|INDEX|KEY|FOREIGN|CONSTRAINT|CHECK|PERIOD FOR|PERIOD IF");
}

static void note_column(struct ls_lexer s, struct ls_alter_change *c)
{
    bool changes = ls_lexer_skip(&s, "CHANGE");
    bool renames = !changes && ls_lexer_skip(&s, "RENAME COLUMN");

    if (!changes && !renames && !drops_column(&s)) {
        return;
    }
    json_t *names = json_array();
    ls_lexer_skip(&s, "COLUMN");
    ls_lexer_skip(&s, "IF EXISTS");
    take_name(&s, names);
    if (changes || (renames && ls_lexer_skip(&s, "TO"))) {
        take_name(&s, names);
    }
    json_array_append_new(c->columns, names);
}

static bool adds_foreign_key(struct ls_lexer s)
{
    return ls_lexer_is(&s, "ADD") && has_outer(s, "FOREIGN KEY");
}

static void note_parent(struct ls_lexer s, struct ls_alter_change *c)
{
    if (!ls_lexer_seek_outer(&s, "REFERENCES") || !ls_lexer_next(&s)) {
        return;
    }
    const struct ls_sql_name parent = ls_lexer_take_name(&s);
    json_t *names = json_array();

    if (parent.db.size > 0) {
        json_array_append_new(names, name_of(parent.db));
    }
    json_array_append_new(names, name_of(parent.name));
    json_array_append_new(c->parents, names);
}

/* Clauses that remove or move rows, reach other tables, or copy the table whatever ALGORITHM says.
 */
static const char *unsupported(struct ls_lexer s)
{
    struct ls_lexer rest = s;

    if (ls_lexer_skip(&rest, "ADD|DROP|TRUNCATE|COALESCE|REORGANIZE|EXCHANGE|CONVERT|ANALYZE|"
                             "CHECK|OPTIMIZE|REBUILD|REPAIR|DISCARD|IMPORT") &&
        ls_lexer_is(&rest, "PARTITION") && !ls_lexer_is(&rest, "PARTITION BY")) {
        return "it works on single partitions. " PLAIN;
    }
    if (ls_lexer_is(&s, "CONVERT TABLE|DISCARD|IMPORT")) {
        return "it moves a table or tablespace. " PLAIN;
    }
    if (ls_lexer_is(&s, "RENAME") && !ls_lexer_is(&s, "RENAME COLUMN|RENAME INDEX|RENAME KEY")) {
        return "it renames the table. Use RENAME TABLE, which is instant";
    }
    if (ls_lexer_is(&s, "ALGORITHM|LOCK")) {
        return "it has an ALGORITHM or LOCK clause. Leave that out: this command chooses the "
               "method";
    }
    if (ls_lexer_is(&s, "ORDER BY")) {
        return "InnoDB keeps rows in the order of the primary key. Leave ORDER BY out";
    }
    if (has(s, "REFERENCES") && !adds_foreign_key(s)) {
        return "a column has REFERENCES. Write ADD FOREIGN KEY as a clause of its own";
    }
    if (has(s, "SYSTEM VERSIONING")) {
        return "it changes system versioning. " PLAIN;
    }
    if (has(s, "DATA DIRECTORY") || has(s, "INDEX DIRECTORY")) {
        return "it names a directory. " PLAIN;
    }
    return NULL;
}

static void append(struct ls_ctl_buf *b, const char *separator, struct ls_lexer s)
{
    for (struct ls_lexer t = s; t.size > 0; ls_lexer_next(&t)) {
        const char *before = t.spaced ? " " : "";
        ls_ctl_buf_add(b, "%s", t.at != s.at ? before : b->size > 0 ? separator : "");
        ls_ctl_buf_bytes(b, t.at, t.size);
    }
}

static bool sets_counter(struct ls_lexer s)
{
    return ls_lexer_seek_outer(&s, "AUTO_INCREMENT") && ls_lexer_next(&s) &&
           strchr("=0123456789", *s.at) != NULL;
}

static void add_clause(struct ls_lexer s, struct ls_alter_change *c)
{
    append(&c->text, ", ", s);
    struct ls_lexer name = s;
    if (adds_foreign_key(s)) {
        note_parent(s, c);
    } else if (ls_lexer_skip(&name, "DROP CONSTRAINT") && !ls_lexer_is(&name, "IF EXISTS")) {
        struct ls_ctl_buf *const parts[] = {&c->for_copy, &c->rest};
        for (size_t i = 0; i < 2; i++) {
            ls_ctl_buf_add(parts[i], "%sDROP CONSTRAINT IF EXISTS", parts[i]->size > 0 ? ", " : "");
            append(parts[i], " ", name);
        }
    } else if (!ls_lexer_is(&s, "DROP FOREIGN KEY")) {
        bool drops_index = ls_lexer_is(&s, "DROP INDEX|DROP KEY");
        append(&c->for_copy, ", ", s);
        append(drops_index ? &c->index_drops : &c->rest, ", ", s);
    }
    c->sets_counter = c->sets_counter || sets_counter(s);
    note_column(s, c);
}

static enum ls_alter_reading read_clauses(struct ls_lexer all, struct ls_alter_change *c,
                                          const char **why)
{
    struct ls_lexer tail = all;

    c->partitions = ls_lexer_seek_outer(&tail, "PARTITION BY|REMOVE PARTITIONING");
    for (struct ls_lexer rest = ls_lexer_until(&all, tail.at); rest.size > 0;) {
        const struct ls_lexer start = rest;
        const bool has_comma = ls_lexer_seek_outer(&rest, ",");
        const struct ls_lexer clause = ls_lexer_until(&start, rest.at);

        if (clause.size == 0 || (has_comma && !ls_lexer_next(&rest))) {
            *why = "a clause is missing before or after a comma";
            return LS_ALTER_INVALID;
        }
        if ((*why = unsupported(clause)) != NULL) {
            return LS_ALTER_UNSUPPORTED;
        }
        add_clause(clause, c);
    }
    append(&c->text, " ", tail);
    append(&c->for_copy, " ", tail);
    *why = unsupported(tail);
    return *why == NULL ? LS_ALTER_READ : LS_ALTER_UNSUPPORTED;
}

static const char *check_whole(struct ls_lexer s)
{
    if (s.size == 0) {
        return "it is empty";
    }
    if (has(s, ";")) {
        return "it has more than one statement. Separate the clauses with commas";
    }
    if (ls_lexer_is(&s, "ALTER TABLE|ALTER ONLINE TABLE|ALTER IGNORE|WAIT|NOWAIT")) {
        return "give only the clauses that follow ALTER TABLE and the table's name";
    }
    return NULL;
}

enum ls_alter_reading ls_alter_change_read(const char *text, struct ls_alter_change *c,
                                           const char **why)
{
    LS_AUTO char *copy = ls_ctl_format("%s", text);
    struct ls_lexer all = ls_lexer_of(ls_text_trim(copy));
    const char *end = NULL;

    *c = (struct ls_alter_change){.columns = json_array(), .parents = json_array()};
    *why = check_tokens(all, &end);
    all = ls_lexer_until(&all, end);
    *why = *why != NULL ? *why : check_whole(all);
    return *why == NULL ? read_clauses(all, c, why) : LS_ALTER_INVALID;
}

const char *ls_alter_change_lock(const struct ls_alter_change *c)
{
    const struct ls_lexer first = ls_lexer_of(ls_ctl_buf_text(&c->text));

    return ls_lexer_is(&first, "PARTITION BY|REMOVE PARTITIONING") ? "LOCK=SHARED "
                                                                   : "LOCK=SHARED, ";
}

void ls_alter_change_free(struct ls_alter_change *c)
{
    ls_ctl_buf_free(&c->text);
    ls_ctl_buf_free(&c->index_drops);
    ls_ctl_buf_free(&c->rest);
    ls_ctl_buf_free(&c->for_copy);
    json_decref(c->columns);
    json_decref(c->parents);
    c->columns = c->parents = NULL;
}
