/* Requests to S3, which libcurl sends and signs (AWS Signature Version 4). Before version 8 it
 * signs the URL as it is given, so ours is already in the canonical form: a path that needs no
 * escapes, and parameters that are sorted and escaped. */
#include "plugin/ctl/bucket/credentials.h"
#include "plugin/ctl/bucket/driver.h"
#include "plugin/ctl/bucket/s3_reply.h"
#include "plugin/ctl/frame/interrupt.h"
#include "wsrep/base/text.h"
#include "wsrep/os/cipher.h"
#include "wsrep/os/clock.h"
#include "wsrep/service/md5.h"

#include <curl/curl.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define CURL_OLDEST 0x075800 /* RHEL 9 has an older one, which lacks fixes of the signature */
#define PREFIX_BYTES_MAX 700 /* a key has at most 1,024 */
#define CREDENTIALS_LAST_US 10000000

struct s3 {
    struct ls_driver driver;
    const struct ls_bucket_choice *choice;
    char *base;   /* the URL of the bucket */
    char *prefix; /* "" or "a/b/" */
    struct ls_credentials credentials;
    int64_t credentials_us;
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
    char *line = ls_ctl_format("%s: %s", name, value);

    headers = curl_slist_append(headers, line);
    free(line);
    return headers;
}

/* The signature covers Content-MD5, by which the store refuses a body that was damaged on its way.
 * A bucket with Object Lock demands it. */
static struct curl_slist *make_headers(const struct s3 *s)
{
    struct curl_slist *headers = add_header(NULL, "x-amz-content-sha256", "UNSIGNED-PAYLOAD");
    char md5[LS_MD5_BASE64_SIZE];

    if (s->body != NULL && ls_md5_base64(s->body, s->body_size, md5)) {
        headers = add_header(headers, "content-md5", md5);
    }
    return s->credentials.token[0] != '\0'
               ? add_header(headers, "x-amz-security-token", s->credentials.token)
               : headers;
}

static void set_options(struct s3 *s, const char *method, const char *url)
{
    char *signing =
        ls_ctl_format("aws:amz:%s:s3", s->choice->region != NULL ? s->choice->region : "us-east-1");
    CURL *c = s->curl;

    curl_easy_setopt(c, CURLOPT_URL, url);
    curl_easy_setopt(c, CURLOPT_PROXY, ""); /* not the environment's */
    curl_easy_setopt(c, CURLOPT_NOSIGNAL, 1L);
    curl_easy_setopt(c, CURLOPT_HTTP_VERSION, (long)CURL_HTTP_VERSION_1_1);
    curl_easy_setopt(c, CURLOPT_USERAGENT, "lockstepctl/" LS_VERSION);
    curl_easy_setopt(c, CURLOPT_AWS_SIGV4, signing);
    curl_easy_setopt(c, CURLOPT_USERNAME, s->credentials.id);
    curl_easy_setopt(c, CURLOPT_PASSWORD, s->credentials.secret);
    curl_easy_setopt(c, CURLOPT_WRITEFUNCTION, on_write);
    curl_easy_setopt(c, CURLOPT_WRITEDATA, s);
    curl_easy_setopt(c, CURLOPT_XFERINFOFUNCTION, on_progress);
    curl_easy_setopt(c, CURLOPT_XFERINFODATA, s);
    curl_easy_setopt(c, CURLOPT_NOPROGRESS, 0L);
    if (s->choice->ca_file != NULL) {
        curl_easy_setopt(c, CURLOPT_CAINFO, s->choice->ca_file);
        curl_easy_setopt(c, CURLOPT_CAPATH, NULL);
    }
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
    free(signing);
}

static enum ls_rc judge_transfer(const struct s3 *s, CURLcode code, const char *detail,
                                 struct ls_error *err)
{
    const char *text = detail[0] != '\0' ? detail : curl_easy_strerror(code);

    switch (code) {
    case CURLE_ABORTED_BY_CALLBACK:
        return ls_error_set(err, LS_E_BUSY, "%s does not answer", s->choice->endpoint);
    case CURLE_WRITE_ERROR:
        return ls_error_set(err, LS_E_CORRUPT, "it is larger than any object of an archive");
    case CURLE_PEER_FAILED_VERIFICATION:
    case CURLE_SSL_CACERT_BADFILE:
        return ls_error_set(err, LS_E_IO, "%s. Check s3-endpoint and s3-ca-file", text);
    case CURLE_URL_MALFORMAT:
    case CURLE_UNSUPPORTED_PROTOCOL:
        return ls_error_set(err, LS_E_IO, "%s. Check s3-endpoint", text);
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
    bool passes = (status >= 500 && status != 501) || status == 408 || status == 409 ||
                  status == 429 || strcmp(e.code, "RequestTimeout") == 0 ||
                  strcmp(e.code, "BadDigest") == 0 || strcmp(e.code, "IncompleteBody") == 0;
    const char *hint = e.region[0] != '\0' || status / 100 == 3 ? "Check s3-endpoint and s3-region"
                       : strcmp(e.code, "RequestTimeTooSkewed") == 0 ? "Set this machine's clock"
                       : strcmp(e.code, "NoSuchBucket") == 0         ? "Create the bucket"
                       : status == 401 || status == 403
                           ? "Check s3-credentials-file, s3-region and the key's permissions"
                           : "";
    return ls_error_set(err, passes ? LS_E_BUSY : LS_E_IO, "HTTP %ld%s%s%s%s%s%s%s", status,
                        e.code[0] != '\0' ? " " : "", e.code, e.message[0] != '\0' ? " (" : "",
                        e.message, e.message[0] != '\0' ? ")" : "", hint[0] != '\0' ? ". " : "",
                        hint);
}

/* Another program may renew temporary credentials. While it writes the file, the old ones stay. */
static void renew_credentials(struct s3 *s)
{
    struct ls_credentials found;
    struct ls_error ignored;

    if (ls_clock_us() - s->credentials_us > CREDENTIALS_LAST_US) {
        s->credentials_us = ls_clock_us();
        if (ls_credentials_read(s->choice->credentials_file, &found, &ignored) == LS_OK) {
            s->credentials = found;
        }
        ls_cipher_wipe(&found, sizeof(found));
    }
}

/* Frees the URL. */
static enum ls_rc request(struct s3 *s, const char *method, char *url, struct ls_ctl_buf *reply,
                          struct ls_error *err)
{
    char detail[CURL_ERROR_SIZE] = "";
    long status = 0;

    if (s->curl == NULL && (s->curl = curl_easy_init()) == NULL) {
        free(url);
        return ls_error_set(err, LS_E_NOMEM, "no memory for a request");
    }
    renew_credentials(s);
    struct curl_slist *headers = make_headers(s);
    s->reply = reply;
    s->body_at = 0;
    s->moved = 0;
    s->moved_us = ls_clock_us();
    set_options(s, method, url);
    curl_easy_setopt(s->curl, CURLOPT_HTTPHEADER, headers);
    curl_easy_setopt(s->curl, CURLOPT_ERRORBUFFER, detail);
    CURLcode code = curl_easy_perform(s->curl);
    curl_easy_getinfo(s->curl, CURLINFO_RESPONSE_CODE, &status);
    curl_easy_reset(s->curl); /* which keeps the connection */
    curl_slist_free_all(headers);
    free(url);
    s->body = NULL;
    return code != CURLE_OK ? judge_transfer(s, code, detail, err) : judge_status(s, status, err);
}

static char *url_of(const struct s3 *s, const char *name)
{
    return ls_ctl_format("%s/%s%s", s->base, s->prefix, name);
}

static enum ls_rc s3_put(struct ls_driver *d, const char *name, const void *data, size_t size,
                         struct ls_error *err)
{
    struct s3 *s = (struct s3 *)d;
    struct ls_ctl_buf reply = {0};

    s->body = data;
    s->body_size = size;
    enum ls_rc rc = request(s, "PUT", url_of(s, name), &reply, err);
    ls_ctl_buf_free(&reply);
    return rc;
}

static enum ls_rc s3_get(struct ls_driver *d, const char *name, struct ls_ctl_buf *out,
                         struct ls_error *err)
{
    struct s3 *s = (struct s3 *)d;

    return request(s, "GET", url_of(s, name), out, err);
}

static enum ls_rc s3_remove(struct ls_driver *d, const char *name, struct ls_error *err)
{
    struct s3 *s = (struct s3 *)d;
    struct ls_ctl_buf reply = {0};
    enum ls_rc rc = request(s, "DELETE", url_of(s, name), &reply, err);

    ls_ctl_buf_free(&reply);
    return rc;
}

static void add_escaped(struct ls_ctl_buf *url, const char *text)
{
    for (; *text != '\0'; text++) {
        ls_ctl_buf_add(url, ls_text_is_word(*text, "-_.~") ? "%c" : "%%%02X", (uint8_t)*text);
    }
}

static enum ls_rc s3_list(struct ls_driver *d, const char *folder, const char *after,
                          const char *next, struct ls_listing *out, struct ls_error *err)
{
    struct ls_ctl_buf url = {0}, reply = {0};
    struct s3 *s = (struct s3 *)d;

    ls_ctl_buf_add(&url, "%s/?", s->base);
    if (next != NULL) {
        ls_ctl_buf_add(&url, "continuation-token=");
        add_escaped(&url, next);
        ls_ctl_buf_add(&url, "&");
    }
    ls_ctl_buf_add(&url, "list-type=2&max-keys=1000&prefix=");
    add_escaped(&url, s->prefix);
    add_escaped(&url, folder);
    if (next == NULL && after != NULL) {
        ls_ctl_buf_add(&url, "&start-after=");
        add_escaped(&url, s->prefix);
        add_escaped(&url, after);
    }
    enum ls_rc rc = request(s, "GET", url.text, &reply, err);
    if (rc == LS_OK && !ls_s3_read_listing(ls_ctl_buf_text(&reply), reply.size, s->prefix, out)) {
        rc = ls_error_set(err, LS_E_IO, "the reply is no S3 listing. Check s3-endpoint");
    }
    ls_ctl_buf_free(&reply);
    return rc == LS_E_NOTFOUND ? LS_E_IO : rc;
}

static struct ls_driver *s3_clone(const struct ls_driver *d)
{
    const struct s3 *s = (const struct s3 *)d;
    struct s3 *copy = ls_ctl_alloc(sizeof(*copy));

    *copy = (struct s3){.driver = *d,
                        .choice = s->choice,
                        .base = ls_ctl_format("%s", s->base),
                        .prefix = ls_ctl_format("%s", s->prefix),
                        .credentials = s->credentials};
    return &copy->driver;
}

static void s3_close(struct ls_driver *d)
{
    struct s3 *s = (struct s3 *)d;

    curl_easy_cleanup(s->curl);
    ls_cipher_wipe(&s->credentials, sizeof(s->credentials));
    free(s->base);
    free(s->prefix);
    free(s);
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
    struct ls_ctl_buf prefix = {0};
    bool valid = strlen(path) <= PREFIX_BYTES_MAX;

    for (path += strspn(path, "/"); *path != '\0'; path += strspn(path, "/")) {
        size_t size = strcspn(path, "/");

        valid = valid && is_made_of(path, size, "-_.") && strspn(path, ".") < size;
        ls_ctl_buf_add(&prefix, "%.*s/", (int)size, path);
        path += size;
    }
    s->prefix = ls_ctl_format("%s", ls_ctl_buf_text(&prefix));
    ls_ctl_buf_free(&prefix);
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
    const char *scheme = clear ? "http" : "https";

    if ((host != endpoint && !clear &&
         strncasecmp(endpoint, "https://", strlen("https://")) != 0) ||
        !is_made_of(host, (size_t)host_size, "-_.:[]") || strlen(host + host_size) > 1) {
        return ls_error_set(err, LS_E_INVAL,
                            "s3-endpoint must be https://HOST[:PORT] or http://HOST[:PORT]");
    }
    if (!is_made_of(place, (size_t)bucket_size, "-_.") || place[0] == '.') {
        return ls_error_set(err, LS_E_INVAL, "s3:// must be followed by the name of a bucket");
    }
    if (style != NULL && strcasecmp(style, "host") == 0) {
        s->base = ls_ctl_format("%s://%.*s.%.*s", scheme, bucket_size, place, host_size, host);
    } else if (style == NULL || strcasecmp(style, "path") == 0) {
        s->base = ls_ctl_format("%s://%.*s/%.*s", scheme, host_size, host, bucket_size, place);
    } else {
        return ls_error_set(err, LS_E_INVAL, "s3-url-style must be path or host");
    }
    return take_prefix(s, place + bucket_size, err);
}

enum ls_rc ls_s3_open(const char *place, const struct ls_bucket_choice *choice,
                      struct ls_driver **out, struct ls_error *err)
{
    if (choice->endpoint == NULL || choice->credentials_file == NULL) {
        return ls_error_set(
            err, LS_E_INVAL,
            "an s3:// archive needs s3-endpoint and s3-credentials-file, as options "
            "or in the option files' [lockstepctl] group");
    }
    if (choice->region != NULL && !is_made_of(choice->region, strlen(choice->region), "-_.")) {
        return ls_error_set(err, LS_E_INVAL, "s3-region must be a name such as us-east-1");
    }
    if (curl_version_info(CURLVERSION_NOW)->version_num < CURL_OLDEST) {
        return ls_error_set(
            err, LS_E_INVAL,
            "an s3:// archive needs libcurl 7.88 or later to sign its requests, and "
            "this machine has %s. Use a directory or a file:// archive",
            curl_version_info(CURLVERSION_NOW)->version);
    }
    if (curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) {
        return ls_error_set(err, LS_E_NOMEM, "libcurl cannot be started");
    }
    struct s3 *s = ls_ctl_alloc(sizeof(*s));
    s->driver = (struct ls_driver){.put = s3_put,
                                   .get = s3_get,
                                   .remove = s3_remove,
                                   .list = s3_list,
                                   .clone = s3_clone,
                                   .close = s3_close};
    s->choice = choice;
    *out = &s->driver;
    enum ls_rc rc = take_place(s, place, err);
    return rc != LS_OK ? rc : ls_credentials_read(choice->credentials_file, &s->credentials, err);
}
