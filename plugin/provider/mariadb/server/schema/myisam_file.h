/* Reads the header of a MyISAM table in the data directory. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_MYISAM_FILE_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_MYISAM_FILE_H

#include "wsrep/base/hash.h"

/* Whether the table's data file is longer than its header says. False also for a partitioned
 * table, for another engine, and if a file cannot be read. */
bool ls_myisam_has_tail(struct ls_piece schema, struct ls_piece table);

#endif
