/* Sends and takes the outcomes of TOI statements. ddl/rules/outcomes.h has the rules. */
#ifndef LS_PROVIDER_DDL_REPORT_H
#define LS_PROVIDER_DDL_REPORT_H

#include "plugin/provider/ddl/rules/outcomes.h"
#include "wsrep/base/error.h"

struct ls_entry;
struct ls_item;
struct ls_provider;

/* At each connection, before its replication engine is created: reads the mismatches. */
void ls_outcome_load(struct ls_provider *p);
/* Then, once the position is final. */
void ls_outcome_start(struct ls_provider *p);
/* [D] At each admission: drops the mismatches of another history. */
void ls_outcome_connected(struct ls_provider *p);
/* [D] At each view: tells new members the mismatches. */
void ls_outcome_view(struct ls_provider *p);
/* After an SST, before grastate.dat calls it complete. */
void ls_outcome_copied(struct ls_provider *p, const struct ls_uuid *donor);

/* `lock` is held while the result is used. */
const struct ls_mismatches *ls_outcome_mismatches(const struct ls_provider *p);

/* How the other nodes learn of an error. A vote needs no report. */
enum ls_ddl_report { LS_DDL_REPORT_NONE, LS_DDL_REPORT_FAILED, LS_DDL_REPORT_ABSENT };

/* A statement has failed on this node; before its seqno passes. */
void ls_outcome_failed(struct ls_provider *p, int64_t seqno, const struct ls_uuid *origin,
                       unsigned error, enum ls_ddl_report report);
/* After that on an applier, for LS_DDL_REPORT_FAILED. */
void ls_outcome_failed_late(struct ls_provider *p, int64_t seqno, const void *events, size_t size);
/* As ls_outcome_failed() if it was skipped, or this node cannot say that it has succeeded. */
void ls_outcome_unknown(struct ls_provider *p, int64_t seqno);
/* A client's statement has succeeded on this node. */
void ls_outcome_acknowledged(struct ls_provider *p, int64_t seqno);
/* [D] */
void ls_outcome_deliver(struct ls_provider *p, const struct ls_entry *e,
                        const struct ls_outcome *o);
/* Five times a second, [loop]. */
void ls_outcome_send_due(struct ls_provider *p);

/* The option ddl.dismiss. Returns when the log has it. */
enum ls_rc ls_outcome_dismiss(struct ls_provider *p, const char *value, struct ls_error *err);

/* After the view that admits this node, and so before it donates or is Synced: waits until the log
 * has confirmed its statements. A recovery source announces itself here. */
void ls_outcome_admitted(struct ls_provider *p, int64_t view_seqno);
/* For LS_ITEM_RECOVERED. inherited_upto: the position at which the database was connected. */
void ls_outcome_recovered(struct ls_provider *p, const struct ls_item *item,
                          int64_t inherited_upto);

#endif
