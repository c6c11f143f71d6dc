/* Copies binary log events, with another text or other variables in each query event. */
#include "plugin/provider/mariadb/formats/rewrite.h"

#include "plugin/binlog/write.h"
#include "plugin/server/constants.h"
#include "plugin/sql/generated.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"

#include <stdlib.h>
#include <string.h>
#include <zlib.h>

/* A TOI write-set begins with a format description, which ends with a byte for binlog_checksum and
 * space for a checksum. */
#define VARIABLES_SIZE_AT (LS_EVENT_HEADER + LS_Q_STATUS_VARS_LEN_OFFSET)
#define VARIABLES_AT (VARIABLES_SIZE_AT + 2)
#define VARIABLE_HEAD 2 /* a time zone's code, and the length of its name */
#define RECORD_HEAD 3   /* the code and the size of a record of settings */

/* Writes the event without its checksum; `body` is its size without that. */
typedef void edit_fn(struct ls_writer *w, const struct ls_binlog_event *e, size_t head, size_t body,
                     const void *arg);

static void put_statement(struct ls_writer *w, const struct ls_binlog_event *e, size_t head,
                          size_t body, const void *arg)
{
    const struct ls_piece *text = arg;
    uint8_t *event = w->pos;

    ls_put_bytes(w, e->bytes, head);
    ls_put_bytes(w, text->data, text->len);
    event[LS_EVENT_TYPE_AT] = LS_EVENT_QUERY;
}

/* In front of the other variables, because the server stops at one that it does not know. */
static void put_time_zone(struct ls_writer *w, const struct ls_binlog_event *e, size_t head,
                          size_t body, const void *name)
{
    struct ls_reader r = ls_reader_init(e->bytes + VARIABLES_SIZE_AT, sizeof(uint16_t));
    size_t len = strlen(name);

    ls_put_bytes(w, e->bytes, VARIABLES_SIZE_AT);
    ls_put_u16(w, (uint16_t)(ls_get_u16(&r) + VARIABLE_HEAD + len));
    ls_put_u8(w, LS_QUERY_TIME_ZONE);
    ls_put_u8(w, (uint8_t)len);
    ls_put_bytes(w, name, len);
    ls_put_bytes(w, e->bytes + VARIABLES_AT, body - VARIABLES_AT);
}

static void drop_time_zone(struct ls_writer *w, const struct ls_binlog_event *e, size_t head,
                           size_t body, const void *name)
{
    struct ls_reader r = ls_reader_init(e->bytes + VARIABLES_SIZE_AT, head - VARIABLES_SIZE_AT);
    size_t variables = ls_get_u16(&r), len = strlen(name);
    bool first = variables >= VARIABLE_HEAD + len && ls_get_u8(&r) == LS_QUERY_TIME_ZONE &&
                 ls_get_u8(&r) == len && memcmp(r.pos, name, len) == 0;
    size_t dropped = first ? VARIABLE_HEAD + len : 0;

    ls_put_bytes(w, e->bytes, VARIABLES_SIZE_AT);
    ls_put_u16(w, (uint16_t)(variables - dropped));
    ls_put_bytes(w, e->bytes + VARIABLES_AT + dropped, body - VARIABLES_AT - dropped);
}

/* MariaDB 11 writes the collations before the character sets, where an older server stops. */
static void put_variables(struct ls_writer *w, const struct ls_binlog_event *e, size_t head,
                          size_t body, const void *arg)
{
    const struct ls_rewrite_variables *v = arg;
    struct ls_reader r = ls_reader_init(e->bytes + VARIABLES_SIZE_AT, sizeof(uint16_t));
    const size_t end = VARIABLES_AT + ls_get_u16(&r);
    struct ls_piece collations = v->collations;
    struct ls_query_session own;
    size_t cut = end, cut_end = end;

    ls_events_session(e, &own);
    if (own.has_defaults && own.defaults_at + 2 + (size_t)4 * own.default_count <= end) {
        cut = own.defaults_at;
        collations = (struct ls_piece){e->bytes + cut + 1, 1 + (size_t)4 * own.default_count};
        cut_end = cut + 1 + collations.len;
    }
    ls_put_bytes(w, e->bytes, VARIABLES_SIZE_AT);
    struct ls_writer size_field = *w;
    ls_put_u16(w, 0);
    const uint8_t *start = w->pos;
    if (v->has_microseconds) {
        ls_put_u32(w, LS_QUERY_MICROSECONDS | v->microseconds << 8);
    }
    ls_put_bytes(w, e->bytes + VARIABLES_AT, cut - VARIABLES_AT);
    ls_put_bytes(w, e->bytes + cut_end, end - cut_end);
    if (collations.len > 0) {
        ls_put_u8(w, LS_QUERY_COLLATIONS);
        ls_put_bytes(w, collations.data, collations.len);
    }
    ls_put_u16(&size_field, (uint16_t)(w->pos - start));
    ls_put_bytes(w, e->bytes + end, body - end);
}

static void put_settings(struct ls_writer *w, const struct ls_binlog_event *e, size_t head,
                         size_t body, const void *arg)
{
    const struct ls_piece *record = arg;
    struct ls_reader r = ls_reader_init(e->bytes + VARIABLES_SIZE_AT, sizeof(uint16_t));
    const size_t end = VARIABLES_AT + ls_get_u16(&r);
    struct ls_query_session own;

    ls_events_session(e, &own);
    const size_t kept = own.settings.len > 0
                            ? (size_t)((const uint8_t *)own.settings.data - e->bytes) - RECORD_HEAD
                            : end;
    const size_t added = record->len > 0 ? RECORD_HEAD + record->len : 0;

    ls_put_bytes(w, e->bytes, VARIABLES_SIZE_AT);
    ls_put_u16(w, (uint16_t)(kept - VARIABLES_AT + added));
    ls_put_bytes(w, e->bytes + VARIABLES_AT, kept - VARIABLES_AT);
    if (added > 0) {
        ls_put_u8(w, LS_EVENTS_OWN_SETTINGS);
        ls_put_u16(w, (uint16_t)record->len);
        ls_put_bytes(w, record->data, record->len);
    }
    ls_put_bytes(w, e->bytes + end, body - end);
}

static void put_sql_mode(struct ls_writer *w, const struct ls_binlog_event *e, size_t head,
                         size_t body, const void *mode)
{
    uint8_t *event = w->pos;
    struct ls_query_session s;

    ls_put_bytes(w, e->bytes, body);
    ls_events_session(e, &s);
    if (s.sql_mode_at != 0) {
        struct ls_writer field = ls_writer_init(event + s.sql_mode_at, sizeof(uint64_t));
        ls_put_u64(&field, *(const uint64_t *)mode);
    }
}

/* The character set is utf8mb4, because the server prints a CHECK or a generated column in it. */
void ls_rewrite_as_generated(uint8_t *copy, const struct ls_binlog_event *e)
{
    struct ls_query_session s;

    ls_events_session(e, &s);
    if (s.charsets_at != 0) {
        struct ls_writer w = ls_writer_init(copy + s.charsets_at, 2 * sizeof(uint16_t));
        ls_put_u16(&w, LS_COLLATION_UTF8MB4); /* client */
        ls_put_u16(&w, LS_COLLATION_UTF8MB4); /* connection */
    }
    if (s.sql_mode_at != 0) {
        struct ls_writer w = ls_writer_init(copy + s.sql_mode_at, sizeof(uint64_t));
        ls_put_u64(&w, ls_generated_sql_mode(s.sql_mode));
    }
    if (s.options_at != 0) { /* a TIMESTAMP is printed with all that it has */
        ls_event_set(copy, s.options_at,
                     ls_event_get(copy, s.options_at) | LS_OPTION_EXPLICIT_DEF_TIMESTAMP);
    }
}

static void put_as_generated(struct ls_writer *w, const struct ls_binlog_event *e, size_t head,
                             size_t body, const void *arg)
{
    uint8_t *event = w->pos;

    ls_put_bytes(w, e->bytes, body);
    ls_rewrite_as_generated(event, e);
}

static bool has_checksums(const struct ls_binlog_event *format)
{
    return format->bytes[format->size - LS_EVENT_CHECKSUM_SIZE - 1] == LS_BINLOG_CHECKSUM_ALG_CRC32;
}

static void seal(struct ls_writer *w, uint8_t *event, bool checksum)
{
    size_t size = (size_t)(w->pos - event);
    struct ls_writer size_field = ls_writer_init(event + LS_EVENT_SIZE_AT, sizeof(uint32_t));

    ls_put_u32(&size_field, (uint32_t)(size + (checksum ? LS_EVENT_CHECKSUM_SIZE : 0)));
    if (checksum) {
        ls_put_u32(w, (uint32_t)crc32(0, event, (uInt)size));
    }
}

static size_t count_events(const void *events, size_t size)
{
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_binlog_event e;
    size_t count = 0;

    while (ls_events_next(&r, &e)) {
        count++;
    }
    return count;
}

enum reach { EVERY_QUERY, LAST_EVENT, BEFORE_LAST };

/* added: at most how many bytes the edit adds to an event, beside a variable's head. */
static void *rewrite(const void *events, size_t size, enum reach reach, edit_fn *edit,
                     const void *arg, size_t added, size_t *copy_size)
{
    const size_t room =
        1 + size + count_events(events, size) * (added + VARIABLE_HEAD + LS_EVENT_CHECKSUM_SIZE);
    uint8_t *copy = ls_alloc_raw(room);
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_binlog_event e;
    struct ls_query q;
    bool checksum = false;
    size_t copied = 0;

    struct ls_writer w = ls_writer_init(copy, room);
    while (ls_events_next(&r, &e)) {
        if (e.type == LS_EVENT_FORMAT) {
            checksum = has_checksums(&e);
        }
        size_t body = e.size - (checksum ? LS_EVENT_CHECKSUM_SIZE : 0);
        if (ls_events_query(&e, &q) && q.head <= body &&
            (reach == EVERY_QUERY || (reach == LAST_EVENT) == (ls_reader_left(&r) == 0))) {
            uint8_t *event = w.pos;
            edit(&w, &e, q.head, body, arg);
            seal(&w, event, checksum);
        } else {
            ls_put_bytes(&w, e.bytes, e.size);
        }
        free(q.inflated);
        copied += e.size;
    }
    if (copied < size) { /* what is no event is not ours to drop */
        ls_put_bytes(&w, (const uint8_t *)events + copied, size - copied);
    }
    *copy_size = (size_t)(w.pos - copy);
    return copy;
}

bool ls_rewrite_read(const void *events, size_t size, struct ls_rewrite_query *out)
{
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_binlog_event e;
    struct ls_query q;
    size_t checksum = 0;

    while (ls_events_next(&r, &e)) {
        if (e.type == LS_EVENT_FORMAT) {
            checksum = has_checksums(&e) ? LS_EVENT_CHECKSUM_SIZE : 0;
        } else if (ls_reader_left(&r) == 0 && ls_events_query(&e, &q) &&
                   (q.inflated != NULL || q.len >= checksum)) {
            ls_events_session(&e, &out->session);
            out->text = (struct ls_sql_text){q.text, q.len - (q.inflated != NULL ? 0 : checksum),
                                             out->session.sql_mode};
            out->memory = q.inflated;
            return true;
        }
    }
    return false;
}

bool ls_rewrite_has_prelude(const void *events, size_t size)
{
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_binlog_event e;
    struct ls_query q;

    while (ls_events_next(&r, &e) && ls_reader_left(&r) > 0) {
        if (ls_events_query(&e, &q)) {
            free(q.inflated);
            return true;
        }
    }
    return false;
}

void *ls_rewrite_prelude(const void *events, size_t size, size_t *copy_size)
{
    return rewrite(events, size, BEFORE_LAST, put_as_generated, NULL, 0, copy_size);
}

void *ls_rewrite_text(const void *events, size_t size, struct ls_piece text, size_t *copy_size)
{
    return rewrite(events, size, LAST_EVENT, put_statement, &text, text.len, copy_size);
}

void *ls_rewrite_statement(const void *events, size_t size, const char *text, size_t *copy_size)
{
    const struct ls_piece piece = {text, strlen(text)};

    return rewrite(events, size, EVERY_QUERY, put_statement, &piece, piece.len, copy_size);
}

void *ls_rewrite_variables(const void *events, size_t size, const struct ls_rewrite_variables *v,
                           size_t *copy_size)
{
    return rewrite(events, size, EVERY_QUERY, put_variables, v,
                   sizeof(uint32_t) + v->collations.len, copy_size);
}

void *ls_rewrite_settings(const void *events, size_t size, struct ls_piece record,
                          size_t *copy_size)
{
    LS_ASSERT(record.len <= LS_REWRITE_SETTINGS_MAX);
    return rewrite(events, size, LAST_EVENT, put_settings, &record, RECORD_HEAD + record.len,
                   copy_size);
}

void *ls_rewrite_user_variables(const void *events, size_t size, const struct ls_piece *bodies,
                                size_t count, size_t *copy_size)
{
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_binlog_event e;
    bool checksum = false;
    size_t room = size;

    for (size_t i = 0; i < count; i++) {
        room += LS_EVENT_HEADER + bodies[i].len + LS_EVENT_CHECKSUM_SIZE;
    }
    uint8_t *copy = ls_alloc_raw(room);
    struct ls_writer w = ls_writer_init(copy, room);
    while (ls_events_next(&r, &e)) {
        checksum = e.type == LS_EVENT_FORMAT ? has_checksums(&e) : checksum;
        for (size_t i = 0; i < count && ls_reader_left(&r) == 0; i++) {
            uint8_t *event = w.pos;

            ls_put_bytes(&w, e.bytes, LS_EVENT_HEADER);
            event[LS_EVENT_TYPE_AT] = LS_EVENT_USER_VAR;
            ls_put_bytes(&w, bodies[i].data, bodies[i].len);
            seal(&w, event, checksum);
        }
        ls_put_bytes(&w, e.bytes, e.size);
    }
    *copy_size = (size_t)(w.pos - copy);
    return copy;
}

void *ls_rewrite_sql_mode(const void *events, size_t size, uint64_t mode, size_t *copy_size)
{
    return rewrite(events, size, LAST_EVENT, put_sql_mode, &mode, 0, copy_size);
}

void *ls_rewrite_time_zone(const void *events, size_t size, const char *name, size_t *copy_size)
{
    LS_ASSERT(strlen(name) <= UINT8_MAX);
    return rewrite(events, size, EVERY_QUERY, put_time_zone, name, strlen(name), copy_size);
}

void *ls_rewrite_no_time_zone(const void *events, size_t size, const char *name, size_t *copy_size)
{
    return rewrite(events, size, EVERY_QUERY, drop_time_zone, name, 0, copy_size);
}
