/* The rule for a connection without TLS to a node on another machine whose replication has TLS. */
#ifndef LS_CTL_CLUSTER_CLEAR_TEXT_H
#define LS_CTL_CLUSTER_CLEAR_TEXT_H

#include "plugin/ctl/cluster/node.h"

/* From now on such a connection fails. For a service, whose warning nobody would read in time. */
void ls_ctl_clear_text_refuse(void);

/* Call it after a login, before any statement that has rows or a password. Unless --skip-ssl is
 * given, the first such connection gets a warning. False: it is refused and closed, and n->error
 * says why. Any thread. */
bool ls_ctl_clear_text_check(struct ls_ctl_node *n);

#endif
