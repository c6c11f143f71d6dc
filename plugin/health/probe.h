/* Reads /health of another health endpoint, for the daemon and for lockstepctl. */
#ifndef LS_HEALTH_PROBE_H
#define LS_HEALTH_PROBE_H

#include "wsrep/base/error.h"

#include <jansson.h>

/* address is HOST:PORT. The report is for json_decref(). NULL, with err, if none came within 1.5 s.
 * Only one thread of a process may call it. */
json_t *ls_health_probe(const char *address, struct ls_error *err);

/* Splits "HOST:PORT,HOST:PORT", or "none", into an array for json_decref(). NULL: it is invalid. */
json_t *ls_health_probe_list(const char *text, struct ls_error *err);

#endif
