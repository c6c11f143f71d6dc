/* Tells the server's threads whether cluster.transparent is on (rule 65). The hooks that belong to
 * it are always installed, and call the server's own function while it is off.
 *
 * A change is a view, so it has a seqno. The value here follows when that view is applied: all
 * earlier write-sets are applied by then, and no later one is. A node that joins has the value of
 * its admission before its storage engines start, also while it catches up. An applier must
 * therefore never decide by it: the origin decides, and its write-set says so. */
#ifndef LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_H
#define LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_H

#include <stdbool.h>
#include <stdint.h>

/* The seqno of the view that turned it on; 0: it is off. Each period has another number. Any thread
 * may call these, and they take no lock. A node that has lost quorum keeps its value. */
int64_t ls_transparent_since(void);

static inline bool ls_transparent_is_on(void)
{
    return ls_transparent_since() != 0;
}

/* Whether it has been on at any time in this process. */
bool ls_transparent_has_been_on(void);

/* Only for recv/transparent.c. Returns the former value. */
int64_t ls_transparent_set(int64_t since);

#endif
