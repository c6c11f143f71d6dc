/* The shapes of the indexes that this server writes to (key_shape.h), without a lock or a file read
 * for each row.
 *
 * The provider does not see all DDL: not that under wsrep_on=OFF or RSU. But the server cannot
 * write a row under a new definition before it has opened the new .frm file, and it counts the
 * files that it opens (Opened_files). An entry is valid only while that count stays the same. The
 * statement's metadata lock keeps the file from changing while it is read. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SHAPE_CACHE_H
#define LS_PROVIDER_MARIADB_SERVER_SHAPE_CACHE_H

#include "plugin/provider/mariadb/formats/key_shape.h"

#include "wsrep/base/hash.h"

/* Any thread. False: the table's definition cannot be read. A number that is no index of the table,
 * as the first byte of a row's digest may be, has nothing to trim. */
bool ls_shape_cache_get(struct ls_piece schema, struct ls_piece table, uint8_t index_number,
                        struct ls_key_shape *out);

/* Invalidates all entries, at the end of a TOI statement. A foreign key check reads the parent
 * without opening its file, and may have read it in the middle of that statement. */
void ls_shape_cache_forget(void);

#endif
