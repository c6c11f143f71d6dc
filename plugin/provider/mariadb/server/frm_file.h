/* Finds a table's .frm file in the data directory. */
#ifndef LS_PROVIDER_MARIADB_SERVER_FRM_FILE_H
#define LS_PROVIDER_MARIADB_SERVER_FRM_FILE_H

#include "plugin/provider/mariadb/formats/frm.h"

#include "wsrep/base/hash.h"

#define LS_FRM_PATH_SIZE 1024

/* Writes "schema/table" in the encoding of file names, which is also InnoDB's name of the table. */
bool ls_frm_path(const char *schema, const char *table, char out[LS_FRM_PATH_SIZE]);
/* Decodes such a path. Returns false unless the names give that path again. */
bool ls_frm_names(const char *path, char schema[LS_IDENTIFIER_SIZE],
                  char table[LS_IDENTIFIER_SIZE]);

/* These call the functions of frm.h on the table's file. They return false also if that
 * cannot be read. */
bool ls_frm_read(const char *schema, const char *table, unsigned index_number, struct ls_frm *out);
bool ls_frm_read_named(struct ls_piece schema, struct ls_piece table, unsigned index_number,
                       struct ls_frm *out);
bool ls_frm_read_path(const char *path, unsigned index_number, struct ls_frm *out);
bool ls_frm_read_link(const char *path, char *const *names, size_t count, struct ls_fk_link *out);
bool ls_frm_read_columns(const char *path, char *const *names, size_t count,
                         struct ls_index_part *out);
bool ls_frm_read_values(const char *schema, const char *table, ls_frm_value_test *test);

/* Whether the table or view has a file with this extension, such as "TRG" for its triggers. */
bool ls_frm_has_file(const char *schema, const char *table, const char *extension);
/* Whether the table is known to have no .frm file. The names must need no encoding. */
bool ls_frm_is_missing(const char *schema, const char *table);

#endif
