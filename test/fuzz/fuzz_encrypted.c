/* An encrypted segment that was changed without its key. Recovery and the reader of lockstepctl
 * refuse it with a text, or return only entries that were written, byte for byte.
 *
 * Random bytes never pass the cipher, so the log itself writes the segment, and the input is a list
 * of edits to it: a kind, two bytes that say where, and a value. Checksums need no key, so some
 * edits correct them, and only the tag and the encrypted hashes can reveal those. */
#include "gcomm/log/log.h"
#include "gcomm/log/reader.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/prng.h"
#include "wsrep/os/file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define ENTRIES 6
#define PAYLOAD_STEP 61
#define PAYLOAD_MAX (ENTRIES * PAYLOAD_STEP)
#define FILE_MAX 8192
#define EDIT_BYTES 4
#define EDITS_MAX 8

enum edit { EDIT_BYTE, EDIT_HEADER, EDIT_ENTRY, EDIT_REPEAT, EDIT_CUT, EDIT_KINDS };

struct file {
    uint8_t bytes[FILE_MAX];
    size_t size;
};

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);
void __wrap_ls_cipher_random(void *out, size_t size);
uint64_t __wrap_ls_os_random(void);

static char dir[64], key_path[128], segment_path[128];
static struct ls_prng prng;
static uint8_t payload[PAYLOAD_MAX];
static struct ls_entry written[ENTRIES];
static size_t offsets[ENTRIES + 1];
static struct ls_segment_header header;
static struct file original;

/* Keys and nonces come from a seed, so that a failure replays. */
void __wrap_ls_cipher_random(void *out, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        ((uint8_t *)out)[i] = (uint8_t)ls_prng_next(&prng);
    }
}

uint64_t __wrap_ls_os_random(void)
{
    return ls_prng_next(&prng);
}

static void quiet(enum ls_logger_level level, const char *text)
{
}

static void remove_dir(void)
{
    (void)ls_log_remove_all(dir, NULL);
    (void)unlink(key_path);
    (void)rmdir(dir);
}

/* NULL: it is refused. */
static struct ls_log *open_log(void)
{
    const struct ls_log_options opt = {
        .dir = dir, .max_bytes = 1 << 20, .segment_bytes = FILE_MAX, .key_file = key_path};
    struct ls_error err = {};
    struct ls_log *log;
    bool damaged;

    if (ls_log_open(&opt, &log, &damaged, &err) != LS_OK) {
        LS_ASSERT(err.text[0] != '\0');
        return NULL;
    }
    return log;
}

static void write_original(void)
{
    struct ls_log *log = open_log();
    char *bytes;

    LS_ASSERT(log != NULL);
    for (uint32_t i = 0; i < ENTRIES; i++) {
        const struct ls_piece piece = {payload, (size_t)i * PAYLOAD_STEP};
        struct ls_entry *e = &written[i];

        *e = (struct ls_entry){.index = i + 1,
                               .term = 1,
                               .seqno = i + 1,
                               .type = LS_ENTRY_WRITESET,
                               .flags = LS_EF_SEQNO,
                               .verdict = LS_VERDICT_PASS,
                               .size = (uint32_t)piece.len,
                               .payload_hash = ls_hash64(piece.data, piece.len)};
        e->chain = ls_entry_chain(ls_log_last(log).chain, e);
        LS_ASSERT(ls_log_append(log, e, &piece, 1, NULL) == LS_OK);
        LS_ASSERT(ls_log_flush(log, NULL) == LS_OK);
    }
    LS_ASSERT(ls_log_sync(log, NULL) == LS_OK);
    ls_log_close(log);
    LS_ASSERT(ls_file_read_small(segment_path, FILE_MAX, &bytes, &original.size, NULL) == LS_OK);
    memcpy(original.bytes, bytes, original.size);
    free(bytes);
    LS_ASSERT(ls_segment_header_decode(original.bytes, original.size, &header, NULL) == LS_OK);
    LS_ASSERT(header.key_id != 0);
    offsets[0] = header.data_start;
    for (size_t i = 0; i < ENTRIES; i++) {
        offsets[i + 1] = offsets[i] + ls_log_stride(true, written[i].size);
    }
}

static void prepare(void)
{
    static const char key[] =
        "7;000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f\n";

    snprintf(dir, sizeof(dir), "%s/lockstep-fuzz-XXXXXX",
             access("/dev/shm", W_OK) == 0 ? "/dev/shm" : "/tmp");
    LS_ASSERT(mkdtemp(dir) != NULL);
    snprintf(key_path, sizeof(key_path), "%s/keys", dir);
    snprintf(segment_path, sizeof(segment_path), "%s/lockstep-00000001.sst", dir);
    atexit(remove_dir);
    ls_logger_set_sink(quiet);
    ls_prng_seed(&prng, 1);
    __wrap_ls_cipher_random(payload, sizeof(payload));
    LS_ASSERT(ls_file_replace(key_path, key, sizeof(key) - 1, NULL) == LS_OK);
    write_original();
}

/* ---- edits ---- */

/* Changes a field of the segment's header, except those that give its layout. */
static void edit_header(struct file *f, struct ls_segment_header *h, size_t where, uint8_t value)
{
    ((uint8_t *)h)[where % offsetof(struct ls_segment_header, data_key)] ^= value;
    h->format = header.format;
    h->context_size = header.context_size;
    h->data_start = header.data_start;
    ls_segment_header_encode(h, "", f->bytes);
}

/* Changes a byte of an entry's head, and corrects its checksum. */
static void edit_entry(struct file *f, size_t where, uint8_t value)
{
    uint8_t *at = f->bytes + offsets[where % ENTRIES];
    struct ls_entry_head head;

    at[where / ENTRIES % sizeof(head)] ^= value;
    memcpy(&head, at, sizeof(head));
    head.h.checksum =
        ls_entry_head_checksum(&head, ls_log_segment_key(header.log_key, header.number));
    memcpy(at, &head, sizeof(head));
}

static void edit(struct file *f, const uint8_t *data, size_t count)
{
    struct ls_segment_header h = header;

    for (; count > 0; count--, data += EDIT_BYTES) {
        const size_t where = data[1] | (size_t)data[2] << 8, from = data[3] % ENTRIES;

        switch (data[0] % EDIT_KINDS) {
        case EDIT_BYTE:
            f->bytes[where % (offsets[ENTRIES] + sizeof(struct ls_entry_head))] ^= data[3];
            break;
        case EDIT_HEADER:
            edit_header(f, &h, where, data[3]);
            break;
        case EDIT_ENTRY:
            edit_entry(f, where, data[3]);
            break;
        case EDIT_REPEAT: /* a valid entry in another one's place, or after the last */
            memcpy(f->bytes + offsets[where % (ENTRIES + 1)], original.bytes + offsets[from],
                   offsets[from + 1] - offsets[from]);
            break;
        default:
            f->size = where % (offsets[ENTRIES] + 1);
        }
    }
}

/* ---- checks: each returns the number of entries that it has read ---- */

static void check_entry(const struct ls_entry *e, const void *bytes)
{
    LS_ASSERT(e->index >= 1 && e->index <= ENTRIES);
    const struct ls_entry *w = &written[e->index - 1];

    LS_ASSERT(e->term == w->term && e->seqno == w->seqno && e->type == w->type);
    LS_ASSERT(e->flags == w->flags && ls_uuid_is_zero(&e->sub.origin));
    LS_ASSERT(e->size == w->size && ls_hash128_equal(e->chain, w->chain));
    LS_ASSERT(e->size == 0 || memcmp(bytes, payload, e->size) == 0);
}

/* The reader proves an entry only when it has finished it. */
static size_t check_reader(void)
{
    uint8_t bytes[FILE_MAX];
    struct ls_error err = {};
    struct ls_log_files files;
    struct ls_entry e;
    size_t count = 0;
    enum ls_rc rc = ls_log_files_list(dir, key_path, &files, &err);
    struct ls_log_reader *r = ls_log_reader_create(&files);

    LS_ASSERT(r != NULL);
    rc = rc == LS_OK ? ls_log_reader_seek(r, 0, &err) : rc;
    while (rc == LS_OK && (rc = ls_log_reader_next(r, &e, &err)) == LS_OK) {
        rc = ls_log_reader_read(r, bytes, e.size < FILE_MAX ? e.size : FILE_MAX, &err);
        rc = rc == LS_OK ? ls_log_reader_finish(r, &err) : rc;
        if (rc == LS_OK) {
            check_entry(&e, bytes);
            LS_ASSERT(e.index == ++count);
        }
    }
    LS_ASSERT(rc == LS_E_NOTFOUND || rc == LS_E_BUSY || err.text[0] != '\0');
    ls_log_reader_destroy(r);
    ls_log_files_free(&files);
    return count;
}

static size_t check_recovery(void)
{
    struct ls_log *log = open_log();
    size_t count = 0;

    if (log == NULL) {
        return 0;
    }
    for (uint64_t i = ls_log_base(log).index + 1; i <= ls_log_last(log).index; i++) {
        struct ls_log_pin *pin;
        struct ls_entry e;

        LS_ASSERT(ls_log_get(log, i, &e, &pin));
        check_entry(&e, e.payload);
        LS_ASSERT(e.index == ++count);
        ls_log_unpin(pin);
    }
    ls_log_close(log);
    return count;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct file f;

    if (dir[0] == '\0') {
        prepare();
    }
    ls_prng_seed(&prng, 2);
    f = original;
    edit(&f, data, size / EDIT_BYTES < EDITS_MAX ? size / EDIT_BYTES : EDITS_MAX);
    LS_ASSERT(ls_log_remove_all(dir, NULL) == LS_OK);
    LS_ASSERT(ls_file_replace(segment_path, f.bytes, f.size, NULL) == LS_OK);

    const size_t read = check_reader(), recovered = check_recovery();
    if (f.size == original.size && memcmp(f.bytes, original.bytes, f.size) == 0) {
        LS_ASSERT(read == ENTRIES && recovered == ENTRIES);
    }
    LS_ASSERT(check_recovery() == recovered); /* a second start loses no more */
    return 0;
}
