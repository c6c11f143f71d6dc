/* Judges the errors that the server has raised on this thread, pauses between attempts, and gives
 * their cause to node/stall.h. */
#include "plugin/provider/apply/retry.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/apply/error_rule.h"
#include "plugin/provider/apply/other_engines.h"
#include "plugin/provider/apply/votes.h"
#include "plugin/provider/ddl/applier.h"
#include "plugin/provider/ddl/local_failure.h"
#include "plugin/provider/mariadb/hooks/stored_position.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/stall.h"
#include "plugin/records/vote.h"
#include "plugin/server/constants.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <stdio.h>

#define FIRST_PAUSE_US INT64_C(100000)
#define DOUBLINGS 5 /* the server logs each failure, and dumps the write-set to a file */
#define POLL_US 50000

static _Thread_local struct ls_retry *current;

/* Returns the raised error that decides, and its cause; NULL: there is none. */
static const struct ls_raised_error *deciding_error(enum ls_error_cause *cause)
{
    const struct ls_raised_error *found = NULL, *e;

    for (size_t i = 0; (e = ls_apply_failure_error(i)) != NULL; i++) {
        const enum ls_error_cause own = ls_error_cause_of(e->code, e->message);
        if (found == NULL || own > *cause) {
            found = e;
            *cause = own;
        }
    }
    return found;
}

/* Returns why the rows cannot be applied again; NULL: they can. */
static const char *obstacle(const struct ls_retry *r)
{
    if ((r->flags & LS_WS_TRX_START) == 0) {
        return "the server has rolled back the earlier fragments of its transaction";
    }
    if (!ls_stored_position_is_hooked()) {
        return "this server stores the position of a failed write-set";
    }
    if (!r->is_replay && !ls_other_engines_can_overwrite(r->rows)) {
        return "it may have left rows in a table outside InnoDB that has no primary key";
    }
    return NULL;
}

/* The server may have cleared a raised error, and gone on. */
static bool has_failed(const struct ls_retry *r)
{
    return r->is_replay ? ls_session_error() != 0 : ls_apply_failure_is_seen(false);
}

static bool withholds_statement(void)
{
    const struct ls_remote_toi *t = current->statement;

    current->is_withheld = ls_ddl_has_failed_locally(current->provider, &t->run, t->watch.error);
    return current->is_withheld;
}

void ls_retry_begin(struct ls_retry *r)
{
    current =
        (r->flags & (LS_WS_ISOLATION | LS_WS_ROLLBACK)) == 0 || r->statement != NULL ? r : NULL;
    if (r->statement != NULL) {
        r->statement->watch.error = 0;
        ls_stored_position_discard_if(withholds_statement);
    }
    r->is_withheld = r->has_failed = false;
    ls_apply_failure_reset();
}

bool ls_retry_withholds_position(void)
{
    enum ls_error_cause cause = LS_CAUSE_DATA;
    const struct ls_raised_error *e = current != NULL ? deciding_error(&cause) : NULL;

    if (e == NULL || current->statement != NULL || cause != LS_CAUSE_LOCAL ||
        (current->after_crash && !ls_error_is_shortage(e->code, e->message)) ||
        !has_failed(current) || obstacle(current) != NULL) {
        return false;
    }
    current->is_withheld = true;
    ls_stored_position_discard(true);
    return true;
}

bool ls_retry_takes_error(const wsrep_buf_t *error)
{
    /* The server hides most errors of a statement. */
    if (current == NULL || !current->is_withheld ||
        (current->statement == NULL && (error == NULL || error->len == 0))) {
        return false;
    }
    current->has_failed = true;
    return true;
}

bool ls_retry_bars_commit(struct ls_provider *p, int64_t seqno)
{
    const int64_t unapplied = atomic_load_explicit(&p->apply->unapplied, memory_order_acquire);

    if (unapplied == 0 || seqno <= unapplied) {
        return false;
    }
    ls_stored_position_discard(true);
    return true;
}

static bool is_ending(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    const bool closing = ls_link_is_closing(p->link.state);
    ls_mutex_unlock(&p->lock);
    return closing || atomic_load(&p->state.inconsistent) || ls_server_is_shutting_down();
}

static bool is_vote_of(uint64_t result, unsigned error)
{
    char text[LS_VOTE_HIDDEN_SIZE];

    return ls_vote_is_alike(result, ls_vote_of_error(text, ls_vote_hidden_text(error, text)));
}

/* A failure to swap the tables leaves traces in InnoDB's memory, so this node must have it too. A
 * database that this node has emptied must be empty on the others. */
bool ls_retry_is_voted_down(const struct ls_retry *r)
{
    uint64_t result;

    return r->statement != NULL && ls_votes_failed_with(r->provider, r->seqno, &result) &&
           (r->statement->run.replaces_database ? is_vote_of(result, LS_ER_DB_DROP_RMDIR)
                                                : !is_vote_of(result, LS_ER_ERROR_ON_RENAME));
}

/* Returns false if the node ends first. */
static bool pause_after(struct ls_provider *p, const struct ls_retry *r, unsigned failures)
{
    const int64_t until_us =
        ls_clock_us() + (FIRST_PAUSE_US << (failures < DOUBLINGS ? failures : DOUBLINGS));

    while (!is_ending(p)) {
        const bool awaits_vote =
            r->statement != NULL && ls_votes_second_origin(p, r->seqno, &r->statement->run.origin);
        if (!awaits_vote && (ls_clock_us() >= until_us || ls_retry_is_voted_down(r))) {
            return true;
        }
        ls_thread_sleep(POLL_US);
    }
    return false;
}

static void report_failure(struct ls_provider *p, const struct ls_retry *r)
{
    enum ls_error_cause cause = LS_CAUSE_LOCAL;
    const struct ls_raised_error *e =
        r->statement != NULL ? ls_apply_failure_error(0) : deciding_error(&cause);

    /* Any other message may quote a row, which the status must not show. */
    ls_stall_note_error(p, r->seqno, e->code,
                        r->statement != NULL || ls_error_is_shortage(e->code, e->message)
                            ? e->message
                            : "see the error log");
    if (r->failures == 0) {
        ls_warn("Seqno %lld has failed on this node with error %u (%s), which does not depend on "
                "the data. It is applied again until it succeeds, and later commits on this node "
                "wait for it. Remove the cause if it lasts",
                (long long)r->seqno, e->code, e->message);
    }
}

bool ls_retry_end(struct ls_provider *p, struct ls_retry *r)
{
    current = NULL;
    ls_stored_position_discard_if(NULL);
    if (r->is_withheld || atomic_load_explicit(&p->apply->unapplied, memory_order_relaxed) != 0) {
        ls_stored_position_discard(false);
    }
    if (!r->has_failed) {
        if (r->failures > 0 && !atomic_load(&p->state.inconsistent)) {
            ls_info("Seqno %lld no longer stalls this node, after %u failed attempts",
                    (long long)r->seqno, r->failures);
        }
        return false;
    }
    if (r->statement != NULL) {
        ls_gtid_counter_restore(&r->statement->run.gtids);
    }
    report_failure(p, r);
    ls_server_wait_begin();
    const bool goes_on = pause_after(p, r, r->failures++);
    ls_server_wait_end();
    if (goes_on) {
        (void)ls_server_forget_kill();
    } else {
        atomic_store(&p->apply->unapplied, r->seqno);
        ls_fatal_halt_unapplied(p, r->seqno, r->is_replay);
    }
    return goes_on;
}

bool ls_retry_leaves_to_vote(struct ls_provider *p, int64_t seqno, const wsrep_buf_t *error)
{
    enum ls_error_cause cause = LS_CAUSE_LOCAL;
    const struct ls_raised_error *e = deciding_error(&cause);
    char why[LS_RAISED_MESSAGE_SIZE + 200];

    if (e == NULL) {
        cause = ls_error_cause_of_report(error->ptr, error->len);
    }
    if (cause == LS_CAUSE_DATA) {
        return true;
    }
    const char *reason = current != NULL ? obstacle(current) : NULL;
    snprintf(why, sizeof(why),
             "seqno %lld has failed on this node (%s). That is no reason for a vote, and it cannot "
             "be applied again: %s",
             (long long)seqno, e != NULL ? e->message : "see above",
             cause == LS_CAUSE_DAMAGE ? "a table is corrupt"
             : reason != NULL         ? reason
                                      : "the server has stored its position");
    ls_fatal_diverge(p, why);
    return false;
}
