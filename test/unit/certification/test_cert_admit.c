/* A view that admits a node fails that node's fragments, and the write-sets of its holders of named
 * locks, which have not seen it. A view that changes cluster.transparent fails some writers of ids.
 */
#include "test/unit/certification/stream.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define VIEW 5
#define WHOLE (LS_WS_TRX_START | LS_WS_TRX_END)
#define HOLDER (WHOLE | LS_WS_HOLDER)
#define FIRST LS_WS_TRX_START
#define MIDDLE LS_WS_PA_UNSAFE
#define COMMIT (LS_WS_TRX_END | LS_WS_PA_UNSAFE)
#define ROLLBACK (LS_WS_ROLLBACK | LS_WS_PA_UNSAFE)

static const struct row {
    const char *source;
    int64_t last_seen;
    uint32_t flags;
    bool pass;
} rows[] = {
    {"a", VIEW - 1, FIRST, false},  {"a", VIEW - 1, MIDDLE, false},
    {"a", VIEW - 1, COMMIT, false}, {"a", VIEW - 1, ROLLBACK, true},
    {"a", VIEW - 1, WHOLE, true},   {"a", VIEW - 1, WHOLE | LS_WS_ISOLATION, true},
    {"a", VIEW, FIRST, true},       {"a", VIEW, MIDDLE, true},
    {"a", VIEW, COMMIT, true},      {"b", VIEW - 1, FIRST, true},
    {"b", VIEW - 1, MIDDLE, true},  {"b", VIEW - 1, COMMIT, true},
    {"a", VIEW - 1, HOLDER, false}, {"a", VIEW - 1, HOLDER | LS_WS_ISOLATION, false},
    {"a", VIEW, HOLDER, true},      {"a", VIEW, HOLDER | LS_WS_ISOLATION, true},
    {"b", VIEW - 1, HOLDER, true},  {"b", VIEW - 1, HOLDER | LS_WS_ISOLATION, true},
};
#define ROWS ((int64_t)(sizeof(rows) / sizeof(rows[0])))

static void admit(struct ls_cert *c, int64_t seqno, const char *name)
{
    const struct ls_uuid source = source_uuid(name);

    ls_cert_view(c, seqno);
    ls_cert_admit(c, &source);
}

static struct ws ws_of(const struct row *r)
{
    return (struct ws){
        .source = r->source, .last_seen = r->last_seen, .flags = r->flags, .trx_id = 7};
}

static void test_rule(void **state)
{
    for (int64_t i = 0; i < ROWS; i++) {
        struct ls_cert *c = ls_cert_create(0, 0);
        const struct ws ws = ws_of(&rows[i]);
        admit(c, VIEW, "a");
        struct ls_cert_result res = ws_test(c, VIEW + 1, &ws);
        assert_int_equal(res.pass, rows[i].pass);
        assert_int_equal(res.ended, !rows[i].pass);
        assert_false(res.conflict);
        ls_cert_destroy(c);
    }
}

static void test_last_admission_counts(void **state)
{
    struct ls_cert *c = ls_cert_create(0, 0);
    const struct ws ws = {.source = "a", .last_seen = VIEW, .flags = FIRST};

    admit(c, VIEW, "a");
    admit(c, VIEW + 1, "b");
    assert_true(ws_test(c, VIEW + 2, &ws).pass);
    admit(c, VIEW + 3, "a");
    assert_true(ws_test(c, VIEW + 4, &ws).ended);
    ls_cert_destroy(c);
}

static void test_ended_fragment_enters_no_key(void **state)
{
    struct ls_cert *c = ls_cert_create(0, 0);
    const struct ws late = {.source = "a", .last_seen = 1, .flags = FIRST, .keys = {"x:d/t/1"}};
    const struct ws other = {.source = "b", .last_seen = 1, .keys = {"x:d/t/1"}};

    admit(c, VIEW, "a");
    assert_true(ws_test(c, VIEW + 1, &late).ended);
    assert_true(ws_test(c, VIEW + 2, &other).pass);
    ls_cert_destroy(c);
}

/* The joiner's index starts at the cut, which lies before, at or behind the view. */
static void compare_with_joiner(int64_t cut)
{
    const struct ws filler = {.source = "c", .last_seen = VIEW, .keys = {"x:d/t/1"}};
    struct ls_cert *member = ls_cert_create(0, 0), *joiner = ls_cert_create(cut, cut);

    admit(member, VIEW, "a");
    assert_true(ws_test(member, VIEW + 1, &filler).pass);
    ls_cert_cut(member, cut);
    if (cut < VIEW) {
        admit(joiner, VIEW, "a");
    }
    if (cut < VIEW + 1) {
        ws_preload(joiner, VIEW + 1, &filler, true);
    }
    for (int64_t i = 0; i < ROWS; i++) {
        const struct ws ws = ws_of(&rows[i]);
        struct ls_cert_result a = ws_test(member, VIEW + 2 + i, &ws);
        struct ls_cert_result b = ws_test(joiner, VIEW + 2 + i, &ws);
        assert_int_equal(a.pass,
                         rows[i].flags == ROLLBACK || (rows[i].pass && ws.last_seen >= cut));
        assert_int_equal(b.pass, a.pass);
        assert_int_equal(b.depends_on, a.depends_on);
    }
    ls_cert_destroy(member);
    ls_cert_destroy(joiner);
}

static void test_preloaded_from_cut(void **state)
{
    for (int64_t cut = VIEW - 2; cut <= VIEW + 1; cut++) {
        compare_with_joiner(cut);
    }
}

/* A restart reads its log from below the cut. */
static void test_view_below_cut(void **state)
{
    struct ls_cert *c = ls_cert_create(0, VIEW);

    admit(c, VIEW, "a");
    assert_false(
        ws_test(c, VIEW + 1, &(struct ws){.source = "a", .last_seen = VIEW - 1, .flags = FIRST})
            .pass);
    assert_true(
        ws_test(c, VIEW + 2, &(struct ws){.source = "a", .last_seen = VIEW, .flags = FIRST}).pass);
    ls_cert_destroy(c);
}

static void test_ids_fail_across_a_change(void **state)
{
    static const struct {
        int64_t last_seen;
        uint32_t flag;
        bool is_on, pass;
    } cases[] = {
        {VIEW - 1, LS_WS_IDS_OFF, true, false}, {VIEW - 1, LS_WS_IDS_ON, false, false},
        {VIEW - 1, LS_WS_IDS_OFF, false, true}, {VIEW - 1, LS_WS_IDS_ON, true, true},
        {VIEW, LS_WS_IDS_ON, true, true},       {VIEW - 1, 0, true, true},
    };

    for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
        struct ls_cert *c = ls_cert_create(0, 0);
        const struct ws ws = {
            .source = "a", .last_seen = cases[i].last_seen, .flags = WHOLE | cases[i].flag};

        ls_cert_view(c, VIEW);
        ls_cert_view_transparent(c, cases[i].is_on);
        assert_int_equal(ws_test(c, VIEW + 1, &ws).pass, cases[i].pass);
        ls_cert_destroy(c);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_rule),
        cmocka_unit_test(test_last_admission_counts),
        cmocka_unit_test(test_ended_fragment_enters_no_key),
        cmocka_unit_test(test_preloaded_from_cut),
        cmocka_unit_test(test_view_below_cut),
        cmocka_unit_test(test_ids_fail_across_a_change),
    };
    return cmocka_run_group_tests_name("cert_admit", tests, NULL, NULL);
}
