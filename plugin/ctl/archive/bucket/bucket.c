/* See bucket.h. */
#include "plugin/ctl/archive/bucket/bucket.h"

#include "plugin/ctl/archive/bucket/driver.h"
#include "plugin/ctl/archive/bucket/envelope.h"
#include "plugin/ctl/cli/arguments.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

constexpr int64_t DEFAULT_RETRY_US = 120'000'000;
constexpr int64_t SILENCE_US = 30'000'000;
constexpr int64_t BRIEF_SILENCE_US = 5'000'000; /* without retries */
constexpr int64_t FIRST_PAUSE_US = 100'000;
constexpr int64_t LONGEST_PAUSE_US = 10'000'000;
constexpr int64_t NAP_US = 50'000;
#define KEY_FILE_BYTES_MAX 65536

struct ls_bucket_choice ls_bucket_choice = {.retry_us = -1, .streams = -1};

struct ls_bucket {
    char *url;
    struct ls_driver *driver;
    struct ls_log_keys keys;
    int64_t retry_us;
    struct ls_ctl_buf stored; /* the object at hand */
};

void ls_listing_add(struct ls_listing *l, char *name, uint64_t size)
{
    l->items = ls_resize_array(l->items, l->count + 1, sizeof(*l->items));
    l->items[l->count].name = name;
    l->items[l->count++].size = size;
}

void ls_listing_free(struct ls_listing *l)
{
    for (size_t i = 0; i < l->count; i++) {
        free(l->items[i].name);
    }
    free(l->items);
    free(l->next);
    *l = (struct ls_listing){};
}

bool ls_bucket_is_url(const char *text)
{
    size_t scheme = 0;

    while (ls_text_is_word(text[scheme], "")) {
        scheme++;
    }
    return scheme > 0 && strncmp(text + scheme, "://", 3) == 0;
}

static enum ls_rc read_keys(const char *path, struct ls_log_keys *keys, struct ls_error *err)
{
    LS_AUTO char *text = NULL;
    size_t size = 0;
    enum ls_rc rc = ls_file_read_small(path, KEY_FILE_BYTES_MAX, &text, &size, err);

    if (rc == LS_OK) {
        rc = ls_log_keys_parse(text, size, keys, err);
        ls_cipher_wipe(text, size);
    }
    if (rc != LS_OK) {
        (void)ls_error_wrap(err, rc, "cannot use archive-key-file %s", path);
        return err->code = LS_E_IO;
    }
    return LS_OK;
}

static enum ls_rc set_up(struct ls_bucket *b, struct ls_error *err)
{
    static const struct ls_ctl_option options[] = {LS_BUCKET_OPTIONS, {0}};
    const struct ls_bucket_choice *c = &ls_bucket_choice;

    LS_TRY(ls_ctl_options_from_files(options, err) == LS_OK ? LS_OK : LS_E_INVAL);
    if (c->streams == 0 || c->streams > LS_BUCKET_STREAMS_MAX) {
        return ls_error_set(err, LS_E_INVAL, "archive-streams must be from 1 to %d",
                            LS_BUCKET_STREAMS_MAX);
    }
    LS_TRY(c->key_file == NULL || c->key_file[0] == '\0' ? LS_OK
                                                         : read_keys(c->key_file, &b->keys, err));
    if (strncasecmp(b->url, "s3://", strlen("s3://")) == 0) {
        return ls_s3_open(b->url + strlen("s3://"), c, &b->driver, err);
    }
    if (strncasecmp(b->url, "file://", strlen("file://")) == 0) {
        return ls_directory_open(b->url + strlen("file://"), &b->driver, err);
    }
    return ls_error_set(
        err, LS_E_INVAL,
        "an archive is a directory, s3://BUCKET/PREFIX or file:///PATH. The address "
        "of the server goes into s3-endpoint");
}

enum ls_rc ls_bucket_open(const char *url, struct ls_bucket **out, struct ls_error *err)
{
    struct ls_bucket *b = ls_alloc(sizeof(*b));

    b->url = ls_ctl_format("%s", url);
    for (size_t size = strlen(url);
         size > 1 && url[size - 1] == '/' && url[size - 2] != '/' && url[size - 2] != ':';) {
        b->url[--size] = '\0';
    }
    *out = NULL;
    enum ls_rc rc = set_up(b, err);
    if (rc != LS_OK) {
        ls_bucket_close(b);
        return err->code = rc == LS_E_IO ? rc : LS_E_INVAL;
    }
    b->retry_us = INT64_MAX;
    ls_bucket_limit_retries(b, ls_bucket_choice.retry_us >= 0 ? ls_bucket_choice.retry_us
                                                              : DEFAULT_RETRY_US);
    *out = b;
    return LS_OK;
}

struct ls_bucket *ls_bucket_clone(const struct ls_bucket *b)
{
    struct ls_bucket *copy = ls_alloc(sizeof(*copy));

    *copy = (struct ls_bucket){.url = ls_ctl_format("%s", b->url),
                               .driver = b->driver->clone(b->driver),
                               .keys = b->keys,
                               .retry_us = b->retry_us};
    copy->driver->silence_us = b->driver->silence_us;
    return copy;
}

void ls_bucket_close(struct ls_bucket *b)
{
    if (b == NULL) {
        return;
    }
    if (b->driver != NULL) {
        b->driver->close(b->driver);
    }
    ls_cipher_wipe(&b->keys, sizeof(b->keys));
    ls_ctl_buf_free(&b->stored);
    free(b->url);
    free(b);
}

const char *ls_bucket_url(const struct ls_bucket *b)
{
    return b->url;
}

const char *ls_bucket_key_file(const struct ls_bucket *b)
{
    return b->keys.count > 0 ? ls_bucket_choice.key_file : NULL;
}

void ls_bucket_limit_retries(struct ls_bucket *b, int64_t us)
{
    b->retry_us = us < b->retry_us ? us : b->retry_us;
    b->driver->silence_us = b->retry_us > 0 ? SILENCE_US : BRIEF_SILENCE_US;
}

void ls_bucket_cancel(struct ls_bucket *b)
{
    b->driver->cancelled = true;
}

/* ---- requests ---- */

struct attempts {
    int64_t deadline_us, pause_us;
};

static struct attempts begin_attempts(const struct ls_bucket *b)
{
    return (struct attempts){ls_clock_us() + b->retry_us, FIRST_PAUSE_US};
}

/* Pauses grow and are random, so that throttled clients do not return together. */
static bool tries_again(struct ls_bucket *b, struct attempts *a, enum ls_rc *rc,
                        struct ls_error *err)
{
    int64_t until_us =
        ls_clock_us() + a->pause_us / 2 + (int64_t)(ls_os_random() % (uint64_t)(a->pause_us / 2));

    if (*rc != LS_E_BUSY) {
        return false;
    }
    a->pause_us = a->pause_us * 2 < LONGEST_PAUSE_US ? a->pause_us * 2 : LONGEST_PAUSE_US;
    while (until_us <= a->deadline_us && !b->driver->cancelled && ls_ctl_sleep(NAP_US)) {
        if (ls_clock_us() >= until_us) {
            return true;
        }
    }
    *rc = ls_ctl_interrupted() ? ls_error_set(err, LS_E_INTERRUPTED, "interrupted") : LS_E_IO;
    return false;
}

static enum ls_rc name_error(const struct ls_bucket *b, enum ls_rc rc, const char *verb,
                             const char *name, struct ls_error *err)
{
    if (rc == LS_OK || rc == LS_E_INTERRUPTED) {
        return rc;
    }
    err->code = rc;
    return ls_error_wrap(err, rc, "cannot %s %s/%s", verb, b->url, name);
}

enum ls_rc ls_bucket_put(struct ls_bucket *b, const char *name, const void *data, size_t size,
                         size_t *stored, struct ls_error *err)
{
    enum ls_rc rc = size <= LS_BUCKET_OBJECT_MAX
                        ? ls_envelope_wrap(&b->keys, name, data, size, &b->stored, err)
                        : ls_error_set(err, LS_E_TOOBIG, "it has %zu bytes", size);
    struct attempts a = begin_attempts(b);

    if (rc == LS_OK) {
        do {
            rc = b->driver->put(b->driver, name, b->stored.text, b->stored.size, err);
        } while (tries_again(b, &a, &rc, err));
    }
    if (stored != NULL) {
        *stored = b->stored.size;
    }
    return name_error(b, rc, "write", name, err);
}

enum ls_rc ls_bucket_get(struct ls_bucket *b, const char *name, struct ls_ctl_buf *out,
                         struct ls_error *err)
{
    struct attempts a = begin_attempts(b);
    enum ls_rc rc;

    do {
        b->stored.size = 0;
        rc = b->driver->get(b->driver, name, &b->stored, err);
    } while (tries_again(b, &a, &rc, err));
    rc = rc != LS_OK ? rc : ls_envelope_unwrap(&b->keys, name, &b->stored, out, err);
    return name_error(b, rc, "read", name, err);
}

enum ls_rc ls_bucket_delete(struct ls_bucket *b, const char *name, struct ls_error *err)
{
    struct attempts a = begin_attempts(b);
    enum ls_rc rc;

    do {
        rc = b->driver->remove(b->driver, name, err);
    } while (tries_again(b, &a, &rc, err));
    return name_error(b, rc == LS_E_NOTFOUND ? LS_OK : rc, "delete", name, err);
}

void ls_bucket_warn_of_versions(const struct ls_bucket *b)
{
    if (b->driver->keeps_versions) {
        ls_ctl_warn(
            "The bucket of %s keeps the versions of deleted objects. Pruning frees space only "
            "with a lifecycle rule that expires noncurrent versions and expired delete "
            "markers. That rule must not expire current objects",
            b->url);
    }
}

enum ls_rc ls_bucket_list(struct ls_bucket *b, const char *folder, const char *after,
                          ls_bucket_each_fn *fn, void *ctx, struct ls_error *err)
{
    struct ls_listing page = {};
    bool goes_on = true;
    LS_AUTO char *next = NULL;
    enum ls_rc rc;

    do {
        struct attempts a = begin_attempts(b);

        do {
            ls_listing_free(&page);
            rc = b->driver->list(b->driver, folder, after, next, &page, err);
        } while (tries_again(b, &a, &rc, err));
        for (size_t i = 0; rc == LS_OK && goes_on && i < page.count; i++) {
            goes_on = fn(ctx, page.items[i].name, page.items[i].size);
        }
        if (rc == LS_OK && next != NULL && page.next != NULL && strcmp(next, page.next) == 0) {
            rc = ls_error_set(err, LS_E_IO, "the store repeats a page of the listing");
        }
        free(next);
        next = page.next;
        page.next = NULL;
    } while (rc == LS_OK && goes_on && next != NULL);
    ls_listing_free(&page);
    return name_error(b, rc, "list", folder, err);
}

enum ls_rc ls_bucket_get_json(struct ls_bucket *b, const char *name, json_t **out,
                              struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};

    LS_TRY(ls_bucket_get(b, name, &text, err));
    *out = json_loadb(text.text, text.size, 0, NULL);
    return *out != NULL ? LS_OK : ls_error_set(err, LS_E_CORRUPT, "%s/%s is corrupt", b->url, name);
}

enum ls_rc ls_bucket_put_json(struct ls_bucket *b, const char *name, const json_t *value,
                              struct ls_error *err)
{
    LS_AUTO char *text = json_dumps(value, JSON_COMPACT);

    return text != NULL ? ls_bucket_put(b, name, text, strlen(text), NULL, err)
                        : ls_error_set(err, LS_E_NOMEM, "no memory for %s", name);
}
