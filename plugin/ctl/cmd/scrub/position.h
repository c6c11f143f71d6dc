/* The key up to which a walk has compared its current table. Key values must stay out of the status
 * of the job, which anyone can read. So only this machine has it, and a scrub on another one begins
 * that table again. */
#ifndef LS_CTL_CMD_SCRUB_POSITION_H
#define LS_CTL_CMD_SCRUB_POSITION_H

#include "plugin/ctl/schema/chunks.h"

struct ls_scrub_positions {
    const char *path; /* NULL: they last only as long as the process */
    json_t *by_walk;  /* under the name of each walk */
    bool unsaved;
};

/* A missing file is no error. An invalid one is left alone, with a warning. */
void ls_scrub_positions_load(struct ls_scrub_positions *all);
void ls_scrub_positions_save(struct ls_scrub_positions *all);

void ls_scrub_position_set(struct ls_scrub_positions *all, const char *walk, int64_t id,
                           const struct ls_ctl_layout *t, const struct ls_ctl_bound *key);
/* No bound, unless the position is of the walk with this id, this table and its present key. */
struct ls_ctl_bound ls_scrub_position_get(const struct ls_scrub_positions *all, const char *walk,
                                          int64_t id, const struct ls_ctl_layout *t);

#endif
