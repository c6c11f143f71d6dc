/* Makes SELECT ... FOR UPDATE exclude across nodes, by rule 72 (locking reads).
 *
 * A transaction collects a *claim* for each row that it has read FOR UPDATE, which is exclusive,
 * and for each that it has updated or deleted. The claims become keys of its last write-set, so
 * certification compares those of two write-sets that are in flight at once.
 *
 * That leaves a write-set which the origin has applied after the row was locked. Its applier has
 * not touched that row, and so has aborted no transaction. Each node therefore *posts* the claims
 * of the locking reads that it has applied, and a claim remembers its *moment*: the count of posts
 * when it was made. A transaction is *overtaken* if a later post conflicts with one of its claims.
 *
 * Two claims on a table stand in for rows that have no name, or are too many. Each locking read has
 * the first one and each write the second, neither exclusively. An unnamed write has the first one
 * exclusively, and an unnamed locking read both.
 *
 * The caller locks. */
#ifndef LS_CERT_ORDER_ROW_LOCKS_H
#define LS_CERT_ORDER_ROW_LOCKS_H

#include "wsrep/base/hash.h"
#include "wsrep/writeset/writeset.h"

#include <stddef.h>
#include <stdint.h>

#define LS_ROW_LOCKS_NAMED_MAX 131072 /* claims of a transaction; further rows have no name */
#define LS_ROW_POSTS_KEPT (UINT64_C(1) << 20)

struct ls_row_claim {
    uint64_t key; /* 0: an empty slot */
    uint64_t moment;
    uint32_t table; /* its place in ls_row_locks.tables */
    bool is_exclusive;
};

/* The claims of one transaction. All zero: none. */
struct ls_row_locks {
    struct ls_row_claim *slots;
    size_t count, capacity;
    struct ls_row_locks_table {
        uint64_t hash;
        char *names; /* the schema and the table, each followed by a NUL */
    } *tables;
    uint32_t table_count;
    uint64_t checked; /* no post below this conflicts */
};

/* One row that the transaction has locked. */
struct ls_row_lock {
    struct ls_piece table[2]; /* its schema and name */
    uint64_t table_hash;
    bool is_read;      /* FOR UPDATE; else it was updated or deleted */
    bool has_row_hash; /* its table has a primary key */
    uint64_t row_hash; /* of the table and that key */
    uint64_t moment;
};

void ls_row_locks_add(struct ls_row_locks *set, const struct ls_row_lock *row);
void ls_row_locks_free(struct ls_row_locks *set);
/* Returns a claim as a write-set's key. */
struct ls_ws_key ls_row_claim_key(const struct ls_row_claim *claim);

/* Whether this key of a write-set is a claim on one of the set's named rows. */
bool ls_row_locks_have_row(const struct ls_row_locks *set, const struct ls_ws_key *key);

/* The latest posts of a node. All zero at first. */
struct ls_row_posts {
    uint64_t *ring; /* LS_ROW_POSTS_KEPT of them, from the first post on */
    uint64_t count;
};

/* Whether this key of a write-set is a claim that must be posted. */
bool ls_row_key_is_posted(const struct ls_ws_key *key);
/* Posts such a key. Call it when the write-set's rows are visible. */
void ls_row_posts_add(struct ls_row_posts *posts, const struct ls_ws_key *key);

/* Whether the transaction is overtaken, or may be because the posts since its first claim are no
 * longer kept. A repeated call compares only the new posts. */
bool ls_row_locks_are_overtaken(struct ls_row_locks *set, const struct ls_row_posts *posts);

#endif
