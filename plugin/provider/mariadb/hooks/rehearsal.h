/* Shows that the server calls the wrappers. A slot can hold ours and still be passed by, because a
 * compiler may call or inline the function that it expects there. So this executes statements, each
 * of which must reach certain slots. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_REHEARSAL_H
#define LS_PROVIDER_MARIADB_HOOKS_REHEARSAL_H

#include "plugin/provider/mariadb/server/abi/patches.h"

/* Calls fn for each slot of the node's sets that a statement has not reached. It writes tables, so
 * it is only for the throwaway server of the self-check: one with a binary log, and with all hooks
 * installed. Call it on a thread without a connection. */
void ls_rehearsal_run(ls_missing_fn *fn, void *ctx);

#endif
