/* Puts another database in the place of one, in the names that a definition qualifies with it. In
 * `shop.id`, the first part can also be a table, an alias or a variable. */
#ifndef LS_SQL_DB_NAMES_H
#define LS_SQL_DB_NAMES_H

#include "plugin/sql/lexer.h"

/* Both names are in the character set of the text. */
struct ls_db_change {
    const char *from; /* without quotes */
    const char *to;   /* as SQL */
    bool ignores_case;
};

struct ls_db_changed {
    char *text;        /* for free(); NULL if no name has changed */
    const char *doubt; /* not NULL: why the text may still lead to that database */
};

/* The text is a CREATE statement, or the body of a table or trigger. */
struct ls_db_changed ls_db_names_change(const struct ls_sql_text *text,
                                        const struct ls_db_change *change);

#endif
