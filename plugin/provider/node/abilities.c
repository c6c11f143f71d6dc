/* Reports are not ordered, so a member can have changed since its last one. That only costs the
 * member its place: an applier checks each statement again (ddl/applier.c). */
#include "plugin/provider/node/abilities.h"

#include "plugin/provider/mariadb/abilities.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/transparent/id_step.h"
#include "plugin/provider/node/node.h"
#include "plugin/provider/transparent/facts.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>

#define REPORT_WAIT_US 3000000 /* members report once a second */
#define REPORT_POLL_US 50000

bool ls_node_abilities_lack(unsigned abilities)
{
    return (~ls_abilities_of_server() & abilities) != 0;
}

void ls_node_abilities_report(const struct ls_provider *p, struct ls_report *out)
{
    out->server_release = ls_series_release();
    out->patches = (uint8_t)p->compat.patches;
    if (atomic_load(&p->state.storage_up)) {
        out->abilities = ls_abilities_of_server() | (ls_id_step_is_one() ? 0 : LS_COUNTS_IN_STEPS);
        out->hooks = ls_node_transparent_hooks(p);
    }
}

/* Sets what a member can do. False: that is unknown. */
static bool read_abilities(const struct ls_member_reports *reports, const struct ls_member *m,
                           unsigned *abilities)
{
    const struct ls_member_report *k = reports->others, *end = k + reports->count;

    while (k < end && !ls_uuid_equal(&k->id, &m->id)) {
        k++;
    }
    const bool is_known = k < end && k->reported_us != 0 && k->report.hooks != LS_HOOKS_UNKNOWN;
    *abilities = is_known ? k->report.abilities : LS_ABILITIES_ALL;
    return is_known;
}

/* For free(). It is empty without a connection. */
static struct ls_member_reports *read_reports(struct ls_provider *p)
{
    struct ls_member_reports *reports = ls_alloc(sizeof(*reports));
    struct ls_engine *e = ls_node_use_engine(p);

    if (e != NULL) {
        ls_engine_get_reports(e, reports);
        ls_node_drop_engine(p);
    }
    return reports;
}

static bool is_other_node(const struct ls_provider *p, const struct ls_member *m)
{
    return !m->no_data && !ls_uuid_equal(&m->id, &p->cluster.self);
}

/* A joiner may take hours until its server runs, so until then it counts as absent. */
static bool find_lacking(struct ls_provider *p, unsigned needed, struct ls_lacking_member *out)
{
    struct ls_member_reports *reports = read_reports(p);
    const struct ls_config *c = &p->cluster.config;
    bool is_found = false;

    *out = (struct ls_lacking_member){};
    ls_mutex_lock(&p->lock);
    for (uint32_t i = 0; i < c->count && out->abilities == 0; i++) {
        const struct ls_member *m = &c->members[i];
        unsigned abilities;
        const bool is_known = read_abilities(reports, m, &abilities);

        if (is_other_node(p, m) &&
            (is_known ? (needed & ~abilities) != 0 : ls_node_is_full(m->state))) {
            ls_text_copy(out->name, sizeof(out->name), m->name);
            out->abilities = is_known ? needed & ~abilities : 0;
            is_found = true;
        }
    }
    ls_mutex_unlock(&p->lock);
    free(reports);
    return is_found;
}

bool ls_node_abilities_find_lacking(struct ls_provider *p, unsigned abilities,
                                    struct ls_lacking_member *out)
{
    const int64_t deadline_us = ls_clock_us() + REPORT_WAIT_US;

    while (abilities != 0 && find_lacking(p, abilities, out)) {
        if (out->abilities != 0 || ls_clock_us() >= deadline_us) {
            return true;
        }
        ls_server_wait_begin();
        ls_thread_sleep(REPORT_POLL_US);
        ls_server_wait_end();
    }
    return false;
}

bool ls_node_abilities_find_other_series(struct ls_provider *p, char name[LS_NAME_SIZE])
{
    struct ls_member_reports *reports = read_reports(p);
    const struct ls_config *c = &p->cluster.config;
    bool is_found = false;

    ls_mutex_lock(&p->lock);
    for (const struct ls_member_report *k = reports->others; k < reports->others + reports->count;
         k++) {
        const unsigned series = k->report.server_release / 100;

        for (uint32_t i = 0; series != 0 && series != ls_series_release() / 100 && i < c->count;
             i++) {
            if (ls_uuid_equal(&k->id, &c->members[i].id)) {
                ls_text_copy(name, LS_NAME_SIZE, c->members[i].name);
                is_found = true;
            }
        }
    }
    ls_mutex_unlock(&p->lock);
    free(reports);
    return is_found;
}

/* Finds another voter that has exactly `wanted` among these bits. unknown: whether one counts that
 * has complete data, and has not reported. */
static bool find_voter(struct ls_provider *p, unsigned bits, unsigned wanted, bool unknown,
                       char name[LS_NAME_SIZE])
{
    struct ls_member_reports *reports = read_reports(p);
    const struct ls_config *c = &p->cluster.config;
    bool is_found = false;

    ls_mutex_lock(&p->lock);
    for (uint32_t i = 0; i < c->count && !is_found; i++) {
        const struct ls_member *m = &c->members[i];
        unsigned abilities;

        is_found = is_other_node(p, m) && !m->replica &&
                   (read_abilities(reports, m, &abilities) ? (abilities & bits) == wanted
                                                           : unknown && ls_node_is_full(m->state));
        ls_text_copy(name, LS_NAME_SIZE, m->name);
    }
    ls_mutex_unlock(&p->lock);
    free(reports);
    return is_found;
}

bool ls_node_abilities_find_able(struct ls_provider *p, enum ls_ability ability,
                                 char name[LS_NAME_SIZE])
{
    return find_voter(p, ability, ability, true, name);
}

bool ls_node_abilities_find_unable(struct ls_provider *p, enum ls_ability ability,
                                   char name[LS_NAME_SIZE])
{
    return find_voter(p, ability, 0, false, name);
}

bool ls_node_abilities_await_report(struct ls_provider *p)
{
    char name[LS_NAME_SIZE];

    return find_voter(p, 0, LS_ABILITIES_ALL, true, name); /* no report has that among no bits */
}

bool ls_node_abilities_meet_consecutive_ids(struct ls_provider *p)
{
    char name[LS_NAME_SIZE];

    return find_voter(p, LS_CAN_SHARE_IDS | LS_COUNTS_IN_STEPS, LS_CAN_SHARE_IDS, true, name);
}
