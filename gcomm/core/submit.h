/* Orders each submission at most once (rules 4 and 5). */
#ifndef LS_CORE_SUBMIT_H
#define LS_CORE_SUBMIT_H

#include "gcomm/core/internal.h"

#define OWN_MAX (LS_CORE_MAX_PENDING + LS_CORE_MAX_BIG)
constexpr int64_t BULK_CHECK_US = 1'000'000;
constexpr int64_t BULK_RESEND_US =
    5'000'000; /* plus 4 us a byte: then an unconfirmed payload is sent again */

/* Bytes of the large payloads that are known here and not yet ordered. */
uint64_t core_submit_big_bytes_waiting(struct ls_core *c);
void core_submit_on_event(struct ls_core *c, const struct ls_event *ev);
void core_submit_on_cancel(struct ls_core *c, uint64_t id);
void core_submit_on_message(struct ls_core *c, struct peer *p, const struct ls_msg *m);
void core_submit_cancelled_tick(struct ls_core *c);
void core_submit_resend(struct ls_core *c);
/* A peer has connected: sends it the payloads that it lacks. fresh: it has restarted, and holds
 * none. */
void core_submit_bulk_resend(struct ls_core *c, const struct ls_uuid *to, bool fresh);
void core_submit_bulk_tick(struct ls_core *c);
void core_submit_appended(struct ls_core *c, const struct ls_entry *e);
void core_submit_truncated(struct ls_core *c, uint64_t index);
void core_submit_committed(struct ls_core *c, uint64_t index);
void core_submit_drop_all(struct ls_core *c);
bool core_submit_create(struct ls_core *c);
void core_submit_destroy(struct ls_core *c);
void core_submit_forget_ids(struct peer *p); /* the ids accepted from it */
void core_submit_new_term(struct ls_core *c);
/* A peer's HELD about a large payload of this node. */
void core_submit_own_held(struct ls_core *c, const struct peer *p, const struct ls_msg *m);

#endif
