/* The keys of a write-set under construction: wire form in one buffer, each entry once.
 *
 * Up to LS_KEYSET_SCAN entries, a duplicate is found by a linear scan; beyond that, by a small
 * open-addressing table of positions.
 *
 * The buffer may be in a file, where searching at random is slow. So the table takes rows only
 * among the first LS_KEYSET_INDEXED entries. A later row is compared with those and with the last
 * few, and may otherwise be there twice, which does not change a certification result. */
#ifndef LS_WRITESET_KEYSET_H
#define LS_WRITESET_KEYSET_H

#include "wsrep/writeset/writeset.h"

#define LS_KEYSET_SCAN 16u
#define LS_KEYSET_INDEXED 100000u
/* Memory that a reset keeps, for each of the builder's buffers. */
#define LS_KEYSET_KEEP_BYTES (64u * 1024u)

struct ls_keyset {
    uint8_t *wire;
    uint32_t count;
    uint32_t cap;        /* entries that fit in wire, never below LS_KEYSET_SCAN */
    uint32_t *table;     /* position + 1 of an entry, 0: free; NULL until needed */
    uint32_t table_size; /* a power of two, at least twice table_count */
    uint32_t table_count;
};

enum ls_rc ls_keyset_init(struct ls_keyset *s);
void ls_keyset_free(struct ls_keyset *s);
/* Empties the set, and keeps at most LS_KEYSET_KEEP_BYTES in each buffer. */
void ls_keyset_reset(struct ls_keyset *s);

/* Adds the entry unless the set would grow over max_count (LS_E_TOOBIG), or raises the type of the
 * one that is there. */
enum ls_rc ls_keyset_add(struct ls_keyset *s, const struct ls_ws_key *key, uint64_t max_count);

/* Returns the position of the entry, or -1. Rows beyond LS_KEYSET_INDEXED are not found. */
int64_t ls_keyset_find(const struct ls_keyset *s, const struct ls_hash128 *hash);

/* Returns the hash of a key without parts, from which every other key's hash starts. */
struct ls_hash128 ls_key_hash_root(void);
/* Returns the hash of a key that is one part longer. */
struct ls_hash128 ls_key_hash_next(struct ls_hash128 prefix, const void *part, size_t len);

#endif
