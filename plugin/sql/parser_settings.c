/* See parser_settings.h. Up to the first token that depends on a setting, a text splits alike under
 * all values, so it can be read under either. */
#include "plugin/sql/parser_settings.h"

#include "plugin/sql/assignments.h"
#include "plugin/sql/charsets.h"
#include "plugin/sql/command.h"
#include "plugin/sql/functions.h"
#include "plugin/sql/head.h"

#include "wsrep/base/hash.h"

#include <ctype.h>
#include <string.h>

static const char *const names[LS_PARSER_VARIABLES] = {
    [LS_PARSER_SQL_MODE] = "sql_mode",
    [LS_PARSER_CLIENT_CHARSET] = "character_set_client",
    [LS_PARSER_CONNECTION_COLLATION] = "collation_connection",
    [LS_PARSER_OLD_MODE] = "old_mode",
    [LS_PARSER_COLLATIONS] = "character_set_collations",
    [LS_PARSER_TIMESTAMPS] = "explicit_defaults_for_timestamp",
    [LS_PARSER_PATH] = "path",
};

const char *ls_parser_variable_name(enum ls_parser_variable v)
{
    return names[v];
}

/* ---- what a token depends on ---- */

static bool is_double_quoted(const struct ls_lexer *s)
{
    return *s->at == '"';
}

static bool has_backslash(const struct ls_lexer *s)
{
    return memchr(s->at, '\\', s->size) != NULL;
}

static bool is_pipes(const struct ls_lexer *s)
{
    return *s->at == '|' && s->at + 1 < s->end && s->at[1] == '|';
}

static bool is_real(const struct ls_lexer *s)
{
    return ls_lexer_is(s, "REAL");
}

static bool is_timestamp(const struct ls_lexer *s)
{
    return ls_lexer_is(s, "TIMESTAMP");
}

static bool is_bracket(const struct ls_lexer *s)
{
    return *s->at == '[';
}

static bool is_empty_string(const struct ls_lexer *s)
{
    return s->kind == LS_SQL_QUOTED && s->size == 2;
}

static bool is_negation(const struct ls_lexer *s)
{
    return ls_lexer_is(s, "NOT") &&
           !ls_lexer_is(s, "NOT NULL|NOT EXISTS|NOT DETERMINISTIC|NOT FOUND|NOT IN|NOT LIKE|"
                           "NOT BETWEEN|NOT REGEXP|NOT RLIKE|NOT IGNORED|NOT PRESERVE");
}

static bool is_call(const struct ls_lexer *s)
{
    return s->kind == LS_SQL_WORD && ls_lexer_is(s, "? (") && ls_sql_is_built_in(s);
}

static bool is_spaced_call(const struct ls_lexer *s)
{
    return is_call(s) && ls_lexer_peek(s).spaced;
}

static bool is_temporal_literal(const struct ls_lexer *s)
{
    return *s->at == '{' ||
           (ls_lexer_is(s, "DATE|TIME|TIMESTAMP") && ls_lexer_peek(s).kind == LS_SQL_QUOTED);
}

/* That mode has a grammar of its own, with other programs, types, functions and reserved words. */
static bool is_of_oracle(const struct ls_lexer *s)
{
    const struct ls_lexer name = ls_lexer_bare(s);

    return is_call(s) || is_pipes(s) || ls_lexer_is(&name, "NEXTVAL|CURRVAL") ||
           ls_lexer_is(s, "PROCEDURE|FUNCTION|TRIGGER|EVENT|PACKAGE|DATE|BLOB|CLOB|NUMBER|RAW|"
                          "VARCHAR2|BODY|ELSIF|ELSEIF|GOTO|HISTORY|MINUS|OTHERS|PERIOD|RAISE|"
                          "ROWNUM|ROWTYPE|SYSDATE|SYSTEM|SYSTEM_TIME|VERSIONING|WITHOUT|( + )");
}

typedef bool token_test(const struct ls_lexer *s);

/* In the order of their bits, which query events have. NULL: the parser does not read it. */
static const struct {
    const char *name;
    token_test *concerns;
} modes[] = {
    {"REAL_AS_FLOAT", is_real},
    {"PIPES_AS_CONCAT", is_pipes},
    {"ANSI_QUOTES", is_double_quoted},
    {"IGNORE_SPACE", is_spaced_call},
    {"IGNORE_BAD_TABLE_OPTIONS", NULL},
    {"ONLY_FULL_GROUP_BY", NULL},
    {"NO_UNSIGNED_SUBTRACTION", NULL},
    {"NO_DIR_IN_CREATE", NULL},
    {"POSTGRESQL", NULL},
    {"ORACLE", is_of_oracle},
    {"MSSQL", is_bracket},
    {"DB2", NULL},
    {"MAXDB", is_timestamp},
    {"NO_KEY_OPTIONS", NULL},
    {"NO_TABLE_OPTIONS", NULL},
    {"NO_FIELD_OPTIONS", NULL},
    {"MYSQL323", NULL},
    {"MYSQL40", NULL},
    {"ANSI", NULL},
    {"NO_AUTO_VALUE_ON_ZERO", NULL},
    {"NO_BACKSLASH_ESCAPES", has_backslash},
    {"STRICT_TRANS_TABLES", NULL},
    {"STRICT_ALL_TABLES", NULL},
    {"NO_ZERO_IN_DATE", is_temporal_literal},
    {"NO_ZERO_DATE", is_temporal_literal},
    {"ALLOW_INVALID_DATES", is_temporal_literal},
    {"ERROR_FOR_DIVISION_BY_ZERO", NULL},
    {"TRADITIONAL", NULL},
    {"NO_AUTO_CREATE_USER", NULL},
    {"HIGH_NOT_PRECEDENCE", is_negation},
    {"NO_ENGINE_SUBSTITUTION", NULL},
    {"PAD_CHAR_TO_FULL_LENGTH", NULL},
    {"EMPTY_STRING_IS_NULL", is_empty_string},
    {"SIMULTANEOUS_ASSIGNMENT", NULL},
    {"TIME_ROUND_FRACTIONAL", is_temporal_literal},
};

static constexpr size_t MODE_COUNT = sizeof(modes) / sizeof(modes[0]);

/* A string without an introducer has the connection's collation. */
static bool is_of_charset(const struct ls_lexer *s)
{
    for (size_t i = 0; i < s->size; i++) {
        if (!isascii((unsigned char)s->at[i])) {
            return true;
        }
    }
    return s->kind == LS_SQL_QUOTED && *s->at != '`' && ls_lexer_is(s, "? COLLATE");
}

/* These store the path, and find the routines that they call by it. */
static bool may_call_routine(const struct ls_lexer *s)
{
    return ls_lexer_is(s, "VIEW|TRIGGER|PROCEDURE|FUNCTION|PACKAGE|EVENT");
}

static bool has_token(const struct ls_sql_text *text, token_test *test)
{
    struct ls_lexer s = ls_lexer_begin(text);

    while (s.size > 0 && !test(&s)) {
        ls_lexer_next(&s);
    }
    return s.size > 0;
}

/* ---- values ---- */

static bool read_mode(const char *at, const char *end, uint64_t *mode)
{
    for (*mode = 0; at < end; at++) {
        const char *comma = memchr(at, ',', (size_t)(end - at));
        const size_t len = (size_t)((comma != NULL ? comma : end) - at);
        size_t bit = 0;

        while (bit < MODE_COUNT &&
               (strlen(modes[bit].name) != len || memcmp(modes[bit].name, at, len) != 0)) {
            bit++;
        }
        if (bit == MODE_COUNT) {
            return false;
        }
        *mode |= UINT64_C(1) << bit;
        at += len - (comma == NULL);
    }
    return true;
}

bool ls_parser_settings_take(struct ls_parser_settings *s, enum ls_parser_variable v,
                             const char *value, size_t len)
{
    static const char alias[] = "UTF8_IS_UTF8MB3";

    if (v == LS_PARSER_SQL_MODE) {
        return read_mode(value, value + len, &s->of[v]);
    }
    s->of[v] = v == LS_PARSER_OLD_MODE ? memmem(value, len, alias, strlen(alias)) == NULL
                                       : ls_hash64_seeded(value, len, 0);
    return true;
}

static bool depends_on_modes(const struct ls_sql_text *text, uint64_t bits)
{
    for (size_t i = 0; i < MODE_COUNT; i++) {
        if ((bits >> i & 1) != 0 && modes[i].concerns != NULL &&
            has_token(text, modes[i].concerns)) {
            return true;
        }
    }
    return false;
}

bool ls_parser_change_matters(const struct ls_parser_change *c, enum ls_parser_variable v,
                              const struct ls_sql_text *text)
{
    const struct ls_parser_settings *a = &c->parsed, *b = &c->executed;
    const uint64_t changed = a->is_known && b->is_known ? a->of[v] ^ b->of[v] : UINT64_MAX;

    if (changed == 0) {
        return false;
    }
    switch (v) {
    case LS_PARSER_SQL_MODE:
        return depends_on_modes(text, changed);
    case LS_PARSER_OLD_MODE:
        return ls_charsets_name_utf8(text);
    case LS_PARSER_COLLATIONS:
        return ls_charsets_may_default(text);
    case LS_PARSER_TIMESTAMPS:
        return has_token(text, is_timestamp);
    case LS_PARSER_PATH:
        return has_token(text, may_call_routine);
    default:
        return has_token(text, is_of_charset);
    }
}

/* ---- statements ---- */

struct search {
    unsigned scopes, found;
};

static void note_assignment(void *ctx, const struct ls_lexer *name, enum ls_assignment_scope scope)
{
    struct search *s = ctx;

    if ((scope & s->scopes) == 0) {
        return;
    }
    if (ls_lexer_is(name, "NAMES|CHARACTER|CHARSET|CHAR|character_set_connection")) {
        s->found |= 1U << LS_PARSER_CLIENT_CHARSET | 1U << LS_PARSER_CONNECTION_COLLATION;
    }
    s->found |= (unsigned)ls_lexer_is(name, "old") << LS_PARSER_OLD_MODE;
    for (unsigned i = 0; i < LS_PARSER_VARIABLES; i++) {
        s->found |= (unsigned)ls_lexer_is(name, names[i]) << i;
    }
}

unsigned ls_parser_settings_set_by(const struct ls_sql_text *text, unsigned scopes)
{
    struct search s = {.scopes = scopes};

    ls_assignments_each(text, (scopes & LS_SET_SESSION) != 0, note_assignment, &s);
    return s.found;
}

bool ls_parser_is_ddl(const struct ls_sql_text *text)
{
    struct ls_statement st = ls_statement_parse(text);

    if (st.verb == LS_VERB_SET) {
        return st.target == LS_ON_LOGIN || ls_lexer_seek_outer(&st.body, ", PASSWORD");
    }
    return st.verb != LS_VERB_OTHER && ls_command_of(&st) != LS_COMMAND_ROWS;
}

struct ls_parser_key ls_parser_key_of(const struct ls_sql_text *text)
{
    struct ls_lexer s = ls_lexer_begin(text);

    while (s.size > 0 && !ls_lexer_is_parameter(&s)) {
        ls_lexer_next(&s);
    }
    const size_t len = s.size > 0 ? (size_t)(s.at - text->at) : text->len;
    return (struct ls_parser_key){ls_hash64(text->at, len), len, s.size == 0};
}

bool ls_parser_key_fits(struct ls_parser_key key, const struct ls_sql_text *text)
{
    return (key.is_whole ? key.len == text->len : key.len <= text->len) &&
           ls_hash64(text->at, key.len) == key.hash;
}
