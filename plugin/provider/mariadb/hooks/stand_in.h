/* Keeps the storage engines of a restore's server from acting outside the data directory.
 *
 * Each engine that is not in LS_FEED_LOCAL_ENGINES gets the functions of BLACKHOLE in place of all
 * its own. It keeps its name, flags and table options, so DDL writes the same definitions, but no
 * statement reaches its code. Other plugins, such as those that fetch keys, stay as they are.
 * A node never calls this, so hooks.c has no row for it. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_STAND_IN_H
#define LS_PROVIDER_MARIADB_HOOKS_STAND_IN_H

#include "wsrep/base/error.h"

/* Gives each such engine the functions of BLACKHOLE. Without patches it only checks that there is
 * no such engine. Call it while no statement runs: before the first one, and after each, which may
 * have installed an engine. After an error, no further statement may run. */
enum ls_rc ls_stand_in_cover(struct ls_error *err);

/* Keeps this thread from opening or creating a table of such an engine. */
void ls_stand_in_refuse_begin(void);
/* Ends that refusal, and returns whether the thread has tried. */
bool ls_stand_in_refuse_end(void);

#endif
