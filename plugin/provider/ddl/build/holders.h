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

/* Returns whether the last step should wait. Call it often, without the provider's `lock`. */
bool ls_build_holders_block(struct ls_build_holders *h, const struct ls_build *b);
/* At the start of an attempt: whether a session has a child's lock, for which InnoDB would wait
 * without a limit. Ask before taking the table's lock, which cannot be given back. */
bool ls_build_holders_remain(const struct ls_build_holders *h, const struct ls_build *b);
/* An attempt has failed: any session that has a lock on the table may be the cause. */
void ls_build_holders_suspect_all(struct ls_build_holders *h, const struct ls_build *b);
void ls_build_holders_free(struct ls_build_holders *h);

#endif
