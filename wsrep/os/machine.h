/* Tells this machine from a clone of its disks, and from a container. */
#ifndef LS_OS_MACHINE_H
#define LS_OS_MACHINE_H

#include <stdint.h>

/* Hashes; 0: unknown. */
struct ls_machine {
    uint64_t place;    /* of an IP address, and of the hardware address of its interface */
    uint64_t hardware; /* of the second alone */
};

/* The IP address is `host` if the machine has it, and otherwise its first one: `host` may be a
 * name, which is not resolved, or a gateway's address. */
struct ls_machine ls_machine_fingerprint(const char *host);

#define LS_CONTAINER_RUN_DIR "/run/lockstep-container/services"

/* This is a container of our image, whose first process supervises the server. */
bool ls_machine_is_container(void);

/* The memory that this process can have, in bytes: the machine's, or the limit of its container or
 * service. 0: unknown. */
uint64_t ls_machine_memory(void);
/* The lowest limit of this process's control group and those above it; UINT64_MAX: none. The paths
 * of /proc and /sys are taken below `root`. */
uint64_t ls_machine_memory_limit(const char *root);

#endif
