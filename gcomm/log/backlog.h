/* The entries that wait while a thread of the log writes a large one. Internal to the log.
 *
 * The first entry of the backlog is the one being written. The later ones stay in memory until it
 * is complete, because a start takes a valid entry behind a hole for corruption. The writer thread
 * can read all of them; other threads see each once it is published. */
#ifndef LS_LOG_BACKLOG_H
#define LS_LOG_BACKLOG_H

#include "gcomm/log/large.h"

/* Copied bytes, and LS_LOG_LARGE_BYTES for each lent payload. Beyond it the writer waits. */
constexpr uint64_t LS_BACKLOG_MAX_BYTES = 64 << 20;

struct ls_backlog_item {
    struct ls_entry entry;   /* payload: lent, or a copy that this item owns */
    struct ls_log_loan loan; /* release is NULL for a copy */
    void *context;           /* not NULL: the segment ends behind this entry */
    size_t context_size;
};

struct ls_backlog {
    /* the writer's own */
    struct ls_backlog_item *items;
    size_t count;
    size_t capacity;
    uint64_t bytes;        /* counted against LS_BACKLOG_MAX_BYTES */
    uint64_t segment_used; /* of the segment that the last item will be in */
    struct ls_large_thread thread;

    _Atomic uint64_t unallocated; /* payloads behind the first, which take no disk space yet */
};

/* The position of the newest entry, in the backlog or before it. */
struct ls_log_pos ls_backlog_tail(const struct ls_log *log);
bool ls_backlog_has_capacity(const struct ls_log *log, uint64_t bytes);
/* Both take an entry that was checked. The first needs a backlog that is not empty. */
enum ls_rc ls_backlog_add_copy(struct ls_log *log, const struct ls_entry *e,
                               const struct ls_piece *pieces, size_t count, struct ls_error *err);
enum ls_rc ls_backlog_add_lent(struct ls_log *log, const struct ls_entry *e,
                               const struct ls_log_loan *loan, struct ls_error *err);
/* Writes such an entry now. The backlog has no earlier one that is still to be written. */
enum ls_rc ls_backlog_bypass(struct ls_log *log, const struct ls_entry *e,
                             const struct ls_piece *pieces, size_t count, struct ls_error *err);
/* The flush of a log with a backlog: publishes what is written, and starts the next large write. */
enum ls_rc ls_backlog_flush(struct ls_log *log, struct ls_error *err);
bool ls_backlog_get(const struct ls_log *log, uint64_t index, struct ls_entry *out);
/* Another loan of a lent payload, which may outlive its item. False: the backlog has no such entry,
 * or there is no memory. */
bool ls_backlog_share(struct ls_log *log, uint64_t index, struct ls_log_loan *out);
/* One more loan of the payload that ls_backlog_share() has given. */
struct ls_log_loan ls_backlog_share_again(const struct ls_log_loan *loan);
/* Stops the thread, and drops what a failure has left. */
void ls_backlog_free(struct ls_log *log);

#endif
