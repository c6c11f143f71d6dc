/* Finds a statement among the events by the size that the server's cache had while it ran, and puts
 * a query event before it whenever the settings have changed. */
#include "plugin/provider/client/row_settings.h"

#include "plugin/provider/client/writes.h"
#include "plugin/provider/ddl/session_settings.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/failed_statement.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/variables.h"
#include "plugin/provider/mariadb/server/session/zone_name.h"
#include "plugin/provider/order/trx.h"

#include "plugin/binlog/ctas.h"
#include "plugin/binlog/statement_time.h"
#include "plugin/binlog/write.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/spill.h"

#include <stdlib.h>
#include <string.h>

static void *make_event(const char *zone, struct ls_piece record, size_t *size)
{
    uint8_t plain[LS_EVENT_MADE_MAX];

    *size = ls_event_make_timed_query(0, 0, 0, LS_SETTINGS_CARRIER, plain);
    void *zoned = ls_rewrite_time_zone(plain, *size, zone, size);
    void *event = ls_rewrite_settings(zoned, *size, record, size);
    free(zoned);
    return event;
}

/* Returns the event for free(), without a time; NULL if the session cannot be read. */
static void *make_carrier(size_t *size)
{
    const char *zone = ls_session_time_zone();
    struct ls_piece record = {0};

    void *bytes = zone != NULL ? ls_variables_record(LS_SETTINGS_OF_EXPRESSIONS,
                                                     LS_SETTINGS_OLDER_MAX, &record.len)
                               : NULL;
    if (bytes == NULL) {
        return NULL;
    }
    record.data = bytes;
    void *event = make_event(zone, record, size);
    free(bytes);
    return event;
}

static bool is_computed(const struct ls_table_traits *table)
{
    return ls_table_has(table, LS_TRAIT_STORED_COLUMN | LS_TRAIT_VIRTUAL_INDEX);
}

static void note_at(struct ls_trx_rows *rows, size_t at)
{
    struct ls_trx_settings noted = {.at = at};

    if ((noted.event = make_carrier(&noted.size)) == NULL) {
        return;
    }
    /* Those from this offset on are of this statement, or of one that has written nothing or was
     * rolled back. */
    while (rows->settings_count > 0 && rows->settings[rows->settings_count - 1].at >= noted.at) {
        free(rows->settings[--rows->settings_count].event);
    }
    const struct ls_trx_settings *last =
        rows->settings_count > 0 ? &rows->settings[rows->settings_count - 1] : NULL;
    if (last != NULL && last->size == noted.size &&
        memcmp(last->event, noted.event, noted.size) == 0) {
        free(noted.event);
        return;
    }
    rows->settings = ls_resize_array(rows->settings, rows->settings_count + 1, sizeof(noted));
    rows->settings[rows->settings_count++] = noted;
}

/* Without patches neither the other settings nor a statement's place among the events are known. So
 * one time zone must serve the whole transaction. */
static void note_zone(struct ls_trx_rows *rows, const struct ls_table_traits *table)
{
    char name[LS_ZONE_NAME_SIZE];

    if (!ls_table_has(table, LS_TRAIT_ZONED_COLUMN) || rows->has_unnamed_zone) {
        return;
    }
    const uint64_t sample = ls_zone_sample();
    if (rows->zone != 0) {
        rows->has_unnamed_zone = sample != rows->zone;
        return;
    }
    rows->zone = sample;
    const enum ls_zone_naming naming = ls_zone_name(name);
    rows->has_unnamed_zone = naming == LS_ZONE_UNNAMED;
    if (naming == LS_ZONE_NAMED && rows->settings_count == 0) {
        const struct ls_piece empty_record = {"", 1};
        struct ls_trx_settings noted = {0};

        noted.event = make_event(name, empty_record, &noted.size);
        rows->settings = ls_resize_array(rows->settings, 1, sizeof(noted));
        rows->settings[rows->settings_count++] = noted;
    }
}

void ls_row_settings_note(struct ls_trx *trx, const struct ls_table_traits *table)
{
    uint64_t size;

    if (!is_computed(table)) {
        return;
    }
    if (!ls_failed_statement_cache_size(trx->session, &size)) {
        note_zone(&trx->rows, table);
    } else if (size >= trx->sent_size) {
        note_at(&trx->rows, (size_t)(size - trx->sent_size));
    }
}

struct copy {
    struct ls_trx *trx;
    size_t added; /* bytes so far */
    size_t times; /* how many of the cascades' times are moved */
    enum ls_rc rc;
};

static void put(struct copy *c, const void *bytes, size_t size)
{
    c->rc = c->rc == LS_OK ? ls_ws_add_data(c->trx->builder, bytes, size, true) : c->rc;
}

/* Returns whether the event is that of a CREATE TABLE ... SELECT, and was put with a record. */
static bool put_creation(struct ls_provider *p, struct copy *c, const struct ls_binlog_event *e)
{
    size_t size = 0;
    void *event = ls_ctas_is_in(e->bytes, e->size)
                      ? ls_session_settings_add_record(p, e->bytes, e->size, &size)
                      : NULL;

    if (event != NULL) {
        put(c, event, size);
        c->added += size - e->size;
        free(event);
    }
    return event != NULL;
}

static void copy_events(struct ls_provider *p, struct copy *c, struct ls_piece events)
{
    struct ls_trx_rows *rows = &c->trx->rows;
    struct ls_reader r = ls_reader_init(events.data, events.len);
    const uint8_t *bytes = events.data;
    size_t next = 0;

    for (size_t start = 0, end; start < events.len; start = end) {
        struct ls_binlog_event last = {0};
        const bool has_rows = ls_statement_read(&r, &last);
        const size_t first = next;

        end = (size_t)(r.pos - bytes);
        while (has_rows && next < rows->settings_count && rows->settings[next].at < end) {
            next++;
        }
        if (next > first) {
            const struct ls_trx_settings *s = &rows->settings[next - 1];

            ls_event_follow(s->event, last.bytes);
            put(c, s->event, s->size);
            c->added += s->size;
        }
        for (; c->times < rows->time_count && rows->times[c->times].at < end; c->times++) {
            rows->times[c->times].at += c->added;
        }
        const size_t own =
            !has_rows && last.bytes != NULL && last.bytes + last.size == r.pos ? last.size : 0;
        put(c, bytes + start, end - start - own);
        if (own > 0 && !put_creation(p, c, &last)) {
            put(c, last.bytes, own);
        }
    }
    rows->time_count = c->times; /* the others are of no statement */
}

enum ls_rc ls_row_settings_add(struct ls_provider *p, struct ls_trx *trx, const struct ls_writes *w)
{
    const struct ls_piece own = ls_ws_ordered_data(trx->builder);
    struct copy c = {.trx = trx, .rc = LS_OK};
    size_t size;

    /* That statement passes no key before its rows, and commits while its settings are in force. */
    const bool creates = w->has_statements && ls_ctas_is_in(own.data, own.len);
    for (const struct ls_named_table *t = w->tables; creates && t != NULL; t = t->next) {
        if (t->has_rows && is_computed(&t->traits)) {
            note_at(&trx->rows, 0);
            if (trx->rows.settings_count == 0) {
                note_zone(&trx->rows, &t->traits);
            }
        }
    }
    if (trx->rows.settings_count > 0 || creates) {
        void *events = ls_ws_take_ordered_data(trx->builder, &size);

        copy_events(p, &c, (struct ls_piece){events, size});
        ls_spill_free(events);
    }
    return c.rc;
}
