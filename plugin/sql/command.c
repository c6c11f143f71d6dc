/* See command.h. */
#include "plugin/sql/command.h"

#include "plugin/sql/charsets.h"
#include "plugin/sql/statement.h"

#include <string.h>
#include <strings.h>

static enum ls_command of_definition(const struct ls_statement *st)
{
    if (st->target == LS_ON_INDEX) {
        return LS_COMMAND_ALTER_TABLE;
    }
    if (st->target == LS_ON_TABLE) {
        return st->verb == LS_VERB_CREATE  ? LS_COMMAND_CREATE_TABLE
               : st->verb == LS_VERB_ALTER ? LS_COMMAND_ALTER_TABLE
                                           : LS_COMMAND_PLAIN;
    }
    return st->target == LS_ON_DATABASE ? LS_COMMAND_PLAIN : LS_COMMAND_OTHER;
}

enum ls_command ls_command_of(const struct ls_statement *st)
{
    switch (st->verb) {
    case LS_VERB_CREATE:
    case LS_VERB_ALTER:
    case LS_VERB_DROP:
        return of_definition(st);
    case LS_VERB_RENAME:
        return st->target == LS_ON_USER ? LS_COMMAND_RENAME_USER : LS_COMMAND_RENAME_TABLE;
    case LS_VERB_ANALYZE:
    case LS_VERB_OPTIMIZE:
    case LS_VERB_REPAIR:
        return LS_COMMAND_MAINTAIN;
    case LS_VERB_TRUNCATE:
        return LS_COMMAND_TRUNCATE;
    case LS_VERB_FLUSH:
        return LS_COMMAND_PLAIN;
    case LS_VERB_INSERT:
    case LS_VERB_REPLACE:
    case LS_VERB_UPDATE:
    case LS_VERB_DELETE:
    case LS_VERB_LOAD:
        return LS_COMMAND_ROWS;
    default:
        return LS_COMMAND_OTHER;
    }
}

bool ls_command_only_switches_keys(const struct ls_statement *st)
{
    struct ls_lexer s = st->body;

    if (st->verb != LS_VERB_ALTER || st->target != LS_ON_TABLE ||
        !ls_lexer_skip(&s, "DISABLE KEYS|ENABLE KEYS")) {
        return false;
    }
    (void)ls_lexer_skip(&s, ";");
    return s.size == 0;
}

bool ls_command_takes_settings(const struct ls_statement *st)
{
    const enum ls_command command = ls_command_of(st);

    return command == LS_COMMAND_CREATE_TABLE ||
           (command == LS_COMMAND_ALTER_TABLE && !ls_command_only_switches_keys(st)) ||
           (st->verb == LS_VERB_CREATE && st->target == LS_ON_SEQUENCE);
}

bool ls_command_recreates(const struct ls_statement *st)
{
    return st->verb == LS_VERB_OPTIMIZE || st->verb == LS_VERB_TRUNCATE;
}

/* Moves to the pattern, if it stands before the query. */
static bool seek_in_definition(struct ls_lexer *s, const char *pattern)
{
    while (s->size > 0 && !ls_lexer_is(s, "SELECT")) {
        if (ls_lexer_skip(s, pattern)) {
            return true;
        }
        ls_lexer_next(s);
    }
    return false;
}

bool ls_command_defines_fulltext(const struct ls_statement *st)
{
    struct ls_lexer s = st->body;

    return seek_in_definition(&s, "FULLTEXT");
}

/* The name of its index also names a foreign key. */
bool ls_command_may_name_foreign_key(const struct ls_statement *st)
{
    struct ls_lexer s = st->body;

    while (seek_in_definition(&s, "FOREIGN KEY")) {
        if (!ls_lexer_is(&s, "(")) {
            return true;
        }
    }
    s = st->body;
    return seek_in_definition(&s, "CONSTRAINT") && seek_in_definition(&s, "REFERENCES");
}

/* The last clause of a kind counts. */
static bool has_last(struct ls_lexer s, const char *clause, const char *values)
{
    bool has = false;

    while (ls_lexer_seek_outer(&s, clause)) {
        ls_lexer_next(&s);
        (void)ls_lexer_skip(&s, "=");
        has = ls_lexer_is(&s, values);
    }
    return has;
}

bool ls_command_may_copy_online(const struct ls_statement *st)
{
    return ls_command_of(st) == LS_COMMAND_ALTER_TABLE && !ls_command_only_switches_keys(st) &&
           !ls_lexer_is(&st->body,
                        "ADD PARTITION|DROP PARTITION|TRUNCATE PARTITION|COALESCE PARTITION|"
                        "REORGANIZE PARTITION|REBUILD PARTITION|EXCHANGE PARTITION|"
                        "CONVERT PARTITION|CONVERT TABLE") &&
           !has_last(st->body, "LOCK", "SHARED|EXCLUSIVE") &&
           !has_last(st->body, "ALGORITHM", "INPLACE|NOCOPY|INSTANT");
}

/* Also in a collation's name, an introducer or a string. */
static bool mentions_utf8_alias(const struct ls_lexer *from)
{
    const size_t len = strlen("utf8");

    for (const char *at = from->at; (size_t)(from->end - at) >= len; at++) {
        if (strncasecmp(at, "utf8", len) == 0 &&
            ((size_t)(from->end - at) < strlen("utf8mb") ||
             strncasecmp(at, "utf8mb", strlen("utf8mb")) != 0)) {
            return true;
        }
    }
    return false;
}

bool ls_command_changes_parsing(const struct ls_statement *st)
{
    const struct ls_sql_text text = {st->at_verb.at, (size_t)(st->at_verb.end - st->at_verb.at),
                                     st->at_verb.sql_mode};

    for (struct ls_lexer s = st->settings; s.size > 0; ls_lexer_next(&s)) {
        const struct ls_lexer name = ls_lexer_bare(&s);

        if (ls_lexer_is(&name, "sql_mode") ||
            (ls_lexer_is(&name, "old_mode|old") && mentions_utf8_alias(&st->at_verb)) ||
            (ls_lexer_is(&name, "character_set_collations") && ls_charsets_may_default(&text))) {
            return true;
        }
    }
    return false;
}

bool ls_command_names_own_account(const struct ls_sql_text *text)
{
    struct ls_lexer s = ls_lexer_begin(text);

    return ls_sql_is_on_accounts(text) && ls_lexer_seek(&s, "CURRENT_USER|CURRENT_ROLE");
}

bool ls_command_may_choose_plugin(const struct ls_statement *st)
{
    return st->verb == LS_VERB_GRANT || ls_lexer_is(&st->at_verb, "SET PASSWORD") ||
           (st->target == LS_ON_USER && (st->verb == LS_VERB_CREATE || st->verb == LS_VERB_ALTER));
}

/* The server allows no subquery in SET STATEMENT, and no expression as a password. */
bool ls_command_only_sets_passwords(const struct ls_statement *st)
{
    struct ls_lexer s = st->at_verb;

    do {
        if (!ls_lexer_skip(&s, "SET PASSWORD|, PASSWORD")) {
            return false;
        }
    } while (ls_lexer_seek_outer(&s, ","));
    return true;
}

bool ls_command_sets_own_password(const struct ls_statement *st)
{
    return ls_lexer_is(&st->at_verb, "SET PASSWORD =|SET PASSWORD :");
}
