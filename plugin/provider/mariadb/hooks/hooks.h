/* Installs every function of the provider that takes the place of one of a node's server. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_HOOKS_H
#define LS_PROVIDER_MARIADB_HOOKS_HOOKS_H

#include "plugin/provider/mariadb/server/abi/patches.h"

enum ls_hook_stage {
    LS_HOOKS_AT_INIT,    /* the symbols are loaded */
    LS_HOOKS_ENGINES_UP, /* on an applier, before the first write-set */
};

/* Installs the hooks that are due by this stage. It may be repeated. A hook whose place cannot be
 * verified is left out. */
void ls_hooks_install(enum ls_hook_stage stage);

/* Whether the hook with this name is installed. */
bool ls_hooks_have(const char *name);

/* Calls fn for each hook that was left out, with the guarantees (symbols.h) that need it. */
void ls_hooks_each_missing(ls_missing_fn *fn, void *ctx);

#endif
