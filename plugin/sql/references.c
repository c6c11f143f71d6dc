/* Seeks the words FOREIGN KEY, which no expression can have outside of quotes. */
#include "plugin/sql/references.h"

/* Returns the number of names in the list; 0: it is none. */
static size_t take_columns(struct ls_lexer *s, struct ls_lexer out[LS_REFERENCE_COLUMNS_MAX])
{
    size_t count = 0;

    if (!ls_lexer_skip(s, "(")) {
        return 0;
    }
    do {
        if (count == LS_REFERENCE_COLUMNS_MAX || !ls_lexer_is_name(s)) {
            return 0;
        }
        out[count++] = *s;
        ls_lexer_next(s);
    } while (ls_lexer_skip(s, ","));
    return ls_lexer_skip(s, ")") ? count : 0;
}

static bool take_reference(struct ls_lexer *s, struct ls_reference *r)
{
    r->count = take_columns(s, r->child_columns);
    if (r->count == 0 || !ls_lexer_skip(s, "REFERENCES")) {
        return false;
    }
    r->parent = ls_lexer_take_name(s);
    if (r->parent.name.size == 0 || take_columns(s, r->parent_columns) != r->count) {
        return false;
    }
    r->cascades = false;
    while (ls_lexer_skip(s, "ON DELETE|ON UPDATE")) {
        if (ls_lexer_skip(s, "CASCADE|SET NULL")) {
            r->cascades = true;
        } else if (!ls_lexer_skip(s, "RESTRICT|NO ACTION")) {
            return false;
        }
    }
    return ls_lexer_is(s, ",|)");
}

bool ls_references_each(const char *definition, size_t len, ls_reference_fn *fn, void *ctx)
{
    struct ls_lexer s = ls_lexer_begin(&(struct ls_sql_text){definition, len, 0});
    struct ls_reference r;

    while (ls_lexer_seek(&s, "FOREIGN KEY") && ls_lexer_skip(&s, "FOREIGN KEY")) {
        if (!take_reference(&s, &r)) {
            return false;
        }
        fn(ctx, &r);
    }
    return s.depth == 0 && !s.unclosed;
}
