/* Finds a statement among the events by the size that the server's cache had while it ran, and puts
 * a query event before it whenever the settings have changed. */
#include "plugin/provider/client/row_settings.h"

#include "plugin/provider/client/changed_settings.h"
#include "plugin/provider/ddl/session_settings.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/failed_statement.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/formula_settings.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/variables.h"
#include "plugin/provider/mariadb/server/session/zone_name.h"
#include "plugin/provider/order/trx.h"

#include "certification/traits/traits.h"
#include "plugin/binlog/ctas.h"
#include "plugin/binlog/row_changes.h"
#include "plugin/binlog/statement_time.h"
#include "plugin/binlog/table_writes.h"
#include "plugin/binlog/write.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/spill.h"
#include "wsrep/os/thread.h"

#include <stdlib.h>
#include <string.h>

static void *make_event(const char *zone, struct ls_piece record, size_t *size)
{
    uint8_t plain[LS_EVENT_MADE_MAX];

    *size = ls_event_make_timed_query(0, 0, 0, LS_SETTINGS_CARRIER, plain);
    void *zoned = zone != NULL ? ls_rewrite_time_zone(plain, *size, zone, size) : NULL;
    void *event = ls_rewrite_settings(zoned != NULL ? zoned : plain, *size, record, size);
    free(zoned);
    return event;
}

/* Returns the event for free(), without a time; NULL if the session cannot be read. */
static void *make_carrier(size_t *size)
{
    const char *zone = ls_session_time_zone();
    const struct ls_edit record =
        zone != NULL ? ls_formula_settings_record(LS_SETTINGS_OLDER_MAX) : (struct ls_edit){};

    if (record.len == 0) {
        return NULL;
    }
    void *event = make_event(zone, (struct ls_piece){record.text, record.len}, size);
    free(record.text);
    return event;
}

static bool is_computed(const struct ls_table_traits *table)
{
    return ls_table_has(table, LS_TRAIT_STORED_COLUMN | LS_TRAIT_VIRTUAL_INDEX);
}

/* False: the session cannot be read. */
static bool note_at(struct ls_trx_rows *rows, size_t at)
{
    struct ls_trx_settings noted = {.at = at};

    if ((noted.event = make_carrier(&noted.size)) == NULL) {
        return false;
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
        return true;
    }
    rows->settings = ls_resize_array(rows->settings, rows->settings_count + 1, sizeof(noted));
    rows->settings[rows->settings_count++] = noted;
    return true;
}

/* The values with which every session has begun. After a SET GLOBAL no write relies on them. The
 * record is empty if they cannot be read. */
static struct ls_piece global_record(void)
{
    static ls_mutex lock = LS_MUTEX_STATIC;
    static struct ls_edit known;
    const struct ls_variables *all = ls_variables_list();
    struct ls_variable_values values = {};

    ls_mutex_lock(&lock);
    if (known.len == 0 &&
        ls_variables_read(all, LS_VARIABLES_GLOBAL, LS_SETTINGS_OF_EXPRESSIONS, &values)) {
        known = ls_settings_begin(LS_SETTINGS_OF_EXPRESSIONS);
        ls_settings_encode(&known, all, &values, LS_SETTINGS_OLDER_MAX);
    }
    const struct ls_piece record =
        known.len > 0 ? (struct ls_piece){known.text, known.len} : (struct ls_piece){"", 1};
    ls_mutex_unlock(&lock);
    ls_variable_values_free(&values);
    return record;
}

static void note_for_all(struct ls_trx_rows *rows, const char *zone)
{
    if (rows->settings_count == 0) {
        rows->settings = ls_resize_array(rows->settings, 1, sizeof(*rows->settings));
        rows->settings[rows->settings_count++] = (struct ls_trx_settings){};
    }
    free(rows->settings[0].event);
    rows->settings[0].event = make_event(zone, global_record(), &rows->settings[0].size);
}

static void note_zone(struct ls_trx_rows *rows)
{
    static const char unnamed[] =
        "Rolled back, and no node has changed. A generated column depends on the time zone, and "
        "without patches (server.patches) this node cannot send this session's. Keep one time_zone "
        "for the whole transaction: the global one, or an offset such as '+02:00'";
    const uint64_t sample = ls_zone_sample();
    char name[LS_ZONE_NAME_SIZE];

    if (rows->zone != 0) {
        rows->unsent = sample != rows->zone ? unnamed : NULL;
        return;
    }
    rows->zone = sample;
    const enum ls_zone_naming naming = ls_zone_name(name);
    rows->unsent = naming == LS_ZONE_UNNAMED ? unnamed : NULL;
    if (naming == LS_ZONE_NAMED) {
        note_for_all(rows, name);
    }
}

/* Without patches neither the session's settings nor a statement's place among the events are
 * known. So one time zone and the global settings must serve the whole transaction. */
static void note_unreadable(struct ls_trx_rows *rows, const struct ls_table_traits *table)
{
    if (rows->unsent == NULL && ls_table_has(table, LS_TRAIT_ZONED_COLUMN)) {
        note_zone(rows);
    }
    if (rows->unsent == NULL && ls_table_has(table, LS_TRAITS_OF_SETTINGS)) {
        rows->unsent = ls_changed_settings_refusal(table->has);
        if (rows->settings_count == 0) {
            note_for_all(rows, NULL);
        }
    }
}

void ls_row_settings_note(struct ls_trx *trx, const struct ls_table_traits *table)
{
    uint64_t size;

    if (!is_computed(table)) {
        return;
    }
    ls_date_modes_note(&trx->rows, table);
    if (!ls_failed_statement_cache_size(trx->session, &size)) {
        note_unreadable(&trx->rows, table);
    } else if (size >= trx->sent_size) {
        note_at(&trx->rows, (size_t)(size - trx->sent_size));
    }
}

void ls_row_settings_note_creation(struct ls_trx *trx, const struct ls_table_traits *table)
{
    if (is_computed(table) && !note_at(&trx->rows, 0)) {
        note_unreadable(&trx->rows, table);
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
static bool put_creation(struct copy *c, const struct ls_binlog_event *e)
{
    size_t size = 0;
    void *event = ls_ctas_is_in(e->bytes, e->size)
                      ? ls_session_settings_add_record(e->bytes, e->size, &size)
                      : NULL;

    if (event != NULL) {
        put(c, event, size);
        c->added += size - e->size;
        free(event);
    }
    return event != NULL;
}

static void copy_events(struct copy *c, struct ls_piece events)
{
    struct ls_trx_rows *rows = &c->trx->rows;
    struct ls_reader r = ls_reader_init(events.data, events.len);
    const uint8_t *bytes = events.data;
    size_t next = 0;

    for (size_t start = 0, end; start < events.len; start = end) {
        struct ls_binlog_event last = {};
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
        if (own > 0 && !put_creation(c, &last)) {
            put(c, last.bytes, own);
        }
    }
    rows->time_count = c->times; /* the others are of no statement */
}

enum ls_rc ls_row_settings_add(struct ls_trx *trx, bool creates_table)
{
    struct copy c = {.trx = trx, .rc = LS_OK};
    size_t size;

    if (trx->rows.settings_count > 0 || creates_table) {
        void *events = ls_ws_take_ordered_data(trx->builder, &size);

        copy_events(&c, (struct ls_piece){events, size});
        ls_spill_free(events);
    }
    return c.rc;
}

/* ---- date modes ---- */

/* A date in a column is checked by its value. One that a formula makes of a text or a number shows
 * in no row, but NO_ZERO_DATE and NO_ZERO_IN_DATE reject it with a warning.
 *
 * An applier of MariaDB 10.11 mostly keeps the stored value of an event. Its origin checks all the
 * same, because a node that is being upgraded applies the write-set with a newer series. */

#define NO_CHANGE "Rolled back, and no node has changed. A generated column "
#define IN_OTHER_MODE                                                                              \
    "and the other nodes would compute it without the sql_mode NO_ZERO_DATE, NO_ZERO_IN_DATE or "  \
    "ALLOW_INVALID_DATES. "
#define PARSES NO_CHANGE "may take a text or a number for a date, " IN_OTHER_MODE
#define WARNED NO_CHANGE "may have rejected a date with a warning, " IN_OTHER_MODE

/* Returns it for free(); NULL without patches. */
static char *of_session(char *name)
{
    return ls_variables_can_show()
               ? ls_variables_show(&(struct ls_variable){.name = name}, LS_VARIABLES_SESSION)
               : NULL;
}

static bool has_warned(void)
{
    char *count = of_session("warning_count");
    const bool has = count != NULL ? strcmp(count, "0") != 0 : ls_changed_settings_has_warned();

    free(count);
    return has;
}

void ls_date_modes_note(struct ls_trx_rows *rows, const struct ls_table_traits *table)
{
    if (!ls_table_has(table, LS_TRAIT_DATED_COLUMN | LS_TRAIT_PARSING_COLUMN) ||
        !is_computed(table)) {
        return;
    }
    char *mode = of_session("sql_mode");
    const bool is_known = mode != NULL;
    const bool allows = is_known ? strstr(mode, "ALLOW_INVALID_DATES") != NULL
                                 : ls_changed_settings_may_allow_invalid_dates();
    const bool rejects = !is_known || strstr(mode, "NO_ZERO_") != NULL;

    rows->may_have_date_mode |= allows || rejects;
    free(mode);
    if (rows->unsent != NULL || !ls_table_has(table, LS_TRAIT_PARSING_COLUMN)) {
        return;
    }
    if (allows) {
        rows->unsent = is_known ? PARSES "Take ALLOW_INVALID_DATES out of the session's sql_mode"
                                : PARSES
                           "Write from a new connection that never sets ALLOW_INVALID_DATES";
    } else if (rejects && has_warned()) {
        rows->unsent =
            is_known ? WARNED
                "Repeat the statement without those modes, or so that it raises no warning"
                     : WARNED "Repeat the statement so that it raises no warning";
    }
}

const char *ls_date_modes_refusal(const struct ls_trx_rows *rows,
                                  const struct ls_table_traits *table, const struct ls_row_event *e)
{
    struct ls_frm frm;

    if (!rows->may_have_date_mode || e->deletes || !ls_table_has(table, LS_TRAIT_DATED_COLUMN) ||
        !is_computed(table) || !ls_new_rows_may_have_odd_date(&e->map, &e->event, LS_SET_ALL) ||
        (ls_frm_read_named(e->schema, e->table, 0, &frm) &&
         !ls_new_rows_may_have_odd_date(&e->map, &e->event, frm.dated))) {
        return NULL;
    }
    return ls_variables_can_show() ? NO_CHANGE
               "reads a zero or invalid date, " IN_OTHER_MODE
               "Give the row a valid date or NULL, or repeat the statement without those modes"
                                   : NO_CHANGE
               "reads a zero or invalid date, and without patches (server.patches) this "
               "node cannot see the session's sql_mode. Give the row a valid date or NULL";
}
