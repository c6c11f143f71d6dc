/* Bytes of any length as the objects STEM.00000000, STEM.00000001 and so on. */
#ifndef LS_CTL_ARCHIVE_BUCKET_PARTS_H
#define LS_CTL_ARCHIVE_BUCKET_PARTS_H

#include "plugin/ctl/archive/bucket/request_pool.h"

constexpr size_t LS_PART_BYTES = 8 << 20;

/* For free(). */
char *ls_parts_name(const char *stem, uint64_t number);

/* The caller sets the first three, and the rest to zero. Writers may share a pool. */
struct ls_parts_writer {
    struct ls_pool *pool;
    const char *stem;
    /* Asked while the store keeps the writer waiting; may be NULL. With a true, the part goes into
     * a temporary file, and from there to the store once the writer may wait again. */
    bool (*must_not_wait)(void *ctx);
    void *ctx;

    uint64_t parts;
    struct ls_ctl_buf part;
    int spill;
    char *spill_dir;
    uint64_t *spilled; /* the numbers of the parts in that file */
    size_t spilled_count;
};

enum ls_rc ls_parts_write(struct ls_parts_writer *w, const void *data, size_t size,
                          struct ls_error *err);
/* Starts the last requests; the stream is stored once the pool is drained. */
enum ls_rc ls_parts_finish(struct ls_parts_writer *w, struct ls_error *err);
void ls_parts_writer_free(struct ls_parts_writer *w);

struct ls_parts_reader {
    struct ls_pool *pool;
    char *stem;
    uint64_t parts, requested;
    struct ls_ctl_buf part;
    size_t at;
};

struct ls_parts_reader ls_parts_open(const struct ls_bucket *b, const char *stem, uint64_t parts);
/* *got is less than size only at the end. A missing part is LS_E_CORRUPT. */
enum ls_rc ls_parts_read(struct ls_parts_reader *r, void *out, size_t size, size_t *got,
                         struct ls_error *err);
void ls_parts_close(struct ls_parts_reader *r);

#endif
