/* A set-associative table of fixed size, so that a BF abort allocates nothing. */
#include "plugin/provider/client/victims.h"

void ls_victims_init(struct ls_victims *v)
{
    ls_mutex_init(&v->lock);
}

void ls_victims_destroy(struct ls_victims *v)
{
    ls_mutex_destroy(&v->lock);
}

/* Ids count statements, so those of similar transactions share a stride. */
static size_t bucket_of(uint64_t trx_id)
{
    return (size_t)((trx_id * UINT64_C(0x9e3779b97f4a7c15)) >> 40) % LS_VICTIMS_BUCKETS;
}

/* LS_VICTIMS_WAYS: the bucket does not have it. */
static size_t way_of(struct ls_victims *v, size_t bucket, uint64_t stored_id)
{
    size_t way = 0;

    while (way < LS_VICTIMS_WAYS &&
           atomic_load_explicit(&v->ids[bucket][way], memory_order_relaxed) != stored_id) {
        way++;
    }
    return way;
}

static size_t oldest_way(const struct ls_victims *v, size_t bucket)
{
    size_t oldest = 0;

    for (size_t way = 1; way < LS_VICTIMS_WAYS; way++) {
        if (v->victims[bucket][way].winner_seqno < v->victims[bucket][oldest].winner_seqno) {
            oldest = way;
        }
    }
    return oldest;
}

void ls_victims_add(struct ls_victims *v, uint64_t trx_id, struct ls_victim victim)
{
    size_t bucket = bucket_of(trx_id);

    ls_mutex_lock(&v->lock);
    if (trx_id != UINT64_MAX && way_of(v, bucket, trx_id + 1) == LS_VICTIMS_WAYS) {
        size_t way = way_of(v, bucket, 0);
        way = way < LS_VICTIMS_WAYS ? way : oldest_way(v, bucket);
        v->victims[bucket][way] = victim;
        atomic_store(&v->ids[bucket][way], trx_id + 1);
    }
    ls_mutex_unlock(&v->lock);
}

bool ls_victims_take(struct ls_victims *v, uint64_t trx_id, struct ls_victim *out)
{
    size_t bucket = bucket_of(trx_id);

    if (trx_id == UINT64_MAX || way_of(v, bucket, trx_id + 1) == LS_VICTIMS_WAYS) {
        return false;
    }
    ls_mutex_lock(&v->lock);
    size_t way = way_of(v, bucket, trx_id + 1);
    if (way < LS_VICTIMS_WAYS) {
        *out = v->victims[bucket][way];
        atomic_store(&v->ids[bucket][way], 0);
    }
    ls_mutex_unlock(&v->lock);
    return way < LS_VICTIMS_WAYS;
}
