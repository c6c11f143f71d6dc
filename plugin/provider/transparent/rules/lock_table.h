/* The holders of the cluster's named locks and their waiters, as a function of the log; see rule 66
 * (named locks). Pure.
 *
 * A *bid* is one session's demand for one lock, as the log has it (plugin/records/lock.h). The
 * first bid for a name holds it, and the others wait in the order of the log. */
#ifndef LS_PROVIDER_TRANSPARENT_RULES_LOCK_TABLE_H
#define LS_PROVIDER_TRANSPARENT_RULES_LOCK_TABLE_H

#include "plugin/records/lock.h"

constexpr int LS_LOCK_BIDS_MAX = 65'536; /* part of the cluster format */
#define LS_LOCK_BUCKETS 1024

enum [[nodiscard]] ls_lock_result {
    LS_LOCK_RESULT_GRANTED,
    LS_LOCK_RESULT_QUEUED,
    /* The table has not taken the bid. */
    LS_LOCK_RESULT_BUSY,
    LS_LOCK_RESULT_DEADLOCK,
    LS_LOCK_RESULT_FULL,
};

struct ls_lock_row;

/* All zero is an empty table. */
struct ls_lock_table {
    struct ls_lock_row *by_name[LS_LOCK_BUCKETS];
    struct ls_lock_row *waiters[LS_LOCK_BUCKETS]; /* by session */
    int64_t freed_at[LS_LOCK_BUCKETS];
    size_t count;
    /* Called for a bid that has waited, when it gets the lock. May be NULL. */
    void (*granted)(void *ctx, const struct ls_lock_bid *bid);
    void *ctx;
};

/* Each `seqno` is the one in force at the entry that makes the change. */

/* Removes all bids, and notes that any lock may have been held up to that seqno. */
void ls_lock_table_clear(struct ls_lock_table *t, int64_t seqno);
/* Grants, queues or refuses a new bid. A session has at most one bid for a name, so of two the
 * older one ends. */
enum ls_lock_result ls_lock_table_add(struct ls_lock_table *t, const struct ls_lock_bid *b,
                                      int64_t seqno);
/* Removes a bid, if the table has it, and grants its lock to the next waiter. */
void ls_lock_table_remove(struct ls_lock_table *t, const struct ls_lock_bid *b, int64_t seqno);
/* Removes all bids of a node that has left, and grants their locks to the next waiters. */
void ls_lock_table_remove_node(struct ls_lock_table *t, const struct ls_uuid *node, int64_t seqno);

/* Returns the bid that holds the lock, or NULL if the lock is free. */
const struct ls_lock_bid *ls_lock_table_holder(const struct ls_lock_table *t, const char *name);
/* Follows the waits from the holder of that lock on, and returns the first holder that waits for no
 * named lock. Returns NULL if the lock is free, or if the waits form a cycle. */
const struct ls_lock_bid *ls_lock_table_blocker(const struct ls_lock_table *t, const char *name);
/* Whether the bid's session would wait for itself. */
bool ls_lock_table_closes_cycle(const struct ls_lock_table *t, const struct ls_lock_bid *b);
/* Returns a seqno that covers the commits of all former holders of the lock. */
int64_t ls_lock_table_freed_at(const struct ls_lock_table *t, const char *name);

/* Passes each bid, in an order in which ls_lock_table_restore() makes an equal table. */
void ls_lock_table_each(const struct ls_lock_table *t,
                        void (*fn)(void *ctx, const struct ls_lock_bid *bid), void *ctx);
/* Appends a bid of a snapshot, without the checks of ls_lock_table_add(). */
void ls_lock_table_restore(struct ls_lock_table *t, const struct ls_lock_bid *b);

#endif
