/* The overview of a cluster as an arbitrator on this machine sees it. */
#ifndef LS_CTL_CMD_STATUS_ARBITRATOR_H
#define LS_CTL_CMD_STATUS_ARBITRATOR_H

#include "wsrep/base/error.h"

#include <jansson.h>

/* The directory of the arbitrator that runs below the default one, for free(); NULL if none does.
 * Warns if there are several. */
char *ls_ctl_find_arbitrator(void);
/* As ls_ctl_overview(), with what an arbitrator knows. NULL: it does not answer. */
json_t *ls_ctl_arbitrator_overview(const char *dir, struct ls_error *err);

#endif
