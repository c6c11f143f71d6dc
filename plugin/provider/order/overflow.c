/* Records pass through the block that is filled, the file, and the block that is read. The file is
 * this process's alone and is never synced, so a record can hold an address. */
#include "plugin/provider/order/overflow.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/hash.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/scratch.h"
#include "wsrep/os/thread.h"

#include <stdlib.h>
#include <string.h>

constexpr size_t BLOCK_BYTES = 16'384;
#define BLOCK_RECORDS (BLOCK_BYTES / sizeof(struct record) - 1)
#define FILE_NAME "the file of the receive queue"

struct record {
    const uint8_t *bytes; /* of the entry, in its segment's mapping */
    uint64_t index;
    int64_t seqno;
    uint32_t distance; /* from depends_on; a longer one is cut, which only adds a dependency */
    bool pass, stream, unwanted, change;
};

struct block {
    struct record records[BLOCK_RECORDS];
    uint64_t checksum; /* of the records, plus the block's place in the file */
    uint64_t unused[2];
    struct block *next;
};
static_assert(sizeof(struct block) == BLOCK_BYTES, "a block is whole pages");

/* An item that is kept whole, or the pin of the segment that the records from here on are in. */
struct marker {
    struct marker *next;
    uint64_t before; /* the number of records that precede it */
    bool is_pin;
    struct ls_item item;
};

struct ls_overflow {
    ls_mutex lock;
    char *dir;
    uint64_t pushed, popped; /* records */
    struct marker *markers, **markers_end;
    const struct ls_log_pin *pushed_pin; /* only compared: a marker or popped_pin holds it */
    struct ls_log_pin *popped_pin;
    /* In the order of their records: the block that is read, those in the file, those that wait to
     * be written. The last of these is being filled. */
    struct block *reading;
    int fd;
    uint64_t file_begin, file_end;
    struct block *waiting, *filling;
    size_t blocks; /* in memory */
    bool warned;
};

struct ls_overflow *ls_overflow_create(const char *dir)
{
    struct ls_overflow *o = ls_alloc(sizeof(*o));

    ls_mutex_init(&o->lock);
    o->dir = ls_strdup(dir);
    o->markers_end = &o->markers;
    o->fd = -1;
    return o;
}

static void keep_pin(struct ls_overflow *o, struct ls_log_pin *pin)
{
    if (o->popped_pin != NULL) {
        ls_log_unpin(o->popped_pin);
    }
    o->popped_pin = pin;
}

/* Releases the blocks, the file and the last pin. No marker is left. */
static void clear(struct ls_overflow *o)
{
    while (o->waiting != NULL) {
        struct block *b = o->waiting;
        o->waiting = b->next;
        free(b);
    }
    free(o->reading);
    o->reading = o->filling = NULL;
    o->blocks = 0;
    ls_file_close(o->fd);
    o->fd = -1;
    o->file_begin = o->file_end = o->pushed = o->popped = 0;
    keep_pin(o, NULL);
    o->pushed_pin = NULL;
}

void ls_overflow_destroy(struct ls_overflow *o)
{
    struct ls_item item;

    if (o == NULL) {
        return;
    }
    bool left = ls_overflow_pop_left(o, &item);
    LS_ASSERT(!left);
    clear(o);
    ls_mutex_destroy(&o->lock);
    free(o->dir);
    free(o);
}

static struct block *block_create(struct ls_overflow *o)
{
    struct block *b = ls_alloc(sizeof(*b));

    o->blocks++;
    return b;
}

static uint64_t block_checksum(const struct block *b, uint64_t offset)
{
    return ls_hash64(b->records, sizeof(b->records)) + offset;
}

/* Moves the waiting blocks, which are all full, to the file. */
static void write_waiting(struct ls_overflow *o)
{
    struct ls_error err = {};
    enum ls_rc rc = o->fd >= 0 ? LS_OK : ls_scratch_open(o->dir, &o->fd, &err);

    while (rc == LS_OK && o->waiting != NULL) {
        struct block *b = o->waiting;
        b->checksum = block_checksum(b, o->file_end);
        rc = ls_file_write_at(o->fd, b, sizeof(*b), o->file_end, FILE_NAME, &err);
        if (rc == LS_OK) {
            o->file_end += sizeof(*b);
            o->waiting = b->next;
            o->blocks--;
            free(b);
        }
    }
    if (rc != LS_OK && !o->warned) {
        o->warned = true;
        ls_warn("The receive queue cannot use the disk of %s: %s. Until it can, it takes %zu bytes "
                "of memory for each write-set. Check that disk",
                o->dir, err.text, sizeof(struct record));
    }
}

static void push_marker(struct ls_overflow *o, bool is_pin, const struct ls_item *item)
{
    struct marker *m = ls_alloc_raw(sizeof(*m));

    *m = (struct marker){.before = o->pushed, .is_pin = is_pin, .item = *item};
    *o->markers_end = m;
    o->markers_end = &m->next;
}

static void push_record(struct ls_overflow *o, const struct ls_item *item)
{
    size_t at = o->pushed % BLOCK_RECORDS;
    uint64_t distance = (uint64_t)(item->seqno - item->depends_on);

    if (item->place.pin != o->pushed_pin) {
        o->pushed_pin = item->place.pin;
        push_marker(o, true, &(struct ls_item){.pin = ls_log_pin_again(item->place.pin)});
    }
    if (at == 0) {
        if (o->waiting != NULL) {
            write_waiting(o);
        }
        struct block *b = block_create(o);
        *(o->waiting == NULL ? &o->waiting : &o->filling->next) = b;
        o->filling = b;
    }
    o->filling->records[at] = (struct record){
        .bytes = item->place.bytes,
        .index = item->index,
        .seqno = item->seqno,
        .distance = distance < UINT32_MAX ? (uint32_t)distance : UINT32_MAX,
        .pass = item->pass,
        .stream = item->stream,
        .unwanted = item->unwanted,
        .change = item->change,
    };
    o->pushed++;
}

void ls_overflow_push(struct ls_overflow *o, const struct ls_item *item)
{
    ls_mutex_lock(&o->lock);
    if (item->place.pin == NULL) {
        push_marker(o, false, item);
    } else {
        push_record(o, item);
        ls_log_unpin(item->pin);
    }
    ls_mutex_unlock(&o->lock);
}

static bool read_block(struct ls_overflow *o, struct block *b)
{
    struct ls_error err = {.text = "it is corrupt"};
    size_t got = 0;

    if (ls_file_read_at(o->fd, b, sizeof(*b), o->file_begin, &got, FILE_NAME, &err) != LS_OK ||
        got != sizeof(*b) || b->checksum != block_checksum(b, o->file_begin)) {
        ls_error_log("The receive queue cannot read its file in %s: %s. Check that disk", o->dir,
                     err.text);
        return false;
    }
    ls_scratch_release(o->fd, o->file_begin, sizeof(*b));
    o->file_begin += sizeof(*b);
    return true;
}

/* The block that is being filled may become the one that is read. It is then never written. */
static bool next_block(struct ls_overflow *o)
{
    if (o->file_begin < o->file_end) {
        o->reading = o->reading != NULL ? o->reading : block_create(o);
        return read_block(o, o->reading);
    }
    o->blocks -= o->reading != NULL;
    free(o->reading);
    o->reading = o->waiting;
    o->waiting = o->waiting->next;
    return true;
}

static bool pop_record(struct ls_overflow *o, struct ls_item *out)
{
    size_t at = o->popped % BLOCK_RECORDS;

    LS_ASSERT(o->popped < o->pushed);
    if (at == 0 && !next_block(o)) {
        return false;
    }
    const struct record *r = &o->reading->records[at];
    struct ls_log_pin *pin = ls_log_pin_again(o->popped_pin);
    *out = (struct ls_item){
        .type = LS_ITEM_APPLY,
        .pass = r->pass,
        .stream = r->stream,
        .unwanted = r->unwanted,
        .change = r->change,
        .seqno = r->seqno,
        .depends_on = r->seqno - r->distance,
        .index = r->index,
        .place = {.pin = pin, .bytes = r->bytes, .index = r->index},
        .pin = pin,
    };
    o->popped++;
    return true;
}

/* Takes the markers that precede the record with this number, up to the first whole item. */
static bool pop_markers(struct ls_overflow *o, uint64_t record, struct ls_item *out)
{
    bool found = false;

    while (!found && o->markers != NULL && o->markers->before <= record) {
        struct marker *m = o->markers;
        o->markers = m->next;
        found = !m->is_pin;
        if (found) {
            *out = m->item;
        } else {
            keep_pin(o, m->item.pin);
        }
        free(m);
    }
    if (o->markers == NULL) {
        o->markers_end = &o->markers;
    }
    return found;
}

bool ls_overflow_pop(struct ls_overflow *o, struct ls_item *out)
{
    ls_mutex_lock(&o->lock);
    bool ok = pop_markers(o, o->popped, out) || pop_record(o, out);
    if (o->popped == o->pushed && o->markers == NULL) {
        clear(o);
    }
    ls_mutex_unlock(&o->lock);
    return ok;
}

bool ls_overflow_pop_left(struct ls_overflow *o, struct ls_item *out)
{
    ls_mutex_lock(&o->lock);
    bool found = pop_markers(o, UINT64_MAX, out);
    if (!found) {
        clear(o);
    }
    ls_mutex_unlock(&o->lock);
    return found;
}

size_t ls_overflow_blocks(struct ls_overflow *o)
{
    ls_mutex_lock(&o->lock);
    size_t blocks = o->blocks;
    ls_mutex_unlock(&o->lock);
    return blocks;
}
