/* See pack.h. */
#include "plugin/ctl/archive/store/pack.h"

#include "plugin/ctl/archive/store/catalog.h"
#include "plugin/ctl/archive/store/checksums.h"
#include "plugin/ctl/cli/output.h"
#include "wsrep/os/clock.h"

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
    p->stream = (struct ls_stream_writer){.pool = p->pool, .stem = p->stream_stem};
    p->blocks = (struct ls_stream_writer){.pool = p->pool, .stem = p->blocks_stem};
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
    return ls_stream_write(&p->stream, p->head.text, p->head.size, err);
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

        LS_TRY(ls_stream_write(&p->blocks, &block, sizeof(block), err));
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
    return ls_stream_write(&p->stream, p->block, size, err);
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
                            : ls_stream_write(&p->stream, p->block, size, err));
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
    enum ls_rc rc = ls_stream_finish(&p->stream, err);

    rc = rc != LS_OK ? rc : ls_stream_finish(&p->blocks, err);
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
    ls_stream_writer_free(&p->stream);
    ls_stream_writer_free(&p->blocks);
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
