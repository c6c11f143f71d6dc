/* See paged.h. A chunk is prepared at another address and moved into place with one call, so no
 * thread sees it half decrypted. It is read-only until its first write, so reading writes nothing.
 *
 * The handler may lock and call OpenSSL: the fault is synchronous, and comes from code that reads
 * or writes the block, never from inside the allocator or from under this lock. */
#include "wsrep/os/paged.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/cipher.h"
#include "wsrep/os/file.h"
#include "wsrep/os/mapping.h"
#include "wsrep/os/thread.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#define CHUNK LS_PAGED_CHUNK_BYTES
#define ANONYMOUS (MAP_PRIVATE | MAP_ANONYMOUS)

enum presence {
    ABSENT,
    CLEAN, /* read-only, and equal to the file */
    DIRTY,
};

struct chunk {
    uint64_t nonce; /* 0: never stored, so it holds zeros */
    uint8_t tag[LS_CIPHER_TAG_BYTES];
    enum presence presence;
};

struct ls_paged {
    uint8_t *at;
    size_t span;
    int fd;
    struct ls_cipher *cipher;

    ls_mutex lock;
    struct chunk *chunks;
    size_t resident[LS_PAGED_RESIDENT_CHUNKS]; /* a ring, in the order of loading */
    uint64_t loads;
    uint64_t stores;
    uint8_t sealed[CHUNK];
};

static const char what[] = "the encrypted file of a large write-set";

void ls_paged_abort(void)
{
    ls_error_log("A part of a large write-set cannot be read back from its temporary file, or "
                 "there is no memory for it. Aborting. Check the disk of the write-set log; no "
                 "commit is lost, and the node rejoins after a restart");
    abort();
}

static bool crypt_chunk(struct ls_paged *p, struct chunk *c, bool encrypt, const void *in,
                        void *out)
{
    uint8_t nonce[LS_CIPHER_NONCE_BYTES] = {};

    memcpy(nonce, &c->nonce, sizeof(c->nonce));
    struct ls_cipher_run run = ls_cipher_begin(p->cipher, encrypt, nonce, nonce, sizeof(nonce));
    ls_cipher_update(&run, in, out, CHUNK);
    return ls_cipher_end(&run, c->tag);
}

static void protect(struct ls_paged *p, size_t i, enum presence presence)
{
    if (mprotect(p->at + i * CHUNK, CHUNK, PROT_READ | (presence == DIRTY ? PROT_WRITE : 0)) != 0) {
        ls_paged_abort();
    }
    p->chunks[i].presence = presence;
}

static bool store(struct ls_paged *p, size_t i)
{
    struct chunk *c = &p->chunks[i];

    protect(p, i, CLEAN); /* first, so that no thread changes it meanwhile */
    c->nonce = ++p->stores;
    return crypt_chunk(p, c, true, p->at + i * CHUNK, p->sealed) &&
           ls_file_write_at(p->fd, p->sealed, CHUNK, i * CHUNK, what, NULL) == LS_OK;
}

/* A chunk that the disk does not take stays in memory for good. */
static void page_out(struct ls_paged *p, size_t i)
{
    if (p->chunks[i].presence == DIRTY && !store(p, i)) {
        protect(p, i, DIRTY);
        return;
    }
    if (mmap(p->at + i * CHUNK, CHUNK, PROT_NONE, ANONYMOUS | MAP_NORESERVE | MAP_FIXED, -1, 0) ==
        MAP_FAILED) {
        ls_paged_abort();
    }
    p->chunks[i].presence = ABSENT;
}

static bool read_back(struct ls_paged *p, size_t i, void *out)
{
    size_t got;

    return ls_file_read_at(p->fd, out, CHUNK, i * CHUNK, &got, what, NULL) == LS_OK &&
           got == CHUNK && crypt_chunk(p, &p->chunks[i], false, out, out) &&
           mprotect(out, CHUNK, PROT_READ) == 0;
}

static void load(struct ls_paged *p, size_t i)
{
    size_t *slot = &p->resident[p->loads % LS_PAGED_RESIDENT_CHUNKS];
    const bool is_stored = p->chunks[i].nonce != 0;

    if (p->loads++ >= LS_PAGED_RESIDENT_CHUNKS) {
        page_out(p, *slot);
    }
    *slot = i;
    void *frame = mmap(NULL, CHUNK, PROT_READ | PROT_WRITE, ANONYMOUS | MAP_POPULATE, -1, 0);
    if (frame == MAP_FAILED || (is_stored && !read_back(p, i, frame)) ||
        mremap(frame, CHUNK, CHUNK, MREMAP_MAYMOVE | MREMAP_FIXED, p->at + i * CHUNK) ==
            MAP_FAILED) {
        ls_paged_abort();
    }
    p->chunks[i].presence = is_stored ? CLEAN : DIRTY;
}

/* A fault in a clean chunk is a write, or a read that another thread has served meanwhile. Taking
 * that for a write only stores the chunk once more. */
static void serve(void *ctx, size_t offset)
{
    struct ls_paged *p = ctx;
    const size_t i = offset / CHUNK;

    ls_mutex_lock(&p->lock);
    if (p->chunks[i].presence == ABSENT) {
        load(p, i);
    } else if (p->chunks[i].presence == CLEAN) {
        protect(p, i, DIRTY);
    }
    ls_mutex_unlock(&p->lock);
}

static struct ls_cipher *random_cipher(void)
{
    uint8_t key[LS_CIPHER_KEY_BYTES];

    ls_cipher_random(key, sizeof(key));
    struct ls_cipher *cipher = ls_cipher_create(key);
    ls_cipher_wipe(key, sizeof(key));
    return cipher;
}

struct ls_paged *ls_paged_create(int fd, size_t span)
{
    struct ls_paged *p = calloc(1, sizeof(*p));

    if (p == NULL) {
        return NULL;
    }
    void *at = mmap(NULL, span, PROT_NONE, ANONYMOUS | MAP_NORESERVE, -1, 0);
    p->at = at != MAP_FAILED ? at : NULL;
    p->span = span;
    p->fd = fd;
    p->cipher = random_cipher();
    p->chunks = calloc(span / CHUNK, sizeof(*p->chunks));
    ls_mutex_init(&p->lock);
    if (p->at == NULL || p->cipher == NULL || p->chunks == NULL ||
        !ls_mapping_serve(p->at, span, LS_FAULT_OF_ACCESS, serve, p)) {
        ls_paged_destroy(p);
        return NULL;
    }
    return p;
}

void *ls_paged_address(const struct ls_paged *p)
{
    return p->at;
}

void ls_paged_destroy(struct ls_paged *p)
{
    if (p->at != NULL) {
        ls_mapping_release(p->at);
        (void)munmap(p->at, p->span);
    }
    ls_mutex_destroy(&p->lock);
    ls_cipher_destroy(p->cipher);
    free(p->chunks);
    free(p);
}
