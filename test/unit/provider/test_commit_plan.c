/* Checks ls_commit_plan() against docs/reference/single-sync.md, with a row here for each row of
 * that page's tables. Its own assertions run on every combination of facts. */
#include "plugin/provider/order/commit_plan.h"
#include "wsrep/base/assert.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define COUNT(array) (sizeof(array) / sizeof((array)[0]))

/* A commit in the manual's terms. {0} is a client's plain commit at the default settings. */
struct example {
    const char *what;
    enum { FLUSH_1, FLUSH_0_OR_2, FLUSH_3 } flush;
    enum { MANAGED_UNSET, MANAGED_YES, MANAGED_NO } managed;
    bool log_sync_none, log_elsewhere, commit_early, log_bin, sync_binlog;
    bool must_sync; /* for another reason than flush, as on an unknown server */
    bool unhooked;  /* the provider has no hook in the binary log */
    bool no_offset; /* nor one that moves the Xids of unreplicated transactions */
    bool is_late;   /* another node */
    bool no_client; /* an event, or an asynchronous replica's thread */
    struct ls_commit_traits commit;
};

static struct ls_commit_facts facts_of(const struct example *e)
{
    struct ls_commit_facts f = {
        .node = {.managed =
                     e->managed == MANAGED_UNSET ? !e->log_sync_none : e->managed == MANAGED_YES,
                 .syncs_log = !e->log_sync_none,
                 .log_beside_data = !e->log_elsewhere,
                 .commit_early = e->commit_early,
                 .innodb_syncs = e->flush != FLUSH_0_OR_2,
                 .can_skip_sync = e->flush == FLUSH_1 && !e->must_sync,
                 .has_binlog = e->log_bin,
                 .binlog_hooked = e->log_bin && !e->unhooked,
                 .offsets_xids = e->log_bin && !e->unhooked && !e->no_offset,
                 .syncs_binlog = e->sync_binlog},
        .commit = e->commit};

    f.commit.has_client = !e->no_client && !e->commit.is_remote;
    return f;
}

static struct ls_commit_plan plan_of(const struct example *e)
{
    const struct ls_commit_facts f = facts_of(e);

    return ls_commit_plan(&f);
}

static void expect(const struct example *e, const char *field, int got, int wanted)
{
    if (got != wanted) {
        fail_msg("%s: %s is %d, and the manual says %d", e->what, field, got, wanted);
    }
}

enum logs { QUORUM_IN_MEMORY, QUORUM_ON_DISK, ALL_ON_DISK };

/* Follows the plan as the provider and the server do, and checks what the OK has waited for. */
static void expect_waits(const struct example *e, enum logs logs, bool innodb)
{
    const struct ls_commit_plan plan = plan_of(e);
    const bool asks_all = plan.ok_after == LS_WAIT_ALL_LOGS_OR_INNODB;
    const bool gets_all = asks_all && !e->is_late && !e->log_sync_none;
    const bool server_syncs =
        e->flush != FLUSH_0_OR_2 && !plan.skips_innodb_sync && plan.lead == LS_LEAD_NONE;

    expect(e, "the wait for logs",
           e->log_sync_none ? QUORUM_IN_MEMORY
           : gets_all       ? ALL_ON_DISK
                            : QUORUM_ON_DISK,
           (int)logs);
    expect(e, "the number of InnoDB's syncs",
           server_syncs + (plan.ok_after == LS_WAIT_INNODB) + (asks_all && !gets_all), innodb);
}

/* ---- What a commit waits for ---- */

static const struct {
    enum logs logs;
    bool innodb;
    struct example examples[8]; /* until one without a text */
} waits[] = {
    {QUORUM_IN_MEMORY,
     false,
     {{"log.sync=none, flush 0", .log_sync_none = true, .flush = FLUSH_0_OR_2},
      {"the same with log_bin", .log_sync_none = true, .flush = FLUSH_0_OR_2, .log_bin = true}}},
    {QUORUM_IN_MEMORY,
     true,
     {{"log.sync=none, flush 1", .log_sync_none = true},
      {"log.sync=none, flush 1, cluster.managed=yes", .log_sync_none = true,
       .managed = MANAGED_YES},
      {"log.sync=none, flush 0, cluster.managed=yes", .log_sync_none = true, .flush = FLUSH_0_OR_2,
       .managed = MANAGED_YES},
      {"log.sync=none, flush 0, a full-text table", .log_sync_none = true, .flush = FLUSH_0_OR_2,
       .commit.needs_sync = true}}},
    {QUORUM_ON_DISK,
     true,
     {{"a full-text table", .commit.needs_sync = true},
      {"a full-text table, flush 0", .flush = FLUSH_0_OR_2, .commit.needs_sync = true},
      {"a full-text table, log_bin", .log_bin = true, .commit.needs_sync = true},
      {"flush 3", .flush = FLUSH_3},
      {"flush 3, sync_binlog=1", .flush = FLUSH_3, .log_bin = true, .sync_binlog = true},
      {"cluster.managed=no, flush 1", .managed = MANAGED_NO}}},
    {QUORUM_ON_DISK,
     false,
     {{"cluster.managed=no, flush 0", .managed = MANAGED_NO, .flush = FLUSH_0_OR_2},
      {"the same while a node is late", .managed = MANAGED_NO, .flush = FLUSH_0_OR_2,
       .is_late = true}}},
    {QUORUM_ON_DISK,
     true,
     {{"a late node", .is_late = true},
      {"a late node, flush 0", .flush = FLUSH_0_OR_2, .is_late = true},
      {"a late node, log_bin", .log_bin = true, .is_late = true}}},
    {ALL_ON_DISK,
     false,
     {{.what = "the defaults"},
      {"flush 0", .flush = FLUSH_0_OR_2},
      {"log_bin", .log_bin = true},
      {"log_bin, sync_binlog=1", .log_bin = true, .sync_binlog = true},
      {"log_bin, flush 0", .log_bin = true, .flush = FLUSH_0_OR_2},
      {"commit.early=yes", .commit_early = true}}},
};

static void each_row_waits_as_the_manual_says(void **state)
{
    for (size_t i = 0; i < COUNT(waits); i++) {
        for (const struct example *e = waits[i].examples; e->what != NULL; e++) {
            expect_waits(e, waits[i].logs, waits[i].innodb);
        }
    }
}

/* Reads the column "Syncs in a row", so that a row which the manual gains or changes is noticed. */
static void the_manual_has_these_rows(void **state)
{
    FILE *page = fopen(MANUAL_PAGE, "r");
    char line[1000];
    size_t row = 0;

    LS_ASSERT(page != NULL);
    do {
        LS_ASSERT(fgets(line, sizeof(line), page) != NULL);
    } while (strncmp(line, "|---", 4) != 0);
    for (; fgets(line, sizeof(line), page) != NULL && line[0] == '|'; row++) {
        char syncs[8];

        assert_true(row < COUNT(waits));
        assert_int_equal(sscanf(line, "|%*[^|]|%*[^|]| %7[0-9]", syncs), 1);
        assert_int_equal(strtol(syncs, NULL, 10),
                         (waits[row].logs != QUORUM_IN_MEMORY) + waits[row].innodb);
    }
    fclose(page);
    assert_int_equal(row, COUNT(waits));
}

/* ---- Late nodes; One sync at flush 1 ---- */

static void a_synced_prepare_alone_waits_for_all_logs(void **state)
{
    expect_waits(&(struct example){"flush 3, sync_binlog=0", .flush = FLUSH_3, .log_bin = true},
                 ALL_ON_DISK, true);
}

static void one_sync_waits_for_appliers(void **state)
{
    const struct ls_commit_plan one = plan_of(&(struct example){});
    const struct ls_commit_plan lazy = plan_of(&(struct example){.flush = FLUSH_0_OR_2});
    const struct ls_commit_plan applied = plan_of(&(struct example){.commit.is_remote = true});

    assert_true(one.syncs_once && one.awaits_appliers);
    assert_false(lazy.syncs_once || lazy.awaits_appliers);
    assert_false(applied.awaits_appliers);
}

/* ---- With a binary log ---- */

static void xids_are_tagged_as_the_manual_says(void **state)
{
    static const struct {
        bool is_tagged;
        enum ls_binlog_lead lead;
        struct example example;
    } rows[] = {
        {false, LS_LEAD_UNTAGGED, {"flush 1", .log_bin = true, .commit.is_unprepared = true}},
        {false, LS_LEAD_NONE, {"flush 3", .log_bin = true, .flush = FLUSH_3}},
        {true, LS_LEAD_TAGGED, {"flush 0", .log_bin = true, .flush = FLUSH_0_OR_2}},
        {true, LS_LEAD_UNTAGGED, {"prepared, then flush 1", .log_bin = true}},
        {true,
         LS_LEAD_TAGGED,
         {"not prepared, then flush 3", .log_bin = true, .flush = FLUSH_3,
          .commit.is_unprepared = true}},
        {true,
         LS_LEAD_TAGGED,
         {"logged before a crash", .log_bin = true, .flush = FLUSH_3,
          .commit = {.is_remote = true, .is_logged = true}}},
    };

    for (size_t i = 0; i < COUNT(rows); i++) {
        const struct example *e = &rows[i].example;

        expect(e, "tags_xid", plan_of(e).tags_xid, rows[i].is_tagged);
        expect(e, "lead", (int)plan_of(e).lead, (int)rows[i].lead);
    }
}

/* ---- Where InnoDB syncs too ---- */

static void innodb_syncs_too(void **state)
{
    static const struct example rows[] = {
        {"flush 3", .flush = FLUSH_3},
        {"binlog-do-db, innodb_flush_log_at_timeout, or an unknown server", .must_sync = true},
        {"cluster.managed=no", .managed = MANAGED_NO},
        {"gcache.dir on another file system", .log_elsewhere = true},
        {"CREATE TABLE ... SELECT", .commit.creates_table = true},
        {"a stream", .commit.is_fragment = true},
        {"a stream, log_bin", .log_bin = true, .commit.is_fragment = true},
        {"an event, or asynchronous replication", .no_client = true},
        {"a stream with sql_log_bin=0, flush 0", .log_bin = true, .flush = FLUSH_0_OR_2,
         .commit = {.is_fragment = true, .hides_unlogged = true}},
        {"log_bin without a hook", .log_bin = true, .sync_binlog = true, .unhooked = true},
        {"log_bin without an offset", .log_bin = true, .sync_binlog = true, .no_offset = true},
    };

    for (size_t i = 0; i < COUNT(rows); i++) {
        expect_waits(&rows[i], QUORUM_ON_DISK, true);
    }
}

/* ---- Writes that are always synced ---- */

static void the_other_nodes_sync_what_cannot_be_applied_again(void **state)
{
    static const struct {
        bool innodb;
        struct example example;
    } rows[] = {
        {false, {.what = "plain rows"}},
        {false, {"plain rows, flush 0", .flush = FLUSH_0_OR_2}},
        {true, {"DDL", .commit.is_statement = true}},
        {true, {"a fragment", .commit.is_fragment = true}},
        {true, {"a full-text table", .commit.needs_sync = true}},
        {true, {"a full-text table, flush 0", .flush = FLUSH_0_OR_2, .commit.needs_sync = true}},
        {true, {"a full-text table, log_bin", .log_bin = true, .commit.needs_sync = true}},
    };

    for (size_t i = 0; i < COUNT(rows); i++) {
        struct example e = rows[i].example;

        e.commit.is_remote = true;
        expect_waits(&e, QUORUM_ON_DISK, rows[i].innodb);
    }
}

/* ---- Early commit ---- */

static void some_commits_are_never_early(void **state)
{
    static const struct example rows[] = {
        {"log_bin", .log_bin = true},
        {"a wsrep_sync_wait read", .commit.beside_reader = true},
        {"DDL", .commit.is_statement = true},
        {"CREATE TABLE ... SELECT", .commit.creates_table = true},
        {"a stream", .commit.is_fragment = true},
        {"an event, or asynchronous replication", .no_client = true},
        {"another node's commit", .commit.is_remote = true},
    };

    assert_false(plan_of(&(struct example){}).commits_early);
    assert_true(plan_of(&(struct example){.commit_early = true}).commits_early);
    for (size_t i = 0; i < COUNT(rows); i++) {
        struct example e = rows[i];

        e.commit_early = true;
        expect(&e, "commits_early", plan_of(&e).commits_early, false);
    }
}

/* ---- every combination ---- */

#define FACTS sizeof(struct ls_commit_facts)

/* Every fact is a bool, so one that is added is combined too. An assertion of ls_commit_plan()
 * aborts the test. */
static void the_assertions_hold_for_all_facts(void **state)
{
    for (uint32_t bits = 0; bits < 1U << FACTS; bits++) {
        union {
            struct ls_commit_facts facts;
            bool each[FACTS];
        } u;

        for (size_t i = 0; i < FACTS; i++) {
            u.each[i] = (bits >> i & 1) != 0;
        }
        const struct ls_commit_plan plan = ls_commit_plan(&u.facts);

        assert_true(!u.facts.commit.hides_unlogged || plan.ok_after == LS_WAIT_INNODB);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_row_waits_as_the_manual_says),
        cmocka_unit_test(the_manual_has_these_rows),
        cmocka_unit_test(a_synced_prepare_alone_waits_for_all_logs),
        cmocka_unit_test(one_sync_waits_for_appliers),
        cmocka_unit_test(xids_are_tagged_as_the_manual_says),
        cmocka_unit_test(innodb_syncs_too),
        cmocka_unit_test(the_other_nodes_sync_what_cannot_be_applied_again),
        cmocka_unit_test(some_commits_are_never_early),
        cmocka_unit_test(the_assertions_hold_for_all_facts),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
