/* What all parts of the log ask of its state: its failure, its paths and its size. */
#include "gcomm/log/log_internal.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/clock.h"

#include <inttypes.h>
#include <stdio.h>

constexpr int64_t REPORT_AGAIN_US = 5'000'000;

enum ls_rc ls_log_check_failed(struct ls_log *log, struct ls_error *err)
{
    enum ls_rc rc;

    if (!atomic_load_explicit(&log->failed, memory_order_relaxed)) {
        return LS_OK;
    }
    ls_mutex_lock(&log->lock);
    rc = ls_error_set(err, log->failure.code, "%s", log->failure.text);
    ls_mutex_unlock(&log->lock);
    return rc;
}

enum ls_rc ls_log_fail(struct ls_log *log, const struct ls_error *why, struct ls_error *err)
{
    bool first;

    ls_mutex_lock(&log->lock);
    first = !log->failed;
    if (first) {
        log->failure = *why;
        (void)ls_error_wrap(
            &log->failure, why->code,
            "the write-set log accepts no more writes until the server is restarted");
        atomic_store(&log->failed, true);
    }
    ls_mutex_unlock(&log->lock);
    if (first) {
        ls_error_log("write-set log: %s. The log accepts no more writes. Check the disk and "
                     "restart the server",
                     why->text);
    }
    return ls_log_check_failed(log, err);
}

bool ls_log_may_report_corrupt(struct ls_log *log)
{
    int64_t logged_us = atomic_load(&log->corrupt_logged_us);
    int64_t now_us = ls_clock_us();

    return (logged_us == 0 || now_us - logged_us >= REPORT_AGAIN_US) &&
           atomic_compare_exchange_strong(&log->corrupt_logged_us, &logged_us, now_us);
}

char *ls_log_path(const struct ls_log *log, const char *name)
{
    char *path;

    return asprintf(&path, "%s/%s", log->dir, name) < 0 ? NULL : path;
}

char *ls_log_segment_path(const struct ls_log *log, uint64_t number)
{
    char *path;

    return asprintf(&path, "%s/" LS_LOG_PREFIX "%08" PRIu64 "%s", log->dir, number, log->suffix) < 0
               ? NULL
               : path;
}

uint64_t ls_log_table_bytes(const struct ls_log *log)
{
    uint64_t sum = 0;

    for (size_t i = 0; i < log->segment_count; i++) {
        sum += log->segments[i]->allocated;
    }
    return sum;
}
