/* Finds the fields of a connection for which the server has no function. Only the connection's own
 * thread may use them. Each function that returns a field's address returns NULL if its place is
 * unknown. */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_CONNECTION_FIELDS_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_CONNECTION_FIELDS_H

#include "plugin/server/constants.h"

#include <stdint.h>

/* Searches for the places, with any connection as a sample. For layouts.c. */
void ls_connection_fields_find(const void *connection);
/* Whether that search has run, and missed a field. */
bool ls_connection_fields_are_unknown(void);

/* Finds the error that the server will give its client at the end of the whole query. */
int *ls_connection_pending_error(void *connection);
/* Finds the count of how often the server has repeated the present statement. */
unsigned long *ls_connection_retries(void *connection);
/* Finds wsrep_client_thread, without which the server makes no causal wait. */
bool *ls_connection_client_flag(void *connection);
/* Finds the value of LAST_INSERT_ID(). */
uint64_t *ls_connection_last_insert_id(void *connection);
/* Finds the value of ROW_COUNT(). */
int64_t *ls_connection_row_count(void *connection);

/* Finds the Reprepare_observer of the prepared statement that has opened only this handler's table.
 */
void *ls_connection_observer(void *connection, const void *handler);

/* What a statement that has succeeded reports: as ROW_COUNT(), and to its client. */
struct ls_row_counts {
    int64_t function;
    uint64_t affected;
};

/* Returns both counts, or zeros if the layout is unknown. */
struct ls_row_counts ls_connection_get_counts(void *connection);
/* Sets ROW_COUNT(), and the client's count if the statement has its OK. Does nothing if the layout
 * is unknown. */
void ls_connection_set_counts(void *connection, struct ls_row_counts counts);

/* Keeps the server from turning this connection's error back into the OK of a bulk statement's
 * earlier rows. Does nothing if it has no error, or the layout is unknown. */
void ls_connection_end_bulk(void *connection);

/* Returns the session's status counters, or NULL. com_status_vars has their offsets. */
const char *ls_connection_counters(void *connection);

/* Makes the open transaction forget that it has written through this storage engine. Does nothing
 * if the layout is unknown. */
void ls_connection_forget_writes(void *connection, const void *engine);

/* The result that a connection has for its client. */
struct ls_answer {
    uint32_t status;
    char text[LS_MYSQL_ERRMSG_SIZE];
};

/* Leaves the connection without a result, so that it can run a further statement. */
struct ls_answer ls_connection_take_answer(void *connection);
/* Replaces that statement's result by the one that was taken. */
void ls_connection_put_answer(void *connection, const struct ls_answer *answer);

#endif
