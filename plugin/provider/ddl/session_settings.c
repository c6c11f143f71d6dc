/* The time and the collations become status variables of the query event. Other settings have no
 * such form, and become a SET STATEMENT before its text, which plugin/sql/rewrite.h rewords. */
#include "plugin/provider/ddl/session_settings.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/durability/innodb.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/shared_limits.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/sql/charsets.h"
#include "plugin/sql/rewrite.h"
#include "plugin/sql/statement.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SETTINGS_SIZE 1024
#define ENGINE "default_storage_engine"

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
    if (map != NULL && ls_charsets_may_default(text)) {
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

/* The next four return a new text for free(), or NULL if this one stays. */

static char *quote_default_role(const struct ls_sql_text *text, size_t *len)
{
    char *utf8 = ls_sql_rewrite_default_role(text, len);
    char *converted = utf8 != NULL ? ls_statement_session_from_utf8(utf8, len) : NULL;

    free(utf8);
    return converted;
}

static char *restore_clauses(const struct ls_sql_text *text, size_t *len)
{
    const struct ls_server_text *sent = ls_session_text();

    if (sent == NULL) {
        return NULL;
    }
    const struct ls_sql_text own = {sent->str, sent->length, text->sql_mode};
    char *copy = ls_sql_rewrite_event(text, &own, len);
    copy = copy != NULL ? copy : ls_sql_rewrite_view(text, &own, len);
    if (copy == NULL && needs_own_spelling(text, &own)) {
        copy = ls_sql_rewrite_routine(text, &own, len);
    }
    return copy != NULL ? copy : ls_sql_rewrite_drop(text, &own, len);
}

static char *reword(const struct ls_sql_text *text, size_t *len)
{
    char *account = ls_statement_session_account(false), *role = ls_statement_session_account(true);
    const struct ls_sql_rewrite_session session = {account, role, ls_session_takes_utf8_for_mb4(),
                                                   ls_statement_session_lacks_account()};
    char *copy = ls_sql_rewrite_text(text, &session, len);

    free(account);
    free(role);
    return copy;
}

/* With cluster.transparent, a server may have started with any default engine, which its appliers
 * keep. */
static void add_engine(char settings[SETTINGS_SIZE])
{
    const size_t used = strlen(settings);

    if (ls_transparent_is_on() && strstr(settings, ENGINE) == NULL &&
        strcmp(ls_session_default_engine(), "InnoDB") == 0) {
        snprintf(settings + used, SETTINGS_SIZE - used, "%s" ENGINE "=_latin1'InnoDB'",
                 used > 0 ? ", " : "");
    }
}

static char *add_settings(const struct ls_innodb *innodb, const struct ls_sql_text *text,
                          size_t *len)
{
    const enum ls_command command = ls_session_command();
    char settings[SETTINGS_SIZE] = "";

    if (command == LS_COMMAND_CREATE_TABLE || command == LS_COMMAND_ALTER_TABLE ||
        command == LS_COMMAND_ROWS || ls_session_creates_sequence()) {
        ls_session_unusual_settings(false, settings, sizeof(settings));
        ls_innodb_add_own_defaults(innodb, settings, sizeof(settings));
        ls_shared_limits_add(text, settings, sizeof(settings));
    } else if (ls_sql_is_on_accounts(text)) {
        ls_session_unusual_settings(true, settings, sizeof(settings));
    }
    if (command == LS_COMMAND_CREATE_TABLE || ls_session_creates_sequence()) {
        add_engine(settings);
    }
    return settings[0] != '\0' ? ls_clauses_add_settings(text, settings, len) : NULL;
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

static void adapt_text(const struct ls_innodb *innodb, struct events *e, struct ls_sql_text text)
{
    struct draft d = {.text = text};
    size_t size = 0;

    revise(&d, quote_default_role(&d.text, &d.next_len));
    revise(&d, restore_clauses(&d.text, &d.next_len));
    revise(&d, reword(&d.text, &d.next_len));
    revise(&d, add_settings(innodb, &d.text, &d.next_len));
    revise(&d, ls_exempt_add_trust_comment(&d.text, &d.next_len));
    if (d.memory != NULL) {
        void *copy =
            ls_rewrite_text(e->bytes, e->size, (struct ls_piece){d.memory, d.text.len}, &size);
        replace(e, copy, size);
        free(d.memory);
    }
}

void *ls_session_settings_attach(const struct ls_innodb *innodb, const void *events, size_t size,
                                 const char *zone, size_t *copy_size)
{
    struct ls_rewrite_query query = {.text = {"", 0, 0}};
    const bool has_text = ls_rewrite_read(events, size, &query);
    struct events e = {0};

    e.bytes = add_variables(events, size, &query.text, &e.size);
    if (has_text) {
        adapt_text(innodb, &e, query.text);
    }
    if (ls_session_creates_table() && ls_rewrite_has_prelude(e.bytes, e.size)) {
        void *copy = ls_rewrite_prelude(e.bytes, e.size, &size);
        replace(&e, copy, size);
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
