/* Says in a few words what a write-set does, for the log, the status and the health endpoint. */
#ifndef LS_PROVIDER_MARIADB_FORMATS_SUMMARY_H
#define LS_PROVIDER_MARIADB_FORMATS_SUMMARY_H

#include "wsrep/base/hash.h"

#include <stddef.h>

struct ls_query;
struct ls_query_session;

constexpr size_t LS_SUMMARY_SIZE = 160;

/* "ALTER TABLE shop.orders", or the row changes with the largest first: "DELETE on shop.orders,
 * INSERT on shop.log". The result has only keywords and names of schema objects, never an account,
 * a literal or a row value. It is one line of valid UTF-8, and never empty. events: any bytes. */
void ls_summary_of(const void *events, size_t size, char out[LS_SUMMARY_SIZE]);

/* A summary in parts, under the rules of ls_summary_of(). Each may be empty. */
struct ls_subject {
    char statement[LS_SUMMARY_SIZE];                      /* "ALTER TABLE"; empty for row changes */
    char schema[LS_SUMMARY_SIZE], table[LS_SUMMARY_SIZE]; /* the first table, without quotes */
};
void ls_subject_of(const void *events, size_t size, struct ls_subject *out);
/* The statement of a TOI write-set, without its checksum. False: it has none. */
bool ls_summary_statement(const void *events, size_t size, struct ls_query *query,
                          struct ls_query_session *session);
/* Whether their statement is of a kind that statement.h can tell. */
bool ls_summary_is(const void *events, size_t size, bool (*matches)(const char *text, size_t len));

/* ---- the count of a table's rows ---- */

/* Counts the rows that a write-set changes in one table. */

/* Never too many: an event whose rows cannot be read counts as one. events: any bytes. */
uint64_t ls_row_count(struct ls_piece events, const char *db, const char *table);

#endif
