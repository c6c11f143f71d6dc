/* See gap.h. A database is at most early_window seqnos beyond the commit index, which every
 * leader's log contains. After that many fillers, no write-set shares its seqno with a dropped
 * one. The position alone then shows such a database, and every later commit outranks it. */
#include "gcomm/core/gap.h"

#include "gcomm/core/actions.h"
#include "gcomm/core/early_commit.h"
#include "gcomm/core/leader.h"
#include "gcomm/core/peers.h"
#include "gcomm/core/quorum.h"

void core_gap_note(struct ls_core *c, const struct ls_entry *e)
{
    if (ls_entry_is_filler(e)) {
        c->early.filled = e->index;
    } else if (c->early.filled >= e->index) {
        c->early.filled = e->index - 1;
    }
}

/* A process loses nothing that it has written. What its predecessors wrote lies before the view
 * that admitted it. */
static bool has_voted_with_all_written(struct ls_core *c, const struct ls_uuid *id)
{
    const struct ls_member *m = ls_config_find(&c->latest, id);
    const struct peer *p = core_peers_find(c, id);

    if (m == NULL) {
        return false; /* the tiebreaker, whose process the log does not name */
    }
    if (ls_uuid_equal(id, &c->me.id)) {
        return c->me.incarnation == m->incarnation;
    }
    return p != NULL && p->vote.granted && p->incarnation == m->incarnation;
}

/* A log that ends in a filler may have only a part of the previous leader's gap. */
static bool may_lack_early_entries(struct ls_core *c)
{
    return core_early_commit_is_possible(c, &c->latest) &&
           (c->early.filled >= c->last.index ||
            !core_quorum_majority_of(c, &c->latest, has_voted_with_all_written));
}

/* One more than the window, so that a log which starts at such a seqno still shows the gap. */
void core_gap_fill(struct ls_core *c)
{
    uint32_t count = may_lack_early_entries(c) ? c->params.early_window + 1 : 0;

    if (count > 0) {
        core_log(c, LS_LOGGER_INFO,
                 "Skipping seqnos %lld to %lld, because voters have restarted. No acknowledged "
                 "commit has had them",
                 (long long)c->last.seqno + 1, (long long)c->last.seqno + count);
    }
    for (uint32_t i = 0; i < count; i++) {
        core_leader_propose(c, LS_ENTRY_NOOP, NULL, LS_EF_SEQNO, 0, ls_hash64("", 0), NULL);
    }
}

bool core_gap_contains(struct ls_core *c, const struct ls_log_pos *pos)
{
    uint64_t index = pos->index > c->base.index ? pos->index : pos->index + 1;
    struct ls_entry e;

    return c->params.early_window > 0 && c->log.entry_get(c->log.ctx, index, &e) &&
           ls_entry_is_filler(&e);
}
