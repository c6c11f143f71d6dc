/* Decides which writes outside InnoDB are refused because they would stay on one node, and words
 * the refusals (rule 65, the switch). Pure functions. */
#ifndef LS_SQL_LOCAL_WRITES_H
#define LS_SQL_LOCAL_WRITES_H

#define LS_LOCAL_WRITE_TEXT_SIZE 512 /* the server cuts an error there */

/* Whether a write to a table of this storage engine may give the nodes different rows. Only engines
 * that are known to be replicated, or to keep no rows on the node, do not. */
bool ls_local_write_engine_keeps_rows(const char *engine);

/* Whether a write to this permanent table of such an engine is refused. by_dml: the statement is an
 * INSERT, UPDATE or the like, and none that the server carries out in a table of its own. */
bool ls_local_write_is_refused(const char *db, const char *table, bool by_dml);

/* Whether two series of MariaDB may give this table of the server different columns or rows. */
bool ls_local_write_differs_by_series(const char *db, const char *table);

enum ls_local_write_kind {
    LS_LOCAL_WRITE_ROWS,
    LS_LOCAL_WRITE_EMPTYING, /* TRUNCATE, or a DROP that a refill would follow */
};

/* Writes the client's error, which names the table and a way that works. */
void ls_local_write_word(const char *db, const char *table, enum ls_local_write_kind kind,
                         char out[LS_LOCAL_WRITE_TEXT_SIZE]);

#define LS_LOCAL_WRITE_RSU                                                                         \
    "Access denied; you need the SUPER privilege for wsrep_OSU_method=RSU, which changes one "     \
    "node only. Run the statement with wsrep_OSU_method=TOI"

#endif
