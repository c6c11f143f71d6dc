/* See head.h. */
#include "plugin/sql/head.h"

struct keyword {
    const char *word;
    int value;
};

static const struct keyword verbs[] = {
    {"CREATE", LS_VERB_CREATE},   {"ALTER", LS_VERB_ALTER},
    {"DROP", LS_VERB_DROP},       {"RENAME", LS_VERB_RENAME},
    {"ANALYZE", LS_VERB_ANALYZE}, {"OPTIMIZE", LS_VERB_OPTIMIZE},
    {"REPAIR", LS_VERB_REPAIR},   {"TRUNCATE", LS_VERB_TRUNCATE},
    {"GRANT", LS_VERB_GRANT},     {"REVOKE", LS_VERB_REVOKE},
    {"INSTALL", LS_VERB_INSTALL}, {"UNINSTALL", LS_VERB_UNINSTALL},
    {"FLUSH", LS_VERB_FLUSH},     {"INSERT", LS_VERB_INSERT},
    {"REPLACE", LS_VERB_REPLACE}, {"UPDATE", LS_VERB_UPDATE},
    {"DELETE", LS_VERB_DELETE},   {"LOAD", LS_VERB_LOAD},
    {"SET", LS_VERB_SET},         {"", LS_VERB_OTHER},
};

static const struct keyword targets[] = {
    {"TABLE", LS_ON_TABLE},         {"INDEX", LS_ON_INDEX},
    {"TRIGGER", LS_ON_TRIGGER},     {"SEQUENCE", LS_ON_SEQUENCE},
    {"DATABASE", LS_ON_DATABASE},   {"FUNCTION", LS_ON_FUNCTION},
    {"PROCEDURE", LS_ON_PROCEDURE}, {"EVENT", LS_ON_EVENT},
    {"PACKAGE", LS_ON_PACKAGE},     {"VIEW", LS_ON_VIEW},
    {"USER", LS_ON_USER},           {"ROLE", LS_ON_ROLE},
    {"SERVER", LS_ON_SERVER},       {"TABLES", LS_ON_TABLE},
    {"SCHEMA", LS_ON_DATABASE},     {"", LS_ON_OTHER},
};

static const struct keyword *look_up(const struct ls_lexer *s, const struct keyword *list)
{
    while (list->word[0] != '\0' && !ls_lexer_is(s, list->word)) {
        list++;
    }
    return list;
}

/* Returns a copy that goes on to read names as well as keywords. */
static struct ls_lexer with_names(struct ls_lexer s)
{
    s.expects_keywords = false;
    return s;
}

static void read_settings(struct ls_lexer *s, struct ls_statement *st)
{
    while (ls_lexer_is(s, "SET STATEMENT")) {
        st->settings = *s;
        ls_lexer_seek_outer(s, "FOR");
        st->settings.end = s->at + s->size;
        ls_lexer_next(s);
    }
}

/* Moves from DEFINER to the user's name, which may be a keyword. */
static void read_definer(struct ls_lexer *s, struct ls_statement *st)
{
    st->mentions_definer = true;
    if (ls_lexer_is(s, "DEFINER =")) {
        ls_lexer_next(s);
        s->expects_keywords = false;
        ls_lexer_next(s);
        st->at_definer = *s;
        s->expects_keywords = true;
    }
}

/* Moves from the verb to the word for what it works on. */
static void seek_target(struct ls_lexer *s, struct ls_statement *st)
{
    while (ls_lexer_next(s) && look_up(s, targets)->value == LS_ON_OTHER) {
        st->or_replace = st->or_replace || ls_lexer_is(s, "OR REPLACE");
        st->temporary = st->temporary || ls_lexer_is(s, "TEMPORARY");
        st->ignores = st->ignores || ls_lexer_is(s, "IGNORE");
        if (ls_lexer_is(s, "DEFINER")) {
            read_definer(s, st);
        }
    }
}

static bool has_object_name(const struct ls_statement *st)
{
    if (st->verb == LS_VERB_ALTER && st->target == LS_ON_DATABASE) {
        return !ls_lexer_is(&st->body, "DEFAULT|CHARACTER|CHAR|CHARSET|COLLATE|COMMENT");
    }
    return st->target != LS_ON_USER && st->target != LS_ON_ROLE && st->target != LS_ON_SERVER;
}

static void read_name(struct ls_statement *st)
{
    st->conditional = ls_lexer_skip(&st->body, "IF EXISTS|IF NOT EXISTS");
    if (st->target == LS_ON_INDEX && ls_lexer_seek(&st->body, "ON")) {
        ls_lexer_next(&st->body);
    }
    st->at_name = st->body;
    if (has_object_name(st)) {
        st->object = ls_lexer_take_name(&st->body);
    }
}

static void read_target(const struct ls_lexer *s, struct ls_statement *st)
{
    const struct keyword *target = look_up(s, targets);

    if (target->value != LS_ON_OTHER) {
        st->target = (enum ls_target)target->value;
        st->target_word = target->word;
        st->body = st->at_target = with_names(*s);
        ls_lexer_skip(&st->body, "PACKAGE BODY|?");
        read_name(st);
    }
}

/* `s` is at the verb. */
static void read_operand(struct ls_lexer s, struct ls_statement *st)
{
    switch (st->verb) {
    case LS_VERB_CREATE:
    case LS_VERB_ALTER:
    case LS_VERB_DROP:
    case LS_VERB_RENAME:
        seek_target(&s, st);
        read_target(&s, st);
        break;
    case LS_VERB_ANALYZE:
    case LS_VERB_OPTIMIZE:
    case LS_VERB_REPAIR:
        ls_lexer_skip(&s, "? LOCAL|? NO_WRITE_TO_BINLOG|?");
        read_target(&s, st);
        break;
    case LS_VERB_TRUNCATE:
        st->target = LS_ON_TABLE;
        ls_lexer_skip(&st->body, "TABLE");
        read_name(st);
        break;
    case LS_VERB_INSERT:
    case LS_VERB_REPLACE:
        while (ls_lexer_skip(&st->body, "LOW_PRIORITY|HIGH_PRIORITY|DELAYED|IGNORE|INTO")) {
        }
        read_name(st);
        break;
    case LS_VERB_SET:
        st->target = ls_lexer_is(&s, "SET PASSWORD|SET DEFAULT ROLE") ? LS_ON_LOGIN : LS_ON_OTHER;
        break;
    default:
        break;
    }
}

struct ls_statement ls_statement_parse(const struct ls_sql_text *text)
{
    const struct ls_lexer none = {.at = text->at, .end = text->at};
    struct ls_statement st = {.target_word = "", .object = {none, none}};
    struct ls_lexer s = {.at = text->at,
                         .end = text->at + text->len,
                         .sql_mode = text->sql_mode,
                         .expects_keywords = true};

    st.settings = st.at_definer = st.at_target = st.at_name = none;
    ls_lexer_next(&s);
    read_settings(&s, &st);
    const struct keyword *verb = look_up(&s, verbs);
    st.verb = (enum ls_verb)verb->value;
    st.verb_word = verb->word;
    st.at_verb = with_names(s);
    st.body = ls_lexer_peek(&st.at_verb);
    read_operand(s, &st);
    return st;
}

struct ls_statement ls_statement_of(const char *text, size_t len)
{
    return ls_statement_parse(&(struct ls_sql_text){text, len, LS_MODE_NO_BACKSLASH_ESCAPES});
}

void ls_sql_pass_with_clause(struct ls_lexer *verb)
{
    struct ls_lexer s = *verb;

    if (!ls_lexer_is(&s, "WITH")) {
        return;
    }
    while (ls_lexer_next(&s) &&
           !(s.depth == verb->depth && ls_lexer_is(&s, "SELECT|VALUES|FOR|UPDATE|DELETE"))) {
    }
    if (ls_lexer_is(&s, "UPDATE|DELETE")) {
        *verb = s;
    }
}
