/* Brings the nodes' rows of each sequence up to the highest one when cluster.transparent has been
 * turned on (rule 67). Before that, a node could reserve values in a transaction that was rolled
 * back or is still open, and only its own row has them. */
#ifndef LS_PROVIDER_CLIENT_SEQUENCE_ROWS_H
#define LS_PROVIDER_CLIENT_SEQUENCE_ROWS_H

#include "wsrep/base/hash.h"

struct ls_provider;
struct ls_sequence_rows;

struct ls_sequence_rows *ls_sequence_rows_start(struct ls_provider *p);
void ls_sequence_rows_stop(struct ls_sequence_rows *r);

/* Has the server close a sequence, and so forget the values in its cache (rule 70). The caller's
 * statement has that sequence open. This returns once new statements wait for the closing. */
void ls_sequence_rows_drop_cache(struct ls_sequence_rows *r, const struct ls_piece name[2]);

#endif
