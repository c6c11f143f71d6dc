/* Gives a thread that serves an operator a session in the server, while the storage engines are
 * known to stay up. */
#ifndef LS_PROVIDER_NODE_INSPECTION_H
#define LS_PROVIDER_NODE_INSPECTION_H

#include "plugin/provider/mariadb/server/sql/own_session.h"

/* It is allowed from the node's connection to its final view. Forbidding it waits for its end. */
void ls_inspection_allow(bool allowed);

/* Calls fn with a session, unless the server cannot be asked now. This thread has no connection. */
void ls_inspection_run(void (*fn)(void *ctx, struct ls_own_session *s), void *ctx);

#endif
