/* The node's state (enum ls_phase), and what it announces to the cluster. */
#ifndef LS_PROVIDER_NODE_STATE_H
#define LS_PROVIDER_NODE_STATE_H

#include "plugin/provider/node/node.h"

#include "sst/transport/meter.h"

#include <stdint.h>

struct ls_provider;

/* Moves the state as the event demands, and logs that. False: it stays. `lock` is held. */
bool ls_state_shift(struct ls_provider *p, enum ls_phase_event event);
bool ls_state_accepts_writes(struct ls_provider *p);
/* As ls_state_accepts_writes(), but false until the IST is applied. The IST may hold this node's
 * own write-sets whose answer was lost, and certification assumes that a node has seen its own. */
bool ls_state_accepts_commits(struct ls_provider *p);
/* Submits a STATE entry. seqno: the position, or a negative error after a failed donation; that
 * error is repeated with each end of a donation until it is known to be ordered. */
enum ls_rc ls_state_announce(struct ls_provider *p, enum ls_node_state state, bool desynced,
                             int64_t seqno);
/* Announces SYNCED once the node has caught up. */
void ls_state_check_sync(struct ls_provider *p);
/* That also waits while this function returns true. It is called without a lock. */
void ls_state_hold_sync_while(bool (*is_held)(void));
/* Recomputes the flow control limit from options, members and state. */
void ls_state_update_flow(struct ls_provider *p);

/* ---- the progress of an IST ---- */

/* Logs the progress of an IST. */

void ls_ist_begin(struct ls_provider *p, int64_t position, int64_t last);
/* The progress; its phase is LS_METER_OFF if no IST is in flight. */
void ls_ist_get(struct ls_provider *p, struct ls_meter *out);
/* About once a second. */
void ls_ist_log_progress(struct ls_provider *p);

#endif
