/* Adds the keys by which certification finds the conflicts of an open stream that the server's keys
 * miss. certification/README.md gives the reasons, and certification/order/order.h the rules.
 *
 * An *exclusive table key* makes a fragment conflict with each concurrent write to that table.
 *
 * A *presence key* names a table and the stream's node. A fragment has it exclusively, and a write
 * that must not pass the stream has a shared one for each node. So presence keys of fragments never
 * conflict with each other, and neither do the writes that look for them. */
#ifndef LS_PROVIDER_CLIENT_STREAM_KEYS_H
#define LS_PROVIDER_CLIENT_STREAM_KEYS_H

struct ls_provider;
struct ls_trx;
struct ls_writes;

/* Adds these keys for a write-set's row events, and for the tables that its cascades may have
 * written. is_open: it is a fragment, and more will follow. */
void ls_stream_keys_add(struct ls_provider *p, struct ls_trx *trx, const struct ls_writes *w,
                        bool is_open);

#endif
