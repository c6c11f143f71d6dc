/* Finds the plugins by the declarations that their libraries export, and by the server's list of
 * those that are linked into it. */
#include "plugin/provider/mariadb/server/checks/password_plugins.h"

#include "plugin/provider/mariadb/server/abi/structs.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/applier/apply_failure.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"

#include "plugin/sql/passwords.h"
#include "plugin/sql/rewrite.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/program.h"
#include "wsrep/os/sha1.h"
#include "wsrep/os/thread.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#define DECLARATIONS "_maria_plugin_declarations_"
constexpr size_t HASH_SIZE = 1024;
#define HASH_ATTEMPTS 100 /* a random salt may have a quote */
constexpr size_t QUERY_SIZE = 2048;
constexpr size_t NAME_SIZE = 192; /* for ls_sql_literal() */

/* ---- the built-in hashes ---- */

constexpr size_t OLD_SIZE = 17;

/* These return what PASSWORD() and OLD_PASSWORD() do, for free(). NULL: SHA-1 is not available. */
static char *password_hash_native(const char *password, size_t len)
{
    uint8_t digest[LS_SHA1_SIZE];

    if (!ls_sha1(password, len, digest) || !ls_sha1(digest, sizeof(digest), digest)) {
        return NULL;
    }
    char *text = ls_alloc(2 + 2 * sizeof(digest));
    text[0] = '*';
    for (size_t i = 0; i < sizeof(digest); i++) {
        snprintf(text + 1 + 2 * i, 3, "%02X", digest[i]);
    }
    return text;
}

/* The hash of MySQL 3.23, which ignores blanks and tabs. */
static char *password_hash_old(const char *password, size_t len)
{
    uint32_t first = 0x50305735, second = 0x12345671, sum = 7;
    char *text = ls_alloc(OLD_SIZE);

    for (size_t i = 0; i < len; i++) {
        const uint8_t byte = (uint8_t)password[i];

        if (byte != ' ' && byte != '\t') {
            first ^= ((first & 63) + sum) * byte + (first << 8);
            second += (second << 8) ^ first;
            sum += byte;
        }
    }
    snprintf(text, OLD_SIZE, "%08" PRIx32 "%08" PRIx32, first & INT32_MAX, second & INT32_MAX);
    return text;
}

/* ---- queries ---- */

struct question {
    const char *query;
    char *answer;
    bool is_answered;
};

static void take_first(void *ctx, const struct ls_own_row *row)
{
    const struct question *q = ctx;

    ls_text_copy(q->answer, LS_PLUGIN_NAME_SIZE, row->values[0] != NULL ? row->values[0] : "");
}

static void *run_query(void *arg)
{
    struct question *q = arg;
    struct ls_own_session s;

    q->is_answered =
        ls_own_session_open(&s) && ls_own_session_query(&s, q->query, take_first, q) == 0;
    ls_own_session_close(&s);
    return NULL;
}

/* Copies the one value of a query, or "". It runs on another thread, because this one's connection
 * is in the middle of its statement. */
static bool ask(const char *query, char answer[LS_PLUGIN_NAME_SIZE])
{
    struct question q = {query, answer, false};
    ls_thread thread;

    answer[0] = '\0';
    if (ls_own_session_known() && ls_thread_start(&thread, "ls-accounts", run_query, &q)) {
        ls_thread_join(thread);
    }
    return q.is_answered;
}

/* A server without the SQL service cannot be asked at all. */
bool ls_password_plugins_prefer_old(bool *prefers)
{
    return ls_session_prefers_old_passwords(prefers) || !ls_own_session_known();
}

/* A library stays loaded if its plugin is switched off. */
static bool may_be_active(const char *plugin)
{
    char query[QUERY_SIZE], name[LS_SQL_LITERAL_SIZE], status[LS_PLUGIN_NAME_SIZE];

    snprintf(query, sizeof(query),
             "SELECT PLUGIN_STATUS FROM information_schema.PLUGINS WHERE PLUGIN_NAME = %s AND "
             "PLUGIN_STATUS = 'ACTIVE'",
             ls_sql_literal(plugin, name));
    return !ask(query, status) || status[0] != '\0';
}

bool ls_password_plugins_lack(const char *plugin)
{
    return !may_be_active(plugin);
}

bool ls_password_plugins_digest_login(const char *user, const char *host,
                                      char digest[LS_PLUGIN_NAME_SIZE])
{
    char query[QUERY_SIZE], user_text[LS_SQL_LITERAL_SIZE], host_text[LS_SQL_LITERAL_SIZE];

    snprintf(query, sizeof(query),
             "SELECT SQL_NO_CACHE SHA2(Priv, 256) FROM mysql.global_priv WHERE User = %s AND "
             "LOWER(Host) = LOWER(%s)",
             ls_sql_literal(user, user_text), ls_sql_literal(host, host_text));
    return strlen(user) <= NAME_SIZE && strlen(host) <= NAME_SIZE && ask(query, digest);
}

/* The server takes the first plugin that has passwords. In the list auth_or, an empty element
 * stands for the account's main plugin. */
bool ls_password_plugins_of_account(const char *user, const char *host,
                                    char plugin[LS_PLUGIN_NAME_SIZE], bool *is_later)
{
    char answer[LS_PLUGIN_NAME_SIZE], query[QUERY_SIZE], user_text[LS_SQL_LITERAL_SIZE],
        host_text[LS_SQL_LITERAL_SIZE];

    if (strlen(user) > NAME_SIZE || strlen(host) > NAME_SIZE) {
        return false;
    }
    snprintf(query, sizeof(query),
             "SELECT SQL_NO_CACHE CONCAT(place > 1, IF(JSON_LENGTH(Priv, '$.auth_or') > 1 OR "
             "JSON_VALUE(Priv, '$.plugin') NOT IN ('" LS_PLUGIN_NATIVE_PASSWORD
             "', '" LS_PLUGIN_OLD_PASSWORD "'), IFNULL(name, JSON_VALUE(Priv, '$.plugin')), '')) "
             "FROM mysql.global_priv, JSON_TABLE(IFNULL(JSON_EXTRACT(Priv, '$.auth_or'), '[{}]'), "
             "'$[*]' COLUMNS (place FOR ORDINALITY, name TEXT CHARSET utf8mb4 COLLATE utf8mb4_bin "
             "PATH '$.plugin')) AS plugins WHERE User = %s AND LOWER(Host) = LOWER(%s) AND "
             "IFNULL(name, JSON_VALUE(Priv, '$.plugin')) NOT IN ('unix_socket', 'pam', 'gssapi') "
             "ORDER BY place LIMIT 1",
             ls_sql_literal(user, user_text), ls_sql_literal(host, host_text));
    const bool is_known = ask(query, answer);
    *is_later = answer[0] == '1';
    ls_text_copy(plugin, LS_PLUGIN_NAME_SIZE, answer + (answer[0] != '\0'));
    return is_known;
}

/* ---- declarations ---- */

/* Calls fn for each list of declarations, which ends with an empty one. */
static void each_list(ls_library_symbol_fn *fn, void *ctx)
{
    ls_libraries_each_with(DECLARATIONS, fn, ctx);
    for (const void *const *at = ls_symbols.optional_plugins; at != NULL && *at != NULL; at++) {
        fn(ctx, *at);
    }
}

/* ---- hashes ---- */

struct hashing {
    const char *plugin;
    const char *password; /* NULL: no hash is wanted */
    size_t len;
    char *hash;
    bool takes_passwords;
};

static void hash_by_list(void *ctx, const void *declarations)
{
    struct hashing *h = ctx;

    for (const struct ls_server_declaration *d = declarations; d->info != NULL; d++) {
        const struct ls_server_authentication *info = d->info;

        if (d->type != LS_MYSQL_AUTHENTICATION_PLUGIN || strcasecmp(d->name, h->plugin) != 0 ||
            info->version < LS_AUTHENTICATION_WITH_HASH || info->hash == NULL) {
            continue;
        }
        h->takes_passwords = true;
        for (int i = 0; i < HASH_ATTEMPTS && h->password != NULL && h->hash == NULL; i++) {
            char hash[HASH_SIZE];
            size_t len = sizeof(hash) - 1;

            if (info->hash(h->password, h->len, hash, &len) == 0 && len < sizeof(hash) &&
                ls_passwords_hash_is_plain(hash, len)) {
                h->hash = memcpy(ls_alloc(len + 1), hash, len);
            }
        }
    }
}

char *ls_password_plugins_hash(const char *plugin, const char *password, size_t len)
{
    struct hashing h = {.plugin = plugin, .password = password, .len = len};

    if (strcasecmp(plugin, LS_PLUGIN_NATIVE_PASSWORD) == 0) {
        return password_hash_native(password, len);
    }
    if (strcasecmp(plugin, LS_PLUGIN_OLD_PASSWORD) == 0) {
        return password_hash_old(password, len);
    }
    each_list(hash_by_list, &h);
    return h.hash;
}

static bool takes_passwords(const char *plugin)
{
    struct hashing h = {.plugin = plugin};

    each_list(hash_by_list, &h);
    return h.takes_passwords || strcasecmp(plugin, LS_PLUGIN_NATIVE_PASSWORD) == 0 ||
           strcasecmp(plugin, LS_PLUGIN_OLD_PASSWORD) == 0;
}

/* ---- validation ---- */

struct validating {
    struct ls_server_text user, host, password;
    char *plugin;
    enum ls_validation result;
};

static bool is_validator(const struct ls_server_declaration *d)
{
    return d->type == LS_VALIDATION_PLUGIN && may_be_active(d->name);
}

static void find_validator(void *is_found, const void *declarations)
{
    for (const struct ls_server_declaration *d = declarations; d->info != NULL; d++) {
        *(bool *)is_found = *(bool *)is_found || is_validator(d);
    }
}

bool ls_password_plugins_may_validate(void)
{
    bool is_found = false;

    each_list(find_validator, &is_found);
    return is_found;
}

enum ls_validation ls_password_plugins_validate_hash(const char *plugin)
{
    char is_strict[LS_PLUGIN_NAME_SIZE];

    if (!ls_password_plugins_may_validate() || !takes_passwords(plugin) ||
        ls_statement_session_follows_primary()) {
        return LS_VALIDATION_PASSED;
    }
    return !ask("SELECT @@global.strict_password_validation", is_strict) ? LS_VALIDATION_UNKNOWN
           : strcmp(is_strict, "0") == 0                                 ? LS_VALIDATION_PASSED
                                                                         : LS_VALIDATION_REJECTED;
}

static void validate_by_list(void *ctx, const void *declarations)
{
    struct validating *v = ctx;

    for (const struct ls_server_declaration *d = declarations; d->info != NULL; d++) {
        const struct ls_server_validation *info = d->info;

        if (v->result != LS_VALIDATION_PASSED || !is_validator(d)) {
            continue;
        }
        ls_text_copy(v->plugin, LS_PLUGIN_NAME_SIZE, d->name);
        if (strcmp(d->name, "simple_password_check") != 0 &&
            strcmp(d->name, "cracklib_password_check") != 0) {
            v->result = LS_VALIDATION_UNKNOWN;
        } else if (info->validate(&v->user, &v->password, &v->host) != 0) {
            v->result = LS_VALIDATION_REJECTED;
        }
    }
}

/* A plugin warns the client of each fault, and will do so again when the server asks it. */
enum ls_validation ls_password_plugins_validate(const char *user, const char *host,
                                                const char *password, size_t len,
                                                char plugin[LS_PLUGIN_NAME_SIZE])
{
    static const atomic_bool swallows = true;
    struct validating v = {
        {user, strlen(user)}, {host, strlen(host)}, {password, len}, plugin, LS_VALIDATION_PASSED};
    struct ls_error_watch watch;

    plugin[0] = '\0';
    ls_hidden_error_begin(&watch);
    watch.swallows = &swallows;
    each_list(validate_by_list, &v);
    (void)ls_hidden_error_end(&watch);
    return v.result;
}
