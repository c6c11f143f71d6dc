/* The joiner's wait for an SST.
 *
 *   IDLE --begin--> ASKING --granted--> GRANTED --sent--> SENT
 *                    ^  |                  ^
 *                ask |  | refused          | granted
 *                    |  v                  |
 *                   REFUSED ---------------+
 *
 * The server's sst_received leads from each state but IDLE to RECEIVED: it may come before the
 * cluster has answered (trap 33). The end of the wait leads back to IDLE. */
#ifndef LS_PROVIDER_TRANSFER_SST_STATE_H
#define LS_PROVIDER_TRANSFER_SST_STATE_H

enum ls_sst_state {
    LS_SST_IDLE = 0,
    LS_SST_ASKING,  /* the request is not ordered yet */
    LS_SST_REFUSED, /* it was ordered, and there was no donor */
    LS_SST_GRANTED, /* it depends on the donor now */
    LS_SST_SENT,    /* the donor has finished: what becomes of it no longer matters */
    LS_SST_RECEIVED,
    LS_SST_STATE_COUNT,
};

enum ls_sst_state_event {
    LS_SST_ON_BEGIN,
    LS_SST_ON_ASK,
    LS_SST_ON_REFUSED,
    LS_SST_ON_GRANTED,
    LS_SST_ON_SENT,
    LS_SST_ON_RECEIVED,
    LS_SST_ON_END,
};

/* False: the state stays as it is. */
bool ls_sst_state_move(enum ls_sst_state *state, enum ls_sst_state_event event);
/* Whether the joiner has to go on asking. */
bool ls_sst_state_needs_donor(enum ls_sst_state state);

#endif
