/* Which messages pass the gate, and when a node stays out of elections. */
#include "gcomm/core/gate.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

enum { SELF = 1, MEMBER, TIEBREAKER, STRANGER, GROUP = 50, EPOCH = 60 };

static struct ls_config config;
static struct ls_start_peers rule;
static struct ls_start_peer peers[2];
static struct ls_gate gate;

static struct ls_uuid uuid(uint8_t n)
{
    return (struct ls_uuid){.b = {n}};
}

/* Two members, at the addresses "1" and "2", and a tiebreaker at "3". */
static int set_up(void **state)
{
    config = (struct ls_config){.group = uuid(GROUP), .epoch_id = uuid(EPOCH), .missing_count = 1};
    for (uint8_t n = SELF; n <= (uint8_t)MEMBER; n++) {
        const struct ls_member m = {
            .id = uuid(n), .role = LS_MEMBER_VOTER, .weight = 1, .addr = {(char)('0' + n)}};

        assert_true(ls_config_add(&config, &m));
    }
    config.missing[0] = (struct ls_missing){
        .id = uuid(TIEBREAKER), .absence = LS_ABSENCE_STOPPED, .votes = 1, .addr = "3"};
    rule = (struct ls_start_peers){
        .self = uuid(SELF), .remembers = true, .met.addresses = {ls_start_address_hash("3")}};
    memset(peers, 0, sizeof(peers));
    gate =
        (struct ls_gate){.rule = &rule,
                         .now = {.config = &config, .peers = peers, .count = 2, .list_tried = true},
                         .core = {.config = &config, .old = &config}};
    return 0;
}

static struct ls_start_peer peer(uint8_t id, const char *addr, uint8_t group, uint8_t epoch,
                                 bool primary)
{
    return (struct ls_start_peer){.id = uuid(id),
                                  .up = true,
                                  .addr = addr,
                                  .primary = primary,
                                  .group = uuid(group),
                                  .epoch_id = uuid(epoch)};
}

static bool abstains(void)
{
    return ls_start_peers_abstains(&rule, &gate.now);
}

static void a_rival_has_one_of_the_clusters_addresses(void **state)
{
    assert_false(abstains());
    peers[0] = peer(STRANGER, "9", GROUP + 1, EPOCH + 1, true);
    assert_false(abstains());
    peers[0].listed = true;
    assert_true(abstains());
    peers[0] = peer(STRANGER, "2", GROUP + 1, EPOCH + 1, true);
    assert_true(abstains());
    peers[0] = peer(STRANGER, "3", GROUP, EPOCH + 1, true);
    assert_true(abstains());
    peers[0].silent = true;
    assert_false(abstains());
}

static void a_restored_node_that_falls_silent_still_counts(void **state)
{
    peers[0] = peer(STRANGER, "2", GROUP + 1, EPOCH + 1, true);
    (void)ls_start_peers_update(&rule, &gate.now);
    peers[0].up = false;
    (void)ls_start_peers_update(&rule, &gate.now);
    assert_true(abstains());
    peers[1] = peer(MEMBER, "2", GROUP, EPOCH, true);
    assert_false(abstains());
    peers[1].primary = false;
    gate.now.was_primary = true;
    assert_false(abstains());
}

static void a_running_component_is_always_helped(void **state)
{
    peers[0] = peer(STRANGER, "3", GROUP + 1, EPOCH + 1, true);
    peers[1] = peer(MEMBER, "2", GROUP, EPOCH, true);
    gate.now.list_tried = false;
    assert_false(abstains());
    peers[1].primary = false;
    assert_true(abstains());
    peers[0].up = false;
    assert_true(abstains());
    gate.now.list_tried = true;
    assert_false(abstains());
}

static void of_two_starting_clusters_one_goes_first(void **state)
{
    peers[0] = peer(STRANGER, "2", GROUP + 1, EPOCH + 1, false);
    assert_false(abstains());
    peers[0] = peer(STRANGER, "2", GROUP - 1, EPOCH + 1, false);
    assert_true(abstains());
    peers[0].known_us = 5000000;
    assert_false(abstains());
}

static void a_member_at_another_address_is_asked_late(void **state)
{
    peers[0] = peer(MEMBER, "9", GROUP, EPOCH, true);
    assert_false(ls_gate_may_send(&gate, &peers[0], LS_MSG_JOIN));
    gate.now.waiting_us = 30000000;
    assert_true(ls_gate_may_send(&gate, &peers[0], LS_MSG_JOIN));
    gate.now.waiting_us = 0;
    peers[0].listed = true;
    assert_true(ls_gate_may_send(&gate, &peers[0], LS_MSG_JOIN));
}

/* Each fact stops its own messages, and no fact stops an EPOCH. */
static void each_fact_stops_its_messages(void **state)
{
    const struct ls_start_peer *member = &peers[0], *tiebreaker = &peers[1];
    const struct ls_gate open = gate;

    peers[0] = peer(MEMBER, "2", GROUP, EPOCH, false);
    peers[1] = peer(TIEBREAKER, "3", GROUP, EPOCH, false);
    for (uint8_t type = LS_MSG_APPEND; type <= (uint8_t)LS_MSG_EPOCH; type++) {
        const bool epoch = type == LS_MSG_EPOCH;

        gate = open;
        assert_true(ls_gate_may_send(&gate, tiebreaker, type));
        assert_true(ls_gate_may_receive(&gate, tiebreaker, type));
        gate.stays_empty = gate.old_release = gate.removed = gate.has_source = true;
        assert_int_equal(ls_gate_may_send(&gate, member, type),
                         type != LS_MSG_JOIN && type != LS_MSG_VOTE_REQ);
        assert_int_equal(ls_gate_may_receive(&gate, member, type),
                         type != LS_MSG_VOTE_REQ && type != LS_MSG_VOTE_RESP);
        assert_int_equal(ls_gate_may_receive(&gate, tiebreaker, type), epoch);
        gate = open;
        gate.declined = uuid(EPOCH);
        assert_int_equal(ls_gate_may_send(&gate, member, type), epoch);
        assert_int_equal(ls_gate_may_receive(&gate, member, type), epoch);
    }
}

static int64_t last_write_set(void *ctx, int64_t shown)
{
    return shown >= 70 ? 70 : LS_SEQNO_UNDEFINED;
}

static void an_arbitrator_keeps_what_another_epoch_lacks(void **state)
{
    static struct ls_config next;
    struct ls_start_evidence ev = {.arbitrator = true};
    const struct ls_start_plan start = {.position.seqno = LS_SEQNO_UNDEFINED, .log_usable = true};
    struct ls_msg msg = {.type = LS_MSG_WELCOME,
                         .flags = LS_WELCOME_DIVERGED | LS_WELCOME_LACKS_COMMIT,
                         .u.welcome = {.config = &next, .joined_pos.seqno = 99}};
    const struct ls_gate_welcome w = {
        .msg = &msg, .ev = &ev, .plan = &start, .guarded = true, .committed = last_write_set};
    struct ls_start_plan plan;

    next = config;
    assert_int_equal(ls_gate_judge(&gate, &w, &plan), LS_GATE_ACCEPT);
    next.epoch_id = uuid(EPOCH + 1);
    assert_int_equal(ls_gate_judge(&gate, &w, &plan), LS_GATE_STAY_OUT);
    assert_int_equal(plan.position.seqno, 70);
    ev.permit = (struct ls_gtid){config.group, 69};
    assert_int_equal(ls_gate_judge(&gate, &w, &plan), LS_GATE_STAY_OUT);
    ev.permit.seqno = 70;
    assert_int_equal(ls_gate_judge(&gate, &w, &plan), LS_GATE_ACCEPT);
    ev.permit.seqno = 0;
    msg.flags = LS_WELCOME_DIVERGED;
    assert_int_equal(ls_gate_judge(&gate, &w, &plan), LS_GATE_ACCEPT);
}

static void only_the_data_that_were_named_are_given_up(void **state)
{
    struct ls_start_evidence ev = {
        .given_up = {uuid(GROUP), 7},
        .files = {.group = uuid(GROUP), .last = {.index = 9, .seqno = 7}}};

    assert_true(ls_start_is_given_up(&ev));
    ev.bootstrap = true;
    assert_false(ls_start_is_given_up(&ev));
    ev.bootstrap = false;
    ev.files.last.seqno = 8;
    assert_false(ls_start_is_given_up(&ev));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup(a_rival_has_one_of_the_clusters_addresses, set_up),
        cmocka_unit_test_setup(a_restored_node_that_falls_silent_still_counts, set_up),
        cmocka_unit_test_setup(a_running_component_is_always_helped, set_up),
        cmocka_unit_test_setup(of_two_starting_clusters_one_goes_first, set_up),
        cmocka_unit_test_setup(a_member_at_another_address_is_asked_late, set_up),
        cmocka_unit_test_setup(each_fact_stops_its_messages, set_up),
        cmocka_unit_test_setup(an_arbitrator_keeps_what_another_epoch_lacks, set_up),
        cmocka_unit_test_setup(only_the_data_that_were_named_are_given_up, set_up),
    };

    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
