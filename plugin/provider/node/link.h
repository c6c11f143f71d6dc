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
#ifndef LS_PROVIDER_NODE_LINK_H
#define LS_PROVIDER_NODE_LINK_H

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

#endif
