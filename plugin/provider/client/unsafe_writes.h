/* Refuses a transaction that would leave the nodes with different rows, or reports it, as the
 * option ddl.unsafe says. */
#ifndef LS_PROVIDER_CLIENT_UNSAFE_WRITES_H
#define LS_PROVIDER_CLIENT_UNSAFE_WRITES_H

#include "wsrep/base/error.h"

struct ls_provider;
struct ls_trx;

/* Checks the DML that the write-set has as text, and adds a key for each whole table on which its
 * result depends. Sets *difference to the reason if it is unsafe. The text lasts until this
 * thread's next call. */
enum ls_rc ls_unsafe_writes_check_statements(struct ls_trx *trx, const char **difference);

/* Returns the client's error for such a reason; the text lasts until this thread's next call. Under
 * ddl.unsafe=report it logs a warning and returns NULL, and the transaction may commit. */
const char *ls_unsafe_writes_refusal(struct ls_provider *p, const char *difference);

#endif
