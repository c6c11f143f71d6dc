/* Reads lockstep_ddl_builds, and words each node's progress; see builds.h. */
#include "plugin/ctl/cluster/builds.h"

#include <inttypes.h>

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
