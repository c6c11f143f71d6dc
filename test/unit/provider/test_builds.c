/* The pure rules of tables that are built ahead: which statements, who is waited for, and how the
 * log ends a build. */
#include "plugin/provider/ddl/rules/builders.h"
#include "plugin/records/build_rule.h"
#include "plugin/records/entry.h"
#include "plugin/records/step.h"
#include "plugin/sql/buildable.h"
#include "wsrep/writeset/writeset.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define HELD (LS_WS_HELD | LS_WS_CONFIRMS | LS_WS_PROMPT)
#define FIRST 5

static const struct ls_config cluster = {
    .count = 4,
    .members = {{.id = {.b = {1}}, .state = LS_NODE_SYNCED},
                {.id = {.b = {2}}, .state = LS_NODE_SYNCED},
                {.id = {.b = {3}}, .state = LS_NODE_SYNCED, .replica = 1},
                {.id = {.b = {4}}, .state = LS_NODE_SYNCED, .no_data = 1}}};

static bool may_build(const char *text)
{
    const struct ls_buildable b = ls_buildable_of(&(struct ls_sql_text){text, strlen(text), 0});

    return b.is_of_kind && b.obstacle == NULL;
}

static void test_which_statements(void **state)
{
    (void)state;
    assert_true(may_build("SET STATEMENT a=1, b=2 FOR OPTIMIZE TABLE d.t"));
    assert_true(may_build("create unique index i on t (a, b)"));
    assert_true(
        may_build("ALTER ONLINE TABLE t ADD `partition` INT COMMENT 'order by', ADD rand INT"));
    assert_false(may_build("OPTIMIZE TABLE a, b"));
    assert_false(may_build("ANALYZE TABLE t"));
    assert_false(may_build("ALTER IGNORE TABLE t ADD UNIQUE (a)"));
    assert_true(may_build("ALTER TABLE t /*!50100 PARTITION BY KEY () */"));
    assert_true(may_build("ALTER TABLE t FORCE PARTITION BY LIST (a) (PARTITION p DEFAULT)"));
    assert_true(may_build("ALTER TABLE t REMOVE PARTITIONING"));
    assert_false(may_build("ALTER TABLE t ADD PARTITION PARTITIONS 2"));
    assert_false(may_build("ALTER TABLE t /*!50100 REBUILD PARTITION `by` */"));
    assert_false(may_build("ALTER TABLE t REORGANIZE PARTITION p INTO (PARTITION q DEFAULT)"));
    assert_false(may_build("ALTER TABLE t CONVERT TABLE u TO PARTITION p DEFAULT"));
    assert_false(may_build("ALTER TABLE t ORDER BY a"));
    assert_false(may_build("ALTER TABLE t ADD r DOUBLE DEFAULT RAND(7)"));
    assert_false(may_build("ALTER TABLE t ADD r DOUBLE DEFAULT `rand`(7)"));
}

/* Changes one of the facts, which allow a build, and expects an obstacle with that word or none. */
#define EXPECT_WITH(rule, facts, change, word)                                                     \
    do {                                                                                           \
        typeof(facts) changed = facts;                                                             \
        changed.change;                                                                            \
        expect_obstacle(rule(&changed), word);                                                     \
    } while (0)

static void expect_obstacle(const char *obstacle, const char *word)
{
    assert_int_equal(obstacle != NULL, word != NULL);
    assert_true(obstacle == NULL || word == NULL || strstr(obstacle, word) != NULL);
}

static void test_which_tables_and_nodes(void **state)
{
    struct ls_build_origin_facts origin = {.is_on = true, .min_size = 100, .size = 100};
    struct ls_build_node_facts node = {.has_hooks = true, .is_innodb = true, .db = "shop"};

    EXPECT_WITH(ls_build_origin_obstacle, origin, size = 100, NULL);
    EXPECT_WITH(ls_build_origin_obstacle, origin, size = -1, NULL);
    EXPECT_WITH(ls_build_origin_obstacle, origin, size = 99, "ddl.build_min_size");
    EXPECT_WITH(ls_build_origin_obstacle, origin, is_on = false, "ddl.build_ahead");
    EXPECT_WITH(ls_build_origin_obstacle, origin, under_lock_tables = true, "LOCK TABLES");
    EXPECT_WITH(ls_build_origin_obstacle, origin, from_primary = true, "primary");
    EXPECT_WITH(ls_build_origin_obstacle, origin, rests_on_rows = true, "rows");
    EXPECT_WITH(ls_build_origin_obstacle, origin, format = 10, NULL);
    origin.has_partitions = true;
    EXPECT_WITH(ls_build_origin_obstacle, origin, format = 10, "partitioned");
    EXPECT_WITH(ls_build_origin_obstacle, origin, format = 11, NULL);
    EXPECT_WITH(ls_build_node_obstacle, node, has_binlog_hook = false, NULL);
    EXPECT_WITH(ls_build_node_obstacle, node, has_binlog = true, "doctor");
    EXPECT_WITH(ls_build_node_obstacle, node, has_hooks = false, "doctor");
    EXPECT_WITH(ls_build_node_obstacle, node, is_in_sst = true, "SST");
    EXPECT_WITH(ls_build_node_obstacle, node, renames = true, "renames");
    EXPECT_WITH(ls_build_node_obstacle, node, is_innodb = false, "InnoDB");
    EXPECT_WITH(ls_build_node_obstacle, node, db = "mysql", "server");
    node.has_binlog = true;
    EXPECT_WITH(ls_build_node_obstacle, node, has_binlog_hook = true, NULL);
}

static struct ls_builders builders;

static void hear(size_t member, enum ls_build_part part, int64_t now_us)
{
    ls_builders_note(&builders, &(struct ls_builder_seen){
                                    cluster.members[member].id, 0, {.part = part}, now_us, ""});
}

static struct ls_builders_verdict judge(int64_t now_us)
{
    return ls_builders_judge(&builders, &cluster, &cluster.members[0].id, now_us);
}

static void test_who_is_waited_for(void **state)
{
    const int64_t late_us = LS_BUILD_SILENCE_US;

    (void)state;
    assert_true(judge(0).waits);
    assert_false(judge(late_us).waits);
    hear(1, LS_PART_WORKING, late_us);
    assert_true(judge(late_us).waits);
    assert_false(judge(2 * late_us).waits);
    hear(1, LS_PART_READY, 0);
    hear(2, LS_PART_WORKING, 0);
    assert_false(judge(0).waits);
    hear(2, LS_PART_FAILED, 0);
    assert_null(judge(0).failed);
    hear(1, LS_PART_FAILED, 0);
    assert_ptr_equal(judge(0).failed, &cluster.members[1]);
}

static struct ls_ddls all;

static enum ls_build_state after(int64_t seqno, enum ls_clearance_word word)
{
    ls_ddls_step(&all, ls_ddls_find(&all, seqno),
                 &(struct ls_ddl_event){.type = LS_DDL_WORD, .word = word});
    return ls_ddls_find(&all, FIRST)->build;
}

static struct ls_ddl *order(int64_t seqno, uint32_t flags)
{
    const struct ls_entry e = {.seqno = seqno, .sub.origin = cluster.members[0].id};

    return ls_ddls_add(&all, ls_ddl_of(&e, flags, true, 0), seqno - 1);
}

static void test_a_cancel_counts_only_before_the_second_statement(void **state)
{
    const struct ls_ddl_event turn = {.type = LS_DDL_ORIGIN_TURN, .members = &cluster};
    int64_t seqno = FIRST;

    (void)state;
    order(seqno, HELD);
    assert_int_equal(after(FIRST, LS_WORD_BUILD), LS_BUILD_OPEN);
    while (++seqno < INT64_C(5) * LS_DDL_KEPT) {
        order(seqno, 0);
    }
    ls_ddls_pair(&all, order(seqno, HELD | LS_WS_BUILT), FIRST);
    assert_int_equal(after(FIRST, LS_WORD_CANCEL), LS_BUILD_ORDERED);
    assert_int_equal(after(seqno, LS_WORD_WITHDRAW), LS_BUILD_OPEN);
    assert_int_equal(after(FIRST, LS_WORD_CANCEL), LS_BUILD_CANCELLED);
    assert_int_equal(after(FIRST, LS_WORD_BUILD), LS_BUILD_CANCELLED);
    struct ls_ddl *late = order(++seqno, HELD | LS_WS_BUILT);
    ls_ddls_pair(&all, late, FIRST);
    assert_int_equal(ls_ddl_step(late, &turn).next, LS_NEXT_SKIP);
    ls_ddls_clear(&all);
}

static void test_a_report_is_read_only_whole(void **state)
{
    const struct ls_build_report sent = {
        .seqno = FIRST, .progress = {LS_PART_WORKING, 7, 8, 9}, .text = "ALTER TABLE"};
    struct ls_record r;
    size_t size = 0;
    void *bytes = ls_build_report_encode(&sent, &size);

    (void)state;
    assert_true(ls_record_decode(bytes, size, &r));
    assert_int_equal(r.build.progress.rows, 8);
    assert_string_equal(r.build.text, sent.text);
    while (size-- > 0) {
        assert_false(ls_record_decode(bytes, size, &r));
    }
    free(bytes);
}

static void test_a_fast_build_gives_up_sooner(void **state)
{
    const uint64_t mib = 1 << 20;

    (void)state;
    assert_true(ls_builders_lack_space(0, 100 * mib));
    assert_false(ls_builders_lack_space(0, 192 * mib));
    assert_false(ls_builders_lack_space(196 * mib, 192 * mib));
    assert_true(ls_builders_lack_space(292 * mib, 192 * mib));
    assert_false(ls_builders_lack_space(9000 * mib, 1000 * mib));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_which_statements),
        cmocka_unit_test(test_which_tables_and_nodes),
        cmocka_unit_test(test_who_is_waited_for),
        cmocka_unit_test(test_a_cancel_counts_only_before_the_second_statement),
        cmocka_unit_test(test_a_report_is_read_only_whole),
        cmocka_unit_test(test_a_fast_build_gives_up_sooner),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
