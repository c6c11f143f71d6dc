/* Blocks that live in files, in clear and encrypted: their bytes, memory, files and full disks. */
#include "test/unit/namespace.h"
#include "wsrep/os/file.h"
#include "wsrep/os/paged.h"
#include "wsrep/os/spill.h"
#include "wsrep/os/thread.h"
#include "wsrep/writeset/keyset.h"
#include "wsrep/writeset/writeset.h"

#include <fcntl.h>
#include <sched.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#define MIB ((size_t)1 << 20)
#define SIZE (24 * MIB) /* three times what an encrypted block keeps in memory */
#define SECRET UINT64_C(0x7465726365732121)

static char dir[] = "/var/tmp/lockstep-spill.XXXXXX";
static bool is_mounted; /* dir is a disk of 256 MiB */
static bool modes[] = {false, true};

static bool use_place(void **state)
{
    const bool encrypted = *(const bool *)*state;

    ls_spill_set_place(dir, encrypted);
    return encrypted;
}

static void fill(uint64_t *words, size_t from, size_t to)
{
    for (size_t i = from / 8; i < to / 8; i++) {
        words[i] = i % 2 == 0 ? SECRET : i;
    }
}

static bool is_filled(const uint64_t *words, size_t size)
{
    for (size_t i = 0; i < size / 8; i++) {
        if (words[i] != (i % 2 == 0 ? SECRET : i)) {
            return false;
        }
    }
    return true;
}

/* The descriptor of a file without a name in dir, or -1. */
static int spill_fd(void)
{
    for (int fd = 3; fd < 64; fd++) {
        char link[32], target[256] = "";

        snprintf(link, sizeof(link), "/proc/self/fd/%d", fd);
        if (readlink(link, target, sizeof(target) - 1) > 0 && strstr(target, dir) == target &&
            strstr(target, "(deleted)") != NULL) {
            return fd;
        }
    }
    return -1;
}

static bool file_has_secret(int fd)
{
    static uint64_t words[MIB / 8];
    const uint64_t secret = SECRET;
    ssize_t got;

    for (off_t at = 0; (got = pread(fd, words, sizeof(words), at)) > 0; at += got) {
        if (memmem(words, (size_t)got, &secret, sizeof(secret)) != NULL) {
            return true;
        }
    }
    return false;
}

static void a_block_keeps_its_bytes_from_heap_to_file_and_back(void **state)
{
    const bool encrypted = use_place(state);
    void *block = NULL;

    for (size_t size = MIB; size <= SIZE; size += MIB) {
        assert_int_equal(ls_spill_reserve(&block, size, LS_SPILL_TRANSIENT), LS_OK);
        assert_int_equal(ls_spill_is_in_file(block), size > LS_SPILL_BYTES);
        fill(block, size - MIB, size);
    }
    assert_true(is_filled(block, SIZE));
    assert_true(spill_fd() >= 0);
    assert_int_equal(file_has_secret(spill_fd()), !encrypted);

    ((uint64_t *)block)[1] = 7; /* in a chunk that was evicted */
    assert_false(is_filled(block, SIZE));
    ((uint64_t *)block)[1] = 1;
    assert_true(is_filled(block, SIZE));

    block = ls_spill_resize(block, MIB, LS_SPILL_TRANSIENT);
    assert_true(is_filled(block, MIB));
    assert_int_equal(spill_fd(), -1);
    ls_spill_free(block);
}

static void system_calls_read_and_write_a_block(void **state)
{
    char path[sizeof(dir) + 8];
    size_t got;
    int fd;

    use_place(state);
    void *from = ls_spill_alloc(SIZE), *to = ls_spill_alloc(SIZE);
    fill(from, 0, SIZE);
    snprintf(path, sizeof(path), "%s/copy", dir);
    assert_int_equal(ls_file_open(path, LS_FILE_WRITE | LS_FILE_CREATE, &fd, NULL), LS_OK);
    assert_int_equal(ls_file_write_at(fd, from, SIZE, 0, path, NULL), LS_OK);
    for (int pass = 0; pass < 2; pass++) { /* the second one finds stored and read-only chunks */
        assert_int_equal(ls_file_read_at(fd, to, SIZE, 0, &got, path, NULL), LS_OK);
        assert_int_equal(got, SIZE);
        assert_true(is_filled(to, SIZE));
    }
    assert_int_not_equal(ls_file_write_at(fd, (void *)8, 8, 0, path, NULL), LS_OK);
    close(fd);
    unlink(path);
    ls_spill_free(from);
    ls_spill_free(to);
}

struct part {
    uint64_t *block;
    size_t from, to;
    bool is_whole;
};

static void *write_part(void *arg)
{
    struct part *p = arg;

    fill(p->block, p->from, p->to);
    return NULL;
}

static void *read_all(void *arg)
{
    struct part *p = arg;

    p->is_whole = is_filled(p->block, SIZE);
    return NULL;
}

static void threads_share_a_block(void **state)
{
    enum { THREADS = 5 };
    void *(*const jobs[])(void *) = {write_part, read_all};
    struct part parts[THREADS];
    ls_thread threads[THREADS];

    use_place(state);
    uint64_t *block = ls_spill_alloc(SIZE);
    for (size_t i = 0; i < THREADS; i++) {
        parts[i] = (struct part){block, SIZE * i / THREADS, SIZE * (i + 1) / THREADS, false};
    }
    for (size_t job = 0; job < 2; job++) {
        for (size_t i = 0; i < THREADS; i++) {
            assert_true(ls_thread_start(&threads[i], "test", jobs[job], &parts[i]));
        }
        for (size_t i = 0; i < THREADS; i++) {
            ls_thread_join(threads[i]);
        }
    }
    for (size_t i = 0; i < THREADS; i++) {
        assert_true(parts[i].is_whole);
    }
    ls_spill_free(block);
}

static void a_short_disk_refuses_or_falls_back_to_the_heap(void **state)
{
    void *block = NULL, *other = NULL;

    if (!is_mounted) {
        skip();
    }
    use_place(state);
    assert_int_equal(ls_spill_reserve(&block, 70 * MIB, LS_SPILL_FOR_LOG), LS_E_NOSPC);
    assert_int_equal(ls_spill_reserve(&block, 60 * MIB, LS_SPILL_FOR_LOG), LS_OK);
    fill(block, 0, MIB);
    /* The log's share of the first block is not given away. */
    assert_int_equal(ls_spill_reserve(&other, 40 * MIB, LS_SPILL_TRANSIENT), LS_E_NOSPC);
    assert_int_equal(ls_spill_reserve(&other, SIZE, LS_SPILL_TRANSIENT), LS_OK);
    assert_false(ls_spill_is_in_file(other));
    ls_spill_free(other);

    assert_int_equal(ls_spill_reserve(&block, 70 * MIB, LS_SPILL_FOR_LOG), LS_E_NOSPC);
    block = ls_spill_resize(block, 70 * MIB, LS_SPILL_FOR_LOG);
    assert_false(ls_spill_is_in_file(block));
    assert_true(is_filled(block, MIB));
    ls_spill_free(block);

    block = ls_spill_alloc(120 * MIB);
    assert_true(ls_spill_is_in_file(block));
    ls_spill_free(block);
}

/* As on a file system that copies on write: the allocation was worth nothing. */
static void a_disk_that_fills_under_a_block_loses_no_byte(void **state)
{
    char path[sizeof(dir) + 8];

    if (!is_mounted) {
        skip();
    }
    use_place(state);
    void *block = ls_spill_alloc(SIZE);
    fill(block, 0, MIB + MIB / 2);
    assert_int_equal(
        fallocate(spill_fd(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, MIB + MIB / 2, SIZE), 0);
    snprintf(path, sizeof(path), "%s/filler", dir);
    const int fd = open(path, O_WRONLY | O_CREAT | O_APPEND, 0600);
    for (off_t step = 64 * MIB, size = 0; step >= 4096; step /= 2) {
        while (fallocate(fd, 0, size, step) == 0) {
            size += step;
        }
    }
    fill(block, MIB + MIB / 2, SIZE);
    assert_true(is_filled(block, SIZE));
    close(fd);
    unlink(path);
    ls_spill_free(block);
}

static uint64_t *childs_block;

/* The signal with which a child ends that has an encrypted block, and then does this. Its handler
 * is installed as the server's is. */
static int signal_after(void (*misstep)(volatile uint8_t *block), void (*handler)(int))
{
    const struct sigaction action = {.sa_handler = handler,
                                     .sa_flags = (int)(SA_RESETHAND | SA_NODEFER)};
    int status;
    const pid_t child = fork();

    if (child == 0) {
        sigaction(SIGSEGV, &action, NULL);
        ls_spill_set_place(dir, true);
        childs_block = ls_spill_alloc(SIZE);
        fill(childs_block, 0, SIZE);
        misstep((uint8_t *)childs_block);
        _exit(0);
    }
    assert_int_equal(waitpid(child, &status, 0), child);
    return WIFSIGNALED(status) ? WTERMSIG(status) : 0;
}

static void read_damaged(volatile uint8_t *block)
{
    if (pwrite(spill_fd(), "damaged!", 8, 100) == 8) {
        (void)block[0];
    }
}

static void write_constant(volatile uint8_t *block)
{
    static const char constant[] = "constant";

    *(volatile char *)(uintptr_t)constant = (char)block[0];
}

static void damage_and_foreign_faults_end_the_process(void **state)
{
    assert_int_equal(signal_after(read_damaged, SIG_DFL), SIGABRT);
    assert_int_equal(signal_after(write_constant, SIG_DFL), SIGSEGV);
}

static void send_fault(volatile uint8_t *block)
{
    (void)raise(SIGSEGV);
}

/* SIGKILL says that it has reached its end. */
static void report_beside_reader(int signal)
{
    struct part part = {.block = childs_block};
    ls_thread reader;

    if (ls_thread_start(&reader, "test", read_all, &part)) {
        ls_thread_join(reader);
    }
    (void)raise(part.is_whole ? SIGKILL : SIGABRT);
}

static void report_and_return(int signal)
{
}

static void report_and_crash(int signal)
{
    write_constant((uint8_t *)childs_block);
}

static void a_crash_is_reported_once_while_other_threads_use_a_block(void **state)
{
    assert_int_equal(signal_after(write_constant, report_beside_reader), SIGKILL);
    assert_int_equal(signal_after(send_fault, report_beside_reader), SIGKILL);
    assert_int_equal(signal_after(write_constant, report_and_return), SIGSEGV);
    assert_int_equal(signal_after(write_constant, report_and_crash), SIGSEGV);
}

static void add_row(struct ls_ws_builder *b, const char *table, uint32_t row)
{
    const struct ls_piece parts[] = {{"db", 2}, {table, strlen(table)}, {&row, sizeof(row)}};

    assert_int_equal(ls_ws_add_key(b, parts, 3, LS_KEY_EXCLUSIVE), LS_OK);
}

static void a_write_set_keeps_every_key_and_finds_every_table(void **state)
{
    const uint32_t rows = 6 * LS_KEYSET_INDEXED;
    struct ls_piece pieces[LS_WS_PIECES];
    struct ls_ws_key key;

    use_place(state);
    struct ls_ws_builder *b = ls_ws_builder_create();
    for (uint32_t row = 0; row < rows; row++) {
        add_row(b, row < rows / 2 ? "early" : "late", row);
        add_row(b, row < rows / 2 ? "early" : "late", row);
    }
    add_row(b, "early", 0);
    assert_int_equal(ls_ws_key_count(b), rows + 4);

    const struct ls_hash128 db = ls_key_hash_next(ls_key_hash_root(), "db", 2);
    const struct ls_hash128 late = ls_key_hash_next(db, "late", 4);
    assert_int_equal(ls_ws_find_key(b, &late, &key), rows / 2 + 3);

    ls_ws_encode(b, &(struct ls_ws_header){}, pieces);
    assert_true(ls_spill_is_in_file(pieces[1].data));
    const struct ls_ws_view view = {.keys = pieces[1].data, .key_count = rows + 4};
    for (uint32_t row = rows / 2; row < rows; row++) {
        ls_ws_view_key(&view, row + 4, &key);
        assert_true(ls_hash128_equal(key.hash, ls_key_hash_next(late, &row, sizeof(row))));
    }
    ls_ws_builder_reset(b);
    assert_int_equal(spill_fd(), -1);
    ls_ws_builder_destroy(b);
}

#define IN_BOTH_MODES(test)                                                                        \
    {#test " in clear", test, NULL, NULL, &modes[0]},                                              \
    {                                                                                              \
        #test " encrypted", test, NULL, NULL, &modes[1]                                            \
    }

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_BOTH_MODES(a_block_keeps_its_bytes_from_heap_to_file_and_back),
        IN_BOTH_MODES(system_calls_read_and_write_a_block),
        IN_BOTH_MODES(threads_share_a_block),
        IN_BOTH_MODES(a_short_disk_refuses_or_falls_back_to_the_heap),
        IN_BOTH_MODES(a_disk_that_fills_under_a_block_loses_no_byte),
        IN_BOTH_MODES(a_write_set_keeps_every_key_and_finds_every_table),
        cmocka_unit_test(damage_and_foreign_faults_end_the_process),
        cmocka_unit_test(a_crash_is_reported_once_while_other_threads_use_a_block),
    };

    if (mkdtemp(dir) == NULL) {
        return 1;
    }
    is_mounted = namespace_enter(CLONE_NEWNS) && mount("spill", dir, "tmpfs", 0, "size=256m") == 0;
    const int failed = cmocka_run_group_tests(tests, NULL, NULL);
    if (is_mounted) {
        umount2(dir, MNT_DETACH);
    }
    return rmdir(dir) != 0 || failed != 0;
}
