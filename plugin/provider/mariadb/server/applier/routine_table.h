/* Lets a node that was upgraded to MariaDB 12.3 apply DDL before mariadb-upgrade has run, as in its
 * first IST. That server uses no stored routine until mysql.proc has one more column, so the node
 * would fail a statement that the other nodes have executed. */
#ifndef LS_PROVIDER_MARIADB_SERVER_APPLIER_ROUTINE_TABLE_H
#define LS_PROVIDER_MARIADB_SERVER_APPLIER_ROUTINE_TABLE_H

/* Adds the column on this node if it is missing. Call it before an applier executes a statement. */
void ls_routine_table_complete(void);

#endif
