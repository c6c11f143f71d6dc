/* The timeline in a tree of pieces that several archivers have written at once, and its index. */
#include "plugin/ctl/archive/store/piece_index.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/base/assert.h"
#include "wsrep/service/service.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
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
    struct ls_ctl_buf found = {};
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

/* ---- chapters ---- */

static char *path_of(uint64_t base, uint64_t end)
{
    struct ls_piece_id id = {.base_index = base % FORK,
                             .end_index = end % FORK,
                             .base_chain = {base, 0},
                             .end_chain = {end, 0},
                             .writer = 1};
    char *name = ls_piece_name(1, &id), *path = ls_ctl_format("%s/%s", dir, name);

    free(name);
    return path;
}

/* Pieces of two entries each, as empty files. */
static void put_run(uint64_t base, uint64_t end)
{
    put(base, base + 2, 1);
    for (base += 2; base < end; base += 2) {
        char *path = path_of(base, base + 2);
        FILE *file = fopen(path, "w");

        LS_ASSERT(file != NULL);
        assert_int_equal(fclose(file), 0);
        free(path);
    }
}

static void lose_run(uint64_t base, uint64_t end)
{
    for (; base < end; base += 2) {
        char *path = path_of(base, base + 2);

        assert_int_equal(remove(path), 0);
        free(path);
    }
}

static int write_index(void)
{
    int count = -1;

    for (bool wrote = true; wrote; count++) {
        assert_int_equal(ls_chapters_extend(bucket, 1, &wrote, &err), LS_OK);
    }
    return count;
}

static void audit(void)
{
    struct ls_pieces all;

    assert_int_equal(ls_pieces_list(bucket, 1, &all, &err), LS_OK);
    assert_int_equal(ls_chapters_audit(bucket, 1, &all, &err), LS_OK);
    free(all.items);
}

/* With its chapters opened, the outline is the full listing. */
static void assert_outline(int chapters)
{
    struct ls_pieces all, outline;
    struct ls_piece_id last;

    assert_int_equal(ls_pieces_list(bucket, 1, &all, &err), LS_OK);
    assert_int_equal(ls_chapters_outline(bucket, 1, &outline, &err), LS_OK);
    for (size_t i = 0; i < outline.count; i++) {
        if (outline.items[i].pieces > 0) {
            assert_int_equal(ls_chapters_open(bucket, 1, &outline, i, &err), LS_OK);
            chapters--;
        }
    }
    assert_int_equal(chapters, 0);
    assert_int_equal(outline.count, all.count);
    for (size_t i = 0; i < all.count; i++) {
        assert_int_equal(outline.items[i].base_chain.hi, all.items[i].base_chain.hi);
        assert_int_equal(outline.items[i].end_chain.hi, all.items[i].end_chain.hi);
        assert_int_equal(outline.items[i].stored, all.items[i].stored);
    }
    assert_int_equal(ls_pieces_find_last(bucket, 1, 0, &last, &err), LS_OK);
    assert_int_equal(last.end_chain.hi, all.items[all.count - 1].end_chain.hi);
    free(all.items);
    free(outline.items);
}

static void chapters_follow_the_pieces(void **state)
{
    put_run(0, 5000);
    put(100, 103, 2);
    lose_run(3000, 3002);
    assert_outline(0);
    assert_int_equal(write_index(), 1); /* up to the gap */
    put_run(5000, 11400);
    assert_outline(1);
    assert_int_equal(write_index(), 2);
    assert_outline(3);
    put_run(3000, 3002); /* it is repaired */
    assert_outline(3);
    lose_run(0, 200); /* by the prune of a release without chapters */
    assert_outline(2);
    lose_run(4000, 4002);
    audit();
    assert_outline(1);
}

static void a_damaged_chapter_is_listed(void **state)
{
    struct ls_pieces outline;

    put_run(0, 4200);
    assert_int_equal(write_index(), 1);
    assert_int_equal(ls_chapters_outline(bucket, 1, &outline, &err), LS_OK);
    char *name = ls_piece_name(1, &outline.items[0]);
    assert_int_equal(ls_bucket_put(bucket, name, "1 log", 5, NULL, &err), LS_OK);
    assert_outline(1);
    free(name);
    free(outline.items);
}

static void a_chapter_that_does_not_fit_is_ignored(void **state)
{
    put_run(0, 4200);
    assert_int_equal(write_index(), 1);
    put(1000, FORK + 4300, 1); /* a fork from within the chapter wins */
    assert_outline(0);
    lose_run(3000, 4200);
    char *path = path_of(1000, FORK + 4300);
    assert_int_equal(remove(path), 0);
    free(path);
    assert_outline(0); /* the log ends before the chapter does */
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(the_farthest_branch_counts, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_fork_is_never_spliced_in, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_missing_piece_is_a_gap, set_up, tear_down),
        cmocka_unit_test_setup_teardown(chapters_follow_the_pieces, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_damaged_chapter_is_listed, set_up, tear_down),
        cmocka_unit_test_setup_teardown(a_chapter_that_does_not_fit_is_ignored, set_up, tear_down),
    };

    return cmocka_run_group_tests(tests, NULL, NULL);
}
