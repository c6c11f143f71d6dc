/* Operators who seed a wiped node from a backup, and the oracle for rule 31. */
#ifndef LS_SIM_BACKUPS_H
#define LS_SIM_BACKUPS_H

#include "test/sim/world.h"

/* The server stores the view at this index in its database. */
void ls_backups_store_view(struct ls_node *n, uint64_t index);
/* A fault of the profile: copies the database of a node that is ready. */
void ls_backups_take(struct ls_world *w);
/* Puts the last backup on a wiped disk, or one that has diverged from it. */
void ls_backups_restore(struct ls_node *n);
/* What the node's next process knows of its restored database. */
struct ls_lineage ls_backups_lineage(const struct ls_node *n);
/* The log was reset: the restored database is continued or replaced. */
void ls_backups_settle(struct ls_node *n, const struct ls_action *reset);

#endif
