/* The archive: segments that this node no longer needs, kept so that other nodes can catch up by
 * IST. They are closed, so each costs one record here and neither a descriptor nor a mapping. A
 * start reads only their headers; their entries are checked when they are read. Internal to the
 * log.
 *
 * Only the writer asks for entries. It changes the records under the log's lock. */
#ifndef LS_LOG_ARCHIVE_H
#define LS_LOG_ARCHIVE_H

#include "gcomm/log/log.h"

struct ls_archived {
    uint64_t number;
    uint64_t bytes; /* of the file */
    struct ls_log_pos base;
    uint32_t begun_s;
    uint32_t key_id;
};

struct ls_archive {
    struct ls_archived *segments; /* oldest first; the log's first open segment follows the last */
    size_t count;
    size_t capacity;
    size_t lost; /* the first `lost` end at a corrupt one, and await removal */
    uint64_t bytes;
};

/* Under the lock. False: no memory. */
bool ls_archive_push(struct ls_archive *a, const struct ls_archived *segment);
/* Takes out the oldest record; the file is the caller's. */
struct ls_archived ls_archive_pop(struct ls_log *log);
/* Frees the memory, and leaves the files. */
void ls_archive_free(struct ls_archive *a);

/* The position before segment i. With i = count: before the first open segment. */
struct ls_log_pos ls_archive_base(const struct ls_log *log, size_t i);
uint32_t ls_archive_begun(const struct ls_log *log, size_t i);

/* Segment i cannot be used. Unless the cause is temporary, the log starts after it from now on. */
void ls_archive_failed(struct ls_log *log, size_t i, enum ls_rc rc, const char *why);

#endif
