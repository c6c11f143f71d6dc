/* The fence of a migration to Galera, as a node stores it beside grastate.dat (rule 38).
 *
 * `lockstepctl migrate fence` sets the option cluster.fence to a request:
 *
 *     NODES,UUID:SEQNO,flushed|open,OWNER
 *
 * lockstep-fence.dat is one line: "held" or "lifted", "whole" or "passed", and that request. */
#ifndef LS_STATE_FENCE_H
#define LS_STATE_FENCE_H

#include "wsrep/base/error.h"
#include "wsrep/base/uuid.h"

#define LS_FENCE_OPTION "cluster.fence"
#define LS_FENCE_OFF "off"
#define LS_FENCE_FILE "lockstep-fence.dat"
#define LS_FENCE_OWNER_SIZE 128
#define LS_FENCE_TEXT_SIZE 256

struct ls_fence {
    unsigned nodes;          /* how many data nodes it covers */
    struct ls_gtid position; /* of all of them; seqno -1: the fence is not complete */
    bool flushed;            /* this node is isolated, and its database is on disk up to there */
    char owner[LS_FENCE_OWNER_SIZE];
    bool lifted; /* on this node alone, so other nodes may have been switched at the position */
    bool passed; /* an earlier fence covered more nodes, and was never called off on all of them */
};

/* Characters of the owner other than letters, digits and "@._-:" become '_'. */
void ls_fence_format_request(const struct ls_fence *f, char out[LS_FENCE_TEXT_SIZE]);
bool ls_fence_parse_request(const char *text, struct ls_fence *out);
/* The content of the file. */
void ls_fence_format(const struct ls_fence *f, char out[LS_FENCE_TEXT_SIZE]);

/* LS_E_NOTFOUND: the node has none. After any other error, *out is a fence that holds and that the
 * node has passed. */
enum ls_rc ls_fence_read(const char *dir, struct ls_fence *out, struct ls_error *err);
/* Both are durable. */
enum ls_rc ls_fence_write(const char *dir, const struct ls_fence *f, struct ls_error *err);
enum ls_rc ls_fence_remove(const char *dir, struct ls_error *err);

/* What a node that has the fence `old` stores for a new request. */
struct ls_fence ls_fence_renew(const struct ls_fence *old, const struct ls_fence *request);
/* Whether a node that stopped at this position has the data that the cluster was fenced with. */
bool ls_fence_proves(const struct ls_fence *f, const struct ls_gtid *position);

#endif
