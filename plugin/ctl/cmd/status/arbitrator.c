/* See arbitrator.h. */
#include "plugin/ctl/cmd/status/arbitrator.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/os/host.h"
#include "plugin/problems/members.h"
#include "plugin/problems/missing.h"
#include "wsrep/base/status_socket.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/unix_socket.h"

#include <string.h>

#define DEFAULT_DIR "/var/lib/lockstep"
#define ANSWER_MAX_BYTES (1 << 20)

static json_t *fetch(const char *dir, struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/" LS_ARBITRATOR_SOCKET, dir), *text = NULL;
    enum ls_rc rc = ls_unix_fetch(path, ANSWER_MAX_BYTES, ls_ctl_common.timeout_us, &text, err);
    json_t *view = rc == LS_OK ? json_loads(text, 0, NULL) : NULL;

    if (rc == LS_OK && !json_is_array(json_object_get(view, "nodes"))) {
        (void)ls_error_set(err, LS_E_CORRUPT, "%.300s gives no view of a cluster", path);
        json_decref(view);
        view = NULL;
    }
    return view;
}

static void try_dir(const char *name, void *ctx)
{
    char **found = ctx;
    LS_AUTO char *dir = ls_ctl_format(DEFAULT_DIR "/%s", name);
    json_auto_t *view = fetch(dir, NULL);

    if (view != NULL && *found == NULL) {
        *found = ls_ctl_format("%s", dir);
    } else if (view != NULL) {
        ls_ctl_warn("Another arbitrator runs here. For its view, give --arbitrator=%s", dir);
    }
}

char *ls_ctl_find_arbitrator(void)
{
    char *found = NULL;

    (void)ls_host_each_dir(DEFAULT_DIR, try_dir, &found, NULL);
    return found;
}

/* What the rules for members and missing nodes ask of the node whose list it is. */
static const char *fact(const void *view, const char *name)
{
    bool quorum = ls_ctl_json_true(view, "quorum");

    if (strcmp(name, "lockstep_expected_size") == 0) {
        return "known"; /* the missing nodes are those that the cluster remembers */
    }
    return strcmp(name, "wsrep_cluster_status") == 0      ? (quorum ? "Primary" : "non-Primary")
           : strcmp(name, "lockstep_majority_heard") == 0 ? (quorum ? "ON" : "OFF")
                                                          : NULL;
}

json_t *ls_ctl_arbitrator_overview(const char *dir, struct ls_error *err)
{
    json_t *o = fetch(dir, err);
    struct ls_facts f = {.get = fact, .ctx = o, .node = ls_ctl_json_get(o, "seen_from")};
    struct ls_problems p = {};

    if (o == NULL) {
        return NULL;
    }
    if (!ls_ctl_json_true(o, "quorum")) {
        ls_problems_add(&p, LS_LEVEL_ERROR, LS_PROBLEM_NO_QUORUM, f.node, "has no quorum");
        ls_problems_detail(&p, "%s", ls_ctl_json_get(o, "waiting_for"));
    }
    ls_problems_of_missing(&p, &f, json_object_get(o, "missing"));
    ls_problems_of_members(&p, &f, json_object_get(o, "nodes"));
    ls_problems_add(&p, LS_LEVEL_NOTE, LS_PROBLEM_NO_SQL, NULL,
                    "This is the view of the arbitrator %s. To check the data nodes directly, run "
                    "this command on one of them",
                    f.node);
    json_object_set_new(o, "healthy", json_boolean(!p.faulty));
    json_object_set_new(o, "time_ms", json_integer(ls_clock_wall_ms()));
    json_object_set_new(o, "problems", ls_problems_finish(&p));
    return o;
}
