/* The ways in which a node leaves the cluster after a fault. */
#ifndef LS_PROVIDER_NODE_FATAL_H
#define LS_PROVIDER_NODE_FATAL_H

#include "wsrep/base/error.h"

#include <stdint.h>

struct ls_error;
struct ls_gtid;
struct ls_provider;

/* This node is inconsistent: marks grastate.dat and leaves the cluster. */
void ls_fatal_diverge(struct ls_provider *p, const char *why);
/* The same if the cluster has gone on without waiting for this node. The process then aborts, so
 * that its service manager restarts it. */
void ls_fatal_overruled(struct ls_provider *p, const char *why);
/* ls_fatal_diverge() after a lost vote. vote: the hash of this node's error; 0: success. */
void ls_fatal_outvoted(struct ls_provider *p, int64_t seqno, uint64_t vote);
/* Leaves with the mark of rule 22, which the caller keeps. Unlike an inconsistent database, this
 * one can still be the recovery source if no other is left. */
void ls_fatal_unconfirmed(struct ls_provider *p, const char *why);
/* A callback other than apply has failed, which changes no data: leaves the cluster and keeps the
 * position. what: the event that the server was given. */
void ls_fatal_refused(struct ls_provider *p, const char *what);
/* The SST cannot succeed and the database cannot be used: aborts the process. */
[[noreturn]] void ls_fatal_abort(struct ls_provider *p, const char *why);
/* A mark cannot be written or removed, and must be before the next step. Aborts at once, which is
 * the same as a crash before that step. Any lock may be held. */
[[noreturn]] void ls_fatal_unrecorded(const char *what, const struct ls_error *err);
/* Records this seqno and aborts the process. Call it when the server is about to roll back a commit
 * of the cluster because it cannot write its binary log. `error` is the server's. */
[[noreturn]] void ls_fatal_unlogged(struct ls_provider *p, int64_t seqno, unsigned error);
/* Checks whether a database at this position has gone on without such a commit. If so, marks
 * grastate.dat for an SST and returns false. Call it at a start, before anything is applied. */
bool ls_fatal_check_unlogged(struct ls_provider *p, const struct ls_gtid *position);
/* [D] The log or the disk has failed, and FINAL is queued. Gives the storage engine time to
 * flush, then aborts the process so that its service manager restarts it. */
[[noreturn]] void ls_fatal_end_failed(struct ls_provider *p, const char *why);
/* An applier has lost its payload. Leaves, lets the storage engine flush, and aborts; the database
 * keeps its position. */
[[noreturn]] void ls_fatal_unreadable(struct ls_provider *p, int64_t seqno);
/* The connection ends while the statement with this seqno is undecided. Nothing more is applied, as
 * on an inconsistent node, but the database keeps its position, as after a crash. */
void ls_fatal_halt(struct ls_provider *p, int64_t seqno);
/* Stops applying like ls_fatal_halt(), while the rows with this seqno wait for another attempt
 * (apply/retry.h). `is_own` says that a client of this node waits for them. */
void ls_fatal_halt_unapplied(struct ls_provider *p, int64_t seqno, bool is_own);
/* Stops applying like ls_fatal_halt(), before a statement that this server cannot execute; see rule
 * 70 (members whose servers differ). `lack` says what it cannot do. */
void ls_fatal_unable(struct ls_provider *p, int64_t seqno, const char *lack);
/* The same before the record of an earlier release's schema change that is open (rule 39). */
void ls_fatal_open_change(struct ls_provider *p, int64_t seqno);
/* Returns the cause and the remedy if the node has left by one of those two, or else NULL. */
const char *ls_fatal_unable_cause(void);

/* ---- a mark that cannot be written ---- */

/* Waits for a mark that must be on disk before the node's next step, while the server lacks
 * descriptors or space:
 *
 *     while (ls_unrecorded_waits(write_mark(&err), "that something begins", &err)) {
 *     }
 *
 * Nothing that depends on the mark has happened yet, so the node is only stalled. */

/* Returns false for LS_OK, and true after a pause if the write must be repeated. Any other error
 * than a shortage ends in ls_fatal_unrecorded(), and so does a shutdown meanwhile. */
bool ls_unrecorded_waits(enum ls_rc rc, const char *what, const struct ls_error *err);

/* Does that for a change of grastate.dat that has returned rc. */
void ls_unrecorded_await_state(struct ls_provider *p, enum ls_rc rc, const char *what,
                               struct ls_error *err);

/* Returns true after a pause if the server lacks descriptors, and is not shutting down. */
bool ls_unrecorded_waits_for_files(enum ls_rc rc, const char *what, const struct ls_error *err);

#endif
