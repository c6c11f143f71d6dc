/* See new_columns.h. */
#include "plugin/sql/new_columns.h"

#include "plugin/sql/generated.h"
#include "plugin/sql/statement.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define BINARY_TYPES "BINARY|VARBINARY"
#define TEXT_TYPES "CHAR|VARCHAR|ENUM|SET"
#define INDEXES "KEY|INDEX|UNIQUE|CONSTRAINT"

static bool is_named(const struct ls_lexer *s, const char *name, size_t len)
{
    char own[LS_TABLE_NAME_SIZE];

    return ls_lexer_is_name(s) && *s->at != '\'' && ls_lexer_unquote(s, own, sizeof(own)) == len &&
           len < sizeof(own) && strncasecmp(own, name, len) == 0;
}

/* ---- the statement's own list ---- */

/* Gets the next column or index. The cursor is at the parenthesis or the comma before it. */
static bool next_element(struct ls_lexer *s, struct ls_lexer *out)
{
    if (s->depth != 1 || !ls_lexer_skip(s, "(|,") || ls_lexer_is(s, "SELECT|VALUES|WITH|(")) {
        return false;
    }
    const struct ls_lexer first = *s;

    while (s->size > 0 && !(s->depth <= 1 && ls_lexer_is(s, ",|)"))) {
        ls_lexer_next(s);
    }
    *out = ls_lexer_until(&first, s->size > 0 ? s->at : s->end);
    return true;
}

static bool test_string(const struct ls_lexer *s, bool is_binary, ls_column_literal_test *test)
{
    char *bytes = ls_alloc(s->size + 1);
    const size_t len = ls_lexer_unquote(s, bytes, s->size + 1);
    const bool holds = test(&(struct ls_column_literal){bytes, len, false, is_binary});

    free(bytes);
    return holds;
}

static bool test_hex(const char *digits, size_t count, bool is_binary, ls_column_literal_test *test)
{
    char *bytes = ls_alloc(count / 2 + 1);
    const bool holds = count % 2 == 0 && ls_text_from_hex(digits, bytes, count / 2) &&
                       test(&(struct ls_column_literal){bytes, count / 2, true, is_binary});

    free(bytes);
    return holds;
}

/* Hexadecimal digits stay such in a formula and in a BLOB's default, or give a number. */
static bool column_has_literal(struct ls_lexer s, ls_column_literal_test *test)
{
    bool in_values = false, follows_x = false;

    ls_lexer_next(&s); /* its name */
    const bool is_binary = ls_lexer_is(&s, BINARY_TYPES), has_members = ls_lexer_is(&s, "ENUM|SET");
    const bool stores_bytes = is_binary || ls_lexer_is(&s, TEXT_TYPES);

    for (; s.size > 0; follows_x = ls_lexer_is(&s, "X"), ls_lexer_next(&s)) {
        const bool decodes = in_values && stores_bytes && (s.depth == 1 || has_members);

        if (s.kind == LS_SQL_QUOTED && follows_x && !s.spaced) {
            if (decodes && !s.unclosed && test_hex(s.at + 1, s.size - 2, is_binary, test)) {
                return true;
            }
        } else if (s.kind == LS_SQL_QUOTED && *s.at != '`') {
            if (in_values && test_string(&s, is_binary, test)) {
                return true;
            }
        } else if (s.size > 2 && memcmp(s.at, "0x", 2) == 0) {
            if (decodes && test_hex(s.at + 2, s.size - 2, is_binary, test)) {
                return true;
            }
        } else if (s.depth == 1) {
            in_values = ls_lexer_is(&s, "ENUM|SET (|DEFAULT") ||
                        (in_values && !ls_lexer_is(&s, "COMMENT|CHECK|AS"));
        }
    }
    return false;
}

bool ls_new_columns_have_literal(const struct ls_statement *st, ls_column_literal_test *test)
{
    struct ls_lexer list = st->body, element;

    while (next_element(&list, &element)) {
        if (column_has_literal(element, test)) {
            return true;
        }
    }
    return false;
}

static bool has_index(const struct ls_statement *st, const struct ls_lexer *column)
{
    struct ls_lexer list = st->body, s;
    char name[LS_TABLE_NAME_SIZE];
    const size_t len = ls_lexer_unquote(column, name, sizeof(name));

    while (next_element(&list, &s)) {
        for (const bool is_index = ls_lexer_is(&s, INDEXES); is_index && ls_lexer_next(&s);) {
            if (s.depth == 2 && is_named(&s, name, len)) {
                return true;
            }
        }
    }
    return false;
}

uint32_t ls_new_columns_kept_formulas(const struct ls_statement *st,
                                      uint32_t (*traits_of)(const char *formula, size_t len))
{
    struct ls_lexer list = st->body, column;
    uint32_t traits = 0;
    bool is_kept = false;

    while (next_element(&list, &column)) {
        struct ls_lexer s = column;

        while (s.size > 0 && !(s.depth == 1 && ls_lexer_is(&s, "AS ("))) {
            ls_lexer_next(&s);
        }
        if (!ls_lexer_next(&s)) {
            continue;
        }
        const char *formula = s.at;
        while (s.depth > 1 && ls_lexer_next(&s)) {
        }
        traits |= traits_of(formula, (size_t)((s.size > 0 ? s.at : s.end) - formula));
        is_kept =
            is_kept || ls_lexer_seek(&s, "STORED|PERSISTENT|UNIQUE") || has_index(st, &column);
    }
    return is_kept ? traits : 0;
}

/* ---- the query ---- */

struct walk {
    struct ls_lexer s, before;
    uint64_t lists;      /* a bit for each depth that is between SELECT and FROM */
    uint64_t conditions; /* and for each that is in a WHERE, ON or HAVING */
};

static uint64_t bit_of(size_t depth)
{
    return depth < 64 ? UINT64_C(1) << depth : 0;
}

static bool is_in_list(const struct walk *w)
{
    return (w->lists & bit_of(w->s.depth)) != 0;
}

/* Whether it is in a subquery of an expression, which gives the new table no column. */
static bool is_in_expression(const struct walk *w)
{
    return ((w->lists | w->conditions) & (bit_of(w->s.depth) - 1)) != 0;
}

static void advance(struct walk *w)
{
    if (ls_lexer_is(&w->s, "WHERE|ON|HAVING")) {
        w->conditions |= bit_of(w->s.depth);
    } else if (ls_lexer_is(&w->s, "JOIN|STRAIGHT_JOIN|SELECT|,|)")) {
        w->conditions &= ~bit_of(w->s.depth);
    }
    if (ls_lexer_is(&w->s, "SELECT")) {
        w->lists |= bit_of(w->s.depth);
    } else if (ls_lexer_is(&w->s, "FROM|)")) {
        w->lists &= ~bit_of(w->s.depth);
    }
    w->before = w->s;
    ls_lexer_next(&w->s);
}

/* A literal without an alias gives its column its own spelling as a name. */
bool ls_new_columns_may_be_misread(struct ls_lexer s)
{
    for (struct walk w = {.s = s, .before = s}; w.s.size > 0; advance(&w)) {
        const struct ls_lexer bare = ls_lexer_bare(&w.s), next = ls_lexer_peek(&w.s);
        const bool is_item = is_in_list(&w) && (next.size == 0 || ls_lexer_is(&next, ",|FROM|)"));
        const bool is_quoted_name = w.s.kind == LS_SQL_QUOTED && *w.s.at != '\'';

        if ((is_quoted_name || is_item) && ls_generated_is_misread(&bare)) {
            return true;
        }
    }
    return false;
}

bool ls_new_columns_may_copy(struct ls_lexer s, const char *column, size_t len)
{
    for (struct walk w = {.s = s, .before = s}; w.s.size > 0; advance(&w)) {
        const struct ls_lexer next = ls_lexer_peek(&w.s);
        const bool is_star = ls_lexer_is_mark(&w.s, '*') && ls_lexer_is(&next, ",|FROM");

        const bool is_alias = !ls_lexer_is(&w.before, "SELECT|DISTINCT|ALL|,|.");

        if (is_in_list(&w) && !is_in_expression(&w) &&
            (is_star || (!is_alias && is_named(&w.s, column, len)))) {
            return true;
        }
    }
    return false;
}

bool ls_new_columns_have_source(struct ls_lexer s, ls_column_source_test *test, void *ctx)
{
    for (struct walk w = {.s = s, .before = s}; w.s.size > 0; advance(&w)) {
        if (!is_in_list(&w) && !is_in_expression(&w) && ls_lexer_is_name(&w.s) && *w.s.at != '\'' &&
            ls_lexer_is(&w.before, "FROM|JOIN|STRAIGHT_JOIN|,|(")) {
            struct ls_lexer after = w.s;
            const struct ls_sql_name name = ls_lexer_take_name(&after);
            const bool is_column = name.db.size > 0 && name.db.at != w.s.at; /* of three parts */

            if (!is_column && !ls_lexer_is(&w.s, "SELECT") && !ls_lexer_is(&after, ".|(") &&
                test(ctx, &name)) {
                return true;
            }
        }
    }
    return false;
}
