/* Finds the sessions that would keep the last step of a build from locking its table, or that
 * table's children, which InnoDB locks too. The build waits for them outside the order. Replication
 * aborts any other holder. */
#ifndef LS_PROVIDER_DDL_BUILD_HOLDERS_H
#define LS_PROVIDER_DDL_BUILD_HOLDERS_H

#include "plugin/provider/ddl/build/builds.h"

#define LS_BUILD_HOLDERS_MAX 32

/* All zero at first; free it in the end. It belongs to the thread of the build's statement. */
struct ls_build_holders {
    size_t count;
    unsigned long ids[LS_BUILD_HOLDERS_MAX]; /* of the connections that the build waits for */
    unsigned long logged_id;
    uint64_t *children; /* by ls_foreign_keys_name(); NULL: unknown so far */
    size_t child_count;
    int64_t look_us;   /* when the server's locks are read next */
    int64_t expiry_us; /* of `ids` */
    int64_t pause_us;  /* no attempt is made before it */
};

/* Whether the last step should wait, for a holder or after a failed attempt. Call it often, without
 * the provider's `lock`. */
bool ls_build_holders_block(struct ls_build_holders *h, const struct ls_build *b);
/* Whether the table has children, and a session that cannot be aborted has a lock on it or on one
 * of them. InnoDB would wait for a child's lock without a limit. Call it at the start of an
 * attempt, before taking the table's lock, which cannot be given back. */
bool ls_build_holders_remain(const struct ls_build_holders *h, const struct ls_build *b);
/* Makes the build wait for all sessions that have a lock on the table now, and for at least a
 * second. Call it after a failed attempt, which any of them may have caused. */
void ls_build_holders_suspect_all(struct ls_build_holders *h, const struct ls_build *b);
void ls_build_holders_free(struct ls_build_holders *h);

#endif
