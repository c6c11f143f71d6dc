/* Finds the server's LEX, its parsed form of a connection's current statement. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_PARSED_H
#define LS_PROVIDER_MARIADB_HOOKS_PARSED_H

#include <stdbool.h>

/* Values of `command` that are the same in all releases. */
#define LS_SQLCOM_SELECT 0
#define LS_SQLCOM_CREATE_TABLE 1

/* The beginning of a LEX. */
struct ls_parsed {
    const void *functions;
    int command;
    void *const *table; /* its first TABLE_LIST, or NULL */
};

/* For the connection of this thread. NULL: the layout is unknown. */
struct ls_parsed *ls_parsed_find(void *connection);

/* Whether the server parses the client's next statement into it. That of a stored program or of a
 * prepared statement is executed again. */
bool ls_parsed_is_outermost(const struct ls_parsed *p, const void *connection);

#endif
