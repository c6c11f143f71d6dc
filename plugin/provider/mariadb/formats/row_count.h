/* Counts the rows that a write-set changes in one table. */
#ifndef LS_PROVIDER_MARIADB_FORMATS_ROW_COUNT_H
#define LS_PROVIDER_MARIADB_FORMATS_ROW_COUNT_H

#include "wsrep/base/hash.h"

/* Never too many: an event whose rows cannot be read counts as one. events: any bytes. */
uint64_t ls_row_count(struct ls_piece events, const char *db, const char *table);

#endif
