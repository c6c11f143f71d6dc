/* Finds the CREATE TABLE among binary log events and rewrites it. */
#include "plugin/binlog/ctas.h"

#include "plugin/binlog/events.h"

#include "wsrep/base/assert.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>
#include <string.h>

#define QUERY_ERROR_AT (LS_EVENT_HEADER + LS_Q_ERR_CODE_OFFSET)

/* In the server's own words, not in the client's; the name is quoted as the session has it. */
static const char makes[] = "CREATE TABLE ";
static const char unless_there[] = "CREATE TABLE IF NOT EXISTS ";
static const char replaces[] = "CREATE OR REPLACE TABLE ";

static bool begins_with(const struct ls_query *q, const char *words)
{
    size_t n = strlen(words);

    return q->len >= n && memcmp(q->text, words, n) == 0;
}

/* The new event is never compressed: the server reads both types whatever its settings. */
static void *copy_replacing(const uint8_t *events, size_t size, const struct ls_binlog_event *e,
                            const struct ls_query *q, size_t *copy_size)
{
    const size_t before = (size_t)(e->bytes - events);
    const size_t verb = strlen(begins_with(q, unless_there) ? unless_there : makes);
    const size_t rest = q->len - verb;
    const size_t event_size = q->head + strlen(replaces) + rest;

    *copy_size = size - e->size + event_size;
    uint8_t *copy = ls_spill_alloc(*copy_size);
    LS_ASSERT(copy != NULL);
    struct ls_writer w = ls_writer_init(copy, *copy_size);
    ls_put_bytes(&w, events, before + q->head);
    ls_put_bytes(&w, replaces, strlen(replaces));
    ls_put_bytes(&w, q->text + verb, rest);
    ls_put_bytes(&w, e->bytes + e->size, size - before - e->size);

    copy[before + LS_EVENT_TYPE_AT] = LS_EVENT_QUERY;
    w = ls_writer_init(copy + before + LS_EVENT_SIZE_AT, sizeof(uint32_t));
    ls_put_u32(&w, (uint32_t)event_size);
    return copy;
}

void *ls_ctas_replacing(const void *events, size_t size, size_t *copy_size)
{
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_binlog_event e;
    struct ls_query q;
    void *copy = NULL;

    /* A corrupt event is left to the server to report. */
    while (copy == NULL && ls_events_next(&r, &e)) {
        if (ls_events_query(&e, &q) && begins_with(&q, makes)) {
            copy = copy_replacing(events, size, &e, &q, copy_size);
        }
        free(q.inflated);
    }
    return copy;
}

bool ls_ctas_is_in(const void *events, size_t size)
{
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_binlog_event e;
    struct ls_query q;
    bool found = false;

    while (!found && ls_events_next(&r, &e)) {
        found = ls_events_query(&e, &q) && begins_with(&q, "CREATE ");
        free(q.inflated);
    }
    return found;
}

/* A statement that has failed on its origin ends the group, and with this error it may succeed
 * here. It changes nothing, and is not logged. It has the default database of the CREATE TABLE, so
 * that a replication filter treats both alike. */
static void *copy_ending_group(const void *events, size_t size, const struct ls_binlog_event *e,
                               const struct ls_query *q, size_t *copy_size)
{
    static const char nothing[] = "DO 0";
    const size_t event_size = q->head + strlen(nothing);

    *copy_size = size + event_size;
    uint8_t *copy = ls_spill_alloc(*copy_size);
    LS_ASSERT(copy != NULL);
    struct ls_writer w = ls_writer_init(copy, *copy_size);
    ls_put_bytes(&w, events, size);
    ls_put_bytes(&w, e->bytes, q->head);
    ls_put_bytes(&w, nothing, strlen(nothing));

    copy[size + LS_EVENT_TYPE_AT] = LS_EVENT_QUERY;
    w = ls_writer_init(copy + size + LS_EVENT_SIZE_AT, sizeof(uint32_t));
    ls_put_u32(&w, (uint32_t)event_size);
    w = ls_writer_init(copy + size + QUERY_ERROR_AT, sizeof(uint16_t));
    ls_put_u16(&w, LS_ER_LOCK_WAIT_TIMEOUT);
    return copy;
}

void *ls_ctas_grouped(const void *events, size_t size, size_t *copy_size)
{
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_binlog_event e;
    struct ls_query q;
    void *copy = NULL;

    while (copy == NULL && ls_events_next(&r, &e)) {
        if (ls_events_query(&e, &q) && begins_with(&q, "CREATE ")) {
            copy = copy_ending_group(events, size, &e, &q, copy_size);
        }
        free(q.inflated);
    }
    return copy;
}
