/* See write.h. */
#include "plugin/binlog/write.h"

#include <zlib.h>

#define EVENT_TYPES 171
#define VARIABLES_FIXED 23 /* bytes of those below, without zone name and defaults */

static struct ls_writer begin(uint32_t time_s, uint8_t type, uint32_t server_id, uint8_t *out)
{
    memset(out, 0, LS_EVENT_MADE_MAX);
    ls_event_set(out, 0, time_s);
    out[LS_EVENT_TYPE_AT] = type;
    ls_event_set(out, LS_EVENT_SERVER_AT, server_id);
    return ls_writer_init(out + LS_EVENT_HEADER, LS_EVENT_MADE_MAX - LS_EVENT_HEADER);
}

static size_t end(uint8_t *out, size_t size)
{
    ls_event_set(out, LS_EVENT_SIZE_AT, (uint32_t)size);
    return size;
}

size_t ls_event_make_format(bool checksums, uint8_t *out)
{
    static const char server_version[50] = "10.11.0-MariaDB-lockstep";
    /* The size of the fixed part of each type that can occur, from type 1 on. */
    /* clang-format off */
    static const uint8_t fixed[EVENT_TYPES + 1] = {
        [LS_EVENT_QUERY] = 13, [LS_EVENT_FORMAT] = 57 + EVENT_TYPES, [LS_EVENT_TABLE_MAP] = 8,
        [LS_EVENT_WRITE_ROWS] = 8, 8, 8, [30] = 10, 10, 10, [LS_EVENT_GTID] = LS_GTID_HEADER_LEN};
    /* clang-format on */
    struct ls_writer w = begin(0, LS_EVENT_FORMAT, 1, out);

    ls_put_u16(&w, LS_BINLOG_VERSION);
    ls_put_bytes(&w, server_version, sizeof(server_version));
    ls_put_u32(&w, 0); /* not the start of a server, which would end open transactions */
    ls_put_u8(&w, LS_EVENT_HEADER);
    ls_put_bytes(&w, fixed + 1, EVENT_TYPES);
    ls_put_u8(&w, checksums);
    size_t size = (size_t)(w.pos - out);
    if (checksums) {
        return end(out, size);
    }
    end(out, size + LS_EVENT_CHECKSUM_SIZE);
    ls_put_u32(&w, (uint32_t)crc32_z(0, out, size));
    return size + LS_EVENT_CHECKSUM_SIZE;
}

size_t ls_event_make_gtid(uint32_t time_s, uint32_t server_id, uint64_t seqno, bool standalone,
                          bool ddl, uint8_t *out)
{
    struct ls_writer w = begin(time_s, LS_EVENT_GTID, server_id, out);

    ls_put_u64(&w, seqno);
    ls_put_u32(&w, 0); /* domain */
    ls_put_u8(&w,
              (standalone ? LS_GTID_STANDALONE : 0) | (ddl ? LS_GTID_DDL : LS_GTID_TRANSACTIONAL));
    return end(out, LS_EVENT_HEADER + LS_GTID_HEADER_LEN);
}

size_t ls_event_make_xid(uint32_t time_s, uint32_t server_id, uint64_t seqno, uint8_t *out)
{
    struct ls_writer w = begin(time_s, LS_EVENT_XID, server_id, out);

    ls_put_u64(&w, seqno);
    return end(out, (size_t)(w.pos - out));
}

size_t ls_event_make_query(const struct ls_query_plan *q, uint8_t *out, size_t most)
{
    struct ls_writer w = begin(q->time_s, LS_EVENT_QUERY, q->server_id, out);
    size_t zone = strnlen(q->time_zone, UINT8_MAX);
    size_t defaults = q->defaults != NULL ? 2 + 4 * (size_t)q->default_count : 0;

    w = ls_writer_init(w.pos, most - LS_EVENT_HEADER);
    ls_put_bytes(&w, (uint8_t[11]){}, 11); /* no thread id, duration, database or error */
    ls_put_u16(&w, (uint16_t)(VARIABLES_FIXED + zone + defaults));
    ls_put_u8(&w, LS_QUERY_OPTIONS);
    ls_put_u32(&w, q->explicit_timestamps ? LS_OPTION_EXPLICIT_DEF_TIMESTAMP : 0);
    ls_put_u8(&w, LS_QUERY_SQL_MODE);
    ls_put_u64(&w, q->sql_mode);
    ls_put_u8(&w, LS_QUERY_CHARSETS);
    ls_put_u16(&w, q->connection);
    ls_put_u16(&w, q->connection);
    ls_put_u16(&w, q->server);
    ls_put_u8(&w, LS_QUERY_TIME_ZONE);
    ls_put_u8(&w, (uint8_t)zone);
    ls_put_bytes(&w, q->time_zone, zone);
    if (q->defaults != NULL) {
        ls_put_u8(&w, LS_QUERY_COLLATIONS);
        ls_put_u8(&w, q->default_count);
        for (size_t i = 0; i < q->default_count; i++) {
            ls_put_u16(&w, q->defaults[i][0]);
            ls_put_u16(&w, q->defaults[i][1]);
        }
    }
    ls_put_u8(&w, 0); /* ends the name of the database */
    ls_put_bytes(&w, q->text, strlen(q->text));
    return w.failed ? 0 : end(out, (size_t)(w.pos - out));
}

size_t ls_event_make_timed_query(uint32_t time_s, uint32_t microseconds, uint32_t server_id,
                                 const char *text, uint8_t *out)
{
    struct ls_writer w = begin(time_s, LS_EVENT_QUERY, server_id, out);

    ls_put_bytes(&w, (uint8_t[11]){}, 11); /* no thread id, duration, database or error */
    ls_put_u16(&w, 4);
    ls_put_u32(&w, LS_QUERY_MICROSECONDS | microseconds << 8); /* its code, and three bytes */
    ls_put_u8(&w, 0);                                          /* ends the name of the database */
    ls_put_bytes(&w, text, strlen(text));
    return end(out, (size_t)(w.pos - out));
}
