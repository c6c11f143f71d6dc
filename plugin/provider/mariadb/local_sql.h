/* Asks this server a question in SQL, through its service for plugins. The query has a connection
 * and a thread of its own, with all privileges and without replication. */
#ifndef LS_PROVIDER_MARIADB_LOCAL_SQL_H
#define LS_PROVIDER_MARIADB_LOCAL_SQL_H

enum ls_local_answer {
    LS_LOCAL_NO, /* also if the table does not exist */
    LS_LOCAL_YES,
    LS_LOCAL_UNKNOWN,
};

/* Whether the SELECT, in UTF-8, returns a row. It waits for no lock, not even for one of the
 * caller's session, and is given half a second. */
enum ls_local_answer ls_local_sql_has_row(const char *query);

#endif
