/* Replaces the text of each query event, and keeps the other events. */
#include "plugin/provider/mariadb/noop.h"

#include "plugin/binlog/events.h"

#include "wsrep/base/assert.h"

#include <stdlib.h>
#include <zlib.h>

/* A TOI write-set begins with a format description, which ends with a byte for binlog_checksum and
 * room for a checksum. */
#define EVENT_FORMAT 15
#define CHECKSUM_CRC32 1
#define CHECKSUM_SIZE 4

static const char nothing[] = "DO 0";
#define NOTHING_LEN (sizeof(nothing) - 1)

static void put_nothing(struct ls_writer *w, const struct ls_event *e, size_t head, bool checksum)
{
    uint8_t *event = w->pos;
    size_t size = head + NOTHING_LEN;

    ls_put_bytes(w, e->bytes, head);
    ls_put_bytes(w, nothing, NOTHING_LEN);
    event[LS_EVENT_TYPE_AT] = LS_EVENT_QUERY;
    struct ls_writer size_field = ls_writer_init(event + LS_EVENT_SIZE_AT, sizeof(uint32_t));
    ls_put_u32(&size_field, (uint32_t)(size + (checksum ? CHECKSUM_SIZE : 0)));
    if (checksum) {
        ls_put_u32(w, (uint32_t)crc32(0, event, (uInt)size));
    }
}

void *ls_noop_events(const void *events, size_t size, size_t *copy_size)
{
    const size_t room = size + (size / LS_EVENT_HEADER + 1) * (NOTHING_LEN + CHECKSUM_SIZE);
    uint8_t *copy = malloc(room);
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_event e;
    struct ls_query q;
    bool checksum = false;

    LS_ASSERT(copy != NULL);
    struct ls_writer w = ls_writer_init(copy, room);
    while (ls_events_next(&r, &e)) {
        if (e.type == EVENT_FORMAT) {
            checksum = e.bytes[e.size - CHECKSUM_SIZE - 1] == CHECKSUM_CRC32;
        }
        if (ls_events_query(&e, &q)) {
            put_nothing(&w, &e, q.head, checksum);
            free(q.inflated);
        } else {
            ls_put_bytes(&w, e.bytes, e.size);
        }
    }
    *copy_size = (size_t)(w.pos - copy);
    return copy;
}
