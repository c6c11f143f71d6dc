/* See cipher.h. Setting up an OpenSSL context takes longer than encrypting a small write-set, so a
 * cipher keeps a few of them for reuse. */
#include "wsrep/os/cipher.h"

#include "wsrep/base/assert.h"

#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

#define IDLE_CONTEXTS 4
constexpr size_t STEP_BYTES = 1 << 30; /* OpenSSL counts in int */

struct ls_cipher {
    uint8_t key[LS_CIPHER_KEY_BYTES];
    _Atomic(EVP_CIPHER_CTX *) idle[IDLE_CONTEXTS];
};

struct ls_cipher *ls_cipher_create(const uint8_t key[LS_CIPHER_KEY_BYTES])
{
    struct ls_cipher *c = calloc(1, sizeof(*c));

    if (c != NULL) {
        memcpy(c->key, key, sizeof(c->key));
    }
    return c;
}

void ls_cipher_destroy(struct ls_cipher *c)
{
    if (c == NULL) {
        return;
    }
    for (size_t i = 0; i < IDLE_CONTEXTS; i++) {
        EVP_CIPHER_CTX_free(atomic_load(&c->idle[i]));
    }
    ls_cipher_wipe(c->key, sizeof(c->key));
    free(c);
}

static EVP_CIPHER_CTX *take_context(struct ls_cipher *c)
{
    EVP_CIPHER_CTX *context = NULL;

    for (size_t i = 0; i < IDLE_CONTEXTS && context == NULL; i++) {
        context = atomic_exchange(&c->idle[i], NULL);
    }
    if (context != NULL) {
        return context;
    }
    context = EVP_CIPHER_CTX_new();
    if (context != NULL &&
        EVP_CipherInit_ex(context, EVP_aes_256_gcm(), NULL, c->key, NULL, 1) != 1) {
        EVP_CIPHER_CTX_free(context);
        return NULL;
    }
    return context;
}

static void return_context(struct ls_cipher *c, EVP_CIPHER_CTX *context)
{
    for (size_t i = 0; i < IDLE_CONTEXTS && context != NULL; i++) {
        context = atomic_exchange(&c->idle[i], context);
    }
    EVP_CIPHER_CTX_free(context);
}

struct ls_cipher_run ls_cipher_begin(struct ls_cipher *c, bool encrypt,
                                     const uint8_t nonce[LS_CIPHER_NONCE_BYTES], const void *clear,
                                     size_t clear_size)
{
    struct ls_cipher_run run = {.cipher = c, .context = take_context(c), .encrypts = encrypt};
    int done;

    run.ok = run.context != NULL &&
             EVP_CipherInit_ex(run.context, NULL, NULL, NULL, nonce, encrypt) == 1 &&
             EVP_CipherUpdate(run.context, NULL, &done, clear, (int)clear_size) == 1;
    return run;
}

void ls_cipher_update(struct ls_cipher_run *run, const void *in, void *out, size_t size)
{
    for (size_t at = 0; run->ok && at < size; at += STEP_BYTES) {
        int step = (int)(size - at < STEP_BYTES ? size - at : STEP_BYTES);
        int done = 0;

        run->ok = EVP_CipherUpdate(run->context, (uint8_t *)out + at, &done,
                                   (const uint8_t *)in + at, step) == 1 &&
                  done == step;
    }
}

static bool finish(struct ls_cipher_run *run, uint8_t tag[LS_CIPHER_TAG_BYTES])
{
    uint8_t none[EVP_MAX_BLOCK_LENGTH];
    int done;

    if (run->encrypts) {
        return EVP_CipherFinal_ex(run->context, none, &done) == 1 &&
               EVP_CIPHER_CTX_ctrl(run->context, EVP_CTRL_GCM_GET_TAG, LS_CIPHER_TAG_BYTES, tag) ==
                   1;
    }
    return EVP_CIPHER_CTX_ctrl(run->context, EVP_CTRL_GCM_SET_TAG, LS_CIPHER_TAG_BYTES, tag) == 1 &&
           EVP_CipherFinal_ex(run->context, none, &done) == 1;
}

bool ls_cipher_end(struct ls_cipher_run *run, uint8_t tag[LS_CIPHER_TAG_BYTES])
{
    bool ok = run->ok && (tag == NULL || finish(run, tag));

    if (!ok) {
        ERR_clear_error(); /* TLS on this thread would take the error for its own */
    }
    return_context(run->cipher, run->context);
    run->context = NULL;
    return ok;
}

void ls_cipher_random(void *out, size_t size)
{
    /* Up to 256 bytes never come short once the pool is initialised (getrandom(2)). */
    ssize_t n = getrandom(out, size, 0);

    LS_ASSERT(n == (ssize_t)size);
}

void ls_cipher_wipe(void *secret, size_t size)
{
    OPENSSL_cleanse(secret, size);
}
