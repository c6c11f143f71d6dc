/* See traceless.h. */
#include "plugin/sql/traceless.h"

#include "plugin/sql/functions.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#define LOCALS_MAX 64

/* A function with only these traits changes nothing, and reads nothing that an attempt changes. */
#define SAFE_TRAITS                                                                                \
    (LS_FN_RANDOM | LS_FN_SEEDED | LS_FN_TIME | LS_FN_ZONE | LS_FN_SETTING | LS_FN_CONTEXT |       \
     LS_FN_IMPLEMENTATION | LS_FN_TIME_OF_DAY | LS_FN_KEYWORD | LS_FN_BARE | LS_FN_BARE_IN_ORACLE)

/* The safe calls among those with other traits, and those that functions.h knows only by a prefix,
 * which a stored function may have too. */
static const char safe_calls[] =
    "LAST_INSERT_ID ( )|CONNECTION_ID|CURRENT_ROLE|CURRENT_USER|SESSION_USER|SYSTEM_USER|USER|"
    "VERSION|JSON_ARRAY|JSON_ARRAY_APPEND|JSON_ARRAY_INSERT|JSON_ARRAYAGG|JSON_COMPACT|"
    "JSON_CONTAINS|JSON_CONTAINS_PATH|JSON_EXISTS|JSON_EXTRACT|JSON_INSERT|JSON_KEYS|JSON_LENGTH|"
    "JSON_MERGE|JSON_MERGE_PATCH|JSON_MERGE_PRESERVE|JSON_OBJECT|JSON_OBJECTAGG|JSON_QUERY|"
    "JSON_QUOTE|JSON_REMOVE|JSON_REPLACE|JSON_SEARCH|JSON_SET|JSON_TYPE|JSON_UNQUOTE|JSON_VALID|"
    "JSON_VALUE|POINT|ST_GEOMFROMTEXT|ST_GEOMFROMWKB|VEC_FROMTEXT";

/* The keywords and types that a parenthesis may follow. */
static const char safe_keywords[] =
    "VALUES|VALUE|IN|AND|OR|XOR|NOT|EXISTS|SELECT|DISTINCT|FROM|JOIN|ON|USING|WHERE|HAVING|BY|AS|"
    "UNION|EXCEPT|INTERSECT|ALL|ANY|SOME|ROW|BETWEEN|LIKE|RLIKE|REGEXP|DIV|CASE|WHEN|THEN|ELSE|"
    "DEFAULT|PARTITION|INDEX|KEY|OVER|MATCH|AGAINST|DATE|DAY|ROW_NUMBER|VARCHAR|VARBINARY|TINYINT|"
    "SMALLINT|MEDIUMINT|INT|BIGINT|NUMERIC|FLOAT|ENUM";

struct reader {
    struct ls_lexer s;
    const struct ls_name_judge *judge;
    struct ls_lexer locals[LOCALS_MAX]; /* the variables that a trigger has declared */
    size_t local_count;
};

static bool is_number(const struct ls_lexer *s)
{
    const bool is_hex = s->size > 2 && strncmp(s->at, "0x", 2) == 0;
    size_t i = is_hex ? 2 : 0;

    while (i < s->size && (is_hex ? isxdigit : isdigit)((unsigned char)s->at[i])) {
        i++;
    }
    return i == s->size || s->at[i] == '.';
}

static bool is_identifier(const struct ls_lexer *s)
{
    if (s->kind == LS_SQL_QUOTED) {
        return *s->at != '\'' && (*s->at != '"' || (s->sql_mode & LS_MODE_ANSI_QUOTES) != 0);
    }
    return s->kind == LS_SQL_WORD && !is_number(s);
}

static bool is_safe_call(const struct ls_lexer *s)
{
    return s->kind == LS_SQL_WORD &&
           (ls_lexer_is(s, safe_keywords) || ls_lexer_is(s, safe_calls) ||
            (ls_sql_is_built_in(s) && (ls_sql_call_at(s).traits & ~(unsigned)SAFE_TRAITS) == 0));
}

/* Each pass_ function moves past what it names, and returns whether that is safe. */

static bool pass_name(struct reader *r)
{
    const struct ls_lexer first = r->s;
    const struct ls_sql_name name = ls_lexer_take_name(&r->s);

    if (ls_lexer_is_mark(&r->s, '(')) {
        return name.db.size == 0 && is_safe_call(&first);
    }
    const bool is_sequence =
        name.db.size > 0 && (ls_sql_call_at(&name.name).traits & LS_FN_SEQUENCE) != 0;
    return !is_sequence && !ls_lexer_is(&first, "RETURNING|SQL % ROWCOUNT") &&
           r->judge->is_safe(r->judge->ctx, &name);
}

/* A user variable may be read. Every assignment in an expression has a colon. */
static bool pass_token(struct reader *r)
{
    if (is_identifier(&r->s)) {
        return pass_name(r);
    }
    const bool is_safe =
        !r->s.unclosed && (r->s.kind != LS_SQL_MARK || !ls_lexer_is(&r->s, ":|@ @"));
    ls_lexer_next(&r->s);
    return is_safe;
}

/* Stops at the end of the statement, or at the pattern outside any parenthesis and CASE. */
static bool pass_until(struct reader *r, const char *pattern)
{
    size_t cases = 0;

    while (r->s.size > 0 && !ls_lexer_is_mark(&r->s, ';')) {
        if (pattern != NULL && r->s.depth == 0) {
            if (cases == 0 && ls_lexer_is(&r->s, pattern)) {
                break;
            }
            cases += ls_lexer_is(&r->s, "CASE");
            cases -= cases > 0 && ls_lexer_is(&r->s, "END");
        }
        if (!pass_token(r)) {
            return false;
        }
    }
    return true;
}

/* The table of an INSERT looks like a call if its columns follow. */
static bool pass_write(struct reader *r)
{
    if (ls_lexer_skip(&r->s, "INSERT|REPLACE")) {
        while (ls_lexer_skip(&r->s, "LOW_PRIORITY|HIGH_PRIORITY|IGNORE|INTO")) {
        }
        const struct ls_sql_name table = ls_lexer_take_name(&r->s);
        return table.name.size > 0 && r->judge->is_safe(r->judge->ctx, &table) &&
               pass_until(r, NULL);
    }
    return ls_lexer_skip(&r->s, "UPDATE|DELETE") && pass_until(r, NULL);
}

static bool pass_declaration(struct reader *r)
{
    if (ls_lexer_is(&r->s, "? HANDLER|? CURSOR")) {
        return false;
    }
    do {
        if (r->local_count == LOCALS_MAX || !is_identifier(&r->s)) {
            return false;
        }
        r->locals[r->local_count++] = ls_lexer_bare(&r->s);
        ls_lexer_next(&r->s);
    } while (ls_lexer_skip(&r->s, ","));
    return pass_until(r, NULL);
}

/* What a trigger assigns to. Any other name may be a setting of the session. */
static bool pass_target(struct reader *r)
{
    const struct ls_lexer name = ls_lexer_bare(&r->s);

    for (size_t i = 0; is_identifier(&r->s) && i < r->local_count; i++) {
        if (name.size == r->locals[i].size &&
            strncasecmp(name.at, r->locals[i].at, name.size) == 0) {
            return ls_lexer_skip(&r->s, "?");
        }
    }
    return ls_lexer_skip(&r->s, "NEW . ?");
}

static bool pass_assignments(struct reader *r)
{
    do {
        if (!pass_target(r) || !ls_lexer_skip(&r->s, "=|: =") || !pass_until(r, ",")) {
            return false;
        }
    } while (ls_lexer_skip(&r->s, ","));
    return true;
}

static bool pass_select_into(struct reader *r)
{
    if (!pass_until(r, "INTO") || !ls_lexer_skip(&r->s, "INTO")) {
        return false;
    }
    do {
        if (!pass_target(r)) {
            return false;
        }
    } while (ls_lexer_skip(&r->s, ","));
    return pass_until(r, NULL);
}

static bool pass_trigger_step(struct reader *r)
{
    if (ls_lexer_skip(&r->s, ";|BEGIN|ELSE|END IF|END")) {
        return true;
    }
    if (ls_lexer_skip(&r->s, "IF|ELSEIF")) {
        return pass_until(r, "THEN") && ls_lexer_skip(&r->s, "THEN");
    }
    if (ls_lexer_skip(&r->s, "DECLARE")) {
        return pass_declaration(r);
    }
    if (ls_lexer_skip(&r->s, "SET")) {
        return pass_assignments(r);
    }
    if (ls_lexer_skip(&r->s, "SELECT")) {
        return pass_select_into(r);
    }
    return ls_lexer_skip(&r->s, "SIGNAL") ? pass_until(r, NULL) : pass_write(r);
}

/* Whether the server has read an executable comment depends on its version. */
static bool has_ended(const struct ls_lexer *s)
{
    return s->size == 0 && !s->unclosed && !s->passed_executable;
}

bool ls_write_is_traceless(const struct ls_sql_text *text, const struct ls_name_judge *judge)
{
    struct reader r = {.s = ls_lexer_begin(text), .judge = judge};

    if (!pass_write(&r)) {
        return false;
    }
    (void)ls_lexer_skip(&r.s, ";");
    return has_ended(&r.s);
}

bool ls_trigger_is_traceless(const struct ls_sql_text *text, const struct ls_name_judge *judge)
{
    struct reader r = {.s = ls_lexer_begin(text), .judge = judge};
    bool is_safe = ls_lexer_seek(&r.s, "FOR EACH ROW") && ls_lexer_skip(&r.s, "FOR EACH ROW");

    while (is_safe && r.s.size > 0) {
        is_safe = pass_trigger_step(&r);
    }
    return is_safe && has_ended(&r.s);
}
