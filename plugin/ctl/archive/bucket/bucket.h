/* A store of named objects, compressed and optionally encrypted. A handle is for one thread. */
#ifndef LS_CTL_ARCHIVE_BUCKET_BUCKET_H
#define LS_CTL_ARCHIVE_BUCKET_BUCKET_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cli/text.h"

#define LS_BUCKET_OBJECT_MAX ((size_t)256 << 20) /* before compression */
#define LS_BUCKET_STREAMS_MAX 32

/* From the command line, or else from [lockstepctl]. NULL or -1: not set. */
struct ls_bucket_choice {
    const char *endpoint, *region, *credentials_file, *ca_file, *url_style, *key_file;
    const char *token_file, *role, *sts_endpoint, *sse, *sse_key;
    int64_t retry_us, streams;
};
extern struct ls_bucket_choice ls_bucket_choice;

/* An empty value takes back that of an option file. */
static inline bool ls_bucket_is_set(const char *value)
{
    return value != NULL && value[0] != '\0';
}

/* clang-format off */
#define LS_BUCKET_OPTIONS                                                                          \
    {"s3-endpoint", "URL", "The server of an `s3://` archive, such as `https://s3.example.com`.",  \
     .text = &ls_bucket_choice.endpoint},                                                          \
    {"s3-region", "NAME", "Its region. Default: `us-east-1`.", .text = &ls_bucket_choice.region},  \
    {"s3-credentials-file", "FILE", "A file with `aws_access_key_id` and `aws_secret_access_key`.",        \
     .text = &ls_bucket_choice.credentials_file},                                                  \
    {"s3-web-identity-token-file", "FILE",                                                         \
     "A token, such as a service account's, to exchange for a key.",        \
     .text = &ls_bucket_choice.token_file},                                                        \
    {"s3-role-arn", "ARN",                                                                         \
     "The role that the token assumes.",                                                           \
     .text = &ls_bucket_choice.role},                                                              \
    {"s3-sts-endpoint", "URL",                                                                     \
     "The server that exchanges the token.",                                    \
     .text = &ls_bucket_choice.sts_endpoint},                                                      \
    {"s3-sse", "METHOD",                                                                           \
     "Server-side encryption: `AES256`, `aws:kms` or `aws:kms:dsse`. Default: the bucket's.",      \
     .text = &ls_bucket_choice.sse},                                                               \
    {"s3-sse-kms-key-id", "KEY",                                                                   \
     "The key for the last two methods. Default: the store's.",                                    \
     .text = &ls_bucket_choice.sse_key},                                                           \
    {"s3-ca-file", "FILE", "The CA of the endpoint. Default: the machine's.",                      \
     .text = &ls_bucket_choice.ca_file},                                                           \
    {"s3-url-style", "STYLE", "Where a URL names the bucket: `path` (default) or `host`.",         \
     .text = &ls_bucket_choice.url_style},                                                         \
    {"archive-key-file", "FILE", "The keys of an encrypted `s3://` or `file://` archive.",         \
     .text = &ls_bucket_choice.key_file},                                                          \
    {"archive-retry-time", "TIME", "How long a failing request is repeated. Default: 2m.",         \
     .duration_us = &ls_bucket_choice.retry_us},                                                   \
    {"archive-streams", "N", "Requests in flight, each with 16 MiB of memory. Default: 4.",        \
     .number = &ls_bucket_choice.streams}
/* clang-format on */

struct ls_bucket;

/* It begins with a scheme, and so is no path. */
bool ls_bucket_is_url(const char *text);
/* Checks the settings, and reads the credentials and keys; it makes no request. LS_E_INVAL: the
 * settings are wrong. LS_E_IO: one of those files cannot be used, which another program may yet
 * write. */
enum ls_rc ls_bucket_open(const char *url, struct ls_bucket **out, struct ls_error *err);
/* A handle for another thread. Close it before the first. */
struct ls_bucket *ls_bucket_clone(const struct ls_bucket *b);
void ls_bucket_close(struct ls_bucket *b); /* b may be NULL */

const char *ls_bucket_url(const struct ls_bucket *b);
/* NULL: objects are not encrypted. */
const char *ls_bucket_key_file(const struct ls_bucket *b);
/* For a caller that repeats its work anyway: no request is repeated for longer than this. */
void ls_bucket_limit_retries(struct ls_bucket *b, int64_t us);
/* Makes the handle's request fail soon, and all later ones. Any thread. */
void ls_bucket_cancel(struct ls_bucket *b);

/* Names have letters, digits and "-./". The error is LS_E_IO if the store fails or refuses. */

/* Replaces the object as a whole, durably. *stored, which may be NULL, is its size in the store. */
enum ls_rc ls_bucket_put(struct ls_bucket *b, const char *name, const void *data, size_t size,
                         size_t *stored, struct ls_error *err);
/* Replaces the content of out. LS_E_NOTFOUND: the store says that there is no such object.
 * LS_E_CORRUPT: it is damaged. LS_E_INVAL: the keys do not suit it. */
enum ls_rc ls_bucket_get(struct ls_bucket *b, const char *name, struct ls_ctl_buf *out,
                         struct ls_error *err);
/* A missing object is no error. */
enum ls_rc ls_bucket_delete(struct ls_bucket *b, const char *name, struct ls_error *err);
/* Warns if this handle's deletions have freed no space. */
void ls_bucket_warn_of_versions(const struct ls_bucket *b);

/* False ends the listing. It must not use the handle. */
typedef bool ls_bucket_each_fn(void *ctx, const char *name, uint64_t size);
/* Calls fn for the objects below folder ("a/b/"), by byte order of their whole names. after: only
 * names above this one; may be NULL. */
enum ls_rc ls_bucket_list(struct ls_bucket *b, const char *folder, const char *after,
                          ls_bucket_each_fn *fn, void *ctx, struct ls_error *err);

/* *out is NULL before, and stays so on an error. */
enum ls_rc ls_bucket_get_json(struct ls_bucket *b, const char *name, json_t **out,
                              struct ls_error *err);
enum ls_rc ls_bucket_put_json(struct ls_bucket *b, const char *name, const json_t *value,
                              struct ls_error *err);

#endif
