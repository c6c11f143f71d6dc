/* Stores the stream of mariabackup in a bucket, as one layer of a backup. A full backup has the
 * whole stream, which mbstream can read. An incremental one lacks the unchanged blocks (blocks.h).
 * It also unpacks such layers. */
#ifndef LS_CTL_ARCHIVE_STORE_PACK_H
#define LS_CTL_ARCHIVE_STORE_PACK_H

#include "plugin/ctl/archive/bucket/parts.h"
#include "plugin/ctl/archive/store/blocks.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/archive/store/xbstream.h"

struct ls_pack {
    struct ls_backup *backup;
    struct ls_blocks base;
    struct ls_pool *pool;
    struct ls_parts_writer stream, blocks;
    char *folder, *stream_stem, *blocks_stem;
    json_t *layers, *files;
    json_t *folders;                /* its keys are those of the databases */
    int64_t bytes;                  /* of all files so far */
    int64_t redo_bytes;             /* those of the redo log among them */
    struct ls_ctl_buf galera, info; /* mariabackup's files with the position, and its options */
    struct ls_ctl_buf head;
    uint8_t block[LS_BLOCK_BYTES];
};

/* base is NULL for a full backup. With one that is damaged, it warns and makes a full backup. Close
 * it in any case. */
enum ls_rc ls_pack_open(struct ls_pack *p, struct ls_backup *b, const struct ls_backup *base,
                        struct ls_error *err);
/* Reads the source to its end. must_not_wait is as in parts.h, and gets the source's ctx. */
enum ls_rc ls_pack_take(struct ls_pack *p, const struct ls_xb_source *source,
                        bool (*must_not_wait)(void *ctx), struct ls_error *err);
/* Waits until the store has everything, and adds `layers`, `bytes` and `stored` to the record, and
 * `folders` unless they are too many. */
enum ls_rc ls_pack_finish(struct ls_pack *p, struct ls_error *err);
/* discard: tries to delete what was stored. */
void ls_pack_close(struct ls_pack *p, bool discard);

/* ---- unpacking ---- */

/* Writes the files of a backup in a bucket, layer over layer. They still need mariabackup's prepare
 * step. */

/* dir must exist. With NULL it only reads and checks every object. LS_E_CORRUPT names the damaged
 * object or file. */
enum ls_rc ls_unpack(const struct ls_backup *b, const char *dir, struct ls_error *err);

#endif
