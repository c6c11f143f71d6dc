/* See ordered_writes.h. */
#include "plugin/sql/ordered_writes.h"

#include "plugin/sql/functions.h"
#include "plugin/sql/misread.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

/* The words that a parenthesis may follow although they are no function. */
static const char keywords[] =
    "ALL|AND|ANY|AS|BETWEEN|BY|CASE|DATE|DAY|DEFAULT|DISTINCT|DIV|ELSE|ESCAPE|EXCEPT|EXISTS|FLOAT|"
    "FOR|FROM|HAVING|IN|INDEX|INTERSECT|JOIN|KEY|LIKE|NCHAR|NOT|ON|OR|PARTITION|REGEXP|RETURNING|"
    "RLIKE|ROW|SELECT|SOME|THEN|TIMESTAMPADD|UNION|UPDATE|USING|VALUE|VALUES|VARCHAR|WHEN|WHERE|"
    "XOR";

bool ls_ordered_write_is_dml(const struct ls_statement *st)
{
    return st->verb == LS_VERB_INSERT || st->verb == LS_VERB_REPLACE ||
           st->verb == LS_VERB_UPDATE || st->verb == LS_VERB_DELETE;
}

static bool is_in_variable(char c)
{
    return isascii(c) && (isalnum(c) || c == '_' || c == '$' || c == '.');
}

bool ls_ordered_write_next_variable(struct ls_lexer *s, char name[LS_USER_VARIABLE_SIZE])
{
    if (!ls_lexer_seek(s, "@")) {
        return false;
    }
    const char *at = s->at + 1;
    const char quote = at < s->end && (*at == '`' || *at == '\'' || *at == '"') ? *at++ : '\0';
    const char *end = at;

    while (end < s->end &&
           (is_in_variable(*end) || (quote != '\0' && (*end == ' ' || *end == '-')))) {
        end++;
    }
    ls_lexer_next(s);
    const bool is_whole =
        quote != '\0' ? end + 1 == s->at + s->size : end == s->end || isascii(*end);
    const size_t len =
        is_whole && end - at < (ptrdiff_t)LS_USER_VARIABLE_SIZE ? (size_t)(end - at) : 0;

    snprintf(name, LS_USER_VARIABLE_SIZE, "%.*s", (int)len, at);
    return true;
}

static const char *find_in_calls(const struct ls_statement *st)
{
    for (struct ls_lexer s = st->body; s.size > 0; ls_lexer_next(&s)) {
        const struct ls_lexer next = ls_lexer_peek(&s);

        if (ls_lexer_is(&s, ": =")) {
            return "an assignment to a variable";
        }
        if (!ls_lexer_is_name(&s) || *s.at == '\'' || !ls_lexer_is_mark(&next, '(') ||
            ls_lexer_is(&s, keywords)) {
            continue;
        }
        const struct ls_sql_function f = ls_sql_call_at(&s);
        /* With a salt, ENCRYPT() gives a hash that other programs must compute alike. */
        if ((f.traits & LS_FN_IMPLEMENTATION) != 0 && strcmp(f.name, "ENCRYPT") != 0) {
            return f.name;
        }
        if (s.qualified || !ls_sql_is_known_function(&s)) {
            return "a function that is not known to be repeatable";
        }
    }
    return NULL;
}

const char *ls_ordered_write_find_unrepeatable(const struct ls_sql_text *text, bool shares_time)
{
    const struct ls_statement st = ls_statement_parse(text);
    const struct ls_sql_context given = {.user_variables = true, .time = shares_time};
    char name[LS_USER_VARIABLE_SIZE];

    if (!ls_ordered_write_is_dml(&st)) {
        return "a statement other than INSERT, REPLACE, UPDATE and DELETE";
    }
    const char *part = ls_sql_find_unrepeatable(text, &given);
    for (struct ls_lexer s = st.at_verb;
         part == NULL && ls_ordered_write_next_variable(&s, name);) {
        part = name[0] == '\0' ? "a variable with an unusual name" : NULL;
    }
    return part != NULL ? part : find_in_calls(&st);
}

bool ls_ordered_write_has_one_target(const struct ls_sql_text *text)
{
    struct ls_statement st = ls_statement_parse(text);

    if (st.verb != LS_VERB_DELETE) {
        return !ls_sql_updates_join(text);
    }
    while (ls_lexer_skip(&st.body, "LOW_PRIORITY|QUICK|IGNORE")) {
    }
    return ls_lexer_is(&st.body, "FROM") && !ls_lexer_seek_outer(&st.body, "USING");
}

/* `s` is behind the table of an INSERT. A query in parentheses may be any. */
static bool may_find_several_rows(struct ls_lexer s)
{
    if (!ls_lexer_seek_outer(&s, "SELECT|VALUES|VALUE|SET")) {
        return true;
    }
    struct ls_lexer unites = s;
    return ls_lexer_is(&s, "SELECT") &&
           (ls_lexer_seek_outer(&unites, "UNION|EXCEPT|INTERSECT") ||
            (ls_lexer_seek_outer(&s, "FROM") && !ls_lexer_is(&s, "FROM DUAL")));
}

bool ls_ordered_write_depends_on_order(const struct ls_sql_text *text, bool numbers_rows)
{
    const struct ls_statement st = ls_statement_parse(text);
    struct ls_lexer chooses = st.at_verb, sorts = st.body;

    if (st.verb == LS_VERB_DELETE || ls_lexer_seek_outer(&sorts, "ORDER BY")) {
        return false;
    }
    if (st.verb == LS_VERB_UPDATE) {
        return ls_lexer_is(&st.at_verb, "UPDATE IGNORE|UPDATE LOW_PRIORITY IGNORE");
    }
    return may_find_several_rows(st.body) && (numbers_rows || st.verb == LS_VERB_REPLACE ||
                                              ls_lexer_seek_outer(&chooses, "IGNORE|ON DUPLICATE"));
}

bool ls_ordered_write_uses_event_state(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);
    const bool adds_rows = st.verb == LS_VERB_INSERT || st.verb == LS_VERB_REPLACE;

    for (struct ls_lexer s = st.body; s.size > 0; ls_lexer_next(&s)) {
        struct ls_lexer name = ls_lexer_bare(&s);

        name.qualified = false;
        if (ls_lexer_is(&s, "SELECT|ON DUPLICATE") ||
            (!adds_rows && *s.at != '\'' &&
             ls_lexer_is(&name, "status|originator|last_executed"))) {
            return true;
        }
    }
    return false;
}

bool ls_ordered_write_reads_grantor(const struct ls_sql_text *text, const char *table)
{
    const struct ls_lexer of = ls_lexer_of(table);
    struct ls_lexer s = ls_statement_parse(text).body;

    if (!ls_lexer_is(&of, "tables_priv|columns_priv|procs_priv|proxies_priv")) {
        return false;
    }
    for (ls_lexer_seek(&s, "WHERE|ON|USING|ORDER BY"); s.size > 0; ls_lexer_next(&s)) {
        struct ls_lexer name = ls_lexer_bare(&s);

        name.qualified = false;
        if (*s.at != '\'' && ls_lexer_is(&name, "Grantor|Timestamp")) {
            return true;
        }
    }
    return false;
}

bool ls_ordered_write_tests_for_null(const struct ls_sql_text *text)
{
    struct ls_lexer s = ls_lexer_begin(text);

    return ls_lexer_seek(&s, "IS NULL|ISNULL");
}

bool ls_ordered_write_is_counting(const char *table)
{
    int end = 0;

    (void)sscanf(table, "seq_%*[0-9]_to_%*[0-9]%n_step_%*[0-9]%n", &end, &end);
    return end > 0 && table[end] == '\0';
}
