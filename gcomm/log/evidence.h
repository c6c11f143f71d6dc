/* Summarises an identity and an open write-set log for the start's decision (gcomm/core/start.h).
 */
#ifndef LS_LOG_EVIDENCE_H
#define LS_LOG_EVIDENCE_H

#include "gcomm/core/start.h"
#include "gcomm/log/identity.h"
#include "gcomm/log/log.h"

struct ls_evidence_source {
    const struct ls_identity *identity;
    enum ls_rc identity_state; /* as ls_identity_open() gives it */
    struct ls_log *log;        /* NULL: it is too corrupt to be opened */
    bool damaged;              /* as ls_log_open() gives it */
    bool rebooted;
    bool beside_database;
    const struct ls_lineage *view; /* that the database has stored; may be NULL */
};

/* config, which may be NULL, receives the log's last configuration. */
void ls_evidence_collect(const struct ls_evidence_source *from, struct ls_start_files *out,
                         struct ls_config *config);

/* The seqno of the newest write-set that is known to be committed: it has passed certification
 * here, or the database is at or past it. Undefined: the recent segments have none. */
int64_t ls_evidence_committed(struct ls_log *log, int64_t position);

#endif
