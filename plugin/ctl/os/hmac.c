/* See hmac.h. */
#include "plugin/ctl/os/hmac.h"

#include <openssl/evp.h>

bool ls_hmac(const void *key, size_t key_size, const void *data, size_t size,
             uint8_t out[LS_HMAC_SIZE])
{
    return EVP_Q_mac(NULL, "HMAC", NULL, "SHA256", NULL, key, key_size, data, size, out,
                     LS_HMAC_SIZE, NULL) != NULL;
}
