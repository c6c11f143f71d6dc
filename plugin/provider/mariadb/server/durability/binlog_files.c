/* Walks the files of the binary log's index from the newest to the oldest. An event's size is in
 * clear even in an encrypted file, so a search decrypts only those of an Xid's size, and the last.
 *
 * The server purges files even while it starts, before the provider can read them. So one file has
 * a second name, lockstep-BASE-NUMBER.link, which no purge removes. */
#include "plugin/provider/mariadb/server/durability/binlog_files.h"

#include "plugin/binlog/events.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include "wsrep/base/cursor.h"
#include "wsrep/base/scope.h"
#include "wsrep/os/file.h"
#include "wsrep/os/link.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t INDEX_MAX = (size_t)64 << 20;
constexpr size_t WINDOW_BYTES = (size_t)1 << 20;
/* In the first event, which is in clear. */
#define CREATED_AT (LS_BIN_LOG_HEADER_SIZE + LS_EVENT_HEADER + LS_ST_CREATED_OFFSET)
constexpr size_t XID_BYTES = LS_EVENT_HEADER + 8;
#define SMALL_BYTES 1024 /* no Xid, Rotate or Stop event is larger */
#define TAIL_BYTES 16    /* of the index: its last line's number */
#define SYNCED_FILES 3   /* a crashed process's, its position recovery's, and this one's */
#define LINK_PREFIX "lockstep-"
#define LINK_SUFFIX ".link"
constexpr size_t START_BYTES = LS_EVENT_HEADER + 5 + LS_BINLOG_NONCE_LENGTH;
#define CLEAR_BYTES 4 /* of an encrypted event; they have changed places with its size */
#define DECRYPT_UNPADDED (LS_ENCRYPTION_FLAG_DECRYPT | LS_ENCRYPTION_FLAG_NOPAD)

struct cipher {
    void *context; /* NULL: the events are in clear */
    unsigned version, key_size;
    uint8_t key[LS_MY_AES_MAX_KEY_LENGTH];
    uint8_t iv[LS_BINLOG_NONCE_LENGTH + 4]; /* ends with the event's offset */
};

/* What to read in one file, and what was found there. */
struct scan {
    uint64_t from;          /* earlier events are passed over */
    uint64_t untagged_from; /* Xids from this offset on are seqnos */
    bool probes;            /* Xid events of any size are looked for, also in an encrypted file */

    int64_t seqno; /* the last one; 0: none */
    enum ls_binlog_xids xids;
    uint8_t last_type;
    uint64_t end; /* of the last complete event */
};

struct file {
    const char *path;
    int fd;
    uint64_t size;
    uint8_t *window; /* holds `filled` bytes from `start` on */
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
    memcpy(c->iv, event + LS_EVENT_HEADER + 5, LS_BINLOG_NONCE_LENGTH);
    if (service->get_key(LS_ENCRYPTION_KEY_SYSTEM_DATA, c->version, c->key, &c->key_size) != 0) {
        return ls_error_set(err, LS_E_NOTFOUND, "the server lacks version %u of the key of %s",
                            c->version, f->path);
    }
    c->context = malloc(service->context_size(LS_ENCRYPTION_KEY_SYSTEM_DATA, c->version));
    return c->context != NULL ? LS_OK : ls_error_set(err, LS_E_NOMEM, "out of memory");
}

/* size is at most SMALL_BYTES. The time and the size in `out` are not restored. */
static bool decrypt(struct cipher *c, const uint8_t *event, uint32_t size, uint64_t offset,
                    uint8_t *out)
{
    const struct ls_server_encryption *service = ls_symbols.encryption;
    uint8_t in[SMALL_BYTES];
    struct ls_writer iv_end = ls_writer_init(c->iv + LS_BINLOG_NONCE_LENGTH, sizeof(uint32_t));
    unsigned first = size - CLEAR_BYTES, rest = 0;

    memcpy(in, event, size);
    memcpy(in + LS_EVENT_SIZE_AT, event, CLEAR_BYTES);
    ls_put_u32(&iv_end, (uint32_t)offset);
    if (service->init(c->context, c->key, c->key_size, c->iv, sizeof(c->iv), DECRYPT_UNPADDED,
                      LS_ENCRYPTION_KEY_SYSTEM_DATA, c->version) != 0) {
        return false;
    }
    out += CLEAR_BYTES;
    bool ok = service->update(c->context, in + CLEAR_BYTES, size - CLEAR_BYTES, out, &first) == 0;
    return service->finish(c->context, out + (ok ? first : 0), &rest) == 0 && ok;
}

/* Has the window hold the first SMALL_BYTES from offset on, or all that the file has. */
static enum ls_rc move_window(struct file *f, uint64_t offset, struct ls_error *err)
{
    uint64_t end = offset + SMALL_BYTES < f->size ? offset + SMALL_BYTES : f->size;

    if (end <= f->start + f->filled) {
        return LS_OK;
    }
    ls_server_extend_start();
    f->start = offset;
    LS_TRY(ls_file_read_at(f->fd, f->window, WINDOW_BYTES, offset, &f->filled, f->path, err));
    return end > f->start + f->filled ? ls_error_set(err, LS_E_IO, "%s has become shorter", f->path)
                                      : LS_OK;
}

static void take_xid(struct scan *s, const uint8_t *event, uint64_t offset)
{
    struct ls_reader body = ls_reader_init(event + LS_EVENT_HEADER, sizeof(uint64_t));
    const uint64_t xid = ls_get_u64(&body);

    s->xids = s->xids == LS_XIDS_UNSEEN ? LS_XIDS_KNOWN : s->xids;
    if (xid == 0 || xid >= LS_BINLOG_OFFSET) {
        return;
    }
    if (xid > LS_BINLOG_TAG) {
        s->seqno = (int64_t)(xid - LS_BINLOG_TAG);
    } else if (offset >= s->untagged_from) {
        s->seqno = (int64_t)xid;
    }
}

static enum ls_rc read_event(struct file *f, uint64_t offset, uint32_t size, struct scan *s,
                             struct ls_error *err)
{
    const uint8_t *event = f->window + (offset - f->start);
    const bool has_xid_size = size == XID_BYTES || size == XID_BYTES + LS_EVENT_CHECKSUM_SIZE;
    uint8_t clear[SMALL_BYTES];

    s->last_type = 0;
    if (f->cipher.context == NULL && event[LS_EVENT_TYPE_AT] == LS_EVENT_START_ENCRYPTION &&
        size >= START_BYTES) {
        return start_cipher(f, event, err);
    }
    if (f->cipher.context != NULL) {
        if (size > SMALL_BYTES || !(has_xid_size || s->probes || offset + size == f->size)) {
            return LS_OK;
        }
        if (!decrypt(&f->cipher, event, size, offset, clear)) {
            return ls_error_set(err, LS_E_CORRUPT, "the server cannot decrypt %s", f->path);
        }
        event = clear;
    }
    s->last_type = event[LS_EVENT_TYPE_AT];
    if (s->last_type == LS_EVENT_XID && has_xid_size) {
        take_xid(s, event, offset);
    } else if (s->last_type == LS_EVENT_XID) {
        s->xids = LS_XIDS_OTHER;
    }
    return LS_OK;
}

/* A file ends at its first incomplete event, as it does for the server and for replicas. Its second
 * event says whether it is encrypted. */
static enum ls_rc read_events(struct file *f, struct scan *s, struct ls_error *err)
{
    s->end = LS_BIN_LOG_HEADER_SIZE;
    for (uint64_t count = 1; s->end + LS_EVENT_HEADER <= f->size; count++) {
        LS_TRY(move_window(f, s->end, err));
        uint32_t size = u32_at(f->window + (s->end - f->start) + LS_EVENT_SIZE_AT);
        if (size < LS_EVENT_HEADER || size > f->size - s->end) {
            break;
        }
        LS_TRY(read_event(f, s->end, size, s, err));
        s->end = count == 2 && s->from > s->end + size ? s->from : s->end + size;
    }
    return LS_OK;
}

static enum ls_rc read_file(const char *path, struct scan *s, struct ls_error *err)
{
    struct file f = {.path = path, .window = malloc(WINDOW_BYTES), .fd = -1};
    enum ls_rc rc = f.window != NULL ? ls_file_open(path, LS_FILE_READ, &f.fd, err)
                                     : ls_error_set(err, LS_E_NOMEM, "out of memory");

    rc = rc == LS_OK ? ls_file_size(f.fd, &f.size, path, err) : rc;
    rc = rc == LS_OK ? read_events(&f, s, err) : rc;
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
    if (ls_symbols.binlog_index == NULL || ls_symbols.binlog_index_option == NULL) {
        return ls_error_set(err, LS_E_NOTFOUND, "this server does not show its binary log's index");
    }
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

    LS_TRY(find_index(path, err));
    return ls_file_read_small(path, INDEX_MAX, text, size, err);
}

/* The bytes of the index from shortly before its former end. Its size alone would not show a
 * rotation, because the same call of the server purges the oldest file. */
struct tail {
    uint64_t offset;
    size_t filled;
    uint8_t bytes[2 * TAIL_BYTES];
};

static bool read_tail(int fd, struct tail *t)
{
    return ls_file_read_at(fd, t->bytes, sizeof(t->bytes), t->offset, &t->filled, "", NULL) ==
           LS_OK;
}

/* RESET MASTER deletes the index, and creates it again. While the old one is open, the new one
 * cannot get its inode. That is looked up only if the server has opened any file meanwhile. */
enum ls_binlog_change ls_binlog_take_change(void)
{
    static char path[PATH_MAX];
    static int known = -1;
    static struct tail seen;
    static uint64_t opened_when_same; /* 0: none */
    const uint64_t opened = ls_symbols.opened_files != NULL
                                ? __atomic_load_n(ls_symbols.opened_files, __ATOMIC_ACQUIRE)
                                : 0;
    struct tail now = {.offset = seen.offset};
    const bool is_same =
        known >= 0 && ((opened != 0 && opened == opened_when_same) || ls_file_is_at(known, path));
    uint64_t size = 0;
    int fd = -1;

    opened_when_same = is_same ? opened : 0;
    if (is_same && read_tail(known, &now) && now.filled == seen.filled &&
        memcmp(now.bytes, seen.bytes, now.filled) == 0) {
        return LS_BINLOG_SAME;
    }
    if ((known < 0 && find_index(path, NULL) != LS_OK) ||
        ls_file_open(path, LS_FILE_READ, &fd, NULL) != LS_OK ||
        ls_file_size(fd, &size, path, NULL) != LS_OK || size == 0) {
        ls_file_close(fd);
        return LS_BINLOG_SAME; /* RESET MASTER is in progress */
    }
    ls_file_close(known);
    known = fd;
    seen = (struct tail){.offset = size > TAIL_BYTES ? size - TAIL_BYTES : 0};
    if (!read_tail(known, &seen) || seen.offset + seen.filled != size) {
        seen.filled = SIZE_MAX; /* it is changing, so the next call reads it again */
    }
    return is_same ? LS_BINLOG_OTHER_FILES : LS_BINLOG_RESET;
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
    uint8_t created[sizeof(uint32_t)] = {};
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

/* The path of the file that the server is writing. */
static enum ls_rc find_newest(char path[PATH_MAX], struct ls_error *err)
{
    LS_AUTO char *text = NULL;
    size_t size = 0;

    LS_TRY(read_index(&text, &size, err));
    const char *last = take_last(text, &size);
    if (last == NULL) {
        return ls_error_set(err, LS_E_NOTFOUND, "the index of the binary log is empty");
    }
    (void)snprintf(path, PATH_MAX, "%s", last);
    return LS_OK;
}

enum ls_rc ls_binlog_end(struct ls_binlog_place *end, struct ls_error *err)
{
    char path[PATH_MAX] = "";
    bool is_first;
    const enum ls_rc rc = find_newest(path, err);

    *end = (struct ls_binlog_place){.file = number_of(path)};
    return rc == LS_OK ? read_head(path, &end->offset, &is_first, err) : rc;
}

enum ls_rc ls_binlog_sync(struct ls_error *err)
{
    char *text = NULL;
    size_t size = 0;
    enum ls_rc rc = read_index(&text, &size, err);
    const char *path;

    for (int i = 0; rc == LS_OK && i < SYNCED_FILES && (path = take_last(text, &size)) != NULL;
         i++) {
        int fd = -1;

        rc = ls_file_open(path, LS_FILE_READ, &fd, err);
        rc = rc == LS_OK ? ls_file_sync_data(fd, path, err) : rc == LS_E_NOTFOUND ? LS_OK : rc;
        ls_file_close(fd);
    }
    free(text);
    return rc;
}

/* The names that belong to one file of the binary log. */
struct names {
    char dir[PATH_MAX], file[PATH_MAX], link[PATH_MAX];
    char link_prefix[NAME_MAX + 1]; /* of all links of this server */
};

static enum ls_rc find_names(int64_t number, struct names *n, struct ls_error *err)
{
    char newest[PATH_MAX] = "";
    const enum ls_rc rc = find_newest(newest, err);
    const char *name = file_name(newest), *dot = strrchr(name, '.');
    const int base = (int)(dot != NULL ? (size_t)(dot - name) : strlen(name));

    (void)snprintf(n->dir, PATH_MAX, "%.*s.", (int)(name - newest), newest);
    (void)snprintf(n->link_prefix, sizeof(n->link_prefix), LINK_PREFIX "%.*s-", base, name);
    const bool fit = snprintf(n->file, PATH_MAX, "%s/%.*s.%06lld", n->dir, base, name,
                              (long long)number) < PATH_MAX &&
                     snprintf(n->link, PATH_MAX, "%s/%s%lld" LINK_SUFFIX, n->dir, n->link_prefix,
                              (long long)number) < PATH_MAX;
    return rc != LS_OK || fit ? rc : ls_error_set(err, LS_E_TOOBIG, "%s is too long", newest);
}

/* A link of that number can be left from before a RESET MASTER. */
enum ls_rc ls_binlog_link(int64_t number, struct ls_error *err)
{
    struct names n;

    LS_TRY(find_names(number, &n, err));
    if (ls_file_is_same(n.file, n.link)) {
        return LS_OK;
    }
    (void)ls_file_unlink(n.link, NULL);
    LS_TRY(ls_link_hard(n.file, n.link, err));
    return ls_file_sync_dir(n.dir, err);
}

/* With only_numbers, the name must have nothing but a number after the prefix. */
static void unlink_in(const char *dir, const char *prefix, bool only_numbers, const char *spared)
{
    struct ls_file_list list;
    char path[PATH_MAX];

    if (ls_file_list_dir(dir, prefix, LINK_SUFFIX, &list, NULL) != LS_OK) {
        return;
    }
    for (size_t i = 0; i < list.count; i++) {
        const char *number = list.names[i] + strlen(prefix);

        if (strcmp(list.names[i], spared) != 0 &&
            (!only_numbers || strcmp(number + strspn(number, "0123456789"), LINK_SUFFIX) == 0) &&
            snprintf(path, sizeof(path), "%s/%s", dir, list.names[i]) < PATH_MAX) {
            (void)ls_file_unlink(path, NULL);
        }
    }
    ls_file_list_free(&list);
}

/* Another server can have its binary log in the same directory, but not in the data directory. */
void ls_binlog_unlink_others(const char *data_dir, int64_t number)
{
    struct names n;
    const bool has_names = find_names(number, &n, NULL) == LS_OK;

    if (has_names) {
        unlink_in(n.dir, n.link_prefix, true, file_name(n.link));
    }
    if (has_names || number == 0) {
        unlink_in(data_dir, LINK_PREFIX, false, has_names ? file_name(n.link) : "");
    }
}

/* The file before the newest has the last commit if that has made the server rotate. */
enum ls_binlog_xids ls_binlog_probe(struct ls_binlog_place *from)
{
    struct ls_binlog_place end;
    enum ls_binlog_xids xids = LS_XIDS_UNSEEN;

    if (ls_binlog_end(&end, NULL) != LS_OK) {
        return xids;
    }
    for (int64_t number = end.file - (from->file != end.file);
         xids == LS_XIDS_UNSEEN && number <= end.file; number++) {
        struct scan s = {.from = number == from->file ? from->offset : 0, .probes = true};
        struct names n;

        if (number >= from->file && find_names(number, &n, NULL) == LS_OK &&
            read_file(n.file, &s, NULL) == LS_OK) {
            *from = (struct ls_binlog_place){number, s.end};
            xids = s.xids;
        }
    }
    return xids;
}

struct search {
    struct ls_binlog_place from;
    bool has_marked;      /* the index names that file, and it exists */
    int64_t next_process; /* the first file of the next process; INT64_MAX: none is known */
    int64_t oldest_read;  /* its number */
    struct ls_error *why; /* the position is uncertain; LS_OK: it is not */
};

/* Sets has_marked and next_process. After RESET MASTER, the oldest file has a lower number than the
 * marked one. */
static enum ls_rc read_heads(struct search *s, struct ls_error *err)
{
    LS_AUTO char *text = NULL;
    size_t size = 0;
    const char *path;

    LS_TRY(read_index(&text, &size, err));
    while ((path = take_last(text, &size)) != NULL) {
        const int64_t number = number_of(path);
        const bool follows_reset = size == 0 && number < s->from.file;
        uint64_t bytes;
        bool is_first;
        const bool exists = read_head(path, &bytes, &is_first, NULL) == LS_OK;

        if (number == s->from.file) {
            s->has_marked = exists;
            break;
        }
        s->next_process = is_first && !follows_reset ? number : s->next_process;
    }
    return LS_OK;
}

static struct scan scan_of(const struct search *s, int64_t number)
{
    if (s->from.offset == 0 || number >= s->next_process) {
        return (struct scan){.untagged_from = UINT64_MAX};
    }
    return (struct scan){.untagged_from = number == s->from.file ? s->from.offset : 0};
}

/* Returns the last seqno of one file, or 0. Without the marked file, the start of another process
 * may have gone with it. The marked process has not stopped cleanly, or it would have left no
 * mark. */
static int64_t search_file(struct search *s, const char *path, int64_t number, uint8_t *last_type)
{
    struct scan scan = scan_of(s, number);
    struct ls_error err = {};
    const enum ls_rc rc = read_file(path, &scan, &err);
    const bool may_have_untagged = scan.untagged_from != UINT64_MAX;

    *last_type = scan.last_type;
    if (rc == LS_E_NOTFOUND &&
        (number >= s->next_process || number == s->from.file || s->from.file == 0)) {
        return 0;
    }
    if (rc != LS_OK) {
        *s->why = err;
    } else if (scan.xids == LS_XIDS_OTHER) {
        (void)ls_error_set(s->why, LS_E_CORRUPT, "%s has Xid events of an unknown format", path);
    } else if (may_have_untagged && number != s->from.file && !s->has_marked &&
               scan.last_type == LS_EVENT_STOP) {
        s->next_process = INT64_MIN;
        (void)ls_error_set(s->why, LS_E_NOTFOUND, "another process has written %s", path);
        return 0;
    }
    return scan.seqno;
}

static int64_t search_index(struct search *s)
{
    char *text = NULL;
    size_t size = 0;
    int64_t seqno = 0;
    uint8_t last_type;
    const enum ls_rc rc = read_index(&text, &size, s->why);
    const char *path;

    while (rc == LS_OK && seqno == 0 && (path = take_last(text, &size)) != NULL) {
        const int64_t number = number_of(path);

        seqno = search_file(s, path, number, &last_type);
        if (number == s->from.file) {
            break;
        }
        s->oldest_read = number;
    }
    free(text);
    return seqno;
}

struct ls_binlog_found ls_binlog_last_seqno(struct ls_binlog_place from)
{
    struct ls_binlog_found found = {};
    struct search s = {.from = from, .next_process = INT64_MAX, .why = &found.doubt};
    struct names n;
    int64_t linked = 0;
    uint8_t last_type = LS_EVENT_ROTATE;

    if (read_heads(&s, s.why) != LS_OK || find_names(from.file, &n, s.why) != LS_OK) {
        return found;
    }
    found.has_link = ls_file_exists(n.link);
    if (found.has_link && !(s.has_marked && ls_file_is_same(n.file, n.link))) {
        linked = search_file(&s, n.link, from.file, &last_type);
    }
    if (last_type != LS_EVENT_ROTATE && !s.has_marked) {
        s.next_process = INT64_MIN; /* the marked process has written no other file */
    }
    found.seqno = search_index(&s);
    if (found.seqno != 0) {
        return found;
    }
    found.seqno = linked;
    if (!s.has_marked && from.file != 0 &&
        (!found.has_link || (last_type == LS_EVENT_ROTATE && s.oldest_read != from.file + 1))) {
        (void)ls_error_set(s.why, LS_E_NOTFOUND, "its file number %lld was purged or removed",
                           (long long)from.file + found.has_link);
    }
    return found;
}
