/* A chosen SST and the start after it, on real files, with a fault at every pair of steps: a crash,
 * or one call that fails. After each process a server may run on the data directory. It damages
 * what it finds of an incomplete database, and keeps sizes and times. */
#include "sst/state/kept.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cmocka.h>

#define BEFORE "uuid: 6f1c1a52-0000-4000-8000-000000000001\nseqno: 7\n"
#define AFTER "uuid: 6f1c1a52-0000-4000-8000-000000000001\nseqno: -1\n"
#define IN_SST "uuid: 00000000-0000-0000-0000-000000000000\nseqno: -1\nsafe_to_bootstrap: 0\n"
#define FILE_COUNT 3

enum ending { DONOR_FAILS, MOVE_IS_CUT, SST_COMPLETES, ENDING_COUNT };

static const char *const names[FILE_COUNT] = {"ibdata1", "shop/a.ibd", "shop/b.ibd"};
static const struct ls_kept_dirs dirs = {".", "."};

static struct {
    int steps_left; /* until the fault; negative: there is none */
    bool crashes;   /* every later call fails too */
    bool happened;
    bool files_unsynced, stage_unsynced;
} fault = {.steps_left = -1};

static bool fails(void)
{
    bool now = fault.steps_left >= 0 && fault.steps_left-- == 0;

    fault.happened = fault.happened || now;
    return now || (fault.crashes && fault.happened);
}

static bool is_stage(const char *path)
{
    return strstr(path, "/stamp") != NULL || strstr(path, "/sealed") != NULL;
}

/* A power failure keeps any part of what is not synced. It leaves no more than a crash does if a
 * stage and the files are never unsynced at once. */
static void note_change(const char *path, bool durable)
{
    bool stage = is_stage(path) || strstr(path, "grastate.dat") != NULL;

    assert_false(stage ? fault.files_unsynced : fault.stage_unsynced);
    *(stage ? &fault.stage_unsynced : &fault.files_unsynced) = !durable;
}

static void note_removal(const char *path)
{
    if (access(path, F_OK) == 0) {
        note_change(path, false);
    }
}

/* NOLINTBEGIN: the linker chooses these names */
#define WRAP(type, name, parameters, failure, success)                                             \
    type __real_##name parameters;                                                                 \
    type __wrap_##name parameters;                                                                 \
    type __wrap_##name parameters                                                                  \
    {                                                                                              \
        return fails() ? failure : success;                                                        \
    }
#define WRAP_RC(name, parameters, success)                                                         \
    WRAP(enum ls_rc, name, parameters, ls_error_set(err, LS_E_IO, "fault"), success)
WRAP_RC(ls_file_rename, (const char *a, const char *b, struct ls_error *err),
        (note_change(b, false), __real_ls_file_rename(a, b, err)))
WRAP_RC(ls_link_hard, (const char *a, const char *b, struct ls_error *err),
        (note_change(b, false), __real_ls_link_hard(a, b, err)))
WRAP_RC(ls_tree_make_dir, (const char *a, unsigned b, struct ls_error *err),
        (note_change(a, false), __real_ls_tree_make_dir(a, b, err)))
WRAP_RC(ls_tree_remove, (const char *a, struct ls_error *err),
        (note_removal(a), __real_ls_tree_remove(a, err)))
WRAP_RC(ls_file_replace, (const char *a, const void *data, size_t size, struct ls_error *err),
        (note_change(a, true), __real_ls_file_replace(a, data, size, err)))
WRAP_RC(ls_file_sync_all, (const char *a, struct ls_error *err),
        (fault.files_unsynced = fault.stage_unsynced = false, LS_OK))
WRAP_RC(ls_file_sync_dir, (const char *a, struct ls_error *err),
        (fault.stage_unsynced = fault.stage_unsynced && strstr(a, LS_KEPT_DIR) == NULL, LS_OK))
WRAP_RC(ls_file_read_small,
        (const char *a, size_t cap, char **out, size_t *size, struct ls_error *err),
        __real_ls_file_read_small(a, cap, out, size, err))
WRAP_RC(ls_file_list_dir,
        (const char *a, const char *b, const char *c, struct ls_file_list *out,
         struct ls_error *err),
        __real_ls_file_list_dir(a, b, c, out, err))
WRAP_RC(ls_file_open, (const char *a, unsigned flags, int *fd, struct ls_error *err),
        __real_ls_file_open(a, flags, fd, err))
WRAP(enum ls_tree_kind, ls_tree_kind, (const char *a), LS_TREE_UNKNOWN, __real_ls_tree_kind(a))
WRAP(bool, ls_file_exists, (const char *a), false, __real_ls_file_exists(a))
/* NOLINTEND */

/* In place, and always with the same time. */
static void put(const char *path, const char *text)
{
    const struct timespec times[2] = {{.tv_sec = 1}, {.tv_sec = 1}};
    int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);

    assert_int_equal(write(fd, text, strlen(text)), strlen(text));
    assert_int_equal(futimens(fd, times) | close(fd), 0);
}

static bool has(const char *dir, const char *name, const char *wanted)
{
    char path[200], text[200] = "";

    snprintf(path, sizeof(path), "%s/%s", dir, name);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return false;
    }
    bool same = read(fd, text, sizeof(text) - 1) >= 0 && (!wanted || strcmp(text, wanted) == 0);
    close(fd);
    return same;
}

/* text NULL: whatever its files hold. */
static bool has_database(const char *dir, const char *text)
{
    return has(dir, names[0], text) && has(dir, names[1], text) && has(dir, names[2], text);
}

static void put_database(const char *text, size_t count)
{
    assert_int_equal(mkdir("shop", 0700), 0);
    for (size_t i = 0; i < count; i++) {
        put(names[i], text);
    }
}

static void run_server(void)
{
    if (has_database(".", "old") || has_database(".", "new")) {
        return;
    }
    for (size_t i = 0; i < FILE_COUNT; i++) {
        if (i == 0 || has(".", names[i], NULL)) {
            put(names[i], "bad");
        }
    }
}

static void begin_process(int step, bool crashes)
{
    fault.steps_left = step;
    fault.crashes = crashes;
    fault.happened = fault.files_unsynced = fault.stage_unsynced = false;
}

/* As plugin/provider/transfer/rejoin.c does. */
static void run_sst(enum ending ending)
{
    int lock_fd;

    if (ls_kept_make(&dirs, &lock_fd, NULL) == LS_OK && ls_kept_stamp(&dirs, NULL) == LS_OK &&
        ls_file_replace("grastate.dat", IN_SST, strlen(IN_SST), NULL) == LS_OK &&
        ls_kept_seal(".", NULL) == LS_OK) {
        assert_int_equal(mkdir(".sst", 0700), 0);
        if (ending != DONOR_FAILS) {
            put_database("new", ending == MOVE_IS_CUT ? FILE_COUNT - 1 : FILE_COUNT);
        }
        if (ending == SST_COMPLETES &&
            ls_file_replace("grastate.dat", AFTER, strlen(AFTER), NULL) == LS_OK) {
            ls_kept_drop(".", -1);
        }
    }
    ls_file_close(lock_fd);
}

static void check_safety(bool server_runs)
{
    static const char *const places[] = {
        ".", ".lockstep-kept.sst/files", "#sql-lockstep-former-1.sst/files",
        "#sql-lockstep-former-2.sst/files", "#sql-lockstep-former-3.sst/files"};
    bool replaced = has(".", "grastate.dat", AFTER), has_copy = false;

    assert_true(!has(".", "grastate.dat", BEFORE) || has_database(".", "old"));
    assert_true(!replaced || has_database(".", "new"));
    for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++) {
        has_copy = has_copy || has_database(places[i], server_runs && i > 0 ? NULL : "old");
    }
    assert_true(replaced || has_copy);
}

/* The SST has a fault at steps[0], the next start at steps[1], and the third process has none. */
static void run_case(enum ending ending, bool crashes, bool server_runs, const int steps[2],
                     bool happened[2])
{
    enum ls_kept_action action;
    bool was_sealed = false;

    assert_int_equal(mkdir("data", 0700) | chdir("data"), 0);
    put_database("old", FILE_COUNT);
    put("grastate.dat", BEFORE);
    for (size_t i = 0; i < 2; i++) {
        begin_process(steps[i], crashes);
        if (i == 0) {
            run_sst(ending);
        } else {
            was_sealed = has(LS_KEPT_DIR, "sealed", NULL);
            (void)ls_kept_settle(&dirs, false, &action, NULL);
        }
        happened[i] = fault.happened;
        if (server_runs) {
            run_server();
        }
        check_safety(server_runs);
    }
    bool sealed = has(LS_KEPT_DIR, "sealed", NULL);
    begin_process(-1, false);
    assert_int_equal(ls_kept_settle(&dirs, false, &action, NULL), LS_OK);
    check_safety(server_runs);
    assert_false(ls_file_exists(LS_KEPT_DIR));
    if (sealed || (was_sealed && !crashes) || (!happened[0] && !happened[1])) {
        assert_false(has(".", "grastate.dat", IN_SST));
    }
    begin_process(-1, false);
    assert_int_equal(chdir(".."), 0);
    assert_int_equal(ls_tree_remove("data", NULL), LS_OK);
}

static void test_every_pair_of_faults(void **state)
{
    char dir[] = "/dev/shm/lockstep-test-XXXXXX";
    unsigned cases = 0;

    assert_non_null(mkdtemp(dir));
    assert_int_equal(chdir(dir), 0);
    for (unsigned n = 0; n < 4 * ENDING_COUNT; n++) {
        bool happened[2] = {true, true};
        for (int first = 0; happened[0]; first++) {
            happened[1] = true;
            for (int second = 0; happened[1]; second++, cases++) {
                run_case((enum ending)(n / 4), n & 1, n & 2, (int[]){first, second}, happened);
            }
        }
    }
    print_message("%u cases\n", cases);
    assert_true(cases > 1000);
    assert_int_equal(chdir("/") | rmdir(dir), 0);
}

static void discard(enum ls_logger_level level, const char *text)
{
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_every_pair_of_faults)};

    ls_logger_set_sink(discard);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
