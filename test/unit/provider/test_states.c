/* The provider's state machines: every state under every event, and the paths that matter. */
#include "plugin/provider/node/transitions.h"
#include "plugin/provider/transfer/sst_state.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

static void a_joiner_becomes_synced_and_donates(void **unused)
{
    static const struct {
        enum ls_phase_event event;
        const char *then;
    } path[] = {
        {LS_PHASE_ON_CONNECT, "OPEN"},    {LS_PHASE_ON_ADMITTED, "PRIMARY"},
        {LS_PHASE_ON_SST, "JOINER"},      {LS_PHASE_ON_CONFIG, "JOINER"},
        {LS_PHASE_ON_DONOR, "JOINER"},    {LS_PHASE_ON_JOINED, "JOINED"},
        {LS_PHASE_ON_SYNCED, "SYNCED"},   {LS_PHASE_ON_CHOSEN, "DONOR/DESYNCED"},
        {LS_PHASE_ON_JOINED, "JOINED"},   {LS_PHASE_ON_DONOR, "DONOR/DESYNCED"},
        {LS_PHASE_ON_NONPRIMARY, "OPEN"}, {LS_PHASE_ON_CONFIG, "PRIMARY"},
        {LS_PHASE_ON_LEFT, "CLOSED"},
    };
    enum ls_phase phase = LS_PHASE_CLOSED;

    for (size_t i = 0; i < sizeof(path) / sizeof(path[0]); i++) {
        phase = ls_phase_next(phase, path[i].event);
        assert_string_equal(ls_phase_name(phase), path[i].then);
    }
}

static void only_connect_leaves_closed_and_only_joined_becomes_synced(void **unused)
{
    for (enum ls_phase_event event = 0; event <= LS_PHASE_ON_LEFT; event++) {
        assert_int_equal(ls_phase_next(LS_PHASE_CLOSED, event),
                         event == LS_PHASE_ON_CONNECT ? LS_PHASE_OPEN : LS_PHASE_CLOSED);
        for (enum ls_phase from = 0; from < LS_PHASE_COUNT; from++) {
            bool syncs = from != LS_PHASE_SYNCED && ls_phase_next(from, event) == LS_PHASE_SYNCED;
            assert_int_equal(syncs, from == LS_PHASE_JOINED && event == LS_PHASE_ON_SYNCED);
        }
    }
}

/* Each sequence of four events, against what has happened in it. */
static void the_link_remembers_how_it_ended(void **unused)
{
    enum { EVENTS = LS_LINK_ON_FAULT + 1, STEPS = 4 };

    for (unsigned sequence = 0; sequence < EVENTS * EVENTS * EVENTS * EVENTS; sequence++) {
        enum ls_link_state state = LS_LINK_OPEN;
        bool closing = false, asked = false, left = false, failed = false;

        for (unsigned i = 0, rest = sequence; i < STEPS; i++, rest /= EVENTS) {
            enum ls_link_event event = rest % EVENTS;
            bool reopens = event == LS_LINK_ON_CONNECT;

            state = ls_link_next(state, event);
            failed = !reopens && (failed || (event == LS_LINK_ON_FAULT && !closing));
            left = !reopens && (left || event == LS_LINK_ON_LEFT || event == LS_LINK_ON_FAULT);
            asked = !reopens && (asked || event == LS_LINK_ON_DISCONNECT);
            closing = !reopens;
            assert_int_equal(ls_link_is_closing(state), closing);
            assert_int_equal(ls_link_has_left(state), left);
            assert_int_equal(state == LS_LINK_FAILED, failed);
            assert_int_equal(ls_link_was_lost(state), failed || (left && !asked));
        }
    }
}

static void a_resume_during_the_drain_ends_the_pause(void **unused)
{
    enum ls_pause_state state = ls_pause_state_next(LS_PAUSE_OFF, LS_PAUSE_ON_PAUSE);

    assert_int_equal(state, LS_PAUSE_DRAINING);
    assert_int_equal(ls_pause_state_next(state, LS_PAUSE_ON_DRAINED), LS_PAUSE_HELD);
    assert_int_equal(ls_pause_state_next(LS_PAUSE_HELD, LS_PAUSE_ON_RESUME), LS_PAUSE_OFF);
    state = ls_pause_state_next(state, LS_PAUSE_ON_RESUME);
    assert_int_equal(ls_pause_state_next(state, LS_PAUSE_ON_DRAINED), LS_PAUSE_OFF);
}

static void a_joiner_asks_until_it_has_a_donor(void **unused)
{
    enum ls_sst_state state = LS_SST_IDLE;

    assert_true(ls_sst_state_move(&state, LS_SST_ON_BEGIN));
    assert_false(ls_sst_state_move(&state, LS_SST_ON_SENT)); /* of an earlier donation */
    assert_true(ls_sst_state_move(&state, LS_SST_ON_REFUSED));
    assert_true(ls_sst_state_needs_donor(state));
    assert_true(ls_sst_state_move(&state, LS_SST_ON_ASK));
    assert_true(ls_sst_state_move(&state, LS_SST_ON_GRANTED));
    assert_false(ls_sst_state_needs_donor(state));
    assert_false(ls_sst_state_move(&state, LS_SST_ON_ASK));
    assert_false(ls_sst_state_move(&state, LS_SST_ON_REFUSED));
    assert_true(ls_sst_state_move(&state, LS_SST_ON_SENT));
    assert_int_equal(state, LS_SST_SENT);
}

static void an_sst_is_received_once_and_only_if_awaited(void **unused)
{
    for (enum ls_sst_state from = 0; from < LS_SST_STATE_COUNT; from++) {
        enum ls_sst_state state = from;

        assert_int_equal(ls_sst_state_move(&state, LS_SST_ON_RECEIVED),
                         from != LS_SST_IDLE && from != LS_SST_RECEIVED);
        assert_int_equal(state, from == LS_SST_IDLE ? LS_SST_IDLE : LS_SST_RECEIVED);
        ls_sst_state_move(&state, LS_SST_ON_END);
        assert_int_equal(state, LS_SST_IDLE);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_joiner_becomes_synced_and_donates),
        cmocka_unit_test(only_connect_leaves_closed_and_only_joined_becomes_synced),
        cmocka_unit_test(the_link_remembers_how_it_ended),
        cmocka_unit_test(a_resume_during_the_drain_ends_the_pause),
        cmocka_unit_test(a_joiner_asks_until_it_has_a_donor),
        cmocka_unit_test(an_sst_is_received_once_and_only_if_awaited),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
