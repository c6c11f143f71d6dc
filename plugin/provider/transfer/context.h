/* The state that this node keeps as a joiner or a donor. */
#ifndef LS_PROVIDER_TRANSFER_CONTEXT_H
#define LS_PROVIDER_TRANSFER_CONTEXT_H

#include "plugin/provider/transfer/sst_state.h"
#include "wsrep/base/uuid.h"

#include <stdbool.h>
#include <stdint.h>

/* The joiner's wait for an SST. Guarded by `lock`. */
struct ls_sst_wait {
    enum ls_sst_state state;
    uint64_t granted_at;  /* index of the request */
    struct ls_uuid donor; /* zero until it is granted */
    uint64_t donor_incarnation;
    char why[200];  /* REFUSED: why there is no donor */
    bool delivered; /* the donor has reported success, before or after sst_received */
    int rcode;      /* RECEIVED: the script's result, and what it received */
    struct ls_gtid position;
    char failure[200]; /* not empty: why the SST can no longer succeed */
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
