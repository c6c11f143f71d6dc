/* AES-256-GCM from OpenSSL, for data at rest. Any number of threads may use one cipher at a time.
 * The caller must never use a nonce twice with one key. */
#ifndef LS_OS_CIPHER_H
#define LS_OS_CIPHER_H

#include <stddef.h>
#include <stdint.h>

#define LS_CIPHER_KEY_BYTES 32
#define LS_CIPHER_NONCE_BYTES 12
#define LS_CIPHER_TAG_BYTES 16

struct ls_cipher;

/* NULL: no memory. */
struct ls_cipher *ls_cipher_create(const uint8_t key[LS_CIPHER_KEY_BYTES]);
void ls_cipher_destroy(struct ls_cipher *c); /* c may be NULL */

/* One message. A failure of any step is reported by ls_cipher_end(), which every run needs. */
struct ls_cipher_run {
    struct ls_cipher *cipher;
    void *context;
    bool encrypts;
    bool ok;
};

/* `clear` is authenticated with the message, and not encrypted. */
struct ls_cipher_run ls_cipher_begin(struct ls_cipher *c, bool encrypt,
                                     const uint8_t nonce[LS_CIPHER_NONCE_BYTES], const void *clear,
                                     size_t clear_size);
/* in and out may be the same. */
void ls_cipher_update(struct ls_cipher_run *run, const void *in, void *out, size_t size);
/* Writes the tag after encrypting, and checks it after decrypting. With NULL, what was decrypted
 * is not authenticated. */
bool ls_cipher_end(struct ls_cipher_run *run, uint8_t tag[LS_CIPHER_TAG_BYTES]);

/* Up to 256 bytes from the kernel's generator, which a fork or a cloned machine does not repeat. */
void ls_cipher_random(void *out, size_t size);
/* Overwrites a secret with zeros that the compiler keeps. */
void ls_cipher_wipe(void *secret, size_t size);

#endif
