/* Galera continues any node that has the cluster state UUID and a seqno in its cache, whatever came
 * before that seqno. A node that cannot be shown to have the fenced data must lose its position. */
#include "plugin/ctl/cmd/migrate/stopped.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/migrate/plan.h"

#include <inttypes.h>

#define REBUILD_ADVICE                                                                             \
    "If another node runs %s already, do not start this one as it is: switch it with --rebuild, "  \
    "and it receives an SST"

static bool is_known(const struct ls_gtid *at)
{
    return at->seqno >= 0 && !ls_uuid_is_zero(&at->uuid);
}

/* The fence that the node leaves Lockstep with; NULL: none. */
static const struct ls_fence *leaving_fence(const struct ls_migrate_stopped *s)
{
    return s->target == LS_CTL_GALERA && !s->configured ? s->fence : NULL;
}

static bool crashed_at_fence(const struct ls_migrate_stopped *s)
{
    const struct ls_fence *f = leaving_fence(s);

    return f != NULL && f->flushed && !f->lifted && s->state.position.seqno < 0 &&
           ls_uuid_equal(&s->state.position.uuid, &f->position.uuid);
}

static enum ls_ctl_exit refuse_unclean(const struct ls_migrate_stopped *s)
{
    bool held = leaving_fence(s) != NULL && !s->fence->lifted;

    return ls_ctl_fail(LS_CTL_REFUSED,
                       "This node was not shut down cleanly: grastate.dat has no seqno. Its last "
                       "commits may be only in the old provider's files or on other nodes. Nothing "
                       "was changed. " REBUILD_ADVICE
                       ". Otherwise %sstart all nodes, and fence again",
                       ls_migrate_name(s->target),
                       held ? "lift the fence on each node (switch --to lockstep), " : "");
}

static enum ls_ctl_exit check_position(const struct ls_migrate_stopped *s, const struct ls_gtid *at)
{
    if (s->wanted != NULL &&
        (at->seqno != s->wanted->seqno || !ls_uuid_equal(&at->uuid, &s->wanted->uuid))) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "This node stopped at %s:%" PRId64 ", not at %s:%" PRId64
                           ". Nothing was changed. " REBUILD_ADVICE
                           ". Otherwise bootstrap the node with the highest seqno, or start all "
                           "nodes and fence again",
                           LS_UUID_STR(&at->uuid), at->seqno, LS_UUID_STR(&s->wanted->uuid),
                           s->wanted->seqno, ls_migrate_name(s->target));
    }
    if (s->wanted == NULL && s->bootstrap && !s->state.safe_to_bootstrap) {
        return ls_ctl_fail(
            LS_CTL_REFUSED,
            "This node did not stop last (safe_to_bootstrap is 0), "
            "so other nodes may have newer data. Nothing was changed. Bootstrap the one that did. "
            "If none did, bootstrap the one with the highest seqno in grastate.dat, and add its "
            "position. This node's is: --position %s:%" PRId64,
            LS_UUID_STR(&at->uuid), at->seqno);
    }
    return LS_CTL_OK;
}

enum ls_ctl_exit ls_migrate_decide(const struct ls_migrate_stopped *s, enum ls_migrate_fate *fate)
{
    const struct ls_fence *fence = leaving_fence(s);
    bool restores = crashed_at_fence(s);
    const struct ls_gtid *at = restores ? &s->fence->position : &s->state.position;
    bool lifts = s->target == LS_CTL_LOCKSTEP && s->configured && s->fence != NULL;

    *fate = s->rebuild ? LS_MIGRATE_DISCARD
            : restores ? LS_MIGRATE_RESTORE
            : lifts    ? LS_MIGRATE_LIFT
                       : LS_MIGRATE_KEEP;
    if (s->rebuild || (lifts && !s->bootstrap)) {
        return LS_CTL_OK;
    }
    if (!s->bootstrap && ls_uuid_is_zero(&at->uuid) && ls_uuid_is_zero(&s->state.ddl.uuid) &&
        (s->configured || fence != NULL)) {
        *fate = LS_MIGRATE_DISCARD; /* as an earlier run has decided */
        return LS_CTL_OK;
    }
    if (!is_known(at)) {
        return refuse_unclean(s);
    }
    if (fence != NULL && !s->bootstrap && !ls_fence_proves(fence, at)) {
        *fate = LS_MIGRATE_DISCARD;
    }
    return check_position(s, at);
}
