/* Brings the nodes' rows of each sequence up to the highest one when cluster.transparent has been
 * turned on (rule 67). Before that, a node could reserve values in a transaction that was rolled
 * back or is still open, and only its own row has them. */
#ifndef LS_PROVIDER_CLIENT_SEQUENCE_ROWS_H
#define LS_PROVIDER_CLIENT_SEQUENCE_ROWS_H

struct ls_provider;
struct ls_sequence_rows;

struct ls_sequence_rows *ls_sequence_rows_start(struct ls_provider *p);
void ls_sequence_rows_stop(struct ls_sequence_rows *r);

#endif
