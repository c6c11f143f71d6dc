/* Repairs a MyISAM table whose last rows a crash has hidden, before the node re-applies anything to
 * it. MyISAM writes a table's header only when no session has the table locked. After a crash the
 * server ignores the later rows, its own check accepts that, and the next inserts overwrite
 * them. */
#ifndef LS_PROVIDER_APPLY_HIDDEN_ROWS_H
#define LS_PROVIDER_APPLY_HIDDEN_ROWS_H

#include "wsrep/base/hash.h"
#include "wsrep/os/thread.h"

struct ls_hidden_rows {
    ls_mutex lock;    /* held while a table is checked */
    uint64_t *tables; /* the names of those that were; for free() */
    size_t count;
};

/* Checks each table of these events, unless that was done before, and repairs it if it has hidden
 * rows. Returns when all of them are checked. */
void ls_hidden_rows_recover(struct ls_hidden_rows *h, struct ls_piece events);

#endif
