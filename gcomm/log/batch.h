/* Reads consecutive entries of one segment into memory, and checks and decrypts them there.
 * Internal to the log.
 *
 * The file is read with calls that return errors, and never through a mapping. A read touches
 * nothing that the writer changes, so any thread can run it. */
#ifndef LS_LOG_BATCH_H
#define LS_LOG_BATCH_H

#include "gcomm/log/log.h"
#include "gcomm/log/segment.h"

enum ls_batch_kind {
    LS_BATCH_HEADER = 1, /* from an index on; a write-set that is large or corrupt has no payload */
    LS_BATCH_PAYLOAD,    /* the same, but the first entry has its payload */
    LS_BATCH_LARGE,      /* one entry above LS_LOG_LARGE_BYTES, with its payload */
    LS_BATCH_SEQNO,      /* the first entry above a seqno, and the position before it */
};

struct ls_batch_want {
    enum ls_batch_kind kind;
    uint64_t index;
    int64_t seqno;
};

/* Where an entry starts in its file. */
struct ls_batch_place {
    uint64_t offset; /* 0: behind the segment's header */
    struct ls_log_pos before;
    bool chained; /* false: only the index of `before` is known */
};

struct ls_batch {
    uint64_t number; /* of the segment */
    struct ls_batch_place start;
    struct ls_entry *entries;
    uint64_t *ends; /* the offset behind each */
    size_t count;
    uint8_t *data;
    size_t bytes; /* of memory */
    bool large;

    /* prefetch.c */
    struct ls_batch *next;
    struct ls_log *log;
    unsigned refs;
    uint64_t delivered; /* up to here the certification results were stored before the read */
    bool used;          /* since the last trim */
    bool lent;
    int64_t used_us;
};

struct ls_batch_read {
    struct ls_batch_want want;
    uint64_t number;
    struct ls_segment *segment; /* referenced; NULL: it is archived */
    uint32_t key_id;
    struct ls_log_pos base, end; /* of the segment */
    uint64_t end_offset;
    struct ls_batch_place from; /* at or before the wanted entry */
    const atomic_bool *cancel;

    enum ls_rc rc;
    struct ls_error error;
    uint64_t failed_index;
    struct ls_batch *batch; /* with LS_OK; it has the wanted entry */
};

void ls_batch_read(struct ls_log *log, struct ls_batch_read *r);
void ls_batch_free(struct ls_batch *b); /* b may be NULL */
/* The place of entry i; with i = count, the one behind the last. */
struct ls_batch_place ls_batch_place(const struct ls_batch *b, size_t i);

#endif
