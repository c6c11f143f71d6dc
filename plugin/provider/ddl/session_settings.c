/* The time, the collations and a record of all other settings become status variables of the query
 * event. Unusual settings also become a SET STATEMENT before its text. */
#include "plugin/provider/ddl/session_settings.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/audited_parser.h"
#include "plugin/provider/mariadb/server/session/parser_session.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/session/variables.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/sql/charsets.h"
#include "plugin/sql/rewrite.h"
#include "plugin/sql/statement.h"
#include "wsrep/base/alloc.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The settings in which the server has parsed the statement. */
struct parsing {
    uint64_t sql_mode;
    bool utf8_is_mb4;
    bool has_other_collations; /* than are in force */
};

struct events {
    void *bytes;
    size_t size;
};

static void replace(struct events *e, void *bytes, size_t size)
{
    free(e->bytes);
    *e = (struct events){bytes, size};
}

/* The server sends the time and the collations only if the statement has used them, and replicates
 * it before it has used them for a column. */
static void *add_variables(const void *events, size_t size, const struct ls_sql_text *text,
                           size_t *copy_size)
{
    const enum ls_command command = ls_session_command();
    const char *map = ls_session_collations();
    uint8_t collations[1 + 4 * LS_SESSION_COLLATIONS_MAX];
    struct ls_rewrite_variables v = {.collations = {collations, 0}};

    if (command == LS_COMMAND_ALTER_TABLE || command == LS_COMMAND_ROWS) {
        v.has_microseconds = ls_session_microseconds(&v.microseconds);
    }
    /* A rebuild computes generated columns again, and those may name a character set. */
    if (map != NULL && (ls_charsets_may_default(text) || command == LS_COMMAND_ALTER_TABLE ||
                        command == LS_COMMAND_MAINTAIN)) {
        v.collations.len = ls_statement_session_encode_collations(map, collations);
    }
    return ls_rewrite_variables(events, size, &v, copy_size);
}

/* Whether the session would misread a text in UTF-8 and with escapes. */
static bool needs_own_spelling(const struct ls_sql_text *text, const struct ls_sql_text *own)
{
    size_t len = 0;
    char *utf8 = ls_nested_to_utf8(own->at, own->len, &len);
    const bool differs = len != own->len || memcmp(utf8, own->at, len) != 0;

    free(utf8);
    return differs || ((text->sql_mode & LS_MODE_NO_BACKSLASH_ESCAPES) != 0 &&
                       memchr(text->at, '\\', text->len) != NULL);
}

/* The next five return a new text for free(), or NULL if this one stays. */

static char *quote_default_role(const struct ls_sql_text *text, size_t *len)
{
    char *utf8 = ls_sql_rewrite_default_role(text, len);
    char *converted = utf8 != NULL ? ls_statement_session_from_utf8(utf8, len) : NULL;

    free(utf8);
    return converted;
}

/* The server writes the definer of a new object itself, in UTF-8. */
static char *convert_definer(const struct ls_sql_text *text, size_t *len)
{
    const struct ls_statement st = ls_statement_parse(text);

    if (st.verb != LS_VERB_CREATE || st.at_definer.size == 0 || st.at_target.size == 0) {
        return NULL;
    }
    const size_t utf8_len = (size_t)(st.at_target.at - st.at_definer.at);
    size_t own_len = utf8_len;
    char *own = ls_statement_session_from_utf8(st.at_definer.at, &own_len);
    struct ls_edit edit = {.upto = text->at};

    if (own != NULL && (own_len != utf8_len || memcmp(own, st.at_definer.at, own_len) != 0)) {
        ls_edit_replace(&edit, st.at_definer.at, utf8_len, "");
        ls_edit_append(&edit, own, own_len);
    }
    free(own);
    return ls_edit_finish(&edit, text->at + text->len, len);
}

static char *restore_clauses(const struct ls_sql_text *text, size_t *len)
{
    const struct ls_server_text *sent = ls_session_text();

    if (sent == NULL) {
        return NULL;
    }
    const struct ls_sql_text own = {sent->str, sent->length, text->sql_mode};
    char *copy = ls_sql_rewrite_event(text, &own, len);
    if (copy == NULL && needs_own_spelling(text, &own)) {
        copy = ls_sql_rewrite_spelling(text, &own, len);
    }
    copy = copy != NULL ? copy : ls_sql_rewrite_view(text, &own, len);
    return copy != NULL ? copy : ls_sql_rewrite_drop(text, &own, len);
}

static char *reword(const struct ls_sql_text *text, const struct parsing *parsing,
                    bool sends_settings, size_t *len)
{
    char *account = ls_statement_session_account(false), *role = ls_statement_session_account(true);
    const struct ls_sql_rewrite_session session = {
        account, role, parsing->utf8_is_mb4, ls_statement_session_lacks_account(), sends_settings};
    char *copy = ls_sql_rewrite_text(text, &session, len);

    free(account);
    free(role);
    return copy;
}

static void append(struct ls_edit *list, const char *setting)
{
    ls_edit_append(list, ", ", list->len > 0 ? 2 : 0);
    ls_edit_append(list, setting, strlen(setting));
}

static void list_unusual(struct ls_edit *list, const struct ls_sql_text *text)
{
    const enum ls_command command = ls_session_command();
    struct ls_variable_values session = {}, global = {};

    if ((command == LS_COMMAND_CREATE_TABLE || command == LS_COMMAND_ALTER_TABLE ||
         command == LS_COMMAND_ROWS || ls_session_creates_sequence() ||
         ls_sql_is_on_accounts(text)) &&
        ls_variables_read(ls_variables_list(), LS_VARIABLES_SESSION, LS_SETTINGS_OF_SESSION,
                          &session) &&
        ls_variables_read(ls_variables_list(), LS_VARIABLES_GLOBAL, LS_SETTINGS_OF_SESSION,
                          &global)) {
        ls_settings_append_unusual(list, ls_variables_list(), &session, &global);
    }
    ls_variable_values_free(&session);
    ls_variable_values_free(&global);
}

/* mode: the sql_mode in force. */
static char *add_settings(const struct ls_sql_text *text, uint64_t mode, size_t *len)
{
    struct ls_edit list = {};
    char setting[64];

    list_unusual(&list, text);
    /* COPY overrides a statement's own ALGORITHM. The other values can only make it fail. */
    if (ls_session_command() == LS_COMMAND_ALTER_TABLE && ls_session_copies_tables()) {
        append(&list, "alter_algorithm='COPY'");
    }
    if (mode != text->sql_mode) {
        snprintf(setting, sizeof(setting), "sql_mode=%llu", (unsigned long long)mode);
        append(&list, setting);
    }
    char *copy = list.len > 0 ? ls_clauses_add_settings(text, list.text, len) : NULL;
    free(list.text);
    return copy;
}

struct reading {
    struct parsing *out;
    char *collations; /* those in force; NULL: the server has none */
};

static void read_parsing(void *ctx)
{
    const struct reading *r = ctx;

    *r->out = (struct parsing){ls_statement_session_sql_mode(), ls_session_takes_utf8_for_mb4(),
                               r->collations != NULL &&
                                   strcmp(r->collations, ls_session_collations()) != 0};
}

/* SET STATEMENT acts only after parsing, but the event has the values in force. */
static struct parsing parsing_of(const struct ls_sql_text *text)
{
    struct parsing parsing = {text->sql_mode, ls_session_takes_utf8_for_mb4(), false};

    for (struct ls_lexer s = ls_statement_parse(text).settings; s.size > 0; ls_lexer_next(&s)) {
        const struct ls_lexer name = ls_lexer_bare(&s);

        if (ls_lexer_is(&name, "character_set_collations|old|old_mode|sql_mode") &&
            ls_statement_session_is_known()) {
            const char *map = ls_session_collations();
            struct reading r = {&parsing, map != NULL ? ls_strdup(map) : NULL};

            (void)ls_parsed_with_outer_settings(read_parsing, &r);
            free(r.collations);
            break;
        }
    }
    return parsing;
}

/* For a view or a stored program, whose event lacks the client's SET STATEMENT. False: this node
 * cannot tell. */
static bool read_utf8(bool *is_mb4)
{
    if (ls_statement_session_is_known()) {
        const struct ls_sql_text own = ls_statement_session_text();

        *is_mb4 = parsing_of(&own).utf8_is_mb4;
        return true;
    }
    return ls_audited_parser_takes_utf8_for_mb4(is_mb4);
}

static char *mark_utf8(const struct ls_sql_text *text, size_t *len)
{
    bool is_mb4 = false;

    return ls_charsets_need_mark(text) && read_utf8(&is_mb4)
               ? ls_charsets_add_mark(text, is_mb4, len)
               : NULL;
}

struct draft {
    struct ls_sql_text text;
    char *memory; /* NULL: it is the server's */
    size_t next_len;
};

static void revise(struct draft *d, char *next)
{
    if (next != NULL) {
        free(d->memory);
        d->text.at = d->memory = next;
        d->text.len = d->next_len;
    }
}

static void adapt_text(struct events *e, struct ls_sql_text text, const uint64_t *mode_in_force,
                       bool sends_settings)
{
    struct parsing parsing = parsing_of(&text);

    parsing.sql_mode = mode_in_force != NULL ? text.sql_mode : parsing.sql_mode;
    struct draft d = {.text = {text.at, text.len, parsing.sql_mode}};
    size_t size = 0;

    if (parsing.sql_mode != text.sql_mode) {
        void *copy = ls_rewrite_sql_mode(e->bytes, e->size, parsing.sql_mode, &size);
        replace(e, copy, size);
    }
    revise(&d, quote_default_role(&d.text, &d.next_len));
    revise(&d, convert_definer(&d.text, &d.next_len));
    revise(&d, restore_clauses(&d.text, &d.next_len));
    revise(&d, reword(&d.text, &parsing, sends_settings, &d.next_len));
    revise(&d, add_settings(&d.text, mode_in_force != NULL ? *mode_in_force : text.sql_mode,
                            &d.next_len));
    revise(&d, mark_utf8(&d.text, &d.next_len));
    revise(&d, ls_exempt_add_trust_comment(&d.text, &d.next_len));
    if (d.memory != NULL) {
        void *copy =
            ls_rewrite_text(e->bytes, e->size, (struct ls_piece){d.memory, d.text.len}, &size);
        replace(e, copy, size);
        free(d.memory);
    }
}

/* The server's own variables come first, so that those of plugins cannot displace them. */
static struct ls_edit make_record(const char *path)
{
    struct ls_edit record = ls_variables_record(LS_SETTINGS_ALL, LS_REWRITE_SETTINGS_MAX);

    if (path != NULL && record.len > 0) {
        ls_settings_put(&record, LS_SETTINGS_PATH, path, LS_REWRITE_SETTINGS_MAX);
    }
    if (ls_settings_reach_plugins(ls_session_command())) {
        ls_variables_record_plugins(&record, LS_REWRITE_SETTINGS_MAX);
    }
    return record;
}

/* Its table is in InnoDB, so no variable of a plugin matters. */
void *ls_session_settings_add_record(const void *events, size_t size, size_t *copy_size)
{
    const struct ls_edit record = ls_variables_record(LS_SETTINGS_ALL, LS_REWRITE_SETTINGS_MAX);
    const struct ls_piece piece = {record.text, record.len};
    void *copy = record.len > 0 ? ls_rewrite_settings(events, size, piece, copy_size) : NULL;

    free(record.text);
    return copy;
}

/* The server writes the text of a view itself, with the quotes of the sql_mode in force. And an
 * event has only one list of collations, for both parsing and execution. */
void ls_session_settings_examine(const struct ls_sql_text *own, const struct ls_statement *head,
                                 struct ls_ddl_objections *o)
{
    bool is_mb4 = false;

    if (!ls_statement_session_is_known()) {
        o->unpatched.lacks_utf8 = ls_charsets_need_mark(own) && !read_utf8(&is_mb4);
        return;
    }
    const struct ls_sql_text text = {own->at, own->len, ls_statement_session_sql_mode()};
    const struct parsing parsing = parsing_of(&text);

    o->sets_collations = parsing.has_other_collations && ls_charsets_may_default(&text);
    o->sets_mode_of_view = head->target == LS_ON_VIEW && parsing.sql_mode != text.sql_mode;
}

void *ls_session_settings_attach(const void *events, size_t size, const char *zone,
                                 const char *path, const uint64_t *mode_in_force, size_t *copy_size)
{
    struct ls_rewrite_query query = {.text = {"", 0, 0}};
    const bool has_text = ls_rewrite_read(events, size, &query);
    struct events e = {};
    const struct ls_edit record = has_text ? make_record(path) : (struct ls_edit){};

    e.bytes = add_variables(events, size, &query.text, &e.size);
    if (has_text) {
        adapt_text(&e, query.text, mode_in_force,
                   record.len > 0 && (record.text[0] & LS_SETTINGS_OF_SESSION) != 0);
    }
    if (ls_session_creates_table() && ls_rewrite_has_prelude(e.bytes, e.size)) {
        void *copy = ls_rewrite_prelude(e.bytes, e.size, &size);
        replace(&e, copy, size);
    }
    if (zone != NULL) {
        void *copy = ls_rewrite_time_zone(e.bytes, e.size, zone, &size);
        replace(&e, copy, size);
    }
    if (record.len > 0) {
        void *copy =
            ls_rewrite_settings(e.bytes, e.size, (struct ls_piece){record.text, record.len}, &size);
        replace(&e, copy, size);
    }
    free(record.text);
    free(query.memory);
    *copy_size = e.size;
    return e.bytes;
}

static bool defines_table_or_database(const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);

    return st.target == LS_ON_TABLE || st.target == LS_ON_DATABASE;
}

void *ls_session_settings_spell_out(const void *events, size_t size, size_t *copy_size)
{
    const char *names[LS_SESSION_COLLATIONS_MAX];
    struct ls_rewrite_query query;
    size_t count = 0, len = 0;
    void *copy = NULL;

    if (ls_session_has_collations() || !ls_rewrite_read(events, size, &query)) {
        return NULL;
    }
    for (; count < query.session.default_count && count < LS_SESSION_COLLATIONS_MAX; count++) {
        names[count] = ls_statement_session_collation_name(query.session.defaults[count]);
    }
    char *text = count > 0 && defines_table_or_database(&query.text)
                     ? ls_charsets_add_collations(&query.text, names, count, &len)
                     : NULL;
    if (text != NULL) {
        copy = ls_rewrite_text(events, size, (struct ls_piece){text, len}, copy_size);
    }
    free(text);
    free(query.memory);
    return copy;
}

void *ls_session_settings_adopt_utf8(wsrep_buf_t *events)
{
    struct ls_rewrite_query query;
    bool is_mb4 = false;
    void *copy = NULL;

    if (ls_series_fixes_utf8() || !ls_rewrite_read(events->ptr, events->len, &query)) {
        return NULL;
    }
    if (ls_charsets_read_mark(&query.text, &is_mb4) &&
        ls_parser_session_applier_may_take(!is_mb4)) {
        size_t len = 0, size = 0;
        char *text = ls_charsets_wrap(&query.text, is_mb4, &len);

        copy = ls_rewrite_text(events->ptr, events->len, (struct ls_piece){text, len}, &size);
        *events = (wsrep_buf_t){copy, size};
        free(text);
    }
    free(query.memory);
    return copy;
}
