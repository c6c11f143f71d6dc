/* See plan.h. */
#include "plugin/ctl/cmd/remove/plan.h"

#include "wsrep/base/assert.h"

#include <string.h>

bool ls_remove_names(const char *word, const struct ls_ctl_member *m)
{
    return strcmp(m->name, word) == 0 || strcmp(m->uuid, word) == 0 ||
           strcmp(m->group_address, word) == 0;
}

/* Missing nodes count, because the cluster is to have a quorum of what it expects. */
static enum ls_remove_verdict judge_member(const struct ls_ctl_members *nodes,
                                           struct ls_remove_plan *p)
{
    int64_t weight = 0, working_weight = 0;
    bool synced = false;

    LS_EACH_MEMBER (m, nodes) {
        bool works = m->reachable && !m->stale;

        if (m != p->target && !m->replica && m->role != LS_CTL_LEARNER) {
            weight += m->weight;
            working_weight += works ? m->weight : 0;
            p->voters++;
            p->working_voters += works;
            synced |= works && !m->arbitrator && m->state == LS_CTL_SYNCED;
        }
    }
    bool quorum = weight > 0 ? 2 * working_weight > weight : 2 * p->working_voters > p->voters;
    return !synced ? LS_REMOVE_LAST_DATA : !quorum ? LS_REMOVE_NO_QUORUM : LS_REMOVE_EVICT;
}

static bool has_member_in(const struct ls_ctl_members *nodes, const char *site)
{
    bool found = false;

    LS_EACH_MEMBER (m, nodes) {
        found |= !m->missing && strcmp(m->site, site) == 0;
    }
    return found;
}

struct ls_remove_plan ls_remove_plan(const struct ls_ctl_members *nodes, const char *word,
                                     bool site_is_gone)
{
    struct ls_remove_plan p = {};
    size_t matches = 0;

    LS_EACH_MEMBER (m, nodes) {
        if (ls_remove_names(word, m)) {
            p.target = m;
            matches++;
        }
    }
    if (matches != 1) {
        p.verdict = matches == 0 ? LS_REMOVE_UNKNOWN : LS_REMOVE_AMBIGUOUS;
    } else if (!p.target->missing) {
        p.verdict = judge_member(nodes, &p);
    } else {
        p.verdict = site_is_gone || p.target->arbitrator || has_member_in(nodes, p.target->site)
                        ? LS_REMOVE_FORGET
                        : LS_REMOVE_SITE_MISSING;
    }
    LS_ASSERT(p.verdict != LS_REMOVE_EVICT || p.working_voters > 0);
    LS_ASSERT(p.verdict != LS_REMOVE_FORGET || p.target->missing);
    return p;
}
