/* The symbols by which the server recognises and loads a wsrep provider. */
#ifndef LS_PROVIDER_LOADER_H
#define LS_PROVIDER_LOADER_H

#include "plugin/provider/mariadb/server/abi/services.h"

extern LS_EXPORT const char *const wsrep_interface_version;
LS_EXPORT int wsrep_loader(wsrep_t *self);

#endif
