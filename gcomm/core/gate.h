/* The gate between the network and the core: which messages of which peers pass, and whether an
 * admission may replace this node's data.
 *
 * Each of these rules needs something that the core does not know, such as the files of the start
 * or the list of addresses. They are pure functions. The replication engine and the simulator
 * collect the facts, and drop no message on their own account. */
#ifndef LS_CORE_GATE_H
#define LS_CORE_GATE_H

#include "gcomm/core/core.h"
#include "gcomm/core/start_peers.h"

struct ls_gate {
    const struct ls_start_peers *rule;
    struct ls_start_scene now;
    struct ls_core_status core;
    bool bootstraps;
    bool stays_empty;        /* it may join no cluster (rule 41, bootstrap of empty nodes) */
    bool removed;            /* a node has refused it as removed (rule 52) */
    bool has_source;         /* it has chosen another node to restart the cluster (rule 55) */
    bool old_release;        /* a node of an earlier release answers, or may yet (rule 27) */
    struct ls_uuid declined; /* the epoch that lacks an arbitrator's commits (rule 35); or zero */
};

/* Whether the message passes in any case, so that the host need not collect the facts. That is so
 * for nearly all of a primary node's. foreign: it comes from a peer in another epoch. */
static inline bool ls_gate_is_routine(bool primary, bool foreign, uint8_t type)
{
    return primary && !foreign && type != LS_MSG_VOTE_REQ;
}

/* `peer` is one of g->now.peers, or one that has announced nothing. */
[[nodiscard]] bool ls_gate_may_send(const struct ls_gate *g, const struct ls_start_peer *peer,
                                    uint8_t type);
[[nodiscard]] bool ls_gate_may_receive(const struct ls_gate *g, const struct ls_start_peer *peer,
                                       uint8_t type);
/* This node may be a copy, and exchanges only epochs with that peer (rule 34). */
bool ls_gate_ignores(const struct ls_gate *g, const struct ls_start_peer *peer);
/* Whether a later connection with the peer's member id replaces this one (rule 17). */
bool ls_gate_is_twin(const struct ls_gate *g, const struct ls_start_peer *peer);

/* ---- a WELCOME that has passed ---- */

/* What the host knows of this node's files, and of the sender. */
struct ls_gate_welcome {
    const struct ls_msg *msg;
    const struct ls_start_evidence *ev;
    const struct ls_start_plan *plan; /* of the start */
    uint64_t incarnation;
    bool guarded;         /* this node's commits need protection */
    bool was_early;       /* see ls_core_start */
    bool ignores_quorum;  /* pc.ignore_quorum or pc.ignore_sb */
    bool leader_is_older; /* it does not speak the newest wire version */
    /* The node that answers at the address of ls_gate_find_double(); zero: none has. */
    struct ls_uuid at_own_address;
    int64_t dialled_us;              /* for how long that address has been dialled */
    int64_t base_seqno, recent_base; /* of the log, with and without its archive */
    /* The log's newest write-set that has passed certification, or has no result and is at or below
     * `shown`; or undefined. */
    int64_t (*committed)(void *ctx, int64_t shown);
    void *ctx;
};

enum [[nodiscard]] ls_gate_verdict {
    LS_GATE_ACCEPT,        /* the plan may have a text to log */
    LS_GATE_IGNORE,        /* the node asks again */
    LS_GATE_DIAL_SELF,     /* the same, once the host has dialled this node's address */
    LS_GATE_ADDRESS_TAKEN, /* the node leaves: another member runs at its address */
    LS_GATE_OUTDATED,      /* the node leaves: the cluster format is too old (rule 27) */
    /* In the last three, the cluster lacks the commit at the plan's position (rule 35). */
    LS_GATE_AWAIT_OTHER, /* another primary component may have it */
    LS_GATE_STAY_OUT,    /* an arbitrator declines that epoch, and goes on running */
    LS_GATE_LEAVE,
};

/* Returns another member that has the address of member `self`, or NULL. */
const struct ls_member *ls_gate_find_double(const struct ls_config *c, const struct ls_uuid *self);
[[nodiscard]] enum ls_gate_verdict
ls_gate_judge(const struct ls_gate *g, const struct ls_gate_welcome *w, struct ls_start_plan *plan);

#endif
