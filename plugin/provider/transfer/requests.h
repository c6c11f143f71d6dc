/* SST requests as every member sees them in the log. Delivery thread; the caller holds `lock`,
 * except for ls_requests_deliver(). */
#ifndef LS_PROVIDER_TRANSFER_REQUESTS_H
#define LS_PROVIDER_TRANSFER_REQUESTS_H

#include "plugin/provider/node/node.h"

#include <stdint.h>

struct ls_provider;
struct ls_sst_request;

/* Its method is mysqldump. Any thread, without `lock`. */
bool ls_requests_is_dump(const struct ls_sst_request *r);
void ls_requests_check_donor(struct ls_provider *p, bool missed);
/* Forgets the transfers of this donor; NULL: of all donors that have left. */
void ls_requests_forget(struct ls_provider *p, const struct ls_uuid *donor);
void ls_requests_forget_ended(struct ls_provider *p);
struct ls_transfer *ls_requests_find(struct ls_provider *p, const struct ls_uuid *donor);
void ls_requests_end(struct ls_provider *p, const struct ls_member_state *s,
                     const struct ls_transfer *t);
void ls_requests_take_failure(struct ls_provider *p, uint64_t index,
                              const struct ls_member_state *s);
/* Chooses the donor for an ordered request. */
void ls_requests_deliver(struct ls_provider *p, const struct ls_entry *e);

#endif
