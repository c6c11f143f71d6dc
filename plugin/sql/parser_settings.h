/* The settings that the server's parser reads, and whether they can change the meaning of a text.
 * The text may be any bytes. */
#ifndef LS_SQL_PARSER_SETTINGS_H
#define LS_SQL_PARSER_SETTINGS_H

#include "plugin/sql/lexer.h"

enum ls_parser_variable {
    LS_PARSER_SQL_MODE,
    LS_PARSER_CLIENT_CHARSET,
    LS_PARSER_CONNECTION_COLLATION,
    LS_PARSER_OLD_MODE,
    LS_PARSER_COLLATIONS,
    LS_PARSER_TIMESTAMPS,
    LS_PARSER_PATH,
    LS_PARSER_VARIABLES,
};

/* Returns the variable's name, in lower case. */
const char *ls_parser_variable_name(enum ls_parser_variable v);

/* The bits of sql_mode; for old_mode, whether utf8 is utf8mb4; else a hash of the value. A variable
 * that the server lacks has 0. All zero: the values are not known. */
struct ls_parser_settings {
    bool is_known;
    uint64_t of[LS_PARSER_VARIABLES];
};

/* Takes a value as SHOW VARIABLES prints it. Returns false for an sql_mode with an unknown name. */
[[nodiscard]] bool ls_parser_settings_take(struct ls_parser_settings *s, enum ls_parser_variable v,
                                           const char *value, size_t len);

/* The settings in which a statement was prepared, and those in which it is executed. */
struct ls_parser_change {
    struct ls_parser_settings parsed, executed;
};

/* Whether the change of this variable may give the text another meaning. */
bool ls_parser_change_matters(const struct ls_parser_change *c, enum ls_parser_variable v,
                              const struct ls_sql_text *text);

/* Returns a bit for each variable that a statement of the text may set in one of these scopes
 * (assignments.h). With LS_SET_SESSION among them, the text is one statement. */
unsigned ls_parser_settings_set_by(const struct ls_sql_text *text, unsigned scopes);

/* Whether the server may replicate it as a TOI statement, DML aside. */
bool ls_parser_is_ddl(const struct ls_sql_text *text);

/* Identifies a prepared text, also after the server has put values in place of its parameters. */
struct ls_parser_key {
    uint64_t hash;
    size_t len;
    bool is_whole;
};

struct ls_parser_key ls_parser_key_of(const struct ls_sql_text *text);
bool ls_parser_key_fits(struct ls_parser_key key, const struct ls_sql_text *text);

#endif
