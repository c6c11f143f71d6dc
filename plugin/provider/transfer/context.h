/* The state that this node keeps as a joiner or a donor. */
#ifndef LS_PROVIDER_TRANSFER_CONTEXT_H
#define LS_PROVIDER_TRANSFER_CONTEXT_H

#include "wsrep/base/uuid.h"

#include <stdbool.h>
#include <stdint.h>

/* The joiner's side of a state transfer. Guarded by `lock`. */
struct ls_sst_wait {
    bool active;         /* an applier waits in joiner.c */
    bool answered;       /* our request came back in the order */
    bool granted;        /* and there was a donor */
    uint64_t granted_at; /* index of the request */
    struct ls_uuid donor;
    uint64_t donor_incarnation;
    char why[200]; /* why none */
    bool sent;     /* the donor has done its part: what becomes of it does not matter any more */
    bool received; /* the server called sst_received */
    int rcode;
    struct ls_gtid position;
    char failure[200]; /* it cannot succeed any more */
};

struct ls_transfer_context {
    struct ls_sst_wait sst;
    char donor_list[512]; /* wsrep_sst_donor, as connect gave it */
    uint64_t copied_at;   /* index of the request for the last SST; 0: there was none */
    bool donation_ended;  /* the latest donation. Guarded by `lock`. */
};

struct ls_transfer_context *ls_transfer_context_create(void);
/* Before each connection. `lock` is held. */
void ls_transfer_context_reset(struct ls_transfer_context *c, const char *donors);
void ls_transfer_context_destroy(struct ls_transfer_context *c);

#endif
