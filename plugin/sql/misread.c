/* See misread.h. */
#include "plugin/sql/misread.h"

#include "plugin/sql/functions.h"
#include "plugin/sql/head.h"

#include <string.h>

static bool sets_mode(struct ls_lexer s)
{
    for (; s.size > 0; ls_lexer_next(&s)) {
        const struct ls_lexer name = ls_lexer_bare(&s), next = ls_lexer_peek(&s);

        if (ls_lexer_is(&name, "sql_mode") && ls_lexer_is(&next, "=|:")) {
            return true;
        }
    }
    return false;
}

/* Up to the first such token, the text splits alike in all modes. */
bool ls_sql_changes_own_quoting(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);

    if (!sets_mode(st.settings)) {
        return false;
    }
    for (struct ls_lexer s = st.at_verb; s.size > 0; ls_lexer_next(&s)) {
        if (*s.at == '"' || (*s.at == '\'' && memchr(s.at, '\\', s.size) != NULL) ||
            (*s.at == '|' && s.at + 1 < s.end && s.at[1] == '|')) {
            return true;
        }
    }
    return false;
}

/* Whether the bytes are only openings and ends of executable comments. */
static bool are_marks(const char *at, const char *end)
{
    while (at < end) {
        const struct ls_sql_token t = ls_sql_token_at(at, end, LS_SQL_BACKSLASH_PLAIN);

        if (t.kind != LS_SQL_EXECUTABLE && t.kind != LS_SQL_MARK) {
            return false;
        }
        at += t.size;
    }
    return true;
}

bool ls_sql_joins_words(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);
    const char *word_end = NULL;

    if (st.verb != LS_VERB_CREATE ||
        !ls_lexer_is(&st.at_target, "TRIGGER|PROCEDURE|FUNCTION|EVENT")) {
        return false;
    }
    for (struct ls_lexer s = st.body; s.size > 0; ls_lexer_next(&s)) {
        if (s.kind == LS_SQL_WORD && word_end != NULL && are_marks(word_end, s.at)) {
            return true;
        }
        word_end = s.kind == LS_SQL_WORD ? s.at + s.size : NULL;
    }
    return false;
}

static bool begins_query(struct ls_lexer s)
{
    while (ls_lexer_skip(&s, "(")) {
    }
    return ls_lexer_is(&s, "SELECT|VALUES|WITH ? AS|WITH ? (|WITH RECURSIVE");
}

/* Moves past the list of columns and indexes. */
static bool definitions_have_options(struct ls_lexer *s)
{
    bool found = false;

    for (; s->size > 0 && s->depth > 0; ls_lexer_next(s)) {
        found = found || ls_lexer_is(s, "AUTO_INCREMENT|SERIAL|USING|KEY_BLOCK_SIZE|WITH PARSER|"
                                        "ON UPDATE CURRENT_TIMESTAMP|ON UPDATE NOW|COMPRESSED");
    }
    return found;
}

bool ls_sql_creates_from_query(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);
    struct ls_lexer any = st.body, outer = st.body;

    return st.verb == LS_VERB_CREATE && st.target == LS_ON_TABLE && !st.temporary &&
           (ls_lexer_seek(&any, "SELECT") || ls_lexer_seek_outer(&outer, "VALUES"));
}

bool ls_sql_gives_options(const struct ls_sql_text *text, bool defaults_to_innodb)
{
    struct ls_lexer s = ls_statement_parse(text).body;

    if (!begins_query(s) && definitions_have_options(&s)) {
        return true;
    }
    const bool is_innodb = ls_lexer_skip(&s, "ENGINE = InnoDB|ENGINE InnoDB") || defaults_to_innodb;
    (void)ls_lexer_skip(&s, "IGNORE|REPLACE");
    (void)ls_lexer_skip(&s, "AS");
    return !is_innodb || !begins_query(s);
}

bool ls_sql_swaps_tablespace(const struct ls_sql_text *text)
{
    struct ls_statement st = ls_statement_parse(text);

    (void)ls_lexer_skip(&st.body, "NOWAIT|WAIT ?");
    return st.verb == LS_VERB_ALTER && st.target == LS_ON_TABLE &&
           ls_lexer_is(&st.body, "DISCARD TABLESPACE|IMPORT TABLESPACE");
}

static const char *find_in_call(const struct ls_lexer *s, const struct ls_sql_context *given)
{
    const struct ls_sql_function f = ls_sql_call_at(s);
    const unsigned hazards =
        LS_FN_UNREPEATABLE | (given->seeds ? 0 : LS_FN_SEEDED) | (given->time ? 0 : LS_FN_TIME);

    if (ls_lexer_is_mark(s, '@') && given->user_variables && !ls_lexer_is(s, "@ @")) {
        return NULL;
    }
    if (strcmp(f.name, "LAST_INSERT_ID") == 0 &&
        (given->last_insert_id || !ls_lexer_is(s, "? ( )"))) {
        return NULL;
    }
    return (f.traits & hazards) != 0 ? f.name : NULL;
}

const char *ls_sql_find_unrepeatable(const struct ls_sql_text *text,
                                     const struct ls_sql_context *given)
{
    bool is_ordered = false;

    for (struct ls_lexer s = ls_statement_parse(text).body; s.size > 0; ls_lexer_next(&s)) {
        const struct ls_lexer name = ls_lexer_bare(&s), next = ls_lexer_peek(&s);
        const char *call = find_in_call(&s, given);

        if (call != NULL) {
            return call;
        }
        if (ls_lexer_is_parameter(&s)) {
            return "a parameter";
        }
        if (ls_lexer_is(&name, "NEW|OLD") && ls_lexer_is_mark(&next, '.')) {
            return "a trigger's row";
        }
        if (ls_lexer_is(&name, "information_schema|performance_schema") &&
            ls_lexer_is_mark(&next, '.')) {
            return "a table of one server";
        }
        if (ls_lexer_is(&s, "LIMIT") && !is_ordered) {
            return "LIMIT without ORDER BY";
        }
        is_ordered = ls_lexer_is(&s, "ORDER BY") || (is_ordered && !ls_lexer_is(&s, "LIMIT"));
    }
    return NULL;
}

bool ls_sql_inserts_values(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);
    struct ls_lexer s = st.at_verb;

    return st.verb == LS_VERB_INSERT && !ls_lexer_seek(&s, "IGNORE|SELECT|ON DUPLICATE");
}

bool ls_sql_updates_join(const struct ls_sql_text *text)
{
    struct ls_statement st = ls_statement_parse(text);

    return st.verb == LS_VERB_UPDATE && ls_lexer_seek(&st.body, ",|JOIN|STRAIGHT_JOIN|SET") &&
           !ls_lexer_is(&st.body, "SET");
}

bool ls_sql_identifies_current_user(const struct ls_sql_text *text)
{
    struct ls_statement st = ls_statement_parse(text);

    return st.verb == LS_VERB_ALTER && st.target == LS_ON_USER &&
           ls_lexer_seek(&st.at_target, "CURRENT_USER IDENTIFIED|CURRENT_USER ( ) IDENTIFIED");
}

bool ls_sql_removes_partition_rows(const struct ls_sql_text *text)
{
    struct ls_statement st = ls_statement_parse(text);

    (void)ls_lexer_skip(&st.body, "NOWAIT|WAIT + ?|WAIT ?");
    return st.verb == LS_VERB_ALTER && st.target == LS_ON_TABLE &&
           ls_lexer_is(&st.body,
                       "DROP PARTITION|TRUNCATE PARTITION|EXCHANGE PARTITION|CONVERT PARTITION") &&
           !ls_lexer_is(&st.body, "TRUNCATE PARTITION ALL");
}

/* A later AUTO would be a name, in a list of partitions or in a query. */
bool ls_sql_adds_partitions_itself(const struct ls_sql_text *text)
{
    struct ls_statement st = ls_statement_parse(text);

    return st.target == LS_ON_TABLE && ls_lexer_seek_outer(&st.body, "PARTITION BY SYSTEM_TIME") &&
           ls_lexer_seek_outer(&st.body, "AUTO|SELECT") && ls_lexer_is(&st.body, "AUTO");
}
