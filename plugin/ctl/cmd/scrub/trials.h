/* The trials that the scrub's service makes on every node, since it is the one that always runs:
 * its own logins, the node as a donor, and the health endpoint's token. It posts the results
 * (plugin/problems/jobs.h), also while it cannot log in. */
#ifndef LS_CTL_CMD_SCRUB_TRIALS_H
#define LS_CTL_CMD_SCRUB_TRIALS_H

/* A thread's function, for the node at this address. It withdraws the results and returns when the
 * command is interrupted. */
void *ls_scrub_keep_trying(void *address);

#endif
