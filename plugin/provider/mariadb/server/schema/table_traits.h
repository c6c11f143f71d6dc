/* Gives the traits of this server's tables and the shapes of their indexes, without a lock or a
 * file read for each row.
 *
 * The provider does not see all DDL: not that under wsrep_on=OFF or RSU. But the server cannot
 * write a row under a new definition before it has opened the new .frm file, and it counts the
 * files that it opens (Opened_files). An entry is valid only while that count stays the same. The
 * statement's metadata lock keeps the file from changing while it is read. Foreign keys are not in
 * that file, but are read again whenever it is a new one (changed_tables.h). */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_TABLE_TRAITS_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_TABLE_TRAITS_H

#include "plugin/provider/mariadb/formats/frm.h"

#include "certification/keys/key_shape.h"
#include "certification/traits/traits.h"
#include "wsrep/base/hash.h"

/* Returns the table's traits with its links. After DDL it can wait as ls_foreign_keys_of() does. */
struct ls_table_traits ls_table_traits_get(struct ls_piece schema, struct ls_piece table);

/* Gets the table's traits without its links, and the shape of one index. It never waits. Returns
 * false if the definition cannot be read. A number that is no index of the table, as the first byte
 * of a row's digest may be, gets a shape with nothing to trim. */
bool ls_table_traits_get_index(struct ls_piece schema, struct ls_piece table, uint8_t index_number,
                               struct ls_table_traits *traits, struct ls_key_shape *shape);

/* Gets the table's AUTO_INCREMENT column in the same way. The number must be that of an index, or
 * 0. */
bool ls_table_traits_get_id(struct ls_piece schema, struct ls_piece table, uint8_t index_number,
                            struct ls_id_column *id);

/* Returns a bit for each column of a unique index, from the lowest, in the same way. 0: the index
 * is not unique, or the definition cannot be read. */
uint64_t ls_table_traits_unique_parts(struct ls_piece schema, struct ls_piece table,
                                      uint8_t index_number);

/* Invalidates all entries, at the end of a TOI statement. A foreign key check reads the
 * parent without opening its file, and may have read it in the middle of that statement. */
void ls_table_traits_forget(void);

#endif
