/* See md5.h. */
#include "plugin/ctl/os/md5.h"

#include <openssl/evp.h>

bool ls_md5_base64(const void *data, size_t size, char out[LS_MD5_BASE64_SIZE])
{
    unsigned char digest[EVP_MAX_MD_SIZE];
    unsigned length = 0;

    return EVP_Digest(data, size, digest, &length, EVP_md5(), NULL) == 1 &&
           EVP_EncodeBlock((unsigned char *)out, digest, (int)length) > 0;
}
