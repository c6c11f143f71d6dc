/* Reads the text of a dump, which may be compressed with gzip or zstd. */
#ifndef LS_CTL_CMD_MIGRATE_DUMP_FILE_H
#define LS_CTL_CMD_MIGRATE_DUMP_FILE_H

#include "wsrep/base/error.h"

#include <zlib.h>
#include <zstd.h>

struct ls_dump_file {
    const char *name;
    gzFile file;
    ZSTD_DCtx *zstd;  /* NULL unless it is such a stream */
    bool is_in_frame; /* of zstd */
    ZSTD_inBuffer in;
    char bytes[1 << 16];
};

/* The path "-" is standard input. Close f also after a failure. */
enum ls_rc ls_dump_file_open(struct ls_dump_file *f, const char *path, struct ls_error *err);
/* *got is 0 at the end. */
enum ls_rc ls_dump_file_read(struct ls_dump_file *f, char *out, size_t capacity, size_t *got,
                             struct ls_error *err);
void ls_dump_file_close(struct ls_dump_file *f);

#endif
