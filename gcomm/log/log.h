/* The write-set log: one copy of every ordered write-set, for durability, state transfer and
 * replay.
 *
 * Segmented, checksummed, plain top-level files `lockstep-*.sst` in the data directory (names.h).
 * The format is specified at the top of
 * log.c. Written with pwritev into preallocated segments (a full disk is an error, not a SIGBUS),
 * read through shared read-only mappings.
 *
 * The *recent* segments are open, and any thread reads them. Those that this node no longer needs
 * go to the *archive* (archive.h), within the limits, and only the writer reads those.
 *
 * Threads: one writer (the engine's loop) calls everything marked [W]. Functions marked [R] may be
 * called from any thread at any time. An entry got with a pin stays readable, whatever is purged or
 * truncated, until ls_log_unpin(). */
#ifndef LS_LOG_LOG_H
#define LS_LOG_LOG_H

#include "gcomm/core/entry.h"
#include "gcomm/core/need.h"
#include "wsrep/base/error.h"
#include "wsrep/base/hash.h"

#include <stddef.h>
#include <stdint.h>

/* A lent payload above this size is written by a thread of the log. */
constexpr uint32_t LS_LOG_LARGE_BYTES = 1 << 20;
/* ls_log_secure() copies a payload up to this size. */
constexpr uint32_t LS_LOG_COPY_BYTES = 64 << 10;

struct ls_log;
struct ls_log_pin;

struct ls_log_options {
    const char *dir;        /* data directory; copied */
    uint64_t max_bytes;     /* of recent segments that are kept although they are not needed */
    uint64_t segment_bytes; /* 0: max_bytes / 8 between 1 MiB and 32 MiB; a larger entry gets a
                              segment of its own size */
    /* Gives the bytes that the head of a new segment stores (ls_core_context_encode), [W]. 0: not
     * now, the segment goes on and the next flush asks again. NULL: nothing is stored. */
    size_t (*context)(void *ctx, void *buf, size_t size);
    size_t context_max;
    void *context_ctx;
    /* A large entry is written, and the next flush publishes it; or ls_log_collect() has a read.
     * Called with context_ctx on a thread of the log; it must not block or call the log. May be
     * NULL. */
    void (*written)(void *ctx);
    /* The machine has rebooted since the log was last open. Unsynced bytes may then be missing in
     * the middle, which is not corruption. */
    bool rebooted;
    bool reread; /* a sync may have failed: what is above `durable` is read from the disk */
    uint64_t durable;
    void (*reading)(void *ctx); /* at the start, for each segment: it may take minutes; or NULL */
    void *reading_ctx;
    bool recent_only; /* check only the segments that a database at `position` needs; the older */
    int64_t position; /* ones are the archive. Negative: not known */
    bool read_only;   /* change no file, and refuse every write. LS_E_NOTFOUND: there is no log */
    const char *key_file; /* keys.h; NULL or "": none. A missing or wrong key is LS_E_INVAL */
    bool decrypt_only;    /* new segments are in clear although there are keys */
};

/* What the log keeps of what is not needed. All zero: max_bytes. Times are Unix times. */
struct ls_log_limits {
    uint64_t bytes;     /* of the whole log; less than max_bytes counts as that, */
    bool tight;         /* unless the disk has no space for more */
    uint32_t expired_s; /* segments that had ended by then go, down to max_bytes, */
    bool strict;        /* or even below it */
    uint32_t end_s;     /* the active segment ends if it had begun by then, so that it can expire */
};

/* Opens or creates. A torn tail is cut (logged, with what was lost); damage before the tail is
 * named (file, offset, index) and everything from it on is cut as well, with *damaged set: the
 * caller decides whether its identity may still vote (rule 16, identity). Never leaves a half-used
 * state. */
enum ls_rc ls_log_open(const struct ls_log_options *opt, struct ls_log **out, bool *damaged,
                       struct ls_error *err);
void ls_log_close(struct ls_log *log);

/* Moves the log and the identity file to another directory of the same file system, if that has no
 * identity file. Best effort: a file that cannot be moved stays where it is. */
void ls_log_move_all(const char *from, const char *to);
/* Removes all segment files of a directory (not the identity file). */
enum ls_rc ls_log_remove_all(const char *dir, struct ls_error *err);

/* [R] Returns the position before the oldest entry held. */
struct ls_log_pos ls_log_base(struct ls_log *log);
/* [R] Returns the position of the newest flushed entry, or the base if the log is empty. */
struct ls_log_pos ls_log_last(struct ls_log *log);
/* [R] Returns the position before the oldest recent entry. */
struct ls_log_pos ls_log_recent_base(struct ls_log *log);

/* Returns the context stored at the head of the oldest recent segment; valid until the next [W]
 * call. */
const void *ls_log_context(struct ls_log *log, size_t *size);
/* Returns the context of the newest segment likewise. Its entries begin behind *base. */
const void *ls_log_newest_context(struct ls_log *log, uint64_t *base, size_t *size);

/* [W] Buffers one entry; index must follow the last. The payload (in pieces, together entry->size
 * bytes, at most 16) is copied; entry->payload is ignored. entry->verdict is kept. Refuses, without
 * other consequence, entries whose index, seqno, chain or payload hash do not fit. Readable by [R]
 * calls after ls_log_flush() at the latest; by ls_log_get() without pin at once. */
enum ls_rc ls_log_append(struct ls_log *log, const struct ls_entry *entry,
                         const struct ls_piece *pieces, size_t count, struct ls_error *err);
/* A payload that stays in place until release() is called on the writer's thread. */
struct ls_log_loan {
    const void *payload;
    void (*release)(void *ctx, const void *payload);
    void *ctx;
};
/* [W] Appends like ls_log_append(), with a lent payload whose hash the caller has checked. The loan
 * is released in any case. Above LS_LOG_LARGE_BYTES it is written in the background: until then no
 * flush publishes this entry or a later one, which ls_log_last() shows. */
enum ls_rc ls_log_append_lent(struct ls_log *log, const struct ls_entry *entry,
                              const struct ls_log_loan *loan, struct ls_error *err);
/* [R] Returns the disk space that the waiting entries have yet to take. */
uint64_t ls_log_unallocated_bytes(struct ls_log *log);
/* [W] Returns how many more bytes the log can take if its disk has none free. */
uint64_t ls_log_allocated_room(const struct ls_log *log);
/* [W] Waits until those entries are published. It may be called between the appends of a step. */
enum ls_rc ls_log_drain(struct ls_log *log, struct ls_error *err);
/* [W] Writes what is buffered, one system call where possible. Here, and only here, a new segment
 * is begun and `context` asked: call it when the core's state is exactly that of the last append,
 * that is after all appends of a step were performed.
 *
 * After a failed write or sync (LS_E_IO, LS_E_NOSPC) every further append, flush, sync, truncate
 * and reset fails with the same error (rule 19, sync before acknowledging); reading goes on. */
enum ls_rc ls_log_flush(struct ls_log *log, struct ls_error *err);
/* Syncs everything that was flushed before the call, by fdatasync. Any thread. */
enum ls_rc ls_log_sync(struct ls_log *log, struct ls_error *err);
/* [R] Returns the highest index known to be synced, by this process or according to the log's own
 * marks. Falls with a truncation. What LS_EV_LOG_HELD says after a sync. */
uint64_t ls_log_durable(struct ls_log *log);
/* [W] Drops entries from index on (buffered ones, too). Pinned ones stay readable. */
enum ls_rc ls_log_truncate(struct ls_log *log, uint64_t index, struct ls_error *err);
/* [W] Drops everything; the log starts behind pos, with this context. */
enum ls_rc ls_log_reset(struct ls_log *log, const struct ls_log_pos *base, const void *context,
                        size_t context_size, struct ls_error *err);
/* [W] Moves whole old segments to the archive while more than max_bytes are recent, and removes
 * what is beyond the limits. Never touches an entry >= keep_from or a pinned one. Some at a time,
 * since each takes a while: true when there is more to do. */
bool ls_log_purge(struct ls_log *log, uint64_t keep_from);
/* [W] Purges like ls_log_purge(), but leaves the recent segments alone. */
bool ls_log_purge_archive(struct ls_log *log, uint64_t keep_from);
void ls_log_set_limits(struct ls_log *log, const struct ls_log_limits *limits); /* [W] */
/* [W] Frees what reading left in memory, ends the active segment if its time or its key is
 * outdated, and advances a rotation. Call it often, where ls_log_flush() may be called. It fails as
 * a flush does. */
enum ls_rc ls_log_tend(struct ls_log *log, struct ls_error *err);

/* [W] Checks that the files are still there and whole, and restores what it can (watch.c). Call it
 * about once a second, after a flush. LS_E_BUSY: call again soon. LS_E_CORRUPT: entries are
 * lost. */
enum ls_rc ls_log_watch(struct ls_log *log, struct ls_error *err);

/* [W] Whether some segment of a write burst is still in the page cache (cache.c). */
bool ls_log_has_burst(struct ls_log *log);
/* [W] Pins the oldest of them, unless it has a pin or an entry >= keep_from: then NULL. */
struct ls_log_pin *ls_log_take_burst(struct ls_log *log, uint64_t keep_from);
/* [R] Drops that segment from the page cache, and unpins it. Waits for the disk. */
void ls_log_evict(struct ls_log_pin *pin);

/* [R] Reads the key file again; ls_log_tend() then moves the log to its newest key. LS_E_INVAL,
 * and nothing changes, if the file is invalid or lacks a key that is still in use. */
enum ls_rc ls_log_set_keys(struct ls_log *log, const char *key_file, bool decrypt_only,
                           struct ls_error *err);
#define LS_LOG_KEYS_TEXT_SIZE 384
/* [R] Writes the IDs of the keys in use, as in "none,1,2"; "none" stands for segments in clear. */
void ls_log_describe_keys(struct ls_log *log, char *out, size_t size);

/* [W] Reserves the file of the next segment, unless there is one, once the present segment is a
 * quarter full, or `now`: the rest takes what arrives until the caller has reacted. LS_E_NOSPC: the
 * log cannot go on behind the present segment; nothing has failed yet. */
enum ls_rc ls_log_reserve_next(struct ls_log *log, bool now, struct ls_error *err);
/* [W] Changes max_bytes, as for a new gcache.size, and with it the default size of a segment. */
void ls_log_set_max_bytes(struct ls_log *log, uint64_t max_bytes);

/* [R] Gets an entry by its index. Without pin (pin NULL) the payload pointer is valid only on the
 * writer thread, until the next [W] call. With pin, *pin must be given back, and only recent
 * entries are found. False when not held, or when it is corrupt, which is logged. Corruption in the
 * archive moves the log's base past it. */
bool ls_log_get(struct ls_log *log, uint64_t index, struct ls_entry *out, struct ls_log_pin **pin);
void ls_log_unpin(struct ls_log_pin *pin);
/* [W] Gets an entry like ls_log_get() without a pin, for a caller that needs no write-set's
 * payload: that may be NULL. */
bool ls_log_peek(struct ls_log *log, uint64_t index, struct ls_entry *out);
/* [R] Checks the payload of a pinned entry, and guards it against later changes of the file, which
 * a mapping would show: a small one is copied, and ls_log_regain() checks a large one again.
 * Replaces *pin and e->payload. False, and logged, if it is corrupt. */
bool ls_log_secure(struct ls_log *log, struct ls_log_pin **pin, struct ls_entry *e);
/* Lets a pin that waits in a queue free its payload, because a decrypted or copied one takes
 * memory, unlike a mapped one. The payload is then invalid until ls_log_regain(). */
void ls_log_shed(struct ls_log_pin *pin);
/* Returns the address of a pin's payload after ls_log_shed(). Returns NULL if it is corrupt by now,
 * or there is no memory for it. */
const void *ls_log_regain(struct ls_log_pin *pin, const void *payload);
/* Whether the payload that ls_log_regain() gave is still what was written. */
bool ls_log_is_intact(const struct ls_log_pin *pin);
/* [R] ls_log_get() in two steps, for a caller with a lock that must not be held during disk I/O.
 * hold() finds the entry without reading it, and load() reads it. After a load() that failed there
 * is no pin to give back. */
struct ls_log_held {
    struct ls_log_pin *pin;
    const uint8_t *bytes; /* the entry's own once load() has succeeded; before, */
    const uint8_t *end;
    uint32_t skip; /* so many entries precede it there (offsets.h) */
    uint64_t index;
};
bool ls_log_hold(struct ls_log *log, uint64_t index, struct ls_log_held *out);
bool ls_log_load(struct ls_log *log, struct ls_log_held *held, struct ls_entry *out);
/* Takes one more reference to a pin from ls_log_hold(). It covers every entry for which hold()
 * gives the same pin, and load() reads them under it even after a reset. */
struct ls_log_pin *ls_log_pin_again(struct ls_log_pin *pin);
/* [R] Checks the payload against its hash before it is applied or sent, since the page may have
 * been read from the disk again. (A payload that was just written needs no check before it is sent:
 * the receiver checks it.) Logs a mismatch. The time grows with the size, so do not call it under a
 * lock that the writer waits for. */
bool ls_log_payload_is_whole(struct ls_log *log, const struct ls_entry *e);

/* Rule 43 (reading the log for other nodes) without waiting for the disk; see prefetch.h. All are
 * [W]. */

/* Makes sure that a read will not wait for the disk. True: until the next ls_log_collect(),
 * ls_log_tend() or ls_log_age(), this read finds its bytes in memory, or finds that the log starts
 * later. False: a thread reads them. The read is ls_log_peek(), ls_log_find_prepared(), or for a
 * payload ls_log_get(); above LS_LOG_LARGE_BYTES, ls_log_lend(). */
bool ls_log_prepare(struct ls_log *log, const struct ls_need *need);
/* Takes over the reads that have ended, and returns whether there was one. Sets *corrupt if one has
 * found corruption in a recent segment. The certification results up to `delivered` must be stored.
 * Call it in each turn of the loop. */
bool ls_log_collect(struct ls_log *log, uint64_t delivered, bool *corrupt);
/* Ends the reads in progress; `written` is not called for them afterwards. */
void ls_log_cancel_reads(struct ls_log *log);
/* Notes that what was written before the last call may have left the page cache. Call it once a
 * second. */
void ls_log_age(struct ls_log *log);
/* Lends a large payload that was prepared, checked and in clear. The log must outlive the loan. */
bool ls_log_lend(struct ls_log *log, uint64_t index, struct ls_log_loan *out);
/* Searches like ls_log_find_seqno() in the whole log, but returns false also if the read was not
 * prepared. */
bool ls_log_find_prepared(struct ls_log *log, int64_t seqno, struct ls_log_pos *out);
/* Finds the base of the segment that has that answer, archived or not. It reads nothing. */
bool ls_log_find_segment(struct ls_log *log, int64_t seqno, struct ls_log_pos *out);

/* [R] Finds the highest index whose seqno in force is at or below seqno, among what is flushed; the
 * base counts as well. False when the recent segments start later. */
bool ls_log_find_seqno(struct ls_log *log, int64_t seqno, struct ls_log_pos *out);
/* [W] Searches like ls_log_find_seqno() among the entries that wait for a write in the
 * background. */
bool ls_log_find_unwritten(struct ls_log *log, int64_t seqno, struct ls_log_pos *out);
/* [W] Searches like ls_log_find_seqno() in the archive, for a seqno below that of
 * ls_log_recent_base(). */
bool ls_log_find_archived(struct ls_log *log, int64_t seqno, struct ls_log_pos *out);
/* [R] Returns the lowest seqno held (LS_SEQNO_UNDEFINED when none). */
int64_t ls_log_first_seqno(struct ls_log *log);

/* [R] Stores the certification result of a flushed entry, in place. It survives a process crash. An
 * index that the log does not hold is ignored. */
void ls_log_set_verdict(struct ls_log *log, uint64_t index, enum ls_verdict verdict);
/* [R] Stores the results of consecutive entries in the same way, with few writes. */
void ls_log_set_verdicts(struct ls_log *log, uint64_t first, const enum ls_verdict *verdicts,
                         size_t count);

struct ls_log_stats {
    uint64_t bytes;         /* on disk, with the spare */
    uint64_t spare_bytes;   /* reserved for the next segment, whatever max_bytes says; 0: none */
    uint64_t segment_bytes; /* of the next one */
    uint64_t segments;
    uint64_t recent_segments;
    uint32_t begun_s; /* Unix time at the log's base */
    bool encrypted;   /* the active segment */
    uint64_t pins;    /* on segments that are part of the log */
};
void ls_log_get_stats(struct ls_log *log, struct ls_log_stats *out);

#endif
