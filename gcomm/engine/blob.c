/* See blob.h. */
#include "gcomm/engine/blob.h"

#include "wsrep/os/spill.h"

#include <stdlib.h>
#include <string.h>

static struct blob *init(struct blob *b, size_t size)
{
    if (b != NULL) {
        b->refs = 1;
        b->size = size;
    }
    return b;
}

struct blob *engine_blob_resize(struct blob *old, size_t size)
{
    return init(ls_spill_resize(old, sizeof(*old) + size, LS_SPILL_FOR_LOG), size);
}

enum ls_rc engine_blob_reserve(size_t size, struct blob **out)
{
    void *block = NULL;
    const enum ls_rc rc = ls_spill_reserve(&block, sizeof(**out) + size, LS_SPILL_FOR_LOG);

    *out = init(block, size);
    return rc;
}

void engine_blob_free(struct blob *b)
{
    ls_spill_free(b);
}

void engine_blob_fill(struct blob *b, const struct ls_piece *pieces, size_t count)
{
    size_t at = 0;

    for (size_t i = 0; i < count; i++) {
        LS_ASSERT(pieces[i].len <= b->size - at);
        if (pieces[i].len > 0) {
            memcpy(b->bytes + at, pieces[i].data, pieces[i].len);
        }
        at += pieces[i].len;
    }
    LS_ASSERT(at == b->size);
}

struct blob *engine_blob_create(const struct ls_piece *pieces, size_t count, size_t size)
{
    struct blob *b = engine_blob_resize(NULL, size);

    if (b != NULL) {
        engine_blob_fill(b, pieces, count);
    }
    return b;
}

void engine_blob_unref(struct ls_engine *e, struct blob *b)
{
    if (b != NULL && --b->refs == 0) {
        ls_loop_free(e->loop, b, b->size);
    }
}

static void give_back(void *ctx, const void *payload)
{
    engine_blob_unref(ctx, (struct blob *)((const char *)payload - offsetof(struct blob, bytes)));
}

struct ls_log_loan engine_blob_lend(struct ls_engine *e, struct blob *b)
{
    return (struct ls_log_loan){.payload = b->bytes, .release = give_back, .ctx = e};
}

struct received {
    struct ls_engine *engine;
    void *buffer;
    size_t size;
};

static void free_received(void *ctx, const void *payload)
{
    struct received *r = ctx;

    ls_loop_free(r->engine->loop, r->buffer, r->size);
    free(r);
}

bool engine_blob_lend_received(struct ls_engine *e, const struct ls_entry *entry,
                               struct ls_log_loan *out)
{
    struct received *r = malloc(sizeof(*r));

    if (r == NULL || (r->buffer = ls_net_take_buffer(e->net, entry->payload)) == NULL) {
        free(r);
        return false;
    }
    r->engine = e;
    r->size = entry->size;
    *out = (struct ls_log_loan){.payload = entry->payload, .release = free_received, .ctx = r};
    return true;
}
