/* Applies the rule of plugin/sql/traceless.h to the statement of this thread's connection, with
 * the definitions of its tables and their triggers. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_TRACELESS_WRITE_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_TRACELESS_WRITE_H

/* Whether the statement is a traceless write, and each name in it and in the triggers that it may
 * fire is an InnoDB table or no table at all. It reads files. */
bool ls_session_write_is_traceless(void);

#endif
