/* The tables that an applier opens for a write-set's row events, which may be any bytes. */
#ifndef LS_PROVIDER_MARIADB_TABLE_MAPS_H
#define LS_PROVIDER_MARIADB_TABLE_MAPS_H

#include "wsrep/base/cursor.h"
#include "wsrep/base/hash.h"

/* Database and table of the next table map event. False at the end. */
bool ls_table_maps_next(struct ls_reader *events, struct ls_piece names[2]);

#endif
