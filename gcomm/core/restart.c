/* Chooses the recovery source among the statements of a roster; see restart.h. */
#include "gcomm/core/restart.h"

#include "wsrep/base/hash.h"

struct roster {
    const struct ls_restart_statement *nodes[LS_RESTART_MEMBERS_MAX];
    size_t count;
};

uint32_t ls_restart_tag(const struct ls_uuid *id)
{
    return (uint32_t)ls_hash64(id->b, sizeof(id->b));
}

void ls_restart_add_members(struct ls_restart_statement *s, const struct ls_config *config)
{
    if (config->count > 0 && config->epoch > s->epoch) {
        s->epoch = config->epoch;
        s->epoch_id = config->epoch_id;
    }
    for (uint32_t i = 0; i < config->count && s->count < LS_RESTART_MEMBERS_MAX; i++) {
        uint32_t tag = ls_restart_tag(&config->members[i].id), k = 0;

        while (k < s->count && s->members[k] != tag) {
            k++;
        }
        if (k == s->count && !config->members[i].replica) {
            s->members[s->count++] = tag;
        }
    }
}

/* The last statement of that member, or NULL; *found counts them. */
static const struct ls_restart_statement *find(const struct ls_restart_statement *const *all,
                                               size_t count, uint32_t tag, size_t *found)
{
    const struct ls_restart_statement *s = NULL;

    *found = 0;
    for (size_t i = 0; i < count; i++) {
        if (ls_restart_tag(&all[i]->id) == tag) {
            s = all[i];
            ++*found;
        }
    }
    return s;
}

/* False: *d says which member is missing, or is there twice. */
static bool collect_roster(const struct ls_restart_statement *const *all, size_t count,
                           struct roster *r, struct ls_restart_decision *d)
{
    r->nodes[r->count++] = all[0];
    for (size_t i = 0; i < r->count; i++) {
        for (uint32_t k = 0; k < r->nodes[i]->count; k++) {
            uint32_t tag = r->nodes[i]->members[k];
            size_t found, listed;
            const struct ls_restart_statement *s = find(all, count, tag, &found);

            (void)find(r->nodes, r->count, tag, &listed);
            if (found != 1 || (listed == 0 && r->count == LS_RESTART_MEMBERS_MAX)) {
                *d = (struct ls_restart_decision){
                    .outcome = found == 0 ? LS_RESTART_MISSING : LS_RESTART_DOUBLE, .tag = tag};
                return false;
            }
            if (listed == 0) {
                r->nodes[r->count++] = s;
            }
        }
    }
    return true;
}

static bool logs_are_quorum(const struct roster *r, const struct ls_config *config)
{
    uint32_t weight = ls_config_weight(config), votes = 0;

    for (size_t i = 0; i < r->count; i++) {
        const struct ls_member *m = ls_config_find(config, &r->nodes[i]->id);

        if (m != NULL && m->role == LS_MEMBER_VOTER && r->nodes[i]->has_log) {
            votes += ls_member_votes(m, weight);
        }
    }
    return config->count == 0 || 2 * votes > ls_config_votes(config);
}

/* The newest seqno up to which the node has every commit. A log may end in entries that a later
 * leader has replaced, so its end counts only if no database can have commits of a later term. */
static int64_t reach(const struct ls_restart_statement *s, uint64_t lost_term)
{
    return s->has_log && s->term >= lost_term && s->last_seqno > s->holds ? s->last_seqno
                                                                          : s->holds;
}

/* A log lets the other nodes catch up by IST. */
static bool is_better(const struct ls_restart_statement *a, const struct ls_restart_statement *b)
{
    if (a->has_log != b->has_log) {
        return a->has_log;
    }
    if (a->holds != b->holds) {
        return a->holds > b->holds;
    }
    return ls_uuid_compare(&a->id, &b->id) < 0;
}

/* Only the latest epoch counts: an operator, or this rule, has ended the earlier ones. */
static struct ls_restart_decision choose(const struct roster *r)
{
    const struct ls_restart_statement *top = r->nodes[0], *source = NULL;
    uint64_t lost_term = 0;

    for (size_t i = 1; i < r->count; i++) {
        const struct ls_restart_statement *s = r->nodes[i];

        top = s->epoch > top->epoch || (s->epoch == top->epoch && s->holds > top->holds) ? s : top;
    }
    for (size_t i = 0; i < r->count; i++) {
        const struct ls_restart_statement *s = r->nodes[i];

        if (s->epoch == top->epoch && !ls_uuid_equal(&s->epoch_id, &top->epoch_id)) {
            return (struct ls_restart_decision){.outcome = LS_RESTART_DOUBLE,
                                                .tag = ls_restart_tag(&s->id)};
        }
        lost_term = !s->has_log && s->term > lost_term ? s->term : lost_term;
    }
    for (size_t i = 0; i < r->count; i++) {
        const struct ls_restart_statement *s = r->nodes[i];

        if (s->epoch == top->epoch && s->fit && s->holds != LS_RESTART_UNKNOWN &&
            reach(s, lost_term) >= top->holds && (source == NULL || is_better(s, source))) {
            source = s;
        }
    }
    return (struct ls_restart_decision){.outcome = source ? LS_RESTART_CHOSEN : LS_RESTART_UNFIT,
                                        .tag = ls_restart_tag(source ? &source->id : &top->id),
                                        .source = source};
}

struct ls_restart_decision ls_restart_decide(const struct ls_restart_statement *const *all,
                                             size_t count, const struct ls_config *latest,
                                             const struct ls_config *old)
{
    struct ls_restart_decision d = {};
    struct roster r = {.count = 0};
    bool complete = collect_roster(all, count, &r, &d);

    if (logs_are_quorum(&r, latest) && logs_are_quorum(&r, old)) {
        return (struct ls_restart_decision){.outcome = LS_RESTART_ELECTION};
    }
    if (!complete) {
        return d;
    }
    d = choose(&r);
    d.agreed = d.source != NULL;
    for (size_t i = 1; d.agreed && i < r.count; i++) {
        d.agreed = ls_uuid_equal(&r.nodes[i]->choice, &d.source->id);
    }
    return d;
}
