/* See xbstream.h. Numbers are little endian, and a path is its length in 32 bits and its bytes. */
#include "plugin/ctl/archive/store/xbstream.h"

#include <string.h>

#define MAGIC "XBSTCK01"
#define MAGIC_BYTES 8
#define FILE_BYTES_MAX ((uint64_t)1 << 56)

enum ls_rc ls_xb_read(const struct ls_xb_source *s, void *out, size_t size, struct ls_error *err)
{
    size_t got = 0;

    LS_TRY(s->read(s->ctx, out, size, &got, err));
    return got < size ? ls_error_set(err, LS_E_CORRUPT, "the stream of mariabackup is cut short")
                      : LS_OK;
}

static bool stays_inside(const char *path)
{
    for (const char *name = path;; name += strcspn(name, "/") + 1) {
        size_t size = strcspn(name, "/");

        if (size == 0 || (size == 2 && strncmp(name, "..", 2) == 0)) {
            return false;
        }
        if (name[size] == '\0') {
            return true;
        }
    }
}

static enum ls_rc read_path(const struct ls_xb_source *s, char path[LS_XB_PATH_SIZE],
                            struct ls_error *err)
{
    uint32_t size = 0;

    LS_TRY(ls_xb_read(s, &size, sizeof(size), err));
    LS_TRY(size < LS_XB_PATH_SIZE ? ls_xb_read(s, path, size, err) : LS_OK);
    if (strlen(path) != size || !stays_inside(path)) {
        return ls_error_set(err, LS_E_CORRUPT,
                            "the stream of mariabackup has an invalid file name");
    }
    while (strncmp(path, "./", 2) == 0) {
        memmove(path, path + 2, strlen(path) - 1);
    }
    return LS_OK;
}

enum ls_rc ls_xb_next(const struct ls_xb_source *s, struct ls_xb_chunk *out, struct ls_error *err)
{
    uint8_t head[MAGIC_BYTES + 2];
    size_t got = 0;
    enum ls_rc rc = s->read(s->ctx, head, sizeof(head), &got, err);

    memset(out, 0, sizeof(*out));
    if (rc != LS_OK || got == 0) {
        return rc != LS_OK ? rc : LS_E_NOTFOUND;
    }
    if (got < sizeof(head) || memcmp(head, MAGIC, MAGIC_BYTES) != 0) {
        return ls_error_set(err, LS_E_CORRUPT, "the stream of mariabackup is corrupt");
    }
    out->flags = head[MAGIC_BYTES];
    out->type = head[MAGIC_BYTES + 1];
    LS_TRY(read_path(s, out->path, err));
    switch (out->type) {
    case LS_XB_PAYLOAD:
        rc = ls_xb_read(s, &out->size, sizeof(out->size), err);
        rc = rc != LS_OK ? rc : ls_xb_read(s, &out->offset, sizeof(out->offset), err);
        rc = rc != LS_OK ? rc : ls_xb_read(s, &out->crc, sizeof(out->crc), err);
        return rc == LS_OK && (out->size > FILE_BYTES_MAX || out->offset > FILE_BYTES_MAX)
                   ? ls_error_set(err, LS_E_CORRUPT, "the stream of mariabackup is corrupt")
                   : rc;
    case LS_XB_SEEK:
        return ls_xb_read(s, &out->offset, sizeof(out->offset), err);
    case LS_XB_RENAME:
        return read_path(s, out->new_path, err);
    case LS_XB_END:
    case LS_XB_REMOVE:
        return LS_OK;
    default:
        return ls_error_set(err, LS_E_CORRUPT,
                            "the stream of mariabackup has a chunk of the unknown type %u",
                            out->type);
    }
}

static void add_path(struct ls_ctl_buf *out, const char *path)
{
    uint32_t size = (uint32_t)strlen(path);

    ls_ctl_buf_bytes(out, &size, sizeof(size));
    ls_ctl_buf_bytes(out, path, size);
}

void ls_xb_encode(const struct ls_xb_chunk *c, struct ls_ctl_buf *out)
{
    out->size = 0;
    ls_ctl_buf_bytes(out, MAGIC, MAGIC_BYTES);
    ls_ctl_buf_bytes(out, &c->flags, 1);
    ls_ctl_buf_bytes(out, &c->type, 1);
    add_path(out, c->path);
    if (c->type == LS_XB_PAYLOAD) {
        ls_ctl_buf_bytes(out, &c->size, sizeof(c->size));
        ls_ctl_buf_bytes(out, &c->offset, sizeof(c->offset));
        ls_ctl_buf_bytes(out, &c->crc, sizeof(c->crc));
    } else if (c->type == LS_XB_SEEK) {
        ls_ctl_buf_bytes(out, &c->offset, sizeof(c->offset));
    } else if (c->type == LS_XB_RENAME) {
        add_path(out, c->new_path);
    }
}
