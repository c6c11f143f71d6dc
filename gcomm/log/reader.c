/* See reader.h. The node may append, truncate, purge or reuse a file at any moment, so every byte
 * is checked by checksum and chain, and an apparent end is read again before it is believed. */
#include "gcomm/log/reader.h"

#include "gcomm/core/core.h"
#include "gcomm/log/found.h"
#include "gcomm/log/seal.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdckdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t BUFFER_BYTES = 64 << 10;

struct segment {
    int fd; /* -1: none */
    char *path;
    struct ls_segment_header header;
    uint8_t *start; /* header and context */
    struct ls_cipher *cipher;
};

/* What is needed to read the next entry of a segment. */
struct cursor {
    uint64_t offset;
    struct ls_log_pos pos;
    uint32_t generation;
};

struct ls_log_reader {
    const struct ls_log_files *files;
    struct segment segment;
    struct cursor at;
    uint64_t committed; /* index */

    struct ls_entry_head stored; /* of the last entry, */
    struct ls_entry entry;
    uint64_t entry_offset;
    uint32_t payload_read;
    struct ls_hasher *hasher; /* not NULL while its payload is being read */
    struct ls_cipher_run run;

    uint64_t buffer_offset;
    size_t buffer_size;
    uint8_t buffer[BUFFER_BYTES];
};

/* ---- the files ---- */

char *ls_log_files_path(const struct ls_log_files *files, uint64_t number)
{
    char *path;

    if (files->excerpt) { /* no file has the empty name */
        return asprintf(&path, "%s", number == 1 ? files->dir : "") < 0 ? NULL : path;
    }
    return asprintf(&path, "%s/" LS_LOG_PREFIX "%08" PRIu64 "%s", files->dir, number,
                    files->suffix) < 0
               ? NULL
               : path;
}

static void close_segment(struct segment *s)
{
    ls_file_close(s->fd);
    ls_cipher_destroy(s->cipher);
    ls_cipher_wipe(s->header.data_key, sizeof(s->header.data_key));
    free(s->path);
    free(s->start);
    *s = (struct segment){.fd = -1};
}

/* Close it in any case. LS_E_NOTFOUND: there is no such file. */
static enum ls_rc open_header(const struct ls_log_files *files, uint64_t number, struct segment *s,
                              struct ls_error *err)
{
    *s = (struct segment){.fd = -1, .path = ls_log_files_path(files, number)};
    if (s->path == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a path");
    }
    enum ls_rc rc = ls_file_open(s->path, LS_FILE_READ, &s->fd, err);
    if (rc != LS_OK) {
        return rc;
    }
    rc = ls_found_read_header(s->fd, s->path, &s->header, &s->start, err);
    if (rc == LS_OK && s->header.number != number) {
        rc = ls_error_set(err, LS_E_CORRUPT, "it has the header of another segment");
    }
    return rc == LS_OK ? rc : ls_error_wrap(err, rc, "%s", s->path);
}

/* A key may have been added to the file since it was read. */
static enum ls_rc unwrap(const struct ls_log_files *files, struct segment *s, struct ls_error *err)
{
    struct ls_log_keys keys;

    if (s->header.key_id == 0 || ls_log_keys_find(&files->keys, s->header.key_id) != NULL) {
        return ls_log_keys_unwrap(&files->keys, &s->header, s->path, err);
    }
    enum ls_rc rc = ls_log_keys_read(files->key_file, &keys, err);
    rc = rc != LS_OK ? rc : ls_log_keys_unwrap(&keys, &s->header, s->path, err);
    ls_cipher_wipe(&keys, sizeof(keys));
    return rc;
}

static enum ls_rc open_segment(const struct ls_log_files *files, uint64_t number, struct segment *s,
                               struct ls_error *err)
{
    enum ls_rc rc = files->supply != NULL ? files->supply(files->supply_ctx, number, err) : LS_OK;

    *s = (struct segment){.fd = -1};
    if (rc == LS_OK) {
        rc = open_header(files, number, s, err);
    }
    if (rc == LS_OK) {
        rc = unwrap(files, s, err);
    }
    if (rc == LS_OK && s->header.key_id != 0 &&
        (s->cipher = ls_cipher_create(s->header.data_key)) == NULL) {
        rc = ls_error_set(err, LS_E_NOMEM, "no memory for a cipher");
    }
    return rc;
}

static int compare_parts(const void *a, const void *b)
{
    uint64_t x = ((const struct ls_log_part *)a)->number;
    uint64_t y = ((const struct ls_log_part *)b)->number;

    return x < y ? -1 : x > y;
}

/* Keeps the parts from the newest one on that starts a log. One with a corrupt header is left out:
 * a reader that needs it finds that by itself. */
static enum ls_rc read_headers(struct ls_log_files *files, size_t listed, struct ls_error *err)
{
    enum ls_rc rc = LS_OK, corrupt = LS_OK;

    qsort(files->parts, listed, sizeof(*files->parts), compare_parts);
    for (size_t i = 0; i < listed && rc == LS_OK; i++) {
        struct ls_log_part part = {.number = files->parts[i].number};
        struct segment s;

        rc = open_header(files, part.number, &s, err);
        if (rc == LS_OK) {
            rc = ls_file_size(s.fd, &part.bytes, s.path, err);
            part.index = s.header.base.index;
            part.seqno = s.header.base.seqno;
            part.begun_s = s.header.begun_s;
            files->count = (s.header.flags & LS_SEGMENT_RESET) != 0 ? 0 : files->count;
            files->parts[files->count++] = part;
        } else if (rc == LS_E_NOTFOUND || rc == LS_E_CORRUPT) {
            corrupt = rc == LS_E_CORRUPT ? rc : corrupt;
            rc = LS_OK;
        }
        close_segment(&s);
    }
    return rc == LS_OK && files->count == 0 ? corrupt : rc;
}

static enum ls_rc list_parts(struct ls_log_files *files, const char *suffix, struct ls_error *err)
{
    struct ls_file_list list;
    size_t listed = 0;
    enum ls_rc rc = ls_file_list_dir(files->dir, LS_LOG_PREFIX, suffix, &list, err);

    if (rc != LS_OK) {
        return rc;
    }
    free(files->parts);
    files->suffix = suffix;
    files->parts = calloc(list.count + 1, sizeof(*files->parts));
    for (size_t i = 0; files->parts != NULL && i < list.count; i++) {
        listed += ls_names_is_segment(list.names[i], suffix, &files->parts[listed].number);
    }
    ls_file_list_free(&list);
    return files->parts != NULL ? read_headers(files, listed, err)
                                : ls_error_set(err, LS_E_NOMEM, "no memory for a list of files");
}

static enum ls_rc list_excerpt(struct ls_log_files *files, struct ls_error *err)
{
    files->excerpt = true;
    files->parts = calloc(1, sizeof(*files->parts));
    if (files->parts == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a list of files");
    }
    files->parts[0].number = 1;
    enum ls_rc rc = read_headers(files, 1, err);
    return rc == LS_OK && files->count == 0 ? LS_E_NOTFOUND : rc;
}

enum ls_rc ls_log_files_list(const char *dir, const char *key_file, struct ls_log_files *out,
                             struct ls_error *err)
{
    bool old = false, is_dir = true;

    *out = (struct ls_log_files){.dir = strdup(dir),
                                 .key_file = strdup(key_file != NULL ? key_file : ""),
                                 .suffix = LS_LOG_COPY_SUFFIX};
    if (out->dir == NULL || out->key_file == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a path");
    }
    enum ls_rc rc = ls_log_keys_read(key_file, &out->keys, err);
    if (rc == LS_OK && ls_file_is_dir(dir, &is_dir, NULL) == LS_OK && !is_dir) {
        rc = ls_file_refuse_pipe(dir, err);
        return rc != LS_OK ? rc : list_excerpt(out, err);
    }
    rc = rc != LS_OK ? rc : ls_names_are_old(dir, &old, err);
    rc = rc != LS_OK ? rc : list_parts(out, old ? LS_LOG_OLD_SUFFIX : LS_LOG_SUFFIX, err);
    if (rc == LS_OK && out->count == 0) {
        rc = list_parts(out, LS_LOG_COPY_SUFFIX, err);
    }
    if (rc == LS_OK && out->count == 0) {
        rc = ls_error_set(err, LS_E_NOTFOUND, "%s has no write-set log", dir);
    }
    return rc;
}

void ls_log_files_free(struct ls_log_files *files)
{
    ls_cipher_wipe(&files->keys, sizeof(files->keys));
    free(files->dir);
    free(files->key_file);
    free(files->parts);
    *files = (struct ls_log_files){};
}

size_t ls_log_files_find_seqno(const struct ls_log_files *files, int64_t seqno)
{
    size_t i = files->count - 1;

    while (i > 0 && files->parts[i].seqno > seqno) {
        i--;
    }
    return i;
}

size_t ls_log_files_find_index(const struct ls_log_files *files, uint64_t index)
{
    size_t i = files->count - 1;

    while (i > 0 && files->parts[i].index > index) {
        i--;
    }
    return i;
}

/* ---- entries ---- */

struct ls_log_reader *ls_log_reader_create(const struct ls_log_files *files)
{
    struct ls_log_reader *r = calloc(1, sizeof(*r));

    if (r != NULL) {
        r->files = files;
        r->segment.fd = -1;
    }
    return r;
}

/* Returns whether the cipher accepts the tag, which may be NULL. */
static bool end_payload(struct ls_log_reader *r, uint8_t *tag)
{
    bool ok = r->hasher == NULL || r->segment.cipher == NULL || ls_cipher_end(&r->run, tag);

    ls_hasher_destroy(r->hasher);
    r->hasher = NULL;
    r->payload_read = 0;
    return ok;
}

void ls_log_reader_destroy(struct ls_log_reader *r)
{
    if (r != NULL) {
        end_payload(r, NULL);
        close_segment(&r->segment);
        free(r);
    }
}

/* Takes s. */
static void enter(struct ls_log_reader *r, struct segment *s)
{
    end_payload(r, NULL);
    close_segment(&r->segment);
    r->segment = *s;
    *s = (struct segment){.fd = -1};
    r->buffer_size = 0;
    r->at = (struct cursor){r->segment.header.data_start, r->segment.header.base,
                            r->segment.header.generation};
}

static enum ls_rc enter_number(struct ls_log_reader *r, uint64_t number, struct ls_error *err)
{
    struct segment s;
    enum ls_rc rc = open_segment(r->files, number, &s, err);

    if (rc == LS_OK) {
        enter(r, &s);
    } else if (rc == LS_E_NOTFOUND) {
        rc = ls_error_set(err, LS_E_CLOSED, "%s was purged while the log was read", s.path);
    }
    close_segment(&s);
    return rc;
}

/* Makes the buffer hold `least` bytes from this offset on, if the file has them. */
static enum ls_rc fetch(struct ls_log_reader *r, uint64_t offset, size_t least,
                        struct ls_piece *out, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    if (offset < r->buffer_offset || offset + least > r->buffer_offset + r->buffer_size) {
        r->buffer_offset = offset;
        rc = ls_file_read_at(r->segment.fd, r->buffer, BUFFER_BYTES, offset, &r->buffer_size,
                             r->segment.path, err);
        r->buffer_size = rc == LS_OK ? r->buffer_size : 0;
    }
    size_t skipped = (size_t)(offset - r->buffer_offset);
    *out = (struct ls_piece){r->buffer + skipped, r->buffer_size - skipped};
    return rc;
}

static uint64_t key_of(const struct segment *s)
{
    return ls_log_segment_key(s->header.log_key, s->header.number);
}

/* Loads the head at this offset. LS_E_NOTFOUND: there is no valid one. */
static enum ls_rc load_head(struct ls_log_reader *r, uint64_t offset, struct ls_error *err)
{
    bool encrypted = r->segment.cipher != NULL;
    struct ls_piece bytes;
    enum ls_rc rc = fetch(r, offset, ls_log_head_bytes(encrypted), &bytes, err);

    end_payload(r, NULL);
    if (rc != LS_OK) {
        return rc;
    }
    if (bytes.len < ls_log_head_bytes(encrypted) ||
        !ls_entry_head_read(bytes.data, encrypted, key_of(&r->segment), &r->stored)) {
        return LS_E_NOTFOUND;
    }
    struct ls_entry_head clear = r->stored;
    if (encrypted && !ls_seal_open_header(r->segment.cipher, &clear)) {
        return LS_E_NOTFOUND;
    }
    ls_entry_header_decode(&clear.h, &r->entry);
    r->entry_offset = offset;
    return LS_OK;
}

static void pass_entry(struct ls_log_reader *r)
{
    r->at =
        (struct cursor){r->entry_offset + ls_log_stride(r->segment.cipher != NULL, r->entry.size),
                        ls_entry_pos(&r->entry), r->stored.h.generation};
}

/* A copy that was cut short ends before the entry that the cut has hit. */
static enum ls_rc check_whole(const struct ls_log_reader *r, struct ls_error *err)
{
    uint64_t end = r->entry_offset + ls_log_stride(r->segment.cipher != NULL, r->entry.size);
    uint64_t size = 0;

    if (end <= r->buffer_offset + r->buffer_size ||
        strcmp(r->files->suffix, LS_LOG_COPY_SUFFIX) != 0) {
        return LS_OK;
    }
    enum ls_rc rc = ls_file_size(r->segment.fd, &size, r->segment.path, err);
    return rc == LS_OK && size < end ? LS_E_NOTFOUND : rc;
}

/* Loads the entry that continues the log in this segment, committed or not, and does not pass it.
 */
static enum ls_rc load_next(struct ls_log_reader *r, struct ls_error *err)
{
    const struct ls_entry *e = &r->entry;
    enum ls_rc rc = load_head(r, r->at.offset, err);

    if (rc == LS_OK && (e->type == 0 || r->stored.h.generation < r->at.generation ||
                        e->index != r->at.pos.index + 1 || e->size > LS_LOG_PAYLOAD_CAP ||
                        e->seqno < r->at.pos.seqno || e->seqno > LS_COUNT_MAX ||
                        !ls_hash128_equal(e->chain, ls_entry_chain(r->at.pos.chain, e)))) {
        rc = LS_E_NOTFOUND;
    }
    return rc == LS_OK ? check_whole(r, err) : rc;
}

static enum ls_rc reload_next(struct ls_log_reader *r, struct ls_error *err)
{
    r->buffer_size = 0;
    return load_next(r, err);
}

static bool is_same_pos(const struct ls_log_pos *a, const struct ls_log_pos *b)
{
    return a->index == b->index && ls_hash128_equal(a->chain, b->chain);
}

static enum ls_rc report_break(const struct ls_log_reader *r, struct ls_error *err)
{
    return ls_error_set(err, LS_E_CORRUPT,
                        "the log does not continue after seqno %" PRId64 " (%s, offset %" PRIu64
                        "): it is corrupt there, or a segment is missing or was replaced",
                        r->at.pos.seqno, r->segment.path, r->at.offset);
}

/* A truncation or a change of keys has put another file under the segment's name. */
static enum ls_rc reopen(struct ls_log_reader *r, struct ls_error *err)
{
    struct ls_log_pos pos = r->at.pos;
    enum ls_rc rc = enter_number(r, r->segment.header.number, err);

    while (rc == LS_OK && r->at.pos.index < pos.index && (rc = load_next(r, err)) == LS_OK) {
        pass_entry(r);
    }
    if (rc == LS_E_NOTFOUND || (rc == LS_OK && !is_same_pos(&r->at.pos, &pos))) {
        rc = ls_error_set(err, LS_E_CLOSED, "%s was replaced while the log was read",
                          r->segment.path);
    }
    return rc;
}

/* Later than the next one, and not removed by a truncation since it was listed. */
static bool has_later_segment(const struct ls_log_reader *r)
{
    uint64_t last = r->files->parts[r->files->count - 1].number;
    char *path = last > r->segment.header.number + 1 ? ls_log_files_path(r->files, last) : NULL;
    bool exists = path != NULL && ls_file_exists(path);

    free(path);
    return exists;
}

/* At the end of a segment's entries. LS_OK: there is more to try. */
static enum ls_rc continue_elsewhere(struct ls_log_reader *r, struct ls_error *err)
{
    struct segment next;
    enum ls_rc rc = open_segment(r->files, r->segment.header.number + 1, &next, err);
    bool follows = rc == LS_OK && next.header.generation >= r->at.generation;

    if (follows && is_same_pos(&next.header.base, &r->at.pos)) {
        enter(r, &next);
    } else if (rc == LS_OK || rc == LS_E_NOTFOUND) {
        bool skipped = rc == LS_E_NOTFOUND && has_later_segment(r);

        if (!ls_file_is_at(r->segment.fd, r->segment.path)) {
            rc = reopen(r, err);
        } else if ((rc = reload_next(r, err)) == LS_E_NOTFOUND && (follows || skipped)) {
            rc = report_break(r, err);
        }
    }
    close_segment(&next);
    return rc;
}

static enum ls_rc load_next_anywhere(struct ls_log_reader *r, struct ls_error *err)
{
    enum ls_rc rc = load_next(r, err);

    while (rc == LS_E_NOTFOUND && (rc = continue_elsewhere(r, err)) == LS_OK) {
        rc = load_next(r, err);
    }
    return rc;
}

/* Looks for a result behind the entry that is loaded. LS_E_NOTFOUND: there is none. */
static enum ls_rc confirm(struct ls_log_reader *r, struct ls_error *err)
{
    struct ls_log_reader *ahead = ls_log_reader_create(r->files);

    if (ahead == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a reader");
    }
    enum ls_rc rc = enter_number(ahead, r->segment.header.number, err);
    ahead->at = r->at;
    while (rc == LS_OK && (rc = load_next_anywhere(ahead, err)) == LS_OK &&
           ahead->entry.verdict == LS_VERDICT_UNKNOWN) {
        pass_entry(ahead);
    }
    r->committed = rc == LS_OK ? ahead->entry.index : r->committed;
    ls_log_reader_destroy(ahead);
    /* A truncation may have removed what it was reading. Real corruption is met later. */
    return rc == LS_E_CLOSED ? LS_E_NOTFOUND : rc;
}

enum ls_rc ls_log_reader_next(struct ls_log_reader *r, struct ls_entry *out, struct ls_error *err)
{
    enum ls_rc rc = load_next_anywhere(r, err);

    if (rc == LS_OK && r->entry.verdict == LS_VERDICT_UNKNOWN && !r->files->unconfirmed) {
        rc = r->entry.index <= r->committed ? LS_OK : confirm(r, err);
        r->buffer_size = 0; /* what it holds was read before it was known to be committed */
        if ((rc == LS_OK || rc == LS_E_NOTFOUND) &&
            !ls_file_is_at(r->segment.fd, r->segment.path)) {
            enum ls_rc reopened = reopen(r, err);

            rc = reopened != LS_OK ? reopened : rc;
        }
        rc = rc == LS_OK ? load_next_anywhere(r, err) : rc;
    }
    if (rc == LS_OK && r->entry.type == LS_ENTRY_WRITESET &&
        r->entry.verdict == LS_VERDICT_UNKNOWN && !r->files->unconfirmed) {
        return ls_error_set(err, LS_E_BUSY,
                            "%s lacks the certification result of seqno %" PRId64
                            ". Use the log of another node",
                            r->segment.path, r->entry.seqno);
    }
    if (rc == LS_OK) {
        pass_entry(r);
        *out = r->entry;
    }
    return rc;
}

enum ls_rc ls_log_reader_check_end(struct ls_log_reader *r, struct ls_error *err)
{
    size_t head = ls_log_head_bytes(r->segment.cipher != NULL);
    struct ls_piece bytes;
    enum ls_rc rc;

    /* A copy's writer publishes a batch by its first head, so later ones prove nothing. */
    if (strcmp(r->files->suffix, LS_LOG_COPY_SUFFIX) == 0) {
        return LS_OK;
    }
    for (uint64_t at = r->at.offset + head;
         (rc = fetch(r, at, head, &bytes, err)) == LS_OK && bytes.len >= head; at += LS_LOG_ALIGN) {
        const uint8_t *magic =
            (const uint8_t *)bytes.data + offsetof(struct ls_entry_header, magic);

        if (memcmp(magic, "LSE", 3) == 0 && load_head(r, at, err) == LS_OK &&
            r->entry.verdict != LS_VERDICT_UNKNOWN && r->entry.index > r->at.pos.index &&
            r->stored.h.generation >= r->at.generation) {
            rc = reload_next(r, err);
            return rc == LS_E_NOTFOUND ? report_break(r, err) : rc;
        }
    }
    return rc;
}

enum ls_rc ls_log_reader_seek(struct ls_log_reader *r, size_t part, struct ls_error *err)
{
    r->committed = 0;
    return enter_number(r, r->files->parts[part].number, err);
}

enum ls_rc ls_log_reader_seek_index(struct ls_log_reader *r, uint64_t index, struct ls_error *err)
{
    /* From an entry before it, since a segment's base need not be committed. */
    size_t part = ls_log_files_find_index(r->files, index > 0 ? index - 1 : 0);
    enum ls_rc rc = ls_log_reader_seek(r, part, err);
    struct ls_entry e;

    while (rc == LS_OK && r->at.pos.index < index) {
        rc = ls_log_reader_next(r, &e, err);
    }
    return rc;
}

enum ls_rc ls_log_reader_revisit(struct ls_log_reader *r, const struct ls_log_place *place,
                                 struct ls_entry *out, struct ls_error *err)
{
    enum ls_rc rc = LS_E_NOTFOUND;

    if (r->segment.fd >= 0 && r->segment.header.number == place->number) {
        rc = load_head(r, place->offset, err);
    }
    if (rc != LS_OK || r->entry.verdict == LS_VERDICT_UNKNOWN ||
        !ls_hash128_equal(r->entry.chain, place->chain)) { /* the buffer or the file is outdated */
        rc = enter_number(r, place->number, err);
        rc = rc == LS_OK ? load_head(r, place->offset, err) : rc;
    }
    if (rc == LS_E_NOTFOUND || (rc == LS_OK && !ls_hash128_equal(r->entry.chain, place->chain))) {
        return ls_error_set(err, LS_E_CLOSED, "%s was replaced while the log was read",
                            r->segment.path);
    }
    if (rc == LS_OK) {
        pass_entry(r);
        *out = r->entry;
    }
    return rc;
}

struct ls_log_pos ls_log_reader_pos(const struct ls_log_reader *r)
{
    return r->at.pos;
}

struct ls_log_place ls_log_reader_place(const struct ls_log_reader *r)
{
    return (struct ls_log_place){r->segment.header.number, r->entry_offset, r->entry.chain};
}

const struct ls_segment_header *ls_log_reader_segment(const struct ls_log_reader *r,
                                                      const void **context, uint64_t *end)
{
    *context = r->segment.start + ls_log_context_start(r->segment.header.format);
    *end = r->at.offset;
    return &r->segment.header;
}

bool ls_log_reader_config(const struct ls_log_reader *r, struct ls_config *out)
{
    const struct ls_segment_header *h = &r->segment.header;

    return ls_core_context_config(r->segment.start + ls_log_context_start(h->format),
                                  h->context_size, out);
}

/* ---- payloads ---- */

static enum ls_rc report_payload(const struct ls_log_reader *r, struct ls_error *err)
{
    return ls_error_set(err, LS_E_CORRUPT,
                        "the entry at seqno %" PRId64 " is corrupt (%s, offset %" PRIu64 ")",
                        r->entry.seqno, r->segment.path, r->entry_offset);
}

static enum ls_rc begin_payload(struct ls_log_reader *r, struct ls_error *err)
{
    r->hasher = ls_hasher_create();
    if (r->hasher == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a checksum");
    }
    if (r->segment.cipher != NULL) {
        struct ls_entry_head head = r->stored;
        r->run = ls_seal_open_begin(r->segment.cipher, &head);
    }
    return LS_OK;
}

enum ls_rc ls_log_reader_read(struct ls_log_reader *r, void *out, size_t size, struct ls_error *err)
{
    uint64_t start = r->entry_offset + ls_log_head_bytes(r->segment.cipher != NULL);
    enum ls_rc rc = r->hasher == NULL ? begin_payload(r, err) : LS_OK;
    uint8_t plain[16 << 10];
    uint64_t end;

    if (ckd_add(&end, r->payload_read, size) || end > r->entry.size) {
        return report_payload(r, err);
    }
    for (size_t done = 0; rc == LS_OK && done < size;) {
        struct ls_piece bytes;

        rc = fetch(r, start + r->payload_read, 1, &bytes, err);
        if (rc != LS_OK || bytes.len == 0) {
            return rc != LS_OK ? rc : report_payload(r, err);
        }
        bytes.len = bytes.len < size - done ? bytes.len : size - done;
        if (r->segment.cipher != NULL) {
            bytes.len = bytes.len < sizeof(plain) ? bytes.len : sizeof(plain);
            ls_cipher_update(&r->run, bytes.data, plain, bytes.len);
            bytes.data = plain;
        }
        ls_hasher_add(r->hasher, bytes.data, bytes.len);
        if (out != NULL) {
            memcpy((uint8_t *)out + done, bytes.data, bytes.len);
        }
        done += bytes.len;
        r->payload_read += (uint32_t)bytes.len;
    }
    return rc;
}

enum ls_rc ls_log_reader_finish(struct ls_log_reader *r, struct ls_error *err)
{
    enum ls_rc rc = ls_log_reader_read(r, NULL, r->entry.size - r->payload_read, err);

    if (rc != LS_OK) {
        return rc;
    }
    bool whole = ls_hasher_result(r->hasher) == r->entry.payload_hash;
    return end_payload(r, r->stored.tag) && whole ? LS_OK : report_payload(r, err);
}
