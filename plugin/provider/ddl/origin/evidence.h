/* Asks the server what facts.h and step.h of plugin/records need to know about the TOI statement of
 * this thread's connection: once before it is ordered, and once when it has ended. */
#ifndef LS_PROVIDER_DDL_ORIGIN_EVIDENCE_H
#define LS_PROVIDER_DDL_ORIGIN_EVIDENCE_H

#include "plugin/provider/ddl/driver.h"
#include "plugin/provider/ddl/origin/request.h"

/* The write-set flags of a statement that waits for its clearance (rule 29). */
#define LS_DDL_FLAGS_HELD (LS_WS_HELD | LS_WS_CONFIRMS | LS_WS_PROMPT)

/* Completes r->toi, once unsafe.h has examined the statement. */
void ls_evidence_before(struct ls_provider *p, struct ls_ddl_request *r);
/* error: what the server has passed to the provider. */
struct ls_ddl_ending ls_evidence_after(struct ls_provider *p, const struct ls_ddl_request *r,
                                       const wsrep_buf_t *error);

#endif
