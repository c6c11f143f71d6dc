/* Appends the committed entries of a node's log to a copy in another directory, which reader.h
 * reads like a log. Its segments have the format of log.c, and are encrypted if there are keys.
 * The caller makes sure that a directory has one writer. */
#ifndef LS_LOG_COPY_H
#define LS_LOG_COPY_H

#include "gcomm/log/reader.h"

struct ls_log_copy;

/* Finds the end of the copy, and removes an unfinished batch behind it. The directory must exist.
 */
enum ls_rc ls_log_copy_open(const char *dir, const char *key_file, struct ls_log_copy **out,
                            struct ls_error *err);
/* Discards what was appended since the last commit. c may be NULL. */
void ls_log_copy_close(struct ls_log_copy *c);

/* Appends the entry that `from` has just returned, which must continue the copy. A segment ends
 * where one of the source does. After an error the copy can only be closed. */
enum ls_rc ls_log_copy_append(struct ls_log_copy *c, struct ls_log_reader *from,
                              const struct ls_entry *e, struct ls_error *err);

/* An entry that comes from elsewhere: the segment that it was in, and its payload in order. */
struct ls_log_origin {
    const struct ls_segment_header *segment;
    const void *context;
    enum ls_rc (*read)(void *ctx, void *out, size_t size, struct ls_error *err);
    void *ctx;
};
/* Appends such an entry, like ls_log_copy_append(). Its payload is not checked until the copy is
 * read. */
enum ls_rc ls_log_copy_put(struct ls_log_copy *c, const struct ls_log_origin *from,
                           const struct ls_entry *e, struct ls_error *err);

/* Makes what was appended durable and visible to readers, as a whole. */
enum ls_rc ls_log_copy_commit(struct ls_log_copy *c, struct ls_error *err);

/* Begins an *excerpt*: a copy of chosen entries, in one file. They keep their seqnos, and get
 * indexes and a chain of their own. A file at that path is replaced. Close it like a copy. */
enum ls_rc ls_log_excerpt_open(const char *path, const char *key_file, struct ls_log_copy **out,
                               struct ls_error *err);
/* Appends the entry that `from` has just returned, which follows the last one in that log. */
enum ls_rc ls_log_excerpt_append(struct ls_log_copy *c, struct ls_log_reader *from,
                                 const struct ls_entry *e, struct ls_error *err);
/* Ends it with a commit cut that covers all entries, and commits. It needs an entry. */
enum ls_rc ls_log_excerpt_finish(struct ls_log_copy *c, struct ls_error *err);

/* Puts the segment `from` without its entries at `to`, which may be the same path. A reader that
 * has the former file open keeps it. */
enum ls_rc ls_log_copy_header(const char *from, const char *to, struct ls_error *err);

#endif
