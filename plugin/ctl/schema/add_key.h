/* Statements that give a table a numbered primary key, with the same numbers on all nodes.
 *
 * InnoDB keeps the rows of a table without a key in the order in which that node inserted them, and
 * ALTER TABLE numbers them in that order. So the statement that numbers the rows also sorts them,
 * and no write can come in between. It sorts by a digest of their bytes, because a sort by the
 * columns takes texts for equal that differ in case, or beyond max_sort_length. Rows with one
 * digest are duplicates, whose order does not matter. The server ignores ORDER BY in a statement
 * that adds a primary key, so the numbers become the key afterwards. */
#ifndef LS_CTL_SCHEMA_ADD_KEY_H
#define LS_CTL_SCHEMA_ADD_KEY_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cluster/node.h"

#define LS_DOCTOR_DIGEST "lockstep_row_order"
/* Ends the clauses of the statement that numbers the rows. */
#define LS_DOCTOR_SORT ", ALGORITHM=COPY, ORDER BY " LS_DOCTOR_DIGEST

/* The clauses of each statement that is still to be run, as an array. id: the name of the new
 * column. NULL: *why, for free(), says why there are none; or it is NULL, and n has the error. */
json_t *ls_add_key_clauses(struct ls_ctl_node *n, const char *db, const char *table, const char *id,
                           char **why);
/* Prints those that are still to be run for DB.TABLE, or why there are none. */
enum ls_ctl_exit ls_doctor_print_key_sql(struct ls_ctl_node *n, const char *table);

#endif
