/* Requests to S3, which libcurl sends. A URL is built in the canonical form of its signature: a
 * path that needs no escapes, and parameters that are sorted and escaped. */
#include "plugin/ctl/archive/bucket/bucket.h"
#include "plugin/ctl/archive/bucket/credentials.h"
#include "plugin/ctl/archive/bucket/driver.h"
#include "plugin/ctl/archive/bucket/s3_reply.h"
#include "plugin/ctl/archive/bucket/signature.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/moment.h"
#include "plugin/ctl/os/date.h"
#include "plugin/ctl/os/digests.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/cipher.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <curl/curl.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define UNSIGNED "UNSIGNED-PAYLOAD"
#define PREFIX_BYTES_MAX 700 /* a key has at most 1,024 */
constexpr int64_t REREAD_US = 10'000'000;
constexpr int64_t EXCHANGE_US = 600'000'000; /* a temporary key lasts for at least 15 minutes */

/* ---- a temporary key ---- */

/* Exchanges a web identity token, such as that of a Kubernetes service account, for a temporary key
 * (AssumeRoleWithWebIdentity). The token goes to s3-sts-endpoint and nowhere else. */

#define TOKEN_BYTES_MAX 65536

/* The body of the request. It reads the token again, since that is rotated. */
static enum ls_rc web_identity_form(const struct ls_bucket_choice *c, struct ls_ctl_buf *out,
                                    struct ls_error *err)
{
    LS_AUTO char *text = NULL;
    size_t size = 0;
    enum ls_rc rc = ls_file_read_small(c->token_file, TOKEN_BYTES_MAX, &text, &size, err);
    const char *token = rc == LS_OK ? ls_text_trim(text) : "";

    if (token[0] == '\0') {
        rc = rc != LS_OK ? rc : ls_error_set(err, LS_E_IO, "it is empty");
        (void)ls_error_wrap(err, rc, "cannot use s3-web-identity-token-file %s", c->token_file);
        return err->code = LS_E_IO;
    }
    ls_ctl_buf_add(out, "Action=AssumeRoleWithWebIdentity&Version=2011-06-15&"
                        "RoleSessionName=lockstep&RoleArn=");
    ls_signature_escape(out, c->role);
    ls_ctl_buf_add(out, "&WebIdentityToken=");
    ls_signature_escape(out, token);
    ls_cipher_wipe(text, size);
    return LS_OK;
}

/* Makes no request. LS_E_INVAL: the settings are wrong. LS_E_IO: the token cannot be read. */
static enum ls_rc web_identity_check(const struct ls_bucket_choice *c, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf form = {};

    if (!ls_bucket_is_set(c->role) || !ls_bucket_is_set(c->sts_endpoint)) {
        return ls_error_set(err, LS_E_INVAL,
                            "s3-web-identity-token-file needs s3-role-arn and s3-sts-endpoint");
    }
    if ((strncasecmp(c->sts_endpoint, "https://", strlen("https://")) != 0 &&
         strncasecmp(c->sts_endpoint, "http://", strlen("http://")) != 0) ||
        strpbrk(c->sts_endpoint, "@?# ") != NULL) {
        return ls_error_set(err, LS_E_INVAL,
                            "s3-sts-endpoint must be https://HOST[:PORT] or http://HOST[:PORT]");
    }
    LS_TRY(web_identity_form(c, &form, err));
    ls_cipher_wipe(form.text, form.size);
    return LS_OK;
}

/* Changes *out only on success. LS_E_BUSY: another attempt may succeed. */
static enum ls_rc web_identity_take_reply(long status, const struct ls_ctl_buf *reply,
                                          struct ls_credentials *out, struct ls_error *err)
{
    struct ls_s3_error e;

    if (status == 200) {
        return ls_s3_read_credentials(ls_ctl_buf_text(reply), reply->size, out)
                   ? LS_OK
                   : ls_error_set(err, LS_E_IO, "the reply of s3-sts-endpoint has no usable key");
    }
    ls_s3_read_error(ls_ctl_buf_text(reply), reply->size, &e);
    /* The program that rotates the token may be late. STS also calls a valid token invalid while it
     * cannot get the keys of its issuer. */
    bool passes = (status >= 500 && status != 501) || status == 408 || status == 429 ||
                  strncmp(e.code, "ExpiredToken", strlen("ExpiredToken")) == 0 ||
                  strcmp(e.code, "InvalidIdentityToken") == 0 ||
                  strcmp(e.code, "IDPCommunicationError") == 0 || strcmp(e.code, "Throttling") == 0;
    /* The message is left out, because it may quote the token. */
    return ls_error_set(err, passes ? LS_E_BUSY : LS_E_IO,
                        "s3-sts-endpoint gives no key for the token: HTTP %ld%s%s. Check "
                        "s3-role-arn, and that the role trusts the token's issuer, audience and "
                        "subject",
                        status, e.code[0] != '\0' ? " " : "", e.code);
}

/* ---- requests ---- */

struct endpoint {
    const char *option, *url;
};

struct s3 {
    struct ls_driver driver;
    const struct ls_bucket_choice *choice;
    const char *scheme;
    char *host;
    char *path;   /* of the bucket: "/" or "/name/" */
    char *prefix; /* "" or "a/b/" */
    struct ls_credentials credentials;
    int64_t renew_us;
    CURL *curl;

    /* The request at hand. */
    const char *body;
    size_t body_size, body_at;
    struct ls_ctl_buf *reply;
    curl_off_t moved;
    int64_t moved_us;
};

static size_t on_read(char *to, size_t unit, size_t count, void *ctx)
{
    struct s3 *s = ctx;
    size_t size =
        s->body_size - s->body_at < unit * count ? s->body_size - s->body_at : unit * count;

    memcpy(to, s->body + s->body_at, size);
    s->body_at += size;
    return size;
}

/* For a kept connection that the server has closed. */
static int on_seek(void *ctx, curl_off_t offset, int origin)
{
    ((struct s3 *)ctx)->body_at = 0;
    return offset == 0 && origin == SEEK_SET ? CURL_SEEKFUNC_OK : CURL_SEEKFUNC_FAIL;
}

static size_t on_write(char *bytes, size_t unit, size_t count, void *ctx)
{
    struct s3 *s = ctx;

    if (s->reply->size + unit * count > LS_DRIVER_BYTES_MAX) {
        return 0;
    }
    ls_ctl_buf_bytes(s->reply, bytes, unit * count);
    return unit * count;
}

static size_t on_header(char *line, size_t unit, size_t count, void *ctx)
{
    static const char marker[] = "x-amz-delete-marker: true";
    struct s3 *s = ctx;

    if (unit * count >= strlen(marker) && strncasecmp(line, marker, strlen(marker)) == 0) {
        s->driver.keeps_versions = true;
    }
    return unit * count;
}

static int on_progress(void *ctx, curl_off_t to_get, curl_off_t got, curl_off_t to_send,
                       curl_off_t sent)
{
    struct s3 *s = ctx;

    if (got + sent != s->moved) {
        s->moved = got + sent;
        s->moved_us = ls_clock_us();
    }
    return s->driver.cancelled || ls_ctl_interrupted() ||
           ls_clock_us() - s->moved_us > s->driver.silence_us;
}

static struct curl_slist *add_header(struct curl_slist *headers, const char *name,
                                     const char *value)
{
    LS_AUTO char *line = ls_ctl_format("%s: %s", name, value);

    return curl_slist_append(headers, line);
}

/* S3 refuses the headers of server-side encryption in other requests. */
static const char *for_upload(const struct s3 *s, const char *value)
{
    return s->body != NULL && ls_bucket_is_set(value) ? value : NULL;
}

/* The signature covers Content-MD5, by which the store refuses a body that was damaged on its way.
 * A bucket with Object Lock demands it. */
static struct curl_slist *make_headers(const struct s3 *s, const char *method, const char *path,
                                       const char *query)
{
    struct ls_date d = ls_date_utc(ls_moment_now());
    LS_AUTO char *now = ls_ctl_format("%04d%02d%02dT%02d%02d%02dZ", d.year, d.month, d.day, d.hour,
                                      d.minute, d.second);
    char md5[LS_MD5_BASE64_SIZE];
    const struct ls_signed_header fields[] = {
        {"content-md5", s->body != NULL && ls_md5_base64(s->body, s->body_size, md5) ? md5 : NULL},
        {"host", s->host},
        {"x-amz-content-sha256", UNSIGNED},
        {"x-amz-date", now},
        {"x-amz-security-token", s->credentials.token[0] != '\0' ? s->credentials.token : NULL},
        {"x-amz-server-side-encryption", for_upload(s, s->choice->sse)},
        {"x-amz-server-side-encryption-aws-kms-key-id", for_upload(s, s->choice->sse_key)},
    };
    struct ls_signed_request r = {.method = method,
                                  .path = path,
                                  .query = query,
                                  .headers = fields,
                                  .header_count = sizeof(fields) / sizeof(fields[0]),
                                  .time = now,
                                  .payload = UNSIGNED,
                                  .region =
                                      s->choice->region != NULL ? s->choice->region : "us-east-1"};
    LS_AUTO char *signature = ls_signature_make(&r, &s->credentials);
    struct curl_slist *headers =
        signature != NULL ? add_header(NULL, "Authorization", signature) : NULL;

    for (size_t i = 0; headers != NULL && i < r.header_count; i++) {
        if (fields[i].value != NULL) {
            headers = add_header(headers, fields[i].name, fields[i].value);
        }
    }
    return headers;
}

static void set_options(struct s3 *s, const char *url)
{
    CURL *c = s->curl;

    curl_easy_setopt(c, CURLOPT_URL, url);
    curl_easy_setopt(c, CURLOPT_PROXY, ""); /* not the environment's */
    curl_easy_setopt(c, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(c, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl_easy_setopt(c, CURLOPT_USERAGENT, "lockstepctl/" LS_VERSION);
    curl_easy_setopt(c, CURLOPT_HEADERFUNCTION, on_header);
    curl_easy_setopt(c, CURLOPT_HEADERDATA, s);
    curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, on_write);
    curl_easy_setopt(c, CURLOPT_WRITEDATA, s);
    curl_easy_setopt(c, CURLOPT_XFERINFOFUNCTION, on_progress);
    curl_easy_setopt(c, CURLOPT_XFERINFODATA, s);
    curl_easy_setopt(c, CURLOPT_NOPROGRESS, 0L);
    if (s->choice->ca_file != NULL) {
        curl_easy_setopt(c, CURLOPT_CAINFO, s->choice->ca_file);
        curl_easy_setopt(c, CURLOPT_CAPATH, NULL);
    }
}

static void set_method(struct s3 *s, const char *method)
{
    CURL *c = s->curl;

    if (s->body != NULL) {
        curl_easy_setopt(c, CURLOPT_UPLOAD, 1L);
        curl_easy_setopt(c, CURLOPT_INFILESIZE_LARGE, (curl_off_t)s->body_size);
        curl_easy_setopt(c, CURLOPT_UPLOAD_BUFFERSIZE, 512L << 10);
        curl_easy_setopt(c, CURLOPT_READFUNCTION, on_read);
        curl_easy_setopt(c, CURLOPT_READDATA, s);
        curl_easy_setopt(c, CURLOPT_SEEKFUNCTION, on_seek);
        curl_easy_setopt(c, CURLOPT_SEEKDATA, s);
    } else {
        curl_easy_setopt(c, CURLOPT_CUSTOMREQUEST, method);
    }
}

static enum ls_rc judge_transfer(const struct endpoint *to, CURLcode code, const char *detail,
                                 struct ls_error *err)
{
    const char *text = detail[0] != '\0' ? detail : curl_easy_strerror(code);

    switch (code) {
    case CURLE_ABORTED_BY_CALLBACK:
        return ls_error_set(err, LS_E_BUSY, "%s does not answer", to->url);
    case CURLE_WRITE_ERROR:
        return ls_error_set(err, LS_E_CORRUPT, "it is larger than any object of an archive");
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
        return ls_error_set(err, LS_E_IO, "%s. Check %s and s3-ca-file", text, to->option);
    case CURLE_URL_MALFORMAT:
    case CURLE_UNSUPPORTED_PROTOCOL:
        return ls_error_set(err, LS_E_IO, "%s. Check %s", text, to->option);
    default:
        return ls_error_set(err, LS_E_BUSY, "%s", text);
    }
}

/* Only NoSuchKey proves that an object is absent: a proxy, or a missing bucket, gives 404 too. */
static enum ls_rc judge_status(const struct s3 *s, long status, struct ls_error *err)
{
    struct ls_s3_error e;

    if (status >= 200 && status < 300) {
        return LS_OK;
    }
    ls_s3_read_error(ls_ctl_buf_text(s->reply), s->reply->size, &e);
    if (status == 404 && strcmp(e.code, "NoSuchKey") == 0) {
        return ls_error_set(err, LS_E_NOTFOUND, "it is missing");
    }
    /* The program that renews the key may be late. */
    bool expired =
        strcmp(e.code, "ExpiredToken") == 0 || strcmp(e.code, "TokenRefreshRequired") == 0;
    bool passes = expired || (status >= 500 && status != 501) || status == 408 || status == 409 ||
                  status == 429 || strcmp(e.code, "RequestTimeout") == 0 ||
                  strcmp(e.code, "BadDigest") == 0 || strcmp(e.code, "IncompleteBody") == 0;
    const char *hint = e.region[0] != '\0' || status / 100 == 3 ? "Check s3-endpoint and s3-region"
                       : strcmp(e.code, "RequestTimeTooSkewed") == 0 ? "Set this machine's clock"
                       : strcmp(e.code, "NoSuchBucket") == 0         ? "Create the bucket"
                       : ls_bucket_is_set(s->choice->token_file) && (expired || status == 403)
                           ? "Check s3-region and the permissions of s3-role-arn"
                       : expired ? "Renew the key in s3-credentials-file"
                       : status == 401 || status == 403
                           ? "Check s3-credentials-file, s3-region and the key's permissions"
                           : "";
    return ls_error_set(err, passes ? LS_E_BUSY : LS_E_IO, "HTTP %ld%s%s%s%s%s%s%s", status,
                        e.code[0] != '\0' ? " " : "", e.code, e.message[0] != '\0' ? " (" : "",
                        e.message, e.message[0] != '\0' ? ")" : "", hint[0] != '\0' ? ". " : "",
                        hint);
}

/* Another program may renew temporary credentials. While it writes the file, the old ones stay.
 * Returns whether they have changed. */
static bool reread_credentials(struct s3 *s)
{
    struct ls_credentials found;
    struct ls_error ignored;
    bool changed = ls_credentials_read(s->choice->credentials_file, &found, &ignored) == LS_OK &&
                   (strcmp(found.id, s->credentials.id) != 0 ||
                    strcmp(found.secret, s->credentials.secret) != 0 ||
                    strcmp(found.token, s->credentials.token) != 0);

    if (changed) {
        s->credentials = found;
    }
    ls_cipher_wipe(&found, sizeof(found));
    return changed;
}

static enum ls_rc perform(struct s3 *s, const char *url, const struct endpoint *to, long *status,
                          struct ls_error *err)
{
    char detail[CURL_ERROR_SIZE] = "";

    s->reply->size = 0;
    s->body_at = 0;
    s->moved = 0;
    s->moved_us = ls_clock_us();
    set_options(s, url);
    curl_easy_setopt(s->curl, CURLOPT_ERRORBUFFER, detail);
    CURLcode code = curl_easy_perform(s->curl);
    curl_easy_getinfo(s->curl, CURLINFO_RESPONSE_CODE, status);
    curl_easy_reset(s->curl); /* which keeps the connection */
    return code != CURLE_OK ? judge_transfer(to, code, detail, err) : LS_OK;
}

static enum ls_rc exchange_token(struct s3 *s, struct ls_error *err)
{
    const struct endpoint sts = {"s3-sts-endpoint", s->choice->sts_endpoint};
    LS_AUTO_BUF struct ls_ctl_buf form = {};
    long status = 0;

    LS_TRY(web_identity_form(s->choice, &form, err));
    curl_easy_setopt(s->curl, CURLOPT_POSTFIELDS, form.text);
    enum ls_rc rc = perform(s, sts.url, &sts, &status, err);
    ls_cipher_wipe(form.text, form.size);
    rc = rc != LS_OK ? rc : web_identity_take_reply(status, s->reply, &s->credentials, err);
    return rc == LS_E_CORRUPT ? LS_E_IO : rc; /* it says nothing about an object */
}

/* After a failure the old key stays. `refused`: the store has not taken that one. */
static enum ls_rc renew_credentials(struct s3 *s, bool refused, bool *changed, struct ls_error *err)
{
    bool by_token = ls_bucket_is_set(s->choice->token_file);
    enum ls_rc rc = by_token ? exchange_token(s, err) : LS_OK;

    *changed = by_token ? rc == LS_OK : reread_credentials(s);
    s->renew_us = ls_clock_us() + (by_token && rc == LS_OK ? EXCHANGE_US : REREAD_US);
    return refused || s->credentials.id[0] == '\0' ? rc : LS_OK;
}

static enum ls_rc send_once(struct s3 *s, const char *method, const char *path, const char *query,
                            long *status, struct ls_error *err)
{
    const struct endpoint store = {"s3-endpoint", s->choice->endpoint};
    struct curl_slist *headers = make_headers(s, method, path, query);

    if (headers == NULL) {
        return ls_error_set(err, LS_E_IO, "OpenSSL cannot sign the request");
    }
    LS_AUTO char *url = ls_ctl_format("%s://%s%s%s%s", s->scheme, s->host, path,
                                      query[0] != '\0' ? "?" : "", query);
    set_method(s, method);
    curl_easy_setopt(s->curl, CURLOPT_HTTPHEADER, headers);
    enum ls_rc rc = perform(s, url, &store, status, err);
    curl_slist_free_all(headers);
    return rc != LS_OK ? rc : judge_status(s, *status, err);
}

/* For an object, or for the bucket if name is NULL. */
static enum ls_rc request(struct s3 *s, const char *method, const char *name, const char *query,
                          struct ls_ctl_buf *reply, struct ls_error *err)
{
    LS_AUTO char *path =
        ls_ctl_format("%s%s%s", s->path, name != NULL ? s->prefix : "", name != NULL ? name : "");
    bool changed = false;
    long status = 0;

    s->reply = reply;
    if (s->curl == NULL && (s->curl = curl_easy_init()) == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a request");
    }
    if (s->credentials.id[0] == '\0' || ls_clock_us() >= s->renew_us) {
        LS_TRY(renew_credentials(s, false, &changed, err));
    }
    enum ls_rc rc = send_once(s, method, path, query, &status, err);
    if (status != 400 && status != 401 && status != 403) {
        return rc;
    }
    LS_TRY(renew_credentials(s, true, &changed, err));
    return changed ? send_once(s, method, path, query, &status, err) : rc;
}

static enum ls_rc s3_put(struct ls_driver *d, const char *name, const void *data, size_t size,
                         struct ls_error *err)
{
    struct s3 *s = (struct s3 *)d;
    LS_AUTO_BUF struct ls_ctl_buf reply = {};

    s->body = data;
    s->body_size = size;
    enum ls_rc rc = request(s, "PUT", name, "", &reply, err);
    s->body = NULL;
    return rc;
}

static enum ls_rc s3_get(struct ls_driver *d, const char *name, struct ls_ctl_buf *out,
                         struct ls_error *err)
{
    return request((struct s3 *)d, "GET", name, "", out, err);
}

static enum ls_rc s3_remove(struct ls_driver *d, const char *name, struct ls_error *err)
{
    struct s3 *s = (struct s3 *)d;
    LS_AUTO_BUF struct ls_ctl_buf reply = {};

    return request(s, "DELETE", name, "", &reply, err);
}

static enum ls_rc s3_list(struct ls_driver *d, const char *folder, const char *after,
                          const char *next, struct ls_listing *out, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf query = {}, reply = {};
    struct s3 *s = (struct s3 *)d;

    if (next != NULL) {
        ls_ctl_buf_add(&query, "continuation-token=");
        ls_signature_escape(&query, next);
        ls_ctl_buf_add(&query, "&");
    }
    ls_ctl_buf_add(&query, "list-type=2&max-keys=1000&prefix=");
    ls_signature_escape(&query, s->prefix);
    ls_signature_escape(&query, folder);
    if (next == NULL && after != NULL) {
        ls_ctl_buf_add(&query, "&start-after=");
        ls_signature_escape(&query, s->prefix);
        ls_signature_escape(&query, after);
    }
    enum ls_rc rc = request(s, "GET", NULL, query.text, &reply, err);
    if (rc == LS_OK && !ls_s3_read_listing(ls_ctl_buf_text(&reply), reply.size, s->prefix, out)) {
        rc = ls_error_set(err, LS_E_IO, "the reply is no S3 listing. Check s3-endpoint");
    }
    return rc == LS_E_NOTFOUND ? LS_E_IO : rc;
}

static struct ls_driver *s3_clone(const struct ls_driver *d)
{
    const struct s3 *s = (const struct s3 *)d;
    struct s3 *copy = ls_alloc(sizeof(*copy));

    *copy = (struct s3){.driver = *d,
                        .choice = s->choice,
                        .scheme = s->scheme,
                        .host = ls_ctl_format("%s", s->host),
                        .path = ls_ctl_format("%s", s->path),
                        .prefix = ls_ctl_format("%s", s->prefix),
                        .credentials = s->credentials,
                        .renew_us = s->renew_us};
    return &copy->driver;
}

static void s3_close(struct ls_driver *d)
{
    LS_AUTO struct s3 *s = (struct s3 *)d;

    curl_easy_cleanup(s->curl);
    ls_cipher_wipe(&s->credentials, sizeof(s->credentials));
    free(s->host);
    free(s->path);
    free(s->prefix);
}

/* ---- the settings ---- */

static bool is_made_of(const char *text, size_t size, const char *others)
{
    for (size_t i = 0; i < size; i++) {
        if (!ls_text_is_word(text[i], others)) {
            return false;
        }
    }
    return size > 0;
}

static enum ls_rc take_prefix(struct s3 *s, const char *path, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf prefix = {};
    bool valid = strlen(path) <= PREFIX_BYTES_MAX;

    for (path += strspn(path, "/"); *path != '\0'; path += strspn(path, "/")) {
        size_t size = strcspn(path, "/");

        valid = valid && is_made_of(path, size, "-_.") && strspn(path, ".") < size;
        ls_ctl_buf_add(&prefix, "%.*s/", (int)size, path);
        path += size;
    }
    s->prefix = ls_ctl_format("%s", ls_ctl_buf_text(&prefix));
    return valid ? LS_OK
                 : ls_error_set(err, LS_E_INVAL,
                                "the prefix in s3://BUCKET/PREFIX may have %d letters, digits and "
                                "characters of \"-_./\"",
                                PREFIX_BYTES_MAX);
}

/* No error quotes the endpoint or the place, since a password may have been put there. */
static enum ls_rc take_place(struct s3 *s, const char *place, struct ls_error *err)
{
    const char *endpoint = s->choice->endpoint, *style = s->choice->url_style;
    bool clear = strncasecmp(endpoint, "http://", strlen("http://")) == 0;
    const char *host = ls_bucket_is_url(endpoint) ? strstr(endpoint, "://") + 3 : endpoint;
    int host_size = (int)strcspn(host, "/"), bucket_size = (int)strcspn(place, "/");
    const char *usual_port = clear ? ":80" : ":443";

    if ((host != endpoint && !clear &&
         strncasecmp(endpoint, "https://", strlen("https://")) != 0) ||
        !is_made_of(host, (size_t)host_size, "-_.:[]") || strlen(host + host_size) > 1) {
        return ls_error_set(err, LS_E_INVAL,
                            "s3-endpoint must be https://HOST[:PORT] or http://HOST[:PORT]");
    }
    if (!is_made_of(place, (size_t)bucket_size, "-_.") || place[0] == '.') {
        return ls_error_set(err, LS_E_INVAL, "s3:// must be followed by the name of a bucket");
    }
    /* A proxy in front of the store may drop that port from the header, which is signed. */
    int bare_size = host_size - (int)strlen(usual_port);
    if (bare_size > 0 && strncmp(host + bare_size, usual_port, strlen(usual_port)) == 0) {
        host_size = bare_size;
    }
    s->scheme = clear ? "http" : "https";
    if (style != NULL && strcasecmp(style, "host") == 0) {
        s->host = ls_ctl_format("%.*s.%.*s", bucket_size, place, host_size, host);
        s->path = ls_ctl_format("/");
    } else if (style == NULL || strcasecmp(style, "path") == 0) {
        s->host = ls_ctl_format("%.*s", host_size, host);
        s->path = ls_ctl_format("/%.*s/", bucket_size, place);
    } else {
        return ls_error_set(err, LS_E_INVAL, "s3-url-style must be path or host");
    }
    return take_prefix(s, place + bucket_size, err);
}

static enum ls_rc check_encryption(const struct ls_bucket_choice *c, struct ls_error *err)
{
    const char *method = c->sse != NULL ? c->sse : "";
    bool by_kms = strcmp(method, "aws:kms") == 0 || strcmp(method, "aws:kms:dsse") == 0;

    if (!by_kms && method[0] != '\0' && strcmp(method, "AES256") != 0) {
        return ls_error_set(err, LS_E_INVAL, "s3-sse must be AES256, aws:kms or aws:kms:dsse");
    }
    if (ls_bucket_is_set(c->sse_key) && !by_kms) {
        return ls_error_set(err, LS_E_INVAL, "s3-sse-kms-key-id needs s3-sse=aws:kms");
    }
    return !ls_bucket_is_set(c->sse_key) || is_made_of(c->sse_key, strlen(c->sse_key), "-_.:/")
               ? LS_OK
               : ls_error_set(err, LS_E_INVAL,
                              "s3-sse-kms-key-id must be a key's ID, alias or ARN");
}

enum ls_rc ls_s3_open(const char *place, const struct ls_bucket_choice *choice,
                      struct ls_driver **out, struct ls_error *err)
{
    bool by_token = ls_bucket_is_set(choice->token_file);

    if (choice->endpoint == NULL || (!by_token && !ls_bucket_is_set(choice->credentials_file))) {
        return ls_error_set(
            err, LS_E_INVAL,
            "an s3:// archive needs s3-endpoint and s3-credentials-file or "
            "s3-web-identity-token-file, as options or in the option files' [lockstepctl] group");
    }
    if (by_token && ls_bucket_is_set(choice->credentials_file)) {
        return ls_error_set(err, LS_E_INVAL,
                            "s3-credentials-file and s3-web-identity-token-file are both set. Give "
                            "one of them an empty value");
    }
    LS_TRY(check_encryption(choice, err));
    if (choice->region != NULL && !is_made_of(choice->region, strlen(choice->region), "-_.")) {
        return ls_error_set(err, LS_E_INVAL, "s3-region must be a name such as us-east-1");
    }
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) {
        return ls_error_set(err, LS_E_NOMEM, "libcurl cannot be started");
    }
    struct s3 *s = ls_alloc(sizeof(*s));
    s->driver = (struct ls_driver){.put = s3_put,
                                   .get = s3_get,
                                   .remove = s3_remove,
                                   .list = s3_list,
                                   .clone = s3_clone,
                                   .close = s3_close};
    s->choice = choice;
    *out = &s->driver;
    LS_TRY(take_place(s, place, err));
    return by_token ? web_identity_check(choice, err)
                    : ls_credentials_read(choice->credentials_file, &s->credentials, err);
}
