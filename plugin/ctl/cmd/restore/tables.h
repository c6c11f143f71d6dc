/* lockstepctl restore --table: brings tables or databases as they were at a point into the running
 * cluster. */
#ifndef LS_CTL_CMD_RESTORE_TABLES_H
#define LS_CTL_CMD_RESTORE_TABLES_H

#include "plugin/ctl/archive/rebuild/rebuild.h"

struct ls_tables_choice {
    struct ls_ctl_list names;
    const char *as;
    bool replace;
};

enum ls_ctl_exit ls_tables_restore(struct ls_rebuild *r, const struct ls_tables_choice *choice);

#endif
