/* Steers a joiner away from donors whose SST has failed, or on which DDL has. For the applier that
 * runs the SST. */
#ifndef LS_PROVIDER_TRANSFER_FAILED_DONORS_H
#define LS_PROVIDER_TRANSFER_FAILED_DONORS_H

#include "wsrep/base/error.h"
#include "wsrep/base/uuid.h"

#include <stddef.h>

struct ls_provider;

/* Before an SST: recalls the donor that failed before the server was restarted. */
void ls_failed_donors_load(struct ls_provider *p);
/* False: that donor has failed before. */
bool ls_failed_donors_add(struct ls_provider *p, const struct ls_uuid *donor);
/* After a successful SST. */
void ls_failed_donors_clear(struct ls_provider *p);

/* The donor list for a request: wsrep_sst_donor, behind the name of a member that it allows and
 * that has not failed. If there is a choice, that is not `leader`, the writer. Only the
 * joiner can see to that, since each node learns of a new writer at its own time. LS_E_BUSY: no
 * such member is ready yet; LS_E_NOTFOUND: there is none. In both cases the list is
 * wsrep_sst_donor. `lock` is held. */
enum ls_rc ls_failed_donors_list(const struct ls_provider *p, const struct ls_uuid *leader,
                                 char *out, size_t size);
/* While there are DDL mismatches, narrows that list to one member that has none (rule 33).
 * LS_E_BUSY: it is not ready yet. Without such a member the list stays; LS_E_NOTFOUND then means
 * that this node must wait, because its own tables may be the last good ones. `lock` is held. */
enum ls_rc ls_failed_donors_avoid_mismatches(const struct ls_provider *p,
                                             const struct ls_uuid *leader, char *list, size_t size);

#endif
