/* See commit_plan.h. Each shortcut lists the conditions under which it is known to be safe. */
#include "plugin/provider/order/commit_plan.h"

#include "wsrep/base/assert.h"

/* A log on another file system may be in memory, or missing from a snapshot. Without
 * cluster.managed the origin's own log may not have the commit on disk. */
static bool syncs_once(const struct ls_commit_settings *s)
{
    return s->managed && s->syncs_log && s->log_beside_data && s->can_skip_sync &&
           (!s->has_binlog || (s->binlog_hooked && s->offsets_xids));
}

/* With log_bin InnoDB syncs only the prepare, and the binary log decides whether that commits. */
static enum ls_commit_wait least_wait(const struct ls_commit_settings *s)
{
    const bool is_in_database = s->innodb_syncs && (!s->has_binlog || s->syncs_binlog);

    return s->managed && !is_in_database ? LS_WAIT_ALL_LOGS_OR_INNODB : LS_WAIT_QUORUM;
}

/* An asynchronous replica would read the binary log at once. */
static bool commits_early(const struct ls_commit_settings *s, const struct ls_commit_traits *c)
{
    return s->commit_early && !s->has_binlog && !c->is_remote && c->has_client && !c->is_fragment &&
           !c->is_statement && !c->creates_table && !c->beside_reader;
}

/* A local transaction without a client can be an asynchronous replica's, whose position must be in
 * InnoDB when the server starts. */
static bool may_skip_sync(const struct ls_commit_traits *c)
{
    return !c->needs_sync && !c->hides_unlogged && !c->is_fragment &&
           (c->is_remote ? !c->is_statement : c->has_client && !c->creates_table);
}

/* A setting may have changed since this transaction went unprepared. */
static enum ls_binlog_lead lead(const struct ls_commit_settings *s,
                                const struct ls_commit_traits *c)
{
    const bool can_lead = syncs_once(s) || !s->innodb_syncs || c->is_unprepared || c->is_logged;

    if (!s->binlog_hooked || !can_lead) {
        return LS_LEAD_NONE;
    }
    return syncs_once(s) && s->offsets_xids ? LS_LEAD_UNTAGGED : LS_LEAD_TAGGED;
}

/* No recovery of the server commits what the binary log lacks, and an applier would log it. */
static enum ls_commit_wait ok_after(const struct ls_commit_facts *f,
                                    const struct ls_commit_plan *plan)
{
    const bool server_syncs = f->node.innodb_syncs && plan->lead == LS_LEAD_NONE;
    const bool user_expects_sync =
        !f->commit.is_remote && f->node.innodb_syncs && !plan->skips_innodb_sync;

    if (f->commit.hides_unlogged ||
        (!server_syncs && (f->commit.needs_sync || user_expects_sync))) {
        return LS_WAIT_INNODB;
    }
    if (f->commit.is_remote) {
        return LS_WAIT_QUORUM;
    }
    return plan->skips_innodb_sync ? LS_WAIT_ALL_LOGS_OR_INNODB : plan->least;
}

static void check(const struct ls_commit_facts *f, const struct ls_commit_plan *plan)
{
    const struct ls_commit_settings *s = &f->node;
    const struct ls_commit_traits *c = &f->commit;

    /* A binary log cannot take a transaction back, and only a client's OK can be held back. */
    LS_ASSERT(!plan->commits_early || (!s->has_binlog && c->has_client));
    /* Some log that is synced has what InnoDB may lose, and applying that again is safe. */
    LS_ASSERT(!plan->skips_innodb_sync || (s->syncs_log && !c->needs_sync));
    LS_ASSERT(!plan->skips_innodb_sync || c->is_remote || plan->ok_after != LS_WAIT_QUORUM);
    LS_ASSERT(!c->needs_sync || s->innodb_syncs || plan->ok_after == LS_WAIT_INNODB);
    /* A start must know that the binary log can be ahead, and be able to read how far. */
    LS_ASSERT(!plan->skips_innodb_sync || !s->has_binlog || plan->lead != LS_LEAD_NONE);
    LS_ASSERT(plan->lead == LS_LEAD_NONE || plan->tags_xid || s->offsets_xids);
    /* The server's recovery must not commit a transaction behind one that it rolls back. */
    LS_ASSERT(plan->lead == LS_LEAD_NONE || plan->tags_xid || c->is_unprepared);
    LS_ASSERT(c->is_remote || plan->ok_after >= plan->least);
}

struct ls_commit_plan ls_commit_plan(const struct ls_commit_facts *facts)
{
    const struct ls_commit_settings *s = &facts->node;
    const struct ls_commit_traits *c = &facts->commit;
    struct ls_commit_plan plan = {.syncs_once = syncs_once(s),
                                  .least = least_wait(s),
                                  .commits_early = commits_early(s, c),
                                  .lead = lead(s, c)};

    plan.skips_innodb_sync = plan.syncs_once && may_skip_sync(c);
    plan.tags_xid = plan.lead == LS_LEAD_UNTAGGED ? !c->is_unprepared : plan.lead == LS_LEAD_TAGGED;
    plan.ok_after = ok_after(facts, &plan);
    plan.awaits_appliers = plan.skips_innodb_sync && !c->is_remote;
    check(facts, &plan);
    return plan;
}
