/* HMAC-SHA-256, MD5 and the server's password hash, from OpenSSL. */
#ifndef LS_CTL_OS_DIGESTS_H
#define LS_CTL_OS_DIGESTS_H

#include <stddef.h>
#include <stdint.h>

constexpr size_t LS_HMAC_SIZE = 32;

/* out may be the key. False: OpenSSL has no memory, or refuses the key. */
bool ls_hmac(const void *key, size_t key_size, const void *data, size_t size,
             uint8_t out[LS_HMAC_SIZE]);

/* MD5 from OpenSSL, as HTTP's Content-MD5 has it. It detects damage, and protects from nothing. */

constexpr size_t LS_MD5_BASE64_SIZE = 25;

/* False: this machine's OpenSSL has no MD5. */
bool ls_md5_base64(const void *data, size_t size, char out[LS_MD5_BASE64_SIZE]);

constexpr size_t LS_NATIVE_HASH_SIZE = 42;

/* Writes what mysql_native_password stores. False: this machine's OpenSSL has no SHA-1. */
bool ls_native_password_hash(const char *password, char out[LS_NATIVE_HASH_SIZE]);

#endif
