/* The time and the collations become status variables of the query event. Other settings have no
 * such form, and become a SET STATEMENT before its text. */
#include "plugin/provider/mariadb/carried.h"

#include "plugin/provider/mariadb/rewrite.h"
#include "plugin/provider/mariadb/session.h"
#include "plugin/provider/mariadb/statement.h"
#include "plugin/provider/mariadb/symbols.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COLLATIONS_MAX 8 /* the server's limit */
#define CHARSET_PRIMARY 32
#define SETTINGS_SIZE 512

struct events {
    void *bytes;
    size_t size;
};

static void replace(struct events *e, void *bytes, size_t size)
{
    free(e->bytes);
    *e = (struct events){bytes, size};
}

/* "utf8mb4=utf8mb4_uca1400_ai_ci,..." as the server writes it: a count, then two numbers each. */
static size_t encode_collations(const char *map, uint8_t out[1 + 4 * COLLATIONS_MAX])
{
    struct ls_writer w = ls_writer_init(out + 1, (size_t)4 * COLLATIONS_MAX);
    char charset[64], collation[128];
    int used = 0;

    if (ls_symbols.charset_number == NULL || ls_symbols.collation_number == NULL) {
        return 0;
    }
    for (out[0] = 0; out[0] < COLLATIONS_MAX &&
                     sscanf(map, "%63[^=]=%127[^,]%n", charset, collation, &used) == 2;
         map += used + (map[used] == ',')) {
        unsigned from = ls_symbols.charset_number(charset, CHARSET_PRIMARY, 0),
                 to = ls_symbols.collation_number(collation, 0);
        if (from == 0 || to == 0) {
            return 0;
        }
        ls_put_u16(&w, (uint16_t)from);
        ls_put_u16(&w, (uint16_t)to);
        out[0]++;
    }
    return out[0] > 0 ? (size_t)(w.pos - out) : 0;
}

/* The server sends the time and the collations only if the statement has used them, and replicates
 * it before it has used them for a column. */
static void *add_variables(const void *events, size_t size, const struct ls_sql_text *text,
                           size_t *copy_size)
{
    const enum ls_command command = ls_session_command();
    const char *map = ls_session_collations();
    uint8_t collations[1 + 4 * COLLATIONS_MAX];
    struct ls_rewrite_variables v = {.collations = {collations, 0}};

    if (command == LS_COMMAND_ALTER_TABLE || command == LS_COMMAND_ROWS) {
        v.has_microseconds = ls_session_microseconds(&v.microseconds);
    }
    if (map != NULL && ls_clauses_name_charset(text)) {
        v.collations.len = encode_collations(map, collations);
    }
    return ls_rewrite_variables(events, size, &v, copy_size);
}

void *ls_carried_attach(const void *events, size_t size, const char *zone, size_t *copy_size)
{
    const enum ls_command command = ls_session_command();
    struct ls_rewrite_query query = {.text = {"", 0, 0}};
    const bool has_text = ls_rewrite_read(events, size, &query);
    char settings[SETTINGS_SIZE];
    struct events e = {0};
    size_t len = 0;

    e.bytes = add_variables(events, size, &query.text, &e.size);
    if (has_text && (command == LS_COMMAND_CREATE_TABLE || command == LS_COMMAND_ALTER_TABLE) &&
        ls_session_unusual_settings(settings, sizeof(settings))) {
        char *text = ls_clauses_add_settings(&query.text, settings, &len);
        void *copy = ls_rewrite_text(e.bytes, e.size, (struct ls_piece){text, len}, &size);
        replace(&e, copy, size);
        free(text);
    }
    if (zone != NULL) {
        void *copy = ls_rewrite_time_zone(e.bytes, e.size, zone, &size);
        replace(&e, copy, size);
    }
    free(query.memory);
    *copy_size = e.size;
    return e.bytes;
}

static bool defines_table_or_database(const struct ls_sql_text *text)
{
    struct ls_statement_subject s;

    ls_statement_subject(text->at, text->len, &s);
    return strcmp(s.kind, "TABLE") == 0 || strcmp(s.kind, "DATABASE") == 0 ||
           strcmp(s.kind, "SCHEMA") == 0;
}

void *ls_carried_spell_out(const void *events, size_t size, size_t *copy_size)
{
    const char *names[COLLATIONS_MAX];
    struct ls_rewrite_query query;
    size_t count = 0, len = 0;
    void *copy = NULL;

    if (ls_session_has_collations() || ls_symbols.collation_name == NULL ||
        !ls_rewrite_read(events, size, &query)) {
        return NULL;
    }
    for (; count < query.session.default_count && count < COLLATIONS_MAX; count++) {
        names[count] = ls_symbols.collation_name(query.session.defaults[count]); /* or "?" */
    }
    char *text = count > 0 && defines_table_or_database(&query.text)
                     ? ls_clauses_add_collations(&query.text, names, count, &len)
                     : NULL;
    if (text != NULL) {
        copy = ls_rewrite_text(events, size, (struct ls_piece){text, len}, copy_size);
    }
    free(text);
    free(query.memory);
    return copy;
}
