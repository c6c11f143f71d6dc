/* Lets a cascade into a system-versioned table write the same history on all nodes, by sending the
 * exact time of its statement (plugin/binlog/statement_time.h). */
#ifndef LS_PROVIDER_CLIENT_CASCADE_TIMES_H
#define LS_PROVIDER_CLIENT_CASCADE_TIMES_H

#include "wsrep/base/error.h"

struct ls_trx;

/* Notes the time of the running statement, which has passed a key of a versioned table. */
void ls_cascade_times_note(struct ls_trx *trx);
/* Puts the noted times into the complete write-set. */
enum ls_rc ls_cascade_times_add(struct ls_trx *trx);

#endif
