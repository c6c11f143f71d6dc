/* See unsafe.h. */
#include "plugin/provider/ddl/origin/unsafe.h"

#include "plugin/provider/client/locked.h"
#include "plugin/provider/ddl/sorted.h"
#include "plugin/provider/mariadb/equalize.h"
#include "plugin/provider/mariadb/server.h"
#include "plugin/provider/mariadb/unsafe.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>

#define REFUSED "Refused, and no node has changed. "
#define REORDERS_MAX 10

static _Thread_local struct {
    const wsrep_key_t *keys;
    size_t count;
    const wsrep_buf_t *events;
    int64_t safe_at; /* the seqno at which its table was such that it is safe */
    bool is_stale;   /* that is not known of any seqno */
    bool is_reported;
    unsigned reorders;
    char reason[LS_UNSAFE_REASON_SIZE];
} statement;

/* The server ends its connections before the provider. */
static struct ls_provider *_Atomic served;

/* So that a table is seen as the statement will find it. An applier may be waiting for a session
 * with table locks. */
static void catch_up(void)
{
    struct ls_provider *p = atomic_load(&served);

    if (p == NULL || ls_server_holds_table_locks()) {
        return;
    }
    const int64_t seqno = atomic_load(&p->delivered_seqno);
    ls_server_wait_begin();
    while (ls_state_accepts_commits(p) && !ls_server_is_killed() &&
           ls_monitor_wait(&p->apply_order, seqno, ls_clock_us() + LS_LOCKED_CHECK_US, NULL,
                           NULL) == LS_E_TIMEOUT) {
    }
    ls_server_wait_end();
}

void ls_unsafe_serve(struct ls_provider *p)
{
    atomic_store(&served, p);
    if (p != NULL) {
        ls_equalize_start(catch_up);
    }
}

static struct ls_last_use last_use(struct ls_provider *p, int64_t after, int64_t upto)
{
    return ls_sorted_last_use(p, ls_unsafe_table_key(statement.keys, statement.count), after, upto);
}

/* The table may be read in a later state than `applied`. The write-sets that made it are then found
 * at the statement's turn. */
static enum ls_unsafety examine(struct ls_provider *p, int64_t applied, enum ls_patience patience)
{
    enum ls_unsafety result = ls_unsafe_examine(statement.keys, statement.count, statement.events,
                                                patience, statement.reason);

    if (result == LS_SAFE_IF_SORTED) {
        result = last_use(p, 0, applied).is_sort ? LS_SAFE_NOW : LS_UNSAFE;
    }
    statement.safe_at = applied;
    statement.is_stale = result == LS_UNSAFE_IF_STUCK;
    return result;
}

static bool refuses(struct ls_provider *p)
{
    char text[LS_UNSAFE_REASON_SIZE + sizeof(REFUSED)];

    ls_mutex_lock(&p->lock);
    const bool reports = p->settings.ddl_reports_unsafe;
    ls_mutex_unlock(&p->lock);
    if (!reports || (statement.is_stale && ls_server_is_killed())) {
        snprintf(text, sizeof(text), REFUSED "%s", statement.reason);
        return ls_server_fail_statement(text);
    }
    ls_warn(
        "Executing an unsafe statement of connection %lu, because of ddl.unsafe=report. Compare "
        "the nodes with lockstepctl verify. %s",
        ls_server_connection_id(), statement.reason);
    snprintf(text, sizeof(text), "The nodes may differ now. %s", statement.reason);
    ls_server_warn_client(text);
    statement.is_reported = true;
    return false;
}

bool ls_unsafe_refuses(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                       const wsrep_buf_t *events, bool *hold)
{
    statement = (__typeof__(statement)){.keys = keys, .count = count, .events = events};
    const enum ls_unsafety result = examine(p, ls_monitor_position(&p->apply_order), LS_PATIENT);

    if (hold != NULL) {
        *hold = result == LS_SAFE_NOW;
    }
    return result > LS_SAFE_NOW && refuses(p);
}

bool ls_unsafe_refuses_now(struct ls_provider *p)
{
    return statement.is_stale && !statement.is_reported &&
           examine(p, ls_monitor_position(&p->apply_order), LS_PATIENT) > LS_SAFE_NOW && refuses(p);
}

enum ls_unsafe_turn ls_unsafe_at_turn(struct ls_provider *p, int64_t seqno)
{
    enum ls_unsafety result = LS_SAFE_NOW;

    if (!statement.is_reported && last_use(p, statement.safe_at, seqno - 1).is_found) {
        result = examine(p, seqno - 1, LS_HURRIED);
    }
    statement.safe_at = seqno; /* if it is withdrawn, it has not changed the table */
    if (result == LS_UNSAFE_IF_STUCK && statement.reorders++ < REORDERS_MAX) {
        return LS_UNSAFE_REORDER;
    }
    return result > LS_SAFE_NOW && refuses(p) ? LS_UNSAFE_REFUSE : LS_UNSAFE_EXECUTE;
}
