/* The stream that mariabackup writes: chunks, each of which names a file. */
#ifndef LS_CTL_ARCHIVE_STORE_XBSTREAM_H
#define LS_CTL_ARCHIVE_STORE_XBSTREAM_H

#include "plugin/ctl/cli/text.h"

constexpr size_t LS_XB_PATH_SIZE = 512;

enum ls_xb_type {
    LS_XB_PAYLOAD = 'P',
    LS_XB_END = 'E', /* of a file, which may have had no payload */
    LS_XB_SEEK = 'S',
    LS_XB_RENAME = 'R',
    LS_XB_REMOVE = 'D',
};
#define LS_XB_REWRITES 2 /* a flag: the file replaces one that the stream has had */

struct ls_xb_chunk {
    uint8_t flags, type;
    char path[LS_XB_PATH_SIZE], new_path[LS_XB_PATH_SIZE]; /* neither leads out of the directory */
    uint64_t size, offset;                                 /* `size` bytes follow the chunk */
    uint32_t crc;                                          /* of those, as zlib's crc32() */
};

/* *got is less than size only at the end. */
struct ls_xb_source {
    enum ls_rc (*read)(void *ctx, void *out, size_t size, size_t *got, struct ls_error *err);
    void *ctx;
};

/* LS_E_CORRUPT: the source has fewer bytes. */
enum ls_rc ls_xb_read(const struct ls_xb_source *s, void *out, size_t size, struct ls_error *err);
/* LS_E_NOTFOUND: the stream has ended between two chunks. */
enum ls_rc ls_xb_next(const struct ls_xb_source *s, struct ls_xb_chunk *out, struct ls_error *err);
/* Replaces the content of out with the chunk, less its payload. */
void ls_xb_encode(const struct ls_xb_chunk *c, struct ls_ctl_buf *out);

#endif
