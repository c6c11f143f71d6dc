/* See event_status.h. */
#include "plugin/ctl/archive/rebuild/event_status.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/sql/event_clauses.h"

#include <inttypes.h>
#include <stdlib.h>

#define EVENTS                                                                                     \
    "SELECT EVENT_SCHEMA AS db, EVENT_NAME AS name, STATUS AS status FROM "                        \
    "information_schema.EVENTS"
#define UNKNOWN "status = 'SLAVESIDE_DISABLED'"
#define OVER                                                                                       \
    "status = 'ENABLED' AND COALESCE(execute_at, ends) <= LEAST('1970-01-01' + INTERVAL %" PRId64  \
    " SECOND, UTC_TIMESTAMP())"

static enum ls_rc fail(const struct ls_ctl_node *n, struct ls_error *err)
{
    return ls_error_set(err, LS_E_IO, "cannot keep the status of the events: %.400s", n->error);
}

static json_t *ask_cluster(const char *uuid)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster cluster = {};
    json_t *known = json_array();

    ls_ctl_cluster_open(&cluster);
    LS_EACH_NODE (n, &cluster) {
        json_auto_t *rows = n->mysql != NULL ? ls_ctl_rows(n, EVENTS " WHERE NOT " UNKNOWN) : NULL;

        if (rows == NULL) {
            ls_ctl_warn("The events that run on %s will be restored as disabled: %s", n->name,
                        n->error);
        } else if (ls_ctl_status_is(n, "wsrep_cluster_state_uuid", uuid)) {
            json_array_extend(known, rows);
        }
    }
    return known;
}

enum ls_rc ls_scheduled_record(struct ls_ctl_node *n, json_t *record, struct ls_error *err)
{
    json_auto_t *unknown = ls_ctl_rows(n, EVENTS " WHERE " UNKNOWN);

    if (unknown == NULL) { /* as after a start with event_scheduler=DISABLED */
        ls_ctl_warn("Events of other nodes will be restored as disabled: %s", n->error);
        return n->mysql != NULL ? LS_OK : fail(n, err);
    }
    if (json_array_size(unknown) > 0) {
        json_object_set_new(record, "events",
                            ask_cluster(ls_ctl_status(n, "wsrep_cluster_state_uuid")));
    }
    return LS_OK;
}

/* A server with a provider disables the events of another server_id when it starts. */
static bool adopt(struct ls_ctl_node *n)
{
    return ls_ctl_exec(n, "UPDATE mysql.event SET originator = @@GLOBAL.server_id,"
                          " created = created WHERE NOT " UNKNOWN);
}

/* ALTER EVENT would make our account the definer. */
enum ls_rc ls_scheduled_apply(const json_t *record, struct ls_ctl_node *n, struct ls_error *err)
{
    LS_EACH_JSON (event, json_object_get(record, "events")) {
        if (!ls_ctl_exec(n,
                         "UPDATE mysql.event SET status = '%s', created = created"
                         " WHERE db = '%s' AND name = '%s' AND " UNKNOWN,
                         ls_ctl_json_get(event, "status"), ls_ctl_json_get(event, "db"),
                         ls_ctl_json_get(event, "name"))) {
            return fail(n, err);
        }
    }
    return adopt(n) ? LS_OK : fail(n, err);
}

enum ls_rc ls_scheduled_adopt(struct ls_ctl_node *n, struct ls_error *err)
{
    json_auto_t *unknown =
        adopt(n) ? ls_ctl_rows(n, "SELECT db, name FROM mysql.event WHERE " UNKNOWN) : NULL;

    if (unknown == NULL) {
        return fail(n, err);
    }
    LS_EACH_JSON (event, unknown) {
        ls_ctl_warn("The event %s.%s stays disabled: the backup does not record that it was "
                    "enabled on any node",
                    ls_ctl_json_get(event, "db"), ls_ctl_json_get(event, "name"));
    }
    return LS_OK;
}

/* The server too marks an event before it runs it. A commit that is dated in the future proves
 * nothing. */
enum ls_rc ls_scheduled_finish(int64_t time_s, struct ls_ctl_node *n, struct ls_error *err)
{
    json_auto_t *over = ls_ctl_rows(n, "SELECT db, name FROM mysql.event WHERE " OVER, time_s);

    if (over == NULL) {
        return fail(n, err);
    }
    LS_EACH_JSON (event, over) {
        const char *db = ls_ctl_json_get(event, "db"), *name = ls_ctl_json_get(event, "name");

        if (!ls_ctl_exec(n,
                         "UPDATE mysql.event SET status = 'DISABLED', created = created WHERE db = "
                         "'%s' AND name = '%s'",
                         db, name)) {
            return fail(n, err);
        }
        ls_ctl_warn("The event %s.%s is disabled: its schedule ended before the restored point", db,
                    name);
    }
    return LS_OK;
}

/* ---- statements on events ---- */

bool ls_scheduled_read(const struct ls_statement *st, struct ls_event_change *out)
{
    struct ls_event_clauses clauses;

    if (!ls_event_clauses_read(st, &clauses)) {
        return false;
    }
    out->status = (int)clauses.status;
    return true;
}

/* The statement gives its event an originator, whatever it names or renames. The sums before and
 * after it then differ by that event's former status. */
static enum ls_rc sum_untouched(struct ls_ctl_node *n, int64_t *sum, struct ls_error *err)
{
    LS_AUTO char *text = ls_ctl_value(
        n, "SELECT COALESCE(SUM(status + 0), 0) FROM mysql.event WHERE originator = 0");

    *sum = text != NULL ? strtoll(text, NULL, 10) : 0;
    return text != NULL ? LS_OK : fail(n, err);
}

enum ls_rc ls_scheduled_begin(struct ls_event_change *c, int64_t time_s, struct ls_ctl_node *n,
                              struct ls_error *err)
{
    LS_TRY(ls_scheduled_finish(time_s - 1, n, err)); /* a new schedule does not enable one again */
    return ls_ctl_exec(n, "UPDATE mysql.event SET originator = 0, created = created")
               ? sum_untouched(n, &c->status_sum, err)
               : fail(n, err);
}

/* The origin disables an event whose schedule is over. */
enum ls_rc ls_scheduled_end(const struct ls_event_change *c, int64_t time_s, struct ls_ctl_node *n,
                            struct ls_error *err)
{
    int64_t others;

    LS_TRY(sum_untouched(n, &others, err));
    bool is_set = ls_ctl_exec(
        n,
        "UPDATE mysql.event SET created = created, status = IF(COALESCE(execute_at, ends)"
        " < '1970-01-01' + INTERVAL %" PRId64 " SECOND, %d, %" PRId64 ") WHERE originator <> 0",
        time_s, LS_EVENT_DISABLED,
        c->status != LS_EVENT_STATUS_NONE ? c->status : c->status_sum - others);
    return is_set ? LS_OK : fail(n, err);
}
