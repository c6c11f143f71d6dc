/* Writes one large entry in slices, on the writer's thread or on ls-log-write. Internal to the log.
 *
 * The head is written last: it has the tag of an encrypted payload, and until then a start finds
 * nothing here. Meanwhile the writer must leave the active segment and its buffer alone. */
#ifndef LS_LOG_LARGE_H
#define LS_LOG_LARGE_H

#include "gcomm/log/log.h"
#include "gcomm/log/segment.h"
#include "wsrep/os/thread.h"

/* A write that has not finished a slice for so long is stalled. The writer then waits for it, as
 * for a write of its own, so that the node is reported and a leader is replaced (rule 19). */
constexpr int64_t LS_LARGE_STALL_US = 500'000;

struct ls_large_write {
    struct ls_entry entry;
    struct ls_entry_head head;
    struct ls_segment *segment;
    uint8_t *buf; /* the writer's, for the cipher */
    enum ls_rc rc;
    struct ls_error error;
};

struct ls_large_thread {
    void (*written)(void *ctx); /* see struct ls_log_options */
    void *written_ctx;
    ls_thread thread;
    bool started;

    ls_mutex mutex;
    ls_cond changed;
    bool writing; /* `write` is the thread's */
    bool stop;
    int64_t progress_us; /* when the last slice was finished */
    struct ls_large_write write;
};

/* Writes and publishes the entry before it returns. */
enum ls_rc ls_large_append(struct ls_log *log, const struct ls_entry *e,
                           const struct ls_piece *pieces, size_t count, struct ls_error *err);

void ls_large_init(struct ls_large_thread *t, const struct ls_log_options *opt);
/* Hands e->payload to the thread. Writes it here if no thread can be started. */
enum ls_rc ls_large_start(struct ls_log *log, struct ls_large_thread *t, const struct ls_entry *e,
                          struct ls_error *err);
/* Waits only while the write is stalled. */
bool ls_large_is_written(struct ls_large_thread *t);
void ls_large_wait(struct ls_large_thread *t);
/* Waits for the write, and publishes its entry. */
enum ls_rc ls_large_finish(struct ls_log *log, struct ls_large_thread *t, struct ls_error *err);
void ls_large_stop(struct ls_large_thread *t);

#endif
