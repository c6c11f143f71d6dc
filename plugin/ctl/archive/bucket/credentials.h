/* The access key for S3, from a file in the layout of ~/.aws/credentials or of an environment. */
#ifndef LS_CTL_ARCHIVE_BUCKET_CREDENTIALS_H
#define LS_CTL_ARCHIVE_BUCKET_CREDENTIALS_H

#include "wsrep/base/error.h"

#include <stddef.h>

struct ls_credentials {
    char id[256], secret[256];
    char token[8192]; /* "" unless the key is temporary */
};

/* Copies a part of a key. It goes into a header, so it must fit and be visible ASCII. */
bool ls_credentials_take(char *to, size_t size, const char *value);
/* Takes the profile `default`, or the only one. The error is LS_E_IO, and never quotes the file. */
enum ls_rc ls_credentials_read(const char *path, struct ls_credentials *out, struct ls_error *err);

#endif
