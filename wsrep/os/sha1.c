/* See sha1.h. */
#include "wsrep/os/sha1.h"

#include <openssl/evp.h>

bool ls_sha1(const void *data, size_t size, uint8_t out[LS_SHA1_SIZE])
{
    return EVP_Digest(data, size, out, NULL, EVP_sha1(), NULL) == 1;
}
