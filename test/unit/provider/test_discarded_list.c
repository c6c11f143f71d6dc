/* The list of discarded commits, and its file. */
#include "plugin/provider/apply/discarded_list.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

static const struct ls_uuid ours = {{1}}, theirs = {{2}};

static bool add(struct ls_discarded_list *l, const struct ls_uuid *cluster, int64_t seqno)
{
    const struct ls_discarded_record r = {
        .cluster = *cluster,
        .commit = {seqno, {{3}}, UINT64_MAX, UINT64_MAX - 1, true, "db\xff", "UPDATE on \"t\""},
        .time_s = 1700000000,
        .rows = seqno == 5 ? LS_ROWS_SAVED : LS_ROWS_MISSING};

    return ls_discarded_list_add(l, &r);
}

static void a_commit_is_listed_once_and_never_after_its_dismissal(void **state)
{
    struct ls_discarded_list l = {};

    assert_true(add(&l, &ours, 9) && add(&l, &ours, 5) && add(&l, &theirs, 5));
    assert_false(add(&l, &ours, 9));
    assert_int_equal(l.at[2].commit.seqno, 9);
    assert_true(ls_discarded_list_dismiss(&l, &(struct ls_gtid){ours, 7}));
    assert_false(ls_discarded_list_dismiss(&l, &(struct ls_gtid){ours, 6}));
    assert_false(add(&l, &ours, 7));
    assert_int_equal(l.count, 2);
    assert_non_null(ls_discarded_list_find(&l, &theirs, 5));
    assert_non_null(ls_discarded_list_find(&l, &ours, 9));
    ls_discarded_list_clear(&l);
}

static void the_file_keeps_commits_and_dismissal(void **state)
{
    struct ls_discarded_list l = {};

    assert_true(ls_discarded_list_dismiss(&l, &(struct ls_gtid){ours, 4}));
    assert_true(add(&l, &ours, 5) && add(&l, &ours, 6));
    char *text = ls_discarded_list_encode(&l);
    ls_discarded_list_clear(&l);
    for (size_t size = 0; size < strlen(text); size++) {
        assert_false(ls_discarded_list_decode(&l, text, size));
    }
    assert_true(ls_discarded_list_decode(&l, text, strlen(text)));
    assert_false(add(&l, &ours, 4));
    assert_int_equal(l.count, 2);
    assert_true(l.at[0].commit.incarnation == UINT64_MAX && l.at[0].commit.streamed);
    assert_string_equal(l.at[0].commit.what, "UPDATE on \"t\"");
    assert_true(l.at[0].announced && l.at[0].rows == LS_ROWS_SAVED && l.at[1].rows == LS_ROWS_DUE);
    ls_discarded_list_clear(&l);

    strstr(text, "\"seqno\"")[1] = 'x'; /* a corrupt record does not hide the next one */
    assert_false(ls_discarded_list_decode(&l, text, strlen(text)));
    assert_non_null(ls_discarded_list_find(&l, &ours, 6));
    ls_discarded_list_clear(&l);
    free(text);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_commit_is_listed_once_and_never_after_its_dismissal),
        cmocka_unit_test(the_file_keeps_commits_and_dismissal),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
