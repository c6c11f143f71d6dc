/* HMAC-SHA-256 from OpenSSL. */
#ifndef LS_CTL_OS_HMAC_H
#define LS_CTL_OS_HMAC_H

#include <stddef.h>
#include <stdint.h>

#define LS_HMAC_SIZE 32

/* out may be the key. False: OpenSSL has no memory, or refuses the key. */
bool ls_hmac(const void *key, size_t key_size, const void *data, size_t size,
             uint8_t out[LS_HMAC_SIZE]);

#endif
