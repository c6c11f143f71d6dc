/* Decides between waiting, voting and leaving when rows or a TOI statement have failed on this
 * node; see rule 26 (votes on errors). It uses no clock and no lock. The caller asks again when the
 * other members' outcomes have changed. */
#ifndef LS_PROVIDER_APPLY_FAILURE_RULE_H
#define LS_PROVIDER_APPLY_FAILURE_RULE_H

#include "plugin/provider/apply/error_rule.h"

/* What the failed attempt has left on this node. */
enum ls_trace {
    LS_TRACE_LEFT,       /* anything, or unknown */
    LS_TRACE_COVERED,    /* at most what another attempt would overwrite */
    LS_TRACE_NONE,       /* it has changed nothing */
    LS_TRACE_IMMATERIAL, /* the replicated data are as success would have left them */
};

/* This node's outcome. All zero: rows that do not fit its data. */
struct ls_own_outcome {
    enum ls_error_cause cause;
    bool is_of_system; /* ls_error_is_of_system() */
    enum ls_trace trace;
    bool can_repeat; /* the server lets this node take the seqno back */
    bool is_statement;
    bool has_client; /* it ran for a client, which has no answer yet */
};

enum ls_others_state {
    LS_OTHERS_PENDING,
    LS_OTHERS_ORIGIN_FAILED, /* there is no result yet, and no client has had an OK */
    LS_OTHERS_CUT_OFF,       /* this node has asked, and has lost the primary component */
    LS_OTHERS_CLOSED,        /* or is disconnecting */
    LS_OTHERS_APPLIED,       /* the result is success */
    LS_OTHERS_FAILED,        /* the result is the failure that the flags below describe */
};

struct ls_others {
    enum ls_others_state state;
    bool is_alike;     /* it has this node's error */
    bool is_local;     /* that error says nothing about the data */
    bool is_traceless; /* the nodes that had it have changed nothing */
};

enum ls_failure_step {
    LS_STEP_LEAVE,  /* this node's data differ, or will for good */
    LS_STEP_PASS,   /* the seqno passes, and no other node need know */
    LS_STEP_ACCEPT, /* it passes as one that has failed for the cluster */
    LS_STEP_REPEAT, /* later commits wait, and the node tries again */
    LS_STEP_VOTE,   /* the node orders its error, and waits for the result */
};

/* Returns the next step. Only an error of the cause LS_CAUSE_DATA can win against a success, so no
 * other takes an acknowledged commit back (order/ballot.h). */
enum ls_failure_step ls_failure_rule(const struct ls_own_outcome *own,
                                     const struct ls_others *others);

/* Whether the node would try again if another node had succeeded. */
bool ls_failure_is_curable(const struct ls_own_outcome *own);

#endif
