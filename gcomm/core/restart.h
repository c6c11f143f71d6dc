/* Which node restarts a cluster whose unsynced logs have lost their quorum (rule 55). Pure.
 *
 * With log.sync=none a power cut takes a node's log and its vote. No election can follow if that
 * happens to half of the voters. But each database holds a prefix of the commits, so nothing that a
 * disk has is lost if the cluster continues from the most advanced node. That node is known only
 * when every member is back.
 *
 * Each waiting node sends a *statement*. It names the members of the node's last configurations,
 * and a node's *roster* is all members that can be reached through such names. A configuration is
 * on disk before it is acknowledged, so a roster includes the members of the last committed one. */
#ifndef LS_CORE_RESTART_H
#define LS_CORE_RESTART_H

#include "gcomm/core/config.h"

#define LS_RESTART_MEMBERS_MAX (2 * LS_MAX_MEMBERS)
#define LS_RESTART_UNKNOWN INT64_MAX /* `holds` of a database that may be at any seqno */

struct ls_restart_statement {
    struct ls_uuid id; /* the node's member id in those configurations; zero: no statement */
    uint64_t epoch;
    struct ls_uuid epoch_id;
    bool has_log;
    bool fit;           /* the cluster can continue from its database */
    int64_t holds;      /* its newest commit, which no other node may have */
    int64_t last_seqno; /* of its log */
    uint64_t term;      /* of its log's last entry; without a log, the highest that it has seen */
    uint32_t count;
    uint32_t members[LS_RESTART_MEMBERS_MAX]; /* ls_restart_tag() of each; no replicas */
    struct ls_uuid choice;                    /* the source that it has chosen; zero: none */
};

uint32_t ls_restart_tag(const struct ls_uuid *id);
/* Adds the members of a configuration, and takes its epoch if that is later. */
void ls_restart_add_members(struct ls_restart_statement *s, const struct ls_config *config);

enum [[nodiscard]] ls_restart_outcome {
    LS_RESTART_ELECTION = 1, /* the voters that have their logs are a quorum */
    LS_RESTART_MISSING,      /* the member `tag` has made no statement */
    LS_RESTART_DOUBLE, /* two nodes claim to be the member `tag`, or their epochs have forked */
    LS_RESTART_UNFIT,  /* the member `tag` may be the most advanced, and is not fit */
    LS_RESTART_CHOSEN,
};

struct ls_restart_decision {
    uint8_t outcome; /* enum ls_restart_outcome */
    uint32_t tag;
    const struct ls_restart_statement *source; /* CHOSEN */
    bool agreed;                               /* all other nodes of the roster have chosen it */
};

/* The first of `all` is this node's statement; `latest` and `old` are its configurations. */
struct ls_restart_decision ls_restart_decide(const struct ls_restart_statement *const *all,
                                             size_t count, const struct ls_config *latest,
                                             const struct ls_config *old);

#endif
