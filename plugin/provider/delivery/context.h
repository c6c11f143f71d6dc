/* The state that belongs to the delivery thread. */
#ifndef LS_PROVIDER_DELIVERY_CONTEXT_H
#define LS_PROVIDER_DELIVERY_CONTEXT_H

#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdint.h>

struct ls_cert;

struct ls_delivery_context {
    struct ls_cert *cert;
    int64_t unneeded_upto;    /* write-sets up to it are in the database, and are not queued */
    int64_t overtaken_log_us; /* when an overtaken transaction may be logged again */
    _Atomic bool optimistic_pa;

    /* Guarded by `lock`. */
    uint64_t losses; /* of the primary component, as delivered */
    ls_thread thread;
    bool started; /* and must be joined */
    bool running; /* has not reached its end */
};

struct ls_delivery_context *ls_delivery_context_create(void);
/* Before each connection. `lock` is held. */
void ls_delivery_context_reset(struct ls_delivery_context *c);
void ls_delivery_context_destroy(struct ls_delivery_context *c);

#endif
