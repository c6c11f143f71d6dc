/* MD5 from OpenSSL, as HTTP's Content-MD5 has it. It detects damage, and protects from nothing. */
#ifndef LS_CTL_OS_MD5_H
#define LS_CTL_OS_MD5_H

#include <stddef.h>

#define LS_MD5_BASE64_SIZE 25

/* False: this machine's OpenSSL has no MD5. */
bool ls_md5_base64(const void *data, size_t size, char out[LS_MD5_BASE64_SIZE]);

#endif
