/* The checksums of a backup's files. `digest` in backup.json covers all names and contents, and
 * decides whether the backup is sound. files.json has one for each file, to name the damaged ones.
 */
#ifndef LS_CTL_ARCHIVE_STORE_CHECKSUMS_H
#define LS_CTL_ARCHIVE_STORE_CHECKSUMS_H

#include "plugin/ctl/archive/store/store.h"

/* Adds `bytes` and `digest` to the record, and writes files.json. */
enum ls_rc ls_digest_record(const struct ls_backup *b, struct ls_error *err);
/* files.json, whose keys are the paths of all files and folders, for json_decref(). NULL if it
 * cannot be read; release 0.2.0 wrote none. */
json_t *ls_digest_files(const struct ls_backup *b);
/* Reads all files. With `copy`, which must exist, they are also copied there. */
enum ls_rc ls_digest_check(const struct ls_backup *b, const char *copy, struct ls_error *err);

/* By the start of the file. Such a table saves its space by holes. Other files keep their blocks,
 * so that a write within them cannot meet a full disk. */
bool ls_digest_is_page_compressed(const char *name, const uint8_t *start, size_t size);
/* Writes a part of such a file. overwrites: the file may have data there already. */
enum ls_rc ls_write_with_holes(int fd, const uint8_t *data, size_t size, uint64_t at,
                               bool overwrites, const char *what, struct ls_error *err);

#endif
