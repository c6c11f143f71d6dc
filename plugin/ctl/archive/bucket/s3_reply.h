/* The XML of S3's replies: an error, a page of ListObjectsV2, or a temporary key. */
#ifndef LS_CTL_ARCHIVE_BUCKET_S3_REPLY_H
#define LS_CTL_ARCHIVE_BUCKET_S3_REPLY_H

#include "plugin/ctl/archive/bucket/credentials.h"
#include "plugin/ctl/archive/bucket/driver.h"

struct ls_s3_error {
    char code[64], message[200], region[64]; /* each may be "" */
};

void ls_s3_read_error(const char *xml, size_t size, struct ls_s3_error *out);
/* Names lose the prefix. False: it is no whole listing. */
bool ls_s3_read_listing(const char *xml, size_t size, const char *prefix, struct ls_listing *out);
/* False: it has no whole key, and *out is unchanged. */
bool ls_s3_read_credentials(const char *xml, size_t size, struct ls_credentials *out);

#endif
