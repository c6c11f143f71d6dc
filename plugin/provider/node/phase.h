/* The node state that status variables and the "Shifting" log lines show.
 *
 *   CLOSED -> OPEN -> PRIMARY -> JOINER -> JOINED <-> SYNCED
 *                        |       (SST)     ^  ^ |       |
 *                        +------ IST ------+  | v       |
 *                                             DONOR <---+
 *
 * Losing the primary component leads back to OPEN, and leaving the cluster to CLOSED. */
#ifndef LS_PROVIDER_NODE_PHASE_H
#define LS_PROVIDER_NODE_PHASE_H

/* The names are Galera's. The order counts: from JOINED on the node has its data. */
enum ls_phase {
    LS_PHASE_CLOSED = 0,
    LS_PHASE_OPEN,    /* connected, no primary component */
    LS_PHASE_PRIMARY, /* a member whose data are not checked yet */
    LS_PHASE_JOINER,  /* receives an SST */
    LS_PHASE_JOINED,  /* has its data, and catches up */
    LS_PHASE_SYNCED,
    LS_PHASE_DONOR, /* donates, or is desynced */
    LS_PHASE_COUNT,
};

enum ls_phase_event {
    LS_PHASE_ON_CONNECT,
    LS_PHASE_ON_ADMITTED, /* to a primary component */
    LS_PHASE_ON_NONPRIMARY,
    LS_PHASE_ON_CONFIG, /* a configuration that has this node was delivered */
    LS_PHASE_ON_SST,    /* the node begins to wait for one */
    LS_PHASE_ON_JOINED, /* this and the next two: the node's own STATE entry was delivered */
    LS_PHASE_ON_SYNCED,
    LS_PHASE_ON_DONOR,
    LS_PHASE_ON_CHOSEN, /* as a donor */
    LS_PHASE_ON_LEFT,
};

enum ls_phase ls_phase_next(enum ls_phase state, enum ls_phase_event event);
const char *ls_phase_name(enum ls_phase phase);

#endif
