/* What an outsider may see of a node's variables: no name of a database, a table or an account.
 * Outsiders are the clients of the health endpoint without its token, and accounts without the
 * PROCESS privilege. A pure function. */
#ifndef LS_PROBLEMS_PUBLIC_H
#define LS_PROBLEMS_PUBLIC_H

#define LS_PUBLIC_HIDDEN "(hidden)"

/* Returns the value for free(); never NULL. name has its prefix, in either case. Numbers, flags and
 * the shape of JSON stay, so the rules find the same problems. Any text that is not known to be
 * free of such names becomes LS_PUBLIC_HIDDEN. */
char *ls_public_value(const char *name, const char *value);

#endif
