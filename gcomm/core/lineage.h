/* Decides whether a database without a write-set log is part of the cluster's history (rule 31). */
#ifndef LS_CORE_LINEAGE_H
#define LS_CORE_LINEAGE_H

#include "gcomm/core/internal.h"

/* The number of the view that follows `next`, whose is_bootstrap is set. */
int64_t core_lineage_next_view(struct ls_core *c, const struct ls_config *next);
/* Makes the next view point to the one in force. Call it before `next` is adopted. */
void core_lineage_link(const struct ls_core *c, struct ls_config *next);
/* The same for the first view of a log that starts at this node's database. */
void core_lineage_link_database(const struct ls_core *c, struct ls_config *first, int64_t seqno);

/* The seqno after which the joiner needs the log; -1 if it offered no position in this cluster. */
int64_t core_lineage_wanted(const struct ls_core *c, const struct peer *p);
/* Leader: adds the result to a WELCOME without from_log, and moves its base back to the joiner's
 * database if that is proven. */
void core_lineage_answer(struct ls_core *c, struct peer *p, struct ls_msg *welcome);
/* Whether the cluster has another entry in place of the joiner's last commit, or cannot confirm
 * that of an arbitrator. `config` admits the joiner. */
bool core_lineage_lacks_commit(struct ls_core *c, const struct peer *p,
                               const struct ls_config *config);

/* Joiner: adds the last committed write-set of its log to a JOIN, if the peer understands it. */
void core_lineage_name_commit(struct ls_core *c, const struct peer *p, struct ls_msg *join);
/* Joiner: adds its lineage to a JOIN, if it has one and the peer understands it. */
void core_lineage_offer(const struct ls_core *c, struct ls_msg *join);
/* Joiner: logs the leader's answer, and returns what becomes of the database. diverged: this node's
 * log has commits that the cluster lacks. */
enum ls_data_fate core_lineage_on_welcome(struct ls_core *c, const struct ls_msg *m, bool diverged);

/* `config` admits the joiner. If its database is proven, that continues after *base. */
enum ls_lineage_result core_lineage_check(struct ls_core *c, const struct peer *p,
                                          const struct ls_config *config, struct ls_log_pos *base);

/* Whether this node's JOIN must wait until the peer has announced its epoch, on which the last
 * commit in it depends. */
bool core_lineage_needs_epoch(const struct ls_core *c, const struct peer *p);

#endif
