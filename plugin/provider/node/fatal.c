/* Leaves the cluster or aborts the process. grastate.dat is marked first, so that a crash in
 * between cannot hide the fault. */
#include "plugin/provider/node/fatal.h"

#include "plugin/provider/mariadb/innodb.h"
#include "plugin/provider/node/node.h"

#include "sst/state/exit_position.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/process.h"

#include <stdio.h>

#define LEAVE_BEFORE_ABORT_US 3000000
#define FINAL_BEFORE_END_US 10000000 /* the server may be stuck with the disk */
#define FLUSH_MARGIN_US 2000000
#define FLUSH_LIMIT_US 30000000 /* what it lacks then comes from the others' logs */

static void leave(struct ls_provider *p)
{
    struct ls_engine *e = ls_node_use_engine(p);

    ls_mutex_lock(&p->lock);
    p->link.state = ls_link_next(p->link.state, LS_LINK_ON_LEAVE);
    ls_cond_broadcast(&p->changed);
    ls_mutex_unlock(&p->lock);
    if (e != NULL) {
        ls_engine_leave(e);
        ls_engine_wake(e);
        ls_node_drop_engine(p);
    }
}

/* text: what people and the server's suites look for. */
static void leave_different(struct ls_provider *p, const char *text)
{
    ls_saved_state_mark_corrupt(p->data.saved,
                                NULL); /* before anything else can go wrong (trap 40) */
    ls_exit_position_forget();
    bool full = ls_engine_disk_is_short(p->server.data_dir);
    ls_error_log(
        "%s. The node %s", text,
        full ? "ends: its disk is full. Make room: started again it waits for that, and gets the "
               "data anew from another member."
             : "keeps running alone. Restart the server: it will get the data anew from another "
               "member.");
    ls_mutex_lock(&p->lock);
    p->link.ends_full = full;
    ls_mutex_unlock(&p->lock);
    leave(p);
}

void ls_fatal_diverge(struct ls_provider *p, const char *why)
{
    char text[512];

    if (!atomic_exchange(&p->state.inconsistent, true)) {
        snprintf(text, sizeof(text),
                 "Inconsistency detected: Inconsistent by consensus on %s:%lld: %s. Leaving "
                 "cluster",
                 LS_UUID_STR(&p->cluster.group), (long long)ls_monitor_position(&p->apply_order),
                 why);
        leave_different(p, text);
    }
}

void ls_fatal_outvoted(struct ls_provider *p, int64_t seqno, uint64_t vote)
{
    char text[256];

    if (!atomic_exchange(&p->state.inconsistent, true)) {
        snprintf(text, sizeof(text),
                 "Vote %llx%s on %s:%lld is inconsistent with group. Leaving cluster",
                 (unsigned long long)vote, vote == 0 ? " (success)" : "",
                 LS_UUID_STR(&p->cluster.group), (long long)seqno);
        if (!atomic_load(&p->state.storage_up)) {
            ls_saved_state_mark_corrupt(p->data.saved, NULL);
            ls_fatal_abort(p,
                           text); /* started again it takes a copy, and nobody has to be called */
        }
        leave_different(p, text);
    }
}

void ls_fatal_abort(struct ls_provider *p, const char *why)
{
    if (!p->data.intact) {
        ls_saved_state_mark_corrupt(p->data.saved, NULL);
    }
    /* People and the server's suites look for these words. */
    ls_logger_write(
        LS_LOGGER_FATAL,
        "Will never receive state. Need to abort. %s. The server ends now: look above for the "
        "cause, then start it again.",
        why);
    leave(p);
    int64_t deadline_us = ls_clock_us() + LEAVE_BEFORE_ABORT_US;
    ls_mutex_lock(&p->lock);
    while (!ls_link_has_left(p->link.state) &&
           ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    ls_mutex_unlock(&p->lock);
    ls_process_abort();
}

/* How long the storage engine may take to flush what it has. */
static int64_t flush_us(const struct ls_provider *p)
{
    int64_t us = FLUSH_MARGIN_US + ls_innodb_flush_timeout(&p->innodb) * INT64_C(1000000);

    return us < FLUSH_LIMIT_US ? us : FLUSH_LIMIT_US;
}

void ls_fatal_end_failed(struct ls_provider *p, const char *why)
{
    int64_t deadline_us = ls_clock_us() + FINAL_BEFORE_END_US;

    ls_mutex_lock(&p->lock);
    while (p->link.connected && ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    deadline_us = ls_clock_us() + flush_us(p);
    while (ls_cond_wait_until(&p->changed, &p->lock, deadline_us)) {
    }
    ls_mutex_unlock(&p->lock);
    ls_logger_write(
        LS_LOGGER_FATAL,
        "This process cannot be a member any more (%s, see above). The server ends now: systemd "
        "starts it again, under mariadbd-safe start it by hand; it gets what it missed from the "
        "others",
        why);
    ls_process_abort();
}
