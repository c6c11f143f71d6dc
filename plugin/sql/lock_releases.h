/* Reads a statement that only releases named locks, such as SELECT RELEASE_LOCK('job') AS done. */
#ifndef LS_SQL_LOCK_RELEASES_H
#define LS_SQL_LOCK_RELEASES_H

#include "plugin/sql/lexer.h"

#define LS_LOCK_RELEASES_MAX 16
#define LS_LOCK_RELEASE_NAME_SIZE 256 /* more than the server allows */

struct ls_lock_release {
    enum {
        LS_RELEASE_NAMED,     /* its argument is a literal */
        LS_RELEASE_PARAMETER, /* it is a question mark */
        LS_RELEASE_COMPUTED,  /* only the server can tell the name */
        LS_RELEASE_ALL,       /* RELEASE_ALL_LOCKS() */
    } kind;
    char name[LS_LOCK_RELEASE_NAME_SIZE]; /* of LS_RELEASE_NAMED */
};

/* Reads the calls of the text's first statement into `out`, and returns their number. That
 * statement must be a SELECT, a DO, or a SET of user variables, and consist of such calls with at
 * most a conversion of their results. Returns 0 for any other statement. */
size_t ls_lock_releases_read(const struct ls_sql_text *text,
                             struct ls_lock_release out[LS_LOCK_RELEASES_MAX]);

#endif
