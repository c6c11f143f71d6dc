/* Waits for a mark that must be on disk before the node's next step, while the server lacks
 * descriptors or space:
 *
 *     while (ls_unrecorded_waits(write_mark(&err), "that something begins", &err)) {
 *     }
 *
 * Nothing that depends on the mark has happened yet, so the node is only stalled. */
#ifndef LS_PROVIDER_NODE_UNRECORDED_H
#define LS_PROVIDER_NODE_UNRECORDED_H

#include "wsrep/base/error.h"

struct ls_provider;

/* Returns false for LS_OK, and true after a pause if the write must be repeated. Any other error
 * than a shortage ends in ls_fatal_unrecorded(), and so does a shutdown meanwhile. */
bool ls_unrecorded_waits(enum ls_rc rc, const char *what, const struct ls_error *err);

/* Does that for a change of grastate.dat that has returned rc. */
void ls_unrecorded_await_state(struct ls_provider *p, enum ls_rc rc, const char *what,
                               struct ls_error *err);

/* Returns true after a pause if the server lacks descriptors, and is not shutting down. */
bool ls_unrecorded_waits_for_files(enum ls_rc rc, const char *what, const struct ls_error *err);

#endif
