/* Writes the files of a backup in a bucket, layer over layer. They still need mariabackup's prepare
 * step. */
#ifndef LS_CTL_ARCHIVE_STORE_UNPACK_H
#define LS_CTL_ARCHIVE_STORE_UNPACK_H

#include "plugin/ctl/archive/store/store.h"

/* dir must exist. With NULL it only reads and checks every object. LS_E_CORRUPT names the damaged
 * object or file. */
enum ls_rc ls_unpack(const struct ls_backup *b, const char *dir, struct ls_error *err);

#endif
