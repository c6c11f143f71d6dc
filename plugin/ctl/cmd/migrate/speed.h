/* The notes of `migrate check` on what commits and causal reads will cost under Lockstep. */
#ifndef LS_CTL_CMD_MIGRATE_SPEED_H
#define LS_CTL_CMD_MIGRATE_SPEED_H

#include "plugin/ctl/cluster/cluster.h"

/* Measures, and calls note for the cluster (n is NULL) and for each connected Galera node. */
void ls_migrate_speed_notes(const struct ls_ctl_cluster *c,
                            void (*note)(void *ctx, struct ls_ctl_node *n, const char *text),
                            void *ctx);

#endif
