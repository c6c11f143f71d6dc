/* See unpack.h. Of the lower layers it takes only the InnoDB files that the top layer has. Those
 * are at last compared with the checksums that mariabackup computed as it read them. */
#include "plugin/ctl/archive/store/unpack.h"

#include "plugin/ctl/archive/bucket/stream.h"
#include "plugin/ctl/archive/store/blocks.h"
#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/archive/store/checksums.h"
#include "plugin/ctl/archive/store/xbstream.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#define BUFFER_BYTES ((size_t)1 << 20)

struct unpack {
    const struct ls_backup *backup;
    const char *dir;
    json_t *files;
    size_t layer;
    struct ls_stream_reader stream;
    int64_t done, total;
    char *path; /* of the open file */
    int fd;
    uint8_t buffer[BUFFER_BYTES];
};

static enum ls_rc read_stream(void *ctx, void *out, size_t size, size_t *got, struct ls_error *err)
{
    struct unpack *u = ctx;

    LS_TRY(ls_check_interrupt(err));
    u->done += (int64_t)size;
    ls_ctl_progress(u->done, u->total, "bytes", "%s the backup",
                    u->dir != NULL ? "Fetching" : "Checking");
    return ls_stream_read(&u->stream, out, size, got, err);
}

static void close_file(struct unpack *u)
{
    ls_file_close(u->fd);
    free(u->path);
    u->fd = -1;
    u->path = NULL;
}

static enum ls_rc make_parents(const struct unpack *u, char *path, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    for (char *slash = path + strlen(u->dir); rc == LS_OK && (slash = strchr(slash + 1, '/'));) {
        *slash = '\0';
        rc = ls_tree_make_dir(path, LS_TREE_PRIVATE, err);
        rc = rc == LS_E_EXISTS ? LS_OK : rc;
        *slash = '/';
    }
    return rc;
}

static enum ls_rc open_file(struct unpack *u, const char *name, struct ls_error *err)
{
    if (u->path != NULL && strcmp(u->path + strlen(u->dir) + 1, name) == 0) {
        return LS_OK;
    }
    close_file(u);
    u->path = ls_ctl_format("%s/%s", u->dir, name);
    enum ls_rc rc = ls_file_open(u->path, LS_FILE_WRITE, &u->fd, err);
    if (rc == LS_E_NOTFOUND && (rc = make_parents(u, u->path, err)) == LS_OK) {
        rc = ls_folder_create_file(u->path, &u->fd, err);
    }
    return rc;
}

static enum ls_rc take_payload(struct unpack *u, const struct ls_xb_chunk *c, bool writes,
                               struct ls_error *err)
{
    const json_t *file = json_object_get(u->files, c->path);
    bool sparse = ls_ctl_json_true(file, "sparse");
    uLong crc = 0;

    LS_TRY(writes ? open_file(u, c->path, err) : LS_OK);
    if (writes && file == NULL && c->offset == 0 && (c->flags & LS_XB_REWRITES)) {
        LS_TRY(ls_file_set_size(u->fd, 0, u->path, err));
    }
    for (uint64_t done = 0; done < c->size; done += BUFFER_BYTES) {
        size_t size = c->size - done < BUFFER_BYTES ? (size_t)(c->size - done) : BUFFER_BYTES;
        uint64_t at = c->offset + done;

        LS_TRY(ls_xb_read(&(struct ls_xb_source){read_stream, u}, u->buffer, size, err));
        crc = crc32_z(crc, u->buffer, size);
        if (writes) {
            LS_TRY(sparse
                       ? ls_write_with_holes(u->fd, u->buffer, size, at, u->layer > 0, u->path, err)
                       : ls_file_write_at(u->fd, u->buffer, size, at, u->path, err));
        }
    }
    return crc == c->crc ? LS_OK
                         : ls_error_set(err, LS_E_CORRUPT, "the file %s is corrupt in %s", c->path,
                                        u->stream.stem);
}

static enum ls_rc move_file(struct unpack *u, const struct ls_xb_chunk *c, struct ls_error *err)
{
    LS_AUTO char *from = ls_ctl_format("%s/%s", u->dir, c->path);
    LS_AUTO char *to = ls_ctl_format("%s/%s", u->dir, c->new_path);
    enum ls_rc rc = c->type == LS_XB_RENAME ? make_parents(u, to, err) : ls_file_unlink(from, err);

    close_file(u);
    if (rc == LS_OK && c->type == LS_XB_RENAME) {
        rc = ls_file_rename(from, to, err);
    }
    /* mariabackup asks for every file that an engine's table may have. */
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

static enum ls_rc take_chunk(struct unpack *u, const struct ls_xb_chunk *c, struct ls_error *err)
{
    bool writes = u->dir != NULL && (u->layer + 1 == ls_catalog_layers(u->backup) ||
                                     json_object_get(u->files, c->path) != NULL);

    if (c->type == LS_XB_PAYLOAD) {
        return take_payload(u, c, writes, err);
    }
    if (!writes || c->type == LS_XB_SEEK) {
        return LS_OK;
    }
    return c->type == LS_XB_END ? open_file(u, c->path, err) : move_file(u, c, err);
}

static enum ls_rc take_layer(struct unpack *u, struct ls_error *err)
{
    LS_AUTO char *stem = ls_catalog_name(u->backup, u->layer, "stream");
    struct ls_xb_chunk chunk;
    enum ls_rc rc;

    u->stream =
        ls_stream_open(u->backup->bucket, stem, ls_catalog_parts(u->backup, u->layer, "stream"));
    while ((rc = ls_xb_next(&(struct ls_xb_source){read_stream, u}, &chunk, err)) == LS_OK) {
        if ((rc = take_chunk(u, &chunk, err)) != LS_OK) {
            rc = rc == LS_E_NOTFOUND ? LS_E_IO : rc;
            break;
        }
    }
    ls_stream_close(&u->stream);
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

static enum ls_rc finish_file(struct unpack *u, const char *name, const json_t *file,
                              struct ls_error *err)
{
    uint64_t size = (uint64_t)ls_ctl_json_number(file, "size", 0);
    size_t got = BUFFER_BYTES;
    uLong crc = 0;

    close_file(u);
    u->path = ls_ctl_format("%s/%s", u->dir, name);
    enum ls_rc rc = strstr(name, "..") == NULL ? ls_file_open(u->path, LS_FILE_WRITE, &u->fd, err)
                                               : LS_E_NOTFOUND;
    if (rc == LS_E_NOTFOUND) {
        return ls_error_set(err, LS_E_CORRUPT, "backup %s lacks the file %s", u->backup->name,
                            name);
    }
    rc = rc != LS_OK ? rc : ls_file_set_size(u->fd, size, u->path, err);
    if (ls_catalog_layers(u->backup) == 1) {
        return rc;
    }
    for (uint64_t at = 0; rc == LS_OK && got == BUFFER_BYTES; at += got) {
        LS_TRY(ls_check_interrupt(err));
        rc = ls_file_read_at(u->fd, u->buffer, BUFFER_BYTES, at, &got, u->path, err);
        crc = crc32_z(crc, u->buffer, got);
    }
    return rc == LS_OK && (int64_t)crc != ls_ctl_json_number(file, "crc", 0)
               ? ls_error_set(err, LS_E_CORRUPT,
                              "the layers of backup %s do not add up to the file %s",
                              u->backup->name, name)
               : rc;
}

enum ls_rc ls_unpack(const struct ls_backup *b, const char *dir, struct ls_error *err)
{
    LS_AUTO struct unpack *u = ls_alloc(sizeof(*u));
    const char *name;
    json_t *file;

    u->backup = b;
    u->dir = dir;
    u->fd = -1;
    for (size_t i = 0; i < ls_catalog_layers(b); i++) {
        u->total += (int64_t)(ls_catalog_parts(b, i, "stream") * LS_STREAM_PART_BYTES);
    }
    enum ls_rc rc = ls_blocks_read_files(b, &u->files, err);
    for (; rc == LS_OK && u->layer < ls_catalog_layers(b); u->layer++) {
        rc = take_layer(u, err);
    }
    ls_ctl_progress_end();
    json_object_foreach(u->files, name, file)
    {
        rc = rc != LS_OK || dir == NULL ? rc : finish_file(u, name, file, err);
    }
    close_file(u);
    json_decref(u->files);
    return rc;
}
