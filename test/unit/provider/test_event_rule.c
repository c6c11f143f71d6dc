/* What a node does with an event under cluster.transparent (rule 68). */
#include "plugin/provider/transparent/events/rule.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define NOW 1000000

static const struct ls_event_node writer = {.now = NOW, .is_transparent = true, .is_writer = true};
static const struct ls_event_node new_writer = {
    .now = NOW, .is_transparent = true, .is_writer = true, .has_missed = true};
static const struct ls_event_node other = {.now = NOW, .is_transparent = true, .has_missed = true};

/* Shared, enabled, and with an occurrence that no node has claimed. */
static struct ls_event_facts overdue(int64_t seconds)
{
    return (struct ls_event_facts){.local = LS_EVENT_ENABLED,
                                   .is_aligned = true,
                                   .shared = LS_EVENT_ENABLED,
                                   .changed_seqno = 10,
                                   .due = NOW - seconds,
                                   .claimed = NOW - seconds - 1};
}

static void assert_step(const struct ls_event_facts *e, const struct ls_event_node *n,
                        enum ls_event_status status, int64_t as_of)
{
    const struct ls_event_step step = ls_event_align(e, n);

    assert_int_equal(step.status, status);
    assert_int_equal(step.as_of, as_of);
    assert_false(step.shares);
}

static void only_the_writer_claims_an_open_occurrence(void **state)
{
    for (unsigned bits = 0; bits < 1U << 8; bits++) {
        const struct ls_event_node n = {.is_writer = (bits & 1) != 0,
                                        .is_transparent = (bits & 2) != 0};
        const struct ls_event_facts e = {.shared = (enum ls_event_status)(bits >> 2 & 3),
                                         .is_aligned = (bits & 16) != 0,
                                         .local = LS_EVENT_ENABLED,
                                         .due = NOW,
                                         .claimed = NOW - 1 + (bits >> 5)};
        const enum ls_event_decision a = ls_event_decide(&e, &n);

        assert_int_equal(a == LS_EVENT_CLAIM,
                         n.is_writer && e.shared == LS_EVENT_ENABLED && e.claimed < NOW);
        assert_int_equal(a == LS_EVENT_RUN_UNSHARED,
                         !n.is_transparent && e.shared == LS_EVENT_STATUS_NONE && !e.is_aligned);
        assert_int_equal(a == LS_EVENT_SHARE_FIRST,
                         n.is_transparent && e.shared == LS_EVENT_STATUS_NONE && e.claimed < NOW);
    }
}

static void a_new_writer_catches_up(void **state)
{
    struct ls_event_facts e = overdue(LS_EVENT_GRACE_S);

    assert_step(&e, &new_writer, LS_EVENT_ENABLED, e.due - 1);
    assert_step(&e, &writer, LS_EVENT_STATUS_NONE, 0);
    assert_step(&e, &other, LS_EVENT_STATUS_NONE, 0);
    e.modified = e.due + 1;
    assert_step(&e, &new_writer, LS_EVENT_STATUS_NONE, 0);
    e = overdue(LS_EVENT_GRACE_S + 1);
    assert_step(&e, &new_writer, LS_EVENT_STATUS_NONE, 0);
}

static void a_one_time_event_runs_however_late(void **state)
{
    struct ls_event_facts e = overdue(86400);

    e.is_one_time = e.is_last = true;
    assert_step(&e, &writer, LS_EVENT_STATUS_NONE, 0); /* its scheduler has it */
    e.local = LS_EVENT_DISABLED;
    assert_step(&e, &new_writer, LS_EVENT_ENABLED, e.due - 1);
    assert_step(&e, &other, LS_EVENT_STATUS_NONE, 0);
    e.claimed = e.due;
    assert_step(&e, &new_writer, LS_EVENT_STATUS_NONE, 0);
    e.local = LS_EVENT_ENABLED;
    assert_step(&e, &other, LS_EVENT_DISABLED, NOW);
}

static void an_applied_statement_is_undone(void **state)
{
    struct ls_event_facts e = overdue(0);
    struct ls_event_node n = writer;

    e.local = LS_EVENT_SLAVESIDE_DISABLED;
    e.is_aligned = false;
    assert_step(&e, &other, LS_EVENT_ENABLED, NOW);
    assert_step(&e, &writer, LS_EVENT_ENABLED, NOW - 1);
    n.disabled_seqno = e.changed_seqno + 1;
    assert_step(&e, &n, LS_EVENT_STATUS_NONE, 0);
    assert_false(ls_event_align(&e, &n).aligns);
    e.shared = LS_EVENT_DISABLED;
    assert_step(&e, &n, LS_EVENT_DISABLED, NOW);
}

static void only_a_node_that_knows_the_status_shares_it(void **state)
{
    const struct ls_event_node off = {.now = NOW};
    struct ls_event_facts e = {.local = LS_EVENT_ENABLED};

    assert_true(ls_event_align(&e, &other).shares);
    assert_step(&e, &off, LS_EVENT_STATUS_NONE, 0);
    assert_false(ls_event_align(&e, &off).aligns);
    e.last_executed = e.due = NOW;
    assert_false(ls_event_align(&e, &other).shares);
    e = (struct ls_event_facts){.local = LS_EVENT_SLAVESIDE_DISABLED};
    assert_step(&e, &writer, LS_EVENT_STATUS_NONE, 0);
    e = (struct ls_event_facts){.local = LS_EVENT_ENABLED, .is_aligned = true};
    assert_step(&e, &off, LS_EVENT_SLAVESIDE_DISABLED, NOW);
}

static void an_enabled_row_from_a_dump_is_queued(void **state)
{
    const struct ls_event_node loaded = {.now = NOW, .is_transparent = true, .has_loaded = true};
    struct ls_event_facts e = overdue(1);

    assert_step(&e, &other, LS_EVENT_STATUS_NONE, 0);
    assert_step(&e, &loaded, LS_EVENT_ENABLED, NOW);
    e.local = e.shared = LS_EVENT_DISABLED;
    assert_step(&e, &loaded, LS_EVENT_STATUS_NONE, 0);
}

static void sharing_repeats_nothing(void **state)
{
    struct ls_event_facts e = {.due = NOW - 10};

    assert_int_equal(ls_event_first_claim(&e, NOW), e.due);
    assert_int_equal(ls_event_first_claim(&e, e.due), 0);
    e.is_one_time = true;
    assert_int_equal(ls_event_first_claim(&e, NOW), 0);
    e.last_executed = NOW + 1;
    assert_int_equal(ls_event_first_claim(&e, NOW), NOW + 1);
    e.claimed = NOW + 2;
    assert_int_equal(ls_event_first_claim(&e, NOW), NOW + 2);
}

static struct ls_event_clauses clauses_of(const char *text)
{
    const struct ls_statement st = ls_statement_of(text, strlen(text));
    struct ls_event_clauses c;

    assert_true(ls_event_clauses_read(&st, &c));
    return c;
}

static void clauses(void **state)
{
    const struct ls_event_clauses renamed = clauses_of("ALTER EVENT e RENAME TO enable DO DO 1");

    assert_int_equal(renamed.status, LS_EVENT_STATUS_NONE);
    assert_int_equal(renamed.new_name.name.size, strlen("enable"));
    assert_false(renamed.has_schedule);
    assert_true(clauses_of("ALTER EVENT e ON SCHEDULE EVERY 1 DAY").has_schedule);
    assert_int_equal(clauses_of("ALTER EVENT e DISABLE ON SLAVE").status,
                     LS_EVENT_SLAVESIDE_DISABLED);
    assert_int_equal(
        clauses_of("CREATE EVENT e ON SCHEDULE AT NOW() DO ALTER EVENT f DISABLE").status,
        LS_EVENT_ENABLED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_the_writer_claims_an_open_occurrence),
        cmocka_unit_test(a_new_writer_catches_up),
        cmocka_unit_test(a_one_time_event_runs_however_late),
        cmocka_unit_test(an_applied_statement_is_undone),
        cmocka_unit_test(only_a_node_that_knows_the_status_shares_it),
        cmocka_unit_test(an_enabled_row_from_a_dump_is_queued),
        cmocka_unit_test(sharing_repeats_nothing),
        cmocka_unit_test(clauses),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
