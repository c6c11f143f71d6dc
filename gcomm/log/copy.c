/* See copy.h. The head of a batch's first entry is written last, after a sync of the rest. So a
 * reader or a crash finds whole batches only. */
#include "gcomm/log/copy.h"

#include "gcomm/log/found.h"
#include "gcomm/log/seal.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t BUFFER_BYTES = 256 << 10;

struct ls_log_copy {
    struct ls_log_files files;
    int fd; /* -1: there is no segment yet */
    char *path;
    struct ls_segment_header header;
    struct ls_cipher *cipher;
    struct ls_log_pos pos;

    struct ls_entry_head first; /* of the batch */
    uint64_t first_offset;      /* 0: the batch is empty */
    uint64_t buffer_offset;
    size_t buffer_size;
    uint8_t buffer[BUFFER_BYTES];
};

static void close_segment(struct ls_log_copy *c)
{
    ls_file_close(c->fd);
    ls_cipher_destroy(c->cipher);
    free(c->path);
    c->fd = -1;
    c->cipher = NULL;
    c->path = NULL;
}

void ls_log_copy_close(struct ls_log_copy *c)
{
    if (c != NULL) {
        close_segment(c);
        ls_log_files_free(&c->files);
        ls_cipher_wipe(c->header.data_key, sizeof(c->header.data_key));
        free(c);
    }
}

/* Opens the segment of c->header, and cuts it at `end`. */
static enum ls_rc open_segment(struct ls_log_copy *c, uint64_t end, struct ls_error *err)
{
    close_segment(c);
    c->path = ls_log_files_path(&c->files, c->header.number);
    c->cipher = c->header.key_id != 0 ? ls_cipher_create(c->header.data_key) : NULL;
    if (c->path == NULL || (c->header.key_id != 0 && c->cipher == NULL)) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a segment");
    }
    c->buffer_offset = end;
    enum ls_rc rc = ls_file_open(c->path, LS_FILE_WRITE, &c->fd, err);
    return rc == LS_OK ? ls_file_set_size(c->fd, end, c->path, err) : rc;
}

static enum ls_rc find_end(struct ls_log_copy *c, struct ls_error *err)
{
    struct ls_log_reader *r = ls_log_reader_create(&c->files);
    struct ls_entry e;
    const void *context;
    uint64_t end;

    if (r == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a reader");
    }
    enum ls_rc rc = ls_log_reader_seek(r, c->files.count - 1, err);
    while (rc == LS_OK) {
        rc = ls_log_reader_next(r, &e, err);
    }
    if (rc == LS_E_NOTFOUND) {
        c->header = *ls_log_reader_segment(r, &context, &end);
        c->pos = ls_log_reader_pos(r);
        rc = open_segment(c, end, err);
    }
    ls_log_reader_destroy(r);
    return rc;
}

enum ls_rc ls_log_copy_open(const char *dir, const char *key_file, struct ls_log_copy **out,
                            struct ls_error *err)
{
    struct ls_log_copy *c = calloc(1, sizeof(*c));

    *out = NULL;
    if (c == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for a copy of the log");
    }
    c->fd = -1;
    enum ls_rc rc = ls_log_files_list(dir, key_file, &c->files, err);
    if (rc == LS_OK && strcmp(c->files.suffix, LS_LOG_COPY_SUFFIX) != 0) {
        rc = ls_error_set(err, LS_E_INVAL, "%s has the log of a node", dir);
    }
    rc = rc == LS_OK ? find_end(c, err) : rc == LS_E_NOTFOUND ? LS_OK : rc;
    if (rc != LS_OK) {
        ls_log_copy_close(c);
        return rc;
    }
    *out = c;
    return LS_OK;
}

static enum ls_rc flush(struct ls_log_copy *c, struct ls_error *err)
{
    enum ls_rc rc =
        ls_file_write_at(c->fd, c->buffer, c->buffer_size, c->buffer_offset, c->path, err);

    c->buffer_offset += c->buffer_size;
    c->buffer_size = 0;
    return rc;
}

enum ls_rc ls_log_copy_commit(struct ls_log_copy *c, struct ls_error *err)
{
    if (c->first_offset == 0) {
        return LS_OK;
    }
    if (!ls_file_is_at(c->fd, c->path)) {
        return ls_error_set(err, LS_E_IO, "%s was removed", c->path);
    }
    enum ls_rc rc = flush(c, err);
    rc = rc != LS_OK ? rc : ls_file_sync_data(c->fd, c->path, err);
    if (rc == LS_OK) {
        rc = ls_file_write_at(c->fd, &c->first, ls_log_head_bytes(c->cipher != NULL),
                              c->first_offset, c->path, err);
    }
    c->first_offset = 0;
    return rc != LS_OK ? rc : ls_file_sync_data(c->fd, c->path, err);
}

/* The new segment has the context of the source's, and its time if both begin at the same entry. */
static enum ls_rc begin_segment(struct ls_log_copy *c, const struct ls_segment_header *source,
                                const void *context, struct ls_error *err)
{
    const struct ls_log_key *key = ls_log_keys_find(&c->files.keys, c->files.keys.newest);
    uint16_t format = key != NULL ? LS_LOG_FORMAT_ENCRYPTED : LS_LOG_FORMAT_CURRENT;
    struct ls_segment_header *h = &c->header;

    *h = (struct ls_segment_header){
        .format = format,
        .needs = format,
        .number = h->number + 1,
        .base = c->pos,
        .context_size = source->context_size,
        .data_start = ls_log_data_start(format, source->context_size),
        .log_key = ls_os_random() | 1,
        .begun_s = source->base.index == c->pos.index ? source->begun_s : 0,
    };
    if (key != NULL) {
        h->key_id = key->id;
        ls_cipher_random(h->data_key, sizeof(h->data_key));
    }
    uint8_t *start = malloc(h->data_start);
    char *path = ls_log_files_path(&c->files, h->number);
    enum ls_rc rc;
    if (start == NULL || path == NULL || (key != NULL && !ls_seal_wrap(h, key->bytes))) {
        rc = ls_error_set(err, LS_E_NOMEM, "no memory for a segment");
    } else {
        ls_segment_header_encode(h, context, start);
        rc = ls_file_replace(path, start, h->data_start, err);
    }
    free(start);
    free(path);
    return rc == LS_OK ? open_segment(c, h->data_start, err) : rc;
}

static enum ls_rc put_zeros(struct ls_log_copy *c, size_t size, struct ls_error *err)
{
    enum ls_rc rc = c->buffer_size + size > BUFFER_BYTES ? flush(c, err) : LS_OK;

    memset(c->buffer + c->buffer_size, 0, size);
    c->buffer_size += size;
    return rc;
}

/* run is NULL for a segment in clear. */
static enum ls_rc put_payload(struct ls_log_copy *c, const struct ls_log_origin *from, size_t left,
                              struct ls_cipher_run *run, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    while (rc == LS_OK && left > 0) {
        uint8_t *to = c->buffer + c->buffer_size;
        size_t size = BUFFER_BYTES - c->buffer_size < left ? BUFFER_BYTES - c->buffer_size : left;

        rc = from->read(from->ctx, to, size, err);
        if (rc == LS_OK && run != NULL) {
            ls_cipher_update(run, to, to, size);
        }
        c->buffer_size += size;
        left -= size;
        rc = rc == LS_OK && left > 0 ? flush(c, err) : rc;
    }
    return rc;
}

static enum ls_rc put_head(struct ls_log_copy *c, const struct ls_entry_head *head, uint64_t offset,
                           struct ls_error *err)
{
    size_t size = ls_log_head_bytes(c->cipher != NULL);

    if (c->first_offset == 0) {
        c->first = *head;
        c->first_offset = offset;
    } else if (offset >= c->buffer_offset) {
        memcpy(c->buffer + (offset - c->buffer_offset), head, size);
    } else {
        return ls_file_write_at(c->fd, head, size, offset, c->path, err);
    }
    return LS_OK;
}

static enum ls_rc put_entry(struct ls_log_copy *c, const struct ls_log_origin *from,
                            struct ls_entry e, struct ls_error *err)
{
    uint64_t key = ls_log_segment_key(c->header.log_key, c->header.number);
    uint64_t offset = c->buffer_offset + c->buffer_size;
    struct ls_entry_head head = {};
    enum ls_rc rc = put_zeros(c, ls_log_head_bytes(c->cipher != NULL), err);

    e.verdict = e.type == LS_ENTRY_WRITESET ? e.verdict : LS_VERDICT_PASS;
    ls_entry_header_encode(&e, 0, 0, key, &head.h);
    if (rc == LS_OK && c->cipher != NULL) {
        ls_cipher_random(head.nonce, sizeof(head.nonce));
        struct ls_cipher_run run = ls_seal_begin(c->cipher, &head);
        rc = put_payload(c, from, e.size, &run, err);
        if (!ls_seal_end(&run, &head, key) && rc == LS_OK) {
            rc = ls_error_set(err, LS_E_NOMEM, "an entry cannot be encrypted");
        }
    } else if (rc == LS_OK) {
        rc = put_payload(c, from, e.size, NULL, err);
    }
    rc = rc != LS_OK ? rc : put_head(c, &head, offset, err);
    return rc != LS_OK ? rc : put_zeros(c, -(size_t)e.size % LS_LOG_ALIGN, err);
}

static enum ls_rc check_not_cut(const struct ls_log_copy *c, struct ls_error *err)
{
    uint64_t size = 0;
    enum ls_rc rc = ls_file_size(c->fd, &size, c->path, err);

    return rc == LS_OK && size < c->buffer_offset
               ? ls_error_set(err, LS_E_IO, "%s was cut short", c->path)
               : rc;
}

enum ls_rc ls_log_copy_put(struct ls_log_copy *c, const struct ls_log_origin *from,
                           const struct ls_entry *e, struct ls_error *err)
{
    const struct ls_segment_header *source = from->segment;
    enum ls_rc rc = LS_OK;

    if (c->fd < 0) {
        c->pos = source->base;
    } else if (c->first_offset == 0 && (rc = check_not_cut(c, err)) != LS_OK) {
        return rc;
    }
    if (e->index != c->pos.index + 1 ||
        !ls_hash128_equal(e->chain, ls_entry_chain(c->pos.chain, e))) {
        return ls_error_set(err, LS_E_INVAL, "seqno %" PRId64 " does not continue the log in %s",
                            e->seqno, c->files.dir);
    }
    if (source->key_id > c->files.keys.newest &&
        (rc = ls_log_keys_read(c->files.key_file, &c->files.keys, err)) != LS_OK) {
        return rc;
    }
    if (c->fd < 0 || c->header.key_id != c->files.keys.newest ||
        (source->base.index == c->pos.index && c->header.base.index != c->pos.index)) {
        rc = ls_log_copy_commit(c, err);
        rc = rc != LS_OK ? rc : begin_segment(c, source, from->context, err);
    }
    c->pos = ls_entry_pos(e);
    return rc != LS_OK ? rc : put_entry(c, from, *e, err);
}

static enum ls_rc read_payload(void *reader, void *out, size_t size, struct ls_error *err)
{
    return ls_log_reader_read(reader, out, size, err);
}

enum ls_rc ls_log_copy_append(struct ls_log_copy *c, struct ls_log_reader *from,
                              const struct ls_entry *e, struct ls_error *err)
{
    struct ls_log_origin origin = {.read = read_payload, .ctx = from};
    uint64_t end;

    origin.segment = ls_log_reader_segment(from, &origin.context, &end);
    enum ls_rc rc = ls_log_copy_put(c, &origin, e, err);
    return rc != LS_OK ? rc : ls_log_reader_finish(from, err);
}

/* ---- excerpts ---- */

enum ls_rc ls_log_excerpt_open(const char *path, const char *key_file, struct ls_log_copy **out,
                               struct ls_error *err)
{
    struct ls_log_copy *c = calloc(1, sizeof(*c));

    *out = NULL;
    if (c == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "no memory for an excerpt of the log");
    }
    c->fd = -1;
    c->files = (struct ls_log_files){.dir = strdup(path), .excerpt = true};
    enum ls_rc rc = c->files.dir != NULL ? ls_log_keys_read(key_file, &c->files.keys, err)
                                         : ls_error_set(err, LS_E_NOMEM, "no memory for a path");
    if (rc != LS_OK) {
        ls_log_copy_close(c);
        return rc;
    }
    *out = c;
    return LS_OK;
}

static enum ls_rc put_renumbered(struct ls_log_copy *c, const struct ls_log_origin *from,
                                 struct ls_entry e, struct ls_error *err)
{
    e.index = c->pos.index + 1;
    e.chain = ls_entry_chain(c->pos.chain, &e);
    c->pos = ls_entry_pos(&e);
    return put_entry(c, from, e, err);
}

enum ls_rc ls_log_excerpt_append(struct ls_log_copy *c, struct ls_log_reader *from,
                                 const struct ls_entry *e, struct ls_error *err)
{
    struct ls_log_origin origin = {.read = read_payload, .ctx = from};
    enum ls_rc rc = LS_OK;
    uint64_t end;

    origin.segment = ls_log_reader_segment(from, &origin.context, &end);
    if (c->fd < 0) {
        c->pos = origin.segment->base;
        rc = begin_segment(c, origin.segment, origin.context, err);
    }
    rc = rc != LS_OK ? rc : put_renumbered(c, &origin, *e, err);
    return rc != LS_OK ? rc : ls_log_reader_finish(from, err);
}

static enum ls_rc read_memory(void *at, void *out, size_t size, struct ls_error *err)
{
    const uint8_t **next = at;

    memcpy(out, *next, size);
    *next += size;
    return LS_OK;
}

enum ls_rc ls_log_excerpt_finish(struct ls_log_copy *c, struct ls_error *err)
{
    uint8_t payload[32];
    const uint8_t *next = payload;
    struct ls_writer w = ls_writer_init(payload, sizeof(payload));
    struct ls_entry e = {.term = c->pos.term, .seqno = c->pos.seqno, .type = LS_ENTRY_CUT};

    if (c->fd < 0 || !ls_cut_encode(c->pos.seqno, &w)) {
        return ls_error_set(err, LS_E_INVAL, "the excerpt %s has no entry", c->files.dir);
    }
    e.size = (uint32_t)(w.pos - payload);
    e.payload_hash = ls_hash64(payload, e.size);
    enum ls_rc rc =
        put_renumbered(c, &(struct ls_log_origin){.read = read_memory, .ctx = &next}, e, err);
    return rc != LS_OK ? rc : ls_log_copy_commit(c, err);
}

enum ls_rc ls_log_copy_header(const char *from, const char *to, struct ls_error *err)
{
    struct ls_segment_header header;
    uint8_t *start = NULL;
    int fd = -1;
    enum ls_rc rc = ls_file_open(from, LS_FILE_READ, &fd, err);

    rc = rc != LS_OK ? rc : ls_found_read_header(fd, from, &header, &start, err);
    rc = rc != LS_OK ? rc : ls_file_replace(to, start, header.data_start, err);
    ls_file_close(fd);
    free(start);
    return rc;
}
