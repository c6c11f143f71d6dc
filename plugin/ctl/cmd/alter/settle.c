/* Watches the nodes end a change by themselves; see settle.h. */
#include "plugin/ctl/cmd/alter/settle.h"

#include "plugin/ctl/cli/output.h"
#include "wsrep/os/clock.h"

#define TEND_US 1000000
#define POLL_US 100000
#define REPORT_POLLS 30
#define PATIENCE_POLLS 300
#define RECONNECTS 6

static bool answers(struct ls_alter_worker *w)
{
    return ls_alter_worker_refresh(w) && ls_ctl_has_quorum(w->node);
}

/* A node that lags has not come to the change yet, and an inconsistent one shows no position. */
static bool has_ended_on(const struct ls_alter_local *l, const struct ls_alter_worker *w)
{
    return w->open.seqno != l->seqno &&
           ls_ctl_status_number(w->node, "wsrep_last_committed", -1) >= l->seqno;
}

void ls_alter_settle_tend(struct ls_alter_local *l)
{
    bool ended = false;

    if (!l->settles || ls_clock_us() < l->tended_us + TEND_US) {
        return;
    }
    LS_ALTER_EACH_WORKER(l, w)
    {
        if (!atomic_load(&w->running)) {
            bool answered = answers(w);
            ended = ended || (answered && has_ended_on(l, w));
            l->released = l->released || !answered ||
                          (w->open.seqno == l->seqno && w->open.members < (int64_t)l->count);
        }
    }
    LS_ALTER_EACH_WORKER(l, w)
    {
        if (!atomic_load(&w->running) && l->released && w->statement != NULL) {
            ls_alter_worker_release(w);
        } else if (atomic_load(&w->running) && ended) {
            ls_alter_worker_abandon(w);
        }
    }
    l->tended_us = ls_clock_us();
}

struct progress {
    size_t open;
    const struct ls_alter_worker *late; /* one of those on whose nodes it is */
    struct ls_alter_worker *ended;      /* one of those on whose nodes it has */
    bool rebuilt;                       /* the statement has succeeded on one of them */
};

static struct progress ask_nodes(struct ls_alter_local *l)
{
    struct progress p = {};

    LS_ALTER_EACH_WORKER(l, w)
    {
        if (!answers(w)) {
            continue;
        }
        if (has_ended_on(l, w)) {
            p.ended = w;
            p.rebuilt = p.rebuilt || w->succeeded;
        } else {
            p.open++;
            p.late = w;
        }
    }
    return p;
}

static void reconnect(struct ls_alter_local *l)
{
    LS_ALTER_EACH_WORKER(l, w)
    {
        if (w->node->mysql == NULL && ls_alter_worker_connect(w) && ls_ctl_has_quorum(w->node)) {
            return;
        }
    }
}

/* The change may stay open for as long as a statement runs. A node that has to make the change at
 * its end is waited for only for a while. */
bool ls_alter_settle_await(struct ls_alter_local *l)
{
    int silent = 0, late = 0;

    l->released = true;
    LS_ALTER_EACH_WORKER(l, w)
    {
        ls_alter_worker_release(w);
    }
    for (int polls = 1; silent < RECONNECTS; polls++) {
        struct progress p = ask_nodes(l);
        if (p.ended != NULL && (p.open == 0 || ++late > PATIENCE_POLLS) &&
            ls_alter_worker_inspect(p.ended)) {
            if (p.late != NULL) {
                ls_ctl_warn("%s has not finished the change yet; see lockstepctl status",
                            p.late->node->name);
            }
            l->open = false;
            l->changed = p.rebuilt || p.ended->definition != l->before;
            return true;
        }
        if (polls == REPORT_POLLS && p.ended == NULL) {
            ls_ctl_warn(
                "waiting for the statement or the session of a run. The cluster then ends the "
                "change; --cancel would end it now");
        }
        silent = p.ended == NULL && p.open == 0 ? silent + 1 : 0;
        if (!ls_alter_sleep(l->run, POLL_US + (int64_t)(silent > 1) * 5 * TEND_US)) {
            return false;
        }
        if (silent > 0) {
            reconnect(l);
        }
    }
    return ls_alter_stop(l->run, LS_ALTER_CUT_OFF, "no node with quorum can be asked");
}
