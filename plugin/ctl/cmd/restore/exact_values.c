/* See exact_values.h. A temporary table with only one column keeps its members and its default,
 * which a row then shows. */
#include "plugin/ctl/cmd/restore/exact_values.h"

#include "plugin/sql/lexer.h"

#include <stdio.h>
#include <string.h>

#define PROBE "`%s`.`_restoring_`"
#define NAME_SIZE 256

struct rewrite {
    struct ls_ctl_node *node;
    const struct ls_ctl_layout *table;
    const struct ls_table_column *column; /* whose definition is being read; or NULL */
    const struct ls_table_column *probed; /* that the temporary table has */
    const char *copied;                   /* `out` has the text up to here */
    struct ls_ctl_buf *out;
};

/* What the column holds once it is given `value`, in hexadecimal digits; for free(). */
static char *read_back(struct rewrite *r, const char *value)
{
    const char *db = r->table->db, *name = r->column->name;
    struct ls_ctl_node *n = r->node;

    if (r->probed != r->column && !ls_ctl_exec(n,
                                               "CREATE OR REPLACE TEMPORARY TABLE " PROBE
                                               " ENGINE=InnoDB SELECT `%s` FROM `%s`.`%s` LIMIT 0",
                                               db, name, db, r->table->name)) {
        return NULL;
    }
    r->probed = r->column;
    if (!ls_ctl_exec(n, "DELETE FROM " PROBE, db) ||
        !ls_ctl_exec(n, "INSERT INTO " PROBE " (`%s`) VALUES (%s)", db, name, value)) {
        return NULL;
    }
    char *found = ls_ctl_value(n, "SELECT HEX(`%s`) FROM " PROBE, name, db);
    if (found == NULL && n->error_number == 0) {
        snprintf(n->error, sizeof(n->error), "a value of the column %s cannot be read", name);
    }
    return found;
}

/* Puts the result of read_back() in place of the token. A column takes a hexadecimal literal as
 * bytes of its own character set. */
static bool replace(struct rewrite *r, const struct ls_lexer *s, const char *value)
{
    LS_AUTO char *exact = read_back(r, value);

    if (exact == NULL) {
        return false;
    }
    ls_ctl_buf_bytes(r->out, r->copied, (size_t)(s->at - r->copied));
    ls_ctl_buf_add(r->out, "X'%s'", exact);
    r->copied = s->at + s->size;
    return true;
}

/* Whether the token is a string with a ?, or with bytes that need not be UTF-8. */
static bool is_doubtful(const struct ls_table_column *c, const struct ls_lexer *s)
{
    const bool is_binary = c->charset[0] == '\0' || strcmp(c->charset, "binary") == 0;
    bool found = false;

    for (size_t i = 0; i < s->size && s->at[0] == '\''; i++) {
        found = found || s->at[i] == '?' || (is_binary && (unsigned char)s->at[i] > 0x7f);
    }
    return found;
}

/* Moves from the type to the end of its members. */
static bool replace_members(struct rewrite *r, struct ls_lexer *s)
{
    const bool is_set = ls_lexer_is(s, "SET");
    bool done = true;

    ls_lexer_next(s);
    for (unsigned place = 0; done && ls_lexer_is(s, "(|,"); place++) {
        LS_AUTO char *value =
            is_set ? ls_ctl_format("1 << %u", place) : ls_ctl_format("%u", place + 1);

        ls_lexer_next(s);
        done = !is_doubtful(r->column, s) || replace(r, s, value);
        ls_lexer_next(s);
    }
    return done;
}

/* s is the token after DEFAULT. An expression stays, as does any default of a TEXT or BLOB: the
 * server itself stores those as text. */
static bool replace_default(struct rewrite *r, const struct ls_lexer *s)
{
    const char *value = r->column->default_value;
    const bool is_constant = ls_lexer_of(value).size == strlen(value) &&
                             ls_is_among(r->column->type, "char varchar binary varbinary enum set");

    return !is_constant || !is_doubtful(r->column, s) || replace(r, s, "DEFAULT");
}

/* The column whose definition begins here; NULL for a key or a constraint. */
static const struct ls_table_column *column_at(const struct rewrite *r, const struct ls_lexer *s)
{
    char name[NAME_SIZE];

    if (s->size == 0 || s->at[0] != '`') {
        return NULL;
    }
    (void)ls_lexer_unquote(s, name, sizeof(name));
    return ls_column_named(&r->table->columns, name);
}

bool ls_exact_values_add(struct ls_ctl_node *n, const struct ls_ctl_layout *table, const char *body,
                         struct ls_ctl_buf *out)
{
    struct rewrite r = {.node = n, .table = table, .copied = body, .out = out};
    bool done = true;

    for (struct ls_lexer s = ls_lexer_of(body); done && s.depth > 0 && s.size > 0;
         ls_lexer_next(&s)) {
        const struct ls_lexer next = ls_lexer_peek(&s);

        if (s.depth > 1) {
            continue;
        }
        if (ls_lexer_is(&s, "(|,")) {
            r.column = column_at(&r, &next);
        } else if (r.column != NULL && ls_lexer_is(&s, "ENUM (|SET (")) {
            done = replace_members(&r, &s);
        } else if (r.column != NULL && ls_lexer_is(&s, "DEFAULT")) {
            done = replace_default(&r, &next);
        }
    }
    ls_ctl_buf_add(out, "%s", r.copied);
    return done;
}
