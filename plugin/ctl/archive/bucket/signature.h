/* AWS Signature Version 4, as S3 takes it in the Authorization header. */
#ifndef LS_CTL_ARCHIVE_BUCKET_SIGNATURE_H
#define LS_CTL_ARCHIVE_BUCKET_SIGNATURE_H

#include "plugin/ctl/archive/bucket/credentials.h"
#include "plugin/ctl/cli/text.h"

struct ls_signed_header {
    const char *name, *value;
};

/* All is in the canonical form, and is sent as it stands here. */
struct ls_signed_request {
    const char *method, *path;
    const char *query; /* "a=1&b=", sorted by name, and escaped by ls_signature_escape() */
    /* In lower case, sorted by name. One whose value is NULL is left out. */
    const struct ls_signed_header *headers;
    size_t header_count;
    const char *time;    /* the value of x-amz-date */
    const char *payload; /* that of x-amz-content-sha256 */
    const char *region;
};

void ls_signature_escape(struct ls_ctl_buf *to, const char *text);
/* The header's value, for free(); NULL if OpenSSL fails. */
char *ls_signature_make(const struct ls_signed_request *r, const struct ls_credentials *c);

#endif
