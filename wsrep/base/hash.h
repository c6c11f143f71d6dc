/* Hashes: XXH3, 64 and 128 bits. They detect accidental damage and are no defence against an
 * attacker; TLS authenticates the peers. */
#ifndef LS_BASE_HASH_H
#define LS_BASE_HASH_H

#include <stddef.h>
#include <stdint.h>

struct ls_hash128 {
    uint64_t lo;
    uint64_t hi;
};

static inline bool ls_hash128_equal(struct ls_hash128 a, struct ls_hash128 b)
{
    return a.lo == b.lo && a.hi == b.hi;
}

uint64_t ls_hash64(const void *data, size_t len);
/* With a secret seed, a user who never sees a hash can only guess the hash of chosen bytes. Seed 0
 * is the same as no seed. */
uint64_t ls_hash64_seeded(const void *data, size_t len, uint64_t seed);
struct ls_hash128 ls_hash128_of(const void *data, size_t len);
struct ls_hash128 ls_hash128_seeded(const void *data, size_t len, uint64_t seed);

/* The 64-bit hash of the concatenation of the pieces. */
struct ls_piece {
    const void *data;
    size_t len;
};
uint64_t ls_hash64_pieces(const struct ls_piece *pieces, size_t count);

/* The same for pieces that arrive one by one. Create returns NULL when there is no memory. */
struct ls_hasher;
struct ls_hasher *ls_hasher_create(void);
void ls_hasher_add(struct ls_hasher *h, const void *data, size_t len);
uint64_t ls_hasher_result(const struct ls_hasher *h);
void ls_hasher_destroy(struct ls_hasher *h); /* h may be NULL */

#endif
