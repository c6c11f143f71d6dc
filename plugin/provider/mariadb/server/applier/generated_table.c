/* A question mark in the text may be the user's own. The table's .frm file tells, but a temporary
 * table has none in the data directory. */
#include "plugin/provider/mariadb/server/applier/generated_table.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/server/constants.h"
#include "plugin/sql/generated.h"
#include "plugin/sql/statement.h"

#include "certification/traits/collation.h"
#include "wsrep/base/alloc.h"

#include <stdio.h>
#include <stdlib.h>

#define CHARACTER_MAX 4

#define MISREAD_NAME                                                                               \
    "The other nodes would take a name in the table's definition for a number or a character "     \
    "set. Repeat the statement after SET SESSION sql_quote_show_create=ON"
#define LOST_CHARACTER                                                                             \
    "The other nodes would get a question mark for each emoji, or other character or byte "        \
    "outside utf8mb3, in a default, ENUM or SET. "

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
static bool is_printable(const struct ls_frm_value *v)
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

static bool is_printed_whole(const struct definition *d)
{
    const struct ls_sql_name name = ls_statement_parse(&d->text).object;
    char db[LS_TABLE_NAME_SIZE], table[LS_TABLE_NAME_SIZE];

    snprintf(db, sizeof(db), "%.*s", (int)d->query.db_len, d->query.db);
    if (name.db.size > 0) {
        (void)ls_lexer_unquote(&name.db, db, sizeof(db));
    }
    (void)ls_lexer_unquote(&name.name, table, sizeof(table));
    return ls_symbols.charset != NULL && ls_symbols.convert != NULL && ls_symbols.utf8mb3 != NULL &&
           ls_frm_read_values(db, table, is_printable);
}

const char *ls_generated_table_correct(void *events, size_t size)
{
    const char *error = NULL;
    struct definition d;

    if (!find_table((struct ls_piece){events, size}, &d)) {
        return NULL;
    }
    if (ls_generated_has_misread_name(&d.text)) {
        error = "Rolled back. " MISREAD_NAME;
    } else if (ls_generated_has_question_mark(&d.text) && !is_printed_whole(&d)) {
        error = "Rolled back. " LOST_CHARACTER
                "Create the table first, and fill it with INSERT ... SELECT";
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
