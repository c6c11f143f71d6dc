/* The clients of a node that is drained: connections over TCP, apart from replicas, background jobs
 * and our own. With `close`, open transactions on the socket count too. */
#ifndef LS_CTL_CLUSTER_CLIENTS_H
#define LS_CTL_CLUSTER_CLIENTS_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/cluster/node.h"

struct ls_clients_wait {
    int64_t timeout_us;
    /* Also wait until no client has connected for longer than load balancers take between checks.
     */
    bool until_quiet;
    /* Close each between two of its transactions: those of a proxy's write port once the writer has
     * moved, and the rest after the wait. */
    bool close;
    bool last; /* no other node can be the writer */
    /* The node's disabled files. By them its health endpoint learns that the grace is to last. */
    const json_t *files;
};

struct ls_clients {
    int64_t connected, busy;
    int64_t cut; /* began ever new transactions after the grace, and were left to the proxy */
};

/* Waits until the clients have left and the writer has moved. Anything but LS_CTL_OK has been
 * printed; idle clients are only a warning. Meanwhile a proxy cuts no transaction that was open at
 * the end of the writer's grace. */
enum ls_ctl_exit ls_clients_await(struct ls_ctl_node *n, const struct ls_clients_wait *w,
                                  struct ls_clients *left);

/* Closes the connections of a proxy's write port on a node that has just ceased to be the writer,
 * each between two of its transactions, before the proxy cuts them. Adds their number to *closed,
 * and sets *busy to the number of those that were never idle. False: see n->error. */
bool ls_clients_hand_over(struct ls_ctl_node *n, int64_t *closed, int64_t *busy);

/* Returns "user@host" of a row of SHOW PROCESSLIST, without the client's port, for free(). */
char *ls_ctl_session_account(const json_t *session);

#endif
