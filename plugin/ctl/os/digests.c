/* See digests.h. */
#include "plugin/ctl/os/digests.h"

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <string.h>

bool ls_hmac(const void *key, size_t key_size, const void *data, size_t size,
             uint8_t out[LS_HMAC_SIZE])
{
    return EVP_Q_mac(NULL, "HMAC", NULL, "SHA256", NULL, key, key_size, data, size, out,
                     LS_HMAC_SIZE, NULL) != NULL;
}

bool ls_md5_base64(const void *data, size_t size, char out[LS_MD5_BASE64_SIZE])
{
    unsigned char digest[EVP_MAX_MD_SIZE];
    unsigned length = 0;

    return EVP_Digest(data, size, digest, &length, EVP_md5(), NULL) == 1 &&
           EVP_EncodeBlock((unsigned char *)out, digest, (int)length) > 0;
}

bool ls_native_password_hash(const char *password, char out[LS_NATIVE_HASH_SIZE])
{
    unsigned char first[EVP_MAX_MD_SIZE], second[EVP_MAX_MD_SIZE];
    unsigned length = 0;

    out[0] = '*';
    return EVP_Digest(password, strlen(password), first, &length, EVP_sha1(), NULL) == 1 &&
           EVP_Digest(first, length, second, &length, EVP_sha1(), NULL) == 1 &&
           OPENSSL_buf2hexstr_ex(out + 1, LS_NATIVE_HASH_SIZE - 1, NULL, second, length, '\0') == 1;
}
