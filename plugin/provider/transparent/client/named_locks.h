/* Implements GET_LOCK() and its relatives for a session while cluster.transparent is on; see rule
 * 66 (named locks). */
#ifndef LS_PROVIDER_TRANSPARENT_CLIENT_NAMED_LOCKS_H
#define LS_PROVIDER_TRANSPARENT_CLIENT_NAMED_LOCKS_H

struct ls_provider;

/* Has the server's functions ask this provider from now on; NULL ends that. */
void ls_named_locks_serve(struct ls_provider *p);

#endif
