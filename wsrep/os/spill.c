/* See spill.h. A file's space is allocated before its block is handed out. A block that has grown
 * once has addresses for any write-set, so that it grows in place from then on. */
#include "wsrep/os/spill.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/os/mapping.h"
#include "wsrep/os/paged.h"
#include "wsrep/os/scratch.h"

#include <limits.h>
#include <malloc.h>
#include <pthread.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

constexpr size_t STEP_BYTES = 1 << 20;
#define GROWING_SPAN ((size_t)3 << 30)
#define PAGE_ALIGNMENT 4096 /* of every mapping, at least */

static_assert(STEP_BYTES % LS_PAGED_CHUNK_BYTES == 0, "a file holds whole chunks");

struct spill {
    struct spill *next;
    uint8_t *at;
    size_t span; /* of its addresses */
    size_t size; /* of its file */
    enum ls_spill_use use;
    int fd;
    struct ls_paged *paged; /* NULL: the file is mapped directly */
};

struct place {
    char dir[PATH_MAX]; /* "": none */
    bool encrypted;
};

static const char what[] = "the temporary file of a large write-set";

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER; /* never held during I/O */
static struct place current_place;
static struct spill *spills;
static uint64_t promised_bytes; /* to the log */

void ls_spill_set_place(const char *dir, bool encrypted)
{
    pthread_mutex_lock(&lock);
    ls_text_copy(current_place.dir, sizeof(current_place.dir), dir);
    current_place.encrypted = encrypted;
    pthread_mutex_unlock(&lock);
}

static struct spill *find(const void *block)
{
    if (block == NULL || (uintptr_t)block % PAGE_ALIGNMENT != 0) {
        return NULL;
    }
    pthread_mutex_lock(&lock);
    struct spill *s = spills;
    while (s != NULL && s->at != block) {
        s = s->next;
    }
    pthread_mutex_unlock(&lock);
    return s;
}

bool ls_spill_is_in_file(const void *block)
{
    return find(block) != NULL;
}

/* ---- the file ---- */

static size_t round_up(size_t size)
{
    return (size + STEP_BYTES - 1) / STEP_BYTES * STEP_BYTES;
}

/* Makes the file hold `size` bytes, unless that takes space which the log or the database needs. */
static enum ls_rc extend(struct spill *s, size_t size, const char *dir, struct ls_error *err)
{
    const size_t to = round_up(size);
    uint64_t free_bytes;

    if (to <= s->size) {
        return LS_OK;
    }
    const uint64_t promise = s->use == LS_SPILL_FOR_LOG ? to - s->size : 0;
    pthread_mutex_lock(&lock);
    promised_bytes += promise;
    const uint64_t needed = to - s->size + promised_bytes + LS_SPILL_MARGIN_BYTES;
    pthread_mutex_unlock(&lock);

    enum ls_rc rc = ls_file_free_bytes(dir, &free_bytes, err);
    if (rc == LS_OK && free_bytes < needed) {
        rc = ls_error_set(err, LS_E_NOSPC, "the disk of %s has only %llu MiB free", dir,
                          (unsigned long long)(free_bytes >> 20));
    }
    rc = rc == LS_OK ? ls_file_allocate(s->fd, s->size, to, what, err) : rc;
    if (rc == LS_OK) {
        s->size = to;
    } else {
        pthread_mutex_lock(&lock);
        promised_bytes -= promise;
        pthread_mutex_unlock(&lock);
    }
    return rc;
}

/* Moves a part of a directly mapped file into memory. A file system that copies on write, such as
 * ZFS, can be full in spite of the allocation, and then raises SIGBUS at a write. */
static void move_to_memory(void *ctx, size_t offset)
{
    const struct spill *s = ctx;
    const size_t start = offset / STEP_BYTES * STEP_BYTES;
    void *copy = mmap(NULL, STEP_BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    size_t got = 0;

    if (copy == MAP_FAILED ||
        ls_file_read_at(s->fd, copy, STEP_BYTES, start, &got, what, NULL) != LS_OK ||
        got < STEP_BYTES ||
        mremap(copy, STEP_BYTES, STEP_BYTES, MREMAP_MAYMOVE | MREMAP_FIXED, s->at + start) ==
            MAP_FAILED) {
        ls_paged_abort();
    }
}

static bool map(struct spill *s, size_t span, bool encrypted)
{
    s->span = round_up(span);
    if (encrypted) {
        s->paged = ls_paged_create(s->fd, s->span);
        s->at = s->paged != NULL ? ls_paged_address(s->paged) : NULL;
        return s->at != NULL;
    }
    void *at = mmap(NULL, s->span, PROT_READ | PROT_WRITE, MAP_SHARED, s->fd, 0);
    if (at == MAP_FAILED) {
        return false;
    }
    if (!ls_mapping_serve(at, s->span, LS_FAULT_OF_FILE, move_to_memory, s)) {
        (void)munmap(at, s->span);
        return false;
    }
    s->at = at;
    return true;
}

static void destroy(struct spill *s)
{
    pthread_mutex_lock(&lock);
    for (struct spill **link = &spills; *link != NULL; link = &(*link)->next) {
        if (*link == s) {
            *link = s->next;
            break;
        }
    }
    promised_bytes -= s->use == LS_SPILL_FOR_LOG ? s->size : 0;
    pthread_mutex_unlock(&lock);
    if (s->paged != NULL) {
        ls_paged_destroy(s->paged);
    } else if (s->at != NULL) {
        ls_mapping_release(s->at);
        (void)munmap(s->at, s->span);
    }
    ls_file_close(s->fd);
    free(s);
}

/* A new block in a file, or NULL. */
static void *create(const struct place *place, size_t size, bool grows, enum ls_spill_use use,
                    struct ls_error *err)
{
    struct spill *s = calloc(1, sizeof(*s));

    if (s == NULL) {
        (void)ls_error_set(err, LS_E_NOMEM, "there is no memory");
        return NULL;
    }
    s->use = use;
    if (ls_scratch_open(place->dir, &s->fd, err) != LS_OK ||
        extend(s, size, place->dir, err) != LS_OK) {
        destroy(s);
        return NULL;
    }
    if (!(grows && size < GROWING_SPAN && map(s, GROWING_SPAN, place->encrypted)) &&
        !map(s, grows ? size + size / 2 : size, place->encrypted)) {
        (void)ls_error_set(err, LS_E_NOMEM, "its file cannot be mapped");
        destroy(s);
        return NULL;
    }
    pthread_mutex_lock(&lock);
    s->next = spills;
    spills = s;
    pthread_mutex_unlock(&lock);
    return s->at;
}

/* ---- blocks ---- */

void ls_spill_free(void *block)
{
    struct spill *s = find(block);

    if (s != NULL) {
        destroy(s);
    } else {
        free(block);
    }
}

/* Copies *block, which is in s or on the heap, to `fresh`, and frees it. */
static void replace(void **block, const struct spill *s, void *fresh, size_t size)
{
    if (*block != NULL) {
        const size_t had = s != NULL ? s->size : malloc_usable_size(*block);

        memcpy(fresh, *block, had < size ? had : size);
        ls_spill_free(*block);
    }
    *block = fresh;
}

static enum ls_rc resize_on_heap(void **block, const struct spill *s, size_t size)
{
    void *fresh = s != NULL ? malloc(size) : realloc(*block, size);

    if (fresh == NULL) {
        return LS_E_NOMEM;
    }
    if (s != NULL) {
        replace(block, s, fresh, size);
    } else {
        *block = fresh;
    }
    return LS_OK;
}

/* LS_E_NOTFOUND: this process has no place for files. */
static enum ls_rc resize_in_file(void **block, struct spill *s, size_t size, enum ls_spill_use use,
                                 struct ls_error *err)
{
    pthread_mutex_lock(&lock);
    const struct place place = current_place;
    pthread_mutex_unlock(&lock);

    if (place.dir[0] == '\0') {
        return LS_E_NOTFOUND;
    }
    if (s != NULL && size <= s->span) {
        return extend(s, size, place.dir, err) == LS_OK ? LS_OK : LS_E_NOSPC;
    }
    void *fresh = create(&place, size, *block != NULL, use, err);
    if (fresh == NULL) {
        return LS_E_NOSPC;
    }
    replace(block, s, fresh, size);
    return LS_OK;
}

static enum ls_rc resize_large(void **block, struct spill *s, size_t size, enum ls_spill_use use,
                               bool may_refuse)
{
    struct ls_error why = {};
    const enum ls_rc rc = resize_in_file(block, s, size, use, &why);

    if (rc == LS_OK) {
        return LS_OK;
    }
    if (rc == LS_E_NOSPC && size > LS_SPILL_HEAP_BYTES) {
        if (may_refuse) {
            return why.code == LS_E_NOMEM ? LS_E_NOMEM : LS_E_NOSPC;
        }
        if (s != NULL || *block == NULL || malloc_usable_size(*block) <= LS_SPILL_HEAP_BYTES) {
            ls_info("A write-set of %zu MiB is held in memory instead of a file: %s", size >> 20,
                    why.text);
        }
    }
    return resize_on_heap(block, s, size);
}

static enum ls_rc resize(void **block, size_t size, enum ls_spill_use use, bool may_refuse)
{
    struct spill *s = find(*block);

    LS_ASSERT(size > 0);
    return size <= LS_SPILL_BYTES ? resize_on_heap(block, s, size)
                                  : resize_large(block, s, size, use, may_refuse);
}

enum ls_rc ls_spill_reserve(void **block, size_t size, enum ls_spill_use use)
{
    return resize(block, size, use, true);
}

void *ls_spill_resize(void *block, size_t size, enum ls_spill_use use)
{
    return resize(&block, size, use, false) == LS_OK ? block : NULL;
}

void *ls_spill_alloc(size_t size)
{
    return size <= LS_SPILL_BYTES ? malloc(size) : ls_spill_resize(NULL, size, LS_SPILL_TRANSIENT);
}
