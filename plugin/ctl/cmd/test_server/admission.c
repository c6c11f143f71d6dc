/* A set of patches is admitted if all of its guarantees hold. They may have held only because of
 * another set, which has failed. So the checks are then repeated on nodes that have just the
 * candidates. What is recorded has thus passed in the very configuration in which it will run. */
#include "plugin/ctl/cmd/test_server/admission.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/test_server/checks.h"
#include "plugin/ctl/host/tested_servers.h"
#include "plugin/records/patching.h"

#include <string.h>

static const struct ls_lab_check basics = {"", "", "", .ends_cluster = true,
                                           .run = ls_lab_check_basics};

/* Returns the guarantees of these sets between commas, for free(). */
static char *guarantees_of(unsigned sets)
{
    struct ls_ctl_buf b = {};

    ls_ctl_buf_add(&b, "%s", "");
    LS_EACH_PATCH_SET (set) {
        if ((sets & set) != 0) {
            ls_ctl_buf_add(&b, "%s%s", b.size > 0 ? "," : "", ls_patch_set_guarantees(set));
        }
    }
    return b.text;
}

/* Returns the set that needs this check, or 0. */
static unsigned set_of(const struct ls_lab_check *c)
{
    return c->is_unpatched || strcmp(c->name, LS_GUARANTEE_REDO) == 0 ? 0
                                                                      : ls_patch_set_of(c->name);
}

static unsigned drop(unsigned sets, const struct ls_lab_check *c, const char *why)
{
    ls_ctl_say(LS_CTL_WARN, "Not admitting the %s patches, because of %s: %s.",
               ls_patch_set_name(set_of(c)), c->name, why);
    return ls_patch_sets_usable(sets & ~set_of(c));
}

/* Checks the sets once, and returns those that hold. */
static unsigned try_sets(struct ls_lab *l, unsigned sets)
{
    LS_AUTO char *names = guarantees_of(sets);

    ls_lab_kill_cluster(l);
    l->place.trial = names;
    ls_lab_run_check(l, &basics);
    if (l->verdict != LS_LAB_HOLDS) {
        ls_ctl_say(LS_CTL_WARN, "Admitting nothing: with these patches, %s.", l->why);
        sets = 0;
    }
    for (const struct ls_lab_check *c = ls_lab_checks; c->name != NULL; c++) {
        if ((sets & set_of(c)) != 0 && !ls_ctl_interrupted()) {
            ls_lab_run_check(l, c);
            sets = l->verdict == LS_LAB_HOLDS ? sets : drop(sets, c, l->why);
        }
    }
    ls_lab_kill_cluster(l);
    l->place.trial = NULL;
    return sets;
}

/* Returns the sets that the record has. */
static unsigned record(unsigned sets, const char *build)
{
    LS_AUTO char *lines = guarantees_of(sets);
    struct ls_error err;

    for (char *comma = lines; (comma = strchr(comma, ',')) != NULL;) {
        *comma = '\n';
    }
    if (ls_checked_build_admit(build, lines, &err) != LS_OK) {
        ls_ctl_warn("Nodes with this build keep the patches that they had, if any: %s. Repeat the "
                    "command as root",
                    err.text);
        return 0;
    }
    if (sets == 0) {
        ls_ctl_say(LS_CTL_PLAIN, "This host's nodes with this build run without patches.");
    }
    LS_EACH_PATCH_SET (set) {
        if ((sets & set) != 0) {
            ls_ctl_say(LS_CTL_PLAIN,
                       "From their next start, this host's nodes with this build have the %s "
                       "patches.",
                       ls_patch_set_name(set));
        }
    }
    return sets;
}

json_t *ls_admission_decide(struct ls_lab *l, const json_t *results, const char *build)
{
    unsigned sets = LS_PATCHES_ALL;
    json_t *admitted = json_array();

    ls_ctl_blank_line();
    for (const struct ls_lab_check *c = ls_lab_checks; c->name != NULL; c++) {
        if ((sets & set_of(c)) != 0 && !ls_ctl_json_is(results, c->name, "holds")) {
            sets = drop(sets, c,
                        ls_ctl_json_is(results, c->name, "fails") ? "it fails" : "it is untested");
        }
    }
    for (unsigned tried = LS_PATCHES_ALL; sets != tried && sets != 0;) {
        tried = sets;
        ls_ctl_say(LS_CTL_PLAIN,
                   "Lockstep does not know this series. Testing the other patches without those.");
        sets = try_sets(l, sets);
        if (ls_ctl_interrupted()) {
            return admitted;
        }
    }
    sets = record(sets, build);
    for (const struct ls_lab_check *c = ls_lab_checks; c->name != NULL; c++) {
        if ((sets & set_of(c)) != 0) {
            json_array_append_new(admitted, json_string(c->name));
        }
    }
    return admitted;
}
