/* Reports a client that leaves without a commit after it has written a converted table
 * (cluster.other_engines=convert). The storage engine that it asked for would have kept those rows.
 */
#ifndef LS_PROVIDER_CLIENT_CONVERTED_WRITES_H
#define LS_PROVIDER_CLIENT_CONVERTED_WRITES_H

#include <stdint.h>

struct ls_trx;

/* Logs and counts a transaction that this thread has rolled back, if its session is ending and it
 * has written a converted table. */
void ls_converted_writes_note_rollback(const struct ls_trx *trx);
/* Returns how many such transactions there have been since the start. */
uint64_t ls_converted_writes_rollbacks(void);

#endif
