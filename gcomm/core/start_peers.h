/* Which peers a node may join, vote with and dial (rules 34, 53 and 74).
 *
 * A log names members and their addresses, and so does every copy of it. They count at once where
 * the files were last used. On that machine with other settings they count once
 * wsrep_cluster_address has been tried. Elsewhere each counts only when that list has led to it.
 *
 * The replication engine and the simulator keep this state, and report what their peers announce.
 */
#ifndef LS_CORE_START_PEERS_H
#define LS_CORE_START_PEERS_H

#include "gcomm/core/start.h"

/* A peer, as far as it has announced its cluster. */
struct ls_start_peer {
    struct ls_uuid id;
    uint64_t incarnation;
    bool up;
    bool listed;      /* it was found at an address in wsrep_cluster_address */
    const char *addr; /* that it announces */
    bool primary;
    bool silent; /* the connection is up, but nothing has arrived on it for seconds */
    struct ls_uuid group, epoch_id; /* zero: not announced */
    int64_t known_us;               /* for how long it has been announcing one */
};

/* What the node knows at this moment. */
struct ls_start_scene {
    const struct ls_config *config; /* the latest */
    const struct ls_start_peer *peers;
    size_t count;
    bool superseded;    /* see ls_core_status */
    bool list_tried;    /* every known address has answered or failed */
    bool was_primary;   /* since this node's start */
    int64_t waiting_us; /* for a primary component */
};

struct ls_start_peers {
    struct ls_uuid self;
    bool remembers;                 /* this node and the members in its log count */
    bool falls_back;                /* they will, unless the list leads to another cluster */
    struct ls_uuid group, epoch_id; /* of the identity file at the start */
    struct {
        struct ls_uuid id;
        uint64_t incarnation;
    } inherited[LS_MAX_MEMBERS]; /* the members that do not count yet */
    uint32_t inherited_count;
    bool inherits;      /* there were such members at the start */
    bool follows;       /* its data are discarded for those of a rival, until it is admitted */
    bool has_met_rival; /* of another cluster state UUID, before it was ever primary */
    bool welcomed;
    uint64_t joined_index;
    struct ls_start_met met, met_before;
};

void ls_start_peers_init(struct ls_start_peers *s, const struct ls_start_evidence *ev,
                         const struct ls_start_plan *plan, const struct ls_uuid *self,
                         const struct ls_config *config);
/* The node is admitted by the entry at joined_index. Only the first call has an effect. */
void ls_start_peers_welcomed(struct ls_start_peers *s, const struct ls_config *config,
                             uint64_t joined_index);
/* Call it regularly. True: the addresses to dial have changed. */
bool ls_start_peers_update(struct ls_start_peers *s, const struct ls_start_scene *now);
/* `from` says that it dials a missing node at the address with this hash. The same result. */
bool ls_start_peers_told(struct ls_start_peers *s, const struct ls_config *config,
                         const struct ls_uuid *from, uint32_t address);

/* Whether the peer is in a cluster that this node may join. */
bool ls_start_peers_leads_to(const struct ls_start_peers *s, const struct ls_start_scene *now,
                             const struct ls_start_peer *peer);
/* The same, and this node asks it now: its own primary component goes first. */
bool ls_start_peers_may_ask(const struct ls_start_peers *s, const struct ls_start_scene *now,
                            const struct ls_start_peer *peer);
/* The component with this configuration lacks this node's commits. True: another one may have
 * them, so it is too early to exit. */
bool ls_start_peers_awaits_other(const struct ls_start_peers *s, const struct ls_start_scene *now,
                                 const struct ls_config *lacking);
/* Whether the peer has an address of this cluster: a listed one, a member's or a missing node's. */
bool ls_start_peers_is_own_address(const struct ls_start_peers *s, const struct ls_config *config,
                                   const struct ls_start_peer *peer);
/* Returns a *rival*, or NULL: a peer at such an address that is primary in another history or
 * epoch, while none is in this node's. */
const struct ls_start_peer *ls_start_peers_rival(const struct ls_start_peers *s,
                                                 const struct ls_start_scene *now);
/* Whether a node without a primary component stays out of elections, because there is a rival or
 * may be one. One that it has met during its start counts until the node restarts. The host passes
 * that on as LS_EV_ABSTAIN. */
bool ls_start_peers_abstains(const struct ls_start_peers *s, const struct ls_start_scene *now);
/* The files may be a copy with its original's member id, which must not vote in its place. The node
 * then exchanges only epochs with a peer that it is not led to. */
bool ls_start_peers_is_wary(const struct ls_start_peers *s);
/* Empties the addresses of the members and missing nodes that this node must not dial. */
void ls_start_peers_filter(const struct ls_start_peers *s, struct ls_config *config);
/* Whether the identity file may name this place as the home: the log, which ends at last_index, has
 * only members that count. */
bool ls_start_peers_is_settled(const struct ls_start_peers *s, uint64_t last_index);

/* Never 0. */
uint32_t ls_start_address_hash(const char *address);

#endif
