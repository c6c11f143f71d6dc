/* See row_claims.h. No other lock is taken inside those of this file. */
#include "plugin/provider/mariadb/server/transparent/row_claims.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdlib.h>

constexpr size_t BUCKETS_MAX = 251;

struct owner {
    uint64_t trx_id;
    struct ls_row_locks locks;
    struct owner *next;
};

static struct bucket {
    ls_mutex lock;
    struct owner *_Atomic first;
} buckets[BUCKETS_MAX] = {[0 ... BUCKETS_MAX - 1] = {.lock = LS_MUTEX_STATIC}};

static ls_mutex posts_lock = LS_MUTEX_STATIC;
static struct ls_row_posts posts;
static _Atomic uint64_t post_count;

uint64_t ls_row_claims_moment(void)
{
    return atomic_load(&post_count);
}

static struct owner *find(uint64_t trx_id)
{
    struct bucket *b = &buckets[trx_id % BUCKETS_MAX];

    if (atomic_load(&b->first) == NULL) {
        return NULL;
    }
    ls_mutex_lock(&b->lock);
    struct owner *o = atomic_load(&b->first);
    while (o != NULL && o->trx_id != trx_id) {
        o = o->next;
    }
    ls_mutex_unlock(&b->lock);
    return o;
}

void ls_row_claims_add(uint64_t trx_id, const struct ls_row_lock *row)
{
    struct owner *o = find(trx_id);

    if (o == NULL) {
        struct bucket *b = &buckets[trx_id % BUCKETS_MAX];

        o = ls_alloc(sizeof(*o));
        o->trx_id = trx_id;
        ls_mutex_lock(&b->lock);
        o->next = atomic_load(&b->first);
        atomic_store(&b->first, o);
        ls_mutex_unlock(&b->lock);
    }
    ls_row_locks_add(&o->locks, row);
}

const struct ls_row_locks *ls_row_claims_of(uint64_t trx_id)
{
    const struct owner *o = find(trx_id);

    return o != NULL ? &o->locks : NULL;
}

bool ls_row_claims_are_overtaken(uint64_t trx_id)
{
    struct owner *o = atomic_load(&post_count) > 0 ? find(trx_id) : NULL;

    if (o == NULL) {
        return false;
    }
    ls_mutex_lock(&posts_lock);
    const bool are = ls_row_locks_are_overtaken(&o->locks, &posts);
    ls_mutex_unlock(&posts_lock);
    return are;
}

void ls_row_claims_forget(uint64_t trx_id)
{
    struct bucket *b = &buckets[trx_id % BUCKETS_MAX];
    struct owner *o = find(trx_id);

    if (o == NULL) {
        return;
    }
    ls_mutex_lock(&b->lock);
    struct owner *before = atomic_load(&b->first);
    if (before == o) {
        atomic_store(&b->first, o->next);
    } else {
        while (before->next != o) {
            before = before->next;
        }
        before->next = o->next;
    }
    ls_mutex_unlock(&b->lock);
    ls_row_locks_free(&o->locks);
    free(o);
}

void ls_row_claims_post(const struct ls_ws_view *ws)
{
    for (uint32_t i = 0; i < ws->key_count; i++) {
        struct ls_ws_key key;

        ls_ws_view_key(ws, i, &key);
        if (ls_row_key_is_posted(&key)) {
            ls_mutex_lock(&posts_lock);
            ls_row_posts_add(&posts, &key);
            atomic_store(&post_count, posts.count);
            ls_mutex_unlock(&posts_lock);
        }
    }
}
