/* The format is POSIX ustar, in gzip. */
#include "plugin/ctl/cmd/diagnose/tarball.h"

#include "plugin/ctl/os/folder.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/clock.h"

#include <stdio.h>
#include <string.h>
#include <zlib.h>

#define BLOCK ((size_t)512)
#define GZIP_BITS (MAX_WBITS + 16)

struct header {
    char name[100], mode[8], user[8], group[8], size[12], time[12], sum[8], type, link[100];
    char magic[6], version[2], rest[247];
};
static_assert(sizeof(struct header) == BLOCK, "a header is one block");

static const char zeros[2 * BLOCK];

void ls_tarball_add(struct ls_ctl_buf *tar, const char *name, const char *text)
{
    struct header h = {.mode = "0000600",
                       .user = "0000000",
                       .group = "0000000",
                       .type = '0',
                       .magic = "ustar",
                       .version = {'0', '0'}};
    const size_t size = strlen(text);
    unsigned sum = 0;

    LS_ASSERT(strlen(name) < sizeof(h.name));
    memcpy(h.name, name, strlen(name));
    snprintf(h.size, sizeof(h.size), "%011o", (unsigned)size);
    snprintf(h.time, sizeof(h.time), "%011o", (unsigned)(ls_clock_wall_ms() / 1000));
    memset(h.sum, ' ', sizeof(h.sum));
    for (size_t i = 0; i < sizeof(h); i++) {
        sum += ((const unsigned char *)&h)[i];
    }
    snprintf(h.sum, sizeof(h.sum), "%06o", sum & 0777777);
    ls_ctl_buf_bytes(tar, &h, sizeof(h));
    ls_ctl_buf_bytes(tar, text, size);
    ls_ctl_buf_bytes(tar, zeros, (BLOCK - size % BLOCK) % BLOCK);
}

/* Returns the bytes for free(), or NULL. */
static unsigned char *compress_all(const struct ls_ctl_buf *tar, size_t *size)
{
    z_stream z = {.next_in = (unsigned char *)tar->text, .avail_in = (unsigned)tar->size};

    if (deflateInit2(&z, Z_DEFAULT_COMPRESSION, Z_DEFLATED, GZIP_BITS, MAX_MEM_LEVEL,
                     Z_DEFAULT_STRATEGY) != Z_OK) {
        return NULL;
    }
    z.avail_out = (unsigned)deflateBound(&z, tar->size);
    unsigned char *bytes = z.next_out = ls_alloc_raw(z.avail_out);
    if (deflate(&z, Z_FINISH) != Z_STREAM_END) {
        free(bytes);
        bytes = NULL;
    }
    *size = z.total_out;
    deflateEnd(&z);
    return bytes;
}

enum ls_rc ls_tarball_write(struct ls_ctl_buf *tar, const char *path, struct ls_error *err)
{
    LS_AUTO_FD int fd = -1;
    size_t size = 0;

    ls_ctl_buf_bytes(tar, zeros, sizeof(zeros));
    LS_AUTO unsigned char *bytes = compress_all(tar, &size);
    if (bytes == NULL) {
        return ls_error_set(err, LS_E_IO, "it cannot be compressed");
    }
    LS_TRY(ls_folder_create_file(path, &fd, err));
    enum ls_rc rc = ls_file_write_at(fd, bytes, size, 0, path, err);
    rc = rc == LS_OK ? ls_file_sync_data(fd, path, err) : rc;
    if (rc != LS_OK) {
        (void)ls_file_unlink(path, NULL);
    }
    return rc;
}
