/* Buffers other members' large write-sets from their first chunk until they are settled (rule
 * 1).
 *
 * Chunks are accepted only from members, and only for their own submissions. The whole size
 * counts against the limits when the first chunk arrives, so a transfer that has begun can
 * always complete. */
#include "gcomm/engine/bulk_recv.h"

#include "gcomm/engine/blob.h"
#include "gcomm/engine/disk_full.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/loop.h"

#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t FIRST_BYTES = 1 << 20; /* allocated at the first chunk, at most */

struct bulk_payload {
    struct bulk_payload *next;
    struct ls_sub_id sub;
    uint64_t total;
    uint64_t hash;
    uint64_t held;
    struct blob *blob;
    struct ls_hasher *hasher; /* of the bytes held */
    bool complete;
    int64_t touched_us;
};

static struct bulk_payload **payload_place(struct ls_engine *e, const struct ls_sub_id *sub)
{
    struct bulk_payload **at = &e->bulk.buffered;

    while (*at != NULL && !ls_sub_id_equal(&(*at)->sub, sub)) {
        at = &(*at)->next;
    }
    return at;
}

static void payload_remove(struct ls_engine *e, struct bulk_payload **at)
{
    struct bulk_payload *p = *at;

    *at = p->next;
    engine_blob_unref(e, p->blob);
    ls_hasher_destroy(p->hasher);
    free(p);
}

static bool is_member(struct ls_engine *e, const struct ls_uuid *id)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    return st.config != NULL && ls_config_find(st.config, id) != NULL;
}

static bool fits(struct ls_engine *e, const struct ls_uuid *origin, uint64_t total)
{
    uint64_t sum = total;
    uint64_t all = total;

    for (const struct bulk_payload *p = e->bulk.buffered; p != NULL; p = p->next) {
        sum += ls_uuid_equal(&p->sub.origin, origin) ? p->total : 0;
        all += p->total;
    }
    if (sum > BULK_RECV_ORIGIN_MAX) {
        ls_warn("Node %s has more than %llu MiB of large write-sets in flight. Its next one is not "
                "buffered here and arrives only once it is ordered, which delays its commit",
                LS_UUID_STR(origin), (unsigned long long)(BULK_RECV_ORIGIN_MAX >> 20));
        return false;
    }
    if (!engine_disk_full_log_fits(e, all)) {
        ls_warn("Not buffering a write-set of %llu MiB from node %s: the disk of the write-set log "
                "is low on space. Its commit waits until a quorum holds it. Free space in %s",
                (unsigned long long)(total >> 20), LS_UUID_STR(origin), e->opt.data_dir);
        return false;
    }
    return true;
}

/* Drops the incomplete transfers of the origin's earlier incarnations, which will never
 * complete. */
static void drop_unfinished(struct ls_engine *e, const struct ls_sub_id *sub)
{
    struct bulk_payload **at = &e->bulk.buffered;

    while (*at != NULL) {
        struct bulk_payload *p = *at;
        if (!p->complete && ls_uuid_equal(&p->sub.origin, &sub->origin) &&
            p->sub.incarnation < sub->incarnation) {
            payload_remove(e, at);
        } else {
            at = &p->next;
        }
    }
}

/* Whether the write-set is in the log already. A late or repeated transfer of it is ignored,
 * because nothing would ever free its buffer. */
static bool was_ordered(struct ls_engine *e, const struct ls_sub_id *sub)
{
    for (size_t i = 0; i < BULK_RECV_ORDERED; i++) {
        if (ls_sub_id_equal(&e->bulk.ordered[i], sub)) {
            return true;
        }
    }
    return false;
}

void engine_bulk_recv_truncated(struct ls_engine *e)
{
    memset(e->bulk.ordered, 0, sizeof(e->bulk.ordered));
}

void engine_bulk_recv_ordered(struct ls_engine *e, const struct ls_sub_id *sub, bool from_buffer)
{
    struct bulk_payload **at = payload_place(e, sub);

    if (!was_ordered(e, sub)) {
        e->bulk.ordered[e->bulk.ordered_next] = *sub;
        e->bulk.ordered_next = (e->bulk.ordered_next + 1) % BULK_RECV_ORDERED;
    }
    if (!from_buffer && *at != NULL && !(*at)->complete) {
        payload_remove(e, at);
    }
}

static struct bulk_payload *payload_begin(struct ls_engine *e, const struct ls_sub_id *sub,
                                          uint64_t total, uint64_t hash)
{
    struct bulk_payload *p;

    if (total > UINT32_MAX || !is_member(e, &sub->origin) || was_ordered(e, sub)) {
        return NULL;
    }
    drop_unfinished(e, sub);
    if (!fits(e, &sub->origin, total)) {
        return NULL;
    }
    p = calloc(1, sizeof(*p));
    if (p == NULL) {
        return NULL;
    }
    p->sub = *sub;
    p->total = total;
    p->hash = hash;
    p->next = e->bulk.buffered;
    e->bulk.buffered = p;
    return p;
}

/* The blob's size is its capacity, which is the payload's size once more than FIRST_BYTES
 * have arrived. */
static bool payload_grow(struct bulk_payload *p, size_t need)
{
    const size_t cap =
        need <= FIRST_BYTES && p->total > FIRST_BYTES ? FIRST_BYTES : (size_t)p->total;

    if (p->hasher == NULL && (p->hasher = ls_hasher_create()) == NULL) {
        return false;
    }
    if (p->blob != NULL && need <= p->blob->size) {
        return true;
    }
    struct blob *grown = engine_blob_resize(p->blob, cap);
    if (grown != NULL) {
        p->blob = grown;
    }
    return grown != NULL;
}

static void payload_complete(struct ls_engine *e, struct bulk_payload *p)
{
    struct ls_event ev = {.type = LS_EV_PAYLOAD_HELD};

    if (ls_hasher_result(p->hasher) != p->hash) {
        ls_warn("A large write-set from node %s arrived corrupt and is discarded; it will be sent "
                "again. If this repeats, check the network and the memory of both nodes",
                LS_UUID_STR(&p->sub.origin));
        engine_bulk_recv_drop(e, &p->sub);
        return;
    }
    p->complete = true;
    ev.u.held.sub = p->sub;
    ev.u.held.size = (uint32_t)p->total;
    ev.u.held.payload_hash = p->hash;
    engine_step(e, &ev);
}

void engine_bulk_recv_chunk(struct ls_engine *e, const struct ls_uuid *peer,
                            const struct ls_sub_id *sub, uint64_t total, uint64_t payload_hash,
                            uint64_t offset, const void *data, size_t len)
{
    struct bulk_payload *p;
    uint64_t end;

    if (e->left || !ls_uuid_equal(peer, &sub->origin) || ckd_add(&end, offset, len) ||
        end > total) {
        return;
    }
    p = *payload_place(e, sub);
    if (p != NULL && (p->total != total || p->hash != payload_hash)) {
        return; /* a correct origin never uses an id twice */
    }
    if (p == NULL) {
        p = offset == 0 ? payload_begin(e, sub, total, payload_hash) : NULL;
    }
    if (p == NULL || p->complete) {
        return;
    }
    p->touched_us = e->now_us;
    if (offset > p->held || end <= p->held) {
        return; /* a repeat of what is held, or a gap that the next attempt fills */
    }
    if (!payload_grow(p, (size_t)end)) {
        ls_warn("Out of memory for a large write-set from node %s. It is discarded and will be "
                "sent again. Free memory on this node, or write smaller transactions",
                LS_UUID_STR(&p->sub.origin));
        engine_bulk_recv_drop(e, sub);
        return;
    }
    size_t known = (size_t)(p->held - offset);
    memcpy(p->blob->bytes + p->held, (const uint8_t *)data + known, len - known);
    ls_hasher_add(p->hasher, p->blob->bytes + p->held, len - known);
    p->held = end;
    if (p->held == p->total) {
        payload_complete(e, p);
    }
}

struct blob *engine_bulk_recv_find(struct ls_engine *e, const struct ls_sub_id *sub, uint64_t size,
                                   uint64_t hash)
{
    const struct bulk_payload *p = *payload_place(e, sub);

    return p != NULL && p->complete && p->total == size && p->hash == hash ? p->blob : NULL;
}

void engine_bulk_recv_drop(struct ls_engine *e, const struct ls_sub_id *sub)
{
    struct bulk_payload **at = payload_place(e, sub);

    if (*at != NULL) {
        payload_remove(e, at);
    }
}

/* Drops incomplete transfers that are stalled, as when their origin is gone. Complete ones are
 * dropped only when the core says so. */
void engine_bulk_recv_expire(struct ls_engine *e)
{
    struct bulk_payload **at = &e->bulk.buffered;

    while (*at != NULL) {
        struct bulk_payload *p = *at;
        if (!p->complete && e->now_us - p->touched_us > BULK_RECV_IDLE_US) {
            payload_remove(e, at);
        } else {
            at = &p->next;
        }
    }
}

void engine_bulk_recv_destroy(struct ls_engine *e)
{
    while (e->bulk.buffered != NULL) {
        payload_remove(e, &e->bulk.buffered);
    }
}
