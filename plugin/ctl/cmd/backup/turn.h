/* Lets one node at a time do the scheduled work, by the status of a job that its holder renews. It
 * only saves work: two backups at once harm nothing. */
#ifndef LS_CTL_CMD_BACKUP_TURN_H
#define LS_CTL_CMD_BACKUP_TURN_H

#include "plugin/ctl/cluster/node.h"

struct ls_backup_turn;

/* n is the local node. NULL: another holds the turn, as has been printed. */
struct ls_backup_turn *ls_backup_turn_take(struct ls_ctl_node *n);
void ls_backup_turn_end(struct ls_backup_turn *t);

#endif
