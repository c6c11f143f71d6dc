/* The hashes of the blocks of a backup's InnoDB files. An incremental backup leaves out each block
 * that the backup before it has at the same place. It thus depends on no LSN, and is right whatever
 * has happened to the node in between, such as an SST. */
#ifndef LS_CTL_ARCHIVE_STORE_BLOCKS_H
#define LS_CTL_ARCHIVE_STORE_BLOCKS_H

#include "plugin/ctl/archive/store/store.h"

constexpr size_t LS_BLOCK_BYTES = 64 << 10;

/* As the stream `blocks` has it. */
struct ls_block {
    uint32_t file, number; /* `number` in the object `files`; the offset in blocks */
    struct ls_hash128 hash;
};

/* Those of one backup, in a temporary file. {0} has none. */
struct ls_blocks {
    json_t *files; /* each has gained `first`, the place of its first hash */
    char *dir;
    int fd;
};

/* Free them in any case. */
enum ls_rc ls_blocks_fetch(const struct ls_backup *b, struct ls_blocks *out, struct ls_error *err);
void ls_blocks_free(struct ls_blocks *all);
/* Whether the backup has this block in the file of this name. */
bool ls_blocks_have(const struct ls_blocks *all, const char *path, const struct ls_block *block);

/* The object `files` of its last layer, for json_decref(): `number`, `size`, `crc` and `sparse` by
 * the file's name. LS_E_CORRUPT if the object is missing. */
enum ls_rc ls_blocks_read_files(const struct ls_backup *b, json_t **out, struct ls_error *err);

#endif
