/* See reports.h. */
#include "plugin/ctl/cluster/reports.h"

#include <inttypes.h>

/* ---- tables that are being built ---- */

/* Reads lockstep_ddl_builds, and words each node's progress. */

json_t *ls_ctl_builds(const struct ls_ctl_node *n)
{
    return ls_ctl_has_status(n) && ls_ctl_has_quorum(n)
               ? ls_ctl_status_json(n, "lockstep_ddl_builds")
               : NULL;
}

json_t *ls_ctl_build_of(const struct ls_ctl_node *n, const char *db, const char *table)
{
    json_auto_t *builds = ls_ctl_builds(n);
    LS_AUTO char *name = ls_ctl_format("%s.%s", db, table);

    LS_EACH_JSON (build, builds) {
        if (ls_ctl_json_is(build, "table", name)) {
            return json_deep_copy(build);
        }
    }
    return NULL;
}

char *ls_ctl_build_progress(const json_t *build)
{
    const json_t *parts = json_object_get(build, "nodes");
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    LS_EACH_JSON (part, parts) {
        int64_t rows = ls_ctl_json_number(part, "rows", 0);
        int64_t percent = ls_ctl_json_number(part, "percent", 0);

        ls_ctl_buf_add(&text, "%s%s ", part_index > 0 ? ", " : "", ls_ctl_json_get(part, "node"));
        if (rows > 0) {
            ls_ctl_buf_add(&text, "%" PRId64 " rows", rows);
        } else if (percent > 0) {
            ls_ctl_buf_add(&text, "%" PRId64 "%%", percent);
        } else if (ls_ctl_json_is(part, "state", "later")) {
            ls_ctl_buf_add(&text, "will execute it afterwards");
        } else {
            ls_ctl_buf_add(&text, "%s", ls_ctl_json_get(part, "state"));
        }
    }
    return ls_ctl_format("%s", ls_ctl_buf_text(&text));
}

/* ---- discarded commits ---- */

/* Asks every node, because one that has joined after a vote does not know of it. */

static json_t *find_or_insert(json_t *all, const json_t *shown)
{
    int64_t seqno = ls_ctl_json_number(shown, "seqno", 0);
    size_t i = 0;

    while (i < json_array_size(all) &&
           ls_ctl_json_number(json_array_get(all, i), "seqno", 0) < seqno) {
        i++;
    }
    if (ls_ctl_json_number(json_array_get(all, i), "seqno", -1) != seqno) {
        json_array_insert_new(all, i,
                              json_pack("{s:I, s:s, s:s, s:I, s:[]}", "seqno", (json_int_t)seqno,
                                        "node", ls_ctl_json_get(shown, "node"), "what",
                                        ls_ctl_json_get(shown, "what"), "time",
                                        (json_int_t)ls_ctl_json_number(shown, "time", 0), "files"));
    }
    return json_array_get(all, i);
}

json_t *ls_ctl_discarded(const struct ls_ctl_cluster *c, int64_t *unlisted)
{
    json_t *all = json_array();
    int64_t most = 0;

    LS_EACH_NODE (n, c) {
        json_auto_t *list = ls_ctl_status_json(n, "lockstep_discarded_commits");
        int64_t more =
            ls_ctl_status_number(n, "lockstep_discarded_count", 0) - (int64_t)json_array_size(list);

        most = more > most ? more : most;
        LS_EACH_JSON (shown, list) {
            json_t *files = json_object_get(find_or_insert(all, shown), "files");
            const char *path = ls_ctl_json_get(shown, "file");

            if (path[0] != '\0') {
                json_array_append_new(files, json_pack("{s:o, s:s}", "node",
                                                       ls_ctl_json_text(n->name), "path", path));
            }
        }
    }
    if (unlisted != NULL) {
        *unlisted = most;
    }
    return all;
}

/* ---- DDL that failed on some nodes ---- */

/* Collects the mismatches from every node, because one that was away may lack some. */

static bool contains(const json_t *list, const json_t *wanted)
{
    LS_EACH_JSON (item, list) {
        if (json_equal(item, wanted)) {
            return true;
        }
    }
    return false;
}

static json_t *collect(const struct ls_ctl_cluster *c, const char *variable)
{
    json_t *all = json_array();

    LS_EACH_NODE (n, c) {
        json_auto_t *shown = ls_ctl_status_json(n, variable);

        LS_EACH_JSON (item, shown) {
            if (!contains(all, item)) {
                json_array_append(all, item);
            }
        }
    }
    return all;
}

json_t *ls_ctl_mismatches(const struct ls_ctl_cluster *c)
{
    return collect(c, "lockstep_ddl_mismatches");
}

json_t *ls_ctl_differences(const struct ls_ctl_cluster *c)
{
    return collect(c, "lockstep_ddl_differences");
}

bool ls_ctl_doubts_definitions(const struct ls_ctl_node *n)
{
    json_auto_t *mismatches = ls_ctl_status_json(n, "lockstep_ddl_mismatches");
    json_auto_t *differences = ls_ctl_status_json(n, "lockstep_ddl_differences");

    return json_array_size(mismatches) + json_array_size(differences) > 0;
}

char *ls_ctl_mismatch_text(const json_t *mismatch)
{
    return ls_ctl_format("DDL at seqno %" PRId64 " failed on %s with error %" PRId64
                         ", but not on every node. The nodes may differ.",
                         ls_ctl_json_number(mismatch, "seqno", 0),
                         ls_ctl_json_get(mismatch, "node"),
                         ls_ctl_json_number(mismatch, "error", 0));
}

char *ls_ctl_mismatch_fix(const json_t *mismatch)
{
    return ls_ctl_format(
        "Compare them with 'lockstepctl verify'. Once they are equal, run 'lockstepctl set "
        "ddl.dismiss=%" PRId64 "'",
        ls_ctl_json_number(mismatch, "seqno", 0));
}
