/* See server.h. */
#include "plugin/problems/server.h"

#include "plugin/records/abilities.h"
#include "plugin/records/patching.h"

#include <stdio.h>
#include <stdlib.h>

#define ENTRY_END "); "
constexpr size_t LIST_SIZE = 512;

void ls_server_row_set(json_t *row, const struct ls_report *report)
{
    if (report->patches == LS_PATCHING_UNKNOWN) {
        return;
    }
    json_object_set_new(row, "server_mode", json_string(ls_patching_mode(report->patches)));
    if (report->patches != LS_PATCHING_FULL) {
        json_object_set_new(row, "server_mode_reason",
                            json_string(report->patches == LS_PATCHING_DECLINED ? "option"
                                        : report->patches == LS_PATCHING_FAILED ? "build"
                                                                                : "series"));
    }
    if (report->hooks != LS_HOOKS_UNKNOWN && (~report->abilities & LS_ABILITIES_ALL) != 0) {
        json_t *lacks = json_array();

        for (const struct ls_ability_text *a = ls_ability_texts(); a->name != NULL; a++) {
            if ((report->abilities & a->bit) == 0) {
                json_array_append_new(lacks, json_string(a->name));
            }
        }
        json_object_set_new(row, "server_lacks", lacks);
    }
}

/* A later release shows in its member's row what it lacks for the switch. */
static bool is_at_risk(const struct ls_facts *f, const char *entry)
{
    const unsigned set = ls_patch_set_of(entry);

    return set == LS_FOR_SAFETY ||
           (set == LS_FOR_TRANSPARENT && ls_facts_is_on(f, "lockstep_transparent") &&
            !ls_facts_has(f, "lockstep_server_mode"));
}

char *ls_server_missing(const struct ls_facts *f, bool at_risk)
{
    const char *at = ls_facts_text(f, "lockstep_server_missing");
    char *chosen = calloc(1, strlen(at) + 1), *to = chosen;

    while (chosen != NULL && *at != '\0') {
        const char *end = strstr(at, ENTRY_END);
        const size_t len = end != NULL ? (size_t)(end - at) + 1 : strlen(at);

        if (is_at_risk(f, at) == at_risk) {
            to = mempcpy(to > chosen ? stpcpy(to, "; ") : to, at, len);
            *to = '\0';
        }
        at = end != NULL ? end + strlen(ENTRY_END) : at + len;
    }
    if (to == chosen) {
        free(chosen);
        return NULL;
    }
    return chosen;
}

bool ls_server_has_guarantee(const struct ls_facts *f, const char *guarantee)
{
    const unsigned needed = LS_FOR_SAFETY | ls_patch_set_of(guarantee);

    for (const char *at = ls_facts_text(f, "lockstep_server_missing"); *at != '\0';) {
        const char *end = strstr(at, ENTRY_END);

        if ((ls_patch_set_of(at) & needed) != 0) {
            return false;
        }
        at = end != NULL ? end + strlen(ENTRY_END) : "";
    }
    return !ls_patching_list_has(ls_facts_text(f, "lockstep_server_omitted"), guarantee,
                                 strlen(guarantee));
}

void ls_problems_of_server(struct ls_problems *p, const struct ls_facts *f)
{
    char *risks = ls_server_missing(f, true), *others = ls_server_missing(f, false);

    if (risks != NULL) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_SERVER_INTERNALS, f->node,
                        "runs a MariaDB build that lacks internals that Lockstep needs");
        ls_problems_detail(p, "%s", risks);
    }
    if (others != NULL) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_SERVER_FEATURES, f->node,
                        "runs a MariaDB build that lacks internals for speed or for an option");
        ls_problems_detail(p, "%s", others);
    }
    if (ls_facts_has(f, "lockstep_server_notes")) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_SERVER_WORKAROUND, f->node,
                        "runs without a workaround for a fault of MariaDB");
        ls_problems_detail(p, "%s", ls_facts_text(f, "lockstep_server_notes"));
    }
    free(risks);
    free(others);
}

static void check_mode(struct ls_problems *p, const json_t *row)
{
    const char *name = ls_problems_field(row, "name"),
               *mode = ls_problems_field(row, "server_mode");

    if (strcmp(mode, "partial") == 0) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_SERVER_MODE, name,
                        "runs with some patches of its server");
        ls_problems_detail(p,
                           "its series of MariaDB is untested, and 'lockstepctl test-server' has "
                           "admitted these. Its lockstep_server_omitted names the others");
    } else if (strcmp(mode, "unpatched") == 0) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_SERVER_MODE, name,
                        "runs without patches of its server");
        ls_problems_detail(p, "%s",
                           strcmp(ls_problems_field(row, "server_mode_reason"), "option") == 0
                               ? "it has server.patches=no"
                           : strcmp(ls_problems_field(row, "server_mode_reason"), "build") == 0
                               ? "they do not fit its build of MariaDB, as its "
                                 "lockstep_server_missing shows. Use a stock build, or set "
                                 "server.patches=no to keep this one"
                               : "its series of MariaDB is untested. To admit the patches that "
                                 "work, run 'lockstepctl test-server' there as root, and restart "
                                 "the node");
    }
}

static bool lacks(const json_t *row, const char *ability)
{
    const json_t *all = json_object_get(row, "server_lacks");

    for (size_t i = 0; i < json_array_size(all); i++) {
        const char *name = json_string_value(json_array_get(all, i));

        if (name != NULL && strcmp(name, ability) == 0) {
            return true;
        }
    }
    return false;
}

/* Applications rely on the switch, and a node without its hooks cannot refuse each use of it. A
 * replica's clients can only take named locks. */
static void check_switch(struct ls_problems *p, const json_t *row)
{
    const unsigned parts = ls_row_is_replica(row) ? LS_CAN_SHARE_LOCKS : LS_ABILITIES_OF_SWITCH;
    char list[LIST_SIZE] = "";

    for (const struct ls_ability_text *a = ls_ability_texts(); a->name != NULL; a++) {
        const size_t used = strlen(list);

        if ((a->bit & parts) != 0 && lacks(row, a->name)) {
            snprintf(list + used, sizeof(list) - used, "%s%s", used > 0 ? "; " : "", a->without);
        }
    }
    if (list[0] != '\0') {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_TRANSPARENT_LIMITED,
                        ls_problems_field(row, "name"), "lacks patches for cluster.transparent");
        ls_problems_detail(p,
                           "%s. Send clients to a node that has them, or run 'lockstepctl set "
                           "cluster.transparent=no'",
                           list);
    }
}

void ls_problems_of_member_server(struct ls_problems *p, const struct ls_facts *f,
                                  const json_t *row)
{
    check_mode(p, row);
    if (ls_facts_is_on(f, "lockstep_transparent")) {
        check_switch(p, row);
    }
}
