/* Outsiders: peers that stay connected to this primary component and do not join it, because their
 * files are of another cluster state UUID (rule 35). Such is the arbitrator of a rebuilt cluster.
 * No configuration names them, so no list of missing nodes does. */
#ifndef LS_ENGINE_OUTSIDERS_H
#define LS_ENGINE_OUTSIDERS_H

#include "gcomm/core/config.h"

#define LS_OUTSIDERS_MAX 4

struct ls_engine;

struct ls_outsiders {
    uint32_t count;
    struct ls_outsider {
        char name[LS_NAME_SIZE], addr[LS_ADDR_SIZE];
        struct ls_uuid group;
    } at[LS_OUTSIDERS_MAX];
};

/* From any thread. As old as the reports are. */
void ls_engine_get_outsiders(struct ls_engine *e, struct ls_outsiders *out);
/* The loop's: publishes them. */
void engine_outsiders_update(struct ls_engine *e);

#endif
