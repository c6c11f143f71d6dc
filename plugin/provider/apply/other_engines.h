/* Applies rows outside InnoDB that the database may have already (rule 61). With log_bin a
 * write-set has those that a trigger or a function wrote. Nothing takes them back, so they are on
 * their origin since before it was ordered: at a replay, after a crash, and in a snapshot. */
#ifndef LS_PROVIDER_APPLY_OTHER_ENGINES_H
#define LS_PROVIDER_APPLY_OTHER_ENGINES_H

#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/error.h"
#include "wsrep/base/hash.h"

#include <stdbool.h>

struct ls_provider;
struct ls_remote;
struct ls_trx;

#define LS_TABLE_LIST_SIZE 400

/* On the origin, for a complete write-set with such rows: stamps them if its transaction was open
 * during a snapshot (snapshots.h). It is then applied alone. */
enum ls_rc ls_other_engines_stamp(struct ls_provider *p, struct ls_trx *trx, uint32_t *flags);
/* For a replay, where they are certainly there. If it has any, points *data to a copy without them,
 * and returns that for ls_spill_free(). */
void *ls_other_engines_leave_out(wsrep_buf_t *data);

/* Whether a snapshot that was made at a seqno up to `upto` may have rows of this write-set. */
bool ls_other_engines_in_snapshot(struct ls_piece events, uint32_t flags, int64_t seqno,
                                  int64_t upto);
/* Whether committing these events moves InnoDB's position. */
bool ls_other_engines_beside_innodb(struct ls_piece events);
/* Whether this node may have such rows of r->rows, from a snapshot or from its last process. */
bool ls_other_engines_may_repeat(struct ls_provider *p, const struct ls_remote *r, uint32_t flags);

/* Whether each row outside InnoDB has a primary key, so that writing it again cannot double it. */
bool ls_other_engines_can_overwrite(struct ls_piece events);

struct ls_other_engines {
    void *events; /* to apply in place of the write-set's; NULL: none */
    size_t size;
    bool has_set_mode;
    /* The tables without a primary key, in which a row may end up doubled or missing. */
    char doubted[LS_TABLE_LIST_SIZE];
};

/* One of these, and the last, go around the applying of such a write-set. All earlier seqnos are
 * applied. The first is for a node, and the second for a restore. */
struct ls_other_engines ls_other_engines_begin(struct ls_provider *p, const struct ls_remote *r,
                                               uint32_t flags);
struct ls_other_engines ls_other_engines_begin_again(struct ls_piece events);
/* The same after a failed attempt (retry.h). It does nothing if all rows are in InnoDB. */
struct ls_other_engines ls_other_engines_begin_retry(struct ls_piece events);
void ls_other_engines_end(struct ls_other_engines *o);

#endif
