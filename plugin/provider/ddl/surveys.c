/* Keeps the most recent surveys. One that is forgotten costs only a second reading. */
#include "plugin/provider/ddl/surveys.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/ddl/sorted.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/order/trx.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

#define KEPT 64
#define OPEN_US (4 * (int64_t)LS_SURVEY_REPEAT_US) /* after a question, as its origin can crash */
#define COMMIT_WAIT_US 10000000 /* the reader may be waiting for that transaction's locks */
#define CHECK_US 20000
#define LOCK_US 500000
#define LOCK_ATTEMPTS 20

struct survey {
    struct ls_provider *provider;
    uint64_t id;
    int64_t seqno; /* of the last question */
    struct ls_survey_table table;
    struct ls_hash128 key;
    char *query;
    int64_t open_until_us;
    bool has_reader, is_read;
    struct ls_own_session *session; /* the reader's, while it can be interrupted */
    struct ls_survey_reading reading;
    struct ls_answers answers;
};

struct ls_surveys {
    ls_mutex lock; /* guards all but the last */
    ls_cond changed;
    bool halted;
    struct survey at[KEPT];
    atomic_bool any_open; /* may be true for too long */
};

static bool is_open(const struct survey *s)
{
    return ls_clock_us() < s->open_until_us;
}

static struct survey *find(struct ls_surveys *all, uint64_t id)
{
    for (struct survey *s = all->at; s < all->at + KEPT; s++) {
        if (s->query != NULL && s->id == id) {
            return s;
        }
    }
    return NULL;
}

/* Replaces the oldest one. NULL: all are in use, until the question is repeated. */
static struct survey *add(struct ls_provider *p, const struct ls_survey *question)
{
    struct ls_surveys *all = p->apply->surveys;
    struct survey *oldest = NULL;

    for (struct survey *s = all->at; s < all->at + KEPT; s++) {
        if (!s->has_reader && !is_open(s) && (oldest == NULL || s->seqno < oldest->seqno)) {
            oldest = s;
        }
    }
    if (oldest != NULL) {
        free(oldest->query);
        *oldest = (struct survey){.provider = p,
                                  .id = question->id,
                                  .table = question->table,
                                  .key = ls_sorted_key(question->table.db, question->table.name),
                                  .query = ls_strdup(question->query)};
    }
    return oldest;
}

static void interrupt_reader(const struct survey *s)
{
    if (s->session != NULL && !s->is_read) {
        ls_server_interrupt(s->session->own.connection);
    }
}

static void close_survey(struct survey *s)
{
    s->open_until_us = 0;
    interrupt_reader(s);
}

/* A question with a higher seqno outdates the readings, because the table was written. */
static struct survey *open_survey(struct ls_provider *p, const struct ls_survey *question)
{
    struct survey *s = find(p->apply->surveys, question->id);

    if (s == NULL && (s = add(p, question)) == NULL) {
        return NULL;
    }
    if (question->seqno > s->seqno) {
        s->seqno = question->seqno;
        s->is_read = false;
        s->answers.count = 0;
        interrupt_reader(s);
    }
    s->open_until_us = ls_clock_us() + OPEN_US;
    atomic_store(&p->apply->surveys->any_open, true);
    return s;
}

/* ---- reading ---- */

void ls_surveys_send(struct ls_provider *p, const struct ls_survey *entry)
{
    struct ls_engine *e = ls_node_use_engine(p);
    size_t size = 0;

    if (e != NULL) {
        void *bytes = ls_survey_encode(entry, &size);
        (void)ls_engine_submit_control(e, LS_ENTRY_RECORD, bytes, size);
        free(bytes);
        ls_node_drop_engine(p);
    }
}

/* The lock is held, and is released meanwhile. */
static void send_answer(const struct survey *s)
{
    struct ls_provider *p = s->provider;
    const struct ls_survey answer = {
        .kind = LS_SURVEY_ANSWER, .id = s->id, .seqno = s->seqno, .reading = s->reading};

    ls_mutex_unlock(&p->apply->surveys->lock);
    ls_surveys_send(p, &answer);
    ls_mutex_lock(&p->apply->surveys->lock);
}

static void note_value(void *ctx, const struct ls_own_row *row)
{
    struct ls_survey_reading *r = ctx;

    ls_text_copy(r->value, sizeof(r->value), row->values[0] != NULL ? row->values[0] : "");
}

/* A write to a table that is not replicated passes neither the provider nor the log. So the reader
 * locks such a table, until the statement asks for it and thereby keeps the writers out itself. */
struct reader {
    struct survey *survey;
    bool has_lock;
    unsigned lock_attempts;
    int64_t lock_upto; /* the last seqno that was delivered while the survey was open */
};

static void unlock_table(struct reader *r)
{
    if (r->has_lock) {
        ls_table_locks_release(r->survey->table.db, r->survey->table.name, LS_TABLE_LOCK_READ_ONLY);
        r->has_lock = false;
    }
}

/* False: it is to be tried again. */
static bool try_reading(struct reader *r, int64_t seqno, struct ls_survey_reading *out)
{
    const struct survey *s = r->survey;

    *out = (struct ls_survey_reading){.error = LS_ER_NOT_SUPPORTED_YET};
    unlock_table(r);
    if (ls_monitor_position(&s->provider->apply_order) < seqno) {
        ls_thread_sleep(CHECK_US);
        return false;
    }
    if (s->session == NULL) {
        return true;
    }
    if (s->table.is_local && ls_table_locks_known()) {
        r->has_lock =
            ls_table_locks_take(s->table.db, s->table.name, LS_TABLE_LOCK_READ_ONLY, LOCK_US);
        if (!r->has_lock) {
            out->error = LS_ER_LOCK_WAIT_TIMEOUT;
            return ++r->lock_attempts >= LOCK_ATTEMPTS;
        }
    }
    out->error = ls_own_session_query(s->session, s->query, note_value, out);
    return !ls_local_sql_has_met_lock(out->error);
}

/* The state's lock is held, and is released meanwhile. The table stays locked after the survey's
 * end while this node has yet to come to the statement. */
static void rest(struct reader *r)
{
    struct ls_provider *p = r->survey->provider;
    struct ls_surveys *all = p->apply->surveys;
    const bool was_open = is_open(r->survey);
    int64_t waiter;

    ls_cond_wait_until(&all->changed, &all->lock, ls_clock_us() + CHECK_US);
    r->lock_upto = was_open ? atomic_load(&p->delivered_seqno) : r->lock_upto;
    const bool is_over = all->halted || (!is_open(r->survey) &&
                                         ls_monitor_position(&p->apply_order) >= r->lock_upto);
    ls_mutex_unlock(&all->lock);
    if (r->has_lock && (is_over || ls_server_is_killed() ||
                        ls_running_waits_for_me(&p->running, INT64_MAX, &waiter))) {
        unlock_table(r);
    }
    ls_mutex_lock(&all->lock);
}

static void *run_reader(void *arg)
{
    struct survey *s = arg;
    struct ls_surveys *all = s->provider->apply->surveys;
    struct reader reader = {.survey = s};
    struct ls_survey_reading reading;
    struct ls_own_session session;
    const bool is_usable = ls_own_session_known() && ls_own_session_open(&session);

    ls_mutex_lock(&all->lock);
    s->session = is_usable ? &session : NULL;
    while (is_open(s) || reader.has_lock) {
        const int64_t seqno = s->seqno;

        if (s->is_read || !is_open(s)) {
            rest(&reader);
            continue;
        }
        ls_mutex_unlock(&all->lock);
        const bool is_read = try_reading(&reader, seqno, &reading);
        ls_mutex_lock(&all->lock);
        if (is_read && seqno == s->seqno) {
            s->reading = reading;
            s->is_read = true;
            send_answer(s);
        }
    }
    s->session = NULL;
    ls_mutex_unlock(&all->lock);
    if (ls_own_session_known()) {
        ls_own_session_close(&session);
    }
    ls_mutex_lock(&all->lock);
    s->has_reader = false;
    ls_cond_broadcast(&all->changed);
    ls_mutex_unlock(&all->lock);
    return NULL;
}

/* ---- the log's entries ---- */

static bool may_read(const struct ls_provider *p)
{
    return !p->apply->surveys->halted && atomic_load(&p->state.phase) >= LS_PHASE_JOINED &&
           atomic_load(&p->state.storage_up) && !atomic_load(&p->state.inconsistent);
}

static void take_question(struct ls_provider *p, const struct ls_survey *question)
{
    struct survey *s = may_read(p) ? open_survey(p, question) : NULL;
    ls_thread reader;

    if (s == NULL) {
        return;
    }
    if (s->is_read && ls_answers_find(&s->answers, &p->cluster.self) == NULL) {
        send_answer(s);
    } else if (!s->is_read && !s->has_reader &&
               ls_thread_start(&reader, "ls-survey", run_reader, s)) {
        s->has_reader = true;
        ls_thread_detach(reader);
    }
}

void ls_surveys_deliver(struct ls_provider *p, const struct ls_entry *e,
                        const struct ls_survey *entry)
{
    struct ls_surveys *all = p->apply->surveys;

    ls_mutex_lock(&all->lock);
    struct survey *s = find(all, entry->id);
    if (entry->kind == LS_SURVEY_ASK) {
        take_question(p, entry);
    } else if (entry->kind == LS_SURVEY_ANSWER && s != NULL && s->seqno == entry->seqno) {
        ls_answers_add(&s->answers, &e->sub.origin, &entry->reading);
    } else if (entry->kind == LS_SURVEY_CLOSE && s != NULL) {
        close_survey(s);
    }
    ls_cond_broadcast(&all->changed);
    ls_mutex_unlock(&all->lock);
}

/* ---- for the origin ---- */

void ls_surveys_supply(struct ls_provider *p, const struct ls_survey *question,
                       const struct ls_survey_reading *reading)
{
    ls_mutex_lock(&p->apply->surveys->lock);
    struct survey *s = open_survey(p, question);
    if (s != NULL) {
        s->reading = *reading;
        s->is_read = true;
    }
    ls_mutex_unlock(&p->apply->surveys->lock);
}

void ls_surveys_await(struct ls_provider *p, const struct ls_survey *question, int64_t until_us,
                      struct ls_answers *answers)
{
    struct ls_surveys *all = p->apply->surveys;
    const size_t known = answers->count;

    ls_mutex_lock(&all->lock);
    do {
        const struct survey *s = find(all, question->id);
        if (s != NULL && s->seqno == question->seqno) {
            *answers = s->answers;
        }
    } while (answers->count == known && ls_cond_wait_until(&all->changed, &all->lock, until_us));
    ls_mutex_unlock(&all->lock);
}

/* ---- for writers and appliers ---- */

static bool writes_surveyed_table(struct ls_surveys *all, const struct ls_trx *trx)
{
    bool any_open = false, writes = false;
    struct ls_ws_key key;

    if (!atomic_load(&all->any_open)) {
        return false;
    }
    ls_mutex_lock(&all->lock);
    for (const struct survey *s = all->at; s < all->at + KEPT; s++) {
        if (s->open_until_us != 0 && is_open(s)) {
            any_open = true;
            writes = writes || ls_ws_find_key(trx->builder, &s->key, &key) >= 0;
        }
    }
    atomic_store(&all->any_open, any_open);
    ls_mutex_unlock(&all->lock);
    return writes;
}

static bool is_aborted(struct ls_trx *trx)
{
    ls_mutex_lock(&trx->lock);
    const bool aborted = trx->state != LS_TRX_EXECUTING;
    ls_mutex_unlock(&trx->lock);
    return aborted || ls_server_is_killed();
}

/* The reader waits for a session with LOCK TABLES, so that one commits. */
bool ls_surveys_refuse_commit(struct ls_provider *p, struct ls_trx *trx)
{
    if (!writes_surveyed_table(p->apply->surveys, trx) || ls_server_holds_table_locks()) {
        return false;
    }
    const int64_t until_us = ls_clock_us() + COMMIT_WAIT_US;
    bool waits = true;

    ls_server_wait_begin();
    while (waits && !is_aborted(trx) && ls_clock_us() < until_us) {
        ls_thread_sleep(CHECK_US);
        waits = writes_surveyed_table(p->apply->surveys, trx);
    }
    ls_server_wait_end();
    return waits;
}

/* The origin has made sure that no write-set on the table lies between the question and the
 * statement. */
bool ls_surveys_premise_holds(struct ls_provider *p, const struct ls_survey *premise)
{
    struct ls_surveys *all = p->apply->surveys;
    struct ls_survey_reading reading = {};

    ls_mutex_lock(&all->lock);
    const struct survey *s = find(all, premise->id);
    if (s != NULL && s->is_read && s->seqno == premise->seqno && s->reading.error == 0) {
        reading = s->reading;
    }
    ls_mutex_unlock(&all->lock);
    if (reading.value[0] == '\0') {
        reading.error = ls_local_sql_ask(premise->query, LS_PATIENT, note_value, &reading);
    }
    return reading.error == 0 && strcmp(reading.value, premise->reading.value) == 0;
}

/* ---- start and end ---- */

void ls_surveys_start(struct ls_provider *p)
{
    struct ls_surveys *all = p->apply->surveys = ls_alloc(sizeof(*all));

    ls_mutex_init(&all->lock);
    ls_cond_init(&all->changed);
    all->halted = true;
}

void ls_surveys_connected(struct ls_provider *p)
{
    ls_mutex_lock(&p->apply->surveys->lock);
    p->apply->surveys->halted = false;
    ls_mutex_unlock(&p->apply->surveys->lock);
}

void ls_surveys_halt(struct ls_provider *p)
{
    struct ls_surveys *all = p->apply->surveys;

    ls_mutex_lock(&all->lock);
    all->halted = true;
    for (struct survey *s = all->at; s < all->at + KEPT; s++) {
        while (s->has_reader) { /* a query that has not begun forgets an interruption */
            close_survey(s);
            ls_cond_broadcast(&all->changed);
            ls_cond_wait_until(&all->changed, &all->lock, ls_clock_us() + CHECK_US);
        }
        s->is_read = false; /* the next connection may have another database */
    }
    ls_mutex_unlock(&all->lock);
}

void ls_surveys_stop(struct ls_provider *p)
{
    struct ls_surveys *all = p->apply->surveys;

    ls_surveys_halt(p);
    for (size_t i = 0; i < KEPT; i++) {
        free(all->at[i].query);
    }
    ls_cond_destroy(&all->changed);
    ls_mutex_destroy(&all->lock);
    free(all);
}
