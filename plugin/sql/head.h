/* Parses the head of a statement: its settings, its verb, and the object that it works on. The text
 * may be any bytes. */
#ifndef LS_SQL_HEAD_H
#define LS_SQL_HEAD_H

#include "plugin/sql/lexer.h"

enum ls_verb {
    LS_VERB_OTHER,
    LS_VERB_CREATE,
    LS_VERB_ALTER,
    LS_VERB_DROP,
    LS_VERB_RENAME,
    LS_VERB_ANALYZE,
    LS_VERB_OPTIMIZE,
    LS_VERB_REPAIR,
    LS_VERB_TRUNCATE,
    LS_VERB_GRANT,
    LS_VERB_REVOKE,
    LS_VERB_INSTALL,
    LS_VERB_UNINSTALL,
    LS_VERB_FLUSH,
    LS_VERB_INSERT,
    LS_VERB_REPLACE,
    LS_VERB_UPDATE,
    LS_VERB_DELETE,
    LS_VERB_LOAD,
    LS_VERB_SET,
};

enum ls_target {
    LS_ON_OTHER,
    LS_ON_TABLE,
    LS_ON_INDEX,
    LS_ON_TRIGGER,
    LS_ON_SEQUENCE,
    LS_ON_DATABASE,
    LS_ON_FUNCTION,
    LS_ON_PROCEDURE,
    LS_ON_EVENT,
    LS_ON_PACKAGE,
    LS_ON_VIEW,
    LS_ON_USER,
    LS_ON_ROLE,
    LS_ON_SERVER,
    LS_ON_LOGIN, /* SET PASSWORD and SET DEFAULT ROLE */
};

/* The size of a cursor is 0 if the statement lacks that part. */
struct ls_statement {
    enum ls_verb verb;
    enum ls_target target;
    const char *verb_word, *target_word; /* static and in upper case, such as "SCHEMA"; or "" */
    bool or_replace, temporary, ignores;
    bool conditional;      /* IF EXISTS or IF NOT EXISTS */
    bool mentions_definer; /* also as SQL SECURITY DEFINER */

    /* From SET STATEMENT up to and with FOR. Of nested ones only the innermost has an effect, and
     * is here. */
    struct ls_lexer settings;
    struct ls_lexer at_verb;
    struct ls_lexer at_definer; /* at the account */
    struct ls_lexer at_target;  /* at target_word */
    struct ls_lexer at_name;    /* at the first of its names or accounts */
    /* The first schema object; for an index, its table. Of DML, only INSERT and REPLACE have one.
     */
    struct ls_sql_name object;
    struct ls_lexer body; /* behind all that was parsed */
};

struct ls_statement ls_statement_parse(const struct ls_sql_text *text);
/* The same where sql_mode is not known. The quotes in a head hold names, so no backslash escapes.
 */
struct ls_statement ls_statement_of(const char *text, size_t len);

/* Moves from a WITH to the UPDATE or DELETE that its tables serve, as MariaDB 12.3 allows. It stays
 * at any other statement. */
void ls_sql_pass_with_clause(struct ls_lexer *verb);

#endif
