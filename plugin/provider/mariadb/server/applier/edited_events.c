/* See edited_events.h. */
#include "plugin/provider/mariadb/server/applier/edited_events.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"

#include "certification/traits/collation.h"
#include "plugin/binlog/table_writes.h"
#include "plugin/binlog/version_ends.h"
#include "plugin/binlog/write.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/server/constants.h"
#include "plugin/sql/generated.h"
#include "plugin/sql/new_columns.h"
#include "plugin/sql/rewrite.h"
#include "plugin/sql/statement.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/mapping.h"
#include "wsrep/os/spill.h"
#include "wsrep/os/thread.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* ---- the current rows of system-versioned tables ---- */

/* The release in a table's .frm file tells its mark, because the newer servers copy such a table
 * for any ALTER TABLE. */

#define REBUILD "SET STATEMENT system_versioning_alter_history=KEEP FOR ALTER TABLE "

static bool is_by_time(const struct ls_table_traits *table)
{
    return ls_table_has(table, LS_TRAIT_VERSIONED) && !ls_table_has(table, LS_TRAIT_BY_TRANSACTION);
}

static struct ls_table_traits traits_of(const struct ls_piece names[2])
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    (void)ls_table_traits_get_index(names[0], names[1], 0, &traits, &shape);
    return traits;
}

bool ls_current_versions_are_outdated(const struct ls_table_traits *table,
                                      const struct ls_piece names[2])
{
    struct ls_frm frm;

    return is_by_time(table) && ls_series_ends_versions_in_2106(ls_series_release()) &&
           ls_frm_read_named(names[0], names[1], 0, &frm) &&
           !ls_series_ends_versions_in_2106(frm.release);
}

/* If it fails, an insert is still right, and a change of an older row fails with an error. */
static void rebuild(const struct ls_piece names[2])
{
    char text[sizeof(REBUILD) + 4 * (size_t)LS_IDENTIFIER_SIZE + sizeof("``.`` FORCE")];
    char *name = stpcpy(text, REBUILD);
    char *end = stpcpy(ls_sql_quote(name, names[0].data, names[0].len), ".");

    end = ls_sql_quote(end, names[1].data, names[1].len);
    const int len = (int)(end - name);
    (void)stpcpy(end, " FORCE");
    ls_info("Rebuilding the system-versioned table %.*s for this series of MariaDB. This node "
            "applies nothing further until that has ended",
            len, name);
    const unsigned error = ls_local_sql_ask(text, LS_PATIENT, NULL, NULL);
    if (error != 0) {
        ls_error_log("Cannot rebuild the system-versioned table %.*s (error %u), so this server "
                     "does not see its older rows. Run mariadb-upgrade on this node",
                     len, name, error);
    }
}

/* The maps also name the tables that a cascade can reach. Returns whether any is versioned. */
static bool prepare_tables(struct ls_piece events)
{
    static ls_mutex lock = LS_MUTEX_STATIC; /* one applier rebuilds, and the others wait */
    struct ls_event_walk walk = ls_event_walk_begin(events);
    struct ls_row_event e;
    bool found = false;

    for (enum ls_walk_step step; (step = ls_event_walk_next(&walk, &e)) != LS_WALK_END;) {
        if (step != LS_WALK_MAP) {
            continue;
        }
        const struct ls_piece names[] = {e.schema, e.table};
        const struct ls_table_traits traits = traits_of(names);

        found |= is_by_time(&traits);
        if (ls_current_versions_are_outdated(&traits, names)) {
            ls_mutex_lock(&lock);
            if (ls_current_versions_are_outdated(&traits, names)) {
                rebuild(names);
            }
            ls_mutex_unlock(&lock);
        }
    }
    return found;
}

static int column_in_file(void *ctx, const struct ls_piece names[2])
{
    const struct ls_table_traits traits = traits_of(names);
    struct ls_frm frm;

    return is_by_time(&traits) && ls_frm_read_named(names[0], names[1], 0, &frm) ? (int)frm.row_end
                                                                                 : LS_NO_END_COLUMN;
}

/* The server refuses CREATE TABLE ... SELECT of a versioned table, so each table has its file. */
void *ls_current_versions_adapt(wsrep_buf_t *events)
{
    const struct ls_piece sent = {events->ptr, events->len};
    const bool is_newer = ls_series_ends_versions_in_2106(ls_series_release());
    size_t size = 0;

    if (!ls_server_has_tables() || sent.len == 0 || !prepare_tables(sent)) {
        return NULL;
    }
    void *copy = ls_version_ends_set(sent, is_newer ? LS_ENDS_IN_2106 : LS_ENDS_IN_2038,
                                     column_in_file, NULL, &size);
    if (copy != NULL) {
        *events = (wsrep_buf_t){copy, size};
    }
    return copy;
}

/* ---- statement texts ---- */

#define DOTS "..."
constexpr size_t DOTS_BYTES = sizeof(DOTS) - 1;
constexpr int UTF8_TRAILERS_MAX = 3;

/* The server's file caches copy whatever is shorter than a block. */
static bool is_long(const struct ls_binlog_event *e)
{
    return e->type == LS_EVENT_ANNOTATE && e->size > LS_IO_SIZE;
}

/* Returns the size of the shortened event, which splits no character of UTF-8. */
static size_t put_cut(const struct ls_binlog_event *e, uint8_t *out)
{
    size_t kept = LS_IO_SIZE - DOTS_BYTES;

    for (int i = 0; i < UTF8_TRAILERS_MAX && (e->bytes[kept] & 0xc0) == 0x80; i++) {
        kept--;
    }
    memcpy(out, e->bytes, kept);
    memcpy(out + kept, DOTS, DOTS_BYTES);
    ls_event_set(out, LS_EVENT_SIZE_AT, (uint32_t)(kept + DOTS_BYTES));
    return kept + DOTS_BYTES;
}

static size_t excess_of(const wsrep_buf_t *events, bool removes)
{
    struct ls_reader r = ls_reader_init(events->ptr, events->len);
    struct ls_binlog_event e;
    size_t excess = 0;

    while (ls_events_next(&r, &e)) {
        if (removes) {
            excess += e.type == LS_EVENT_ANNOTATE ? e.size : 0;
        } else {
            excess += is_long(&e) ? e.size - LS_IO_SIZE : 0;
        }
    }
    return excess;
}

void *ls_long_annotations_cut(wsrep_buf_t *events)
{
    const bool removes = ls_symbols.query == NULL && ls_server_has_tables();
    const size_t excess = removes || (ls_mapping_is_paged(events->ptr) && ls_server_has_binlog())
                              ? excess_of(events, removes)
                              : 0;

    if (excess == 0 || !ls_events_are_whole(events->ptr, events->len)) {
        return NULL;
    }
    struct ls_reader r = ls_reader_init(events->ptr, events->len);
    struct ls_binlog_event e;
    uint8_t *copy = ls_spill_alloc(events->len - excess + 1);
    size_t size = 0;

    LS_ASSERT(copy != NULL);
    while (ls_events_next(&r, &e)) {
        if (removes && e.type == LS_EVENT_ANNOTATE) {
            continue;
        }
        if (is_long(&e)) {
            size += put_cut(&e, copy + size);
        } else {
            memcpy(copy + size, e.bytes, e.size);
            size += e.size;
        }
    }
    *events = (wsrep_buf_t){copy, size};
    return copy;
}

/* ---- definitions that the server has printed ---- */

/* A question mark in the text may be the user's own. The table's .frm file tells, but a temporary
 * table has none in the data directory. */

constexpr size_t CHARACTER_MAX = 4;

#define MISREAD_NAME                                                                               \
    "The other nodes would take a name in the table's definition for a number or a character "     \
    "set. Repeat the statement after SET SESSION sql_quote_show_create=ON"
#define LOST_CHARACTER                                                                             \
    "The other nodes would get a question mark for each emoji, or other character or byte "        \
    "outside utf8mb3, in a default, ENUM or SET. "

static const char misread_name[] = "Rolled back. " MISREAD_NAME;
static const char lost_character[] =
    "Rolled back. " LOST_CHARACTER "Create the table first, and fill it with INSERT ... SELECT";

struct definition {
    struct ls_binlog_event event;
    struct ls_query query; /* its `inflated` is for free() */
    struct ls_sql_text text;
};

/* Moves to the next query event. */
static bool next_query(struct ls_reader *r, struct definition *out)
{
    struct ls_query_session session;

    while (ls_events_next(r, &out->event)) {
        if (ls_events_query(&out->event, &out->query)) {
            ls_events_session(&out->event, &session);
            out->text = (struct ls_sql_text){out->query.text, out->query.len,
                                             ls_generated_sql_mode(session.sql_mode)};
            return true;
        }
    }
    return false;
}

static bool find_table(struct ls_piece events, struct definition *out)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);

    while (next_query(&r, out)) {
        if (ls_generated_is_table(&out->text)) {
            return true;
        }
        free(out->query.inflated);
    }
    return false;
}

/* Returns the size of the text in another character set; 0 also if that lacks a character. */
static size_t converted_size(struct ls_piece text, const void *from, const void *to)
{
    const unsigned room = (unsigned)text.len * CHARACTER_MAX;
    char *copy = ls_alloc_raw(room);
    unsigned errors = 0;

    const size_t size =
        ls_symbols.convert(copy, room, to, text.data, (unsigned)text.len, from, &errors);
    free(copy);
    return errors == 0 ? size : 0;
}

static bool fits_utf8mb3(struct ls_piece text, const void *charset)
{
    return text.len == 0 || converted_size(text, charset, ls_symbols.utf8mb3) > 0;
}

static bool fits_as_hex(struct ls_piece hex, const void *charset)
{
    const char *digits = hex.data;
    uint8_t *bytes = ls_alloc_raw(hex.len / 2 + 1);

    for (size_t i = 0; i < hex.len / 2; i++) {
        bytes[i] = (uint8_t)strtoul((char[]){digits[2 * i], digits[2 * i + 1], '\0'}, NULL, 16);
    }
    const bool fits = fits_utf8mb3((struct ls_piece){bytes, hex.len / 2}, charset);
    free(bytes);
    return fits;
}

/* The server prints a binary member as it is, and takes a binary default for utf8mb4. The file has
 * members in hexadecimal digits also if their character set has no single bytes. */
static bool is_printable(void *ctx, const struct ls_frm_value *v)
{
    const bool is_binary = v->collation == LS_COLLATION_BINARY;
    const void *charset = ls_symbols.charset(is_binary ? LS_COLLATION_UTF8MB4 : v->collation, 0);

    if (charset == NULL) {
        return false;
    }
    if (!v->is_member) {
        return fits_utf8mb3(v->bytes, charset);
    }
    const bool is_hex =
        v->is_hex || converted_size((struct ls_piece){"a", 1}, ls_symbols.utf8mb3, charset) > 1;
    return is_binary || (is_hex ? fits_as_hex(v->bytes, charset) : fits_utf8mb3(v->bytes, charset));
}

static bool can_convert(void)
{
    return ls_symbols.charset != NULL && ls_symbols.convert != NULL && ls_symbols.utf8mb3 != NULL;
}

static bool is_printed_whole(const struct definition *d)
{
    const struct ls_sql_name name = ls_statement_parse(&d->text).object;
    char db[LS_TABLE_NAME_SIZE], table[LS_TABLE_NAME_SIZE];

    snprintf(db, sizeof(db), "%.*s", (int)d->query.db_len, d->query.db);
    if (name.db.size > 0) {
        (void)ls_lexer_unquote(&name.db, db, sizeof(db));
    }
    (void)ls_lexer_unquote(&name.name, table, sizeof(table));
    return can_convert() && ls_frm_read_values(db, table, is_printable, NULL);
}

const char *ls_generated_table_correct(void *events, size_t size)
{
    const char *error = NULL;
    struct definition d;

    if (!find_table((struct ls_piece){events, size}, &d)) {
        return NULL;
    }
    if (ls_generated_has_misread_name(&d.text)) {
        error = misread_name;
    } else if (ls_generated_has_question_mark(&d.text) && !is_printed_whole(&d)) {
        error = lost_character;
    }
    free(d.query.inflated);
    ls_rewrite_as_generated((uint8_t *)events + (d.event.bytes - (const uint8_t *)events),
                            &d.event);
    return error;
}

const char *ls_generated_table_check_model(struct ls_piece events)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    const char *error = NULL;
    struct definition d;

    if (!ls_rewrite_has_prelude(events.data, events.len) || !next_query(&r, &d)) {
        return NULL;
    }
    if (ls_generated_has_misread_name(&d.text)) {
        error = "Refused, and no node has changed. " MISREAD_NAME;
    } else if (ls_generated_has_question_mark(&d.text)) {
        error = "Refused, and no node has changed. " LOST_CHARACTER
                "The temporary table may have one, so list the columns in place of LIKE";
    }
    free(d.query.inflated);
    return error;
}

/* ---- such a definition, before its statement begins ---- */

static bool prints_as_hex(void)
{
    return ls_series() != NULL && ls_series()->prints_binary_as_hex;
}

static bool has_long_character(const char *text, size_t len)
{
    uint32_t code;

    for (size_t i = 0; i < len; i++) {
        if (ls_text_decode_utf8(text + i, len - i, &code) == LS_TEXT_UTF8_MAX_BYTES) {
            return true;
        }
    }
    return false;
}

/* A node without patches does not know the client's character set, and takes it for utf8mb4. */
static bool is_lost(const struct ls_column_literal *literal)
{
    const struct ls_piece bytes = {literal->bytes, literal->len};
    const void *client = literal->is_hex ? NULL : ls_statement_session_charset();

    if (literal->is_binary && literal->is_hex) {
        return !prints_as_hex() &&
               !fits_utf8mb3(bytes, ls_symbols.charset(LS_COLLATION_UTF8MB4, 0));
    }
    if (literal->is_binary && prints_as_hex()) {
        return false;
    }
    return client != NULL ? !fits_utf8mb3(bytes, client)
                          : has_long_character(literal->bytes, literal->len);
}

const char *ls_generated_table_foresee(const struct ls_statement *st)
{
    if (!ls_server_quotes_names() && ls_new_columns_may_be_misread(st->body)) {
        return misread_name;
    }
    return can_convert() && ls_new_columns_have_literal(st, is_lost) ? lost_character : NULL;
}

struct copy {
    struct ls_lexer query;
    bool loses_character;
};

static bool is_copied_whole(void *ctx, const struct ls_frm_value *v)
{
    struct copy *c = ctx;

    c->loses_character = !(v->collation == LS_COLLATION_BINARY && prints_as_hex()) &&
                         !is_printable(NULL, v) &&
                         ls_new_columns_may_copy(c->query, v->column.data, v->column.len);
    return !c->loses_character;
}

static bool is_copied_misread(void *ctx, struct ls_piece name)
{
    const struct ls_lexer word = ls_lexer_begin(&(struct ls_sql_text){name.data, name.len, 0});

    return word.size == name.len && ls_generated_is_misread(&word) &&
           ls_new_columns_may_copy(((const struct copy *)ctx)->query, name.data, name.len);
}

const char *ls_generated_table_foresee_copy(struct ls_lexer query, const char *db,
                                            const char *table)
{
    struct copy c = {.query = query};

    if (!ls_server_quotes_names() && ls_frm_read_any_column(db, table, is_copied_misread, &c)) {
        return misread_name;
    }
    if (can_convert()) {
        (void)ls_frm_read_values(db, table, is_copied_whole, &c);
    }
    return c.loses_character ? lost_character : NULL;
}
