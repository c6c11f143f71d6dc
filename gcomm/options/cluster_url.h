/* The cluster address: gcomm://[host[:port][,host[:port]...]][/][?name=value[&name=value...]] */
#ifndef LS_OPTIONS_CLUSTER_URL_H
#define LS_OPTIONS_CLUSTER_URL_H

#include "gcomm/options/provider_options.h"
#include "wsrep/base/error.h"

#include <stddef.h>

#define LS_URL_MAX_PEERS 64
#define LS_URL_PEER_SIZE 264 /* "[host]:port" */
#define LS_URL_OPTIONS_SIZE 2048
#define LS_URL_DEFAULT_PORT 4567

struct ls_cluster_url {
    size_t count; /* 0: no peers are listed, which bootstraps a new cluster */
    char peers[LS_URL_MAX_PEERS][LS_URL_PEER_SIZE]; /* with port; an IPv6 literal in brackets */
    char options[LS_URL_OPTIONS_SIZE];              /* "name=value;name=value", "" when none */
};

/* Commas or blanks separate the hosts. A repeated host counts once; a path and a fragment are
 * ignored. Empty entries and 0.0.0.0 name no host. Another entry that cannot be a node is skipped
 * if a usable one is left. LS_E_INVAL comes with a text that gives the fault and the valid form. A
 * host without a port gets LS_URL_DEFAULT_PORT. */
enum ls_rc ls_cluster_url_parse(const char *url, struct ls_cluster_url *out, struct ls_error *err);

/* For connecting: parses the address, loads its options into `options`, and warns of a skipped
 * entry. A host without a port gets base_port, as in Galera. */
enum ls_rc ls_cluster_url_load(const char *url, struct ls_provider_options *options,
                               struct ls_cluster_url *out, struct ls_error *err);

#endif
