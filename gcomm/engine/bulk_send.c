/* Sends this node's large write-sets to the members, each on its bulk connection (rule 1).
 *
 * The core asks once per peer and connection, and does not notice when only the bulk connection
 * breaks. This file then retries until the submission is settled or the peer is down. */
#include "gcomm/engine/bulk_send.h"

#include "gcomm/engine/blob.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/peers.h"
#include "gcomm/engine/submit.h"
#include "wsrep/base/alloc.h"

#include <stdlib.h>

static void transfer_free(struct bulk_transfer *s)
{
    engine_blob_unref(s->engine, s->blob);
    free(s);
}

static bool wanted(struct ls_engine *e, const struct bulk_transfer *s)
{
    const struct engine_peer *peer = engine_peers_find(e, &s->to);
    struct slot *slot;
    bool in_flight;

    ls_mutex_lock(&e->mutex);
    slot = engine_submit_find_slot(e, s->id);
    in_flight = slot != NULL && !slot->committed;
    ls_mutex_unlock(&e->mutex);
    return in_flight && !e->left && peer != NULL && peer->up;
}

static void retry_later(struct bulk_transfer *s)
{
    s->retry_us = s->engine->now_us + BULK_SEND_RETRY_US;
    s->next = s->engine->bulk.retries;
    s->engine->bulk.retries = s;
}

/* A huge transfer may take a minute. Smaller ones do not wait for it, but share the connection with
 * it (gcomm/net/bulk.c). */
static bool is_huge(const struct bulk_transfer *s)
{
    return s->blob->size > BULK_SEND_PEER_MAX;
}

/* Limits the bytes in flight to a peer, so that one that does not read cannot pin payloads that
 * were settled long ago. A transfer above the limit waits, and is dropped once its submission is
 * settled. The leader then sends the payload with the entry. */
static bool has_capacity(const struct engine_peer *peer, const struct bulk_transfer *s)
{
    return is_huge(s) ? !peer->bulk_huge : peer->bulk_bytes + s->blob->size <= BULK_SEND_PEER_MAX;
}

static void count_bytes(struct engine_peer *peer, const struct bulk_transfer *s, bool on)
{
    if (is_huge(s)) {
        peer->bulk_huge = on;
    } else if (on) {
        peer->bulk_bytes += s->blob->size;
    } else { /* the count is lower if the transfer began on an earlier connection */
        peer->bulk_bytes -= s->blob->size < peer->bulk_bytes ? s->blob->size : peer->bulk_bytes;
    }
}

static void transfer_done(void *arg, enum ls_rc rc)
{
    struct bulk_transfer *s = arg;
    struct engine_peer *peer = engine_peers_find(s->engine, &s->to);

    if (peer != NULL) {
        count_bytes(peer, s, false);
    }
    for (struct bulk_transfer *w = s->engine->bulk.retries; w != NULL; w = w->next) {
        if (ls_uuid_equal(&w->to, &s->to)) {
            w->retry_us = 0; /* capacity is free: retry at once */
        }
    }
    if (rc != LS_OK && wanted(s->engine, s)) {
        retry_later(s);
    } else {
        transfer_free(s);
    }
}

static void transfer_send(struct bulk_transfer *s, uint64_t hash)
{
    struct ls_engine *e = s->engine;
    struct ls_piece piece = {.data = s->blob->bytes, .len = s->blob->size};
    struct ls_sub_id sub = {.origin = e->identity.id, .incarnation = e->identity.incarnation};
    struct engine_peer *peer = engine_peers_find(e, &s->to);

    sub.id = s->id;
    if (peer != NULL && has_capacity(peer, s) &&
        ls_net_send_bulk(e->net, &s->to, &sub, &piece, 1, hash, transfer_done, s) == LS_OK) {
        count_bytes(peer, s, true);
    } else if (wanted(e, s)) {
        retry_later(s);
    } else {
        transfer_free(s);
    }
}

void engine_bulk_send_start(struct ls_engine *e, const struct ls_uuid *to, uint64_t id)
{
    uint64_t hash = 0;
    struct blob *blob = engine_submit_own_blob(e, id, &hash);
    struct bulk_transfer *s;

    if (blob == NULL) {
        return; /* settled meanwhile, or no memory: the leader asks for the bytes if it must */
    }
    s = ls_alloc(sizeof(*s));
    s->engine = e;
    s->to = *to;
    s->id = id;
    s->blob = blob;
    transfer_send(s, hash);
}

void engine_bulk_send_retry(struct ls_engine *e)
{
    struct bulk_transfer *list = e->bulk.retries;
    struct bulk_transfer *next;

    e->bulk.retries = NULL;
    for (struct bulk_transfer *s = list; s != NULL; s = next) {
        uint64_t hash = 0;
        struct blob *b;

        next = s->next;
        if (e->now_us < s->retry_us) {
            s->next = e->bulk.retries;
            e->bulk.retries = s;
            continue;
        }
        b = engine_submit_own_blob(e, s->id, &hash);
        if (b != NULL && wanted(e, s)) {
            transfer_send(s, hash);
        } else {
            transfer_free(s);
        }
        engine_blob_unref(e, b);
    }
}

void engine_bulk_send_destroy(struct ls_engine *e)
{
    struct bulk_transfer *next;

    for (struct bulk_transfer *s = e->bulk.retries; s != NULL; s = next) {
        next = s->next;
        transfer_free(s);
    }
    e->bulk.retries = NULL;
}
