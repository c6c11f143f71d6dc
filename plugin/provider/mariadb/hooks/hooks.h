/* Installs every function of the provider that takes the place of one of a node's server. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_HOOKS_H
#define LS_PROVIDER_MARIADB_HOOKS_HOOKS_H

#include "plugin/provider/mariadb/server/abi/patches.h"

enum ls_hook_stage {
    LS_HOOKS_AT_INIT,    /* the symbols are loaded */
    LS_HOOKS_ENGINES_UP, /* on an applier, before the first write-set */
};

/* Installs the hooks of the node's sets that are due by this stage. It may be repeated. A hook
 * whose place cannot be verified is left out, and ls_admission_confirm() then keeps the node from
 * serving. */
void ls_hooks_install(enum ls_hook_stage stage);

/* Whether the node has this set, and has installed its hooks. */
bool ls_hooks_have(enum ls_patch_set set);

/* Calls fn for each hook that was left out, with its set. */
void ls_hooks_each_missing(ls_missing_fn *fn, void *ctx);

#endif
