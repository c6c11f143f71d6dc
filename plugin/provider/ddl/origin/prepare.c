/* See prepare.h. */
#include "plugin/provider/ddl/origin/prepare.h"

#include "plugin/provider/client/locked.h"
#include "plugin/provider/ddl/origin/complete_alter.h"
#include "plugin/provider/ddl/origin/create_select.h"
#include "plugin/provider/ddl/origin/statement.h"
#include "plugin/provider/ddl/origin/survey.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/routine_grants.h"
#include "plugin/provider/mariadb/server/checks/unreplicated.h"
#include "plugin/provider/mariadb/server/sql/query_event.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/replica.h"
#include "plugin/provider/node/state.h"

#include "plugin/records/facts.h"
#include "plugin/records/note.h"
#include "wsrep/os/clock.h"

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
    while (ls_state_accepts_commits(p) && !ls_server_is_killed() &&
           ls_monitor_wait(&p->apply_order, seqno, ls_clock_us() + LS_LOCKED_CHECK_US, NULL,
                           NULL) == LS_E_TIMEOUT) {
    }
    ls_server_wait_end();
}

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

static void clean_up(const struct ls_table_name *t, const char *statement)
{
    size_t size = 0;
    void *event = ls_query_event_create(statement, &size);

    (void)order_event(t, &(wsrep_buf_t){event, size});
    free(event);
}

static void finish(void)
{
    ls_survey_end(atomic_load(&served));
}

static bool refuses_writes(void)
{
    const struct ls_provider *p = atomic_load(&served);

    return p != NULL && ls_replica_refuses_write(p);
}

void ls_prepare_serve(struct ls_provider *p)
{
    static const struct ls_complete_alter_cluster calls = {catch_up, compare, ls_toi_count_ordered,
                                                           clean_up, finish};

    atomic_store(&served, p);
    if (p != NULL) {
        ls_complete_alter_start(&calls);
        ls_unreplicated_watch(order_executed, refuses_writes);
        ls_create_select_watch(refuses_writes);
        ls_routine_grants_watch(order_event);
    }
}
