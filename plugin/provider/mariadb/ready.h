/* A node that reaches no majority refuses new statements with error 1047 before its view turns
 * non-primary.
 *
 * The interface has only that view for it, which ends all commits under way with an unknown
 * outcome: too much for a network that is back in two seconds. So the server's wsrep_ready is
 * turned off by itself. What is under way waits on, and what is new is told that nothing was done.
 *
 * The server sets wsrep_ready, too: on when it is synced, off with a view that is not primary. It
 * is ours between the two only, so it is never turned on against the server. */
#ifndef LS_PROVIDER_READY_H
#define LS_PROVIDER_READY_H

#include "wsrep/os/thread.h"

#include <stdbool.h>

struct ls_ready {
    ls_mutex lock;
    bool ours;
    bool refusing; /* we have turned it off */
};

void ls_ready_init(struct ls_ready *r);
void ls_ready_destroy(struct ls_ready *r);
/* After the server was told that it is synced. */
void ls_ready_take(struct ls_ready *r);
/* Before the server is shown a view that is not primary. */
void ls_ready_give_back(struct ls_ready *r);
/* With each verdict of the engine. */
void ls_ready_follow(struct ls_ready *r, bool minority);

#endif
