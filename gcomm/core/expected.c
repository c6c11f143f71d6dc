/* Keeps the list of missing nodes from one configuration to the next. */
#include "gcomm/core/expected.h"

#include <string.h>

/* The evidence that a new member is a missing node, the best first. A rebuilt node has a new member
 * UUID, and in a container a new address too. */
enum likeness { SAME_ID, SAME_NAME_AND_ADDRESS, SAME_NAME, SAME_ADDRESS, LIKENESSES };

bool ls_expected_is_established(const struct ls_member *m)
{
    return m->expected || ls_node_is_full(m->state) ||
           (m->role == LS_MEMBER_VOTER && !m->early_vote);
}

static void drop(struct ls_config *c, uint32_t at)
{
    c->missing_count--;
    memmove(&c->missing[at], &c->missing[at + 1], (c->missing_count - at) * sizeof(c->missing[0]));
    memset(&c->missing[c->missing_count], 0, sizeof(c->missing[0]));
}

/* The log of a learner or an early voter may begin after entries that it needs to certify by
 * itself. A node that was evicted, or has left as inconsistent, is to take no part. */
static bool keeps_vote(const struct ls_config *before, const struct ls_member *m,
                       enum ls_absence absence)
{
    return (absence == LS_ABSENCE_FAILED || absence == LS_ABSENCE_OUTAGE ||
            absence == LS_ABSENCE_STOPPED) &&
           !m->early_vote && ls_member_votes(m, ls_config_weight(before)) > 0;
}

/* The missing nodes may have commits that a new epoch lacks. */
static void end_votes(struct ls_config *c)
{
    for (uint32_t i = 0; i < c->missing_count; i++) {
        c->missing[i].votes = 0;
    }
}

static void add(struct ls_config *c, const struct ls_member *m, enum ls_absence absence, bool votes)
{
    if (c->missing_count == LS_MAX_MEMBERS) {
        drop(c, 0);
    }
    struct ls_missing *entry = &c->missing[c->missing_count++];

    *entry = (struct ls_missing){.id = m->id,
                                 .absence = (uint8_t)absence,
                                 .votes = votes,
                                 .weight = m->weight,
                                 .no_data = m->no_data,
                                 .replica = m->replica,
                                 .stays_replica = m->stays_replica,
                                 .asks_replica = m->asks_replica};
    memcpy(entry->name, m->name, sizeof(entry->name));
    memcpy(entry->addr, m->addr, sizeof(entry->addr));
    memcpy(entry->site, m->site, sizeof(entry->site));
}

/* Several nodes may have one name, such as the default of arbitrators. */
static bool has_namesake(const struct ls_config *c, const struct ls_member *m)
{
    for (uint32_t i = 0; i < c->count; i++) {
        if (&c->members[i] != m && strcmp(c->members[i].name, m->name) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_alike(const struct ls_config *c, const struct ls_member *m,
                     const struct ls_missing *entry, enum likeness likeness)
{
    bool name = m->name[0] != '\0' && strcmp(m->name, entry->name) == 0;
    bool addr = m->addr[0] != '\0' && strcmp(m->addr, entry->addr) == 0;

    if (likeness == SAME_ID) {
        return ls_uuid_equal(&m->id, &entry->id);
    }
    if (m->no_data != entry->no_data) {
        return false;
    }
    return likeness == SAME_NAME_AND_ADDRESS ? name && addr
           : likeness == SAME_NAME           ? name && !has_namesake(c, m)
                                             : addr;
}

/* Each new member takes the place of at most one missing node. */
static void take_returns(struct ls_config *next, bool is_new[LS_MAX_MEMBERS])
{
    for (enum likeness likeness = SAME_ID; likeness < LIKENESSES; likeness++) {
        for (uint32_t i = 0; i < next->count; i++) {
            for (uint32_t k = 0; is_new[i] && k < next->missing_count; k++) {
                if (is_alike(next, &next->members[i], &next->missing[k], likeness)) {
                    drop(next, k);
                    next->members[i].expected = 1;
                    is_new[i] = false;
                }
            }
        }
    }
}

void ls_expected_follow(const struct ls_config *before, struct ls_config *next,
                        ls_expected_why *why, void *ctx)
{
    bool continues = ls_uuid_equal(&before->group, &next->group);
    bool is_new[LS_MAX_MEMBERS] = {false};

    next->missing_count = 0;
    for (uint32_t i = 0; i < next->count; i++) {
        struct ls_member *m = &next->members[i];
        const struct ls_member *old = continues ? ls_config_find(before, &m->id) : NULL;

        is_new[i] = old == NULL;
        m->expected = 0; /* what a joiner claims for itself does not count */
        m->expected =
            ls_expected_is_established(m) || (old != NULL && ls_expected_is_established(old));
    }
    if (!continues) {
        return;
    }
    next->missing_count = before->missing_count;
    memcpy(next->missing, before->missing, sizeof(next->missing));
    for (uint32_t i = 0; i < before->count; i++) {
        const struct ls_member *m = &before->members[i];

        if (ls_expected_is_established(m) && ls_config_find(next, &m->id) == NULL) {
            enum ls_absence absence = why(ctx, m, next);

            if (absence != LS_ABSENCE_NONE) {
                add(next, m, absence, keeps_vote(before, m, absence));
            }
        }
    }
    /* A node that an earlier release has left behind knows no tiebreaker (rule 27). */
    if (ls_config_is_outdated(next) || !ls_uuid_equal(&before->epoch_id, &next->epoch_id)) {
        end_votes(next);
    }
    take_returns(next, is_new);
    while (next->count + next->missing_count > LS_MAX_MEMBERS) {
        drop(next, 0);
    }
}

const struct ls_missing *ls_expected_find(const struct ls_config *c, const struct ls_uuid *id)
{
    for (uint32_t i = 0; i < c->missing_count; i++) {
        if (ls_uuid_equal(&c->missing[i].id, id)) {
            return &c->missing[i];
        }
    }
    return NULL;
}

bool ls_expected_forget(struct ls_config *c, const struct ls_uuid *id)
{
    const struct ls_missing *entry = ls_expected_find(c, id);

    if (entry != NULL) {
        drop(c, (uint32_t)(entry - c->missing));
    }
    return entry != NULL;
}

const char *ls_absence_name(enum ls_absence absence)
{
    static const char *const names[] = {"",        "stopped", "failed",
                                        "evicted", "outage",  "inconsistent"};

    return names[absence <= LS_ABSENCE_INCONSISTENT ? absence : LS_ABSENCE_NONE];
}
