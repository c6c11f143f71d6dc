/* Which sets of patches this node has (plugin/records/patching.h). With the safety patches it uses
 * every private symbol that it finds. Without them it writes nothing into the server, and has only
 * the public symbols. */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_PATCHES_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_PATCHES_H

#include "plugin/records/patching.h"

/* Receives the name of a symbol, layout or hook that is missing, and the sets that need it. */
typedef void ls_missing_fn(void *ctx, const char *what, unsigned sets);

/* Decides on the sets, at init. There are none before that, or in a process that is no server. */
void ls_patches_choose(unsigned sets);

/* Returns them. */
unsigned ls_patches_chosen(void);
/* Whether the node has this set. All of its symbols then exist. */
bool ls_patches_have(enum ls_patch_set set);

#endif
