/* The cluster's record of keys (rule 52) as a member shows it, and its copy in this machine's
 * ca.pem, by which a node without a log knows the other nodes. */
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

#endif
