/* Decides whether a node may be removed. It reads nothing, and prints nothing. */
#ifndef LS_CTL_CMD_REMOVE_PLAN_H
#define LS_CTL_CMD_REMOVE_PLAN_H

#include "plugin/ctl/cluster/members.h"

enum [[nodiscard]] ls_remove_verdict {
    LS_REMOVE_EVICT,   /* a member */
    LS_REMOVE_FORGET,  /* a missing node */
    LS_REMOVE_UNKNOWN, /* this and the following refuse */
    LS_REMOVE_AMBIGUOUS,
    LS_REMOVE_LAST_DATA, /* no other data node is Synced and votes */
    LS_REMOVE_NO_QUORUM,
    LS_REMOVE_SITE_MISSING, /* its site may be running apart (rule 50) */
};

struct ls_remove_plan {
    enum ls_remove_verdict verdict;
    const struct ls_ctl_member *target; /* NULL if it is unknown */
    int voters, working_voters;         /* of the others */
};

/* word is its name, UUID or address. */
bool ls_remove_names(const char *word, const struct ls_ctl_member *m);
/* nodes: the members and the missing ones. */
struct ls_remove_plan ls_remove_plan(const struct ls_ctl_members *nodes, const char *word,
                                     bool site_is_gone);

#endif
