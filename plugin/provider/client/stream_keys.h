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

#include "certification/order/order.h"
#include "wsrep/base/error.h"

struct ls_provider;
struct ls_trx;

struct ls_stream_keys {
    struct ls_trx *trx;
    bool is_open; /* the write-set is a fragment, and more will follow */
    uint8_t node; /* the number in its presence keys */
    enum ls_rc rc;
};

/* Returns the state for adding these keys to one write-set, which has these flags. */
struct ls_stream_keys ls_stream_keys_begin(struct ls_provider *p, struct ls_trx *trx,
                                           uint32_t flags);
/* Adds the keys for a row event on the table with this schema and name. */
void ls_stream_keys_add(struct ls_stream_keys *k, const struct ls_piece names[2],
                        const struct ls_table_traits *table, const struct ls_table_write *write);
/* Adds the keys for the tables that cascades may have written, which have no events. */
void ls_stream_keys_add_cascades(struct ls_stream_keys *k, bool changes_referenced);

#endif
