/* See event_fence.h. */
#include "plugin/provider/node/event_fence.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/sql/event_clauses.h"
#include "plugin/sql/search.h"

#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdlib.h>

static ls_mutex fence = LS_MUTEX_STATIC;
static _Thread_local bool holds_fence;
static _Atomic uint64_t changes;
static _Atomic int64_t disabled_seqno, disabled_us;

void ls_event_fence_begin_statement(int64_t seqno, const void *events, size_t size)
{
    struct ls_rewrite_query query = {.text = {"", 0, 0}};
    struct ls_event_clauses clauses;

    if (!ls_rewrite_read(events, size, &query)) {
        return;
    }
    const struct ls_statement st = ls_statement_parse(&query.text);
    const struct ls_logged_sql words = {query.text.at, query.text.len, ""};
    if (!holds_fence && (st.target == LS_ON_EVENT || ls_words_has(&words, LS_EVENT_TABLE))) {
        ls_mutex_lock(&fence);
        holds_fence = true;
    }
    if (ls_event_clauses_read(&st, &clauses) && clauses.status > LS_EVENT_ENABLED) {
        atomic_store(&disabled_us, ls_clock_us());
        atomic_store(&disabled_seqno, seqno);
    }
    free(query.memory);
}

void ls_event_fence_end_statement(void)
{
    if (holds_fence) {
        holds_fence = false;
        atomic_fetch_add(&changes, 1);
        ls_mutex_unlock(&fence);
    }
}

struct ls_event_news ls_event_fence_news(void)
{
    return (struct ls_event_news){atomic_load(&changes), atomic_load(&disabled_seqno),
                                  atomic_load(&disabled_us)};
}

void ls_event_fence_enter(void)
{
    ls_mutex_lock(&fence);
}

void ls_event_fence_leave(void)
{
    ls_mutex_unlock(&fence);
}

void ls_event_fence_drain(void)
{
    ls_event_fence_enter();
    ls_event_fence_leave();
}
