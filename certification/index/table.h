/* The hash table under the index: maps a key's 128-bit hash to its last write-set of each tag.
 *
 * It uses extendible hashing (Fagin, Nievergelt, Pippenger, Strong 1979) over small segments: the
 * high half of the hash chooses a segment, the low half the slot in it. A segment is an
 * open-addressing array kept in hash order (linear probing with ordered chains, Amble and Knuth
 * 1974), so a lookup of a missing key stops early even when it is 7/8 full. Growing, splitting,
 * merging and dropping dead slots work on one segment at a time and take about ten microseconds, so
 * no pause grows with the table.
 *
 * Most keys are entered with only one tag (rows as written, tables as shared), so each tag of a key
 * has its own slot. That takes half the memory and half the cache lines of one slot for all tags.
 *
 * The caller's `dead` is a threshold: a slot whose word is not above it does not count. It is
 * dropped when its segment is next rebuilt or swept. */
#ifndef LS_CERT_TABLE_H
#define LS_CERT_TABLE_H

#include "wsrep/base/hash.h"

#include <stddef.h>
#include <stdint.h>

/* A word has its tag in these bits. The other bits belong to the caller. */
#define LS_TAGS 4
#define LS_TAG_SHIFT 16
#define LS_TAG_BITS(tag) ((uint64_t)(tag) << LS_TAG_SHIFT)
#define LS_TAG_OF(word) ((unsigned)((word) >> LS_TAG_SHIFT) % LS_TAGS)

struct ls_slot {
    uint64_t lo; /* low half of the hash, never 0; 0: the slot is free */
    uint64_t hi;
    uint64_t word;
};

struct ls_table_segment {
    struct ls_slot *slots;
    uint32_t cap;   /* home positions: [0, cap) */
    uint32_t alloc; /* slots in the array, above cap: chains run on to the right, never wrap */
    uint32_t count;
    uint32_t depth; /* how many leading bits of hi all its hashes share */
};

struct ls_table {
    struct ls_table_segment **dir; /* 2^depth of them, by the leading bits of hi */
    uint32_t depth;
    uint64_t count;
    uint64_t bytes;
    /* sweeping */
    size_t cursor;       /* the next directory entry to sweep */
    uint64_t credit;     /* slots that may still be scanned */
    uint64_t pass_dead;  /* threshold when this pass began */
    uint64_t swept_dead; /* threshold of the last pass that was completed */
    /* live slots of the segment that is being rebuilt, and of its other half */
    struct ls_slot *scratch[2];
    size_t scratch_size[2];
};

void ls_table_init(struct ls_table *t);
void ls_table_free(struct ls_table *t);

/* Prefetches the slot for a coming lookup. */
void ls_table_prefetch(const struct ls_table *t, const struct ls_hash128 *hash);

/* The words of the hash, by tag, 0 where there is none. They may be dead. False when all are 0. */
bool ls_table_find(const struct ls_table *t, const struct ls_hash128 *hash,
                   uint64_t words[LS_TAGS]);

/* Replaces the word of this hash and tag. Returns the previous one, or 0. */
uint64_t ls_table_enter(struct ls_table *t, const struct ls_hash128 *hash, uint64_t word,
                        uint64_t dead);

/* Allows `slots` more slots to be scanned for dead ones. The scan works on whole segments. */
void ls_table_sweep(struct ls_table *t, uint64_t dead, uint64_t slots);

#endif
