/* What the value of each of the server's functions depends on, besides its arguments. A caller
 * names the traits that it cannot handle. */
#ifndef LS_SQL_FUNCTIONS_H
#define LS_SQL_FUNCTIONS_H

#include "plugin/sql/lexer.h"

enum {
    LS_FN_RANDOM = 1 << 0,   /* each call has another value */
    LS_FN_SEEDED = 1 << 1,   /* the same, but rand_seed1 and rand_seed2 decide it */
    LS_FN_SESSION = 1 << 2,  /* the account, a variable, or what the session has done before */
    LS_FN_HOST = 1 << 3,     /* the files, the build or the state of one server */
    LS_FN_SEQUENCE = 1 << 4, /* each node has its own values of a sequence */
    LS_FN_TIME = 1 << 5,     /* the statement's time */
    LS_FN_ZONE = 1 << 6,     /* the session's time zone */
    LS_FN_SETTING = 1 << 7,  /* a setting for the locale, weeks or regular expressions */
    LS_FN_CONTEXT = 1 << 8, /* the default database, or a setting that chooses a cipher or a hash */
    LS_FN_IMPLEMENTATION = 1 << 9, /* a library of the system, or the query plan */
    LS_FN_TIME_OF_DAY = 1 << 10,   /* it returns a TIME, which becomes a date by the local one */
    LS_FN_UNKNOWN = 1 << 11, /* a stored or loadable function, a newer one, or no function at all */

    /* How it is written: */
    LS_FN_KEYWORD = 1 << 12, /* in quotes, its name is that of a stored function */
    LS_FN_BARE = 1 << 13,    /* it needs no parentheses */
    LS_FN_BARE_IN_ORACLE = 1 << 14,

    /* Nothing that travels with a statement gives another node the same value. */
    LS_FN_UNREPEATABLE = LS_FN_RANDOM | LS_FN_SESSION | LS_FN_HOST | LS_FN_SEQUENCE,
};

struct ls_sql_function {
    const char *name; /* static, for messages: "UUID", "a variable"; "" if it is pure or unknown */
    unsigned traits;
};

/* Returns the function, variable or sequence that an expression reads at this token. Any other
 * token has no traits. */
struct ls_sql_function ls_sql_call_at(const struct ls_lexer *s);

/* Whether this word is the whole name of a function that is listed as the server's own. */
bool ls_sql_is_built_in(const struct ls_lexer *name);
/* Whether this word names such a function, or one of a family such as JSON's. */
bool ls_sql_is_known_function(const struct ls_lexer *name);

#endif
