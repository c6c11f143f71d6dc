/* Keeps this node out of a cluster whose format is outdated (rule 27, versions).
 *
 * An earlier release would go on writing that format, whose rules this one lacks. So a node with an
 * outdated configuration connects only to its own release, whose first leader raises the format.
 * A node without a configuration learns the format from its admission, and refuses that. */
#ifndef LS_ENGINE_OLD_RELEASE_H
#define LS_ENGINE_OLD_RELEASE_H

#include "gcomm/engine/internal.h"

/* Sets the wire versions that this node offers. Call it before the first dial, and at each tick. */
void engine_old_release_update(struct ls_engine *e);

/* Whether this node's configuration is outdated, or the one before, while that still counts. */
bool engine_old_release_is_outdated(const struct ls_engine *e);

/* Whether a node of an earlier release answers that may run this cluster at an outdated format. It
 * cannot tell its epoch, so no primary component may form beside it (rule 17, epochs). If so, `why`
 * names that node and both ways out. */
bool engine_old_release_is_near(const struct ls_engine *e, char why[LS_ADVICE_SIZE]);

/* Leaves, because the cluster that has admitted this node has that outdated format. */
void engine_old_release_leave(struct ls_engine *e, uint16_t format);

#endif
