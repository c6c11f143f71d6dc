/* Measures the nodes' lag in chunks; see pace.h.
 *
 * A node that takes our connection is asked after every chunk. Of any other, the first node knows
 * what it reports once a second. That is too late to prevent a backlog, so each backlog also
 * lengthens the pause between chunks, and the pause shrinks again while there is none. A donor or a
 * joiner is not waited for: it is out of flow control for as long as its work takes. Nor is a
 * replica. */
#include "plugin/ctl/cmd/alter/pace.h"

#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cmd/alter/nodes.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <string.h>

#define ASKED_LAG_CHUNKS 1
#define REPORTED_LAG_CHUNKS 2
#define REPORTS_EVERY_US 250000
#define REST_LEAST 0.25
#define REST_MOST 8.0
#define REST_DECAY 0.98

bool ls_alter_pace_note(struct ls_alter_run *r, struct ls_alter_pace *p, int64_t took_us)
{
    return ls_alter_number(r, &p->seqnos[p->count++ % LS_ALTER_PACE_CHUNKS], "read the position",
                           "SELECT VARIABLE_VALUE AS n FROM information_schema.GLOBAL_STATUS WHERE "
                           "VARIABLE_NAME = 'WSREP_LAST_COMMITTED'") &&
           ls_alter_sleep(r, (int64_t)(p->rest * (double)took_us));
}

static int chunks_between(const struct ls_alter_pace *p, int64_t applied, int64_t ordered)
{
    int count = 0;

    for (size_t i = 0; i < LS_ALTER_PACE_CHUNKS; i++) {
        count += p->seqnos[i] > applied && p->seqnos[i] <= ordered;
    }
    return count;
}

static bool is_waited_for(const char *state)
{
    return strcmp(state, "Synced") == 0 || strcmp(state, "Joined") == 0;
}

static bool is_behind(const struct ls_alter_pace *p, struct ls_ctl_node *n)
{
    json_auto_t *rows =
        ls_ctl_rows(n, "SELECT VARIABLE_VALUE AS v FROM information_schema.GLOBAL_STATUS "
                       "WHERE VARIABLE_NAME IN ('WSREP_LAST_COMMITTED', "
                       "'WSREP_LOCAL_STATE_COMMENT') ORDER BY VARIABLE_NAME");

    return is_waited_for(ls_ctl_json_get(json_array_get(rows, 1), "v")) &&
           chunks_between(p, ls_ctl_json_number(json_array_get(rows, 0), "v", INT64_MAX),
                          INT64_MAX) > ASKED_LAG_CHUNKS;
}

static bool reports_backlog(const struct ls_alter_run *r, const struct ls_alter_pace *p,
                            const struct ls_ctl_member *m)
{
    int64_t applied = ls_ctl_json_number(m->row, "applied", -1);

    return applied >= 0 && !m->stale && !m->self && !m->replica &&
           is_waited_for(ls_ctl_json_get(m->row, "state")) &&
           !ls_alter_nodes_is_connected(&r->cluster, m->uuid) &&
           chunks_between(p, applied, applied + ls_ctl_json_number(m->row, "lag", 0)) >
               REPORTED_LAG_CHUNKS;
}

static bool read_reports(struct ls_alter_run *r, struct ls_alter_pace *p)
{
    json_auto_t *rows =
        ls_ctl_rows(r->node, "SHOW GLOBAL STATUS LIKE 'lockstep\\_member\\_row\\_%%'");
    json_t *reports = json_array();

    LS_EACH_JSON (row, rows) {
        json_array_append_new(reports, json_loads(ls_ctl_json_get(row, "Value"), 0, NULL));
    }
    LS_AUTO_MEMBERS members = ls_ctl_members_take(reports, NULL);
    LS_EACH_MEMBER (m, &members) {
        if (reports_backlog(r, p, m)) {
            snprintf(p->slow, sizeof(p->slow), "%s", m->name);
            return true;
        }
    }
    return false;
}

bool ls_alter_pace_is_ahead(struct ls_alter_run *r, struct ls_alter_pace *p)
{
    bool waited = p->slow[0] != '\0';

    for (size_t i = 1; i < r->cluster.count; i++) {
        struct ls_ctl_node *n = r->cluster.nodes[i];
        if (n->mysql != NULL && is_behind(p, n)) {
            snprintf(p->slow, sizeof(p->slow), "%s", n->name);
            return true;
        }
    }
    if (ls_clock_us() >= p->reports_us + REPORTS_EVERY_US) {
        if (read_reports(r, p)) {
            p->rest = waited ? p->rest : p->rest * 2 + REST_LEAST;
            p->rest = p->rest < REST_MOST ? p->rest : REST_MOST;
            return true;
        }
        p->reports_us = ls_clock_us();
        p->rest *= REST_DECAY;
    }
    p->slow[0] = '\0';
    return false;
}
