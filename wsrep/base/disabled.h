/* The file that takes a node out of rotation. While it exists the health endpoint answers 503, and
 * the node does not lead if another one can, so that the single writer is elsewhere. The default
 * name is clustercheck's, which existing scripts create. */
#ifndef LS_BASE_DISABLED_H
#define LS_BASE_DISABLED_H

#define LS_DISABLED_FILE "/var/tmp/clustercheck.disabled"
/* A health endpoint opens a beacon of this kind with its file's path (wsrep/os/listen.h), so that
 * `lockstepctl drain` can tell whether the file has any effect. */
#define LS_DISABLED_BEACON "lockstep-health"
/* `lockstepctl drain` holds a beacon of this kind with the file's path while it waits for
 * transactions on a former writer. The health endpoint prolongs the grace meanwhile. */
#define LS_DISABLED_WAIT_BEACON "lockstep-drain"

#endif
