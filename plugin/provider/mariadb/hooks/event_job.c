/* The worker makes two virtual calls before it executes its event. The first loads the event, and
 * can fail silently; that slot is replaced. The second is on the event's creation context, when the
 * worker's session has joined the cluster and the body is about to be parsed. That one object gets
 * a copy of its virtual table, until the call. */
#include "plugin/provider/mariadb/hooks/event_job.h"

#include "plugin/provider/mariadb/hooks/slots.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/server/constants.h"

#include "wsrep/base/logger.h"

#include <stdatomic.h>
#include <stdint.h>
#include <string.h>

static bool (*usual)(void *job, void *thd, void *table);
static const struct ls_job_gate *_Atomic gate;
static atomic_bool is_hooked;

static thread_local void *const *context_functions;
static thread_local void *context_copy[LS_VTABLE_HEAD + LS_CONTEXT_SLOTS];

static bool lies_in(const struct ls_server_block *b, const struct ls_server_text *text)
{
    while (b != NULL && (uintptr_t)text->str - (uintptr_t)b >= b->size) {
        b = b->next;
    }
    return b != NULL && strlen(text->str) == text->length;
}

static bool is_own_text(const struct ls_server_job *j, const struct ls_server_text *text)
{
    return lies_in(j->free_blocks, text) || lies_in(j->used_blocks, text);
}

static bool has_layout(const struct ls_server_job *j)
{
    return is_own_text(j, &j->db) && is_own_text(j, &j->name) && is_own_text(j, &j->definer) &&
           is_own_text(j, &j->user) && is_own_text(j, &j->host) &&
           j->user.length + 1 + j->host.length == j->definer.length && j->context != NULL &&
           j->context->functions == ls_symbols.context_table + LS_VTABLE_HEAD;
}

/* After a fatal error the worker neither executes nor drops the event. */
static void *back_up_context(struct ls_server_context *context, void *thd)
{
    ls_slot_note(LS_SLOT_JOB_CONTEXT);
    context->functions = context_functions;
    if (!atomic_load(&gate)->claim()) {
        ls_symbols.report_error(LS_ER_UNKNOWN_ERROR, "%s", LS_ME_FATAL,
                                "This run of the event is skipped on this node: another node has "
                                "claimed it, or this node could not commit its claim to it");
    }
    return ((void *(*)(struct ls_server_context *, void *))context_functions[0])(context, thd);
}

static void await_context(struct ls_server_context *context)
{
    context_functions = context->functions;
    memcpy((void *)context_copy, (const void *)(context_functions - LS_VTABLE_HEAD),
           sizeof(context_copy));
    context_copy[LS_VTABLE_HEAD] = (void *)back_up_context;
    context->functions = context_copy + LS_VTABLE_HEAD;
}

/* Replicated DDL on events would wait for the lock on mysql.event, so the table is closed early. */
static bool load_job(struct ls_server_job *job, void *thd, void *table)
{
    ls_slot_note(LS_SLOT_LOAD_JOB);
    const struct ls_job_gate *g = atomic_load(&gate);
    const bool failed = usual(job, thd, table);

    if (failed || g == NULL || !g->is_engaged()) {
        return failed;
    }
    if (!has_layout(job)) {
        ls_warn("An event does not run, because this server's layout of Event_job_data is unknown. "
                "Use a tested MariaDB release with cluster.transparent");
        return true;
    }
    (void)ls_symbols.close_tables(thd);
    const enum ls_job_verdict verdict = g->admit(job->db.str, job->name.str);
    if (verdict == LS_JOB_CLAIM) {
        await_context(job->context);
    }
    return verdict == LS_JOB_SKIP;
}

bool ls_hook_event_job(void)
{
    const struct ls_symbols *s = &ls_symbols;
    void **slot = ls_slot_find_exported(s->event_job, s->load_job);

    if (slot == NULL || !ls_statement_session_init()) {
        return false;
    }
    usual = (bool (*)(void *, void *, void *))*slot;
    atomic_store(&is_hooked, ls_slot_replace((void *)slot, (ls_slot_function *)load_job));
    return atomic_load(&is_hooked);
}

bool ls_event_job_is_hooked(void)
{
    return atomic_load(&is_hooked);
}

void ls_event_job_intercept(const struct ls_job_gate *g)
{
    atomic_store(&gate, g);
}
