/* The table of generated ids that may be another node's, by docs/operating/transparent.md. */
#include "certification/order/id_rule.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>

#include <cmocka.h>

#define T1 UINT64_C(1)
#define T2 UINT64_C(2)
#define T1_PLUS_64 UINT64_C(65)
#define T1_HIGH (T1 | UINT64_C(1) << 63)
#define BEGAN 100

static void rows_get_their_actions(void **state)
{
    static const struct {
        const char *what;
        struct ls_id_row row;
        enum ls_id_action action;
    } rows[] = {
        {"an index keeps the id unique",
         {.result = LS_ID_ROW_WRITTEN, .is_transparent = true},
         LS_ID_GO_ON},
        {"none does",
         {.result = LS_ID_ROW_WRITTEN, .is_transparent = true, .may_repeat = true},
         LS_ID_ADD_KEY},
        {"none does, and the switch is off",
         {.result = LS_ID_ROW_WRITTEN, .may_repeat = true},
         LS_ID_GO_ON},
        {"another node's row has the id",
         {.result = LS_ID_ROW_SAME_ID, .is_transparent = true},
         LS_ID_ABORT},
        {"the same in a statement that outlasts the switch",
         {.result = LS_ID_ROW_SAME_ID},
         LS_ID_ABORT},
        {"the same with a step for each node",
         {.result = LS_ID_ROW_SAME_ID, .has_own_step = true},
         LS_ID_GO_ON},
        {"another index has a duplicate",
         {.result = LS_ID_ROW_OTHER_DUPLICATE, .is_transparent = true},
         LS_ID_REMEMBER},
        {"the same with a step for each node",
         {.result = LS_ID_ROW_OTHER_DUPLICATE, .has_own_step = true},
         LS_ID_GO_ON},
        {"the row has failed",
         {.result = LS_ID_ROW_FAILED, .is_transparent = true, .may_repeat = true},
         LS_ID_GO_ON},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        if (ls_id_action_for(&rows[i].row) != rows[i].action) {
            fail_msg("%s", rows[i].what);
        }
    }
}

static void only_inserts_into_the_same_table_count(void **state)
{
    static const struct {
        const char *what;
        uint64_t mine[2];
        struct ls_id_insert theirs[2];
        bool fails;
    } rows[] = {
        {"no other node has inserted", {T1}, {{0}}, false},
        {"one has inserted into the table since", {T1}, {{T1, BEGAN + 1}}, true},
        {"just before the transaction", {T1}, {{T1, BEGAN}}, false},
        {"into a different table", {T1}, {{T2, BEGAN + 1}}, false},
        {"whose hash is the same modulo 64", {T1}, {{T1_PLUS_64, BEGAN + 1}}, false},
        {"whose hash differs in the highest bit", {T1}, {{T1_HIGH, BEGAN + 1}}, false},
        {"into its second table", {T1, T2}, {{T2, BEGAN + 1}}, true},
        {"before and since", {T1}, {{T1, BEGAN - 1}, {T1, BEGAN + 1}}, true},
        {"the same, noted in the other order", {T1}, {{T1, BEGAN + 1}, {T1, BEGAN - 1}}, true},
        {"before, and since into another", {T2}, {{T2, BEGAN}, {T1, BEGAN + 1}}, false},
        {"the transaction has generated no id", {0}, {{T1, BEGAN + 1}}, false},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct ls_id_history *h = calloc(1, sizeof(*h));
        struct ls_id_tables mine = {};

        for (size_t k = 0; k < 2 && rows[i].mine[k] != 0; k++) {
            ls_id_tables_add(&mine, rows[i].mine[k]);
        }
        for (size_t k = 0; k < 2 && rows[i].theirs[k].table != 0; k++) {
            ls_id_history_note(h, rows[i].theirs[k].table, rows[i].theirs[k].seen_from);
        }
        if (ls_id_may_be_taken(h, &mine, BEGAN) != rows[i].fails) {
            fail_msg("%s", rows[i].what);
        }
        ls_id_tables_free(&mine);
        free(h);
    }
}

static bool is_taken(const struct ls_id_history *h, uint64_t table, uint64_t began)
{
    return ls_id_may_be_taken(h, &(struct ls_id_tables){&table, 1}, began);
}

static uint64_t scattered(uint64_t n)
{
    return n * UINT64_C(0x9e3779b97f4a7c15);
}

static void a_forgotten_table_counts_as_written(void **state)
{
    static struct ls_id_history h;
    const uint64_t forgotten = 10, last = LS_ID_TABLES_KEPT + forgotten;

    for (uint64_t tick = 1; tick <= last; tick++) {
        ls_id_history_note(&h, scattered(tick), tick);
    }
    for (uint64_t tick = 1; tick <= last; tick++) {
        assert_true(is_taken(&h, scattered(tick), tick - 1));
        assert_false(is_taken(&h, scattered(tick), tick > forgotten ? tick : forgotten));
    }
    assert_true(is_taken(&h, T1, forgotten - 1));
    assert_false(is_taken(&h, T1, forgotten));
}

static void a_transaction_must_begin_after_the_switch_has_changed(void **state)
{
    static struct ls_id_history h;

    assert_true(ls_id_began_after_switch(&h, 0));
    h.switched_at = BEGAN;
    assert_false(ls_id_began_after_switch(&h, BEGAN - 1));
    assert_true(ls_id_began_after_switch(&h, BEGAN));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rows_get_their_actions),
        cmocka_unit_test(only_inserts_into_the_same_table_count),
        cmocka_unit_test(a_forgotten_table_counts_as_written),
        cmocka_unit_test(a_transaction_must_begin_after_the_switch_has_changed),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
