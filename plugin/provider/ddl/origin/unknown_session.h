/* Refuses the TOI statements whose result depends on something that a node without patches cannot
 * read of their session (mariadb/server/session/public_session.h). */
#ifndef LS_PROVIDER_DDL_ORIGIN_UNKNOWN_SESSION_H
#define LS_PROVIDER_DDL_ORIGIN_UNKNOWN_SESSION_H

#include "wsrep/api/wsrep_api.h"

#include <stddef.h>

/* For the statement of this thread's connection. True: the client's error is set. */
bool ls_unknown_session_refuses(const wsrep_key_t *keys, size_t count, wsrep_buf_t events);

/* Whether the server may still end that statement late, for a reason that appliers do not have: a
 * privilege or a time limit. The other nodes must then wait for its end. */
bool ls_unknown_session_may_fail_late(void);

#endif
