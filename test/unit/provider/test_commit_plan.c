/* Compares ls_commit_plan() with the decisions of release 0.5.0, on every combination of facts. Its
 * own assertions run on each too. */
#include "plugin/provider/order/commit_plan.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#define FACTS sizeof(struct ls_commit_facts)

/* Every fact is a bool, so one that is added is combined too. */
static struct ls_commit_facts combination(uint32_t bits)
{
    union {
        struct ls_commit_facts facts;
        bool each[FACTS];
    } u;

    for (size_t i = 0; i < FACTS; i++) {
        u.each[i] = (bits >> i & 1) != 0;
    }
    return u.facts;
}

/* The expressions of that release, each under the name of its function. */
static struct ls_commit_plan released(const struct ls_commit_settings *s,
                                      const struct ls_commit_traits *c)
{
    /* ls_node_storage_configure, ls_node_storage_syncs_once */
    const bool log_stands_in =
        s->managed && s->syncs_log && (s->tag_xids || !s->has_binlog) && s->log_beside_data;
    const bool syncs_once =
        log_stands_in && s->can_skip_sync && (!s->has_binlog || s->binlog_hooked);
    /* ls_node_binlog_commits */
    const bool once = log_stands_in && s->can_skip_sync;
    const bool tagged =
        s->binlog_hooked && (c->is_logged || once || c->is_unprepared || !s->innodb_syncs);
    /* may_be_hidden_from_manager */
    const bool hidden = s->managed && !(s->innodb_syncs && (!s->has_binlog || s->syncs_binlog));
    struct ls_commit_plan plan = {.syncs_once = syncs_once,
                                  .least = hidden ? LS_WAIT_ALL_LOGS_OR_INNODB : LS_WAIT_QUORUM,
                                  .lead = tagged ? LS_LEAD_TAGGED : LS_LEAD_NONE,
                                  .tags_xid = tagged};

    if (c->is_remote) { /* ls_durability_choose */
        const bool owes_sync = c->needs_sync && (tagged || !s->innodb_syncs);

        plan.skips_innodb_sync =
            !c->is_statement && !c->is_fragment && !c->needs_sync && syncs_once;
        plan.ok_after = owes_sync ? LS_WAIT_INNODB : LS_WAIT_QUORUM;
        return plan;
    }
    /* ls_early_is_allowed */
    plan.commits_early = s->commit_early && !c->is_fragment && !c->is_statement &&
                         !c->beside_reader && c->has_client && !s->has_binlog && !c->creates_table;
    /* ls_answer_choose_sync */
    const bool unsynced =
        !c->needs_sync && syncs_once && !c->is_fragment && c->has_client && !c->creates_table;
    const bool owes_sync = s->innodb_syncs ? tagged && !unsynced : c->needs_sync;
    /* await, await_disks */
    plan.skips_innodb_sync = plan.awaits_appliers = unsynced;
    if (owes_sync) {
        plan.ok_after = LS_WAIT_INNODB;
    } else if (unsynced || hidden) {
        plan.ok_after = LS_WAIT_ALL_LOGS_OR_INNODB;
    }
    return plan;
}

static void expect_plan(const struct ls_commit_plan *got, const struct ls_commit_plan *wanted)
{
    assert_int_equal(got->syncs_once, wanted->syncs_once);
    assert_int_equal(got->least, wanted->least);
    assert_int_equal(got->commits_early, wanted->commits_early);
    assert_int_equal(got->skips_innodb_sync, wanted->skips_innodb_sync);
    assert_int_equal(got->lead, wanted->lead);
    assert_int_equal(got->tags_xid, wanted->tags_xid);
    assert_int_equal(got->ok_after, wanted->ok_after);
    assert_int_equal(got->awaits_appliers, wanted->awaits_appliers);
}

static bool has_untagged_xids(const struct ls_commit_settings *s)
{
    return s->managed && s->syncs_log && s->log_beside_data && s->can_skip_sync &&
           s->binlog_hooked && s->offsets_xids && !s->tag_xids;
}

static void agrees_with_the_release(void **state)
{
    for (uint32_t bits = 0; bits < 1U << FACTS; bits++) {
        const struct ls_commit_facts facts = combination(bits);
        const struct ls_commit_plan got = ls_commit_plan(&facts);
        const struct ls_commit_plan wanted = released(&facts.node, &facts.commit);

        if (!has_untagged_xids(&facts.node) && !facts.commit.hides_unlogged) {
            expect_plan(&got, &wanted);
        }
    }
}

/* It waits for what that release did with commit.tag_xids, and only a prepared commit is tagged. */
static void untagged_xids_change_no_wait(void **state)
{
    for (uint32_t bits = 0; bits < 1U << FACTS; bits++) {
        struct ls_commit_facts facts = combination(bits);

        if (has_untagged_xids(&facts.node) && !facts.commit.hides_unlogged) {
            const struct ls_commit_plan got = ls_commit_plan(&facts);

            facts.node.tag_xids = true;
            struct ls_commit_plan wanted = released(&facts.node, &facts.commit);
            wanted.lead = LS_LEAD_UNTAGGED;
            wanted.tags_xid = !facts.commit.is_unprepared;
            expect_plan(&got, &wanted);
        }
    }
}

static void an_unlogged_commit_is_synced(void **state)
{
    for (uint32_t bits = 0; bits < 1U << FACTS; bits++) {
        const struct ls_commit_facts facts = combination(bits);

        if (facts.commit.hides_unlogged) {
            assert_int_equal(ls_commit_plan(&facts).ok_after, LS_WAIT_INNODB);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(agrees_with_the_release),
        cmocka_unit_test(untagged_xids_change_no_wait),
        cmocka_unit_test(an_unlogged_commit_is_synced),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
