/* Brings every acknowledged commit into the local database. Only a primary component knows which
 * those are, so the node joins or forms one, and then stops in order. */
#ifndef LS_CTL_CMD_STANDALONE_CATCH_UP_H
#define LS_CTL_CMD_STANDALONE_CATCH_UP_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cluster/node.h"

struct ls_catch_up {
    const char *datadir;
    bool alone; /* without quorum, go on from this node's own log */
    const char *bootstrap_command;
};

/* For a node without quorum that is to go on alone: refuses data that must not. */
enum ls_ctl_exit ls_catch_up_check(const struct ls_catch_up *c, const struct ls_ctl_node *n);
/* After LS_CTL_OK the server is stopped, and its database has everything up to *seqno. *others
 * names the members that stay, for free(). Anything else has been printed. */
enum ls_ctl_exit ls_catch_up_and_stop(const struct ls_catch_up *c, struct ls_ctl_node *n,
                                      int64_t *seqno, char **others);
/* The other members that have a database, with commas; for free(). */
char *ls_catch_up_others(const struct ls_ctl_node *n);

#endif
