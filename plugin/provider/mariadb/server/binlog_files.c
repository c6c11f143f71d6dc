/* Walks the files of the binary log's index from the newest to the oldest. An event's size is in
 * clear even in an encrypted file, so only those of an Xid's size are decrypted. */
#include "plugin/provider/mariadb/server/binlog_files.h"

#include "plugin/binlog/events.h"
#include "plugin/provider/mariadb/server/server.h"
#include "plugin/provider/mariadb/server/symbols.h"

#include "wsrep/base/cursor.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define INDEX_MAX ((size_t)64 << 20)
#define WINDOW_BYTES ((size_t)1 << 20)
#define MAGIC_BYTES 4
#define CREATED_AT                                                                                 \
    (MAGIC_BYTES + LS_EVENT_HEADER + 52) /* in the first event, which is in clear                  \
                                          */
#define XID_BYTES (LS_EVENT_HEADER + 8)
#define EVENT_START_ENCRYPTION 164 /* u8 scheme, u32 version of the key, nonce */
#define NONCE_BYTES 12
#define START_BYTES (LS_EVENT_HEADER + 5 + NONCE_BYTES)
#define CLEAR_BYTES 4 /* of an encrypted event; they have changed places with its size */
#define KEY_ID 1
#define KEY_BYTES_MAX 32
#define DECRYPT_UNPADDED 2

struct cipher {
    void *context; /* NULL: the events are in clear */
    unsigned version, key_size;
    uint8_t key[KEY_BYTES_MAX];
    uint8_t iv[NONCE_BYTES + 4]; /* ends with the event's offset */
};

struct file {
    const char *path;
    int fd;
    uint64_t size;
    uint64_t plain_from; /* Xids from this offset on are seqnos */
    uint8_t *window;     /* holds `filled` bytes from `start` on */
    uint64_t start;
    size_t filled;
    struct cipher cipher;
};

static uint32_t u32_at(const uint8_t *bytes)
{
    struct ls_reader r = ls_reader_init(bytes, sizeof(uint32_t));

    return ls_get_u32(&r);
}

static enum ls_rc start_cipher(struct file *f, const uint8_t *event, struct ls_error *err)
{
    const struct ls_server_encryption *service = ls_symbols.encryption;
    struct cipher *c = &f->cipher;

    c->version = u32_at(event + LS_EVENT_HEADER + 1);
    c->key_size = sizeof(c->key);
    memcpy(c->iv, event + LS_EVENT_HEADER + 5, NONCE_BYTES);
    if (service->get_key(KEY_ID, c->version, c->key, &c->key_size) != 0) {
        return ls_error_set(err, LS_E_NOTFOUND, "the server lacks version %u of the key of %s",
                            c->version, f->path);
    }
    c->context = malloc(service->context_size(KEY_ID, c->version));
    return c->context != NULL ? LS_OK : ls_error_set(err, LS_E_NOMEM, "out of memory");
}

/* size is that of an Xid event. The time and the size in `out` are not restored. */
static bool decrypt(struct cipher *c, const uint8_t *event, uint32_t size, uint64_t offset,
                    uint8_t *out)
{
    const struct ls_server_encryption *service = ls_symbols.encryption;
    uint8_t in[2 * XID_BYTES] = {0};
    struct ls_writer iv_end = ls_writer_init(c->iv + NONCE_BYTES, sizeof(uint32_t));
    unsigned first = size - CLEAR_BYTES, rest = 0;

    memcpy(in, event, size);
    memcpy(in + LS_EVENT_SIZE_AT, event, CLEAR_BYTES);
    ls_put_u32(&iv_end, (uint32_t)offset);
    if (service->init(c->context, c->key, c->key_size, c->iv, sizeof(c->iv), DECRYPT_UNPADDED,
                      KEY_ID, c->version) != 0) {
        return false;
    }
    out += CLEAR_BYTES;
    bool ok = service->update(c->context, in + CLEAR_BYTES, size - CLEAR_BYTES, out, &first) == 0;
    return service->finish(c->context, out + (ok ? first : 0), &rest) == 0 && ok;
}

/* Has the window hold the first START_BYTES from offset on, or all that the file has. */
static enum ls_rc move_window(struct file *f, uint64_t offset, struct ls_error *err)
{
    uint64_t end = offset + START_BYTES < f->size ? offset + START_BYTES : f->size;

    if (end <= f->start + f->filled) {
        return LS_OK;
    }
    ls_server_extend_start();
    f->start = offset;
    enum ls_rc rc =
        ls_file_read_at(f->fd, f->window, WINDOW_BYTES, offset, &f->filled, f->path, err);
    return rc == LS_OK && end > f->start + f->filled
               ? ls_error_set(err, LS_E_IO, "%s has become shorter", f->path)
               : rc;
}

static enum ls_rc read_event(struct file *f, uint64_t offset, uint32_t size, int64_t *seqno,
                             struct ls_error *err)
{
    const uint8_t *event = f->window + (offset - f->start);
    uint8_t clear[2 * XID_BYTES];

    if (f->cipher.context == NULL && event[LS_EVENT_TYPE_AT] == EVENT_START_ENCRYPTION &&
        size >= START_BYTES) {
        return start_cipher(f, event, err);
    }
    if (size != XID_BYTES && size != XID_BYTES + LS_EVENT_CHECKSUM_SIZE) {
        return LS_OK;
    }
    if (f->cipher.context != NULL) {
        if (!decrypt(&f->cipher, event, size, offset, clear)) {
            return ls_error_set(err, LS_E_CORRUPT, "the server cannot decrypt %s", f->path);
        }
        event = clear;
    }
    struct ls_reader body = ls_reader_init(event + LS_EVENT_HEADER, sizeof(uint64_t));
    uint64_t xid = ls_get_u64(&body);
    if (event[LS_EVENT_TYPE_AT] != LS_EVENT_XID || xid == 0 || xid >= LS_BINLOG_OFFSET) {
        return LS_OK;
    }
    if (xid > LS_BINLOG_TAG) {
        *seqno = (int64_t)(xid - LS_BINLOG_TAG);
    } else if (offset >= f->plain_from) {
        *seqno = (int64_t)xid;
    }
    return LS_OK;
}

/* A file ends at its first incomplete event, as it does for the server and for replicas. */
static enum ls_rc read_events(struct file *f, int64_t *seqno, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    for (uint64_t offset = MAGIC_BYTES; rc == LS_OK && offset + LS_EVENT_HEADER <= f->size;) {
        rc = move_window(f, offset, err);
        if (rc != LS_OK) {
            break;
        }
        uint32_t size = u32_at(f->window + (offset - f->start) + LS_EVENT_SIZE_AT);
        if (size < LS_EVENT_HEADER || size > f->size - offset) {
            break;
        }
        rc = read_event(f, offset, size, seqno, err);
        offset += size;
    }
    return rc;
}

static enum ls_rc read_file(const char *path, uint64_t plain_from, int64_t *seqno,
                            struct ls_error *err)
{
    struct file f = {
        .path = path, .plain_from = plain_from, .window = malloc(WINDOW_BYTES), .fd = -1};
    enum ls_rc rc = f.window != NULL ? ls_file_open(path, LS_FILE_READ, &f.fd, err)
                                     : ls_error_set(err, LS_E_NOMEM, "out of memory");

    rc = rc == LS_OK ? ls_file_size(f.fd, &f.size, path, err) : rc;
    rc = rc == LS_OK ? read_events(&f, seqno, err) : rc;
    ls_file_close(f.fd);
    free(f.window);
    free(f.cipher.context);
    explicit_bzero(&f.cipher, sizeof(f.cipher));
    return rc;
}

static const char *file_name(const char *path)
{
    const char *slash = strrchr(path, '/');

    return slash != NULL ? slash + 1 : path;
}

/* The server opens a name with a dot as it is given, but its variable log_bin_index has ".index" in
 * place of the extension. */
static enum ls_rc find_index(char path[PATH_MAX], struct ls_error *err)
{
    const char *shown = *ls_symbols.binlog_index, *given = *ls_symbols.binlog_index_option;

    if (shown == NULL) {
        return ls_error_set(err, LS_E_NOTFOUND, "the binary log has no index");
    }
    bool as_given = given != NULL && strchr(file_name(given), '.') != NULL;
    (void)snprintf(path, PATH_MAX, "%.*s%s", (int)(file_name(shown) - shown), shown,
                   file_name(as_given ? given : shown));
    return LS_OK;
}

/* One path on each line; a relative one starts at the data directory, like the server's. */
static enum ls_rc read_index(char **text, size_t *size, struct ls_error *err)
{
    char path[PATH_MAX];
    enum ls_rc rc = find_index(path, err);

    return rc == LS_OK ? ls_file_read_small(path, INDEX_MAX, text, size, err) : rc;
}

/* RESET MASTER deletes the index, and creates it again. While the old one is open, the new one
 * cannot get its inode. */
bool ls_binlog_has_new_index(void)
{
    static char path[PATH_MAX];
    static int known = -1;
    struct ls_error err = {0};
    uint64_t size = 0;
    int fd = -1;

    if (known >= 0 ? ls_file_is_at(known, path) : find_index(path, &err) != LS_OK) {
        return false;
    }
    if (ls_file_open(path, LS_FILE_READ, &fd, &err) != LS_OK ||
        ls_file_size(fd, &size, path, &err) != LS_OK || size == 0) {
        ls_file_close(fd);
        return false; /* the statement is in progress */
    }
    ls_file_close(known);
    known = fd;
    return true;
}

/* Cuts the last line off the text and returns it. NULL: none is left. */
static const char *take_last(char *text, size_t *size)
{
    while (*size > 0 && (text[*size - 1] == '\n' || text[*size - 1] == '\r')) {
        (*size)--;
    }
    if (*size == 0) {
        return NULL;
    }
    text[*size] = '\0';
    while (*size > 0 && text[*size - 1] != '\n') {
        (*size)--;
    }
    return text + *size;
}

static int64_t number_of(const char *path)
{
    const char *dot = strrchr(path, '.');

    return dot != NULL ? strtoll(dot + 1, NULL, 10) : 0;
}

/* The server gives a time of creation only to its first file, and to that of RESET MASTER. */
static enum ls_rc read_head(const char *path, uint64_t *size, bool *is_first, struct ls_error *err)
{
    uint8_t created[sizeof(uint32_t)] = {0};
    size_t filled = 0;
    int fd = -1;
    enum ls_rc rc = ls_file_open(path, LS_FILE_READ, &fd, err);

    rc = rc == LS_OK ? ls_file_size(fd, size, path, err) : rc;
    rc = rc == LS_OK ? ls_file_read_at(fd, created, sizeof(created), CREATED_AT, &filled, path, err)
                     : rc;
    ls_file_close(fd);
    *is_first = u32_at(created) != 0;
    return rc;
}

enum ls_rc ls_binlog_end(struct ls_binlog_place *end, struct ls_error *err)
{
    char *text = NULL;
    size_t size = 0;
    bool is_first;
    enum ls_rc rc = read_index(&text, &size, err);
    const char *path = rc == LS_OK ? take_last(text, &size) : NULL;

    *end = (struct ls_binlog_place){.file = path != NULL ? number_of(path) : 0};
    rc = path != NULL ? read_head(path, &end->offset, &is_first, err) : rc;
    free(text);
    return rc;
}

/* The first file of the next process after the one that has written file `from`; INT64_MAX: there
 * is none. After RESET MASTER, the oldest file has a lower number than `from`. */
static enum ls_rc find_next_process(int64_t from, int64_t *number, struct ls_error *err)
{
    char *text = NULL;
    size_t size = 0;
    enum ls_rc rc = read_index(&text, &size, err);
    const char *path;

    *number = INT64_MAX;
    while (rc == LS_OK && (path = take_last(text, &size)) != NULL && number_of(path) != from) {
        const bool follows_reset = size == 0 && number_of(path) < from;
        uint64_t bytes;
        bool is_first;

        rc = read_head(path, &bytes, &is_first, err);
        *number = is_first && !follows_reset ? number_of(path) : *number;
    }
    free(text);
    return rc;
}

enum ls_rc ls_binlog_last_seqno(struct ls_binlog_place from, int64_t *seqno, struct ls_error *err)
{
    char *text = NULL;
    size_t size = 0;
    int64_t plain_below = 0;
    enum ls_rc rc = from.offset != 0 ? find_next_process(from.file, &plain_below, err) : LS_OK;
    const char *path;

    *seqno = 0;
    rc = rc == LS_OK ? read_index(&text, &size, err) : rc;
    while (rc == LS_OK && *seqno == 0 && (path = take_last(text, &size)) != NULL) {
        const int64_t number = number_of(path);
        const uint64_t plain_from = number == from.file ? from.offset : 0;

        rc = read_file(path, number < plain_below ? plain_from : UINT64_MAX, seqno, err);
        if (number == from.file) {
            break;
        }
    }
    free(text);
    return rc;
}
