/* Renders ddl/build/builds.h as JSON. */
#include "plugin/provider/stats/builds.h"

#include "plugin/provider/apply/context.h"
#include "plugin/provider/ddl/build/builds.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/stats/rows.h"

#include "wsrep/os/clock.h"

#include <stdio.h>

#define VALUE_MOST 2000 /* bytes; the server cuts a longer one */

static json_t *progress_of(const struct ls_member *m, const struct ls_builder_seen *seen)
{
    static const char *const states[LS_PARTS] = {"queued", "building", "ready", "finishing",
                                                 "later",  "failed",   "later"};
    const struct ls_build_progress at =
        seen != NULL ? seen->progress : (struct ls_build_progress){};
    json_t *o = json_object();

    ls_rows_set_text(o, "node", m->name);
    ls_rows_set_text(o, "state", states[at.part]);
    if (at.part == LS_PART_WORKING) {
        ls_rows_set_number(o, at.rows > 0 ? "rows" : "percent",
                           at.rows > 0 ? (int64_t)at.rows : at.percent);
    }
    return o;
}

static json_t *describe(const struct ls_build *b, const struct ls_config *members)
{
    const struct ls_member *origin = ls_config_find(members, &b->origin);
    json_t *o = json_object(), *nodes = json_array();
    char table[sizeof(b->name)];

    snprintf(table, sizeof(table), "%s.%s", b->name.db, b->name.table);
    ls_rows_set_number(o, "seqno", b->seqno);
    ls_rows_set_text(o, "statement", b->statement);
    ls_rows_set_text(o, "table", table);
    ls_rows_set_text(o, "node", origin != NULL ? origin->name : "");
    ls_rows_set_number(o, "seconds", (ls_clock_us() - b->begun_us) / 1000000);
    json_object_set_new(o, "writers_wait", json_boolean(b->locks & LS_BUILD_LOCKS_TABLE));
    for (const struct ls_member *m = members->members; m < members->members + members->count; m++) {
        if (!m->no_data && json_dumpb(nodes, NULL, 0, JSON_COMPACT) < VALUE_MOST / 2) {
            json_array_append_new(nodes, progress_of(m, ls_builders_find(&b->builders, m)));
        }
    }
    json_object_set_new(o, "nodes", nodes);
    return o;
}

json_t *ls_stats_builds(struct ls_provider *p)
{
    json_t *all = json_array();

    ls_mutex_lock(&p->lock);
    for (const struct ls_build *b = p->apply->builds->first; b != NULL; b = b->next) {
        if (!ls_builds_is_over(p, b)) {
            json_array_append_new(all, describe(b, &p->cluster.config));
        }
    }
    ls_mutex_unlock(&p->lock);
    while (json_dumpb(all, NULL, 0, JSON_COMPACT) > VALUE_MOST) {
        json_array_remove(all, json_array_size(all) - 1);
    }
    return all;
}
