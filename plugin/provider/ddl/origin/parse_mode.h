/* Makes the other nodes read a prepared TOI statement as its origin has, which may have been under
 * other settings than the server sends with it. */
#ifndef LS_PROVIDER_DDL_ORIGIN_PARSE_MODE_H
#define LS_PROVIDER_DDL_ORIGIN_PARSE_MODE_H

#include "wsrep/api/wsrep_api.h"

struct ls_parse_mode {
    void *events;           /* for free(); NULL: the server's have the right sql_mode */
    uint64_t mode_in_force; /* the sql_mode that the server's have */
};

/* For the statement of this thread's connection. Points *events to those with the sql_mode in which
 * it was parsed. False: it is refused, and the client's error is set. */
bool ls_parse_mode_restore(wsrep_buf_t *events, struct ls_parse_mode *out);

#endif
