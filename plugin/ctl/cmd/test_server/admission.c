/* A guarantee may have held only because of the patches of one that has failed. So the checks are
 * repeated on nodes that have just the candidates' patches, until none drops out. The set that is
 * recorded has thus passed in the very configuration in which it will run. */
#include "plugin/ctl/cmd/test_server/admission.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/test_server/checks.h"
#include "plugin/ctl/host/tested_servers.h"

#include <string.h>

static const struct ls_lab_check basics = {"", "", "", .ends_cluster = true,
                                           .run = ls_lab_check_basics};

/* For free(). */
static char *joined(json_t *set, const char *separator)
{
    struct ls_ctl_buf b = {};

    ls_ctl_buf_add(&b, "%s", "");
    for (void *at = json_object_iter(set); at != NULL; at = json_object_iter_next(set, at)) {
        ls_ctl_buf_add(&b, "%s%s", b.size > 0 ? separator : "", json_object_iter_key(at));
    }
    return b.text;
}

static void drop(json_t *set, const char *name, const char *why)
{
    if (json_object_del(set, name) == 0) {
        ls_ctl_say(LS_CTL_WARN, "Not admitting %s: %s.", name, why);
    }
}

/* The provider omits a guarantee that depends on an omitted one. */
static void drop_incomplete(struct ls_lab *l, json_t *set)
{
    LS_AUTO char *omitted = ls_ctl_format(",%s,", ls_lab_status(l, 1, "lockstep_server_omitted"));
    LS_AUTO char *missing = ls_lab_missing(l);

    for (const struct ls_lab_check *c = ls_lab_checks; c->name != NULL; c++) {
        LS_AUTO char *item = ls_ctl_format(",%s,", c->name);
        LS_AUTO char *lack = ls_lab_missing_for(missing, c->name);

        if (lack != NULL || strstr(omitted, item) != NULL) {
            drop(set, c->name, "it depends on a guarantee that is not admitted");
        }
    }
}

/* Checks the set once, and removes what does not hold. */
static void try_set(struct ls_lab *l, json_t *set)
{
    LS_AUTO char *names = joined(set, ",");
    const size_t size = json_object_size(set);

    ls_lab_kill_cluster(l);
    l->place.trial = names;
    l->verdict = LS_LAB_HOLDS;
    ls_lab_start_checks(l, basics.settings);
    if (ls_lab_goes_on(l)) {
        drop_incomplete(l, set);
    }
    if (json_object_size(set) == size) {
        if (ls_lab_goes_on(l)) {
            ls_lab_run_check(l, &basics);
        }
        if (l->verdict != LS_LAB_HOLDS) {
            ls_ctl_say(LS_CTL_WARN, "Admitting nothing: with these patches, %s.", l->why);
            json_object_clear(set);
        }
    }
    const bool is_complete = json_object_size(set) == size;
    for (const struct ls_lab_check *c = ls_lab_checks; is_complete && c->name != NULL; c++) {
        if (json_object_get(set, c->name) != NULL && !ls_ctl_interrupted()) {
            ls_lab_run_check(l, c);
            if (l->verdict != LS_LAB_HOLDS) {
                drop(set, c->name, l->why);
            }
        }
    }
    ls_lab_kill_cluster(l);
    l->place.trial = NULL;
}

static void record(json_t *set, const char *build)
{
    LS_AUTO char *lines = joined(set, "\n");
    LS_AUTO char *names = joined(set, ", ");
    struct ls_error err;

    if (ls_checked_build_admit(build, lines, &err) != LS_OK) {
        ls_ctl_warn("Nodes with this build keep the patches that they had, if any: %s. Repeat the "
                    "command as root",
                    err.text);
        json_object_clear(set);
    } else if (json_object_size(set) > 0) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "From their next start, this host's nodes with this build are patched for: %s.",
                   names);
    } else {
        ls_ctl_say(LS_CTL_PLAIN, "This host's nodes with this build run without patches.");
    }
}

json_t *ls_admission_decide(struct ls_lab *l, const json_t *results, const char *build)
{
    json_auto_t *set = json_object();
    json_t *admitted = json_array();

    for (const struct ls_lab_check *c = ls_lab_checks; c->name != NULL; c++) {
        if (!c->is_unpatched && ls_ctl_json_is(results, c->name, "holds")) {
            json_object_set_new(set, c->name, json_true());
        }
    }
    ls_ctl_blank_line();
    for (size_t tried = 0; json_object_size(set) != tried && json_object_size(set) > 0;) {
        tried = json_object_size(set);
        ls_ctl_say(LS_CTL_PLAIN,
                   "Lockstep does not know this series. Testing %zu guarantee%s without the "
                   "patches of the others.",
                   tried, tried == 1 ? "" : "s");
        try_set(l, set);
        if (ls_ctl_interrupted()) {
            return admitted;
        }
    }
    record(set, build);
    for (void *at = json_object_iter(set); at != NULL; at = json_object_iter_next(set, at)) {
        json_array_append_new(admitted, json_string(json_object_iter_key(at)));
    }
    return admitted;
}
