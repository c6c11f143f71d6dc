/* See causal.h. A reader is asked about only after a round without a causal read, so steady readers
 * cost the server nothing, and never wait for an early commit. */
#include "plugin/provider/client/causal.h"

#include "plugin/provider/mariadb/server/abi/server.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t ROUND_US = 250'000;

struct ls_causal_reader {
    uintptr_t address; /* a new connection there shows that the former one has ended */
    unsigned long id;
    bool fresh; /* it has read since the last round */
};

/* The place of the first reader at or above this address. */
static size_t find(const struct ls_causal *c, uintptr_t address)
{
    size_t low = 0, high = c->count;

    while (low < high) {
        size_t middle = (low + high) / 2;

        if (c->readers[middle].address < address) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Only this thread removes readers, but other threads add some while the lock is free. */
static void drop_finished(struct ls_causal *c)
{
    for (size_t i = 0; i < c->count;) {
        const struct ls_causal_reader r = c->readers[i];

        if (r.fresh) {
            c->readers[i++].fresh = false;
            continue;
        }
        ls_mutex_unlock(&c->lock);
        bool finished = ls_server_has_finished(r.id);
        ls_mutex_lock(&c->lock);
        i = find(c, r.address);
        if (finished && !c->readers[i].fresh) {
            memmove(c->readers + i, c->readers + i + 1, (--c->count - i) * sizeof(r));
        } else {
            i++;
        }
    }
    atomic_store(&c->any, c->count > 0);
}

static void *run(void *arg)
{
    struct ls_causal *c = arg;

    ls_mutex_lock(&c->lock);
    while (!c->stopping) {
        if (c->count == 0) {
            ls_cond_wait(&c->changed, &c->lock);
        } else if (!ls_cond_wait_until(&c->changed, &c->lock, ls_clock_us() + ROUND_US)) {
            drop_finished(c);
        }
    }
    ls_mutex_unlock(&c->lock);
    return NULL;
}

static void make_room(struct ls_causal *c, size_t at)
{
    if (c->count == c->capacity) {
        c->capacity = 2 * c->capacity + 16;
        struct ls_causal_reader *grown = ls_resize(c->readers, c->capacity * sizeof(*grown));
        c->readers = grown;
    }
    memmove(c->readers + at + 1, c->readers + at, (c->count++ - at) * sizeof(*c->readers));
}

void ls_causal_begin(struct ls_causal *c)
{
    const struct ls_causal_reader r = {(uintptr_t)ls_server_connection(), ls_server_connection_id(),
                                       true};

    if (r.address == 0) { /* no server, and so no early commits */
        return;
    }
    ls_mutex_lock(&c->lock);
    if (c->count == 0) {
        atomic_store(&c->any, true);
        ls_cond_signal(&c->changed);
    }
    size_t at = find(c, r.address);
    if (at == c->count || c->readers[at].address != r.address) {
        make_room(c, at);
    }
    c->readers[at] = r;
    c->started = c->started || ls_thread_start(&c->thread, "ls-causal", run, c);
    ls_mutex_unlock(&c->lock);
}

void ls_causal_init(struct ls_causal *c)
{
    ls_mutex_init(&c->lock);
    ls_cond_init(&c->changed);
}

void ls_causal_destroy(struct ls_causal *c)
{
    ls_mutex_lock(&c->lock);
    c->stopping = true;
    ls_cond_signal(&c->changed);
    ls_mutex_unlock(&c->lock);
    if (c->started) {
        ls_thread_join(c->thread);
    }
    free(c->readers);
    ls_cond_destroy(&c->changed);
    ls_mutex_destroy(&c->lock);
}
