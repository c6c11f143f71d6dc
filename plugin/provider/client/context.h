/* The state that the client threads share. */
#ifndef LS_PROVIDER_CLIENT_CONTEXT_H
#define LS_PROVIDER_CLIENT_CONTEXT_H

#include "plugin/provider/client/backoff.h"
#include "plugin/provider/client/causal.h"
#include "plugin/provider/client/conflicts.h"
#include "plugin/provider/client/replays.h"
#include "plugin/provider/mariadb/formats/deadlock_report.h"
#include "plugin/provider/order/trx.h"

#include <stdatomic.h>
#include <stdint.h>

struct ls_client_context {
    struct ls_trx_table trxs; /* by transaction id */
    struct ls_trx_table tois; /* by connection id */
    struct ls_conflicts conflicts;
    struct ls_victims victims;
    struct ls_backoff backoff;
    struct ls_replays replays;
    struct ls_deadlocks *deadlocks;
    struct ls_causal causal;
    _Atomic unsigned long current_pauser; /* see ls_sync_wait_before_pause(); 0: none */
    char pauser_account[LS_ACCOUNT_SIZE]; /* its user and host, under the node's lock */
    struct ls_sequence_rows *sequence_rows;
    _Atomic uint64_t max_ws_size;
    _Atomic int64_t fragment_log_us; /* when the refusal of streaming may be logged again */
    _Atomic int64_t unread_log_us;   /* and a table whose definition cannot be read */
};

struct ls_client_context *ls_client_context_create(void);
void ls_client_context_destroy(struct ls_client_context *c);

#endif
