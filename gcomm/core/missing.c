/* Gives expected.c the leader's evidence. */
#include "gcomm/core/missing.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/expected.h"
#include "gcomm/core/keys.h"
#include "gcomm/core/member_requests.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/reconfigure.h"

#include <string.h>

/* A request that lasted would forget the node when it next fails. */
constexpr int64_t REQUEST_US = 1'000'000;

/* A rebuilt node can be admitted at another address before its former self is removed. */
static struct peer *find_successor(struct ls_core *c, const struct ls_member *m,
                                   const struct ls_config *next, int64_t heard_us)
{
    struct peer *found = NULL;
    uint32_t namesakes = 0;

    for (uint32_t i = 0; i < next->count; i++) {
        const struct ls_member *other = &next->members[i];

        if (other->no_data == m->no_data && strcmp(other->name, m->name) == 0) {
            found = core_peers_find(c, &other->id);
            namesakes++;
        }
    }
    return namesakes == 1 && found != NULL && found->newcomer_us > heard_us ? found : NULL;
}

struct evidence {
    struct ls_core *core;
    uint32_t successor_count;
    struct ls_uuid successors[LS_MAX_MEMBERS];
};

static enum ls_absence why_left(bool inconsistent)
{
    return inconsistent ? LS_ABSENCE_INCONSISTENT : LS_ABSENCE_STOPPED;
}

static enum ls_absence why_gone(void *ctx, const struct ls_member *m, const struct ls_config *next)
{
    struct evidence *e = ctx;
    struct ls_core *c = e->core;
    const struct peer *p = core_peers_find(c, &m->id);
    bool met = p != NULL && p->incarnation == m->incarnation;

    if (ls_uuid_equal(&m->id, &c->me.id)) {
        return why_left(c->leaves_inconsistent);
    }
    if (core_member_requests_is_evicted(c, &m->id)) {
        return LS_ABSENCE_EVICTED;
    }
    if (p != NULL && p->wants_leave && p->leave_incarnation == m->incarnation) {
        return why_left(p->leaves_inconsistent);
    }
    struct peer *successor = find_successor(c, m, next, p != NULL ? p->heard_us : 0);
    if (successor != NULL && ls_config_find(&c->latest, &successor->id) != NULL) {
        successor->newcomer_us = 0;
        e->successors[e->successor_count++] = successor->id;
        return LS_ABSENCE_NONE;
    }
    return met ? LS_ABSENCE_FAILED : LS_ABSENCE_OUTAGE;
}

static bool is_to_forget(const struct ls_core *c)
{
    return c->now_us <= c->forget_until_us && ls_expected_find(&c->latest, &c->forget) != NULL;
}

void core_missing_record(struct ls_core *c, struct ls_config *next)
{
    struct evidence e = {.core = c};

    ls_expected_follow(&c->latest, next, why_gone, &e);
    for (uint32_t i = 0; i < e.successor_count; i++) {
        next->members[ls_config_index_of(next, &e.successors[i])].expected = 1;
    }
    for (uint32_t i = 0; i < next->count; i++) {
        struct peer *p = core_peers_find(c, &next->members[i].id);

        if (p != NULL && !next->members[i].expected && ls_config_find(&c->latest, &p->id) == NULL) {
            p->newcomer_us = c->now_us;
        }
    }
    if (is_to_forget(c)) {
        ls_expected_forget(next, &c->forget);
        c->forget = ls_uuid_zero;
    }
    core_keys_record(c, next);
}

bool core_missing_has_request(const struct ls_core *c)
{
    return is_to_forget(c) || core_keys_have_news(c);
}

void core_missing_request_forget(struct ls_core *c, const struct ls_uuid *id)
{
    if (!core_is_primary(c) || ls_expected_find(&c->latest, id) == NULL) {
        return;
    }
    if (c->role == LS_ROLE_LEADER) {
        c->forget = *id;
        c->forget_until_us = c->now_us + REQUEST_US;
        core_reconfigure_propose(c);
    } else if (!ls_uuid_is_zero(&c->leader_id)) {
        struct ls_msg *m = core_send(c, &c->leader_id, LS_MSG_CHANGE);

        m->u.change.kind = LS_RECONFIG_FORGET;
        m->u.change.id = *id;
        m->u.change.value = 0;
    }
}
