/* Ctrl-C, SIGTERM and SIGHUP, and the deadlines of blocking calls.
 *
 * The first signal only sets a flag: a command checks it in its loops, cleans up and returns
 * LS_CTL_STOPPED. A query in flight gets one more second, then its connection is broken; queries
 * that begin later run as usual. A second Ctrl-C or SIGTERM exits at once. SIGHUP never does, and
 * under nohup it does nothing. */
#ifndef LS_CTL_CLI_INTERRUPT_H
#define LS_CTL_CLI_INTERRUPT_H

#include "wsrep/base/error.h"

#include <stdint.h>

bool ls_ctl_interrupted(void);
/* False, and at once, if interrupted. */
bool ls_ctl_sleep(int64_t us);

/* ---- for the frame ---- */

enum ls_rc ls_ctl_interrupt_start(struct ls_error *err);
/* While set, the first signal exits: for a prompt, before which nothing has been changed. */
void ls_ctl_interrupt_exits(bool exits);

/* Shuts the socket down at the deadline, which makes a blocking call on it return. */
struct ls_ctl_guard {
    const void *owner;
    int socket;
    int64_t deadline_us;
    enum ls_rc outcome;
    struct ls_ctl_guard *next;
};
/* A timeout of 0 is no limit. */
void ls_ctl_guard_begin(struct ls_ctl_guard *g, const void *owner, int socket, int64_t timeout_us);
/* Ends the call that this owner has in flight, if any, as if its deadline had come. Any thread. */
void ls_ctl_guard_expire(const void *owner);
/* LS_OK, or why the socket was shut down: LS_E_TIMEOUT or LS_E_INTERRUPTED. */
enum ls_rc ls_ctl_guard_end(struct ls_ctl_guard *g);

static inline enum ls_rc ls_check_interrupt(struct ls_error *err)
{
    return ls_ctl_interrupted() ? ls_error_set(err, LS_E_INTERRUPTED, "interrupted") : LS_OK;
}

#endif
