/* Reads the binary log events in a write-set: version 4, little endian. They come from other nodes
 * and may be any bytes. Only those of a TOI statement have checksums, which count as its text. */
#ifndef LS_BINLOG_EVENTS_H
#define LS_BINLOG_EVENTS_H

#include "plugin/server/constants.h"
#include "wsrep/base/cursor.h"
#include "wsrep/base/hash.h"

#include <stddef.h>
#include <stdint.h>

struct ls_binlog_event {
    const uint8_t *bytes;
    size_t size; /* with the header */
    uint8_t type;
};

/* Whether the event ends with the CRC-32 of its other bytes. */
bool ls_event_has_checksum(const struct ls_binlog_event *e);

/* Whether it is the type of a row event (rows.h). */
bool ls_event_has_rows(uint8_t type);

/* False at the end, and at an event that does not fit. */
bool ls_events_next(struct ls_reader *r, struct ls_binlog_event *out);
/* Whether these bytes are a series of events, with nothing left over. */
bool ls_events_are_whole(const void *events, size_t size);

/* The rest of a compressed event (log_bin_compress), for free(). NULL: it is corrupt. */
void *ls_events_inflate(struct ls_reader *r, size_t *size);

/* The texts have no NUL. */
struct ls_query {
    size_t head; /* bytes of the event before the statement */
    const char *db;
    size_t db_len;
    const char *text;
    size_t len;
    void *inflated; /* for free(); holds the text of a compressed event (log_bin_compress) */
};

/* False for another type of event, and for a corrupt one. */
bool ls_events_query(const struct ls_binlog_event *e, struct ls_query *out);

/* The code of a variable that only Lockstep writes: 16 bits of size, and a record of settings. A
 * server stops at a code that it does not know, so this one comes last. */
#define LS_EVENTS_OWN_SETTINGS 250

/* What a query event says of its session, and only a replication thread adopts. */
struct ls_query_session {
    uint16_t client, connection, server; /* collations; 0: not given */
    uint64_t sql_mode;
    size_t charsets_at, sql_mode_at; /* the offsets of those values in the event; 0: not given */
    size_t options_at;               /* the same for the bits of the session's options */
    struct ls_piece settings;        /* the value of LS_EVENTS_OWN_SETTINGS, in the event */
    size_t defaults_at; /* the offset of the next variable in the event, with its code */
    bool has_defaults;  /* character_set_collations, from MariaDB 11.2 on */
    uint8_t default_count;
    uint16_t defaults[UINT8_MAX];
    char user[256], host[256]; /* the invoker, if the statement depends on it; else "" */
};
void ls_events_session(const struct ls_binlog_event *e, struct ls_query_session *out);

#endif
