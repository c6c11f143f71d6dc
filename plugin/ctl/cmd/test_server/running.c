/* Runs one check, and reads what the nodes say that their server lacks. */
#include "plugin/ctl/cmd/test_server/checks.h"

#include "plugin/records/patching.h"

#include <string.h>

/* The list is "NAME: loss (missing: symbols); ...". */
static char *missing_for(const char *list, const char *name)
{
    static const char prefix[] = "(missing: ";
    size_t size = strlen(name);

    for (const char *at = list + strspn(list, "; "); *at != '\0'; at += strspn(at, "); ")) {
        const char *symbols = strstr(at, prefix);
        bool is_it = strncmp(at, name, size) == 0 && at[size] == ':';

        if (symbols == NULL) {
            break;
        }
        symbols += strlen(prefix);
        at = symbols + strcspn(symbols, ")");
        if (is_it) {
            return ls_ctl_format("%.*s", (int)(at - symbols), symbols);
        }
    }
    return NULL;
}

char *ls_lab_missing_for(const char *list, const char *guarantee)
{
    char *missing = missing_for(list, ls_patch_set_name(LS_FOR_SAFETY));

    return missing != NULL ? missing
                           : missing_for(list, strcmp(guarantee, LS_GUARANTEE_REDO) == 0
                                                   ? guarantee
                                                   : ls_patch_set_name(ls_patch_set_of(guarantee)));
}

char *ls_lab_missing(struct ls_lab *l)
{
    LS_AUTO char *notes = ls_ctl_format("%s", ls_lab_status(l, 1, "lockstep_server_notes"));

    return ls_ctl_format("%s; %s", notes, ls_lab_status(l, 1, "lockstep_server_missing"));
}

void ls_lab_renew_database(struct ls_lab *l)
{
    struct ls_ctl_node *n = l->nodes[1].control;

    if (ls_lab_goes_on(l) &&
        (!ls_ctl_exec(n, "DROP DATABASE IF EXISTS d") || !ls_ctl_exec(n, "CREATE DATABASE d"))) {
        ls_lab_end(l, LS_LAB_FAILS, "the cluster takes no DDL: %s", n->error);
    }
}

void ls_lab_run_check(struct ls_lab *l, const struct ls_lab_check *c)
{
    l->verdict = LS_LAB_HOLDS;
    if (c->needs_scripts && l->place.lacks != NULL) {
        ls_lab_end(l, LS_LAB_UNTESTED, "it needs %s", l->place.lacks);
        return;
    }
    if (l->settings == NULL || strcmp(l->settings, c->settings) != 0) {
        ls_lab_start_cluster(l, c->settings);
        ls_lab_renew_database(l);
    }
    c->run(l);
    ls_lab_close_sessions(l);
    if (!c->ends_cluster) {
        ls_lab_await_synced(l, "a node has left the cluster");
        ls_lab_renew_database(l);
    }
    if (c->ends_cluster || !ls_lab_goes_on(l)) {
        ls_lab_kill_cluster(l);
    }
}
