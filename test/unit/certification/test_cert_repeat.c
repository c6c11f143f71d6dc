/* The table of writes that are safe to apply twice. */
#include "certification/order/repeat.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#define PLAIN (LS_TRAIT_INNODB | LS_TRAIT_PRIMARY_KEY)

static const struct ls_table_write writes[] = {{.inserts = true},
                                               {.updates = true},
                                               {.updates = true, .changes_referenced = true},
                                               {.deletes = true}};

static const struct row {
    const char *what;
    uint32_t has, reached;
    bool known;
    const char *repeatable; /* y or n for each of `writes` */
} rows[] = {
    {"plain", PLAIN, 0, true, "yyyy"},
    {"no key", LS_TRAIT_INNODB, 0, true, "yyyy"},
    {"odd keys", PLAIN | LS_TRAIT_HASH_KEY | LS_TRAIT_INEXACT_KEY, 0, true, "yyyy"},
    {"virtual index", PLAIN | LS_TRAIT_VIRTUAL_INDEX, 0, true, "yyyy"},
    {"period", PLAIN | LS_TRAIT_PERIOD, 0, true, "yyyy"},
    {"versioned", PLAIN | LS_TRAIT_VERSIONED | LS_TRAIT_BY_TRANSACTION, 0, true, "yyyy"},
    {"sequence", LS_TRAIT_INNODB | LS_TRAIT_SEQUENCE, 0, true, "yyyy"},
    {"cascade into plain tables", PLAIN, PLAIN, true, "yyyy"},
    {"cascade into full-text", PLAIN, PLAIN | LS_TRAIT_FULLTEXT, true, "yynn"},
    {"cascade into an unreadable table", PLAIN, LS_TRAIT_UNKNOWN, true, "yynn"},
    {"unknown foreign keys", PLAIN, 0, false, "ynnn"},
    {"full-text", PLAIN | LS_TRAIT_FULLTEXT, 0, true, "ynnn"},
    {"full-text and FTS_DOC_ID", PLAIN | LS_TRAIT_FULLTEXT | LS_TRAIT_OWN_DOC_ID, 0, true, "nnnn"},
    {"full-text and versioned", PLAIN | LS_TRAIT_FULLTEXT | LS_TRAIT_VERSIONED, 0, true, "nnnn"},
    {"full-text in another engine", LS_TRAIT_PRIMARY_KEY | LS_TRAIT_FULLTEXT, 0, true, "nnnn"},
    {"FTS_DOC_ID", PLAIN | LS_TRAIT_OWN_DOC_ID, 0, true, "nnnn"},
    {"another engine", LS_TRAIT_PRIMARY_KEY, 0, true, "nnnn"},
    {"sequence of another engine", LS_TRAIT_SEQUENCE, 0, true, "nnnn"},
    {"unreadable", PLAIN | LS_TRAIT_UNKNOWN, 0, true, "nnnn"},
    {"a trait of the future", PLAIN | 1U << 30, 0, true, "nnnn"},
    {"nothing known", 0, 0, false, "nnnn"},
};

static void only_listed_writes_are_repeatable(void **state)
{
    for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct row *r = &rows[i];
        const struct ls_table_traits t = {.has = r->has,
                                          .links = {.known = r->known, .reached = r->reached}};

        for (size_t k = 0; k < sizeof(writes) / sizeof(writes[0]); k++) {
            if (ls_write_is_repeatable(&t, &writes[k]) != (r->repeatable[k] == 'y')) {
                fail_msg("%s, write %zu", r->what, k);
            }
        }
    }
}

static void a_foreign_key_alone_is_repeatable(void **state)
{
    const struct ls_table_traits t = {.has = PLAIN,
                                      .links = {.known = true,
                                                .to_parents = LS_LINK_TO_MANY,
                                                .from_children = LS_LINK_TO_MANY,
                                                .columns = LS_SET_ALL}};

    for (size_t k = 0; k < sizeof(writes) / sizeof(writes[0]); k++) {
        assert_true(ls_write_is_repeatable(&t, &writes[k]));
    }
}

static void an_update_beside_a_fulltext_index_is_repeatable(void **state)
{
    struct ls_table_traits t = {.has = PLAIN | LS_TRAIT_FULLTEXT, .links = {.known = true}};
    struct ls_table_write write = {.updates = true, .keeps_searched = true};

    assert_true(ls_write_is_repeatable(&t, &write));
    t.links.reached = t.has;
    assert_true(ls_write_is_repeatable(&t, &write));
    write.changes_referenced = true;
    assert_false(ls_write_is_repeatable(&t, &write));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_listed_writes_are_repeatable),
        cmocka_unit_test(a_foreign_key_alone_is_repeatable),
        cmocka_unit_test(an_update_beside_a_fulltext_index_is_repeatable)};

    return cmocka_run_group_tests(tests, NULL, NULL);
}
