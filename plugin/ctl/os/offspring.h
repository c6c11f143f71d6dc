/* A child of child.h together with what it has started, such as a server's SST scripts. */
#ifndef LS_CTL_OS_OFFSPRING_H
#define LS_CTL_OS_OFFSPRING_H

#include <stdint.h>

/* Kills every process of the session that this child leads, and waits until none runs. It does not
 * reap the child. Call it before that or right after, while no other process can have the id. */
void ls_offspring_kill(int pid);
/* The child's resident memory; 0 if that is unknown. */
uint64_t ls_offspring_memory(int pid);

#endif
