/* Finds what the row events of a write-set do to one table. */
#ifndef LS_BINLOG_TABLE_USE_H
#define LS_BINLOG_TABLE_USE_H

#include "wsrep/base/hash.h"

enum ls_table_use {
    LS_USE_READS,  /* they change none of its rows */
    LS_USE_WRITES, /* they only insert */
    LS_USE_SCANS,  /* they update or delete, so an applier has to search for rows */
};

enum ls_table_use ls_table_use_of(struct ls_piece events, const char *db, const char *table);

#endif
