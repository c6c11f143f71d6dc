/* The segment files that a start finds in the directory, and which of them it has to read. Internal
 * to the log. Nothing here changes a file. */
#ifndef LS_LOG_FOUND_H
#define LS_LOG_FOUND_H

#include "gcomm/log/log_internal.h"
#include "wsrep/os/pages.h"

struct ls_found_file {
    uint64_t number;
    uint64_t bytes;
    char *path;
    bool valid; /* its header */
    struct ls_segment_header header;
    int64_t cut;   /* the commit cut in force at its base */
    char why[160]; /* not valid */
};

struct ls_found {
    struct ls_found_file *files; /* by number */
    size_t count;
    size_t first;     /* the newest one that says that the log starts with it */
    uint64_t log_key; /* of the newest header that has one; 0: none has */
};

/* Lists the files and reads their headers. An invalid header is no error; an unreadable one, a
 * newer format and a missing or wrong key are. Free the result in any case. */
enum ls_rc ls_found_list(const struct ls_log *log, struct ls_found *out, struct ls_error *err);
void ls_found_free(struct ls_found *found);

/* *bytes, for free(), has the header with its context; NULL on failure. LS_E_CORRUPT: invalid. */
enum ls_rc ls_found_read_header(int fd, const char *path, struct ls_segment_header *out,
                                uint8_t **bytes, struct ls_error *err);
/* The whole file, for ls_pages_free(). */
enum ls_rc ls_found_read_all(int fd, const char *path, struct ls_pages *out, size_t *size,
                             struct ls_error *err);

/* The first file that a restart needs, for a database at this seqno (negative: not known). */
size_t ls_found_first_needed(const struct ls_found *found, int64_t position, uint64_t max_bytes);

#endif
