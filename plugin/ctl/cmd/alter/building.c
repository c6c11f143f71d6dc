/* A thread waits for the statement, while a second session watches it; see building.h. */
#include "plugin/ctl/cmd/alter/building.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/reports.h"
#include "plugin/ctl/cmd/alter/table.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <inttypes.h>
#include <mysqld_error.h>
#include <stdatomic.h>
#include <string.h>

#define POLL_US 50000
#define FIRST_REPORT_US 2000000
#define REPORT_US 10000000
#define CANCEL_US 30000000

struct statement {
    struct ls_ctl_node *node;
    const char *sql;
    bool succeeded;
    atomic_bool has_ended;
};

static void *execute(void *statement)
{
    struct statement *s = statement;

    s->succeeded = ls_ctl_exec(s->node, "%s", s->sql);
    atomic_store(&s->has_ended, true);
    return NULL;
}

/* Behind a load balancer it may reach another node, where the session's id is another client's. */
static bool reach_origin(const struct ls_alter_run *r, struct ls_ctl_node *watcher)
{
    if ((watcher->mysql != NULL || ls_ctl_connect(watcher)) &&
        !ls_ctl_status_is(watcher, "wsrep_gcomm_uuid", r->node_uuid)) {
        ls_ctl_disconnect(watcher);
    }
    return watcher->mysql != NULL;
}

static void show_progress(const struct ls_alter_run *r, struct ls_ctl_node *watcher)
{
    bool answers = watcher->mysql != NULL ? ls_ctl_refresh(watcher) : ls_ctl_connect(watcher);
    json_auto_t *build = answers ? ls_ctl_build_of(watcher, r->db, r->table) : NULL;

    if (build != NULL) {
        LS_AUTO char *progress = ls_ctl_build_progress(build);
        ls_ctl_say(LS_CTL_PLAIN, "Building: %s", progress);
    }
}

/* The kill is repeated, because the first may come before the statement. */
static void watch(const struct ls_alter_run *r, struct ls_ctl_node *watcher, struct statement *s)
{
    int64_t due_us = ls_clock_us() + FIRST_REPORT_US;

    for (; !atomic_load(&s->has_ended); ls_thread_sleep(POLL_US)) {
        if (ls_ctl_interrupted() && reach_origin(r, watcher)) {
            (void)ls_ctl_exec(watcher, "KILL QUERY %lu", r->session);
        } else if (ls_clock_us() >= due_us) {
            show_progress(r, watcher);
            due_us = ls_clock_us() + REPORT_US;
        }
    }
}

static char *definition_on(const struct ls_alter_run *r, struct ls_ctl_node *n)
{
    return ls_alter_take_comparable(ls_ctl_rows(n, LS_ALTER_SHOW_COMPARABLE, r->db, r->table));
}

/* A signal breaks the connection after a second, and the server may take longer to roll back. */
static bool ends_unchanged(const struct ls_alter_run *r, struct ls_ctl_node *watcher,
                           const char *before)
{
    for (int64_t until_us = ls_clock_us() + CANCEL_US; ls_clock_us() < until_us;
         ls_thread_sleep(POLL_US)) {
        if (reach_origin(r, watcher) && !ls_ctl_exec(watcher, "KILL %lu", r->session) &&
            watcher->error_number == ER_NO_SUCH_THREAD) {
            LS_AUTO char *after = definition_on(r, watcher);
            return after != NULL && strcmp(before, after) == 0;
        }
    }
    return false;
}

enum ls_alter_built ls_alter_building_run(struct ls_alter_run *r, const char *sql)
{
    struct ls_ctl_node *n = r->node;
    LS_AUTO_NODE struct ls_ctl_node *watcher = ls_ctl_node_new(n->address);
    LS_AUTO char *before = definition_on(r, n);
    struct statement s = {.node = n, .sql = sql};
    ls_thread thread;

    if (before == NULL) {
        return LS_ALTER_NOT_BUILT;
    }
    if (ls_thread_start(&thread, "ls-alter", execute, &s)) {
        watch(r, watcher, &s);
        ls_thread_join(thread);
    } else {
        execute(&s);
    }
    if (s.succeeded) {
        return LS_ALTER_BUILT;
    }
    if (n->mysql != NULL && n->error_number == ER_QUERY_INTERRUPTED) {
        /* An applier takes over a statement that is not held, if the kill comes before its turn. */
        LS_AUTO char *after = reach_origin(r, watcher) ? definition_on(r, watcher) : NULL;
        return after != NULL && strcmp(before, after) == 0 ? LS_ALTER_NOT_BUILT
                                                           : LS_ALTER_MAYBE_BUILT;
    }
    bool is_unchanged = n->mysql == NULL
                            ? ls_ctl_interrupted() && ends_unchanged(r, watcher, before)
                            : !ls_alter_undecided(n) && n->error_number != ER_LOCK_DEADLOCK &&
                                  n->error_number != ER_CONNECTION_KILLED &&
                                  n->error_number != ER_SERVER_SHUTDOWN;
    return is_unchanged ? LS_ALTER_NOT_BUILT : LS_ALTER_MAYBE_BUILT;
}

/* ---- the statement of another client ---- */

/* The run's node has caught up, so it is asked first. */
static const struct ls_ctl_node *find_witness(const struct ls_alter_run *r)
{
    LS_EACH_NODE (n, &r->cluster) {
        json_auto_t *builds = ls_ctl_builds(n);
        if (builds != NULL) {
            return n;
        }
    }
    return r->node;
}

bool ls_alter_building_check_none(struct ls_alter_run *r)
{
    json_auto_t *build = ls_ctl_build_of(find_witness(r), r->db, r->table);

    return build == NULL ||
           REFUSE(r,
                  "%s from %s is changing it, and goes on even if its client has gone. Wait until "
                  "lockstepctl status no longer shows it and check SHOW CREATE TABLE, or end it "
                  "with --cancel",
                  ls_ctl_json_get(build, "statement"), ls_ctl_json_get(build, "node"));
}

bool ls_alter_building_cancel(struct ls_alter_run *r, bool *found)
{
    const struct ls_ctl_node *witness = find_witness(r);
    json_auto_t *build = ls_ctl_build_of(witness, r->db, r->table);
    LS_AUTO char *seqno = ls_ctl_format("%" PRId64, ls_ctl_json_number(build, "seqno", 0));

    *found = build != NULL;
    if (build == NULL) {
        if (witness->provider == LS_CTL_LOCKSTEP &&
            ls_ctl_status_number(witness, "lockstep_format", 0) == 0) {
            ls_ctl_warn("without the status plugin, a plain statement is found only when this "
                        "command runs as root on a node's machine");
        }
        return true;
    }
    if (!ls_ctl_common.dry_run && !ls_ctl_set_provider_option(r->node, "ddl.cancel", seqno)) {
        return ls_ctl_provider_refused(r->node)
                   ? ls_alter_stop(r, LS_ALTER_CUT_OFF,
                                   "the statement has reached its last step, or the cluster has "
                                   "not answered in time; see lockstepctl status")
                   : ls_alter_failed(r, "cancel the statement");
    }
    ls_ctl_say(LS_CTL_PLAIN, "%s %s on %s.%s from %s. No node has changed",
               ls_ctl_common.dry_run ? "Would cancel" : "Cancelled",
               ls_ctl_json_get(build, "statement"), r->db, r->table,
               ls_ctl_json_get(build, "node"));
    return true;
}
