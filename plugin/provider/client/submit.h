/* Sends a local write-set and waits for its certification result. */
#ifndef LS_PROVIDER_CLIENT_SUBMIT_H
#define LS_PROVIDER_CLIENT_SUBMIT_H

#include "plugin/provider/order/trx.h"
#include "wsrep/api/wsrep_api.h"

#include <stddef.h>
#include <stdint.h>

struct ls_provider;

/* How a write-set waits for flow control. */
enum ls_submit_wait {
    LS_SUBMIT_UNTIL_ABORTED, /* a transaction */
    LS_SUBMIT_UNTIL_KILLED,  /* a client's TOI statement, which cannot be BF-aborted */
    LS_SUBMIT_UNTIL_SENT,    /* a TOI statement that the other nodes need in any case */
    LS_SUBMIT_AT_ONCE,       /* its client holds locks that an applier may be waiting for */
};

/* Adds the server's keys to a builder, with the given type. */
enum ls_rc ls_submit_add_keys(struct ls_ws_builder *b, const wsrep_key_t *keys, size_t count,
                              enum ls_key_type type);
/* Sends the write-set and waits until the transaction is decided; its state gives the outcome.
 * Returns LS_OK, or why nothing was sent (the state is then ABORTED). */
enum ls_rc ls_submit_and_wait(struct ls_provider *p, struct ls_trx *trx, uint32_t flags,
                              uint64_t trx_id, enum ls_submit_wait wait);
void ls_submit_fill_meta(struct ls_provider *p, const struct ls_trx *trx, uint64_t trx_id,
                         wsrep_trx_meta_t *meta);
void ls_submit_clear_meta(wsrep_trx_meta_t *meta);

#endif
