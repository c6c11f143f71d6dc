/* Runs plugin/records/step.h for the provider's threads: keeps the records under the provider's
 * lock, waits, submits words, and does around a statement what origin and applier do alike. */
#ifndef LS_PROVIDER_DDL_DRIVER_H
#define LS_PROVIDER_DDL_DRIVER_H

#include "plugin/provider/ddl/run.h"
#include "plugin/records/step.h"

struct ls_provider;
struct ls_ws_header;

/* At each connection. */
void ls_ddl_connect(struct ls_provider *p);
/* [D] A TOI statement has passed certification. */
void ls_ddl_ordered(struct ls_provider *p, const struct ls_entry *e, const struct ls_ws_header *h,
                    bool own);
/* [D] */
void ls_ddl_deliver(struct ls_provider *p, const struct ls_clearance *c);
/* [D] The stream does not continue where it ended, and may lack a word that this node needs. If so,
 * the node leaves. */
void ls_ddl_gap(struct ls_provider *p);
/* Five times a second, [loop]. */
void ls_ddl_tick(struct ls_provider *p);

/* Repeats the event until the statement need not wait, and acts on all else that the steps say.
 * An applier waits also without a primary component, and shows the server that loss through
 * recv_ctx. It gets LS_NEXT_WAIT if the connection ends first, and the node applies nothing more.
 */
enum ls_ddl_next ls_ddl_drive(struct ls_provider *p, int64_t seqno, struct ls_ddl_event ev,
                              void *recv_ctx);

/* Sets the mark of rule 22. compares: the caller needs `before`. */
void ls_ddl_run_prepare(struct ls_provider *p, struct ls_ddl_run *r, bool compares);
/* Around the execution. The end comes before the seqno passes, and notes the outcome. */
void ls_ddl_run_begin(struct ls_provider *p, const struct ls_ddl_run *r);
enum ls_ddl_next ls_ddl_run_end(struct ls_provider *p, struct ls_ddl_run *r,
                                const struct ls_ddl_ending *e);

/* Returns the error that the statement will have here for lack of a table; 0: none, or unknown. An
 * applier that cannot see errors calls it before the execution. */
unsigned ls_ddl_foresee_missing_table(const struct ls_provider *p, const struct ls_ddl_run *r);

#endif
