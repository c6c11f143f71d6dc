/* The one way to poll for a condition:
 *
 *     struct ls_wait wait = ls_wait_begin(LIMIT_US, POLL_US);
 *
 *     while (!ls_ctl_is_synced(n) && ls_wait_for_node(&wait, n)) {
 *     }
 *
 * wait.end then says why the loop has ended, and the command chooses the message. */
#ifndef LS_CTL_CLUSTER_WAIT_H
#define LS_CTL_CLUSTER_WAIT_H

#include "plugin/ctl/cluster/node.h"
#include "wsrep/base/error.h"

#define LS_WAIT_FOREVER INT64_MAX

struct ls_wait {
    int64_t limit_us, poll_us, since_us;
    enum ls_rc
        end; /* LS_OK, LS_E_TIMEOUT, LS_E_INTERRUPTED, or LS_E_CLOSED: see the node's error */
};

struct ls_wait ls_wait_begin(int64_t limit_us, int64_t poll_us);
/* Sleeps until the next look. False, with w->end, if the time was up before that, or after Ctrl-C.
 */
bool ls_wait_again(struct ls_wait *w);
/* The same, and then reads the node's status again. */
bool ls_wait_for_node(struct ls_wait *w, struct ls_ctl_node *n);
/* Counts the limit from now on, if there has been progress. */
void ls_wait_renew_if(struct ls_wait *w, bool progress);

/* One sleep of a wait without a limit: LS_OK or LS_E_INTERRUPTED. */
enum ls_rc ls_wait_pause(int64_t us, struct ls_error *err);

#endif
