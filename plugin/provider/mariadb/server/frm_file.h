/* Finds a table's .frm file in the data directory. */
#ifndef LS_PROVIDER_MARIADB_SERVER_FRM_FILE_H
#define LS_PROVIDER_MARIADB_SERVER_FRM_FILE_H

#include "plugin/provider/mariadb/formats/frm.h"

/* Calls ls_frm_parse() on the table's file. Returns false also if that cannot be read. */
bool ls_frm_read(const char *schema, const char *table, unsigned index_number, struct ls_frm *out);

#endif
