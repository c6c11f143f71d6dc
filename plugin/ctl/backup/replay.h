/* Applies the transactions of a log to a server that has no provider. */
#ifndef LS_CTL_BACKUP_REPLAY_H
#define LS_CTL_BACKUP_REPLAY_H

#include "plugin/ctl/backup/endings.h"

/* From the history's position up to h->upto. */
enum ls_rc ls_replay(struct ls_history *h, struct ls_ctl_node *n, const struct ls_rulings *rulings,
                     struct ls_error *err);

#endif
