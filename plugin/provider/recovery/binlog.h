/* Keeps each transaction in the binary log once, although a crash can take InnoDB further back than
 * the binary log; see rule 46 (the binary log at a recovery). Without log_bin these functions do
 * nothing.
 *
 * The *mark* is the file lockstep-binlog.dat. It names the first file of the binary log that can be
 * ahead of InnoDB. */
#ifndef LS_PROVIDER_RECOVERY_BINLOG_H
#define LS_PROVIDER_RECOVERY_BINLOG_H

#include "plugin/provider/order/commit_plan.h"
#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/hash.h"

#include <stdint.h>

struct ls_item;
struct ls_provider;

/* Once, when the storage engines are up and before anything is applied. */
void ls_node_binlog_open(struct ls_provider *p);
/* After an SST. replaced: by a script, which has deleted the binary log or brought the donor's. */
void ls_node_binlog_copied(struct ls_provider *p, bool replaced);
/* Before this thread shows the first view to a server that bootstraps. In that callback the server
 * starts, asks for the last committed seqno, and stores its position and GTID again. The thread
 * calls ls_binlog_show_domain() when it is asked, or else after the callback. */
void ls_node_binlog_bootstraps(struct ls_provider *p);

/* Decides whether this thread logs the write-set that it is about to apply. */
void ls_node_binlog_apply_begin(struct ls_provider *p, const struct ls_item *item, uint32_t flags,
                                struct ls_piece events);
/* Has this thread log a replay as the transaction's own session would have logged it. May replace
 * *events. */
void ls_node_binlog_replay_begin(struct ls_provider *p, bool unlogged, wsrep_buf_t *events);
/* Ends what either of the two functions above has begun on this thread. */
void ls_node_binlog_apply_end(void);
/* Keeps gtid_strict_mode from refusing the TOI statement that a client is about to execute. */
void ls_node_binlog_statement_begin(struct ls_provider *p);
/* Adds what the binary log knows to the commit's traits, tells the hook how to log the commit, and
 * returns its plan, also without log_bin. Call it when this thread has entered the commit order. */
struct ls_commit_plan ls_node_binlog_commits(struct ls_provider *p, int64_t seqno,
                                             struct ls_commit_traits commit);
/* Decides how a commit without an Xid is logged, which the server writes only later. Call it when
 * this thread leaves the commit order. */
void ls_node_binlog_leaves(struct ls_provider *p, int64_t seqno);
/* Around the storing of a new view. All earlier seqnos are applied. */
void ls_node_binlog_view_begin(struct ls_provider *p, int64_t seqno);
void ls_node_binlog_view_end(struct ls_provider *p, int64_t seqno);
/* Brings InnoDB's disk up to the binary log, so that the two agree in a copy of a paused node. */
void ls_node_binlog_sync(struct ls_provider *p);
/* Moves the mark after a rotation that no commit has followed, and drives binlog_report.h and
 * binlog_report.h. Call it about once a second. It can wait for the disk. */
void ls_node_binlog_watch(struct ls_provider *p);
/* The node has disconnected, and applies nothing more. */
void ls_node_binlog_close(struct ls_provider *p);

#endif
