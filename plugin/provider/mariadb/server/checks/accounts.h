/* Finds out whether a refused statement has changed accounts first. The server works through a list
 * of accounts one by one, checks the session's privileges for each, and goes on after an error. A
 * statement on one account is refused before it changes anything, unless it replaces that account.
 * So is one on a routine, which counts as an account here. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CHECKS_ACCOUNTS_H
#define LS_PROVIDER_MARIADB_SERVER_CHECKS_ACCOUNTS_H

#include <stddef.h>

/* Around a TOI statement of this thread's client. The end returns `error`, or a refusal that the
 * server has raised after that one and not shown. */
void ls_accounts_begin_statement(const void *events, size_t size);
unsigned ls_accounts_end_statement(unsigned error);
/* After the end: it was refused, and its accounts are not known to be as before. */
bool ls_accounts_may_have_changed(void);

#endif
