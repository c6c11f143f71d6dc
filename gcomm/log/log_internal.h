/* The log's state. Private to this folder.
 *
 * One lock guards the table of segments, what each has published (count, offsets, used, maps),
 * `last` and the failure. Only the writer changes the table and what is published, so it reads them
 * without the lock and takes it for every change. There is no I/O under the lock: a reader takes a
 * reference to the segment, releases the lock, and then reads the entry. */
#ifndef LS_LOG_INTERNAL_H
#define LS_LOG_INTERNAL_H

#include "gcomm/log/archive.h"
#include "gcomm/log/backlog.h"
#include "gcomm/log/keys.h"
#include "gcomm/log/log.h"
#include "gcomm/log/names.h"
#include "gcomm/log/offsets.h"
#include "gcomm/log/prefetch.h"
#include "gcomm/log/segment.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>

#define LS_LOG_PAGE 4096u /* a partial write makes the kernel read this much first */
constexpr size_t LS_LOG_BUFFER_BYTES = 1 << 20; /* written out when this much is buffered */

struct ls_log_plain;

struct ls_log {
    char *dir;
    const char *suffix; /* of the segments' names: the old one only where the log is just read */
    int dir_fd;         /* open all the time: a sync must not fail for want of a descriptor */
    uint64_t max_bytes;
    uint64_t segment_bytes;
    bool segment_bytes_given;
    size_t (*context)(void *ctx, void *buf, size_t size);
    size_t context_max;
    void *context_ctx;

    ls_mutex lock;
    struct ls_segment **segments; /* oldest first, the last one is written to; never empty */
    size_t segment_count;
    size_t segment_capacity;
    struct ls_archive archive; /* the closed segments before those */
    struct ls_log_keys keys;
    _Atomic uint32_t write_key; /* ID of the key for new segments; 0: they are in clear */
    atomic_bool rotating;       /* some segment may have another key than the newest */
    uint64_t key;               /* the log key, see log.c */
    struct ls_log_pos last;     /* newest published */
    /* Rises with each truncation, reset and start. Every entry stores it, and one with a lower
     * generation than its predecessor is invalid, so truncated bytes never become entries again. A
     * sync that overlaps a change of it does not raise `durable`. */
    uint32_t generation;
    _Atomic uint64_t durable;
    uint64_t dir_writes; /* names changed, see segment.writes */
    uint64_t dir_synced;
    atomic_bool failed; /* set once, with failure, under the lock */
    struct ls_error failure;
    _Atomic int64_t corrupt_logged_us; /* last report of a corrupt entry; 0: none */

    /* the writer's own */
    struct ls_log_pos tail; /* newest appended, without the backlog */
    uint8_t *buf;           /* entries appended and not yet written; belongs at active->used */
    size_t buf_used;
    size_t pending;  /* entries in it */
    bool end_marked; /* nothing was written behind the last end mark */
    struct ls_backlog backlog;
    struct ls_prefetch prefetch;
    uint64_t evict_from; /* no segment with a lower number is to be evicted; UINT64_MAX: none is */
    struct ls_log_limits limits;
    struct ls_log_plain *plain; /* decrypted payloads that ls_log_get() gave out without a pin */
    uint8_t nonce[LS_CIPHER_NONCE_BYTES]; /* the last one used */
    int64_t rotate_us;                    /* no step of a rotation before this time */
    size_t watched;                       /* archived segments that ls_log_watch() has checked */
    bool have_spare;
    _Atomic uint64_t spare_bytes; /* also shown in the statistics */
};

static inline struct ls_segment *ls_log_active(const struct ls_log *log)
{
    return log->segments[log->segment_count - 1];
}

/* state.c. The first failure counts and stays (rule 19). Returns its code, and its text in err. */
enum ls_rc ls_log_fail(struct ls_log *log, const struct ls_error *why, struct ls_error *err);
enum ls_rc ls_log_check_failed(struct ls_log *log, struct ls_error *err);

/* "dir/name" into a buffer on the heap, NULL when memory is short. */
char *ls_log_path(const struct ls_log *log, const char *name);
char *ls_log_segment_path(const struct ls_log *log, uint64_t number);
uint64_t ls_log_table_bytes(const struct ls_log *log);
/* Limits the messages about a corrupt entry, which is asked for again and again. */
bool ls_log_may_report_corrupt(struct ls_log *log);

/* space.c: making and removing of files */
uint64_t ls_log_new_key(void); /* never 0 */
enum ls_rc ls_log_segment_create(struct ls_log *log, struct ls_segment_header *h,
                                 const void *context, struct ls_segment **out,
                                 struct ls_error *err);
/* A private copy of s's first `used` bytes takes its name; pins keep the old file. */
enum ls_rc ls_log_segment_copy(struct ls_log *log, struct ls_segment *s, uint64_t used,
                               size_t count, struct ls_segment **out, struct ls_error *err);
enum ls_rc ls_log_table_push(struct ls_log *log, struct ls_segment *s, struct ls_error *err);
enum ls_rc ls_log_spare_prepare(struct ls_log *log, struct ls_error *err);
void ls_log_spare_drop(struct ls_log *log);
uint64_t ls_log_default_segment_bytes(uint64_t max_bytes);
/* Writes the end mark behind the last entry, with this durable mark in it. */
enum ls_rc ls_log_mark_end(struct ls_log *log, uint64_t durable, struct ls_error *err);

/* read.c: frees log->plain. */
void ls_log_forget_plain(struct ls_log *log);

#endif
