/* Releases the named locks of a statement that the server refuses with error 1213.
 *
 * The server reports the abort of an idle transaction to the next statement, without running it. If
 * that is the RELEASE_LOCK() of an application's clean-up, or a pool's reset, the connection
 * would keep the cluster's lock for good. The client still gets the error, since its transaction is
 * lost. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_REFUSED_RELEASE_H
#define LS_PROVIDER_MARIADB_HOOKS_REFUSED_RELEASE_H

/* Carries out the releases if this error refuses such a statement. Call it for the first error of a
 * statement, before the server takes it. */
void ls_refused_release_note_error(unsigned code);

#endif
