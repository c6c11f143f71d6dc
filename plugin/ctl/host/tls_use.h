/* How a running node uses TLS for replication. For `tls status` and `doctor`. */
#ifndef LS_CTL_HOST_TLS_USE_H
#define LS_CTL_HOST_TLS_USE_H

#include "plugin/ctl/cluster/node.h"

#define LS_CTL_TLS_WARN_DAYS 30

struct ls_ctl_node_tls {
    bool on;
    bool dynamic;    /* it also admits plain connections */
    bool transition; /* but only until all nodes are adopted */
    bool days_known; /* from the status plugin, or from the files of the local node */
    int64_t days;    /* until its certificate or an issuer expires; negative afterwards */
};

struct ls_ctl_node_tls ls_ctl_node_tls(const struct ls_ctl_node *n);

#endif
