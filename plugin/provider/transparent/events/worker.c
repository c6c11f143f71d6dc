/* A claim is an ordinary transaction on the event's row. Of two nodes that take themselves for the
 * writer, one fails certification or finds the row changed. Where a filter may keep that row on
 * this node, the claim is a TOI statement. */
#include "plugin/provider/transparent/events/worker.h"

#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/hooks/event_job.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/transparent/events/aligner.h"
#include "plugin/provider/transparent/events/share.h"
#include "plugin/server/constants.h"

#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>

#define ATTEMPTS 10 /* any DDL on accounts or events aborts a claim */
constexpr int64_t USERS_POLL_US = 1000;

static struct ls_provider *_Atomic served;
static atomic_uint users;
static thread_local struct ls_event_facts admitted;

static enum ls_event_decision examine(struct ls_provider *p, const struct ls_table_name *name,
                                      int64_t now)
{
    const struct ls_event_node node = {.is_writer = ls_events_is_writer(p),
                                       .is_transparent = ls_transparent_is_on()};

    if ((node.is_writer && !ls_events_await(p, atomic_load(&p->delivered_seqno))) ||
        ls_events_read(p, name, now, &admitted) != 0) {
        ls_aligner_note_missed();
        return LS_EVENT_SKIP;
    }
    if (!node.is_writer) {
        ls_aligner_note_missed();
    }
    return admitted.local != LS_EVENT_STATUS_NONE ? ls_event_decide(&admitted, &node)
                                                  : LS_EVENT_SKIP;
}

/* The session's time is when the scheduler began the occurrence. */
static enum ls_job_verdict admit_with(struct ls_provider *p, const struct ls_table_name *name)
{
    const int64_t now = ls_session_seconds();
    enum ls_event_decision decision = examine(p, name, now);

    if (decision == LS_EVENT_SHARE_FIRST) {
        const struct ls_event_entry entry = {
            .name = admitted.name, .status = LS_EVENT_ENABLED, .claimed = admitted.due - 1};
        decision = ls_events_share(p, &entry) ? examine(p, name, now) : LS_EVENT_SKIP;
    }
    return decision == LS_EVENT_CLAIM          ? LS_JOB_CLAIM
           : decision == LS_EVENT_RUN_UNSHARED ? LS_JOB_RUN
                                               : LS_JOB_SKIP;
}

static enum ls_job_verdict admit(const char *db, const char *event)
{
    struct ls_table_name name;

    ls_text_copy(name.db, sizeof(name.db), db);
    ls_text_copy(name.table, sizeof(name.table), event);
    atomic_fetch_add(&users, 1);
    struct ls_provider *p = atomic_load(&served);
    const enum ls_job_verdict verdict = p != NULL ? admit_with(p, &name) : LS_JOB_SKIP;
    atomic_fetch_sub(&users, 1);
    return verdict;
}

/* Returns the server's error number; 0: none. */
static unsigned send_claim(struct ls_provider *p, int64_t seqno, uint64_t token)
{
    const struct ls_uuid cluster = ls_events_cluster(p);
    char *statement = ls_event_table_claim(&cluster, &admitted, seqno, token);
    char *transaction = ls_event_table_transaction(statement);
    const unsigned error = ls_own_session_execute_here(transaction);

    ls_binlog_drop_gtid(); /* or the event's first commit would get the claim's */
    free(transaction);
    free(statement);
    return error;
}

/* The statement also succeeds if it finds the occurrence claimed, so the token decides. */
static bool claim_with(struct ls_provider *p)
{
    const char *replicates = ls_session_replicates();
    const uint64_t token = ls_os_random();
    unsigned error = LS_ER_LOCK_DEADLOCK;
    struct ls_event_facts after;

    for (int i = 0; i < ATTEMPTS && error == LS_ER_LOCK_DEADLOCK; i++) {
        const int64_t seqno = atomic_load(&p->delivered_seqno);
        if (replicates == NULL || *replicates == 0 || !ls_events_await(p, seqno) ||
            ls_server_is_killed()) {
            break;
        }
        error = send_claim(p, seqno, token);
    }
    if (error != 0) {
        ls_aligner_note_missed();
    }
    return error == 0 && ls_events_read(p, &admitted.name, admitted.due, &after) == 0 &&
           after.token == token;
}

static bool claim(void)
{
    atomic_fetch_add(&users, 1);
    struct ls_provider *p = atomic_load(&served);
    const bool claimed = p != NULL && claim_with(p);
    atomic_fetch_sub(&users, 1);
    return claimed;
}

void ls_events_serve(struct ls_provider *p)
{
    static const struct ls_job_gate gate = {ls_aligner_is_engaged, admit, claim};

    atomic_store(&served, p);
    ls_event_job_intercept(&gate);
    while (p == NULL && atomic_load(&users) > 0) {
        ls_thread_sleep(USERS_POLL_US);
    }
}
