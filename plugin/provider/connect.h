/* Connects the node to the cluster and disconnects it. */
#ifndef LS_PROVIDER_CONNECT_H
#define LS_PROVIDER_CONNECT_H

#include "wsrep/api/wsrep_api.h"

struct ls_provider;

/* Takes the last connection down: ends its stream, joins its delivery thread and destroys its
 * replication engine. */
void ls_connect_drop(struct ls_provider *p);
wsrep_status_t ls_connect_open(wsrep_t *self, const char *cluster_name, const char *url,
                               const char *state_donor, wsrep_bool_t bootstrap);
/* Starts to leave; the connection ends with the final view. */
wsrep_status_t ls_connect_close(wsrep_t *self);

#endif
