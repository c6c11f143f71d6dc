/* Notes the database's position, and then the end of InnoDB's redo log. The position is on disk
 * once InnoDB has flushed that far. */
#include "plugin/provider/recovery/stored.h"

#include "plugin/provider/node/node.h"
#include "plugin/provider/recovery/binlog.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <string.h>

#define BUSY_US 200000
#define IDLE_US 1000000
#define NOTES_MAX 16

struct note {
    struct ls_stored at;
    uint64_t lsn;
};

struct notes {
    struct note waiting[NOTES_MAX]; /* oldest first */
    size_t count;
    int64_t committing;     /* had left the commit order at the last sample */
    struct ls_stored seen;  /* at the last sample */
    struct ls_stored known; /* to be on disk */
};

/* With group commit a seqno leaves the commit order before its commit is in the redo log. It is
 * there when it has left the apply order too (provider invariant 3). */
static void read_position(struct ls_provider *p, struct notes *n)
{
    int64_t committing = atomic_load(&p->stored.committing);

    n->seen.applied = ls_monitor_position(&p->apply_order);
    if (committing <= n->seen.applied) {
        n->seen.recorded = committing;
    } else if (n->committing <= n->seen.applied) {
        n->seen.recorded = n->committing;
    }
    n->committing = committing;
}

/* Returns whether the database has changed since what is known. */
static bool sample(struct ls_provider *p, struct notes *n)
{
    struct ls_redo redo;

    read_position(p, n);
    bool changed = n->seen.applied != n->known.applied;
    if (changed) {
        if (!ls_innodb_read_redo(&p->innodb, &redo)) {
            return false;
        }
        n->count -= n->count == NOTES_MAX;
        n->waiting[n->count++] = (struct note){n->seen, redo.current};
        while (n->count > 0 && n->waiting[0].lsn <= redo.flushed) {
            n->known = n->waiting[0].at;
            memmove(n->waiting, n->waiting + 1, --n->count * sizeof(n->waiting[0]));
        }
    }
    struct ls_engine *e = n->seen.applied >= 0 ? ls_node_use_engine(p) : NULL;
    if (e != NULL) {
        ls_engine_stored(e, &n->known);
        ls_node_drop_engine(p);
    }
    return changed;
}

static void *run(void *arg)
{
    const struct ls_stored none = {LS_SEQNO_UNDEFINED, LS_SEQNO_UNDEFINED};
    struct ls_provider *p = arg;
    struct notes n = {.seen = none, .known = none};
    bool busy = false;

    ls_mutex_lock(&p->lock);
    while (p->stored.watching) {
        int64_t due_us = ls_clock_us() + (busy ? BUSY_US : IDLE_US);
        if (!ls_cond_wait_until(&p->stored.stop, &p->lock, due_us)) {
            ls_mutex_unlock(&p->lock);
            if (ls_monitor_position(&p->apply_order) < n.seen.applied) { /* another database */
                n = (struct notes){.seen = none, .known = none};
            }
            busy = atomic_load(&p->state.storage_up) && sample(p, &n);
            if (atomic_load(&p->state.storage_up)) {
                ls_saved_state_sync(p->data.saved);
                ls_node_binlog_watch(p);
            }
            ls_mutex_lock(&p->lock);
        }
    }
    ls_mutex_unlock(&p->lock);
    return NULL;
}

void ls_stored_start(struct ls_provider *p)
{
    ls_cond_init(&p->stored.stop);
    p->stored.watching = true;
    if (!ls_thread_start(&p->stored.thread, "ls-stored", run, p)) {
        p->stored.watching = false;
        ls_warn("Cannot start a thread: the write-set log will need more space on a nearly full "
                "disk. Raise the limit on threads, and restart the server");
    }
}

void ls_stored_stop(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool started = p->stored.watching;
    p->stored.watching = false;
    ls_cond_signal(&p->stored.stop);
    ls_mutex_unlock(&p->lock);
    if (started) {
        ls_thread_join(p->stored.thread);
    }
    ls_cond_destroy(&p->stored.stop);
}
