/* What may be applied as one transaction, and the events into which it is merged. */
#include "plugin/binlog/merge.h"
#include "plugin/binlog/write.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/formats/settings.h"
#include "plugin/provider/order/group_rule.h"
#include "wsrep/writeset/writeset.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define WHOLE (LS_WS_TRX_START | LS_WS_TRX_END)

/* ---- the lists ---- */

static void a_server_needs_every_fact(void **state)
{
    struct ls_group_server s = {true, true, true, true, true, true};
    bool *const facts = (bool *)&s;

    assert_true(ls_group_suits_server(&s));
    for (size_t i = 0; i < sizeof(s); i++) {
        facts[i] = false;
        assert_false(ls_group_suits_server(&s));
        facts[i] = true;
    }
}

static void only_listed_flags_suit(void **state)
{
    const uint32_t listed = LS_WS_IMPLICIT_DEPS | LS_WS_IDS_ON | LS_WS_IDS_OFF | LS_WS_HOLDER;

    for (uint32_t flag = 1; flag != 0; flag <<= 1) {
        assert_int_equal(ls_group_suits_writeset(WHOLE ^ flag, 1), (flag & listed) != 0);
    }
    assert_true(ls_group_suits_writeset(WHOLE | listed, LS_GROUP_MEMBER_BYTES));
    assert_false(ls_group_suits_writeset(WHOLE, LS_GROUP_MEMBER_BYTES + 1));
}

static void only_innodb_with_a_primary_key_suits(void **state)
{
    const uint32_t plain = LS_TRAIT_INNODB | LS_TRAIT_PRIMARY_KEY;

    assert_true(ls_group_suits_table(&(struct ls_table_traits){.has = plain}));
    assert_false(ls_group_suits_table(&(struct ls_table_traits){}));
    for (uint32_t trait = 1; trait != 0; trait <<= 1) {
        assert_false(ls_group_suits_table(&(struct ls_table_traits){.has = plain ^ trait}));
    }
}

/* ---- spans ---- */

#define MEMBER(seqno, depends_on, size) (&(struct ls_group_seqno){seqno, depends_on, size, true})

static void a_span_has_no_gap_and_is_bounded(void **state)
{
    struct ls_group_span s = ls_group_span_begin(MEMBER(10, 0, 1));

    assert_false(ls_group_span_takes(&s, MEMBER(12, 0, 1), INT64_MAX));
    assert_false(ls_group_span_takes(&s, MEMBER(11, 0, LS_GROUP_MEMBER_BYTES + 1), INT64_MAX));
    while (ls_group_span_takes(&s, MEMBER(s.last + 1, 0, 1), 0)) {
        ls_group_span_add(&s, MEMBER(s.last + 1, 0, 1));
    }
    assert_int_equal(s.members, LS_GROUP_SEQNOS);

    s = ls_group_span_begin(MEMBER(10, 0, LS_GROUP_MEMBER_BYTES));
    while (ls_group_span_takes(&s, MEMBER(s.last + 1, 0, LS_GROUP_MEMBER_BYTES), 0)) {
        ls_group_span_add(&s, MEMBER(s.last + 1, 0, LS_GROUP_MEMBER_BYTES));
    }
    assert_int_equal(s.bytes, LS_GROUP_BYTES);
}

static void a_span_waits_for_all_that_its_members_need(void **state)
{
    struct ls_group_span s = ls_group_span_begin(MEMBER(10, 3, 1));
    const struct ls_group_seqno failed = {12, 11, LS_GROUP_BYTES, false};

    assert_true(ls_group_span_takes(&s, MEMBER(11, 3, 1), 0));
    assert_false(ls_group_span_takes(&s, MEMBER(11, 5, 1), 4));
    assert_true(ls_group_span_takes(&s, MEMBER(11, 5, 1), 5));
    ls_group_span_add(&s, MEMBER(11, 5, 1));
    assert_true(ls_group_span_takes(&s, &failed, 0));
    ls_group_span_add(&s, &failed);
    assert_int_equal(s.depends_on, 5);
    assert_int_equal(s.members, 2);
    assert_false(ls_group_span_takes(&s, MEMBER(13, 10, 1), 8));
    ls_group_span_add(&s, MEMBER(13, 10, 1));
    assert_int_equal(s.depends_on, 9);
    ls_group_span_add(&s, MEMBER(14, 1, 1));
    assert_int_equal(s.depends_on, 9);
}

/* ---- events ---- */

struct events {
    uint8_t bytes[4096];
    size_t size;
};

static void put(struct events *e, const void *bytes, size_t size)
{
    assert_true(size <= sizeof(e->bytes) - e->size);
    memcpy(e->bytes + e->size, bytes, size);
    e->size += size;
}

static void put_event(struct events *e, uint8_t type, const uint8_t *body, size_t size)
{
    uint8_t head[LS_EVENT_HEADER] = {[LS_EVENT_TYPE_AT] = type};

    ls_event_set(head, LS_EVENT_SIZE_AT, (uint32_t)(sizeof(head) + size));
    put(e, head, sizeof(head));
    put(e, body, size);
}

static void put_map(struct events *e, uint8_t id, uint8_t table, uint8_t column)
{
    const uint8_t body[] = {id, 0, 0, 0, 0, 0, 0, 0, 1, 'd', 0, 1, table, 0, 1, column, 0, 0};

    put_event(e, LS_EVENT_TABLE_MAP, body, sizeof(body));
}

static void put_rows(struct events *e, uint8_t type, uint8_t id, uint8_t flags, uint8_t columns)
{
    const uint8_t body[] = {id, 0, 0, 0, 0, 0, flags, 0, 1, columns, columns, 42};

    put_event(e, type, body, sizeof(body));
}

static void put_query(struct events *e, const char *text, bool has_settings)
{
    uint8_t plain[LS_EVENT_MADE_MAX];
    size_t size = ls_event_make_timed_query(0, 0, 0, text, plain);
    void *own =
        has_settings ? ls_rewrite_settings(plain, size, (struct ls_piece){"", 1}, &size) : NULL;

    put(e, own != NULL ? own : plain, size);
    free(own);
}

/* Makes events from words of two characters and a space:
 *   a5  maps table a to id 5; A5 does so with another type of column. Table p is a parent
 *   +5 *5 -5  insert, update and delete there; a full stop in place of the space ends the statement
 *   ##  an annotation; ^^ a savepoint */
static struct events make(const char *text)
{
    static const char kinds[] = "+*-";
    struct events e = {.size = 0};

    for (const char *at = text; *at != '\0'; at += 3) {
        const char *kind = strchr(kinds, at[0]);

        if (kind != NULL) {
            put_rows(&e, (uint8_t)(LS_EVENT_WRITE_ROWS + (kind - kinds)), (uint8_t)(at[1] - '0'),
                     at[2] == '.', 1);
        } else if (at[0] == '#') {
            put_event(&e, LS_EVENT_ANNOTATE, (const uint8_t *)at, 2);
        } else if (at[0] == '^') {
            put_query(&e, "SAVEPOINT `s`", false);
        } else {
            put_map(&e, (uint8_t)(at[1] - '0'), (uint8_t)(at[0] | ' '),
                    at[0] < 'a' ? LS_MYSQL_TYPE_SHORT : LS_MYSQL_TYPE_TINY);
        }
    }
    return e;
}

static bool is_not_x(const struct ls_piece names[2])
{
    return *(const char *)names[1].data != 'x';
}

static bool is_p(const struct ls_piece names[2])
{
    return *(const char *)names[1].data == 'p';
}

static bool accepts(struct events e)
{
    return ls_merge_accepts((struct ls_piece){e.bytes, e.size}, is_not_x);
}

static void only_whole_statements_are_accepted(void **state)
{
    static const char *const refused[] = {
        "",          "^^ ## ",       "a1 ",          "a1 +1 ",       "a1 +2.",
        "+1.",       "a1 +1.+1.",    "a1 +1.a1 ",    "x1 +1.",       "a1 x2 +1.",
        "a1 b1 +1.", "a1 +1 b2 +2.", "a1 +1 ^^ +1.", "a1 +1.x1 +1.",
    };
    struct events e = make("^^ ## a1 b2 a1 +1 -2.^^ ## a1 *1.^^ ");

    assert_true(accepts(e));
    for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++) {
        assert_false(accepts(make(refused[i])));
    }
    e.size--;
    assert_false(accepts(e));
}

static void checks_columns_and_settings_must_be_plain(void **state)
{
    struct events e;

    for (unsigned flag = 2; flag <= UINT8_MAX; flag <<= 1) {
        e = make("a1 ");
        put_rows(&e, LS_EVENT_WRITE_ROWS, 1, (uint8_t)(flag | LS_ROWS_STATEMENT_END), 1);
        assert_false(accepts(e));
    }
    e = make("a1 ");
    put_rows(&e, LS_EVENT_WRITE_ROWS, 1, LS_ROWS_STATEMENT_END, 0);
    assert_false(accepts(e));
    e = make("a1 ");
    put_rows(&e, LS_EVENT_WRITE_ROWS_COMPRESSED, 1, LS_ROWS_STATEMENT_END, 1);
    assert_false(accepts(e));
    e = make("a1 +1.");
    put_query(&e, LS_SETTINGS_CARRIER, true);
    assert_false(accepts(e));
    e = make("a1 +1.");
    put_query(&e, "ROLLBACK TO `s`", false);
    assert_false(accepts(e));
    e = make("a1 +1.");
    put_event(&e, LS_EVENT_GTID, e.bytes, LS_EVENT_HEADER);
    assert_false(accepts(e));
}

static void expect_merged(const char *first, const char *second, const char *wanted)
{
    const struct events a = make(first), b = make(second), all = make(wanted);
    struct ls_merge m = {.may_have_children = is_p};

    assert_true(accepts(a) && accepts(b));
    ls_merge_add(&m, (struct ls_piece){a.bytes, a.size});
    ls_merge_add(&m, (struct ls_piece){b.bytes, b.size});
    const struct ls_piece found = ls_merge_end(&m);
    assert_int_equal(found.len, all.size);
    assert_memory_equal(found.data, all.bytes, all.size);
    ls_merge_free(&m);
}

static void statements_are_merged_under_new_ids(void **state)
{
    expect_merged("^^ ## a7 +7.## b8 *8.", "b7 -7.a8 c9 +8 -8.", "a1 b2 c3 +1 *2 -2 +1 -1.");
}

static void a_parent_keeps_the_kind_of_its_statement(void **state)
{
    expect_merged("a1 +1.", "p2 +2 *2.a1 -1.", "a1 p2 +1 +2 *2 -1.");
    expect_merged("a1 -1.", "p2 +2.p2 *2.", "a1 -1.p1 +1.p1 *1.");
    expect_merged("a1 +1.", "b3 p2 -3.", "a1 +1.b1 p2 -1.");
    /* The parent takes the place of a table that had no children. */
    expect_merged("a1 +1.a1 -1.", "p2 -2.p2 +2.", "a1 +1 -1.p1 -1.p1 +1.");
}

static void a_statement_has_each_table_once_and_not_too_many(void **state)
{
    expect_merged("a1 +1.", "A1 +1.", "a1 +1.A1 +1.");
    expect_merged("a1 b2 c3 d4 e5 f6 g7 h8 +1.", "i1 j2 k3 l4 m5 n6 o7 q8 +8.a1 +1.r1 +1.",
                  "a1 b2 c3 d4 e5 f6 g7 h8 i9 j: k; l< m= n> o? q@ +1 +@ +1.r1 +1.");
    assert_false(accepts(make("a1 b2 c3 d4 e5 f6 g7 h8 i9 j: k; l< m= n> o? q@ rA +1.")));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_server_needs_every_fact),
        cmocka_unit_test(only_listed_flags_suit),
        cmocka_unit_test(only_innodb_with_a_primary_key_suits),
        cmocka_unit_test(a_span_has_no_gap_and_is_bounded),
        cmocka_unit_test(a_span_waits_for_all_that_its_members_need),
        cmocka_unit_test(only_whole_statements_are_accepted),
        cmocka_unit_test(checks_columns_and_settings_must_be_plain),
        cmocka_unit_test(statements_are_merged_under_new_ids),
        cmocka_unit_test(a_parent_keeps_the_kind_of_its_statement),
        cmocka_unit_test(a_statement_has_each_table_once_and_not_too_many),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
