/* Shows an applier without patches the errors of DDL that wsrep_ignore_apply_errors would hide.
 * Otherwise it would stay Synced without the statement. */
#ifndef LS_PROVIDER_DDL_IGNORED_ERRORS_H
#define LS_PROVIDER_DDL_IGNORED_ERRORS_H

/* Takes the bit for all DDL out of that variable. Returns whether it has done so. */
bool ls_ignored_errors_reveal(void);
/* Puts it back, before the statement's seqno passes. */
void ls_ignored_errors_restore(void);

#endif
