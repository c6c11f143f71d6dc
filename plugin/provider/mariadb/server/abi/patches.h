/* Whether this node patches its server, and for which guarantees (enum ls_guarantee in symbols.h).
 * A hook or a private symbol that no admitted guarantee needs counts as absent. */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_PATCHES_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_PATCHES_H

#include <stdint.h>

/* Bits of enum ls_guarantee. They never leave the process: files and reports have the names. */
typedef uint64_t ls_guarantee_set;
/* Receives the name of a symbol or hook that is missing, and the guarantees that need it. */
typedef void ls_missing_fn(void *ctx, const char *what, ls_guarantee_set guarantees);

#define LS_PATCHES_NONE UINT64_C(0)
#define LS_PATCHES_ALL UINT64_MAX
#define LS_PATCHES_GENERAL (UINT64_C(1) << 63) /* admits what serves no guarantee in particular */

/* Sets the admitted guarantees, which are all by default. Call it before ls_symbols_load(). */
void ls_patches_admit(ls_guarantee_set guarantees);
/* Returns the admitted guarantees. */
ls_guarantee_set ls_patches_admitted(void);

/* Whether any guarantee is admitted. False: the provider writes nothing into the server, and has
 * only its public symbols. */
bool ls_patches_are_used(void);

/* Whether a hook or a symbol that serves these guarantees may be used. One admitted guarantee is
 * enough. What serves none in particular (0) needs LS_PATCHES_GENERAL. */
bool ls_patches_permit(ls_guarantee_set guarantees);

#endif
