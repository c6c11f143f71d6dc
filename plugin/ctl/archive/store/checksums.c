/* See checksums.h. */
#include "plugin/ctl/archive/store/checksums.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/os/folder.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"
#include "wsrep/os/scratch.h"
#include "wsrep/os/tree.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define FILES "files.json"
constexpr size_t BLOCK_BYTES = 1 << 20;
#define HOLE_BYTES 4096
#define SPACE_FLAGS_AT 54 /* in the first page of an InnoDB file: 32 bits, big endian */

struct digest {
    const char *copy;
    uint8_t *block;
    uint64_t sum; /* of each entry's hash, so that the order of the walk does not matter */
    json_t *files;
    int64_t done, total;
};

bool ls_digest_is_page_compressed(const char *name, const uint8_t *start, size_t size)
{
    if (strstr(name, ".ibd") == NULL || size < HOLE_BYTES) {
        return false;
    }
    const uint8_t *flags = start + SPACE_FLAGS_AT;
    bool full_crc32 = (flags[3] & 0x10) != 0;
    return full_crc32 ? (flags[3] & 0xe0) != 0 /* an algorithm */ : (flags[1] & 1) != 0;
}

enum ls_rc ls_write_with_holes(int fd, const uint8_t *data, size_t size, uint64_t at,
                               bool overwrites, const char *what, struct ls_error *err)
{
    static const uint8_t zeros[HOLE_BYTES];

    for (size_t i = 0; i < size; i += HOLE_BYTES) {
        size_t piece = size - i < HOLE_BYTES ? size - i : HOLE_BYTES;
        bool empty = memcmp(data + i, zeros, piece) == 0;

        if (!empty || overwrites) {
            LS_TRY(ls_file_write_at(fd, data + i, piece, at + i, what, err));
        }
        if (empty && overwrites) {
            ls_scratch_release(fd, at + i, piece);
        }
    }
    return LS_OK;
}

/* to is -1 without a copy. */
static enum ls_rc digest_bytes(struct digest *d, const struct ls_folder_entry *e, int from, int to,
                               uint64_t *hash, struct ls_error *err)
{
    size_t got = BLOCK_BYTES;
    bool sparse = false;

    for (uint64_t at = 0; got == BLOCK_BYTES; at += got) {
        LS_TRY(ls_check_interrupt(err));
        LS_TRY(ls_file_read_at(from, d->block, BLOCK_BYTES, at, &got, e->path, err));
        sparse = at == 0 ? ls_digest_is_page_compressed(e->relative, d->block, got) : sparse;
        if (to >= 0 && sparse) {
            LS_TRY(ls_file_set_size(to, at + got, d->copy, err));
            LS_TRY(ls_write_with_holes(to, d->block, got, at, false, d->copy, err));
        } else if (to >= 0) {
            LS_TRY(ls_file_write_at(to, d->block, got, at, d->copy, err));
        }
        *hash = ls_hash64_seeded(d->block, got, *hash);
        d->done += (int64_t)got;
        ls_ctl_progress(d->done, d->total, "bytes", "%s the backup",
                        to >= 0 ? "Copying" : "Checking");
    }
    return LS_OK;
}

static enum ls_rc digest_entry(void *ctx, const struct ls_folder_entry *e, struct ls_error *err)
{
    struct digest *d = ctx;
    LS_AUTO char *copy = d->copy != NULL ? ls_ctl_format("%s/%s", d->copy, e->relative) : NULL;
    uint64_t hash = ls_hash64(e->relative, strlen(e->relative));
    LS_AUTO_FD int from = -1, to = -1;

    if (copy != NULL && !(e->is_dir && ls_file_exists(copy))) { /* as lost+found may */
        LS_TRY(e->is_dir ? ls_tree_make_dir(copy, LS_TREE_PRIVATE, err)
                         : ls_folder_create_file(copy, &to, err));
    }
    if (!e->is_dir) {
        LS_TRY(ls_file_open(e->path, LS_FILE_READ, &from, err));
        LS_TRY(digest_bytes(d, e, from, to, &hash, err));
    }
    d->sum += hash;
    json_auto_t *name = ls_ctl_json_text(e->relative);
    json_object_set_new(d->files, json_string_value(name), json_sprintf("%016" PRIx64, hash));
    return LS_OK;
}

/* Sets d->sum, and fills d->files. */
static enum ls_rc digest_all(const struct ls_backup *b, struct digest *d, struct ls_error *err)
{
    LS_AUTO char *data = ls_ctl_format("%s/data", b->dir);

    d->block = ls_alloc(BLOCK_BYTES);
    enum ls_rc rc = ls_folder_walk(data, digest_entry, d, err);
    ls_ctl_progress_end();
    free(d->block);
    return rc;
}

enum ls_rc ls_digest_record(const struct ls_backup *b, struct ls_error *err)
{
    json_auto_t *files = json_object();
    struct digest d = {.files = files, .total = ls_backup_size(b->dir)};

    LS_TRY(digest_all(b, &d, err));
    json_object_set_new(b->record, "bytes", json_integer(d.done));
    json_object_set_new(b->record, "digest", json_sprintf("%016" PRIx64, d.sum));
    return ls_store_write_json(b->dir, FILES, files, err);
}

json_t *ls_digest_files(const struct ls_backup *b)
{
    json_t *files = NULL;

    (void)ls_store_read_json(b->dir, FILES, &files, NULL);
    return files;
}

static void name_damage(const struct ls_backup *b, json_t *found)
{
    json_auto_t *wanted = ls_digest_files(b);
    json_t *hash;
    const char *name;

    json_object_foreach(wanted, name, hash)
    {
        if (!json_equal(hash, json_object_get(found, name))) {
            ls_ctl_warn("%s/data/%s %s", b->dir, name,
                        json_object_get(found, name) != NULL ? "has changed" : "is missing");
        }
    }
    json_object_foreach(found, name, hash)
    {
        if (wanted != NULL && json_object_get(wanted, name) == NULL) {
            ls_ctl_warn("%s/data/%s was added", b->dir, name);
        }
    }
}

enum ls_rc ls_digest_check(const struct ls_backup *b, const char *copy, struct ls_error *err)
{
    json_auto_t *files = json_object();
    struct digest d = {copy, .files = files, .total = ls_ctl_json_number(b->record, "bytes", 0)};

    LS_TRY(digest_all(b, &d, err));
    if (d.sum == strtoull(ls_ctl_json_get(b->record, "digest"), NULL, 16)) {
        return LS_OK;
    }
    name_damage(b, files);
    return ls_error_set(err, LS_E_CORRUPT, "the files of backup %s were changed or are corrupt",
                        b->name);
}
