/* See event_status.h. */
#include "plugin/ctl/archive/rebuild/event_status.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"

#define EVENTS                                                                                     \
    "SELECT EVENT_SCHEMA AS db, EVENT_NAME AS name, STATUS AS status FROM "                        \
    "information_schema.EVENTS"
#define UNKNOWN "status = 'SLAVESIDE_DISABLED'"

static enum ls_rc fail(const struct ls_ctl_node *n, struct ls_error *err)
{
    return ls_error_set(err, LS_E_IO, "cannot keep the status of the events: %.400s", n->error);
}

static json_t *ask_cluster(const char *uuid)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster cluster = {0};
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
    return LS_OK;
}

enum ls_rc ls_scheduled_adopt(struct ls_ctl_node *n, struct ls_error *err)
{
    bool adopted = ls_ctl_exec(n, "UPDATE mysql.event SET originator = @@GLOBAL.server_id,"
                                  " created = created WHERE NOT " UNKNOWN);
    json_auto_t *unknown =
        adopted ? ls_ctl_rows(n, "SELECT db, name FROM mysql.event WHERE " UNKNOWN) : NULL;

    if (unknown == NULL) {
        return fail(n, err);
    }
    LS_EACH_JSON (event, unknown) {
        ls_ctl_warn("The event %s.%s stays disabled: the backup knows no node on which it ran",
                    ls_ctl_json_get(event, "db"), ls_ctl_json_get(event, "name"));
    }
    return LS_OK;
}
