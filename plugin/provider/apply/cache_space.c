/* Compares the sizes of write-sets with the free space where the server has its cache files. */
#include "plugin/provider/apply/cache_space.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/node/node.h"

#include "wsrep/os/file.h"

#include <limits.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>

#define IN_MEMORY 4096 /* the least binlog_cache_size */
#define MARGIN 2       /* an applier's events can be larger than the origin's */

static const char *const *tmpdir; /* its directories, separated by colons; NULL: unknown */
static _Atomic uint64_t largest, claimed;
static _Atomic int64_t waiter;

void ls_cache_space_find(void)
{
    const struct ls_symbols *s = &ls_symbols;
    const void *variable = s->find_variable != NULL && s->global_slot != NULL
                               ? s->find_variable("tmpdir", strlen("tmpdir"))
                               : NULL;

    tmpdir = variable != NULL ? (const char *const *)s->global_slot(variable, NULL, NULL) : NULL;
}

void ls_cache_space_note_delivered(uint64_t size)
{
    if (size > atomic_load_explicit(&largest, memory_order_relaxed)) {
        atomic_store(&largest, size);
    }
}

static bool has_free(const char *dir, uint64_t needed)
{
    uint64_t bytes = 0;

    return ls_file_free_bytes(dir, &bytes, NULL) == LS_OK && bytes >= needed;
}

/* MariaDB 10.11 has the files in tmpdir, and 11.8 beside the binary log. */
static bool has_space(uint64_t needed)
{
    char dir[PATH_MAX];

    for (const char *at = *tmpdir; at != NULL && *at != '\0'; at += *at == ':') {
        const size_t len = strcspn(at, ":");

        snprintf(dir, sizeof(dir), "%.*s", (int)len, at);
        if (!has_free(dir, needed)) {
            return false;
        }
        at += len;
    }
    return !ls_server_binlog_dir(dir, sizeof(dir)) || has_free(dir, needed);
}

/* A node without patches never waits for space, so it has nothing to prevent. */
static bool takes_file(uint64_t size)
{
    return size > IN_MEMORY && tmpdir != NULL && ls_server_has_binlog();
}

/* An earlier write-set may not have claimed its space yet, but it has been delivered. */
bool ls_cache_space_claim(uint64_t size)
{
    return !takes_file(size) ||
           has_space(MARGIN * (atomic_fetch_add(&claimed, size) + size + atomic_load(&largest)));
}

void ls_cache_space_release(uint64_t size)
{
    if (takes_file(size)) {
        atomic_fetch_sub(&claimed, size);
    }
}

void ls_cache_space_begin_wait(struct ls_provider *p, int64_t seqno)
{
    atomic_store(&waiter, seqno);
    ls_monitor_kick_all(&p->commit_order);
}

void ls_cache_space_end_wait(int64_t seqno)
{
    if (atomic_load_explicit(&waiter, memory_order_relaxed) == seqno) {
        (void)atomic_compare_exchange_strong(&waiter, &seqno, 0);
    }
}

bool ls_cache_space_has_waiter(int64_t seqno)
{
    const int64_t first = atomic_load(&waiter);

    return first != 0 && first < seqno;
}

bool ls_cache_space_is_wanted_from(int64_t seqno, uint64_t size)
{
    return ls_cache_space_has_waiter(seqno) && takes_file(size);
}
