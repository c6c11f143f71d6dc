/* Holds the copy back until the other nodes have applied it. Commits on a node wait for everything
 * that is ordered before them, so its lag in chunks is what its writers feel. */
#ifndef LS_CTL_CMD_ALTER_PACE_H
#define LS_CTL_CMD_ALTER_PACE_H

#include "plugin/ctl/cmd/alter/run.h"

#define LS_ALTER_PACE_CHUNKS 256

struct ls_alter_pace {
    int64_t seqnos[LS_ALTER_PACE_CHUNKS]; /* of the latest chunks, as a ring */
    size_t count;
    double rest; /* pause after a chunk, as a share of the chunk's time */
    int64_t reports_us;
    char slow[256]; /* the node that is waited for */
};

/* After a chunk that took so long. */
bool ls_alter_pace_note(struct ls_alter_run *r, struct ls_alter_pace *p, int64_t took_us);
/* True if the next chunk must wait; p->slow then names the node. */
bool ls_alter_pace_is_ahead(struct ls_alter_run *r, struct ls_alter_pace *p);

#endif
