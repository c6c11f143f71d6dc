/* A transaction makes its causal wait once, and before it takes a table. */
#include "plugin/provider/mariadb/server/session/wait_state.h"

#include "plugin/provider/mariadb/server/session/transaction_id.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

constexpr uint64_t OWN = 7;
constexpr uint64_t EARLIER = 6;
constexpr uint64_t NONE = LS_NO_TRANSACTION;
constexpr unsigned EVENTS = 3;
constexpr unsigned HISTORY_MAX = 7;

static void test_table(void **unused)
{
    const struct ls_wait_state due = {LS_WAIT_DUE, 0}, ahead = {LS_WAIT_AHEAD, 0},
                               over = {LS_WAIT_OVER, OWN}, old = {LS_WAIT_OVER, EARLIER};
    const struct {
        const char *what;
        struct ls_wait_state state;
        enum ls_wait_event event;
        uint64_t trx_id;
        struct ls_wait_step step;
    } rows[] = {
        {"the first BEGIN", due, LS_WAIT_CALL, NONE, {true, ahead}},
        {"BEGIN after an empty transaction", ahead, LS_WAIT_CALL, NONE, {true, ahead}},
        {"a later BEGIN", old, LS_WAIT_CALL, NONE, {true, ahead}},
        {"the first SELECT", due, LS_WAIT_CALL, OWN, {true, over}},
        {"a SELECT after its preparation", ahead, LS_WAIT_CALL, OWN, {true, over}},
        {"a later SELECT", old, LS_WAIT_CALL, OWN, {true, over}},
        {"a trigger's SELECT", over, LS_WAIT_CALL, OWN, {false, over}},
        {"the first write", due, LS_WAIT_TABLE, OWN, {true, over}},
        {"a write after a preparation", ahead, LS_WAIT_TABLE, OWN, {true, over}},
        {"a SELECT after SAVEPOINT", old, LS_WAIT_TABLE, OWN, {true, over}},
        {"a further table", over, LS_WAIT_TABLE, OWN, {false, over}},
        {"the first table after BEGIN", ahead, LS_WAIT_TABLE_AFTER_BEGIN, OWN, {false, over}},
        {"a further table after BEGIN", over, LS_WAIT_TABLE_AFTER_BEGIN, OWN, {false, over}},
        {"a BEGIN whose wait has failed", due, LS_WAIT_TABLE_AFTER_BEGIN, OWN, {true, over}},
        {"a BEGIN that has not asked", old, LS_WAIT_TABLE_AFTER_BEGIN, OWN, {true, over}},
    };

    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct ls_wait_step got =
            ls_wait_state_step(rows[i].state, rows[i].event, rows[i].trx_id);

        if (got.waits != rows[i].step.waits || got.next.phase != rows[i].step.next.phase ||
            got.next.trx_id != rows[i].step.next.trx_id) {
            fail_msg("%s", rows[i].what);
        }
    }
}

/* Returns the state after the history of events whose digits are in `history`. */
static struct ls_wait_state expect_one_wait(struct ls_wait_state state, uint64_t trx_id,
                                            unsigned history, bool has_begun)
{
    unsigned waits = has_begun;

    if (has_begun) {
        state = ls_wait_state_step(state, LS_WAIT_CALL, NONE).next;
    }
    for (unsigned i = 0; i < HISTORY_MAX; i++, history /= EVENTS) {
        const enum ls_wait_event event =
            has_begun && i == 0 ? LS_WAIT_TABLE_AFTER_BEGIN : history % EVENTS;
        const struct ls_wait_step step = ls_wait_state_step(state, event, trx_id);

        waits += step.waits;
        state = step.next;
        assert_int_equal(waits, 1);
    }
    return state;
}

static void test_each_transaction_waits_once_and_first(void **unused)
{
    struct ls_wait_state state = {};
    unsigned histories = 1;
    uint64_t trx_id = 0;

    for (unsigned i = 0; i < HISTORY_MAX; i++) {
        histories *= EVENTS;
    }
    for (unsigned history = 0; history < histories; history++) {
        state = expect_one_wait(state, trx_id++, history, false);
        state = expect_one_wait(state, trx_id++, history, true);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_table),
        cmocka_unit_test(test_each_transaction_waits_once_and_first),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
