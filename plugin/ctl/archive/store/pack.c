/* See pack.h. */
#include "plugin/ctl/archive/store/pack.h"

#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/archive/store/checksums.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tree.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <zlib.h>

#define NOTE_BYTES_MAX (1 << 20)
#define LAYERS_MAX 1000
#define FOLDERS_MAX 1000 /* each listing reads the record */

static enum ls_rc take_base(struct ls_pack *p, const struct ls_backup *base, struct ls_error *err)
{
    enum ls_rc rc = ls_catalog_layers(base) < LAYERS_MAX
                        ? ls_catalog_check(base, err)
                        : ls_error_set(err, LS_E_CORRUPT, "it has %d layers", LAYERS_MAX);

    rc = rc != LS_OK ? rc : ls_blocks_fetch(base, &p->base, err);
    if (rc == LS_OK) {
        json_array_extend(p->layers, json_object_get(base->record, "layers"));
        json_object_set_new(p->backup->record, "base", ls_ctl_json_text(base->name));
    } else if (rc == LS_E_CORRUPT) {
        ls_ctl_warn("This is a full backup, since backup %s cannot be continued: %s", base->name,
                    err->text);
        ls_blocks_free(&p->base);
    }
    return rc == LS_E_CORRUPT ? LS_OK : rc;
}

enum ls_rc ls_pack_open(struct ls_pack *p, struct ls_backup *b, const struct ls_backup *base,
                        struct ls_error *err)
{
    *p = (struct ls_pack){.backup = b,
                          .pool = ls_pool_create(b->bucket),
                          .folder = ls_ctl_format("%s-%016" PRIx64, b->name, ls_os_random()),
                          .layers = json_array(),
                          .files = json_object(),
                          .folders = json_object()};
    p->stream_stem = ls_ctl_format("data/%s/stream", p->folder);
    p->blocks_stem = ls_ctl_format("data/%s/blocks", p->folder);
    p->stream = (struct ls_parts_writer){.pool = p->pool, .stem = p->stream_stem};
    p->blocks = (struct ls_parts_writer){.pool = p->pool, .stem = p->blocks_stem};
    return base != NULL ? take_base(p, base, err) : LS_OK;
}

static bool is_numbered(const char *path, const char *stem)
{
    size_t size = strlen(stem);

    return strncmp(path, stem, size) == 0 && path[size + strspn(path + size, "0123456789")] == '\0';
}

/* The file's entry if it is InnoDB's, which mariabackup writes once from start to end. */
static json_t *track(struct ls_pack *p, const char *path)
{
    if (json_object_get(p->files, path) == NULL &&
        (ls_name_ends_with(path, ".ibd") || is_numbered(path, "ibdata") ||
         is_numbered(path, "undo"))) {
        json_object_set_new(p->files, path,
                            json_pack("{s:I}", "number", (json_int_t)json_object_size(p->files)));
    }
    return json_object_get(p->files, path);
}

static enum ls_rc write_head(struct ls_pack *p, const struct ls_xb_chunk *c, struct ls_error *err)
{
    ls_xb_encode(c, &p->head);
    return ls_parts_write(&p->stream, p->head.text, p->head.size, err);
}

/* p->block has `size` bytes of the file, which do not cross the end of a block. */
static enum ls_rc take_block(struct ls_pack *p, json_t *file, const struct ls_xb_chunk *c,
                             uint64_t offset, size_t size, struct ls_error *err)
{
    if (offset == 0 && ls_digest_is_page_compressed(c->path, p->block, size)) {
        json_object_set_new(file, "sparse", json_true());
    }
    if (offset % LS_BLOCK_BYTES == 0) {
        struct ls_block block = {(uint32_t)ls_ctl_json_number(file, "number", 0),
                                 (uint32_t)(offset / LS_BLOCK_BYTES),
                                 ls_hash128_of(p->block, size)};

        LS_TRY(ls_parts_write(&p->blocks, &block, sizeof(block), err));
        if (ls_blocks_have(&p->base, c->path, &block)) {
            return LS_OK;
        }
    }
    if (p->base.files != NULL) {
        struct ls_xb_chunk piece = *c;

        piece.offset = offset;
        piece.size = size;
        piece.crc = (uint32_t)crc32_z(0, p->block, size);
        LS_TRY(write_head(p, &piece, err));
    }
    return ls_parts_write(&p->stream, p->block, size, err);
}

static struct ls_ctl_buf *note_for(struct ls_pack *p, const char *path)
{
    if (strcmp(path, "xtrabackup_galera_info") == 0 ||
        strcmp(path, "mariadb_backup_galera_info") == 0) {
        return &p->galera;
    }
    return strcmp(path, "xtrabackup_info") == 0 || strcmp(path, "mariadb_backup_info") == 0
               ? &p->info
               : NULL;
}

static enum ls_rc take_payload(struct ls_pack *p, const struct ls_xb_source *source, json_t *file,
                               const struct ls_xb_chunk *c, struct ls_error *err)
{
    struct ls_ctl_buf *note = c->offset + c->size <= NOTE_BYTES_MAX ? note_for(p, c->path) : NULL;
    uint64_t end = c->offset + c->size;

    LS_TRY(file == NULL || p->base.files == NULL ? write_head(p, c, err) : LS_OK);
    p->redo_bytes += strcmp(c->path, "ib_logfile0") == 0 ? (int64_t)c->size : 0;
    for (uint64_t at = c->offset; at < end;) {
        size_t size = LS_BLOCK_BYTES - at % LS_BLOCK_BYTES;

        size = end - at < size ? (size_t)(end - at) : size;
        LS_TRY(ls_xb_read(source, p->block, size, err));
        LS_TRY(file != NULL ? take_block(p, file, c, at, size, err)
                            : ls_parts_write(&p->stream, p->block, size, err));
        if (note != NULL) {
            ls_ctl_buf_bytes(note, p->block, size);
        }
        at += size;
        p->bytes += (int64_t)size;
    }
    if (file != NULL) {
        uLong crc =
            crc32_combine((uLong)ls_ctl_json_number(file, "crc", 0), c->crc, (z_off_t)c->size);

        json_object_set_new(file, "crc", json_integer((json_int_t)crc));
        json_object_set_new(file, "size", json_integer((json_int_t)end));
    }
    return LS_OK;
}

static void note_folder(struct ls_pack *p, const char *path)
{
    path += strncmp(path, "./", strlen("./")) == 0 ? strlen("./") : 0;
    if (strchr(path, '/') != NULL) {
        LS_AUTO char *folder = ls_ctl_format("%.*s", (int)strcspn(path, "/"), path);

        json_object_set_new(p->folders, folder, json_true());
    }
}

static enum ls_rc take_chunk(struct ls_pack *p, const struct ls_xb_source *source,
                             const struct ls_xb_chunk *c, struct ls_error *err)
{
    json_t *file = track(p, c->path);
    bool appends =
        c->type == LS_XB_END ||
        (c->type == LS_XB_PAYLOAD && (int64_t)c->offset == ls_ctl_json_number(file, "size", 0));

    if ((file != NULL && !appends) || (c->type == LS_XB_RENAME && track(p, c->new_path) != NULL)) {
        return ls_error_set(err, LS_E_PROTO, "mariabackup has not written %s from start to end",
                            c->path);
    }
    note_folder(p, c->type == LS_XB_RENAME ? c->new_path : c->path);
    return c->type == LS_XB_PAYLOAD ? take_payload(p, source, file, c, err) : write_head(p, c, err);
}

enum ls_rc ls_pack_take(struct ls_pack *p, const struct ls_xb_source *source,
                        bool (*must_not_wait)(void *ctx), struct ls_error *err)
{
    struct ls_xb_chunk chunk;
    enum ls_rc rc;

    p->stream.must_not_wait = p->blocks.must_not_wait = must_not_wait;
    p->stream.ctx = p->blocks.ctx = source->ctx;
    while ((rc = ls_xb_next(source, &chunk, err)) == LS_OK) {
        LS_TRY(take_chunk(p, source, &chunk, err));
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

enum ls_rc ls_pack_finish(struct ls_pack *p, struct ls_error *err)
{
    LS_AUTO char *files = ls_ctl_format("data/%s/files", p->folder);
    enum ls_rc rc = ls_parts_finish(&p->stream, err);

    rc = rc != LS_OK ? rc : ls_parts_finish(&p->blocks, err);
    rc = rc != LS_OK ? rc : ls_pool_drain(p->pool, err);
    rc = rc != LS_OK ? rc : ls_bucket_put_json(p->backup->bucket, files, p->files, err);
    json_array_append_new(p->layers, json_pack("{s:s, s:I, s:I}", "folder", p->folder, "stream",
                                               (json_int_t)p->stream.parts, "blocks",
                                               (json_int_t)p->blocks.parts));
    json_object_update_new(p->backup->record, json_pack("{s:O, s:I, s:I}", "layers", p->layers,
                                                        "bytes", (json_int_t)p->bytes, "stored",
                                                        (json_int_t)ls_pool_stored_bytes(p->pool)));
    if (json_object_size(p->folders) <= FOLDERS_MAX) {
        json_object_set(p->backup->record, "folders", p->folders);
    }
    return rc != LS_OK ? rc : ls_layers_record(p->backup, err);
}

void ls_pack_close(struct ls_pack *p, bool discard)
{
    struct ls_error ignored;

    ls_pool_destroy(p->pool);
    if (discard && p->stream.parts > 0) {
        LS_AUTO char *folder = ls_ctl_format("data/%s/", p->folder);
        struct ls_bucket *brief = ls_bucket_clone(p->backup->bucket);

        ls_bucket_limit_retries(brief, 0);
        (void)ls_pool_delete_all(brief, folder, NULL, &ignored);
        ls_bucket_close(brief);
    }
    ls_parts_writer_free(&p->stream);
    ls_parts_writer_free(&p->blocks);
    ls_blocks_free(&p->base);
    ls_ctl_buf_free(&p->galera);
    ls_ctl_buf_free(&p->info);
    ls_ctl_buf_free(&p->head);
    json_decref(p->layers);
    json_decref(p->files);
    json_decref(p->folders);
    free(p->folder);
    free(p->stream_stem);
    free(p->blocks_stem);
}

/* ---- unpacking ---- */

/* Of the lower layers it takes only the InnoDB files that the top layer has. Those
 * are at last compared with the checksums that mariabackup computed as it read them. */

constexpr size_t BUFFER_BYTES = 1 << 20;

struct unpack {
    const struct ls_backup *backup;
    const char *dir;
    json_t *files;
    size_t layer;
    struct ls_parts_reader stream;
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
    return ls_parts_read(&u->stream, out, size, got, err);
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

static enum ls_rc unpack_payload(struct unpack *u, const struct ls_xb_chunk *c, bool writes,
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

static enum ls_rc unpack_chunk(struct unpack *u, const struct ls_xb_chunk *c, struct ls_error *err)
{
    bool writes = u->dir != NULL && (u->layer + 1 == ls_catalog_layers(u->backup) ||
                                     json_object_get(u->files, c->path) != NULL);

    if (c->type == LS_XB_PAYLOAD) {
        return unpack_payload(u, c, writes, err);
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
        ls_parts_open(u->backup->bucket, stem, ls_catalog_parts(u->backup, u->layer, "stream"));
    while ((rc = ls_xb_next(&(struct ls_xb_source){read_stream, u}, &chunk, err)) == LS_OK) {
        if ((rc = unpack_chunk(u, &chunk, err)) != LS_OK) {
            rc = rc == LS_E_NOTFOUND ? LS_E_IO : rc;
            break;
        }
    }
    ls_parts_close(&u->stream);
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
        u->total += (int64_t)(ls_catalog_parts(b, i, "stream") * LS_PART_BYTES);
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
