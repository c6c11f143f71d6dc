/* See event_statements.h. */
#include "plugin/provider/transparent/event_statements.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"

#include "plugin/binlog/table_writes.h"
#include "plugin/sql/event_clauses.h"
#include "plugin/sql/search.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

/* ---- the mutex ---- */

static ls_mutex mutex = LS_MUTEX_STATIC;
static thread_local bool holds_mutex;
static _Atomic uint64_t changes, loads;
static _Atomic int64_t disabled_seqno, disabled_us;

/* Another schema's table of that name only costs a round of the aligner. */
static bool loads_events(const struct ls_statement *st)
{
    const struct ls_lexer table = ls_lexer_bare(&st->object.name);

    return (st->verb == LS_VERB_INSERT || st->verb == LS_VERB_REPLACE) &&
           ls_lexer_is(&table, "event");
}

void ls_event_mutex_begin_statement(int64_t seqno, const void *events, size_t size)
{
    struct ls_rewrite_query query = {.text = {"", 0, 0}};
    struct ls_event_clauses clauses;

    if (!ls_rewrite_read(events, size, &query)) {
        return;
    }
    const struct ls_statement st = ls_statement_parse(&query.text);
    const struct ls_logged_sql words = {query.text.at, query.text.len, ""};
    if (!holds_mutex &&
        (st.target == LS_ON_EVENT || loads_events(&st) || ls_words_has(&words, LS_EVENT_TABLE))) {
        ls_mutex_lock(&mutex);
        holds_mutex = true;
        atomic_fetch_add(&loads, loads_events(&st));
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
    return (struct ls_event_news){atomic_load(&changes), atomic_load(&loads),
                                  atomic_load(&disabled_seqno), atomic_load(&disabled_us)};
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

/* ---- the binary log ---- */

#define TABLE "mysql." LS_EVENT_TABLE
constexpr size_t RECORD_BYTES_MAX = 8192;

static bool is_text(struct ls_piece piece, const char *text)
{
    return piece.len == strlen(text) && memcmp(piece.data, text, piece.len) == 0;
}

/* These are the beginnings of the statements of transparent/events/share.c. */
static bool is_own_statement(struct ls_piece events)
{
    static const char *const beginnings[] = {
        "CREATE TABLE IF NOT EXISTS " TABLE " (", "INSERT INTO " TABLE " VALUES ",
        "UPDATE " TABLE " SET ", "DELETE FROM " TABLE " WHERE "};
    struct ls_rewrite_query query = {};
    bool is_own = false;

    if (!ls_rewrite_read(events.data, events.len, &query)) {
        return false;
    }
    for (size_t i = 0; i < sizeof(beginnings) / sizeof(beginnings[0]); i++) {
        const size_t len = strlen(beginnings[i]);
        is_own |= query.text.len >= len && memcmp(query.text.at, beginnings[i], len) == 0;
    }
    free(query.memory);
    return is_own;
}

struct tables {
    bool has_own, has_other;
};

static void note_table(void *ctx, const struct ls_row_event *e)
{
    struct tables *t = ctx;
    const bool is_own = is_text(e->schema, "mysql") && is_text(e->table, LS_EVENT_TABLE);

    t->has_own |= is_own;
    t->has_other |= !is_own;
}

bool ls_event_records_are_only_change(uint32_t flags, struct ls_piece events)
{
    struct tables t = {};

    if (ls_ws_is_fragment(flags) || events.len == 0 || events.len > RECORD_BYTES_MAX ||
        memmem(events.data, events.len, LS_EVENT_TABLE, strlen(LS_EVENT_TABLE)) == NULL) {
        return false;
    }
    if ((flags & LS_WS_ISOLATION) != 0) {
        return is_own_statement(events);
    }
    return ls_table_writes_each(events, note_table, &t) && t.has_own && !t.has_other;
}

bool ls_event_records_may_exist(void)
{
    return !ls_frm_is_missing("mysql", LS_EVENT_TABLE);
}
