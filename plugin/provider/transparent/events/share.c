/* See share.h. */
#include "plugin/provider/transparent/events/share.h"

#include "plugin/provider/client/locked.h"
#include "plugin/provider/ddl/origin/statement.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/sql/query_event.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/node/state.h"
#include "plugin/provider/transparent/event_mutex.h"

#include "plugin/records/facts.h"
#include "plugin/records/note.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

struct ls_uuid ls_events_cluster(struct ls_provider *p)
{
    ls_mutex_lock(&p->lock);
    const struct ls_uuid cluster = p->cluster.group;
    ls_mutex_unlock(&p->lock);
    return cluster;
}

bool ls_events_is_writer(struct ls_provider *p)
{
    struct ls_engine *e = ls_state_accepts_commits(p) ? ls_node_use_engine(p) : NULL;
    struct ls_engine_stats stats;

    if (e == NULL) {
        return false;
    }
    ls_engine_get_stats(e, &stats);
    ls_node_drop_engine(p);
    ls_mutex_lock(&p->lock);
    const bool is_writer = stats.primary && ls_uuid_equal(&p->cluster.self, &stats.writer.id);
    ls_mutex_unlock(&p->lock);
    return is_writer;
}

bool ls_events_await(struct ls_provider *p, int64_t seqno)
{
    enum ls_rc rc;

    ls_server_wait_begin();
    do {
        rc =
            ls_monitor_wait(&p->apply_order, seqno, ls_clock_us() + LS_LOCKED_CHECK_US, NULL, NULL);
    } while (rc == LS_E_TIMEOUT && ls_state_accepts_commits(p) && !ls_server_is_shutting_down());
    ls_server_wait_end();
    return rc == LS_OK;
}

static void note_facts(void *facts, const struct ls_own_row *row)
{
    *(struct ls_event_facts *)facts = ls_event_table_read(row);
}

unsigned ls_events_read(struct ls_provider *p, const struct ls_table_name *name, int64_t now,
                        struct ls_event_facts *out)
{
    const struct ls_uuid cluster = ls_events_cluster(p);
    char *query = ls_event_table_select(&cluster, name, now);

    *out = (struct ls_event_facts){};
    const unsigned error = ls_local_sql_ask(query, LS_PATIENT, note_facts, out);
    free(query);
    return error;
}

/* Orders the statement as a TOI statement, frees it, and waits until this node has applied it.
 * Returns its seqno, or LS_SEQNO_UNDEFINED. */
static int64_t order(struct ls_provider *p, char *statement)
{
    const wsrep_buf_t parts[] = {{"mysql", strlen("mysql")},
                                 {LS_EVENT_TABLE, strlen(LS_EVENT_TABLE)}};
    const wsrep_key_t key = {parts, 2};
    size_t event_size = 0, note_size = 0;
    void *event = ls_query_event_create(statement, &event_size);
    void *note = ls_note_make(&key, 1, LS_REPEAT_ALWAYS, &note_size);
    const int64_t seqno = ls_toi_order_for_appliers(p, &key, &(wsrep_buf_t){event, event_size},
                                                    &(wsrep_buf_t){note, note_size}, false);

    free(note);
    free(event);
    free(statement);
    if (seqno != LS_SEQNO_UNDEFINED) {
        (void)ls_events_await(p, seqno);
    }
    return seqno;
}

bool ls_events_share(struct ls_provider *p, const struct ls_event_entry *entry)
{
    const struct ls_uuid cluster = ls_events_cluster(p);

    return (ls_event_table_may_exist() ||
            order(p, ls_event_table_create()) != LS_SEQNO_UNDEFINED) &&
           order(p, ls_event_table_put(&cluster, entry)) != LS_SEQNO_UNDEFINED;
}

bool ls_events_forget(struct ls_provider *p, const struct ls_table_name *name, int64_t seqno)
{
    const struct ls_uuid cluster = ls_events_cluster(p);

    return order(p, ls_event_table_delete(&cluster, name, seqno)) != LS_SEQNO_UNDEFINED;
}
