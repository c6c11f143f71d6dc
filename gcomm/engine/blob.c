/* See blob.h. */
#include "gcomm/engine/blob.h"

#include <stdlib.h>
#include <string.h>

/* free() returns a larger block to the kernel page by page, which the loop must not wait for. */
#define FREE_HERE_BYTES ((size_t)32 << 20)

struct blob *engine_blob_resize(struct blob *old, size_t size)
{
    struct blob *b = realloc(old, sizeof(*b) + size);

    if (b != NULL) {
        b->refs = 1;
        b->size = size;
    }
    return b;
}

struct blob *engine_blob_new(size_t size)
{
    return engine_blob_resize(NULL, size);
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
    struct blob *b = engine_blob_new(size);

    if (b != NULL) {
        engine_blob_fill(b, pieces, count);
    }
    return b;
}

static void freed(void *arg)
{
}

void engine_blob_unref(struct ls_engine *e, struct blob *b)
{
    if (b == NULL || --b->refs > 0) {
        return;
    }
    if (b->size <= FREE_HERE_BYTES || e->loop == NULL ||
        ls_loop_work(e->loop, free, freed, b) != LS_OK) {
        free(b);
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
