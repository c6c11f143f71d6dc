/* See database_past_log.h. The entries that only the database has came from the leader of the
 * identity file's term. Within an epoch, only a later leader can have put others in their place.
 *
 * A bootstrap on a node that never saw that term may use its number again. The log of another
 * epoch must therefore also contain an entry of the original term: every later epoch on that log
 * has begun in a higher one. */
#include "gcomm/core/database_past_log.h"

#include "gcomm/core/internal.h"

static bool has_voter_without_data(const struct ls_config *config)
{
    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_member *m = &config->members[i];

        if (m->role == LS_MEMBER_VOTER && (m->no_data || !ls_node_is_full(m->state))) {
            return true;
        }
    }
    return false;
}

/* In any quorum, some log has the last commit of all its databases. That node is not ahead, and can
 * lead if it has a database. */
uint64_t ls_core_delivery_limit(const struct ls_core *core)
{
    bool limited = core->params.sync_majority && !core->params.commit_early && !core->me.no_data &&
                   (has_voter_without_data(&core->old) || has_voter_without_data(&core->latest));

    return limited ? core->log_held : UINT64_MAX;
}

static enum ls_lineage_result check_term(uint64_t term, int64_t seqno,
                                         const struct ls_core_log *log,
                                         const struct ls_log_pos *base)
{
    struct ls_log_pos before;
    struct ls_entry e;

    if (seqno == base->seqno) { /* the base is that entry, or a later one */
        return base->term <= term ? LS_LINEAGE_PROVEN : LS_LINEAGE_PURGED;
    }
    if (!log->find_seqno(log->ctx, seqno - 1, &before)) {
        return LS_LINEAGE_PURGED;
    }
    if (!log->entry_get(log->ctx, before.index + 1, &e) || e.seqno != seqno) {
        return LS_LINEAGE_AHEAD;
    }
    return e.term <= term ? LS_LINEAGE_PROVEN : LS_LINEAGE_DIVERGED;
}

enum ls_lineage_result ls_ahead_check(const struct ls_ahead *ahead, int64_t seqno,
                                      const struct ls_core_log *log, const struct ls_log_pos *base,
                                      const struct ls_uuid *epoch_id)
{
    enum ls_lineage_result result = check_term(ahead->term, seqno, log, base);
    struct ls_entry e = {.chain = base->chain};

    if (result != LS_LINEAGE_PROVEN || ls_uuid_equal(epoch_id, &ahead->epoch_id)) {
        return result;
    }
    if (ahead->last.seqno < base->seqno || ahead->last.index < base->index) {
        return LS_LINEAGE_PURGED;
    }
    if ((ahead->last.index > base->index && !log->entry_get(log->ctx, ahead->last.index, &e)) ||
        !ls_hash128_equal(e.chain, ahead->last.chain)) {
        /* A bootstrap without a log begins a new chain, even for the same data. */
        return ahead->last.seqno > base->seqno ? LS_LINEAGE_DIVERGED : LS_LINEAGE_PURGED;
    }
    return ahead->last.term == ahead->term ? LS_LINEAGE_PROVEN : LS_LINEAGE_UNRECORDED;
}
