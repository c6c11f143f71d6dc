/* See simple_write.h. An expression is operands with operators between them. Two words in a row end
 * it, as in NEXT VALUE FOR. */
#include "plugin/sql/simple_write.h"

constexpr size_t DEPTH_MAX = 16;

static bool skip_mark(struct ls_lexer *s, char mark)
{
    const bool is = ls_lexer_is_mark(s, mark);

    if (is) {
        ls_lexer_next(s);
    }
    return is;
}

/* Each pass_ function moves past what it names, and returns whether that was there. */

/* A name with its qualifiers, a number or a string. Under sql_mode=ORACLE a qualifier can be a
 * sequence. */
static bool pass_word(struct ls_lexer *s)
{
    do {
        if (!ls_lexer_is_name(s) || s->unclosed ||
            (s->qualified && (s->sql_mode & LS_MODE_ORACLE) != 0)) {
            return false;
        }
        ls_lexer_next(s);
    } while (skip_mark(s, '.'));
    return true;
}

static bool is_string(const struct ls_lexer *s)
{
    return s->kind == LS_SQL_QUOTED && *s->at == '\'' && !s->unclosed;
}

/* Two pure functions are called for the time that they take, which a repetition would double. */
static bool is_simple_function(const struct ls_lexer *name)
{
    return name->kind == LS_SQL_WORD && ls_sql_is_built_in(name) &&
           !ls_lexer_is(name, "SLEEP|BENCHMARK") &&
           (ls_sql_call_at(name).traits & ~LS_SIMPLE_WRITE_TRAITS) == 0;
}

/* OR is missing, and IN has one value, because a condition with more would find several rows. */
static bool pass_operator(struct ls_lexer *s)
{
    if (s->kind == LS_SQL_WORD) {
        return ls_lexer_skip(s, "AND|IS NOT|IS|DIV|MOD") ||
               (ls_lexer_is(s, "IN ( ? )") && ls_lexer_next(s));
    }
    bool has_passed = false;

    while (skip_mark(s, '=') || skip_mark(s, '<') || skip_mark(s, '>') || skip_mark(s, '!')) {
        has_passed = true;
    }
    return has_passed || skip_mark(s, '+') || skip_mark(s, '-') || skip_mark(s, '*') ||
           skip_mark(s, '/') || skip_mark(s, '&') || skip_mark(s, '|');
}

/* Leaves the parenthesis of a call to the caller. A string may follow an introducer, as in x'00'.
 */
static bool pass_operand(struct ls_lexer *s, bool *calls)
{
    const struct ls_lexer first = *s;

    *calls = ls_lexer_is_mark(s, '(');
    if (*calls || skip_mark(s, '?')) {
        return true;
    }
    if ((s->depth > 0 && ls_lexer_is(s, "SELECT")) || !pass_word(s)) {
        return false;
    }
    *calls = ls_lexer_is_mark(s, '(');
    if (*calls) {
        return ls_lexer_peek(&first).at == s->at && is_simple_function(&first);
    }
    if (first.kind == LS_SQL_WORD && is_string(s)) {
        ls_lexer_next(s);
    }
    return true;
}

/* Expressions with commas between them, in which an assignment counts as a comparison. */
static bool pass_expressions(struct ls_lexer *s)
{
    size_t depth = 0;

    for (;;) {
        bool calls;

        (void)skip_mark(s, '-');
        if (!pass_operand(s, &calls) || (calls && ++depth > DEPTH_MAX)) {
            return false;
        }
        if (calls && ls_lexer_next(s) && !ls_lexer_is_mark(s, ')')) {
            continue;
        }
        while (depth > 0 && skip_mark(s, ')')) {
            depth--;
        }
        if (!skip_mark(s, ',') && !pass_operator(s)) {
            return depth == 0;
        }
    }
}

static bool pass_insert(struct ls_lexer *s)
{
    (void)ls_lexer_skip(s, "INTO");
    if (ls_lexer_is(s, "IGNORE|DELAYED|LOW_PRIORITY|HIGH_PRIORITY") || !pass_word(s) ||
        (ls_lexer_is_mark(s, '(') && !pass_expressions(s))) {
        return false;
    }
    return ls_lexer_skip(s, "VALUES|VALUE|SET") && pass_expressions(s);
}

static bool pass_condition(struct ls_lexer *s)
{
    return ls_lexer_skip(s, "WHERE") && pass_expressions(s);
}

static bool pass_update(struct ls_lexer *s)
{
    if (ls_lexer_is(s, "IGNORE|LOW_PRIORITY") || !pass_word(s)) {
        return false;
    }
    return ls_lexer_skip(s, "SET|AS ? SET|? SET") && pass_expressions(s) && pass_condition(s);
}

bool ls_write_is_simple(const struct ls_sql_text *text)
{
    struct ls_lexer s = ls_lexer_begin(text);
    const bool is = ls_lexer_skip(&s, "INSERT") ? pass_insert(&s)
                    : ls_lexer_skip(&s, "UPDATE")
                        ? pass_update(&s)
                        : ls_lexer_skip(&s, "DELETE FROM") && pass_word(&s) && pass_condition(&s);

    (void)skip_mark(&s, ';');
    return is && s.size == 0 && !s.unclosed && !s.passed_executable;
}
