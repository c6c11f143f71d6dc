/* Streaming transactions in the state machine of order/trx.h: BF aborts in every state,
 * certification results, and the step to the next fragment. */
#include "plugin/provider/order/trx.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define SEQNO 7
#define EARLIER 5
#define LATER 9

static struct ls_trx_table table;

static int set_up(void **state)
{
    ls_trx_table_init(&table);
    return 0;
}

static int tear_down(void **state)
{
    ls_trx_table_destroy(&table);
    return 0;
}

static struct ls_trx *stream_in(enum ls_trx_state state, bool fragment)
{
    struct ls_trx *trx = ls_trx_create(&table, 42);

    assert_non_null(trx);
    trx->state = state;
    trx->streaming = true;
    trx->fragment = fragment;
    return trx;
}

#define FRAGMENT true
#define COMMIT false

static const struct abort_row {
    int64_t bf_seqno;
    enum ls_trx_state before;
    enum ls_abort_action action;
    enum ls_trx_state after;
    bool fragment;
} abort_rows[] = {
    {LATER, LS_TRX_SUBMITTING, LS_ABORT_KICK_SUBMIT, LS_TRX_SUBMITTING, FRAGMENT},
    {LATER, LS_TRX_SENT, LS_ABORT_DONE, LS_TRX_SENT, FRAGMENT},
    {LATER, LS_TRX_LOST, LS_ABORT_DONE, LS_TRX_LOST, FRAGMENT},
    {LATER, LS_TRX_ABORTED, LS_ABORT_DONE, LS_TRX_ABORTED, FRAGMENT},
    {EARLIER, LS_TRX_CERTIFIED, LS_ABORT_KICK_COMMIT, LS_TRX_DROPPED, FRAGMENT},
    {LATER, LS_TRX_CERTIFIED, LS_ABORT_KICK_COMMIT, LS_TRX_DROPPED, FRAGMENT},
    {LATER, LS_TRX_COMMITTING, LS_ABORT_DONE, LS_TRX_COMMITTING, FRAGMENT},
    {LATER, LS_TRX_COMMITTED, LS_ABORT_DONE, LS_TRX_COMMITTED, FRAGMENT},
    {LATER, LS_TRX_DROPPED, LS_ABORT_DONE, LS_TRX_DROPPED, FRAGMENT},
    {LATER, LS_TRX_EXECUTING, LS_ABORT_DONE, LS_TRX_ABORTED, COMMIT},
    {LATER, LS_TRX_ABORTED, LS_ABORT_REFUSED, LS_TRX_ABORTED, COMMIT},
    {LATER, LS_TRX_SUBMITTING, LS_ABORT_KICK_SUBMIT, LS_TRX_SUBMITTING, COMMIT},
    {LATER, LS_TRX_SENT, LS_ABORT_DONE, LS_TRX_SENT, COMMIT},
    {LATER, LS_TRX_LOST, LS_ABORT_DONE, LS_TRX_LOST, COMMIT},
    {LATER, LS_TRX_FAILED, LS_ABORT_DONE, LS_TRX_FAILED, COMMIT},
    {EARLIER, LS_TRX_CERTIFIED, LS_ABORT_KICK_COMMIT, LS_TRX_MUST_REPLAY, COMMIT},
    {LATER, LS_TRX_CERTIFIED, LS_ABORT_REFUSED, LS_TRX_CERTIFIED, COMMIT},
    {EARLIER, LS_TRX_MUST_REPLAY, LS_ABORT_REFUSED, LS_TRX_MUST_REPLAY, COMMIT},
    {EARLIER, LS_TRX_REPLAYING, LS_ABORT_REFUSED, LS_TRX_REPLAYING, COMMIT},
    {EARLIER, LS_TRX_COMMITTING, LS_ABORT_REFUSED, LS_TRX_COMMITTING, COMMIT},
    {EARLIER, LS_TRX_COMMITTED, LS_ABORT_REFUSED, LS_TRX_COMMITTED, COMMIT},
    {EARLIER, LS_TRX_LEAVING, LS_ABORT_REFUSED, LS_TRX_LEAVING, COMMIT},
    {EARLIER, LS_TRX_ROLLED_BACK, LS_ABORT_REFUSED, LS_TRX_ROLLED_BACK, COMMIT},
};

static void test_abort_in_every_state(void **state)
{
    uint32_t covered = 0;

    for (size_t i = 0; i < sizeof(abort_rows) / sizeof(abort_rows[0]); i++) {
        const struct abort_row *r = &abort_rows[i];
        struct ls_trx *trx = stream_in(r->before, r->fragment);
        trx->seqno = SEQNO;
        assert_int_equal(ls_trx_abort(trx, r->bf_seqno), r->action);
        assert_int_equal(trx->state, r->after);
        assert_int_equal(trx->aborted, r->action != LS_ABORT_REFUSED);
        assert_int_equal(ls_trx_abort(trx, r->bf_seqno), LS_ABORT_REFUSED); /* granted only once */
        ls_trx_remove(&table, trx);
        covered |= 1u << r->before;
    }
    assert_int_equal(covered, (1u << LS_TRX_STATE_COUNT) - 1);
}

static enum ls_trx_state decided(bool fragment, bool aborted, bool pass)
{
    struct ls_trx *trx = stream_in(LS_TRX_SENT, fragment);

    if (aborted) {
        assert_int_equal(ls_trx_abort(trx, EARLIER), LS_ABORT_DONE);
    }
    ls_trx_decide(trx, pass, SEQNO, 3, 20);
    assert_int_equal(trx->seqno, SEQNO);
    assert_int_equal(trx->depends_on, pass ? 3 : LS_SEQNO_UNDEFINED);
    enum ls_trx_state after = trx->state;
    ls_trx_remove(&table, trx);
    return after;
}

static void test_only_commit_is_replayed(void **state)
{
    assert_int_equal(decided(FRAGMENT, false, true), LS_TRX_CERTIFIED);
    assert_int_equal(decided(FRAGMENT, true, true), LS_TRX_DROPPED);
    assert_int_equal(decided(FRAGMENT, false, false), LS_TRX_DROPPED);
    assert_int_equal(decided(FRAGMENT, true, false), LS_TRX_DROPPED);
    assert_int_equal(decided(COMMIT, false, true), LS_TRX_CERTIFIED);
    assert_int_equal(decided(COMMIT, true, true), LS_TRX_MUST_REPLAY);
    assert_int_equal(decided(COMMIT, false, false), LS_TRX_FAILED);
    assert_int_equal(decided(COMMIT, true, false), LS_TRX_FAILED);
}

static void test_next_fragment_starts_empty(void **state)
{
    const struct ls_piece parts[] = {{"db", 2}, {"t", 1}};
    struct ls_trx *trx = stream_in(LS_TRX_COMMITTED, FRAGMENT);

    trx->seqno = SEQNO;
    assert_int_equal(ls_ws_add_key(trx->builder, parts, 2, LS_KEY_EXCLUSIVE), LS_OK);
    assert_int_equal(ls_ws_add_data(trx->builder, "row", 3, true), LS_OK);
    ls_trx_next_fragment(trx);
    assert_int_equal(trx->state, LS_TRX_EXECUTING);
    assert_int_equal(trx->seqno, LS_SEQNO_UNDEFINED);
    assert_int_equal(ls_ws_key_count(trx->builder), 0);
    assert_int_equal(ls_ws_data_bytes(trx->builder), 0);
    assert_false(trx->fragment);
    assert_true(ls_trx_is_streaming(trx));
    ls_trx_remove(&table, trx);
}

static void test_abort_outlives_stored_fragment(void **state)
{
    struct ls_trx *trx = stream_in(LS_TRX_COMMITTING, FRAGMENT);

    assert_int_equal(ls_trx_abort(trx, LATER), LS_ABORT_DONE);
    ls_trx_move(trx, LS_TRX_COMMITTED);
    ls_trx_next_fragment(trx);
    assert_int_equal(trx->state, LS_TRX_ABORTED);
    ls_trx_remove(&table, trx);
}

static void test_later_context_is_no_stream(void **state)
{
    struct ls_trx *trx = stream_in(LS_TRX_DROPPED, FRAGMENT);

    trx->stranded = true;
    ls_trx_remove(&table, trx);
    trx = ls_trx_create(&table, 42);
    assert_false(trx->streaming || trx->fragment || trx->stranded);
    ls_trx_remove(&table, trx);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_abort_in_every_state),
        cmocka_unit_test(test_only_commit_is_replayed),
        cmocka_unit_test(test_next_fragment_starts_empty),
        cmocka_unit_test(test_abort_outlives_stored_fragment),
        cmocka_unit_test(test_later_context_is_no_stream),
    };
    return cmocka_run_group_tests_name("trx_fragments", tests, set_up, tear_down);
}
