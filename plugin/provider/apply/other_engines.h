/* Applies rows outside InnoDB that the database may have already; see rule 61 (single sync). With
 * log_bin a write-set has those that a trigger or a function wrote. No rollback takes them back, so
 * they are on their origin before the write-set is ordered. They are therefore there already at a
 * replay, after a crash, and in a snapshot (snapshots.h). */
#ifndef LS_PROVIDER_APPLY_OTHER_ENGINES_H
#define LS_PROVIDER_APPLY_OTHER_ENGINES_H

#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/error.h"
#include "wsrep/base/hash.h"

struct ls_hidden_rows;
struct ls_provider;
struct ls_remote;
struct ls_trx;

constexpr size_t LS_TABLE_LIST_SIZE = 400;

/* Stamps such rows with the seqno of a snapshot during which their transaction was open, if there
 * was one. The write-set is then applied alone. Call it on the origin, for a complete write-set. */
enum ls_rc ls_other_engines_stamp(struct ls_provider *p, struct ls_trx *trx, uint32_t *flags);
/* Points *data to a copy without such rows, and returns the copy for ls_spill_free(); NULL if it
 * has none. It is for a replay, where those rows are certainly there. */
void *ls_other_engines_leave_out(wsrep_buf_t *data);

/* Whether a snapshot that was made at a seqno up to `upto` may have rows of this write-set. */
bool ls_other_engines_in_snapshot(struct ls_piece events, uint32_t flags, int64_t seqno,
                                  int64_t upto);
/* Whether these events have such rows. */
bool ls_other_engines_are_in(struct ls_piece events);
/* Whether committing these events moves InnoDB's position. */
bool ls_other_engines_beside_innodb(struct ls_piece events);
/* Whether this node may have such rows of r->rows, from a snapshot or from its last process. */
bool ls_other_engines_may_repeat(struct ls_provider *p, const struct ls_remote *r, uint32_t flags);

/* Whether each row outside InnoDB is an insert with a primary key, so that a second attempt writes
 * over all that the first has left. */
bool ls_other_engines_can_overwrite(struct ls_piece events);

struct ls_other_engines {
    void *events; /* to apply in place of the write-set's; NULL: none */
    size_t size;
    bool has_set_mode;
    /* The tables without a primary key, in which a row may end up doubled or missing. */
    char doubted[LS_TABLE_LIST_SIZE];
};

/* Prepares a node to apply a write-set whose rows outside InnoDB may be there: sets
 * slave_exec_mode=IDEMPOTENT, and has rows without a key deleted first where they can be there. All
 * earlier seqnos must be applied. */
struct ls_other_engines ls_other_engines_begin(struct ls_provider *p, const struct ls_remote *r,
                                               uint32_t flags);
/* Prepares a restore's server in the same way, and always has rows without a key deleted first. */
struct ls_other_engines ls_other_engines_begin_again(struct ls_piece events);
/* Prepares another attempt after a failed one (retry.h). It does nothing if all rows are in
 * InnoDB. */
struct ls_other_engines ls_other_engines_begin_retry(struct ls_piece events);
/* Restores slave_exec_mode and frees o->events. Call it after the write-set is applied. */
void ls_other_engines_end(struct ls_other_engines *o);

/* Checks each table of these events, unless that was done before, and repairs it if it has hidden
 * rows. Returns when all of them are checked. */
void ls_hidden_rows_recover(struct ls_hidden_rows *h, struct ls_piece events);

#endif
