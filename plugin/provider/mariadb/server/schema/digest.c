/* The queries for each kind of object. A digest is the sum of the hashes of their rows, so the
 * order of those does not count. */
#include "plugin/provider/mariadb/server/schema/digest.h"

#include "plugin/server/constants.h"
#include "plugin/sql/definition_hash.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/cursor.h"
#include "wsrep/base/hash.h"

#include <string.h>

constexpr size_t QUERY_SIZE = 8192;
constexpr size_t QUERIES_MAX = 8;

/* In a query, {s} and {n} are the object's scope and name as strings, and {S} and {N} as
 * identifiers. A name without a host is a role, or a user on any host. */
#define ACCOUNT " WHERE User = {n} AND Host IN ({s}, IF({s} = '%', '', {s}))"
#define PRIV(key, fallback) "IFNULL(JSON_VALUE(Priv, '$." key "'), '" fallback "')"

/* The global privileges of 10.11, which are the lowest 39 bits. There SUPER includes those with the
 * bits of IN_SUPER. Later series store them too when they next write such an account. */
#define ACCESS "CAST(" PRIV("access", "0") " AS UNSIGNED)"
#define SUPER "0x8000"
#define IN_SUPER "0x7DC0100000"
#define GLOBAL_PRIVILEGES                                                                          \
    "(" ACCESS " | IF(" ACCESS " & " SUPER ", " IN_SUPER " + 0, 0)) & 0x7FFFFFFFFF"

/* These plugins salt a password, on each node by itself. */
#define SALTED                                                                                     \
    "COALESCE(JSON_SEARCH(Priv, 'one', 'parsec'), JSON_SEARCH(Priv, 'one', 'caching_sha2%')) IS "  \
    "NOT NULL"

/* clang-format off */
static const char *const queries[LS_OBJECT_KINDS][QUERIES_MAX] = {
    [LS_OBJECT_TABLE] = {"SHOW CREATE TABLE {S}.{N}"},
    [LS_OBJECT_TRIGGERS] = {
        "SELECT TRIGGER_NAME, DEFINER, ACTION_TIMING, EVENT_MANIPULATION, ACTION_ORDER, SQL_MODE, "
        "ACTION_STATEMENT FROM information_schema.TRIGGERS "
        "WHERE EVENT_OBJECT_SCHEMA = {s} AND EVENT_OBJECT_TABLE = {n}"},
    [LS_OBJECT_DATABASE] = {"SHOW CREATE DATABASE {N}"},
    [LS_OBJECT_ROUTINE] = {
        "SELECT SQL_NO_CACHE type, definer, security_type, is_deterministic, sql_data_access, "
        "sql_mode, comment, aggregate, param_list, returns, body FROM mysql.proc "
        "WHERE db = {s} AND name = {n}",
        "SELECT SQL_NO_CACHE ret, dl, type FROM mysql.func WHERE name = {n}"},
    [LS_OBJECT_EVENT] = {
        "SELECT SQL_NO_CACHE definer, execute_at, interval_value, interval_field, ends, "
        "on_completion, sql_mode, comment, body FROM mysql.event WHERE db = {s} AND name = {n}"},
    [LS_OBJECT_ACCOUNT] = {
        "SELECT SQL_NO_CACHE Host, " GLOBAL_PRIVILEGES ", "
        PRIV("plugin", "mysql_native_password") ", "
        "IF(" SALTED ", '', CONCAT(" PRIV("authentication_string", "") ", "
        "IFNULL(JSON_EXTRACT(Priv, '$.auth_or'), ''))), "
        PRIV("account_locked", "0") ", " PRIV("is_role", "0") ", " PRIV("default_role", "") ", "
        PRIV("password_lifetime", "-1") ", " PRIV("password_last_changed", "1") " = '0', "
        PRIV("ssl_type", "0") ", " PRIV("ssl_cipher", "") ", " PRIV("x509_issuer", "") ", "
        PRIV("x509_subject", "") ", " PRIV("max_questions", "0") " + 0, "
        PRIV("max_updates", "0") " + 0, " PRIV("max_connections", "0") " + 0, "
        PRIV("max_user_connections", "0") " + 0, " PRIV("max_statement_time", "0") " + 0 "
        "FROM mysql.global_priv" ACCOUNT,
        "SELECT SQL_NO_CACHE Host, Db, CONCAT(Select_priv, Insert_priv, Update_priv, Delete_priv, "
        "Create_priv, Drop_priv, Grant_priv, References_priv, Index_priv, Alter_priv, "
        "Create_tmp_table_priv, Lock_tables_priv, Create_view_priv, Show_view_priv, "
        "Create_routine_priv, Alter_routine_priv, Execute_priv, Event_priv, Trigger_priv, "
        "Delete_history_priv) AS granted FROM mysql.db" ACCOUNT " HAVING granted LIKE '%Y%'",
        "SELECT SQL_NO_CACHE Host, Db, Table_name, Table_priv, Column_priv "
        "FROM mysql.tables_priv" ACCOUNT,
        "SELECT SQL_NO_CACHE Host, Db, Table_name, Column_name, Column_priv "
        "FROM mysql.columns_priv" ACCOUNT,
        "SELECT SQL_NO_CACHE Host, Db, Routine_name, Routine_type, Proc_priv & 7 "
        "FROM mysql.procs_priv" ACCOUNT " AND Proc_priv & 7",
        "SELECT SQL_NO_CACHE Host, Proxied_host, Proxied_user, With_grant "
        "FROM mysql.proxies_priv" ACCOUNT,
        "SELECT SQL_NO_CACHE Host, Role, Admin_option FROM mysql.roles_mapping" ACCOUNT},
    [LS_OBJECT_SERVER] = {
        "SELECT SQL_NO_CACHE Host, Db, Username, Password, Port, Socket, Wrapper, Owner "
        "FROM mysql.servers WHERE Server_name = {n}"},
    [LS_OBJECT_PLUGIN] = {
        "SELECT SQL_NO_CACHE DISTINCT dl FROM mysql.plugin "
        "WHERE name = {n} OR dl IN ({n}, CONCAT({n}, '.so'))"},
};
/* clang-format on */

/* The session's sql_mode is empty, so a backslash escapes in a string. */
static void put_quoted(struct ls_writer *w, const char *text, char quote)
{
    ls_put_u8(w, (uint8_t)quote);
    for (const char *c = text; *c != '\0'; c++) {
        if (*c == quote || (*c == '\\' && quote == '\'')) {
            ls_put_u8(w, (uint8_t)*c);
        }
        ls_put_u8(w, (uint8_t)*c);
    }
    ls_put_u8(w, (uint8_t)quote);
}

static void fill(const char *query, const struct ls_object *o, char out[QUERY_SIZE])
{
    struct ls_writer w = ls_writer_init(out, QUERY_SIZE);

    for (const char *c = query; *c != '\0'; c++) {
        if (*c == '{') {
            put_quoted(&w, c[1] == 's' || c[1] == 'S' ? o->scope : o->name,
                       c[1] == 's' || c[1] == 'n' ? '\'' : '`');
            c += 2;
        } else {
            ls_put_u8(&w, (uint8_t)*c);
        }
    }
    ls_put_u8(&w, 0);
    LS_ASSERT(!w.failed); /* the longest names fit, even if each of their bytes is doubled */
}

struct sum {
    uint64_t value;
    uint64_t query; /* its number, so that equal rows of two tables differ */
    bool any, sequence;
};

static void add_row(void *ctx, const struct ls_own_row *row)
{
    struct sum *sum = ctx;
    uint64_t hash = sum->query;

    for (size_t i = 0; i < row->count; i++) {
        hash = row->values[i] != NULL ? ls_hash64_seeded(row->values[i], row->lengths[i], hash)
                                      : hash + 1;
    }
    sum->value += hash;
    sum->any = true;
}

/* Takes the second column of SHOW CREATE. */
static void add_definition(void *ctx, const struct ls_own_row *row)
{
    struct sum *sum = ctx;

    if (row->count >= 2 && row->values[1] != NULL) {
        const size_t len = ls_null_defaults_remove(row->values[1], row->lengths[1]);
        sum->value += ls_sql_definition_hash(row->values[1], len, &sum->sequence);
        sum->any = true;
    }
}

enum answer { ANSWERED, INTERRUPTED, FAILED };

static enum answer answer_of(unsigned error, enum ls_object_kind kind)
{
    switch (error) {
    case 0:
    case LS_ER_BAD_DB_ERROR:
    case LS_ER_WRONG_DB_NAME:    /* no database can have that name */
    case LS_ER_WRONG_TABLE_NAME: /* nor can a table */
        return ANSWERED;
    case LS_ER_NO_SUCH_TABLE: /* no such table: for another kind that is a table of the server's */
        return kind == LS_OBJECT_TABLE ? ANSWERED : FAILED;
    case LS_ER_OUTOFMEMORY:
    case LS_ER_OUT_OF_RESOURCES:
    case LS_ER_SERVER_SHUTDOWN:
    case LS_ER_LOCK_WAIT_TIMEOUT:
    case LS_ER_LOCK_DEADLOCK:
    case LS_ER_CONNECTION_KILLED:
    case LS_ER_QUERY_INTERRUPTED:
        return INTERRUPTED;
    default:
        return FAILED;
    }
}

static enum answer ask(struct ls_own_session *s, const char *query, const struct ls_object *o,
                       struct sum *sum)
{
    bool shows = strncmp(query, "SHOW", strlen("SHOW")) == 0;
    char text[QUERY_SIZE];

    fill(query, o, text);
    sum->query++;
    return answer_of(ls_own_session_query(s, text, shows ? add_definition : add_row, sum), o->kind);
}

bool ls_digest_read(struct ls_own_session *s, const struct ls_object *o, uint64_t *out)
{
    enum answer answer = ANSWERED;
    struct sum sum = {};

    for (size_t i = 0; answer == ANSWERED && i < QUERIES_MAX && queries[o->kind][i] != NULL; i++) {
        answer = ask(s, queries[o->kind][i], o, &sum);
    }
    if (answer == ANSWERED && sum.sequence) { /* its limits are in its row */
        answer = ask(s, "SHOW CREATE SEQUENCE {S}.{N}", o, &sum);
    }
    *out = answer == FAILED ? LS_DIGEST_UNREADABLE : sum.any ? sum.value | 2 : LS_DIGEST_MISSING;
    return answer != INTERRUPTED;
}
