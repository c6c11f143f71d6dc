/* Notices that the server has prepared a statement, while the session still has the settings in
 * which it was parsed (server/session/prepared.h). The server keeps only some of them. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_PREPARED_STATEMENT_H
#define LS_PROVIDER_MARIADB_HOOKS_PREPARED_STATEMENT_H

/* For hooks.c. */
bool ls_hook_prepared_statement(void);

/* Has fn called whenever a client's thread has prepared a statement. */
void ls_prepared_statement_report_to(void (*fn)(void));

#endif
