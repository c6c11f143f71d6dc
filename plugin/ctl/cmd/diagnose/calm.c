/* See calm.h. */
#include "plugin/ctl/cmd/diagnose/calm.h"

#include "plugin/ctl/cli/text.h"

constexpr double SLOW_COMMIT_MS = 100;
/* A commit that begins just before the samples end has not finished either. */
constexpr double STALLED_SHARE = 0.2;
constexpr int64_t LONG_QUEUE = 100;

bool ls_diagnose_has_slow_commits(const json_t *node)
{
    const json_t *commits = json_object_get(node, "commits");
    const json_t *ms = json_object_get(commits, "ms_each");

    return ls_ctl_json_true(commits, "flow_control") ||
           (ms != NULL ? json_number_value(ms) >= SLOW_COMMIT_MS
                       : json_number_value(json_object_get(commits, "in_flight")) >= STALLED_SHARE);
}

static bool is_calm(const json_t *node)
{
    const json_t *sessions = json_object_get(node, "sessions");

    return json_object_get(node, "error") == NULL && json_object_get(node, "commits") != NULL &&
           json_array_size(json_object_get(node, "waits")) == 0 &&
           ls_ctl_json_number(sessions, "row_waits", 0) == 0 &&
           ls_ctl_json_number(sessions, "metadata_waits", 0) == 0 &&
           json_object_get(sessions, "longest") == NULL &&
           ls_ctl_json_number(node, "receive_queue", 0) < LONG_QUEUE &&
           !ls_diagnose_has_slow_commits(node);
}

bool ls_diagnose_is_calm(const json_t *diagnosis)
{
    bool calm = json_array_size(json_object_get(diagnosis, "blockers")) == 0;

    LS_EACH_JSON (node, json_object_get(diagnosis, "nodes")) {
        calm = calm && is_calm(node);
    }
    return calm;
}
