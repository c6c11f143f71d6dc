/* Tells the server's threads whether cluster.transparent is on; see rule 65 (the switch
 * cluster.transparent). The hooks that belong to it are always installed, and call the server's own
 * function while it is off.
 *
 * A change is a view, so it has a seqno. The value here follows when that view is applied: all
 * earlier write-sets are applied by then, and no later one is. A node that joins has the value of
 * its admission before its storage engines start, also while it catches up. An applier must
 * therefore never decide by it: the origin decides, and its write-set says so. */
#ifndef LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_TRANSPARENT_H
#define LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_TRANSPARENT_H

#include <stdint.h>

/* Returns the seqno of the view that turned the switch on, or 0 if it is off. So each time that it
 * is on has another number. A node that has lost quorum keeps its value. Any thread may call the
 * functions here, and they take no lock. */
int64_t ls_transparent_since(void);

static inline bool ls_transparent_is_on(void)
{
    return ls_transparent_since() != 0;
}

/* Whether it has been on at any time in this process. */
bool ls_transparent_has_been_on(void);

/* Sets the value, and returns the former one. Only transparent/recv/switch.c calls it. */
int64_t ls_transparent_set(int64_t since);

#endif
