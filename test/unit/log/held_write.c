/* See held_write.h. */
#include "test/unit/log/held_write.h"

#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <string.h>

#define POLL_US 200
#define PATIENCE_US 20000000
#define AHEAD_US 3600000000
#define SLICE_BYTES ((size_t)1 << 20)

static const char *_Atomic held_dir;
static atomic_bool stalls, fails;
static atomic_int waiting, passes;
static thread_local bool in_entry; /* the last write was a whole slice */

static bool is_background(void)
{
    char name[16] = "";

    pthread_getname_np(pthread_self(), name, sizeof(name));
    return strcmp(name, "ls-log-write") == 0;
}

static void wait_for_turn(void)
{
    waiting++;
    while (held_dir != NULL && passes == 0) {
        ls_thread_sleep(POLL_US);
    }
    waiting--;
    passes = 0;
}

/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp): the linker's names */
int64_t __real_ls_clock_us(void);
int64_t __wrap_ls_clock_us(void);
enum ls_rc __real_ls_file_write_pieces_at(int fd, const struct ls_piece *pieces, size_t count,
                                          uint64_t offset, const char *what, struct ls_error *err);
enum ls_rc __wrap_ls_file_write_pieces_at(int fd, const struct ls_piece *pieces, size_t count,
                                          uint64_t offset, const char *what, struct ls_error *err);

/* Progress that lies in the future never grows old. */
int64_t __wrap_ls_clock_us(void)
{
    return __real_ls_clock_us() + (in_entry && !stalls ? AHEAD_US : 0);
}

enum ls_rc __wrap_ls_file_write_pieces_at(int fd, const struct ls_piece *pieces, size_t count,
                                          uint64_t offset, const char *what, struct ls_error *err)
{
    const char *dir = held_dir;

    if (in_entry && dir != NULL && strncmp(what, dir, strlen(dir)) == 0) {
        wait_for_turn();
        if (fails) {
            return ls_error_set(err, LS_E_IO, "the disk is broken");
        }
    }
    in_entry = count == 1 && pieces[0].len == SLICE_BYTES && is_background();
    return __real_ls_file_write_pieces_at(fd, pieces, count, offset, what, err);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

void held_write_hold(const char *dir, bool stalled)
{
    stalls = stalled;
    fails = false;
    held_dir = dir;
}

bool held_write_await(int count)
{
    for (int64_t us = 0; waiting < count && us < PATIENCE_US; us += POLL_US) {
        ls_thread_sleep(POLL_US);
    }
    return waiting >= count;
}

void held_write_pass_one(void)
{
    passes = 1;
    while (passes != 0) {
        ls_thread_sleep(POLL_US);
    }
}

void held_write_release(bool fail)
{
    fails = fail;
    held_dir = NULL;
}
