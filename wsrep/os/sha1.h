/* SHA-1 from OpenSSL, for formats that prescribe it. */
#ifndef LS_OS_SHA1_H
#define LS_OS_SHA1_H

#include <stddef.h>
#include <stdint.h>

#define LS_SHA1_SIZE 20

/* False: this machine's OpenSSL does not offer it. `out` may overlap the data. */
bool ls_sha1(const void *data, size_t size, uint8_t out[LS_SHA1_SIZE]);

#endif
