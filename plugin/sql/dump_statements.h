/* Recognises the statements of a dump that a cluster must leave out. A pure function. */
#ifndef LS_SQL_DUMP_STATEMENTS_H
#define LS_SQL_DUMP_STATEMENTS_H

#include "plugin/sql/statement.h"

enum ls_dump_statement {
    LS_DUMP_OTHER,
    /* It would replace what the cluster or each node keeps for itself: a table of the mysql schema,
     * that whole schema, or a plugin of Lockstep. */
    LS_DUMP_REPLACES_OWN,
    LS_DUMP_LOCKS_TABLE, /* LOCK TABLES ... WRITE, of one other table */
};

/* Classifies a client's query, which may be any bytes. `db` is its default database, or "". Sets
 * *object unless the result is LS_DUMP_OTHER; a plugin's `db` and a schema's `table` are empty. */
enum ls_dump_statement ls_dump_statement_of(const char *db, const char *text, size_t len,
                                            struct ls_table_name *object);

#endif
