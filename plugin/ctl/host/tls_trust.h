/* The cluster's record of keys (rule 52) as a member shows it, and its copy in this machine's
 * ca.pem, by which a node without a log knows the other nodes. It also reads how a running node
 * uses TLS. */
#ifndef LS_CTL_HOST_TLS_TRUST_H
#define LS_CTL_HOST_TLS_TRUST_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/host/tls_identity.h"

struct ls_tls_trust {
    bool current;              /* the member has quorum; the rest is empty otherwise */
    bool complete;             /* and every expected node has a CA of its own on it */
    uint32_t missing, unkeyed; /* expected nodes that are no members; that have no key on record */
    struct ls_key_lines keys;  /* `trusted`: the CAs in use */
};

/* As of the node's last connect or refresh. */
void ls_tls_trust_read(const struct ls_ctl_node *n, struct ls_tls_trust *out);
/* Of the arbitrator that runs on this machine. */
void ls_tls_trust_read_arbitrator(struct ls_tls_trust *out);
/* Zero if the member or missing node has none on record. */
struct ls_key_id ls_tls_trust_key_of(const struct ls_ctl_node *n, const char *uuid);

/* Adds `more` to *lines. A revoked key is not trusted, and stays revoked. */
void ls_tls_trust_merge(struct ls_key_lines *lines, const struct ls_key_lines *more);

/* ---- how a node uses TLS ---- */

/* How a running node uses TLS for replication. For `tls status` and `doctor`. */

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
