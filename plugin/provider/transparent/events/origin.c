/* The event is read before and after the statement, while no other statement can change it. */
#include "plugin/provider/transparent/events/origin.h"

#include "plugin/provider/ddl/origin/statement.h"
#include "plugin/provider/mariadb/hooks/event_job.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/transparent/events/aligner.h"
#include "plugin/provider/transparent/events/share.h"

#include "wsrep/base/logger.h"

#include <stdlib.h>

struct statement {
    int64_t seqno; /* 0: it neither creates nor alters an event */
    bool drops, creates, if_absent, renames, has_schedule;
    enum ls_event_status status;
    struct ls_table_name new_name;
    struct ls_event_facts before;
    unsigned error;
};

static thread_local struct statement current;

static void begin(struct ls_provider *p, int64_t seqno)
{
    struct ls_sql_text text = ls_statement_session_text();
    char *utf8 = ls_nested_to_utf8(text.at, text.len, &text.len);
    struct ls_event_clauses clauses;
    struct ls_table_name name;

    text.at = utf8;
    const struct ls_statement st = ls_statement_parse(&text);
    current.drops = st.target == LS_ON_EVENT || st.target == LS_ON_DATABASE;
    if (ls_event_clauses_read(&st, &clauses) &&
        ls_statement_session_resolve(&st.object, &current.new_name)) {
        name = current.new_name;
        current.seqno = seqno;
        current.creates = st.verb == LS_VERB_CREATE;
        current.if_absent = st.conditional;
        current.has_schedule = clauses.has_schedule;
        current.status = clauses.status;
        current.renames = clauses.new_name.name.size > 0 &&
                          ls_statement_session_resolve(&clauses.new_name, &current.new_name);
        current.drops = current.renames;
        current.error = ls_events_read(p, &name, 0, &current.before);
    }
    free(utf8);
}

/* Returns none if the table needs no change. As on a single replica, an event that comes from an
 * asynchronous primary is disabled. */
static enum ls_event_status status_after(const struct statement *s, const struct ls_event_facts *e)
{
    const bool is_shared =
        s->before.shared != LS_EVENT_STATUS_NONE || e->shared != LS_EVENT_STATUS_NONE;

    if (e->local == LS_EVENT_STATUS_NONE ||
        (s->if_absent && s->before.local != LS_EVENT_STATUS_NONE)) {
        return LS_EVENT_STATUS_NONE;
    }
    if (ls_statement_session_follows_primary()) {
        return is_shared ? LS_EVENT_SLAVESIDE_DISABLED : LS_EVENT_STATUS_NONE;
    }
    if (!is_shared && !ls_transparent_is_on()) {
        return LS_EVENT_STATUS_NONE;
    }
    if (s->has_schedule && e->was_over_when_changed && s->status <= LS_EVENT_ENABLED) {
        return LS_EVENT_DISABLED;
    }
    if (s->status != LS_EVENT_STATUS_NONE) {
        return s->status;
    }
    if (s->before.shared != LS_EVENT_STATUS_NONE) {
        return s->renames || (s->has_schedule && e->is_one_time) ? s->before.shared
                                                                 : LS_EVENT_STATUS_NONE;
    }
    return s->before.local != LS_EVENT_SLAVESIDE_DISABLED ? s->before.local : LS_EVENT_STATUS_NONE;
}

static struct ls_event_entry entry_after(const struct statement *s, const struct ls_event_facts *e)
{
    const bool is_new = s->creates || (s->has_schedule && e->is_one_time);
    const int64_t claimed = s->before.shared != LS_EVENT_STATUS_NONE
                                ? s->before.claimed
                                : ls_event_first_claim(&s->before, 0);

    return (struct ls_event_entry){.name = e->name,
                                   .status = status_after(s, e),
                                   .seqno = s->seqno,
                                   .claimed = is_new ? 0 : claimed,
                                   .is_new = is_new};
}

wsrep_status_t ls_events_toi_start(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_key_t *keys,
                                   size_t keys_num, const wsrep_buf_t *action, size_t count,
                                   uint32_t flags, wsrep_trx_meta_t *meta)
{
    const wsrep_status_t status =
        ls_toi_start(self, conn, keys, keys_num, action, count, flags, meta);

    if (status == WSREP_OK && ls_event_job_is_hooked() && ls_aligner_is_engaged()) {
        begin(ls_node_of(self), meta->gtid.seqno);
    }
    return status;
}

/* The client cannot get an error any more, and must not take the statement for complete. */
static void give_up(int64_t seqno)
{
    ls_warn("The statement with seqno %lld has changed an event, but its status may not have "
            "reached the other nodes. Its client is disconnected, and should repeat the statement",
            (long long)seqno);
    ls_server_close_connection();
}

wsrep_status_t ls_events_toi_end(wsrep_t *self, wsrep_conn_id_t conn, const wsrep_buf_t *error)
{
    struct ls_provider *p = ls_node_of(self);
    struct statement s = current;
    struct ls_event_facts after = {};
    const bool has_changed = s.seqno != 0 && ls_session_error() == 0;

    current = (struct statement){};
    if (has_changed && s.error == 0) {
        s.error = ls_events_read(p, &s.new_name, 0, &after);
    }
    const struct ls_event_entry entry = entry_after(&s, &after);
    const wsrep_status_t status = ls_toi_end(self, conn, error);
    if (has_changed &&
        (s.error != 0 || (entry.status != LS_EVENT_STATUS_NONE && !ls_events_share(p, &entry)))) {
        give_up(s.seqno);
    }
    if (s.drops) {
        ls_aligner_note_dropped();
    }
    return status;
}
