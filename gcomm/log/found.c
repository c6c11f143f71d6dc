/* See found.h. */
#include "gcomm/log/found.h"

#include "gcomm/core/core.h"
#include "gcomm/log/scan.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

static int compare_numbers(const void *a, const void *b)
{
    uint64_t x = ((const struct ls_found_file *)a)->number;
    uint64_t y = ((const struct ls_found_file *)b)->number;

    return x < y ? -1 : x > y;
}

static enum ls_rc list_files(const struct ls_log *log, struct ls_found *r, struct ls_error *err)
{
    struct ls_file_list list;
    enum ls_rc rc = ls_file_list_dir(log->dir, LS_LOG_PREFIX, log->suffix, &list, err);

    if (rc != LS_OK) {
        return rc;
    }
    r->files = calloc(list.count + 1, sizeof(*r->files));
    for (size_t i = 0; r->files != NULL && i < list.count && rc == LS_OK; i++) {
        struct ls_found_file *f = &r->files[r->count];

        if (!ls_names_is_segment(list.names[i], log->suffix, &f->number)) {
            continue;
        }
        f->path = ls_log_path(log, list.names[i]);
        r->count++;
        if (f->path == NULL) {
            rc = ls_error_set(err, LS_E_NOMEM, "no memory for a path");
        }
    }
    ls_file_list_free(&list);
    if (r->files == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a list of files");
    }
    if (r->count > 1) {
        qsort(r->files, r->count, sizeof(*r->files), compare_numbers);
    }
    return rc;
}

/* The first `size` bytes of a file, less when it is shorter. */
static enum ls_rc read_start(int fd, const char *path, uint64_t size, uint8_t **out, size_t *got,
                             struct ls_error *err)
{
    enum ls_rc rc;

    /* One byte at least, and zeros behind a short file. */
    *out = calloc(1, (size_t)size + 1);
    if (*out == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory to read %" PRIu64 " bytes of %s", size,
                            path);
    }
    rc = ls_file_read_at(fd, *out, (size_t)size, 0, got, path, err);
    if (rc != LS_OK) {
        free(*out);
        *out = NULL;
    }
    return rc;
}

enum ls_rc ls_found_read_all(int fd, const char *path, struct ls_pages *out, size_t *size,
                             struct ls_error *err)
{
    uint64_t bytes = 0;
    enum ls_rc rc = ls_file_size(fd, &bytes, path, err);

    *out = rc == LS_OK ? ls_pages_alloc((size_t)bytes + 1) : (struct ls_pages){};
    if (rc == LS_OK && out->at == NULL) {
        rc =
            ls_error_set(err, LS_E_NOMEM, "no memory to read %" PRIu64 " bytes of %s", bytes, path);
    }
    rc = rc == LS_OK ? ls_file_read_at(fd, out->at, (size_t)bytes, 0, size, path, err) : rc;
    if (rc != LS_OK) {
        ls_pages_free(out);
    }
    return rc;
}

static enum ls_rc decode_start(int fd, const char *path, uint64_t size,
                               struct ls_segment_header *out, uint8_t **bytes, struct ls_error *err)
{
    size_t got;
    enum ls_rc rc = read_start(fd, path, size, bytes, &got, err);

    if (rc == LS_OK) {
        rc = ls_segment_header_decode(*bytes, got, out, err);
    }
    if (rc != LS_OK) {
        free(*bytes);
        *bytes = NULL;
    }
    return rc;
}

enum ls_rc ls_found_read_header(int fd, const char *path, struct ls_segment_header *out,
                                uint8_t **bytes, struct ls_error *err)
{
    struct ls_error why;
    enum ls_rc rc = decode_start(fd, path, LS_LOG_PAGE, out, bytes, &why);

    if (rc == LS_E_CORRUPT && out->data_start > LS_LOG_PAGE) { /* a large cluster's context */
        uint64_t size =
            out->data_start < LS_SEGMENT_START_MAX ? out->data_start : LS_SEGMENT_START_MAX;
        rc = decode_start(fd, path, size, out, bytes, &why);
    }
    return rc == LS_OK ? rc : ls_error_set(err, rc, "%s", why.text);
}

static enum ls_rc read_header(struct ls_found_file *f, struct ls_error *err)
{
    struct ls_error why;
    uint8_t *data = NULL;
    int fd;
    enum ls_rc rc = ls_file_open(f->path, LS_FILE_READ, &fd, err);

    if (rc != LS_OK) {
        return rc;
    }
    rc = ls_file_size(fd, &f->bytes, f->path, &why);
    if (rc == LS_OK) {
        rc = ls_found_read_header(fd, f->path, &f->header, &data, &why);
    }
    ls_file_close(fd);
    if (rc == LS_OK) {
        f->cut = ls_core_context_cut(data + ls_log_context_start(f->header.format),
                                     f->header.context_size);
    }
    free(data);
    if (rc == LS_OK && f->header.number != f->number) {
        rc = ls_error_set(&why, LS_E_CORRUPT, "its header is that of segment %" PRIu64,
                          f->header.number);
    }
    f->valid = rc == LS_OK;
    if (rc == LS_E_CORRUPT) {
        snprintf(f->why, sizeof(f->why), "%.150s", why.text);
    } else if (rc == LS_E_VERSION) {
        return ls_error_set(err, rc, "%s: %s", f->path, why.text);
    } else if (rc != LS_OK) {
        return ls_error_set(err, rc, "%s", why.text);
    }
    return LS_OK;
}

/* Newest first: a header of an older release has no time, and takes that of the next one. */
static enum ls_rc complete_headers(const struct ls_log *log, struct ls_found *found,
                                   struct ls_error *err)
{
    uint32_t next_s = (uint32_t)(ls_clock_wall_ms() / 1000);
    enum ls_rc rc = LS_OK;

    for (size_t i = found->count; i-- > found->first && rc == LS_OK;) {
        struct ls_found_file *f = &found->files[i];

        if (f->valid) {
            next_s = f->header.begun_s = f->header.begun_s != 0 ? f->header.begun_s : next_s;
            rc = ls_log_keys_unwrap(&log->keys, &f->header, f->path, err);
        }
    }
    return rc;
}

enum ls_rc ls_found_list(const struct ls_log *log, struct ls_found *out, struct ls_error *err)
{
    *out = (struct ls_found){};
    enum ls_rc rc = list_files(log, out, err);

    for (size_t i = 0; i < out->count && rc == LS_OK; i++) {
        struct ls_found_file *f = &out->files[i];

        rc = read_header(f, err);
        if (f->valid && (f->header.flags & LS_SEGMENT_RESET) != 0) {
            out->first = i;
        }
        if (f->valid && f->header.log_key != 0) {
            out->log_key = f->header.log_key;
        }
    }
    return rc == LS_OK ? complete_headers(log, out, err) : rc;
}

void ls_found_free(struct ls_found *found)
{
    for (size_t i = 0; i < found->count; i++) {
        ls_cipher_wipe(found->files[i].header.data_key, LS_CIPHER_KEY_BYTES);
        free(found->files[i].path);
    }
    free(found->files);
    *found = (struct ls_found){};
}

/* ---- what a restart needs (rule 21) ---- */

/* The last file up to `from` that starts before this seqno; else the log's first. */
static size_t last_before(const struct ls_found *found, size_t from, int64_t seqno)
{
    while (from > found->first &&
           (!found->files[from].valid || found->files[from].header.base.seqno >= seqno)) {
        from--;
    }
    return from;
}

/* True also if the file cannot be read: the start finds that itself, and reports it. */
static bool has_all_results(const struct ls_found_file *f)
{
    struct ls_cipher *cipher = NULL;
    struct ls_scan scan;
    struct ls_entry e;
    struct ls_pages data = {};
    size_t size = 0, at;
    bool all = true;
    int fd = -1;

    if (f->valid && ls_file_open(f->path, LS_FILE_READ, &fd, NULL) == LS_OK &&
        ls_found_read_all(fd, f->path, &data, &size, NULL) == LS_OK &&
        size >= f->header.data_start) {
        cipher = f->header.key_id != 0 ? ls_cipher_create(f->header.data_key) : NULL;
        ls_scan_init(&scan, data.at, size, &f->header);
        ls_scan_decrypt(&scan, cipher, data.at);
        while (all && ls_scan_next(&scan, &e, &at)) {
            all = e.type != LS_ENTRY_WRITESET || e.verdict != LS_VERDICT_UNKNOWN;
        }
    }
    ls_cipher_destroy(cipher);
    ls_file_close(fd);
    ls_pages_free(&data);
    return all;
}

/* The certification index for a segment is made of what lies above its commit cut, with the stored
 * results. Where a power cut took those, they are computed again, and that needs the same of their
 * segment. A base below a commit cut is committed, as the core requires of the base of a log. */
static size_t reach_back(const struct ls_found *found, size_t from)
{
    for (;;) {
        size_t lower = last_before(found, from, found->files[from].cut);
        size_t lacking = lower;

        while (lower > found->first && lacking < from && has_all_results(&found->files[lacking])) {
            lacking++;
        }
        if (lower == found->first || lacking == from) {
            return lower;
        }
        from = lacking;
    }
}

size_t ls_found_first_needed(const struct ls_found *found, int64_t position, uint64_t max_bytes)
{
    const struct ls_found_file *files = found->files;
    uint64_t bytes = 0;

    if (found->count == 0 || !files[found->first].valid) {
        return found->first;
    }
    if (position >= 0 && position >= files[found->first].header.base.seqno) {
        return reach_back(found, last_before(found, found->count - 1, position));
    }
    /* Nothing is applied from this log, but it still votes and may have to explain itself. */
    size_t from = last_before(found, found->count - 1, INT64_MAX);
    for (; from > found->first && (bytes < max_bytes || !files[from].valid); from--) {
        bytes += files[from].bytes;
    }
    return last_before(found, from, files[from].cut);
}
