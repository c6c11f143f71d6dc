/* Waits for a backup's lock by polling: the server makes no replicated statement wait for it. */
#include "plugin/provider/node/backup_hold.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/backup_lock.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/node/node.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#define POLL_US 10000

static thread_local void *held;
static _Atomic int64_t donation_seqno; /* the last one that was ordered before it */
static _Atomic int64_t passed_seqno;   /* the last DDL that has passed a suspended hold */
static atomic_bool is_suspended;

void ls_backup_hold_note_donation(int64_t seqno)
{
    atomic_store(&donation_seqno, seqno);
}

void ls_backup_hold_suspend(bool suspends)
{
    atomic_store(&is_suspended, suspends);
}

bool ls_backup_hold_was_passed(struct ls_provider *p)
{
    const int64_t seqno = atomic_load(&passed_seqno);

    return seqno > 0 && ls_monitor_position(&p->apply_order) < seqno;
}

static bool lasts_for_donation(struct ls_provider *p)
{
    return atomic_load(&p->state.donations) > 0 && ls_backup_lock_is_unreadable() &&
           !atomic_load(&is_suspended);
}

bool ls_backup_hold_applies(struct ls_provider *p)
{
    return lasts_for_donation(p) ||
           (atomic_load(&p->state.donations) > 0 && ls_backup_lock_is_needed());
}

bool ls_backup_hold_may_deadlock(struct ls_provider *p)
{
    return lasts_for_donation(p) && !ls_public_session_holds_no_lock();
}

bool ls_backup_hold_unordered(struct ls_provider *p)
{
    while (ls_backup_hold_applies(p) &&
           (ls_backup_lock_is_unreadable() || (held = ls_backup_lock_try()) == NULL)) {
        if (ls_client_stops_waiting()) {
            return false;
        }
        ls_server_wait_begin();
        ls_thread_sleep(POLL_US);
        ls_server_wait_end();
    }
    return true;
}

/* FLUSH TABLES WITH READ LOCK waits for this statement, and may be what denies it the lock. */
static bool is_awaited_by_pause(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    bool draining = p->gate.pause == LS_PAUSE_DRAINING;
    ls_mutex_unlock(&p->lock);
    return draining;
}

/* The check before the lock spares the backup under wsrep_mode=BF_ABORT_MARIABACKUP. The one after
 * it decides: from then on the backup cannot reach BLOCK_DDL. */
static bool try_hold(struct ls_provider *p, int64_t seqno)
{
    /* The donation waits for earlier seqnos, and its backup for a client's locks. */
    if (ls_backup_lock_is_unreadable()) {
        return seqno <= atomic_load(&donation_seqno) || is_awaited_by_pause(p) ||
               (ls_public_session() != NULL && !ls_public_session_holds_no_lock());
    }
    if (ls_backup_lock_blocks_ddl()) {
        return false;
    }
    held = ls_backup_lock_try();
    if (ls_backup_lock_blocks_ddl()) {
        ls_backup_hold_end();
        return false;
    }
    return held != NULL || is_awaited_by_pause(p);
}

void ls_backup_hold_ordered(struct ls_provider *p, int64_t seqno)
{
    if (atomic_load(&is_suspended) && ls_backup_lock_is_unreadable()) {
        atomic_store(&passed_seqno, seqno); /* before the check, which the end may overtake */
    }
    if (held != NULL || !ls_backup_hold_applies(p) || try_hold(p, seqno)) {
        return;
    }
    atomic_store(&passed_seqno, 0);
    int64_t since_us = ls_clock_us();
    ls_info("Holding back the DDL statement with seqno %lld until the backup for the SST ends. "
            "Later commits on this node wait for it",
            (long long)seqno);
    ls_server_wait_begin();
    do {
        ls_thread_sleep(POLL_US);
    } while (ls_backup_hold_applies(p) && !try_hold(p, seqno));
    ls_server_wait_end();
    ls_info("Held back the DDL statement with seqno %lld for %.1f s", (long long)seqno,
            (double)(ls_clock_us() - since_us) / 1e6);
}

void ls_backup_hold_end(void)
{
    if (held != NULL) {
        ls_backup_lock_release(held);
        held = NULL;
    }
}
