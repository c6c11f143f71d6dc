/* See blocks.h. */
#include "plugin/ctl/archive/store/blocks.h"

#include "plugin/ctl/archive/bucket/parts.h"
#include "plugin/ctl/archive/store/catalog.h"
#include "wsrep/os/file.h"
#include "wsrep/os/scratch.h"
#include "wsrep/service/service.h"

#include <stdlib.h>

#define WHAT "the temporary file of hashes"

enum ls_rc ls_blocks_read_files(const struct ls_backup *b, json_t **out, struct ls_error *err)
{
    LS_AUTO char *name = ls_catalog_name(b, ls_catalog_layers(b) - 1, "files");
    enum ls_rc rc = ls_bucket_get_json(b->bucket, name, out, err);

    return rc == LS_E_NOTFOUND ? (err->code = LS_E_CORRUPT) : rc;
}

static int64_t blocks_of(const json_t *file)
{
    return (ls_ctl_json_number(file, "size", 0) + (int64_t)LS_BLOCK_BYTES - 1) /
           (int64_t)LS_BLOCK_BYTES;
}

static enum ls_rc place_hashes(const struct ls_backup *b, const struct ls_blocks *all,
                               const json_t *by_number, struct ls_error *err)
{
    size_t last = ls_catalog_layers(b) - 1, got = 0;
    LS_AUTO char *stem = ls_catalog_name(b, last, "blocks");
    LS_AUTO_BY(ls_parts_close)
    struct ls_parts_reader r = ls_parts_open(b->bucket, stem, ls_catalog_parts(b, last, "blocks"));
    struct ls_block block;
    enum ls_rc rc;

    while ((rc = ls_parts_read(&r, &block, sizeof(block), &got, err)) == LS_OK && got > 0) {
        const json_t *file = json_array_get(by_number, block.file);

        if (got < sizeof(block) || ls_ctl_json_number(file, "number", -1) != block.file ||
            block.number >= blocks_of(file)) {
            return ls_error_set(err, LS_E_CORRUPT, "%s/%s is corrupt", ls_bucket_url(b->bucket),
                                stem);
        }
        uint64_t at = (uint64_t)ls_ctl_json_number(file, "first", 0) + block.number;
        LS_TRY(ls_file_write_at(all->fd, &block.hash, sizeof(block.hash), at * sizeof(block.hash),
                                WHAT, err));
    }
    return rc;
}

enum ls_rc ls_blocks_fetch(const struct ls_backup *b, struct ls_blocks *out, struct ls_error *err)
{
    json_t *file;
    const char *name;
    int64_t first = 0;

    *out = (struct ls_blocks){.fd = -1};
    LS_TRY(ls_blocks_read_files(b, &out->files, err));
    json_auto_t *by_number = json_array();
    json_object_foreach(out->files, name, file)
    {
        json_object_set_new(file, "first", json_integer(first));
        json_array_append(by_number, file);
        first += blocks_of(file);
    }
    LS_TRY(ls_service_temp_dir(&out->dir, err));
    LS_TRY(ls_scratch_open(out->dir, &out->fd, err));
    return place_hashes(b, out, by_number, err);
}

void ls_blocks_free(struct ls_blocks *all)
{
    if (all->dir != NULL) {
        ls_file_close(all->fd);
        ls_service_remove_dir(all->dir);
    }
    free(all->dir);
    json_decref(all->files);
    *all = (struct ls_blocks){};
}

/* A hash that cannot be read only makes the backup larger. */
bool ls_blocks_have(const struct ls_blocks *all, const char *path, const struct ls_block *block)
{
    const json_t *file = json_object_get(all->files, path);
    uint64_t at = (uint64_t)ls_ctl_json_number(file, "first", 0) + block->number;
    struct ls_hash128 hash;
    size_t got = 0;

    return block->number < blocks_of(file) &&
           ls_file_read_at(all->fd, &hash, sizeof(hash), at * sizeof(hash), &got, WHAT, NULL) ==
               LS_OK &&
           got == sizeof(hash) && ls_hash128_equal(hash, block->hash);
}
