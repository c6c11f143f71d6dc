/* Compares the sizes of write-sets with the free space where the server has its cache files. */
#include "plugin/provider/apply/cache_space.h"

#include "plugin/provider/mariadb/server/abi/mirror.h"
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
#define SLACK 16       /* they seldom are by more than one part in so many */
#define CACHE_FOLDER "#binlog_cache_files"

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

/* False: `dir` is one that lacks it. */
static bool has_free_in_tmpdir(uint64_t needed, char dir[PATH_MAX])
{
    const char *all = tmpdir != NULL ? *tmpdir : ls_mirror_tmpdir();

    for (const char *at = all; at != NULL && *at != '\0'; at += *at == ':') {
        const size_t len = strcspn(at, ":");

        snprintf(dir, PATH_MAX, "%.*s", (int)len, at);
        if (!has_free(dir, needed)) {
            return false;
        }
        at += len;
    }
    return true;
}

/* MariaDB 10.11 has the files in tmpdir, and 11.8 beside the binary log. */
static bool has_space(uint64_t needed)
{
    char dir[PATH_MAX];

    return has_free_in_tmpdir(needed, dir) &&
           (!ls_server_binlog_dir(dir, sizeof(dir)) || has_free(dir, needed));
}

static bool takes_file(uint64_t size)
{
    return size > IN_MEMORY && (tmpdir != NULL || ls_mirror_is_open()) && ls_server_has_binlog();
}

/* A node stalls by this, so it checks only the place that this server uses, with little margin. */
bool ls_cache_space_is_short(uint64_t size, bool is_replay, char *text, size_t text_size)
{
    const uint64_t needed = size + size / SLACK;
    char dir[PATH_MAX];
    uint64_t bytes = 0;

    if (!ls_mirror_is_open() || !ls_mirror_caches_in_file(size, is_replay)) {
        return false;
    }
    const bool has_folder = ls_server_binlog_dir(dir, sizeof(dir) - sizeof(CACHE_FOLDER)) &&
                            memcpy(dir + strlen(dir), CACHE_FOLDER, sizeof(CACHE_FOLDER)) != NULL &&
                            ls_file_free_bytes(dir, &bytes, NULL) == LS_OK;
    if (has_folder ? bytes >= needed : has_free_in_tmpdir(needed, dir)) {
        return false;
    }
    snprintf(text, text_size,
             "No space left on device: the binary log's cache needs %llu bytes in %.200s",
             (unsigned long long)needed, dir);
    return true;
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
