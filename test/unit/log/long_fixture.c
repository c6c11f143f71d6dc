/* See long_fixture.h. */
#include "test/unit/log/long_fixture.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

char long_logged[4096];

static void remember(enum ls_logger_level level, const char *text)
{
    if (level == LS_LOGGER_WARN || level == LS_LOGGER_ERROR) {
        snprintf(long_logged, sizeof(long_logged), "%s", text);
    }
}

/* The start of the core's context: its version and the cut. */
static size_t context_of(void *ctx, void *buf, size_t size)
{
    const struct fixture *f = ctx;
    int64_t cut = f->tail.seqno > LONG_CUT_LAG ? f->tail.seqno - LONG_CUT_LAG : 0;

    assert_true(size > sizeof(cut));
    *(uint8_t *)buf = 2;
    memcpy((uint8_t *)buf + 1, &cut, sizeof(cut));
    return f->no_context ? 0 : 1 + sizeof(cut);
}

enum ls_rc long_try_open(struct fixture *f, struct ls_log_options how, struct ls_error *err)
{
    fixture_close(f);
    ls_logger_set_sink(remember);
    long_logged[0] = '\0';
    how.dir = f->dir;
    how.max_bytes = 2 * f->segment_bytes;
    how.segment_bytes = f->segment_bytes;
    how.context = context_of;
    how.context_max = 64;
    how.context_ctx = f;
    enum ls_rc rc = ls_log_open(&how, &f->log, &f->damaged, err);
    if (rc == LS_OK) {
        f->tail = ls_log_last(f->log);
        ls_log_set_limits(f->log, &(struct ls_log_limits){.bytes = UINT64_MAX});
    }
    return rc;
}

void long_open(struct fixture *f, struct ls_log_options how)
{
    struct ls_error err = {};

    if (long_try_open(f, how, &err) != LS_OK) {
        fail_msg("open: %s", err.text);
    }
}

struct ls_log_stats long_stats(struct fixture *f)
{
    struct ls_log_stats stats;

    ls_log_get_stats(f->log, &stats);
    return stats;
}

void long_fill(struct fixture *f, uint64_t segments, enum ls_verdict verdict)
{
    while (long_stats(f).segments < segments) {
        fixture_append(f, LONG_BATCH, LONG_PAYLOAD, 0);
        fixture_flush(f);
        for (uint64_t i = 0; i < LONG_BATCH; i++) {
            ls_log_set_verdict(f->log, f->tail.index - i, verdict);
        }
    }
}

void long_purge(struct fixture *f, uint64_t keep_from)
{
    while (ls_log_purge(f->log, keep_from)) {
    }
}

void long_check(struct fixture *f)
{
    struct ls_log_pos pos = ls_log_base(f->log);
    struct ls_entry e;

    while (pos.index < f->tail.index) {
        assert_true(ls_log_get(f->log, pos.index + 1, &e, NULL));
        assert_int_equal(e.index, pos.index + 1);
        assert_true(fixture_entry_is_good(&e));
        assert_true(ls_hash128_equal(e.chain, ls_entry_chain(pos.chain, &e)));
        pos = ls_entry_pos(&e);
    }
    assert_true(ls_hash128_equal(pos.chain, f->tail.chain));
}

const char *long_segment(uint64_t number)
{
    static char name[48];

    snprintf(name, sizeof(name), "lockstep-%08llu.sst", (unsigned long long)number);
    return name;
}

void long_flip(struct fixture *f, uint64_t number, size_t offset)
{
    char path[128];
    uint8_t byte;
    size_t got;
    int fd;

    fixture_path(f, long_segment(number), path);
    assert_int_equal(ls_file_open(path, LS_FILE_WRITE, &fd, NULL), LS_OK);
    assert_int_equal(ls_file_read_at(fd, &byte, 1, offset, &got, path, NULL), LS_OK);
    byte ^= 0xff;
    assert_int_equal(ls_file_write_at(fd, &byte, 1, offset, path, NULL), LS_OK);
    ls_file_close(fd);
}

uint64_t long_hash_files(struct fixture *f)
{
    struct ls_file_list list;
    uint64_t hash = 1;

    assert_int_equal(ls_file_list_dir(f->dir, "lockstep-", ".sst", &list, NULL), LS_OK);
    for (size_t i = 0; i < list.count; i++) {
        size_t size;
        uint8_t *data = fixture_read_file(f, list.names[i], &size);

        hash = ls_hash64_seeded(list.names[i], strlen(list.names[i]), hash);
        hash = ls_hash64_seeded(data, size, hash);
        free(data);
    }
    ls_file_list_free(&list);
    return hash;
}
