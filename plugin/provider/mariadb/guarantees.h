/* The table of the guarantees that the adapter gives by patching the server. */
#ifndef LS_PROVIDER_MARIADB_GUARANTEES_H
#define LS_PROVIDER_MARIADB_GUARANTEES_H

#include "plugin/provider/mariadb/server/abi/patches.h"

struct ls_guarantee_row {
    ls_guarantee_set bit; /* enum ls_guarantee */
    const char *name;     /* also of its check in lockstepctl test-server */
    const char *loss;
    ls_guarantee_set needs; /* the guarantees without which it is not admitted */
};

/* The worst come first, because the error log cuts long lines. A row without a name ends it. */
extern const struct ls_guarantee_row ls_guarantees[];

/* Returns the guarantees that a list names, without those that need one which it lacks. Commas or
 * blanks separate the names, and an unknown name is skipped. */
ls_guarantee_set ls_guarantees_complete_in(const char *list);

#endif
