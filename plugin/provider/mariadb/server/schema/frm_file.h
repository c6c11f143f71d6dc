/* Finds a table's .frm file in the data directory. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_FRM_FILE_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_FRM_FILE_H

#include "plugin/provider/mariadb/formats/frm.h"

#include "wsrep/base/hash.h"

#include <stddef.h>

#define LS_FRM_PATH_SIZE 1024

enum { LS_FRM_NO_STAMP };

/* Writes "schema/table" in the encoding of file names, which is also InnoDB's name of the table. */
bool ls_frm_path(const char *schema, const char *table, char out[LS_FRM_PATH_SIZE]);
/* Decodes such a path. Returns false unless the names give that path again. */
bool ls_frm_names(const char *path, char schema[LS_IDENTIFIER_SIZE],
                  char table[LS_IDENTIFIER_SIZE]);

/* Calls ls_frm_parse() on the table's file. This and the other ls_frm_read functions return false
 * also if the file cannot be read. */
bool ls_frm_read(const char *schema, const char *table, unsigned index_number, struct ls_frm *out);
/* Does what ls_frm_read() does, for names without a final NUL. */
bool ls_frm_read_named(struct ls_piece schema, struct ls_piece table, unsigned index_number,
                       struct ls_frm *out);
/* Does what ls_frm_read() does, for a path from ls_frm_path(). */
bool ls_frm_read_path(const char *path, unsigned index_number, struct ls_frm *out);
/* Does what ls_frm_read_path() does, and gives the file's stamp, which is a hash of its bytes. */
bool ls_frm_read_stamped(const char *path, unsigned index_number, struct ls_frm *out,
                         uint64_t *stamp);
/* Returns the stamp of the table's file, or LS_FRM_NO_STAMP if that cannot be read. */
uint64_t ls_frm_read_stamp(const char *path);
/* Calls ls_frm_link() on the table's file. */
bool ls_frm_read_link(const char *path, char *const *names, size_t count, struct ls_fk_link *out);
/* Calls ls_frm_columns() on the table's file. */
bool ls_frm_read_columns(const char *path, char *const *names, size_t count,
                         struct ls_index_part *out);
/* Calls ls_frm_all_values() on the table's file. */
bool ls_frm_read_values(const char *schema, const char *table, ls_frm_value_test *test, void *ctx);
/* Calls ls_frm_any_column() on the table's file. */
bool ls_frm_read_any_column(const char *schema, const char *table, ls_frm_name_test *test,
                            void *ctx);
/* Calls ls_frm_view_query() on the view's file. */
char *ls_frm_read_view_query(const char *schema, const char *view);

/* Whether the table or view has a file with this extension, such as "TRG" for its triggers. */
bool ls_frm_has_file(const char *schema, const char *table, const char *extension);
/* Whether the table or view has a .frm file that cannot be opened now. */
bool ls_frm_is_unreadable(const char *schema, const char *table);
/* Whether the trigger is known to belong to another table than this one. */
bool ls_frm_has_lost_trigger(const char *schema, const char *table, const char *trigger);
/* Whether the table is known to have no .frm file. The names must need no encoding. */
bool ls_frm_is_missing(const char *schema, const char *table);

/* ---- the names of files ---- */

/* Encodes the name of a schema or a table as the server does for its files. */

/* Writes the file name for a name in UTF-8. Returns false if it has none, or that does not fit. */
bool ls_file_name_encode(const char *name, char *out, size_t size);

#endif
