/* The timeline in a tree of pieces that several archivers have written at once. */
#include "plugin/ctl/backup/pieces.h"
#include "plugin/ctl/frame/option_file.h"
#include "wsrep/service/folder.h"
#include "wsrep/service/service.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#define FORK 1000000000 /* added to an index, it gives the chain hash of another history */

static char *dir;
static struct ls_bucket *bucket;
static struct ls_error err;

static int set_up(void **state)
{
    ls_ctl_file_choice.none = true;
    assert_int_equal(ls_service_temp_dir(&dir, &err), LS_OK);
    char *url = ls_ctl_format("file://%s", dir);
    assert_int_equal(ls_bucket_open(url, &bucket, &err), LS_OK);
    free(url);
    return 0;
}

static int tear_down(void **state)
{
    ls_bucket_close(bucket);
    assert_int_equal(ls_folder_remove(dir, false, &err), LS_OK);
    free(dir);
    return 0;
}

static void put(uint64_t base, uint64_t end, uint32_t writer)
{
    struct ls_piece_id id = {.base_index = base % FORK,
                             .end_index = end % FORK,
                             .base_chain = {base, 0},
                             .end_chain = {end, 0},
                             .writer = writer};
    char *name = ls_piece_name(1, &id);

    assert_int_equal(ls_bucket_put(bucket, name, "", 0, NULL, &err), LS_OK);
    free(name);
}

/* "BASE-END" for each piece, and "gap" before one that does not follow. */
static void assert_timeline(const char *wanted)
{
    struct ls_ctl_buf found = {0};
    struct ls_pieces p;

    assert_int_equal(ls_pieces_list(bucket, 1, &p, &err), LS_OK);
    for (size_t i = 0; i < p.count; i++) {
        ls_ctl_buf_add(&found, "%s %d-%d",
                       i > 0 && !ls_piece_follows(&p.items[i - 1], &p.items[i]) ? " gap" : "",
                       (int)p.items[i].base_index, (int)p.items[i].end_index);
    }
    assert_string_equal(ls_ctl_buf_text(&found) + (found.size > 0), wanted);
    ls_ctl_buf_free(&found);
    free(p.items);
}

static void the_farthest_branch_counts(void **state)
{
    assert_timeline("");
    put(0, 10, 1);
    put(10, 20, 1);
    put(10, 25, 2);
    assert_timeline("0-10 10-25");
    put(20, 30, 1);
    assert_timeline("0-10 10-20 20-30");
    put(25, 200000, 2);
    assert_timeline("0-10 10-25 25-200000");
}

static void a_fork_is_never_spliced_in(void **state)
{
    put(0, 10, 1);
    put(10, FORK + 20, 2);
    put(20, 30, 1);
    assert_timeline("0-10 gap 20-30");
    put(10, 20, 1);
    assert_timeline("0-10 10-20 20-30");
}

static void a_missing_piece_is_a_gap(void **state)
{
    struct ls_piece_id last;

    put(0, 10, 1);
    put(20, 30, 1);
    put(30, 40, 1);
    assert_int_equal(ls_bucket_put(bucket, "log/1/notes", "", 0, NULL, &err), LS_OK);
    assert_timeline("0-10 gap 20-30 30-40");
    assert_int_equal(ls_pieces_find_last(bucket, 1, 40, &last, &err), LS_OK);
    assert_int_equal(last.end_index, 40);
    assert_int_equal(ls_pieces_find_last(bucket, 1, 41, &last, &err), LS_OK);
    assert_int_equal(last.end_index, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(the_farthest_branch_counts, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_fork_is_never_spliced_in, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_missing_piece_is_a_gap, set_up, tear_down),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
