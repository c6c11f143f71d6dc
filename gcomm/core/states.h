/* This node's state in the cluster, as three small state machines.
 *
 * They are apart from the Raft role (enum ls_core_role), because a node takes part in consensus
 * before its server may use the cluster: a restarted voter votes, acknowledges and may even lead
 * while it still waits for its own admission. states.c has the transitions, and invariants.c the
 * combinations that can occur. */
#ifndef LS_CORE_STATES_H
#define LS_CORE_STATES_H

/* Whether this node asks for admission, and what its data are worth.
 *
 * In every state but JOIN_NONE the node is *joining*. It repeats JOIN to its peers, or admits
 * itself if it leads. Entries commit, but the host gets none: it first needs LS_ACT_WELCOME,
 * which says where delivery starts. */
enum join_state {
    /* Admitted, or not started yet (LS_ROLE_IDLE). */
    JOIN_NONE = 0,

    /* The log continues the database, so an IST is enough if the leader's log continues ours. */
    JOIN_ASKING,

    /* The log does not continue the database, or the leader cannot continue the log. A voter keeps
     * voting and acknowledging, because a quorum may need its log (rule 16). It neither campaigns
     * nor forces a primary component, since it has no data to serve. */
    JOIN_NEEDS_SST,

    /* As JOIN_NEEDS_SST, and a leader's entries contradict what is committed here. The database's
     * seqno then proves nothing, which the reset of the log reports to the host. */
    JOIN_DIVERGED,

    /* A diverged node that was chosen as the recovery source (rule 22). It may campaign, as in
     * JOIN_ASKING, and is still diverged if another node wins. */
    JOIN_DIVERGED_SOURCE,

    JOIN_STATES,
};

enum join_event {
    JOIN_ON_ASK,      /* a start, a bootstrap, or a sign that this node was removed */
    JOIN_ON_NEED_SST, /* its data or its log turn out to be unusable */
    JOIN_ON_DIVERGE,  /* an APPEND contradicts a committed entry */
    JOIN_ON_CHOSEN,   /* it becomes the recovery source */
    JOIN_ON_ADMIT,    /* LS_ACT_WELCOME */
    JOIN_EVENTS,
};

/* What the server was last shown (rules 10 and 11). */
enum view_state {
    /* No view: before the first admission, and after a node has left a primary component. */
    VIEW_NONE = 0,

    /* Only in this state are submissions and causal reads accepted. It outlasts the quorum by
     * suspect_us, so that an election does not disturb the server. */
    VIEW_PRIMARY,

    /* The server returns only through a new view, even if the members are the same. A member asks
     * for one with LS_ACK_NONPRIMARY; a joining node gets one with its admission. */
    VIEW_NONPRIMARY,

    VIEW_STATES,
};

enum view_event {
    VIEW_ON_ADMIT,      /* a view that the server has not seen yet admits this node */
    VIEW_ON_NONPRIMARY, /* LS_ACT_NONPRIMARY */
    VIEW_ON_LEFT,       /* LS_ACT_LEFT */
    VIEW_EVENTS,
};

/* How far a graceful leave has come (rule 8). */
enum leave_state {
    LEAVE_NONE = 0,

    /* The node asks for its removal and keeps acknowledging, because that entry needs a quorum of
     * the old configuration too. As the leader it admits no node. */
    LEAVE_ASKING,

    /* The removal is committed. This lasts only until the end of the step, which delivers the
     * commit and then reports LS_ACT_LEFT. A node that is removed without asking rejoins instead.
     */
    LEAVE_REMOVED,

    LEAVE_STATES,
};

enum leave_event {
    LEAVE_ON_ASK,     /* LS_EV_LEAVE */
    LEAVE_ON_REMOVAL, /* a configuration without this node is committed */
    LEAVE_EVENTS,
};

/* All zero at the start. Only the functions below change it. */
struct states {
    enum join_state join;
    enum view_state view;
    enum leave_state leave;
    bool unexpected_event; /* one came in a state that has no transition for it */
};

void core_states_join(struct states *s, enum join_event event);
void core_states_view(struct states *s, enum view_event event);
void core_states_leave(struct states *s, enum leave_event event);

#endif
