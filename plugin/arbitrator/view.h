/* The arbitrator's view of its cluster, served for `lockstepctl status` on a socket in its
 * directory (wsrep/base/status_socket.h). */
#ifndef LS_ARBITRATOR_VIEW_H
#define LS_ARBITRATOR_VIEW_H

#include "gcomm/engine/engine.h"

struct ls_arbitrator_view;

/* The name must outlive it. NULL after a failure, which is logged and changes nothing else. */
struct ls_arbitrator_view *ls_arbitrator_view_start(struct ls_engine *e, const char *dir,
                                                    const char *name);
/* Takes the members and their states. Here and below, v may be NULL. */
void ls_arbitrator_view_set(struct ls_arbitrator_view *v, const struct ls_config *config);
void ls_arbitrator_view_stop(struct ls_arbitrator_view *v);

#endif
