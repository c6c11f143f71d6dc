/* A thread carries out the steps of transparent/rules/sequence_exchange.h, with a session of its
 * own. */
#include "plugin/provider/transparent/client/sequence_rows.h"

#include "plugin/provider/mariadb/hooks/sequence_values.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/provider/node/abilities.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/transparent/client/reservations.h"
#include "plugin/server/constants.h"
#include "plugin/sql/rewrite.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 2000;
constexpr int64_t RETRY_US = 100'000;
#define LIST                                                                                       \
    "SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES"                               \
    " WHERE TABLE_TYPE = 'SEQUENCE' AND ENGINE = 'InnoDB'"
#define VISIT "SET @visited = SETVAL("
#define FLUSH "FLUSH LOCAL TABLES "
#define PROBE "SELECT 1 FROM "
#define PROBE_END " LIMIT 0" /* to read its row would wait for the caller */
constexpr int PROBES_MAX = 500;

struct flush {
    struct flush *next;
    bool has_waited;
    char text[];
};

struct ls_sequence_rows {
    struct ls_provider *p;
    ls_thread thread;
    bool has_thread;
    bool stops;            /* guarded by the lock of p->sequences, like the next */
    struct flush *flushes; /* that are due; the thread works on the first */
};

/* This node's work in one exchange. */
struct job {
    struct ls_sequence_rows *rows;
    struct ls_exchange_part part;
    struct ls_own_session session;
    bool has_session;
    char **visits; /* a statement for each sequence */
    size_t count;
    bool must_repeat; /* the last visit */
};

static bool is_wanted(const struct job *j)
{
    struct ls_sequences *all = j->rows->p->sequences;

    ls_mutex_lock(&all->lock);
    const bool is = !j->rows->stops && ls_exchange_has_part(&all->exchange, &j->part);
    ls_mutex_unlock(&all->lock);
    (void)ls_server_forget_kill(); /* by DDL, of the last query */
    return is && !ls_server_is_shutting_down();
}

/* A report is lost only with the primary component, which ends the job. */
static void send_report(struct job *j, struct ls_sequence_report r)
{
    uint8_t bytes[LS_SEQUENCE_REPORT_SIZE];
    struct ls_engine *e = ls_node_use_engine(j->rows->p);

    r.since = j->part.since;
    j->part.rows_sent += r.kind == LS_SEQUENCE_ROW;
    ls_sequence_report_encode(&r, bytes);
    if (e != NULL) {
        (void)ls_engine_submit_control(e, LS_ENTRY_RECORD, bytes, sizeof(bytes));
        ls_node_drop_engine(j->rows->p);
    }
}

static void report_row(void *job, struct ls_sequence *s)
{
    struct job *j = job;
    struct ls_sequence_use u;

    j->must_repeat = !ls_sequence_use_begin(&u, j->rows->p, s);
    if (!j->must_repeat) {
        ls_sequence_use_read(&u);
        send_report(j, (struct ls_sequence_report){
                           .kind = LS_SEQUENCE_ROW, .name = u.slot->name, .ceiling = u.ceiling});
        ls_sequence_use_end(&u);
    }
}

static void raise_other_rows(void *job, struct ls_sequence *s)
{
    struct job *j = job;
    struct ls_sequences *all = j->rows->p->sequences;
    struct ls_sequence_use u;

    j->must_repeat = !ls_sequence_use_begin(&u, j->rows->p, s);
    if (j->must_repeat) {
        return;
    }
    ls_sequence_use_read(&u);
    ls_mutex_lock(&all->lock);
    const bool is_ahead = ls_exchange_must_raise(&all->exchange, &u.slot->reported, u.ceiling);
    ls_mutex_unlock(&all->lock);
    j->must_repeat = is_ahead && ls_reservation_order(
                                     &u, u.ceiling, (struct ls_reservation){.until = u.ceiling}) !=
                                     LS_REQUEST_PASSED;
    ls_sequence_use_end(&u);
}

static char *put_name(char *out, const struct ls_piece name[2])
{
    out = ls_sql_quote(out, name[0].data, name[0].len);
    return ls_sql_quote(stpcpy(out, "."), name[1].data, name[1].len);
}

static void add_visit(void *job, const struct ls_own_row *row)
{
    struct job *j = job;
    const struct ls_piece name[2] = {{row->values[0], row->lengths[0]},
                                     {row->values[1], row->lengths[1]}};
    char *text = ls_alloc_raw(sizeof(VISIT "``.``, 0)") + 2 * (name[0].len + name[1].len));
    char **visits = (char **)ls_resize_array((void *)j->visits, j->count + 1, sizeof(*visits));

    (void)stpcpy(put_name(stpcpy(text, VISIT), name), ", 0)");
    j->visits = visits;
    j->visits[j->count++] = text;
}

/* Waits for locks for as long as it takes. */
static void run_query(struct job *j, const char *text, ls_own_row_fn *fn)
{
    while (is_wanted(j)) {
        j->must_repeat = false;
        const unsigned error = ls_own_session_query(&j->session, text, fn, j);

        if (!j->must_repeat && !ls_local_sql_has_met_lock(error)) {
            if (error != 0 && error != LS_ER_NO_SUCH_TABLE) {
                ls_warn("Cannot compare a sequence with the other nodes (error %u in: %s). Values "
                        "that this node drew before cluster.transparent was turned on may be drawn "
                        "again. Raise the sequence above them with SETVAL()",
                        error, text);
            }
            return;
        }
        ls_thread_sleep(RETRY_US);
    }
}

static void visit_all(struct job *j, ls_sequence_handler *fn)
{
    ls_sequence_values_visit(fn, j);
    for (size_t i = 0; i < j->count; i++) {
        run_query(j, j->visits[i], NULL);
    }
    ls_sequence_values_visit(NULL, NULL);
}

/* Reports the row of each sequence. A server without the hook is skipped, because a visit would
 * really set the sequence there. */
static void report_rows(struct job *j)
{
    j->has_session = ls_own_session_known() && !ls_node_abilities_lack(LS_CAN_SHARE_SEQUENCES);
    if (j->has_session) {
        (void)ls_own_session_open(&j->session); /* if that fails, so does the first query */
        run_query(j, LIST, add_visit);
        visit_all(j, report_row);
    }
}

static enum ls_exchange_step next_step(struct job *j)
{
    struct ls_sequences *all = j->rows->p->sequences;
    const bool are_rows_final =
        ls_transparent_since() == j->part.since && !ls_sequence_values_are_drawn_locally();

    if (!is_wanted(j)) {
        return LS_EXCHANGE_END;
    }
    ls_mutex_lock(&all->lock);
    const enum ls_exchange_step step = ls_exchange_step(&all->exchange, &j->part, are_rows_final);
    ls_mutex_unlock(&all->lock);
    return step;
}

static void run_job(struct job *j)
{
    for (enum ls_exchange_step step = next_step(j); step != LS_EXCHANGE_END; step = next_step(j)) {
        switch (step) {
        case LS_EXCHANGE_SEND_ROWS:
            report_rows(j);
            break;
        case LS_EXCHANGE_SEND_LISTED:
            send_report(j, (struct ls_sequence_report){.kind = LS_SEQUENCES_LISTED});
            break;
        case LS_EXCHANGE_RAISE_ROWS:
            visit_all(j, raise_other_rows);
            break;
        case LS_EXCHANGE_SEND_READY:
            send_report(j, (struct ls_sequence_report){.kind = LS_SEQUENCES_READY});
            break;
        case LS_EXCHANGE_WAIT:
        case LS_EXCHANGE_END:
            ls_thread_sleep(POLL_US);
            break;
        }
    }
    if (j->has_session) {
        ls_own_session_close(&j->session);
    }
    for (size_t i = 0; i < j->count; i++) {
        free(j->visits[i]);
    }
    free((void *)j->visits);
}

/* Tries the first flush, and moves it to the end if it has met a lock. Only its first attempt
 * waits, because appliers queue behind it. With the lock held. */
static void try_flush(struct ls_sequence_rows *r)
{
    struct flush *f = r->flushes, **end = &r->flushes;
    struct ls_own_session s;

    ls_mutex_unlock(&r->p->sequences->lock);
    const bool has_met_lock =
        ls_own_session_open(&s) &&
        (!f->has_waited ||
         ls_own_session_query(&s, "SET lock_wait_timeout = 0", NULL, NULL) == 0) &&
        ls_local_sql_has_met_lock(ls_own_session_query(&s, f->text, NULL, NULL));
    ls_own_session_close(&s);
    if (has_met_lock && f->has_waited) {
        ls_thread_sleep(RETRY_US);
    }
    ls_mutex_lock(&r->p->sequences->lock);
    r->flushes = f->next;
    if (!has_met_lock) {
        free(f);
        return;
    }
    while (*end != NULL) {
        end = &(*end)->next;
    }
    f->next = NULL;
    f->has_waited = true;
    *end = f;
}

/* Queues the flush, which it then owns. Drops it if an equal one is queued and has not begun. */
static void add_flush(struct ls_sequence_rows *r, struct flush *f)
{
    struct flush **end = &r->flushes;
    bool is_due = false;

    ls_mutex_lock(&r->p->sequences->lock);
    for (; *end != NULL; end = &(*end)->next) {
        is_due |= end != &r->flushes && !(*end)->has_waited && strcmp((*end)->text, f->text) == 0;
    }
    if (is_due) {
        free(f);
    } else {
        *end = f;
    }
    ls_cond_broadcast(&r->p->sequences->changed);
    ls_mutex_unlock(&r->p->sequences->lock);
}

/* A flush that waits for the sequence keeps a query from opening it, which the probe finds out. */
void ls_sequence_rows_drop_cache(struct ls_sequence_rows *r, const struct ls_piece name[2])
{
    if (!r->has_thread || !ls_own_session_known()) {
        return;
    }
    const size_t name_size = sizeof("``.``") + 2 * (name[0].len + name[1].len);
    struct flush *f = ls_alloc(sizeof(*f) + sizeof(FLUSH) + name_size);
    char *probe = ls_alloc_raw(sizeof(PROBE PROBE_END) + name_size);

    *put_name(stpcpy(f->text, FLUSH), name) = '\0';
    (void)stpcpy(put_name(stpcpy(probe, PROBE), name), PROBE_END);
    add_flush(r, f);
    for (int i = 0; i < PROBES_MAX && !ls_server_is_killed() &&
                    ls_local_sql_ask(probe, LS_HURRIED, NULL, NULL) == 0;
         i++) {
        ls_thread_sleep(POLL_US);
    }
    free(probe);
}

static void *run(void *arg)
{
    struct ls_sequence_rows *r = arg;
    struct ls_sequences *all = r->p->sequences;

    ls_mutex_lock(&all->lock);
    while (!r->stops) {
        struct job j = {.rows = r};

        if (!ls_exchange_take_part(&all->exchange, &j.part)) {
            if (r->flushes != NULL) {
                try_flush(r);
            } else {
                ls_cond_wait(&all->changed, &all->lock);
            }
            continue;
        }
        ls_mutex_unlock(&all->lock);
        run_job(&j);
        ls_mutex_lock(&all->lock);
    }
    ls_mutex_unlock(&all->lock);
    return NULL;
}

struct ls_sequence_rows *ls_sequence_rows_start(struct ls_provider *p)
{
    struct ls_sequence_rows *r = ls_alloc(sizeof(*r));

    r->p = p;
    r->has_thread = ls_thread_start(&r->thread, "ls-sequences", run, r);
    if (!r->has_thread) {
        ls_warn("Cannot start a thread: NEXTVAL will fail if cluster.transparent is turned on. "
                "Raise the limit of threads, and restart this node");
    }
    return r;
}

void ls_sequence_rows_stop(struct ls_sequence_rows *r)
{
    ls_mutex_lock(&r->p->sequences->lock);
    r->stops = true;
    ls_cond_broadcast(&r->p->sequences->changed);
    ls_mutex_unlock(&r->p->sequences->lock);
    if (r->has_thread) {
        ls_thread_join(r->thread);
    }
    while (r->flushes != NULL) {
        struct flush *f = r->flushes;

        r->flushes = f->next;
        free(f);
    }
    free(r);
}
