/* Splits a write-set into events, and finds the statement of a query event. */
#include "plugin/binlog/events.h"

#include <stdlib.h>
#include <zlib.h>

#define ZLIB_MARK 0x80         /* in the upper bits of the first byte of compressed text */
#define LENGTH_BYTES_MASK 0x07 /* in its lower bits */
#define ZLIB_RATIO_MAX 1032
#define STATEMENT_MAX (UINT32_C(1) << 30) /* the upper limit of max_allowed_packet */

bool ls_events_are_whole(const void *events, size_t size)
{
    struct ls_reader r = ls_reader_init(events, size);
    struct ls_binlog_event e;
    size_t whole = 0;

    while (whole < size && ls_events_next(&r, &e)) {
        whole += e.size;
    }
    return whole == size;
}

bool ls_events_next(struct ls_reader *r, struct ls_binlog_event *out)
{
    if (ls_reader_left(r) < LS_EVENT_HEADER) {
        return false;
    }
    struct ls_reader size = ls_reader_init(r->pos + LS_EVENT_SIZE_AT, sizeof(uint32_t));

    out->type = r->pos[LS_EVENT_TYPE_AT];
    out->size = ls_get_u32(&size);
    out->bytes = out->size >= LS_EVENT_HEADER ? ls_get_view(r, out->size) : NULL;
    return out->bytes != NULL;
}

/* The mark, the length of the text in one to four bytes (big endian), then a zlib stream. */
void *ls_events_inflate(struct ls_reader *r, size_t *size)
{
    unsigned mark = ls_get_u8(r);
    unsigned length_bytes = mark & LENGTH_BYTES_MASK;
    uLongf len = 0;

    if (mark - length_bytes != ZLIB_MARK || length_bytes > sizeof(uint32_t)) {
        return NULL;
    }
    for (unsigned i = 0; i < length_bytes; i++) {
        len = len << 8 | ls_get_u8(r);
    }
    if (r->failed || len == 0 || len > STATEMENT_MAX || len / ZLIB_RATIO_MAX > ls_reader_left(r)) {
        return NULL;
    }
    Bytef *text = malloc(len);
    if (text == NULL || uncompress(text, &len, r->pos, ls_reader_left(r)) != Z_OK) {
        free(text);
        return NULL;
    }
    *size = len;
    return text;
}

bool ls_events_query(const struct ls_binlog_event *e, struct ls_query *out)
{
    struct ls_reader r = ls_reader_init(e->bytes + LS_EVENT_HEADER, e->size - LS_EVENT_HEADER);

    *out = (struct ls_query){};
    if (e->type != LS_EVENT_QUERY && e->type != LS_EVENT_QUERY_COMPRESSED) {
        return false;
    }
    (void)ls_get_u32(&r); /* thread id */
    (void)ls_get_u32(&r); /* duration */
    out->db_len = ls_get_u8(&r);
    (void)ls_get_u16(&r); /* error */
    size_t variables = ls_get_u16(&r);
    (void)ls_get_view(&r, variables);
    out->db = (const char *)ls_get_view(&r, out->db_len + 1); /* it ends with a NUL */
    if (r.failed) {
        return false;
    }
    out->head = (size_t)(r.pos - e->bytes);
    if (e->type == LS_EVENT_QUERY_COMPRESSED) {
        out->text = out->inflated = ls_events_inflate(&r, &out->len);
        return out->inflated != NULL;
    }
    out->text = (const char *)r.pos;
    out->len = ls_reader_left(&r);
    return true;
}

static void get_short_text(struct ls_reader *r, char out[256])
{
    size_t size = ls_get_u8(r);

    ls_get_bytes(r, out, size);
    out[size] = '\0';
}

/* A variable is a code and a value, whose size follows from the code. */
void ls_events_session(const struct ls_binlog_event *e, struct ls_query_session *out)
{
    static const uint8_t sizes[UINT8_MAX + 1] = {[0] = 4, [1] = 8, [3] = 4,  [4] = 6,   [7] = 2,
                                                 [8] = 2, [9] = 8, [10] = 4, [128] = 3, [129] = 8};
    struct ls_reader r = ls_reader_init(e->bytes + LS_EVENT_HEADER, e->size - LS_EVENT_HEADER);

    (void)ls_get_view(&r, LS_Q_STATUS_VARS_LEN_OFFSET);
    size_t size = ls_get_u16(&r);
    const uint8_t *variables = ls_get_view(&r, size);
    *out = (struct ls_query_session){};
    for (r = ls_reader_init(variables, r.failed ? 0 : size); ls_reader_left(&r) > 0;) {
        uint8_t code = ls_get_u8(&r);

        if (code == LS_QUERY_CHARSETS) {
            out->charsets_at = ls_reader_left(&r) >= sizes[code] ? (size_t)(r.pos - e->bytes) : 0;
            out->client = ls_get_u16(&r);
            out->connection = ls_get_u16(&r);
            out->server = ls_get_u16(&r);
        } else if (code == LS_QUERY_SQL_MODE) {
            out->sql_mode_at = ls_reader_left(&r) >= sizes[code] ? (size_t)(r.pos - e->bytes) : 0;
            out->sql_mode = ls_get_u64(&r);
        } else if (code == LS_QUERY_OPTIONS) {
            out->options_at = ls_reader_left(&r) >= sizes[code] ? (size_t)(r.pos - e->bytes) : 0;
            (void)ls_get_u32(&r);
        } else if (code == LS_EVENTS_OWN_SETTINGS) {
            const size_t len = ls_get_u16(&r);
            out->settings.data = ls_get_view(&r, len);
            out->settings.len = r.failed ? 0 : len;
        } else if (code == LS_QUERY_COLLATIONS) {
            out->defaults_at = (size_t)(r.pos - e->bytes) - 1;
            out->has_defaults = true;
            out->default_count = ls_get_u8(&r);
            for (size_t i = 0; i < out->default_count; i++) {
                (void)ls_get_u16(&r); /* the character set, which the collation implies */
                out->defaults[i] = ls_get_u16(&r);
            }
        } else if (code == LS_QUERY_INVOKER) {
            get_short_text(&r, out->user);
            get_short_text(&r, out->host);
        } else if (code == LS_QUERY_TIME_ZONE || code == LS_QUERY_CATALOG) {
            (void)ls_get_view(&r, ls_get_u8(&r));
        } else if (sizes[code] == 0 || ls_get_view(&r, sizes[code]) == NULL) {
            break;
        }
    }
}

bool ls_event_has_checksum(const struct ls_binlog_event *e)
{
    if (e->size < LS_EVENT_HEADER + LS_EVENT_CHECKSUM_SIZE) {
        return false;
    }
    const size_t size = e->size - LS_EVENT_CHECKSUM_SIZE;
    struct ls_reader r = ls_reader_init(e->bytes + size, LS_EVENT_CHECKSUM_SIZE);

    return crc32_z(0, e->bytes, size) == ls_get_u32(&r);
}
