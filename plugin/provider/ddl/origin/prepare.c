/* See prepare.h. */
#include "plugin/provider/ddl/origin/prepare.h"

#include "plugin/provider/client/locked.h"
#include "plugin/provider/ddl/origin/create_select.h"
#include "plugin/provider/ddl/origin/dump_keys.h"
#include "plugin/provider/ddl/origin/request.h"
#include "plugin/provider/ddl/origin/statement.h"
#include "plugin/provider/ddl/origin/survey.h"
#include "plugin/provider/ddl/origin/to_innodb.h"
#include "plugin/provider/ddl/origin/writes.h"
#include "plugin/provider/ddl/table_facts.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/alter_table.h"
#include "plugin/provider/mariadb/hooks/create_table.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/routine_grants.h"
#include "plugin/provider/mariadb/server/checks/unreplicated.h"
#include "plugin/provider/mariadb/server/session/client_socket.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/provider/mariadb/server/sql/query_event.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/node/state.h"
#include "plugin/records/facts.h"
#include "plugin/records/note.h"
#include "plugin/sql/misread.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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
    while (ls_state_accepts_commits(p) && !ls_client_stops_waiting() &&
           ls_monitor_wait(&p->apply_order, seqno, ls_clock_us() + LS_LOCKED_CHECK_US, NULL,
                           NULL) == LS_E_TIMEOUT) {
    }
    ls_server_wait_end();
}

/* *cause explains LS_COPIES_UNKNOWN and LS_COPIES_OTHER_ROWS. */
static enum ls_copies compare(const struct ls_copies_question *q, const char **cause)
{
    struct ls_provider *p = atomic_load(&served);

    if (p == NULL) {
        return LS_COPIES_EQUAL;
    }
    const struct ls_copies_verdict *v = &ls_survey_run(p, q)->verdict;
    *cause = v->cause;
    return v->copies;
}

static bool order_event(const struct ls_table_name *t, const wsrep_buf_t *event)
{
    struct ls_provider *p = atomic_load(&served);
    const wsrep_buf_t parts[] = {{t->db, strlen(t->db)}, {t->table, strlen(t->table)}};
    const wsrep_key_t key = {parts, 2};
    size_t note_size = 0;

    if (p == NULL) {
        return false;
    }
    void *note = ls_note_make(&key, 1, LS_REPEAT_ALWAYS, &note_size);
    const int64_t seqno =
        ls_toi_order_for_appliers(p, &key, event, &(wsrep_buf_t){note, note_size}, true);
    free(note);
    catch_up();
    return seqno != LS_SEQNO_UNDEFINED;
}

/* Orders a statement that this node has executed already, so that no applier is stricter. */
static bool order_executed(const struct ls_table_name *t, const wsrep_buf_t *event)
{
    struct ls_rewrite_query query;
    void *trusted = NULL;
    size_t len = 0, size = 0;

    if (ls_rewrite_read(event->ptr, event->len, &query)) {
        char *text = ls_exempt_add_trust_comment(&query.text, &len);

        if (text != NULL) {
            trusted = ls_rewrite_text(event->ptr, event->len, (struct ls_piece){text, len}, &size);
        }
        free(text);
        free(query.memory);
    }
    const bool is_ordered = order_event(t, trusted != NULL ? &(wsrep_buf_t){trusted, size} : event);
    free(trusted);
    return is_ordered;
}

/* Has all nodes execute this statement, although the client's has failed or was killed. */
static void clean_up(const struct ls_table_name *t, const char *statement)
{
    size_t size = 0;
    void *event = ls_query_event_create(statement, &size);

    (void)order_event(t, &(wsrep_buf_t){event, size});
    free(event);
}

static bool refuses_writes(void)
{
    const struct ls_provider *p = atomic_load(&served);

    return p != NULL && ls_replica_refuses_write(p);
}

/* ---- ALTER TABLE ---- */

/* Only a crash in a sort leaves that column behind. */
static bool drop_sort_column(const struct ls_table_facts *t)
{
    const struct ls_column_facts *column = ls_existing_rows_column(t, LS_EXISTING_ROWS_SORT_COLUMN);
    char *undo = ls_existing_rows_sort_undo(&t->name);
    const bool ok = column == NULL || !column->generated || ls_nested_execute_utf8(undo);

    free(undo);
    return ok;
}

/* A first statement that is killed may be executed all the same, once it is ordered. */
static bool sort(const struct ls_table_facts *t, const struct ls_needs *needs, const char *cause)
{
    struct ls_ddl_outer *outer = &ls_ddl_request()->outer;
    char *begin = ls_existing_rows_sort_begin(t), *end = ls_existing_rows_sort_end(t, needs);
    const unsigned long ordered = outer->ordered;

    ls_info("Sorting table %s.%s for the ALTER TABLE of connection %lu, because %s", t->name.db,
            t->name.table, ls_server_connection_id(), cause);
    const bool ok = ls_nested_execute_utf8(begin) && ls_nested_execute_utf8(end);
    const struct ls_column_facts *namesake =
        ls_existing_rows_column(t, LS_EXISTING_ROWS_SORT_COLUMN);
    if (ok) {
        snprintf(outer->completion.warning, sizeof(outer->completion.warning),
                 "Table %.64s.%.64s was sorted first, because %s. The rows were numbered by their "
                 "values, and not in the order of their insertion",
                 t->name.db, t->name.table, cause);
    } else if (outer->ordered != ordered && (namesake == NULL || namesake->generated)) {
        char *undo = ls_existing_rows_sort_undo(&t->name);
        clean_up(&t->name, undo);
        free(undo);
    }
    free(begin);
    free(end);
    return ok;
}

/* The server has committed before the statement, and keeps table locks at a COMMIT. */
static bool read_locked(const struct ls_table_facts *t, const struct ls_needs *needs)
{
    if (!ls_server_holds_table_locks() ||
        (!needs->rows && !needs->order && !needs->seeds && needs->source == NULL)) {
        return true;
    }
    ls_table_facts_read_locked(t, needs, &ls_ddl_request()->outer.locked);
    return ls_nested_execute_utf8("COMMIT AND NO CHAIN NO RELEASE");
}

/* A table that is empty now is compared too, since its first rows may be on their way. The server
 * has not checked the account yet, and a stranger to the table must not hold up its writers. */
static bool depends_on_order(const struct ls_table_facts *t, const struct ls_needs *needs)
{
    const struct ls_locked_readings *locked = &ls_ddl_request()->outer.locked;
    bool has_gaps = false;

    return needs->order && needs->source == NULL && !t->is_versioned && !locked->rows.lacks_lock &&
           ls_table_facts_is_visible(&t->name) &&
           (needs->gaps[0] == '\0' ||
            (ls_table_facts_has_rows(t, needs->gaps, locked, LS_PATIENT, &has_gaps) == 0 &&
             has_gaps));
}

/* After a sort, ALTER IGNORE would keep other duplicates than a single server, and delete the rest.
 */
static bool may_sort(const struct ls_ddl_hooked *s, const struct ls_table_facts *t,
                     const char *cause)
{
    const struct ls_ddl_objections objections = {.sorted_db = t->name.db,
                                                 .sorted_table = t->name.table,
                                                 .sort_cause =
                                                     s->parse.head.ignores ? cause : NULL};

    return ls_ddl_decide(&objections) == WSREP_OK;
}

/* A sort changes which rows get which numbers, so it is the last resort. It does not help a table
 * that is refused for its rows. */
static bool equalize_order(const struct ls_ddl_hooked *s, const struct ls_table_facts *t,
                           const struct ls_needs *needs)
{
    const char *cause = "";

    if (!depends_on_order(t, needs)) {
        return true;
    }
    if (!drop_sort_column(t)) {
        return false;
    }
    const struct ls_copies_question q = ls_existing_rows_question(t, needs);
    const enum ls_copies copies = compare(&q, &cause);
    free(q.query);
    if (ls_server_is_killed()) {
        return false;
    }
    if (copies == LS_COPIES_OTHER_ORDER) {
        cause = "the nodes held its rows in different orders";
    } else if (copies == LS_COPIES_EQUAL || needs->rows) {
        return true;
    }
    return may_sort(s, t, cause) && sort(t, needs, cause) &&
           (!needs->rows || read_locked(t, needs));
}

/* SET insert_id would number the rows on this node only. It becomes the statement's start. */
static bool take_insert_id(struct ls_needs *needs, uint64_t *start)
{
    const uint64_t id = ls_statement_session_insert_id();

    if (id != 0 && needs->takes_start) {
        needs->counter = true;
        *start = id;
    }
    return id == 0 || ls_nested_execute_utf8("SET @@session.insert_id = 0");
}

/* A replica's thread ignores SET STATEMENT, which the other nodes do not. */
static bool adopt_seeds(const struct ls_sql_text *text)
{
    struct ls_alter alter;
    char set[128];

    if (!ls_clauses_read_alter(text, &alter) || !alter.sets_seeds) {
        return true;
    }
    snprintf(set, sizeof(set), "SET @@rand_seed1 = %" PRIu64 ", @@rand_seed2 = %" PRIu64,
             alter.seeds[0], alter.seeds[1]);
    return ls_nested_execute_utf8(set);
}

/* It runs from its text even if that is unchanged: a sort may have called RAND(), and so have spent
 * the seeds of the client's own SET STATEMENT. */
static bool run_completed(const struct ls_sql_text *text, const struct ls_needs *needs,
                          uint64_t start)
{
    struct ls_ddl_completion *completion = &ls_ddl_request()->outer.completion;
    size_t len = 0;
    char *complete = ls_existing_rows_complete(text, needs, start, ls_os_random(), &len);

    completion->is_done = true;
    completion->is_seeded = needs->seeds;
    const bool ok = ls_nested_execute(complete, len);
    completion->is_done = false;
    free(complete);
    return ok;
}

static bool run(struct ls_parsed_alter *statement, const struct ls_ddl_hooked *s,
                const struct ls_table_facts *t, struct ls_needs needs)
{
    struct ls_ddl_outer *outer = &ls_ddl_request()->outer;
    const struct ls_sql_text *text = &s->parse.text;
    uint64_t start = t->counter;
    bool ok = take_insert_id(&needs, &start);

    /* A sort would take the GTID of the primary's statement, and give other numbers than the
     * primary has. */
    if (s->follows_primary) {
        needs.seeds = needs.order = false;
        ok = ok && adopt_seeds(text);
    }
    ok = ok && read_locked(t, &needs) && equalize_order(s, t, &needs) &&
         (needs.counter || needs.seeds || outer->completion.warning[0] != '\0'
              ? run_completed(text, &needs, start)
              : ls_alter_table_proceed(statement));
    outer->completion.warning[0] = '\0';
    ls_survey_end(atomic_load(&served));
    outer->locked = (struct ls_locked_readings){};
    return ok;
}

static bool complete_alter(struct ls_parsed_alter *statement, struct ls_ddl_hooked *s)
{
    const struct ls_sql_text *utf8 = &ls_ddl_parse_utf8(&s->parse)->text;
    struct ls_table_facts t = {};

    if (!s->has_table || !ls_existing_rows_may_need(utf8, ls_session_shares_time()) ||
        ls_clauses_have_parameter(utf8)) {
        return ls_alter_table_proceed(statement);
    }
    catch_up();
    const bool ok =
        ls_table_facts_read(&s->table, LS_PATIENT, &t) == 0
            ? run(statement, s, &t, ls_existing_rows_needs(utf8, &t, ls_session_shares_time()))
            : ls_alter_table_proceed(statement);
    free(t.columns);
    return ok;
}

static void warn_of_completion(const struct ls_ddl_completion *completion)
{
    if (completion->warning[0] != '\0') {
        ls_server_warn_client(completion->warning);
    }
    if (completion->is_seeded && ls_server_has_binlog()) {
        ls_server_warn_client("An asynchronous replica without Lockstep ignores the seeds of this "
                              "statement, and gets other values from RAND()");
    }
}

/* ---- the hooks ---- */

static bool alter_table(struct ls_parsed_alter *statement)
{
    const struct ls_ddl_completion *completion = &ls_ddl_request()->outer.completion;
    bool ok = false;

    if (completion->is_done) {
        warn_of_completion(completion);
    }
    if (completion->is_done || !ls_statement_session_uses_toi()) {
        return ls_alter_table_proceed(statement);
    }
    struct ls_ddl_hooked s = ls_ddl_hooked_read();
    if (!ls_dump_keys_answer(atomic_load(&served), &s, &ok) &&
        !ls_to_innodb_alter(&s, catch_up, &ok)) {
        ok = complete_alter(statement, &s);
    }
    ls_ddl_hooked_free(&s);
    return ok;
}

/* Any other CREATE TABLE is a TOI statement, and is judged as such. */
static bool may_create(struct ls_ddl_hooked *s)
{
    if (!s->is_replicated || !ls_sql_creates_from_query(&s->parse.text)) {
        return true;
    }
    const struct ls_provider *p = atomic_load(&served);
    struct ls_ddl_objections objections = {.replica = p != NULL ? ls_replica_refusal(p) : NULL};

    ls_create_select_examine(s, &objections);
    return ls_ddl_decide(&objections) == WSREP_OK;
}

static bool create_table(struct ls_parsed_create *statement)
{
    struct ls_ddl_hooked s = ls_ddl_hooked_read();
    const bool ok = may_create(&s) && ls_to_innodb_create(statement, &s);

    ls_ddl_hooked_free(&s);
    return ok;
}

void ls_prepare_serve(struct ls_provider *p)
{
    atomic_store(&served, p);
    if (p == NULL) {
        ls_writes_watch(NULL);
        return;
    }
    if (ls_statement_session_init()) {
        ls_alter_table_intercept(alter_table);
        ls_writes_watch(p);
        ls_create_table_intercept(create_table);
    }
    ls_unreplicated_watch(order_executed, refuses_writes);
    ls_routine_grants_watch(order_event);
}
