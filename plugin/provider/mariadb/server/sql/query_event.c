/* Writes the event in the layout of the binary log, without a checksum. */
#include "plugin/provider/mariadb/server/sql/query_event.h"

#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/server/constants.h"

#include "plugin/binlog/events.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/clock.h"

#include <stdlib.h>
#include <string.h>

constexpr size_t VARIABLES_SIZE = 12;
constexpr size_t SQL_MODE_SIZE = 9;
#define QUERY_HEAD (LS_EVENT_HEADER + LS_QUERY_HEADER_LEN)
#define DROP "DROP TABLE IF EXISTS "

static void put_name(struct ls_writer *w, const char *name)
{
    ls_put_u8(w, '`');
    for (; *name != '\0'; name++) {
        ls_put_bytes(w, *name == '`' ? "``" : name, *name == '`' ? 2 : 1);
    }
    ls_put_u8(w, '`');
}

/* The origin has dropped the table even if it is a parent, so foreign keys are not checked.
 * sql_mode: NULL leaves the applier's own. */
static void put_session(struct ls_writer *w, const char *db, const uint64_t *sql_mode)
{
    ls_put_u32(w, 0); /* thread */
    ls_put_u32(w, 0); /* duration */
    ls_put_u8(w, (uint8_t)strlen(db));
    ls_put_u16(w, 0); /* error */
    ls_put_u16(w, VARIABLES_SIZE + (sql_mode != NULL ? SQL_MODE_SIZE : 0));
    ls_put_u8(w, LS_QUERY_OPTIONS);
    ls_put_u32(w, LS_OPTION_NO_FOREIGN_KEY_CHECKS);
    if (sql_mode != NULL) {
        ls_put_u8(w, LS_QUERY_SQL_MODE);
        ls_put_u64(w, *sql_mode);
    }
    ls_put_u8(w, LS_QUERY_CHARSETS);
    for (int i = 0; i < 3; i++) { /* client, connection, server */
        ls_put_u16(w, LS_COLLATION_UTF8MB3);
    }
    ls_put_bytes(w, db, strlen(db) + 1);
}

static void *create(const char *db, const uint64_t *sql_mode, const char *text, size_t len,
                    size_t *size)
{
    const size_t room = QUERY_HEAD + VARIABLES_SIZE + SQL_MODE_SIZE + strlen(db) + 1 + len;
    uint8_t *event = ls_alloc_raw(room);

    struct ls_writer w = ls_writer_init(event, room);
    ls_put_u32(&w, (uint32_t)(ls_clock_wall_ms() / 1000));
    ls_put_u8(&w, LS_EVENT_QUERY);
    ls_put_u32(&w, ls_symbols.server_id != NULL ? (uint32_t)*ls_symbols.server_id : 0);
    ls_put_u32(&w, 0); /* the size, below */
    ls_put_u32(&w, 0); /* its end in a file */
    ls_put_u16(&w, 0); /* flags */
    put_session(&w, db, sql_mode);
    ls_put_bytes(&w, text, len);
    LS_ASSERT(!w.failed);
    *size = (size_t)(w.pos - event);
    w = ls_writer_init(event + LS_EVENT_SIZE_AT, sizeof(uint32_t));
    ls_put_u32(&w, (uint32_t)*size);
    return event;
}

void *ls_query_event_create(const char *text, size_t *size)
{
    return create("", NULL, text, strlen(text), size);
}

void *ls_query_event_create_in(const char *db, const struct ls_sql_text *text, size_t *size)
{
    return create(db, &text->sql_mode, text->at, text->len, size);
}

void *ls_query_event_drop_table(const struct ls_table_name *table, size_t *size)
{
    char text[sizeof(DROP) + 2 * sizeof(*table) + 2];
    struct ls_writer w = ls_writer_init(text, sizeof(text));

    ls_put_bytes(&w, DROP, strlen(DROP));
    put_name(&w, table->db);
    ls_put_u8(&w, '.');
    put_name(&w, table->table);
    ls_put_u8(&w, 0);
    LS_ASSERT(!w.failed);
    return ls_query_event_create(text, size);
}
