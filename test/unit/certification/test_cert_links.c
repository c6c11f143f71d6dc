/* What a foreign key refers to, and which of the server's keys then name a row. */
#include "certification/keys/row_key.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

/* A digit for each column. An index begins with R (the primary key), U (unique) or K. */
static struct ls_link_columns columns_of(const char *text)
{
    struct ls_link_columns c = {.is_unique = *text == 'R' || *text == 'U'};

    for (text += *text > '9'; *text != '\0'; text++) {
        c.numbers[c.count++] = (uint16_t)(*text - '0');
    }
    return c;
}

static const struct row {
    const char *indexes[3], *referenced;
    enum ls_link_kind kind;
    int named; /* the secondary index whose references are kept; -1: none */
} rows[] = {
    {{"R1", "U2"}, "1", LS_LINK_TO_PRIMARY, -1},
    {{"R12", "K1"}, "12", LS_LINK_TO_PRIMARY, -1},
    {{"R12", "K1"}, "1", LS_LINK_TO_MANY, -1},
    {{"R12", "U1"}, "1", LS_LINK_TO_UNIQUE, -1},
    {{"R12", "K21"}, "21", LS_LINK_TO_UNIQUE, -1},
    {{"R1", "U2", "U3"}, "3", LS_LINK_TO_UNIQUE, 2},
    {{"R1", "U2", "K23"}, "2", LS_LINK_TO_UNIQUE, -1},
    {{"R12", "U3"}, "3", LS_LINK_TO_UNIQUE, -1},
    {{"R1", "U21"}, "21", LS_LINK_TO_UNIQUE, -1},
    {{"R1", "U23"}, "2", LS_LINK_TO_MANY, 1},
    {{"R1", "K2"}, "2", LS_LINK_TO_MANY, -1},
    {{"U2"}, "2", LS_LINK_TO_UNIQUE, 0},
};

static void test_kinds(void **state)
{
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct row *r = &rows[i];
        struct ls_link_parent parent = {.traits =
                                            r->indexes[0][0] == 'R' ? LS_TRAIT_PRIMARY_KEY : 0};
        const struct ls_link_columns referenced = columns_of(r->referenced);
        struct ls_table_links links = {.known = true};

        for (; parent.index_count < 3 && r->indexes[parent.index_count] != NULL;
             parent.index_count++) {
            parent.indexes[parent.index_count] = columns_of(r->indexes[parent.index_count]);
        }
        const struct ls_fk_link link = ls_fk_link_of(&parent, &referenced);
        ls_links_add_child(&links, &link);
        assert_int_equal(links.from_children, r->kind);
        assert_int_equal(__builtin_popcountll(links.columns), referenced.count);
        for (int number = 0; number < 3; number++) {
            if (ls_links_name_parent(&links, (unsigned)number) != (number == r->named)) {
                fail_msg("row %zu, index %d", i, number);
            }
        }
        ls_links_add_child(&links, &LS_FK_LINK_UNKNOWN);
        assert_false(r->named >= 0 && ls_links_name_parent(&links, (unsigned)r->named));
    }
}

static void test_versioned_parent(void **state)
{
    const struct ls_link_parent parent = {.traits = LS_TRAIT_PRIMARY_KEY | LS_TRAIT_VERSIONED,
                                          .row_end = 9,
                                          .index_count = 1,
                                          .indexes = {columns_of("R129")}};
    const struct ls_link_columns whole = columns_of("12"), start = columns_of("1");

    assert_int_equal(ls_fk_link_of(&parent, &whole).kind, LS_LINK_TO_UNIQUE);
    assert_int_equal(ls_fk_link_of(&parent, &whole).columns, 0x103);
    assert_int_equal(ls_fk_link_of(&parent, &start).kind, LS_LINK_TO_MANY);
}

static void test_inexact_keys(void **state)
{
    static const struct {
        struct ls_index_part part;
        bool is_exact;
    } parts[] = {
        {{.type = LS_TYPE_LONG, .bytes = 4, .width = 11}, true},
        {{.type = LS_TYPE_LONG, .bytes = 4, .generated = true}, false},
        {{.type = 4 /* FLOAT */, .bytes = 4}, false},
        {{.type = LS_TYPE_VARCHAR, .collation = 8, .bytes = 20, .width = 20}, true},
        {{.type = LS_TYPE_VARCHAR, .collation = 8, .bytes = 10, .width = 20}, false},
        {{.type = LS_TYPE_VARCHAR, .collation = 31, .bytes = 20, .width = 20}, false},
        {{.type = LS_TYPE_BLOB, .collation = 63, .bytes = 20}, false},
    };
    static struct ls_index index = {.part_count = 1};

    for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++) {
        index.parts[0] = parts[i].part;
        index.unique = true;
        assert_int_equal(ls_traits_of_index(&index), parts[i].is_exact ? 0 : LS_TRAIT_INEXACT_KEY);
        index.unique = false;
        assert_int_equal(ls_traits_of_index(&index), 0);
    }
}

static bool names_row(uint32_t has, enum ls_key_type type, bool unique, size_t len)
{
    const struct ls_row_key key = {
        .parts = {{"d", 1}, {"t", 1}, {"\1_a value of sixteen bytes", len}},
        .type = type,
        .shape.unique = unique};

    return ls_row_key_names_row(&key, &(struct ls_table_traits){.has = has});
}

static void test_keys_that_unrelated_rows_share(void **state)
{
    assert_true(names_row(LS_TRAIT_PRIMARY_KEY, LS_KEY_EXCLUSIVE, true, 5));
    assert_false(names_row(LS_TRAIT_PRIMARY_KEY, LS_KEY_REFERENCE, true, 5));
    assert_false(names_row(LS_TRAIT_PRIMARY_KEY, LS_KEY_EXCLUSIVE, false, 16));
    assert_false(names_row(0, LS_KEY_EXCLUSIVE, false, 5));
    assert_true(names_row(0, LS_KEY_EXCLUSIVE, false, 16)); /* it may be the row's digest */
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_kinds),
        cmocka_unit_test(test_versioned_parent),
        cmocka_unit_test(test_inexact_keys),
        cmocka_unit_test(test_keys_that_unrelated_rows_share),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
