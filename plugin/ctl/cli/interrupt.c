/* Takes the signals, and runs the thread that breaks connections at their deadlines. */
#include "plugin/ctl/cli/interrupt.h"

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/os/terminal.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/thread.h"
#include "wsrep/service/service.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

constexpr int64_t GRACE_US = 1'000'000;
#define NEVER (INT64_MAX / 2000) /* can still be converted to nanoseconds */

static ls_mutex lock = LS_MUTEX_STATIC;
static ls_cond signalled, deadlines_changed;
static struct ls_ctl_guard *guards;
static int64_t next_check_us = NEVER;
static atomic_bool interrupted, exits_at_once;

bool ls_ctl_interrupted(void)
{
    return atomic_load(&interrupted);
}

void ls_ctl_interrupt_exits(bool exits)
{
    atomic_store(&exits_at_once, exits);
}

bool ls_ctl_sleep(int64_t us)
{
    int64_t deadline = ls_clock_us() + us;

    ls_mutex_lock(&lock);
    while (!ls_ctl_interrupted() && ls_cond_wait_until(&signalled, &lock, deadline)) {
    }
    ls_mutex_unlock(&lock);
    return !ls_ctl_interrupted();
}

/* A closed terminal sends SIGHUP twice, from the shell and from the kernel, and the end of a login
 * session may add SIGTERM. None of that is a user who insists. */
static void on_signal(void *ctx, enum ls_service_signal signal)
{
    static bool asked_to_end;
    int64_t deadline = ls_clock_us() + GRACE_US;
    bool hangup = signal == LS_SERVICE_RELOAD;

    if (hangup && ls_service_ignores_hangup()) {
        return;
    }
    if ((!hangup && asked_to_end) || atomic_load(&exits_at_once)) {
        ls_terminal_restore();
        fputc('\n', stderr);
        _Exit(LS_CTL_STOPPED);
    }
    asked_to_end = asked_to_end || !hangup;
    if (atomic_exchange(&interrupted, true)) {
        return;
    }
    ls_mutex_lock(&lock);
    for (struct ls_ctl_guard *g = guards; g != NULL; g = g->next) {
        g->deadline_us = deadline < g->deadline_us ? deadline : g->deadline_us;
    }
    ls_cond_broadcast(&signalled);
    ls_cond_signal(&deadlines_changed);
    ls_mutex_unlock(&lock);
}

static void *enforce_deadlines(void *arg)
{
    ls_mutex_lock(&lock);
    for (;;) {
        int64_t now = ls_clock_us();

        next_check_us = NEVER;
        for (struct ls_ctl_guard *g = guards; g != NULL; g = g->next) {
            if (g->outcome == LS_OK && g->deadline_us <= now) {
                g->outcome = ls_ctl_interrupted() ? LS_E_INTERRUPTED : LS_E_TIMEOUT;
                ls_listen_break(g->socket);
            } else if (g->outcome == LS_OK && g->deadline_us < next_check_us) {
                next_check_us = g->deadline_us;
            }
        }
        if (next_check_us == NEVER) {
            ls_cond_wait(&deadlines_changed, &lock);
        } else {
            ls_cond_wait_until(&deadlines_changed, &lock, next_check_us);
        }
    }
    return NULL;
}

enum ls_rc ls_ctl_interrupt_start(struct ls_error *err)
{
    ls_thread thread;
    enum ls_rc rc;

    ls_cond_init(&signalled);
    ls_cond_init(&deadlines_changed);
    rc = ls_service_signals_start(on_signal, NULL, err);
    if (rc == LS_OK && !ls_thread_start(&thread, "ls-deadlines", enforce_deadlines, NULL)) {
        rc = ls_error_set(err, LS_E_NOMEM,
                          "cannot create a thread: check the limits on processes and memory");
    }
    return rc;
}

void ls_ctl_guard_begin(struct ls_ctl_guard *g, const void *owner, int socket, int64_t timeout_us)
{
    g->owner = owner;
    g->socket = socket;
    g->deadline_us = timeout_us > 0 ? ls_clock_us() + timeout_us : NEVER;
    g->outcome = LS_OK;
    ls_mutex_lock(&lock);
    g->next = guards;
    guards = g;
    if (g->deadline_us < next_check_us) {
        next_check_us = g->deadline_us;
        ls_cond_signal(&deadlines_changed);
    }
    ls_mutex_unlock(&lock);
}

void ls_ctl_guard_expire(const void *owner)
{
    ls_mutex_lock(&lock);
    for (struct ls_ctl_guard *g = guards; g != NULL; g = g->next) {
        g->deadline_us = g->owner == owner ? 0 : g->deadline_us;
    }
    ls_cond_signal(&deadlines_changed);
    ls_mutex_unlock(&lock);
}

enum ls_rc ls_ctl_guard_end(struct ls_ctl_guard *g)
{
    struct ls_ctl_guard **link = &guards;

    ls_mutex_lock(&lock);
    while (*link != g) {
        link = &(*link)->next;
    }
    *link = g->next;
    ls_mutex_unlock(&lock);
    return g->outcome;
}
