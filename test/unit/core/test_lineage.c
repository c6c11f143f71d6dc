/* Rule 31 at a change of provider: a core is bootstrapped from a database that has no log, and
 * answers joiners that stopped at other positions. The simulator covers backups. */
#include "gcomm/core/core.h"
#include "gcomm/wire/message.h"
#include "plugin/provider/mariadb/server/durability/recover.h"
#include "test/sim/disk.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

static const struct ls_uuid cluster = {{0xc1}};

struct leader {
    struct ls_disk disk;
    struct ls_core *core;
    struct ls_msg welcome;
};

/* members: one letter for each. */
static struct ls_lineage database(int64_t seqno, int64_t view, int64_t view_seqno,
                                  const char *members)
{
    struct ls_lineage l = {.position = {cluster, seqno}, .view = view, .view_seqno = view_seqno};

    for (; *members != '\0'; members++) {
        assert_true(ls_lineage_add_member(&l, &(struct ls_uuid){{(uint8_t)*members}}));
    }
    return l;
}

static void step(struct leader *l, struct ls_event ev)
{
    size_t count;

    ev.now_us = 1000000;
    ls_core_step(l->core, &ev);
    const struct ls_action *actions = ls_core_actions(l->core, &count);
    for (const struct ls_action *a = actions; a < actions + count; a++) {
        if (a->type == LS_ACT_APPEND) {
            const struct ls_entry *e = &a->u.append.entry;
            ls_disk_append(&l->disk, e, ls_blob_create(e->payload, e->size));
        } else if (a->type == LS_ACT_RESET) {
            ls_disk_reset(&l->disk, &a->u.reset.base, a->u.reset.context, a->u.reset.context_size);
        } else if (a->type == LS_ACT_SEND && a->u.send.msg.type == LS_MSG_WELCOME) {
            l->welcome = a->u.send.msg;
        }
    }
    ls_core_actions_done(l->core);
}

/* The JOIN passes through the codec. */
static void ask_to_join(struct leader *l, struct ls_lineage joiner)
{
    struct ls_msg sent = {.type = LS_MSG_JOIN, .flags = LS_JOIN_LINEAGE}, received;
    struct ls_wire_decoder decoder = {};
    struct ls_frame frame;
    uint8_t bytes[4096];
    uint32_t payload;

    sent.u.join.me = (struct ls_member){.id = {{2}}, .incarnation = 1, .weight = 1};
    sent.u.join.need_state = 1;
    sent.u.join.lineage = joiner;
    assert_true(ls_wire_message_encode(&sent, NULL, 0, LS_WIRE_VERSION_MAX, bytes, sizeof(bytes),
                                       &payload) > 0);
    assert_int_equal(ls_frame_open(bytes, &frame, NULL), LS_OK);
    assert_int_equal(ls_wire_message_decode(&decoder, &frame, bytes + LS_FRAME_HEADER_SIZE, NULL,
                                            &received, NULL),
                     LS_OK);
    step(l, (struct ls_event){
                .type = LS_EV_PEER_UP,
                .u.peer = {.peer = {{2}}, .incarnation = 1, .format = LS_RECORD_FORMAT}});
    step(l, (struct ls_event){.type = LS_EV_MESSAGE, .u.message = {{{2}}, &received, false}});
    ls_wire_decoder_free(&decoder);
}

/* The result for the joiner; a proven one must get the log from the bootstrap on. */
static int answer(struct ls_lineage first, struct ls_lineage joiner)
{
    struct leader l = {};

    ls_disk_init(&l.disk, 100);
    struct ls_core_start start = {.me = {.id = {{1}}, .incarnation = 1, .weight = 1},
                                  .position = -1,
                                  .stores_views = true,
                                  .lineage = first,
                                  .log = ls_disk_core_log(&l.disk)};
    ls_core_params_default(&start.params);
    l.core = ls_core_create(&start, NULL);
    assert_non_null(l.core);
    step(&l, (struct ls_event){.type = LS_EV_BOOTSTRAP,
                               .u.bootstrap = {.group = cluster, .seqno = first.position.seqno}});
    step(&l, (struct ls_event){.type = LS_EV_APPLIED, .u.seqno = first.position.seqno + 1});
    step(&l, (struct ls_event){.type = LS_EV_TICK}); /* the commit cut passes the bootstrap */
    ask_to_join(&l, joiner);
    ls_core_destroy(l.core);
    ls_disk_free(&l.disk);
    assert_int_equal(l.welcome.flags, LS_WELCOME_LINEAGE);
    if (l.welcome.u.welcome.lineage == LS_LINEAGE_PROVEN) {
        assert_int_equal(l.welcome.u.welcome.base.seqno, first.position.seqno);
        assert_int_equal(l.welcome.u.welcome.base_cut, first.position.seqno);
    }
    return l.welcome.u.welcome.lineage;
}

static void stopped_together(void **state)
{
    const struct ls_lineage first = database(100, 3, 50, "abc");

    assert_int_equal(answer(first, database(100, 3, 50, "cba")), LS_LINEAGE_PROVEN);
    assert_int_equal(answer(first, database(99, 3, 50, "abc")), LS_LINEAGE_BEHIND);
    assert_int_equal(answer(first, database(101, 3, 50, "abc")), LS_LINEAGE_DIVERGED);
    assert_int_equal(answer(first, database(102, 3, 50, "abc")), LS_LINEAGE_AHEAD);
    assert_int_equal(answer(first, database(100, 3, 50, "abd")), LS_LINEAGE_DIVERGED);
    assert_int_equal(answer(first, database(100, 4, 90, "c")), LS_LINEAGE_DIVERGED);
    assert_int_equal(answer(database(100, 0, 0, ""), first), LS_LINEAGE_UNRECORDED);
}

static void stopped_one_after_the_other(void **state)
{
    const struct ls_lineage last = database(102, 5, 102, "a");

    assert_int_equal(answer(last, database(101, 4, 101, "ab")), LS_LINEAGE_PROVEN);
    assert_int_equal(answer(last, database(100, 3, 50, "abc")), LS_LINEAGE_PROVEN);
    /* A write-set came after it had stopped. */
    assert_int_equal(answer(last, database(99, 3, 50, "abc")), LS_LINEAGE_BEHIND);
    assert_int_equal(answer(database(103, 5, 102, "a"), database(101, 4, 101, "ab")),
                     LS_LINEAGE_BEHIND);
    /* The numbers fit, but it was in another component. */
    assert_int_equal(answer(last, database(101, 4, 101, "bc")), LS_LINEAGE_BEHIND);
    /* Two views cannot both have been leaves. */
    assert_int_equal(answer(last, database(100, 3, 50, "ab")), LS_LINEAGE_BEHIND);
}

#define CLUSTER "c1000000-0000-0000-0000-000000000000"
#define ROW(member) CLUSTER "\t3\t50\t" member "000000-0000-0000-0000-000000000000\n"

static bool parses(const char *text, struct ls_lineage *l)
{
    char copy[512];

    snprintf(copy, sizeof(copy), "%s", text);
    *l = database(100, 0, 0, "");
    return ls_stored_view_parse(copy, l);
}

static void reads_the_stored_view(void **state)
{
    struct ls_lineage l;

    assert_true(parses(ROW("62") ROW("61") "end\n", &l));
    assert_int_equal(answer(database(100, 3, 50, "ab"), l), LS_LINEAGE_PROVEN);
    assert_false(parses(ROW("62") ROW("61"), &l));
    assert_int_equal(l.count, 0);
    assert_false(parses("end\n", &l));
    assert_false(parses("", &l));
    assert_false(parses(CLUSTER "\t-1\t50\t" CLUSTER "\nend\n", &l));
    assert_false(parses(CLUSTER "\t3\t50\nend\n", &l));
    assert_false(parses("c2000000-0000-0000-0000-000000000000\t3\t50\t" CLUSTER "\nend\n", &l));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(stopped_together),
        cmocka_unit_test(stopped_one_after_the_other),
        cmocka_unit_test(reads_the_stored_view),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
