/* See wait.h. */
#include "plugin/ctl/cluster/wait.h"

#include "plugin/ctl/cli/interrupt.h"
#include "wsrep/os/clock.h"

struct ls_wait ls_wait_begin(int64_t limit_us, int64_t poll_us)
{
    return (struct ls_wait){limit_us, poll_us, ls_clock_us(), LS_OK};
}

bool ls_wait_again(struct ls_wait *w)
{
    bool is_late = !ls_ctl_interrupted() && ls_clock_us() - w->since_us >= w->limit_us;

    w->end = is_late ? LS_E_TIMEOUT : ls_wait_pause(w->poll_us, NULL);
    return w->end == LS_OK;
}

bool ls_wait_for_node(struct ls_wait *w, struct ls_ctl_node *n)
{
    if (ls_wait_again(w) && !ls_ctl_refresh(n)) {
        w->end = LS_E_CLOSED;
    }
    return w->end == LS_OK;
}

void ls_wait_renew_if(struct ls_wait *w, bool progress)
{
    w->since_us = progress ? ls_clock_us() : w->since_us;
}

enum ls_rc ls_wait_pause(int64_t us, struct ls_error *err)
{
    return ls_ctl_sleep(us) ? LS_OK : ls_error_set(err, LS_E_INTERRUPTED, "interrupted");
}
