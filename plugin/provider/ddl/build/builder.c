/* See builder.h. */
#include "plugin/provider/ddl/build/builder.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/ddl/build/holders.h"
#include "plugin/provider/ddl/build/work.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/formats/summary.h"
#include "plugin/provider/mariadb/hooks/binlog.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/hooks/stored_position.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/applier/log_only.h"
#include "plugin/provider/mariadb/server/session/isolation.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/variables.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"
#include "plugin/records/error_classes.h"
#include "plugin/server/constants.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

#define START_US 5000000

/* The statement's events follow it in memory: the log need not keep them. */
struct ls_build_job {
    struct ls_provider *provider;
    struct ls_build *build;
    struct ls_builder_call call;
    char message[LS_BUILD_TEXT_SIZE]; /* of the statement's error */
    bool has_worked;
    bool is_taken;  /* by a thread; under the provider's `lock`, like the next */
    int64_t second; /* the seqno at which it finishes; 0: not yet */
};

static const enum ls_handle_kind unordered = LS_HANDLE_UNORDERED;
static const wsrep_ws_handle_t no_order = {.trx_id = WSREP_UNDEFINED_TRX_ID,
                                           .opaque = (void *)&unordered};
static const wsrep_buf_t no_events = {"", 0};

static bool present(struct ls_provider *p, const struct ls_builder_call *c, wsrep_buf_t data)
{
    return c->present(p, c->recv_ctx, c->handle, c->flags, &data, &c->meta, c->exit_loop);
}

bool ls_builder_present_nothing(struct ls_provider *p, const struct ls_builder_call *c)
{
    size_t size = 0;
    void *nothing = ls_rewrite_statement(c->data.ptr, c->data.len, LS_STATEMENT_NOTHING, &size);
    const bool ok = present(p, c, (wsrep_buf_t){nothing, size});

    free(nothing);
    return ok;
}

static void await_news(struct ls_provider *p)
{
    ls_cond_wait_until(&p->changed, &p->lock, ls_clock_us() + LS_BUILD_LOOK_US);
}

/* ---- the builder's thread ---- */

static thread_local struct ls_build_job *job;

static void take_turn(int64_t seqno)
{
    ls_exempt_set_priority(true);
    ls_running_apply(seqno);
    ls_running_set_statement(true);
}

static void end_turn(void)
{
    if (ls_running_is_statement()) {
        ls_exempt_set_priority(false);
        ls_running_apply(0);
        ls_running_set_statement(false);
    }
}

/* Which way the server takes depends on the table's history on each node. The origin has made sure
 * that the note names all parents only if it copies too. */
static _Atomic uint64_t *begin(enum ls_build_way way)
{
    struct ls_provider *p = job->provider;

    ls_mutex_lock(&p->lock);
    const unsigned locks = job->build->locks;
    const bool can =
        way == LS_BUILD_IN_PLACE || (way == LS_BUILD_COPY && (locks & LS_BUILD_LOCKS_PARENTS) != 0);
    if (!can) {
        ls_builds_drop(p, job->build, "this node would need stronger locks than the origin");
    }
    ls_mutex_unlock(&p->lock);
    if (can) {
        ls_build_work_begin(p, job->build, way, (locks & LS_BUILD_LOCKS_TABLE) != 0);
    }
    return can ? &job->build->rows : NULL;
}

static void leave(bool stops_writers)
{
    ls_variables_restore(); /* the new table has its format */
    end_turn();
    job->has_worked = true;
    ls_build_work_leave(job->provider, job->build, stops_writers);
}

static uint64_t backlog(void)
{
    return ls_build_work_backlog(job->provider, job->build);
}

/* Returns the second seqno, or 0 if the build is dropped. At that seqno this node must wait for its
 * lock in the order. So it does not report that it is ready while a session would hold it up. */
static int64_t park(struct ls_provider *p, struct ls_build *b)
{
    struct ls_build_holders holders = {};

    ls_builds_hold_up(p, b, ls_build_holders_block(&holders, b));
    ls_builds_report(p, b, LS_PART_READY);
    ls_mutex_lock(&p->lock);
    while (job->second == 0 && ls_builds_review(p, b)) {
        await_news(p);
        ls_mutex_unlock(&p->lock);
        ls_builds_hold_up(p, b, ls_build_holders_block(&holders, b));
        const bool is_killed = ls_server_is_killed();
        ls_mutex_lock(&p->lock);
        if (is_killed) {
            ls_builds_drop(p, b, "replication has needed one of its locks");
        }
    }
    const int64_t second = job->second;
    ls_mutex_unlock(&p->lock);
    ls_build_holders_free(&holders);
    return second;
}

/* A builder that fails keeps wsrep_on off: the server aborts if two appliers meet at a lock. */
static bool finish(bool built)
{
    const int64_t second = built ? park(job->provider, job->build) : 0;

    ls_build_work_end(job->provider, job->build);
    if (second != 0) {
        LS_ASSERT(!atomic_load(&job->build->dropped)); /* no thread kills a last step */
        *ls_session_replicates() = 1;
        take_turn(second);
    }
    return second != 0;
}

/* Returns the statement's error. The limits of the client's session act on the origin, which
 * cancels the build on all nodes. So this node's own limits are lifted for the whole statement. */
static unsigned run_statement(struct ls_provider *p, struct ls_build *b)
{
    static const struct ls_table_build_calls calls = {begin, leave, backlog, finish, true};
    struct ls_error_watch watch;

    ls_stored_position_discard(true);
    if (ls_server_has_binlog()) {
        ls_binlog_omit();
    }
    ls_table_build_watch(&calls, b->name.db, b->name.table);
    ls_hidden_error_begin(&watch);
    watch.swallows = &b->dropped;
    ls_exempt_applier(job->call.data.ptr, job->call.data.len);
    take_turn(b->seqno);
    (void)present(p, &job->call, job->call.data);
    end_turn();
    ls_exempt_end();
    ls_build_work_end(p, b);
    ls_table_build_unwatch();
    ls_binlog_resume();
    ls_stored_position_discard(false);
    *ls_session_replicates() = 1;
    (void)ls_server_forget_kill();
    ls_text_copy(job->message, sizeof(job->message), watch.text);
    return ls_hidden_error_end(&watch);
}

static struct ls_build_job *take_job(struct ls_provider *p)
{
    struct ls_build_job *found = NULL;

    ls_mutex_lock(&p->lock);
    for (struct ls_build *b = p->apply->builds->first; b != NULL && found == NULL; b = b->next) {
        if (b->job != NULL && !b->job->is_taken) {
            found = b->job;
            found->is_taken = true;
            b->users++;
        }
    }
    ls_mutex_unlock(&p->lock);
    return found;
}

/* Whether the origin should cancel for this error. A statement in the order may have two kinds
 * without consequence: that an object exists or is missing, and any in OPTIMIZE. If those come
 * before the work, they are left to the second seqno. */
static bool is_failure(const struct ls_build *b, unsigned error)
{
    const wsrep_buf_t *data = &job->call.data;

    return error != 0 && error != LS_ER_QUERY_INTERRUPTED && !atomic_load(&b->dropped) &&
           (job->has_worked || !(ls_refusal_is_of_existence(error) ||
                                 ls_summary_is(data->ptr, data->len, ls_statement_maintains)));
}

static void conclude(struct ls_provider *p, struct ls_build *b, unsigned error)
{
    bool has_failed = is_failure(b, error);

    ls_mutex_lock(&p->lock);
    if (b->lacks_space) {
        has_failed = true;
        error = LS_BUILD_DISK_FULL;
    }
    const bool was_finished = job->second != 0;
    b->error = has_failed || was_finished ? error : 0;
    ls_text_copy(b->message, sizeof(b->message), b->lacks_space ? "" : job->message);
    b->job = NULL;
    ls_mutex_unlock(&p->lock);
    if (!was_finished) {
        ls_info("This node has stopped building the table of the DDL statement with seqno %lld, "
                "and keeps the old one. %s",
                (long long)b->seqno,
                atomic_load(&b->dropped) ? b->reason : "The statement has ended early");
        ls_builds_report(p, b, has_failed ? LS_PART_FAILED : LS_PART_PLAIN);
    }
    ls_builds_release(p, b);
}

bool ls_builder_serve(struct ls_provider *p, void *recv_ctx, wsrep_bool_t *exit_loop)
{
    struct ls_runner me;

    job = take_job(p);
    if (job == NULL) {
        return false;
    }
    job->call.recv_ctx = recv_ctx;
    job->call.exit_loop = exit_loop;
    ls_running_join(&p->running, &me);
    const unsigned error = run_statement(p, job->build);
    ls_running_leave(&p->running, &me);
    conclude(p, job->build, error);
    free(job);
    job = NULL;
    return true;
}

/* ---- the applier that has the seqno ---- */

void ls_builder_store_earlier_position(struct ls_provider *p, struct ls_builder_call call)
{
    wsrep_bool_t exit_loop = false;

    call.handle = &no_order;
    call.exit_loop = &exit_loop;
    call.meta.gtid.seqno--;
    (void)present(p, &call, no_events);
    atomic_fetch_add(&p->apply->exits_owed, exit_loop ? 1 : 0);
}

/* Stores the present position once more, if the hook has seen none yet. */
static bool prove_hook(struct ls_provider *p, struct ls_builder_call call)
{
    if (!ls_stored_position_is_proven()) {
        ls_builder_store_earlier_position(p, call);
    }
    return ls_stored_position_is_proven();
}

/* Returns when the builder has left the order or has ended, or false if none has begun. */
static bool hand_over(struct ls_provider *p, struct ls_build *b, const struct ls_builder_call *call)
{
    struct ls_build_job *fresh = ls_alloc_raw(sizeof(*fresh) + call->data.len);

    *fresh = (struct ls_build_job){.provider = p, .build = b, .call = *call};
    fresh->call.handle = &no_order;
    fresh->call.data.ptr = memcpy(fresh + 1, call->data.ptr, call->data.len);
    ls_mutex_lock(&p->lock);
    LS_ASSERT(b->users > 0);
    b->job = fresh;
    b->part = LS_PART_QUEUED;
    ls_mutex_unlock(&p->lock);
    const int64_t until_us = ls_isolation_start_applier() ? ls_clock_us() + START_US : 0;
    ls_mutex_lock(&p->lock);
    while (b->job != NULL && b->part == LS_PART_QUEUED &&
           (b->job->is_taken || ls_clock_us() < until_us)) {
        await_news(p);
    }
    const bool has_begun = b->job == NULL || b->job->is_taken;
    if (!has_begun) {
        free(b->job);
        b->job = NULL;
    }
    ls_mutex_unlock(&p->lock);
    return has_begun;
}

static uint64_t fingerprint(const struct ls_provider *p, const struct ls_ddl_run *r)
{
    struct ls_definitions d;

    ls_definitions_read(p->server.data_dir, r->note.ptr, r->note.len, &d);
    return ls_definitions_fingerprint(&d);
}

/* The skipped statement takes one GTID, on whichever thread presents a query event. */
bool ls_builder_start(struct ls_provider *p, const struct ls_builder_call *call,
                      const struct ls_remote_toi *t)
{
    struct ls_build *b = ls_builds_use(p, t->run.seqno, &t->run.origin, t->run.note);
    const uint64_t before = fingerprint(p, &t->run);
    const bool has_begun = ls_build_work_obstacle(p, t->run.note) == NULL && prove_hook(p, *call) &&
                           hand_over(p, b, call);

    if (!has_begun) {
        ls_builds_report(p, b, LS_PART_PLAIN);
    }
    ls_builds_release(p, b);
    if (has_begun && fingerprint(p, &t->run) != before) {
        ls_fatal_diverge(p, "the server has completed a DDL statement that it was only to prepare");
        return false;
    }
    return has_begun ? present(p, call, no_events) : ls_builder_present_nothing(p, call);
}

/* Returns whether a builder has taken its last step, and then its error. */
static bool let_finish(struct ls_provider *p, const struct ls_ddl_run *r, int64_t first,
                       unsigned *error)
{
    bool has_finished = false;

    ls_mutex_lock(&p->lock);
    struct ls_build *b = ls_builds_find(p, first);
    if (b != NULL && ls_uuid_equal(&b->origin, &r->origin)) {
        for (b->users++; b->job != NULL; await_news(p)) {
            if (b->part == LS_PART_READY && !atomic_load(&b->dropped)) {
                b->part = LS_PART_FINISHING;
                b->job->second = r->seqno;
                has_finished = true;
                ls_cond_broadcast(&p->changed);
            }
        }
        *error = b->error;
        b->users--;
    }
    ls_mutex_unlock(&p->lock);
    return has_finished;
}

/* The definition file shows whether the builder's statement has taken effect. If it has not, this
 * node executes the statement like any other. */
bool ls_builder_finish(struct ls_provider *p, const struct ls_builder_call *call,
                       struct ls_remote_toi *t)
{
    const uint64_t before = ls_definitions_fingerprint(&t->run.before);
    struct ls_log_only logged;
    unsigned error = 0;

    ls_running_apply(0); /* it is the builder that may wait for a lock */
    const bool has_finished = let_finish(p, &t->run, (int64_t)call->meta.stid.trx, &error);
    const uint64_t now = fingerprint(p, &t->run);
    const bool is_known = before != LS_FINGERPRINT_NONE && now != LS_FINGERPRINT_NONE;
    ls_running_apply(t->run.seqno);
    if (has_finished && ls_refusal_is_of_swap(error)) { /* the vote compares it with the origin's */
        const bool is_stored = ls_builder_present_nothing(p, call);
        t->watch.error = error;
        return is_stored;
    }
    if (!has_finished || (is_known ? now == before : error != 0)) {
        ls_info("This node has not built the table of the DDL statement with seqno %lld ahead, and "
                "executes the whole statement now",
                (long long)t->run.seqno);
        return present(p, call, call->data);
    }
    ls_log_only_begin(&logged, call->data.ptr, call->data.len);
    const bool ok = present(p, call, (wsrep_buf_t){logged.events, logged.size});
    if (!ls_log_only_end(&logged) && ls_server_has_binlog()) {
        ls_warn("This node's binary log lacks the DDL statement with seqno %lld. Run it on the "
                "replicas of this node: lockstepctl log show %lld prints it",
                (long long)t->run.seqno, (long long)t->run.seqno);
    }
    t->watch.error = error;
    return ok;
}
