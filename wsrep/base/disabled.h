/* A server is taken out of rotation by hand with a file: while it is there the health endpoint
 * answers 503, and the node does not lead if another one can, so that the one writer is elsewhere.
 * The default name is clustercheck's, which people and their scripts touch. */
#ifndef LS_BASE_DISABLED_H
#define LS_BASE_DISABLED_H

#define LS_DISABLED_FILE "/var/tmp/clustercheck.disabled"
/* A health endpoint claims this and its file's path (ls_listen_claim()), so that `lockstepctl
 * drain` can tell whether the file has any effect. */
#define LS_DISABLED_CLAIM "lockstep-health"

#endif
