/* The time and the collations become status variables of the query event. Other settings have no
 * such form, and become a SET STATEMENT before its text, which plugin/sql/rewrite.h rewords. */
#include "plugin/provider/ddl/session_settings.h"

#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/exempt.h"
#include "plugin/provider/mariadb/server/innodb.h"
#include "plugin/provider/mariadb/server/server.h"
#include "plugin/provider/mariadb/server/session.h"
#include "plugin/provider/mariadb/server/symbols.h"
#include "plugin/sql/charsets.h"
#include "plugin/sql/rewrite.h"
#include "plugin/sql/statement.h"

#include "wsrep/base/assert.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COLLATIONS_MAX 8 /* the server's limit */
#define CHARSET_PRIMARY 32
#define SETTINGS_SIZE 1024
#define CHARACTER_MAX 4 /* bytes */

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
    if (map != NULL && ls_charsets_may_default(text)) {
        v.collations.len = encode_collations(map, collations);
    }
    return ls_rewrite_variables(events, size, &v, copy_size);
}

/* A copy for free() in the client's character set. NULL: that lacks a character. */
static char *for_client(const char *utf8, size_t *len)
{
    const struct ls_symbols *s = &ls_symbols;
    const size_t room = *len * CHARACTER_MAX;
    unsigned errors = 0;

    if (s->convert == NULL || s->client_charset == NULL || s->utf8mb3 == NULL) {
        return NULL;
    }
    char *copy = calloc(1, room + 1);
    LS_ASSERT(copy != NULL);
    *len = s->convert(copy, (unsigned)room, s->client_charset(ls_server_connection()), utf8,
                      (unsigned)*len, s->utf8mb3, &errors);
    if (errors != 0) {
        free(copy);
        return NULL;
    }
    return copy;
}

static struct ls_server_account own_account(bool role)
{
    struct ls_server_account a = {0};
    void *connection = ls_server_connection();

    if (ls_symbols.own_account != NULL && connection != NULL) {
        ls_symbols.own_account(connection, &a, role);
    }
    return a;
}

/* The thread of an asynchronous replica has no account. */
static bool is_replica_thread(void)
{
    const struct ls_server_account a = own_account(false);

    return a.user.str != NULL && a.user.length + a.host.length == 0;
}

/* What CURRENT_USER or CURRENT_ROLE stands for, for free(). NULL: nothing. */
static char *own_name(bool role)
{
    const struct ls_server_account a = own_account(role);

    if (a.user.length + a.host.length == 0) {
        return NULL;
    }
    char *name = malloc(2 * (a.user.length + a.host.length) + sizeof("``@``"));
    LS_ASSERT(name != NULL);
    char *end = ls_sql_quote(name, a.user.str, a.user.length);
    if (!role) {
        end = ls_sql_quote(stpcpy(end, "@"), a.host.str, a.host.length);
    }
    size_t len = (size_t)(end - name);
    char *converted = for_client(name, &len);
    free(name);
    return converted;
}

/* The next four return a new text for free(), or NULL if this one stays. */

static char *quote_default_role(const struct ls_sql_text *text, size_t *len)
{
    char *utf8 = ls_sql_rewrite_default_role(text, len);
    char *converted = utf8 != NULL ? for_client(utf8, len) : NULL;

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
    return copy != NULL ? copy : ls_sql_rewrite_drop(text, &own, len);
}

static char *reword(const struct ls_sql_text *text, size_t *len)
{
    char *account = own_name(false), *role = own_name(true);
    const struct ls_sql_rewrite_session session = {account, role, ls_session_takes_utf8_for_mb4(),
                                                   is_replica_thread()};
    char *copy = ls_sql_rewrite_text(text, &session, len);

    free(account);
    free(role);
    return copy;
}

static char *add_settings(const struct ls_innodb *innodb, const struct ls_sql_text *text,
                          size_t *len)
{
    const enum ls_command command = ls_session_command();
    char settings[SETTINGS_SIZE] = "";

    if (command == LS_COMMAND_CREATE_TABLE || command == LS_COMMAND_ALTER_TABLE ||
        command == LS_COMMAND_ROWS) {
        ls_session_unusual_settings(false, settings, sizeof(settings));
        ls_innodb_add_own_defaults(innodb, settings, sizeof(settings));
    } else if (ls_sql_is_on_accounts(text)) {
        ls_session_unusual_settings(true, settings, sizeof(settings));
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
    revise(&d, ls_exempt_mark_trusted(&d.text, &d.next_len));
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
                     ? ls_charsets_add_collations(&query.text, names, count, &len)
                     : NULL;
    if (text != NULL) {
        copy = ls_rewrite_text(events, size, (struct ls_piece){text, len}, copy_size);
    }
    free(text);
    free(query.memory);
    return copy;
}
