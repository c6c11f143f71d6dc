/* Base64 (RFC 4648) without line breaks, on OpenSSL. */
#ifndef LS_OS_BASE64_H
#define LS_OS_BASE64_H

#include <stddef.h>
#include <stdint.h>

/* The size of the text, with its final NUL. */
#define LS_BASE64_SIZE(size) (((size) + 2) / 3 * 4 + 1)

/* Writes the bytes as base64, and returns the address of the final NUL. */
char *ls_base64_encode(char *out, const uint8_t *bytes, size_t size);
/* Writes three bytes for each four characters, padding included. False: the text is not base64. */
bool ls_base64_decode(uint8_t *out, const char *text, size_t len);

#endif
