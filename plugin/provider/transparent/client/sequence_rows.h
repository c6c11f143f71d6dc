/* Brings the nodes' rows of each sequence up to the highest one when cluster.transparent has been
 * turned on; see rule 67 (sequences). Before that, a node could reserve values in a transaction
 * that was rolled back or is still open, and only its own row has them. */
#ifndef LS_PROVIDER_TRANSPARENT_CLIENT_SEQUENCE_ROWS_H
#define LS_PROVIDER_TRANSPARENT_CLIENT_SEQUENCE_ROWS_H

#include "wsrep/base/hash.h"

struct ls_provider;
struct ls_sequence_rows;

/* Starts the thread that does this work. If that fails, it logs a warning and still returns. */
struct ls_sequence_rows *ls_sequence_rows_start(struct ls_provider *p);
/* Ends the thread, and frees `r`. */
void ls_sequence_rows_stop(struct ls_sequence_rows *r);

/* Has the server close a sequence, and so forget the values in its cache; see rule 70 (members
 * whose servers differ). The caller's statement has that sequence open, so the closing comes later.
 * Returns once new statements wait for it. */
void ls_sequence_rows_drop_cache(struct ls_sequence_rows *r, const struct ls_piece name[2]);

#endif
