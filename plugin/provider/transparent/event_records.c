/* See event_records.h. */
#include "plugin/provider/transparent/event_records.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/transparent/event_mutex.h"

#include "plugin/binlog/table_writes.h"

#include <stdlib.h>
#include <string.h>

#define TABLE "mysql." LS_EVENT_TABLE
#define RECORD_BYTES_MAX 8192

static bool is_text(struct ls_piece piece, const char *text)
{
    return piece.len == strlen(text) && memcmp(piece.data, text, piece.len) == 0;
}

/* These are the beginnings of the statements of transparent/events/table.c. */
static bool is_own_statement(struct ls_piece events)
{
    static const char *const beginnings[] = {
        "CREATE TABLE IF NOT EXISTS " TABLE " (", "INSERT INTO " TABLE " VALUES ",
        "UPDATE " TABLE " SET ", "DELETE FROM " TABLE " WHERE "};
    struct ls_rewrite_query query = {};
    bool is_own = false;

    if (!ls_rewrite_read(events.data, events.len, &query)) {
        return false;
    }
    for (size_t i = 0; i < sizeof(beginnings) / sizeof(beginnings[0]); i++) {
        const size_t len = strlen(beginnings[i]);
        is_own |= query.text.len >= len && memcmp(query.text.at, beginnings[i], len) == 0;
    }
    free(query.memory);
    return is_own;
}

struct tables {
    bool has_own, has_other;
};

static void note_table(void *ctx, const struct ls_row_event *e)
{
    struct tables *t = ctx;
    const bool is_own = is_text(e->schema, "mysql") && is_text(e->table, LS_EVENT_TABLE);

    t->has_own |= is_own;
    t->has_other |= !is_own;
}

bool ls_event_records_are_only_change(uint32_t flags, struct ls_piece events)
{
    struct tables t = {};

    if (ls_ws_is_fragment(flags) || events.len == 0 || events.len > RECORD_BYTES_MAX ||
        memmem(events.data, events.len, LS_EVENT_TABLE, strlen(LS_EVENT_TABLE)) == NULL) {
        return false;
    }
    if ((flags & LS_WS_ISOLATION) != 0) {
        return is_own_statement(events);
    }
    return ls_table_writes_each(events, note_table, &t) && t.has_own && !t.has_other;
}

bool ls_event_records_may_exist(void)
{
    return !ls_frm_is_missing("mysql", LS_EVENT_TABLE);
}
