/* See row_locks.h. The claims of a transaction are a hash table with linear probing. */
#include "certification/order/row_locks.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"

#include <stdlib.h>
#include <string.h>

/* Bits 1 and 2 of a key. Bit 0 is clear, and in a post it says that the claim is exclusive. */
enum kind { ROW = 2, READERS = 4, WRITERS = 6 };
#define KIND_BITS UINT64_C(7)
#define EXCLUSIVE_BIT UINT64_C(1)

/* The lower half of hash.hi marks a claim among a write-set's keys. The certification index places
 * keys by the other bits. An ordinary key that has the mark by chance is posted, and meets nothing.
 */
#define MARK UINT64_C(0x4b434f4c) /* "LOCK" */
#define HALF 32
#define DEPTH 3 /* that of a row */
#define FIRST_CAPACITY 16

static uint64_t key_of(uint64_t hash, enum kind kind)
{
    return (hash & ~KIND_BITS) | kind;
}

/* Returns the key's slot, or the empty one where it belongs. */
static struct ls_row_claim *slot_of(const struct ls_row_locks *set, uint64_t key)
{
    size_t at = (size_t)(key >> HALF) & (set->capacity - 1);

    while (set->slots[at].key != 0 && set->slots[at].key != key) {
        at = (at + 1) & (set->capacity - 1);
    }
    return &set->slots[at];
}

static void grow(struct ls_row_locks *set)
{
    struct ls_row_claim *old = set->slots;
    const size_t old_capacity = set->capacity;

    set->capacity = old_capacity > 0 ? 2 * old_capacity : FIRST_CAPACITY;
    set->slots = ls_alloc(set->capacity * sizeof(*set->slots));
    for (size_t i = 0; i < old_capacity; i++) {
        if (old[i].key != 0) {
            *slot_of(set, old[i].key) = old[i];
        }
    }
    free(old);
}

/* A claim that is made again keeps its first moment. If it becomes exclusive then, posts that were
 * compared with it may conflict now. */
static void claim(struct ls_row_locks *set, struct ls_row_claim c)
{
    if (4 * (set->count + 1) > 3 * set->capacity) {
        grow(set);
    }
    struct ls_row_claim *slot = slot_of(set, c.key);

    if (slot->key == 0) {
        *slot = c;
        set->count++;
    }
    slot->is_exclusive |= c.is_exclusive;
    if (set->count == 1 || slot->moment < set->checked) {
        set->checked = slot->moment;
    }
}

/* The search begins at the end, because rows of one table usually follow each other. */
static uint32_t place_of_table(struct ls_row_locks *set, const struct ls_row_lock *row)
{
    for (uint32_t i = set->table_count; i-- > 0;) {
        if (set->tables[i].hash == row->table_hash) {
            return i;
        }
    }
    const struct ls_piece *name = row->table;
    char *names = ls_alloc(name[0].len + name[1].len + 2);

    memcpy(names, name[0].data, name[0].len);
    memcpy(names + name[0].len + 1, name[1].data, name[1].len);
    set->tables = ls_resize(set->tables, (set->table_count + 1) * sizeof(*set->tables));
    set->tables[set->table_count] = (struct ls_row_locks_table){row->table_hash, names};
    return set->table_count++;
}

void ls_row_locks_add(struct ls_row_locks *set, const struct ls_row_lock *row)
{
    const uint32_t table = place_of_table(set, row);
    const bool has_space = set->count < LS_ROW_LOCKS_NAMED_MAX;
    const uint64_t readers = key_of(row->table_hash, READERS);
    const uint64_t writers = key_of(row->table_hash, WRITERS);

    claim(set, (struct ls_row_claim){row->is_read ? readers : writers, row->moment, table, false});
    if (row->has_row_hash && has_space) {
        claim(set,
              (struct ls_row_claim){key_of(row->row_hash, ROW), row->moment, table, row->is_read});
        return;
    }
    if (row->is_read) {
        claim(set, (struct ls_row_claim){writers, row->moment, table, true});
    }
    if (row->is_read || row->has_row_hash) { /* without a primary key, no read has a name either */
        claim(set, (struct ls_row_claim){readers, row->moment, table, true});
    }
}

void ls_row_locks_free(struct ls_row_locks *set)
{
    for (uint32_t i = 0; i < set->table_count; i++) {
        free(set->tables[i].names);
    }
    free(set->tables);
    free(set->slots);
    *set = (struct ls_row_locks){};
}

/* References conflict with exclusive keys in either order, and not with each other. */
struct ls_ws_key ls_row_claim_key(const struct ls_row_claim *c)
{
    LS_ASSERT(c->key != 0 && (c->key & EXCLUSIVE_BIT) == 0);
    return (struct ls_ws_key){.hash = {.lo = c->key, .hi = c->key >> 3 << HALF | MARK},
                              .type = c->is_exclusive ? LS_KEY_EXCLUSIVE : LS_KEY_REFERENCE,
                              .depth = DEPTH};
}

bool ls_row_locks_have_row(const struct ls_row_locks *set, const struct ls_ws_key *key)
{
    return (uint32_t)key->hash.hi == MARK && (key->hash.lo & KIND_BITS) == ROW && set->count > 0 &&
           slot_of(set, key->hash.lo)->key != 0;
}

/* A write needs no post, because its applier aborts the transaction that has the row's lock. */
bool ls_row_key_is_posted(const struct ls_ws_key *key)
{
    return (uint32_t)key->hash.hi == MARK &&
           (key->type == LS_KEY_EXCLUSIVE || (key->hash.lo & KIND_BITS) == READERS);
}

void ls_row_posts_add(struct ls_row_posts *posts, const struct ls_ws_key *key)
{
    if (posts->ring == NULL) {
        posts->ring = ls_alloc(LS_ROW_POSTS_KEPT * sizeof(*posts->ring));
    }
    posts->ring[posts->count++ % LS_ROW_POSTS_KEPT] =
        (key->hash.lo & ~EXCLUSIVE_BIT) | (key->type == LS_KEY_EXCLUSIVE ? EXCLUSIVE_BIT : 0);
}

bool ls_row_locks_are_overtaken(struct ls_row_locks *set, const struct ls_row_posts *posts)
{
    if (set->count == 0) {
        return false;
    }
    LS_ASSERT(set->checked <= posts->count);
    if (posts->count - set->checked > LS_ROW_POSTS_KEPT) {
        return true;
    }
    for (; set->checked < posts->count; set->checked++) {
        const uint64_t post = posts->ring[set->checked % LS_ROW_POSTS_KEPT];
        const struct ls_row_claim *c = slot_of(set, post & ~EXCLUSIVE_BIT);

        if (c->key != 0 && c->moment <= set->checked &&
            (c->is_exclusive || (post & EXCLUSIVE_BIT) != 0)) {
            return true;
        }
    }
    return false;
}
