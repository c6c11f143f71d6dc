/* See request_pool.h. */
#include "plugin/ctl/archive/bucket/request_pool.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdlib.h>
#include <string.h>

#define DEFAULT_STREAMS 4

struct request {
    struct ls_pool *pool;
    struct ls_bucket *bucket;
    ls_thread thread;
    bool has_thread;
    bool ended; /* under the mutex */

    enum ls_pool_verb verb;
    char *name;
    struct ls_ctl_buf data;
    size_t stored;
    enum ls_rc rc;
    struct ls_error error;
};

struct ls_pool {
    ls_mutex mutex;
    ls_cond ended;
    struct request ring[LS_BUCKET_STREAMS_MAX];
    size_t size, oldest, in_flight;
    uint64_t stored;
};

struct ls_pool *ls_pool_create(const struct ls_bucket *b)
{
    struct ls_pool *r = ls_alloc(sizeof(*r));

    ls_mutex_init(&r->mutex);
    ls_cond_init(&r->ended);
    r->size = ls_bucket_choice.streams > 0 ? (size_t)ls_bucket_choice.streams : DEFAULT_STREAMS;
    for (size_t i = 0; i < r->size; i++) {
        r->ring[i].pool = r;
        r->ring[i].bucket = ls_bucket_clone(b);
    }
    return r;
}

void ls_pool_destroy(struct ls_pool *r)
{
    struct ls_error ignored;

    if (r == NULL) {
        return;
    }
    for (size_t i = 0; i < r->size; i++) {
        ls_bucket_cancel(r->ring[i].bucket);
    }
    while (r->in_flight > 0) {
        (void)ls_pool_finish(r, NULL, &ignored);
    }
    for (size_t i = 0; i < r->size; i++) {
        ls_bucket_close(r->ring[i].bucket);
        ls_ctl_buf_free(&r->ring[i].data);
    }
    ls_cond_destroy(&r->ended);
    ls_mutex_destroy(&r->mutex);
    free(r);
}

size_t ls_pool_in_flight(const struct ls_pool *r)
{
    return r->in_flight;
}

bool ls_pool_is_full(const struct ls_pool *r)
{
    return r->in_flight == r->size;
}

uint64_t ls_pool_stored_bytes(const struct ls_pool *r)
{
    return r->stored;
}

static void exchange(struct ls_ctl_buf *a, struct ls_ctl_buf *b)
{
    struct ls_ctl_buf was = *a;

    *a = *b;
    *b = was;
}

static void *perform(void *ctx)
{
    struct request *q = ctx;

    q->rc = q->verb == LS_POOL_PUT   ? ls_bucket_put(q->bucket, q->name, q->data.text, q->data.size,
                                                     &q->stored, &q->error)
            : q->verb == LS_POOL_GET ? ls_bucket_get(q->bucket, q->name, &q->data, &q->error)
                                     : ls_bucket_delete(q->bucket, q->name, &q->error);
    ls_mutex_lock(&q->pool->mutex);
    q->ended = true;
    ls_cond_broadcast(&q->pool->ended);
    ls_mutex_unlock(&q->pool->mutex);
    return NULL;
}

void ls_pool_start(struct ls_pool *r, enum ls_pool_verb verb, char *name, struct ls_ctl_buf *data)
{
    struct request *q = &r->ring[(r->oldest + r->in_flight++) % r->size];

    q->verb = verb;
    q->name = name;
    q->ended = false;
    q->stored = 0;
    q->data.size = 0;
    if (data != NULL) {
        exchange(&q->data, data);
    }
    q->has_thread = ls_thread_start(&q->thread, "ls_bucket", perform, q);
    if (!q->has_thread) {
        perform(q);
    }
}

bool ls_pool_await(struct ls_pool *r, int64_t us)
{
    const struct request *q = &r->ring[r->oldest];
    int64_t deadline_us = ls_clock_us() + us;

    ls_mutex_lock(&r->mutex);
    while (!q->ended && ls_cond_wait_until(&r->ended, &r->mutex, deadline_us)) {
    }
    bool ended = q->ended;
    ls_mutex_unlock(&r->mutex);
    return ended;
}

enum ls_rc ls_pool_finish(struct ls_pool *r, struct ls_ctl_buf *data, struct ls_error *err)
{
    struct request *q = &r->ring[r->oldest];

    if (q->has_thread) {
        ls_thread_join(q->thread);
    }
    r->oldest = r->oldest + 1 < r->size ? r->oldest + 1 : 0;
    r->in_flight--;
    r->stored += q->stored;
    free(q->name);
    q->name = NULL;
    if (data != NULL) {
        exchange(&q->data, data);
    }
    return q->rc == LS_OK ? LS_OK : ls_error_set(err, q->rc, "%s", q->error.text);
}

enum ls_rc ls_pool_drain(struct ls_pool *r, struct ls_error *err)
{
    while (r->in_flight > 0) {
        LS_TRY(ls_pool_finish(r, NULL, err));
    }
    return LS_OK;
}

struct deletion {
    struct ls_pool *pool;
    const char *last;
    enum ls_rc rc;
    struct ls_error *err;
};

/* A name with other characters is not ours, and could not stand in a URL. */
static bool is_plain(const char *name)
{
    for (const char *c = name; *c != '\0'; c++) {
        if (!ls_text_is_word(*c, "-./~")) {
            return false;
        }
    }
    return strstr(name, "..") == NULL;
}

static bool delete_one(void *ctx, const char *name, uint64_t size)
{
    struct deletion *d = ctx;

    if (d->last != NULL && strcmp(name, d->last) > 0) {
        return false;
    }
    d->rc = ls_pool_is_full(d->pool) ? ls_pool_finish(d->pool, NULL, d->err) : LS_OK;
    if (d->rc == LS_OK && is_plain(name)) {
        ls_pool_start(d->pool, LS_POOL_DELETE, ls_ctl_format("%s", name), NULL);
    }
    return d->rc == LS_OK;
}

enum ls_rc ls_pool_delete_all(struct ls_bucket *b, const char *folder, const char *last,
                              struct ls_error *err)
{
    struct deletion d = {ls_pool_create(b), last, LS_OK, err};
    enum ls_rc rc = ls_bucket_list(b, folder, NULL, delete_one, &d, err);

    rc = rc != LS_OK ? rc : d.rc;
    rc = rc != LS_OK ? rc : ls_pool_drain(d.pool, err);
    ls_pool_destroy(d.pool);
    return rc;
}
