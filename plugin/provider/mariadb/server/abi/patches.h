/* Whether this node patches its server, and for which guarantees (enum ls_guarantee in symbols.h).
 * A hook or a private symbol that no admitted guarantee needs counts as absent. */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_PATCHES_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_PATCHES_H

#include <stdbool.h>

#define LS_PATCHES_NONE 0U
#define LS_PATCHES_ALL (~0U)
#define LS_PATCHES_GENERAL (1U << 31) /* admits what serves no guarantee in particular */

/* Sets the admitted guarantees, which are all by default. Call it before ls_symbols_load(). */
void ls_patches_admit(unsigned guarantees);
/* Returns the admitted guarantees. */
unsigned ls_patches_admitted(void);

/* Whether any guarantee is admitted. False: the provider writes nothing into the server, and has
 * only its public symbols. */
bool ls_patches_are_used(void);

/* Whether a hook or a symbol that serves these guarantees may be used. One admitted guarantee is
 * enough. What serves none in particular (0) needs LS_PATCHES_GENERAL. */
bool ls_patches_permit(unsigned guarantees);

#endif
