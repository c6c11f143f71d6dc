/* The state machines of a node: its state in the cluster, its connection, and a pause. */
#ifndef LS_PROVIDER_NODE_TRANSITIONS_H
#define LS_PROVIDER_NODE_TRANSITIONS_H

/* ---- the node state ---- */

/* The node state that status variables and the "Shifting" log lines show.
 *
 *   CLOSED -> OPEN -> PRIMARY -> JOINER -> JOINED <-> SYNCED
 *                        |       (SST)     ^  ^ |       |
 *                        +------ IST ------+  | v       |
 *                                             DONOR <---+
 *
 * Losing the primary component leads back to OPEN, and leaving the cluster to CLOSED. */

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

/* ---- the connection ---- */

/* How far the connection to the cluster is from its end.
 *
 *   OPEN --leave--> LEAVING --left--> LEFT
 *     |                |                |
 *     |                | disconnect     | disconnect
 *     |                v                v
 *     +-disconnect-> DISCONNECTING --left--> DISCONNECTED
 *     |
 *     +--left--> LEFT (evicted)
 *     +--left after a fault--> FAILED
 *
 * The next connect leads from each of them to OPEN. */

enum ls_link_state {
    LS_LINK_OPEN = 0,
    LS_LINK_LEAVING,       /* by the node's own decision */
    LS_LINK_DISCONNECTING, /* because the server has called disconnect */
    LS_LINK_LEFT,          /* the stream has ended, and the server has not asked for that */
    LS_LINK_FAILED,        /* the same because the log or the disk failed: the process aborts */
    LS_LINK_DISCONNECTED,
    LS_LINK_STATE_COUNT,
};

enum ls_link_event {
    LS_LINK_ON_CONNECT,
    LS_LINK_ON_LEAVE,
    LS_LINK_ON_DISCONNECT,
    LS_LINK_ON_LEFT,  /* LEFT was taken from the stream */
    LS_LINK_ON_FAULT, /* the same, after the log or the disk failed under a running server */
};

enum ls_link_state ls_link_next(enum ls_link_state state, enum ls_link_event event);

/* Whether the connection is ending, or has ended. */
bool ls_link_is_closing(enum ls_link_state state);
/* Whether the stream has ended. */
bool ls_link_has_left(enum ls_link_state state);
/* Whether it has ended although the server has not called disconnect. */
bool ls_link_was_lost(enum ls_link_state state);

/* ---- a pause ---- */

/* The state of a pause (FLUSH TABLES WITH READ LOCK, a backup, an rsync donor).
 *
 *   OFF --pause--> DRAINING --drained--> HELD --resume--> OFF */

enum ls_pause_state {
    LS_PAUSE_OFF = 0,
    LS_PAUSE_DRAINING, /* pause() waits until all that was delivered is applied */
    LS_PAUSE_HELD,     /* the database does not change until resume() */
    LS_PAUSE_STATE_COUNT,
};

enum ls_pause_state_event {
    LS_PAUSE_ON_PAUSE,
    LS_PAUSE_ON_DRAINED,
    LS_PAUSE_ON_RESUME, /* or a new connection */
};

enum ls_pause_state ls_pause_state_next(enum ls_pause_state state, enum ls_pause_state_event event);

#endif
