/* See statement_session.h. */
#include "plugin/provider/mariadb/server/session/statement_session.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/server/constants.h"
#include "plugin/sql/clauses.h"
#include "plugin/sql/rewrite.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/cursor.h"
#include "wsrep/base/text.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t CHARACTER_MAX = 4; /* bytes */

static const void *sql_mode, *insert_id, *osu_method;

bool ls_statement_session_init(void)
{
    const struct ls_symbols *s = &ls_symbols;

    if (s->find_variable != NULL) {
        sql_mode = s->find_variable("sql_mode", strlen("sql_mode"));
        insert_id = s->find_variable("insert_id", strlen("insert_id"));
        osu_method = s->find_variable("wsrep_osu_method", strlen("wsrep_osu_method"));
    }
    return ls_statement_session_is_known();
}

bool ls_statement_session_is_known(void)
{
    const struct ls_symbols *s = &ls_symbols;

    return sql_mode != NULL && insert_id != NULL && osu_method != NULL && s->current != NULL &&
           s->variable_value != NULL && s->query != NULL && s->current_db != NULL &&
           s->replicates != NULL && s->is_local != NULL && s->command != NULL;
}

bool ls_statement_session_follows_primary(void)
{
    void *connection = ls_symbols.command != NULL ? ls_server_connection() : NULL;
    const int command = connection != NULL ? ls_symbols.command(connection) : 0;

    if (ls_symbols.command == NULL) {
        return ls_description_is_of_replica();
    }
    return command == LS_COM_SLAVE_SQL || command == LS_COM_SLAVE_WORKER;
}

bool ls_statement_session_is_worker(void)
{
    return ls_symbols.command != NULL && ls_statement_session_follows_primary() &&
           ls_symbols.command(ls_server_connection()) == LS_COM_SLAVE_WORKER;
}

static const char *value_of(const void *variable)
{
    static const struct ls_server_text no_base = {"", 0};

    return ls_symbols.variable_value(variable, ls_server_connection(), LS_SHOW_OPT_SESSION,
                                     &no_base);
}

struct ls_sql_text ls_statement_session_text(void)
{
    const struct ls_server_text *query = ls_symbols.query(ls_server_connection());
    const char *mode = value_of(sql_mode);
    struct ls_sql_text text = {query->str != NULL ? query->str : "", query->length, 0};

    if (mode != NULL) {
        text.sql_mode = (strstr(mode, "ANSI_QUOTES") != NULL ? LS_MODE_ANSI_QUOTES : 0) |
                        (strstr(mode, "ORACLE") != NULL ? LS_MODE_ORACLE : 0) |
                        (strstr(mode, "NO_BACKSLASH") != NULL ? LS_MODE_NO_BACKSLASH_ESCAPES : 0);
    }
    return text;
}

uint64_t ls_statement_session_sql_mode(void)
{
    uint64_t mode = 0;

    if (ls_symbols.session_slot != NULL) {
        memcpy(&mode, ls_symbols.session_slot(sql_mode, ls_server_connection(), NULL),
               sizeof(mode));
    }
    return mode;
}

bool ls_statement_session_omits_options(void)
{
    static const char *const modes[] = {"_OPTIONS", "POSTGRESQL", "ORACLE", "MSSQL",
                                        "DB2",      "MAXDB",      "MYSQL",  "ANSI"};
    const char *mode = value_of(sql_mode);

    for (size_t i = 0; mode != NULL && i < sizeof(modes) / sizeof(modes[0]); i++) {
        for (const char *at = strstr(mode, modes[i]); at != NULL; at = strstr(at + 1, modes[i])) {
            if (strncmp(at, "ANSI_QUOTES", strlen("ANSI_QUOTES")) != 0) {
                return true;
            }
        }
    }
    return false;
}

bool ls_statement_session_is_temporary(const struct ls_table_name *n)
{
    char key[sizeof(*n)];
    const char *end = stpcpy(stpcpy(key, n->db) + 1, n->table) + 1;

    if (ls_symbols.find_temporary == NULL) {
        return ls_public_session_is_temporary(n->db, n->table);
    }
    return ls_symbols.find_temporary(ls_server_connection(), key, (unsigned)(end - key)) != NULL;
}

static void lower_case(char *name)
{
    for (; *name != '\0'; name++) {
        *name = isascii(*name) ? (char)tolower(*name) : *name;
    }
}

bool ls_statement_session_resolve(const struct ls_sql_name *name, struct ls_table_name *out)
{
    const struct ls_server_text *db = ls_symbols.current_db(ls_server_connection());

    if (name->db.size == 0 && db->str == NULL) {
        return false;
    }
    if (name->db.size > 0) {
        (void)ls_lexer_unquote(&name->db, out->db, sizeof(out->db));
    } else {
        ls_text_copy(out->db, sizeof(out->db), db->str);
    }
    (void)ls_lexer_unquote(&name->name, out->table, sizeof(out->table));
    if (ls_symbols.lower_case_names != NULL && *ls_symbols.lower_case_names != 0) {
        lower_case(out->db);
        lower_case(out->table);
    }
    return true;
}

bool ls_statement_session_altered_table(const struct ls_sql_text *text, struct ls_table_name *out)
{
    struct ls_alter alter;

    return ls_clauses_read_alter(text, &alter) && ls_statement_session_resolve(&alter.table, out) &&
           !ls_statement_session_is_temporary(out);
}

bool ls_statement_session_uses_toi(void)
{
    void *connection = ls_server_connection();

    return ls_symbols.replicates(connection) && ls_symbols.is_local(connection) &&
           strcmp(value_of(osu_method), "TOI") == 0;
}

uint64_t ls_statement_session_insert_id(void)
{
    uint64_t id = 0;

    memcpy(&id, value_of(insert_id), sizeof(id));
    return id;
}

size_t ls_statement_session_encode_collations(const char *map,
                                              uint8_t out[1 + 4 * LS_SESSION_COLLATIONS_MAX])
{
    struct ls_writer w = ls_writer_init(out + 1, (size_t)4 * LS_SESSION_COLLATIONS_MAX);
    char charset[64], collation[128];
    int used = 0;

    if (ls_symbols.charset_number == NULL || ls_symbols.collation_number == NULL) {
        return 0;
    }
    for (out[0] = 0; out[0] < LS_SESSION_COLLATIONS_MAX &&
                     sscanf(map, "%63[^=]=%127[^,]%n", charset, collation, &used) == 2;
         map += used + (map[used] == ',')) {
        unsigned from = ls_symbols.charset_number(charset, LS_MY_CS_PRIMARY, 0),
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

const void *ls_statement_session_charset(void)
{
    void *connection = ls_symbols.client_charset != NULL ? ls_server_connection() : NULL;

    if (connection != NULL) {
        return ls_symbols.client_charset(connection);
    }
    return ls_public_session() != NULL ? ls_public_session()->charset : NULL;
}

char *ls_statement_session_from_utf8(const char *utf8, size_t *len)
{
    const struct ls_symbols *s = &ls_symbols;
    const void *client = ls_statement_session_charset();
    const size_t room = *len * CHARACTER_MAX;
    unsigned errors = 0;

    if (s->convert == NULL || client == NULL || s->utf8mb3 == NULL) {
        return NULL;
    }
    char *copy = ls_alloc(room + 1);
    *len = s->convert(copy, (unsigned)room, client, utf8, (unsigned)*len, s->utf8mb3, &errors);
    if (errors != 0) {
        free(copy);
        return NULL;
    }
    return copy;
}

static struct ls_server_account own_account(bool role)
{
    struct ls_server_account a = {};
    void *connection = ls_server_connection();

    if (ls_symbols.own_account != NULL && connection != NULL) {
        ls_symbols.own_account(connection, &a, role);
    }
    return a;
}

bool ls_statement_session_lacks_account(void)
{
    const struct ls_server_account a = own_account(false);

    return a.user.str != NULL && a.user.length + a.host.length == 0;
}

char *ls_statement_session_account(bool role)
{
    const struct ls_server_account a = own_account(role);

    if (a.user.length + a.host.length == 0) {
        return NULL;
    }
    char *name = ls_alloc_raw(2 * (a.user.length + a.host.length) + sizeof("``@``"));
    char *end = ls_sql_quote(name, a.user.str, a.user.length);
    if (!role) {
        end = ls_sql_quote(stpcpy(end, "@"), a.host.str, a.host.length);
    }
    size_t len = (size_t)(end - name);
    char *converted = ls_statement_session_from_utf8(name, &len);
    free(name);
    return converted;
}

const char *ls_statement_session_collation_name(unsigned number)
{
    return ls_symbols.collation_name != NULL ? ls_symbols.collation_name(number) : "?";
}
