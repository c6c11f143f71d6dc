/* Checks what a node's server lacks, how it is patched, and whether its build was tested. */
#include "plugin/ctl/cmd/doctor/checks.h"

#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/host/tested_servers.h"
#include "plugin/problems/server.h"
#include "plugin/records/patching.h"
#include "plugin/records/tested_series.h"

#include <ctype.h>
#include <string.h>

#define OTHER_BUILD                                                                                \
    "Use another build of MariaDB. `lockstepctl test-server --only=NAME` repeats a check."

/* A node that lacks patches on purpose relies only on the check of that mode, and on those that
 * have admitted its patches. Without `redo`, any node is as safe as a plain server. */
static bool relies_on(const struct ls_ctl_node *n, const char *check)
{
    const bool is_patched = !ls_ctl_status_is(n, "lockstep_server_mode", "unpatched") &&
                            !ls_ctl_status_is(n, "lockstep_server_mode", "partial");

    return strcmp(check, LS_TESTED_UNPATCHED) == 0 ? !is_patched
                                                   : is_patched && strcmp(check, "redo") != 0;
}

static bool is_at_risk_without(const struct ls_ctl_node *n, const char *check)
{
    const unsigned set = ls_patch_set_of(check);

    return set == LS_FOR_SAFETY ||
           (set == LS_FOR_TRANSPARENT && ls_ctl_status_is(n, "lockstep_transparent", "ON"));
}

static void check_unknown_build(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    LS_AUTO char *path = ls_tested_server_path(n);
    LS_AUTO_BUF struct ls_ctl_buf failed = {};
    json_t *results = ls_tested_server_read(path), *result;
    bool is_tested = json_object_size(results) > 0, is_at_risk = false;
    const char *name;

    json_object_foreach(results, name, result)
    {
        const char *word = json_is_string(result) ? json_string_value(result) : "";

        if (relies_on(n, name) && strcmp(word, "fails") == 0) {
            ls_ctl_buf_add(&failed, " %s", name);
            is_at_risk = is_at_risk || is_at_risk_without(n, name);
        } else if (relies_on(n, name) && strcmp(word, "holds") != 0) {
            is_tested = false;
        }
    }
    if (failed.size > 0) {
        ls_doctor_report(d, n, is_at_risk ? LS_DOCTOR_ERROR : LS_DOCTOR_NOTE, OTHER_BUILD,
                         "These guarantees have failed with this build of MariaDB %s:%s.",
                         ls_ctl_variable(n, "version"), failed.text);
    }
    if (!is_tested && !is_at_risk) {
        ls_doctor_report(
            d, n, LS_DOCTOR_WARNING,
            "Run `lockstepctl test-server` with that build, on this machine and as this user.",
            "This build of MariaDB %s is unknown: Lockstep was never tested with it%s.",
            ls_ctl_variable(n, "version"), json_object_size(results) > 0 ? " in full" : "");
    }
    json_decref(results);
}

static void check_missing(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    const char *fix =
        "Use a stock MariaDB " LS_SERIES_NAMES " in its current release, or see what holds "
        "with `lockstepctl test-server`.";
    const struct ls_facts f = ls_ctl_facts(n);
    LS_AUTO char *risks = ls_server_missing(&f, true);
    LS_AUTO char *others = ls_server_missing(&f, false);

    if (risks != NULL) {
        ls_doctor_report(d, n, LS_DOCTOR_ERROR, fix,
                         "The server lacks internals that Lockstep relies on: %s.", risks);
    }
    if (others != NULL) {
        ls_doctor_report(d, n, LS_DOCTOR_NOTE, fix,
                         "The server lacks internals for speed or for an option: %s.", others);
    }
}

/* Reports the problems that `status` shows for this node's own row. */
static void check_mode(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    const struct ls_facts f = ls_ctl_facts(n);
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    struct ls_problems p = {};

    LS_EACH_MEMBER (m, &members) {
        if (m->self) {
            ls_problems_of_member_server(&p, &f, m->row);
        }
    }
    json_auto_t *problems = ls_problems_finish(&p);
    LS_EACH_JSON (problem, problems) {
        const char *detail = ls_ctl_json_get(problem, "detail");
        LS_AUTO char *fix =
            ls_ctl_format("%c%s.", toupper(detail[0]), detail + (detail[0] != '\0'));
        const bool is_mode = ls_ctl_json_is(problem, "code", "server-mode");

        ls_doctor_report(d, n, is_mode ? LS_DOCTOR_NOTE : LS_DOCTOR_WARNING, fix, "%s",
                         !is_mode ? "The server lacks patches for cluster.transparent."
                         : ls_ctl_status_is(n, "lockstep_server_mode", "partial")
                             ? "The server runs with some of Lockstep's patches."
                             : "The server runs without Lockstep's patches.");
    }
}

void ls_doctor_check_server(struct ls_doctor *d, const struct ls_ctl_node *n)
{
    check_missing(d, n);
    check_mode(d, n);
    if (ls_ctl_status_is(n, "lockstep_server_tested", "OFF")) {
        check_unknown_build(d, n);
    }
}
