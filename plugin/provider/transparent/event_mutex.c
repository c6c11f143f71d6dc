/* See event_mutex.h. */
#include "plugin/provider/transparent/event_mutex.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/sql/event_clauses.h"
#include "plugin/sql/search.h"

#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdlib.h>

static ls_mutex mutex = LS_MUTEX_STATIC;
static thread_local bool holds_mutex;
static _Atomic uint64_t changes;
static _Atomic int64_t disabled_seqno, disabled_us;

void ls_event_mutex_begin_statement(int64_t seqno, const void *events, size_t size)
{
    struct ls_rewrite_query query = {.text = {"", 0, 0}};
    struct ls_event_clauses clauses;

    if (!ls_rewrite_read(events, size, &query)) {
        return;
    }
    const struct ls_statement st = ls_statement_parse(&query.text);
    const struct ls_logged_sql words = {query.text.at, query.text.len, ""};
    if (!holds_mutex && (st.target == LS_ON_EVENT || ls_words_has(&words, LS_EVENT_TABLE))) {
        ls_mutex_lock(&mutex);
        holds_mutex = true;
    }
    if (ls_event_clauses_read(&st, &clauses) && clauses.status > LS_EVENT_ENABLED) {
        atomic_store(&disabled_us, ls_clock_us());
        atomic_store(&disabled_seqno, seqno);
    }
    free(query.memory);
}

void ls_event_mutex_end_statement(void)
{
    if (holds_mutex) {
        holds_mutex = false;
        atomic_fetch_add(&changes, 1);
        ls_mutex_unlock(&mutex);
    }
}

struct ls_event_news ls_event_read_news(void)
{
    return (struct ls_event_news){atomic_load(&changes), atomic_load(&disabled_seqno),
                                  atomic_load(&disabled_us)};
}

void ls_event_mutex_lock(void)
{
    ls_mutex_lock(&mutex);
}

void ls_event_mutex_unlock(void)
{
    ls_mutex_unlock(&mutex);
}

void ls_event_mutex_drain(void)
{
    ls_event_mutex_lock();
    ls_event_mutex_unlock();
}
