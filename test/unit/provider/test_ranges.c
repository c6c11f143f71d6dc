/* The ranges of a sequence: their arithmetic, their records, and nodes that reserve at once. */
#include "plugin/provider/transparent/rules/ranges.h"

#include "plugin/binlog/sequence_row.h"
#include "plugin/binlog/table_writes.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#define NODES 3
#define STEPS 4000
#define SEEDS 300
#define VALUES 4096

static struct ls_point at(uint64_t number)
{
    return (struct ls_point){0, number};
}

static void numbers_rise_with_the_sequence(void **state)
{
    assert_true(ls_ranges_number((uint64_t)-1, false, false) < ls_ranges_number(0, false, false));
    assert_true(ls_ranges_number(1, false, true) < ls_ranges_number((uint64_t)-1, false, true));
    assert_true(ls_ranges_number(1, true, false) < ls_ranges_number(UINT64_MAX, true, false));
    assert_true(ls_ranges_number(UINT64_MAX, true, true) < ls_ranges_number(1, true, true));
    assert_int_equal(ls_ranges_value(ls_ranges_number(77, false, true), false, true), 77);
}

static void counts_follow_cache_sessions_and_losses(void **state)
{
    struct ls_sequence_definition c = {.first = 1, .limit = UINT64_MAX, .step = 50, .cache = 1000};

    assert_int_equal(ls_ranges_count(&c, 1, 0), 1000);
    assert_int_equal(ls_ranges_count(&c, 1, 2), 4000);
    c.cache = 0;
    assert_int_equal(ls_ranges_count(&c, 1, 0), 1);
    assert_int_equal(ls_ranges_count(&c, 7, 0), 7);
    c = (struct ls_sequence_definition){.first = 1, .limit = 641, .step = 1, .cache = 1000};
    assert_int_equal(ls_ranges_count(&c, 1, 0), 10);
    c = (struct ls_sequence_definition){.limit = UINT64_MAX, .step = 1, .cache = INT64_MAX};
    assert_int_equal(ls_ranges_until(&c, at(5), ls_ranges_count(&c, 1, 60)).at, UINT64_MAX);
}

static void only_a_cycle_goes_past_the_limit(void **state)
{
    struct ls_sequence_definition c = {.first = 3, .limit = 11, .step = 4};
    struct ls_point from;

    assert_true(ls_ranges_start(&c, at(7), &from));
    assert_int_equal(ls_ranges_until(&c, from, 2).at, 11);
    assert_false(ls_ranges_start(&c, at(11), &from));
    c.cycles = true;
    assert_true(ls_ranges_start(&c, at(11), &from));
    assert_true(from.round == 1 && from.at == 3);
}

static void a_value_needs_its_whole_step(void **state)
{
    const struct ls_sequence_definition c = {.first = 1, .limit = 1000, .step = 50};
    struct ls_range r = {.next = 80, .end = 101, .step = 50};
    struct ls_point value;

    assert_false(ls_ranges_peek(&c, &r, &value));
    ls_ranges_grant(&r, at(101), at(201), 50);
    assert_true(ls_ranges_peek(&c, &r, &value) && value.at == 80);
    ls_ranges_grant(&r, at(951), at(1000), 50);
    assert_true(ls_ranges_peek(&c, &r, &value) && value.at == 951);
}

static void a_floor_keeps_the_step(void **state)
{
    struct ls_range r = {.next = 1, .end = 501, .step = 50};

    ls_ranges_skip(&r, at(1));
    assert_int_equal(r.next, 1);
    ls_ranges_skip(&r, at(52));
    assert_int_equal(r.next, 101);
    ls_ranges_skip(&r, (struct ls_point){1, 0});
    assert_int_equal(r.end, 0);
}

static void increment_zero_has_the_offset(void **state)
{
    const struct ls_sequence_definition c = {
        .limit = 99, .step = 10, .is_aligned = true, .phase = 3};
    const struct ls_range r = {.next = 14, .end = 24, .step = 10};
    struct ls_point value;

    assert_true(ls_ranges_peek(&c, &r, &value) && value.at == 23);
}

static void the_top_follows_a_restart(void **state)
{
    struct ls_reserved r = {};

    ls_ranges_note(&r, 5, 4, at(2000));
    ls_ranges_note(&r, 6, 4, at(1000));
    assert_int_equal(ls_ranges_unseen(&r, 5).at, 2000);
    assert_int_equal(ls_ranges_unseen(&r, 6).at, 0);
    ls_ranges_note(&r, 8, 7, at(10));
    assert_int_equal(ls_ranges_unseen(&r, 7).at, 10);
}

struct entry {
    int origin; /* -1: it has crashed since */
    int64_t last_seen;
    struct ls_point from, until;
};

struct node {
    int64_t delivered, applied;
    struct ls_point row;
    struct ls_reserved reserved;
    struct ls_range range;
    struct entry unsent;
    bool has_unsent, waits;
    unsigned losses;
};

struct cluster {
    struct ls_sequence_definition definition;
    struct node nodes[NODES];
    struct entry log[STEPS + 1];
    int64_t last;
    bool drawn[VALUES];
    size_t count;
};

static void draw_or_reserve(struct cluster *c, int i)
{
    struct node *n = &c->nodes[i];
    struct ls_point value, from;

    if (ls_ranges_peek(&c->definition, &n->range, &value)) {
        assert_false(c->drawn[value.at]);
        assert_int_equal((value.at - c->definition.first) % c->definition.step, 0);
        c->drawn[value.at] = true;
        c->count++;
        ls_ranges_skip(&n->range, at(value.at + 1));
        n->losses = 0;
    } else if (!n->waits && ls_ranges_start(&c->definition, n->row, &from)) {
        const uint64_t count = ls_ranges_count(&c->definition, 1, n->losses++);
        n->unsent =
            (struct entry){i, n->applied, from, ls_ranges_until(&c->definition, from, count)};
        n->has_unsent = n->waits = true;
    }
}

static void deliver(struct cluster *c, int i)
{
    struct node *n = &c->nodes[i];
    const struct entry *e = &c->log[++n->delivered];

    if (e->origin == i) {
        ls_ranges_grant(&n->range,
                        ls_point_later(e->from, ls_ranges_unseen(&n->reserved, e->last_seen)),
                        e->until, c->definition.step);
        n->waits = false;
    }
    ls_ranges_note(&n->reserved, n->delivered, e->last_seen, e->until);
}

/* It comes back with the data of a donor, which may be itself. */
static void crash(struct cluster *c, int i, int donor)
{
    const struct node copy = c->nodes[donor];

    for (int64_t seqno = 1; seqno <= c->last; seqno++) {
        c->log[seqno].origin = c->log[seqno].origin == i ? -1 : c->log[seqno].origin;
    }
    c->nodes[i] =
        (struct node){.delivered = copy.applied, .applied = copy.applied, .row = copy.row};
}

static void step(struct cluster *c, uint64_t random)
{
    const int i = (int)(random % NODES);
    const uint64_t what = random / NODES % 200;
    struct node *n = &c->nodes[i];

    if (what == 0) {
        crash(c, i, (int)((random >> 32) % NODES));
    } else if (what < 70) {
        draw_or_reserve(c, i);
    } else if (what < 100 && n->has_unsent) {
        c->log[++c->last] = n->unsent;
        n->has_unsent = false;
    } else if (what < 150 && n->delivered < c->last) {
        deliver(c, i);
    } else if (n->applied < n->delivered) {
        n->row = ls_point_later(n->row, c->log[++n->applied].until);
    }
}

static void no_value_is_drawn_twice(void **state)
{
    static struct cluster c;

    for (uint64_t seed = 0; seed < SEEDS; seed++) {
        memset(&c, 0, sizeof(c));
        c.definition = (struct ls_sequence_definition){
            .first = 1, .limit = VALUES, .step = 1 + seed % 3, .cache = seed / 3 % 7};
        for (int i = 0; i < NODES; i++) {
            c.nodes[i].row = at(1);
        }
        for (uint64_t n = 0; n < STEPS; n++) {
            step(&c, ls_hash64_seeded(&n, sizeof(n), seed + 1));
        }
        assert_true(c.count > 50);
    }
}

static void records_are_read_back(void **state)
{
    const struct ls_reservation r = {{1, 2}, {3, 4}, {5, 6}};
    const struct ls_sequence_report report = {LS_SEQUENCE_ROW, 9, {1, 2}, {3, 4}};
    uint8_t bytes[LS_RESERVATION_SIZE];
    struct ls_reservation read;
    struct ls_sequence_report read_report;

    ls_reservation_encode(&r, bytes);
    assert_true(ls_reservation_decode(bytes, sizeof(bytes), &read));
    assert_true(read.name.hi == 2 && read.until.at == 4 && read.floor.round == 5);
    assert_false(ls_reservation_decode(bytes, sizeof(bytes) - 1, &read));
    bytes[0]++;
    assert_false(ls_reservation_decode(bytes, sizeof(bytes), &read));

    ls_sequence_report_encode(&report, bytes);
    assert_true(ls_sequence_report_decode(bytes, LS_SEQUENCE_REPORT_SIZE, &read_report));
    assert_true(read_report.since == 9 && read_report.ceiling.at == 4);
    bytes[1] = LS_SEQUENCES_READY + 1;
    assert_false(ls_sequence_report_decode(bytes, LS_SEQUENCE_REPORT_SIZE, &read_report));
}

static void count_insert(void *count, const struct ls_row_event *e)
{
    *(int *)count += e->inserts && e->table.len == UINT8_MAX;
}

static void the_longest_names_fit_the_events(void **state)
{
    char name[UINT8_MAX + 1];
    struct ls_sequence_row row = {{name, UINT8_MAX}, {name, UINT8_MAX}, .type = 8, .value = 7};
    uint8_t events[LS_SEQUENCE_EVENTS_MAX];
    int inserts = 0;

    memset(name, 'n', sizeof(name));
    const size_t size = ls_sequence_row_events(&row, events);
    assert_true(ls_table_writes_each((struct ls_piece){events, size}, count_insert, &inserts));
    assert_int_equal(inserts, 1);
    row.type = 15;
    assert_int_equal(ls_sequence_row_events(&row, events), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(numbers_rise_with_the_sequence),
        cmocka_unit_test(counts_follow_cache_sessions_and_losses),
        cmocka_unit_test(only_a_cycle_goes_past_the_limit),
        cmocka_unit_test(a_value_needs_its_whole_step),
        cmocka_unit_test(a_floor_keeps_the_step),
        cmocka_unit_test(increment_zero_has_the_offset),
        cmocka_unit_test(the_top_follows_a_restart),
        cmocka_unit_test(no_value_is_drawn_twice),
        cmocka_unit_test(records_are_read_back),
        cmocka_unit_test(the_longest_names_fit_the_events),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
