/* Makes the events that a binary log needs around those of a write-set. Their bytes depend only on
 * the arguments, so that every node makes the same. */
#ifndef LS_BINLOG_WRITE_H
#define LS_BINLOG_WRITE_H

#include "plugin/binlog/events.h"

#define LS_BINLOG_MAGIC "\xfe\x62in"
#define LS_EVENT_MADE_MAX 256 /* the size of `out` below */

/* Each returns the event's size. A format description always ends with the place of a checksum,
 * which is filled in unless later events have one: their writer then adds it. */
size_t ls_event_make_format(bool checksums, uint8_t *out);
size_t ls_event_make_gtid(uint32_t time_s, uint32_t server_id, uint64_t seqno, bool standalone,
                          bool ddl, uint8_t *out);
size_t ls_event_make_xid(uint32_t time_s, uint32_t server_id, uint64_t seqno, uint8_t *out);

/* A statement with its session, in which all checks are on and auto_increment_increment is 1. */
struct ls_query_plan {
    const char *text, *time_zone;
    uint32_t time_s, server_id;
    uint64_t sql_mode;
    uint16_t connection, server; /* collations; the first also gives the text's character set */
    bool explicit_timestamps;    /* explicit_defaults_for_timestamp */
    /* character_set_collations, as pairs: a character set's primary collation, and the collation
     * that it defaults to. NULL: the server has no such variable. */
    const uint16_t (*defaults)[2];
    uint8_t default_count;
};
/* Returns the size; 0: it needs more than `most`, which is at least LS_EVENT_MADE_MAX. */
size_t ls_event_make_query(const struct ls_query_plan *q, uint8_t *out, size_t most);

/* Writes the event of a short statement that leaves the applier's session as it is, apart from its
 * time. Returns its size. */
size_t ls_event_make_timed_query(uint32_t time_s, uint32_t microseconds, uint32_t server_id,
                                 const char *text, uint8_t *out);

/* Gives an event the time, the server and the flags of another one. */
static inline void ls_event_follow(uint8_t *event, const uint8_t *other)
{
    memcpy(event, other, sizeof(uint32_t));
    memcpy(event + LS_EVENT_SERVER_AT, other + LS_EVENT_SERVER_AT, sizeof(uint32_t));
    memcpy(event + LS_EVENT_FLAGS_AT, other + LS_EVENT_FLAGS_AT, sizeof(uint16_t));
}

static inline uint32_t ls_event_get(const uint8_t *event, size_t at)
{
    uint32_t value;

    memcpy(&value, event + at, sizeof(value));
    return value;
}

static inline void ls_event_set(uint8_t *event, size_t at, uint32_t value)
{
    memcpy(event + at, &value, sizeof(value));
}

#endif
