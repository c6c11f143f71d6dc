/* Creates and frees the provider. It lives as long as the server keeps it loaded. */
#ifndef LS_PROVIDER_INIT_H
#define LS_PROVIDER_INIT_H

#include "wsrep/api/wsrep_api.h"

wsrep_status_t ls_init_provider(wsrep_t *self, const struct wsrep_init_args *args);
void ls_init_free(wsrep_t *self);

#endif
