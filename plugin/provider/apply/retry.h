/* Applies rows again after an error that says nothing about the data; see rule 26 (votes on
 * errors). The server has rolled them back, and orders an empty transaction in their place. That
 * one stores no position and does not pass the commit order, so the node is stalled until an
 * attempt succeeds. A TOI statement is repeated in the same way. failure_rule.h says when.
 *
 *     do {
 *         ls_retry_begin(&retry);
 *         the server applies the rows, and calls the commit order, which asks this file
 *     } while (ls_retry_end(p, &retry)); */
#ifndef LS_PROVIDER_APPLY_RETRY_H
#define LS_PROVIDER_APPLY_RETRY_H

#include "plugin/provider/apply/votes.h"

#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/hash.h"

#include <stdint.h>

struct ls_ddl_run;
struct ls_error;
struct ls_provider;
struct ls_remote_toi;

/* The caller sets the fields before `failures`. */
struct ls_retry {
    int64_t seqno;
    uint32_t flags;       /* of the write-set */
    struct ls_piece rows; /* its events */
    bool is_replay;
    bool after_crash; /* reapply.h then takes all errors but known shortages */
    struct ls_provider *provider;
    struct ls_uuid origin; /* of an applier's rows, like the next */
    uint64_t incarnation;
    struct ls_remote_toi *statement; /* NULL for rows */
    unsigned failures;               /* the attempts that have failed so far */
    struct ls_failure failure;       /* of the last one */
    bool is_withheld; /* this attempt has a local error, so its position is not stored */
    bool has_failed;  /* the server has confirmed that */
    bool is_marked; /* grastate.dat shows no position, because the server has stored a wrong one */
};

/* Before the first attempt of a node without patches, where a failed one makes a crash cost an SST.
 * Waits while the binary log's cache would lack disk space for the rows. */
void ls_retry_await_space(struct ls_provider *p, const struct ls_retry *r);
/* For a TOI statement on such a node, which has no second attempt: the first takes a GTID. Returns
 * whether the server could not write the files of its tables now, and then sets `err`. */
bool ls_retry_lacks_files(struct ls_provider *p, const struct ls_ddl_run *r, struct ls_error *err);
/* Has an applier wait while the server could not write the files of a TOI statement's tables. */
void ls_retry_await_files(struct ls_provider *p, const struct ls_ddl_run *r);

/* Begins an attempt on this thread. */
void ls_retry_begin(struct ls_retry *r);
/* Ends the attempt. Returns true, after a pause, if another must follow. If the node shuts down or
 * disconnects first, it applies nothing from this seqno on, and keeps its position. */
bool ls_retry_end(struct ls_provider *p, struct ls_retry *r);

/* Returns true if the write-set has failed for the cluster, and needs no further attempt. It then
 * counts as having failed here, and the server must only store its position. */
bool ls_retry_gives_up(const struct ls_retry *r);

/* Returns true if this thread's attempt will be repeated, and then keeps the server from storing a
 * position. Call it when the server enters the commit order. */
bool ls_retry_withholds_position(void);
/* Whether this error belongs to an attempt that will be repeated, whose seqno must then not pass.
 * Call it when the server leaves the commit order. */
bool ls_retry_takes_error(const wsrep_buf_t *error);
/* Returns true if this seqno follows one that the node has stopped applying, and then keeps the
 * server from storing it. The commit must fail. Call it when the commit has its turn in the
 * order. */
bool ls_retry_bars_commit(struct ls_provider *p, int64_t seqno);

/* Calls ls_votes_settle() for this thread's rows, whose position the server has stored. It fills in
 * the error, its cause and the trace; f.report must be set. */
enum ls_failure_step ls_retry_settle(struct ls_provider *p, struct ls_failure f);

#endif
