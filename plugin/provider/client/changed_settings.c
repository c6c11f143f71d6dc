/* See changed_settings.h. A set of variables is kept as the traits of the tables that may read one.
 */
#include "plugin/provider/client/changed_settings.h"

#include "plugin/provider/mariadb/server/abi/mirror.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/formula_tables.h"
#include "plugin/provider/mariadb/server/session/client_text.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/mariadb/server/session/formula_settings.h"
#include "plugin/provider/mariadb/server/session/variables.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/sql/assignments.h"

#include "certification/traits/traits.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define NEW_TABLE (UINT32_C(1) << 31)  /* stands for the table of a CREATE TABLE ... SELECT */
#define TIME_LIMIT (UINT32_C(1) << 30) /* stands for max_statement_time */
#define STALE_GTID (UINT32_C(1) << 29) /* the server has left it the GTID of failed DDL */
#define NEW_PATH (UINT32_C(1) << 28)   /* stands for a path that has yet to be read */
#define KEPT (UINT32_C(1) << 27)       /* stands for a setting that an open table keeps */
#define ODD_DATES (UINT32_C(1) << 26)  /* stands for the sql_mode ALLOW_INVALID_DATES */

#define NO_CHANGE                                                                                  \
    "Refused, and no node has changed. A generated column may depend on a setting such as "        \
    "div_precision_increment or default_regex_flags, which "
#define CANNOT_SEND "Without patches (server.patches), this node cannot send it. "

static const char by_session[] = NO_CHANGE "this connection has set. " CANNOT_SEND
                                           "Write from a new connection that does not set it";
static const char by_global[] =
    NO_CHANGE "SET GLOBAL has changed. " CANNOT_SEND
              "Put its value into the option file of each node, and restart this one";
static const char by_other[] =
    "Refused, and no node has changed. The open table may have another connection's value of a "
    "setting such as div_precision_increment, on which a generated column may depend. Repeat the "
    "statement";

struct changer {
    struct changer *next;
    unsigned long connection_id;
    uint32_t traits;
    char *path; /* as it was last read; NULL: it has not been */
};

static ls_mutex lock = LS_MUTEX_STATIC;
static struct changer *changers;
static atomic_bool has_changers;
/* Appliers, older sessions and open tables keep the former value, so this lasts. */
static _Atomic uint32_t of_globals;

static atomic_bool was_any_set; /* by any statement since the start */
/* The query ids of this thread's statements. */
static thread_local struct {
    unsigned long long opener; /* its end must close a table; 0: none */
    unsigned long long locker; /* the last one that has locked any table */
    bool has_warned;           /* the present one */
} statements;

/* ---- what a text sets ---- */

struct reading {
    unsigned scopes;
    uint32_t traits;
};

/* The server prints no option that such a variable has given to a new table. */
static bool may_shape_table(const struct ls_lexer *name)
{
    const struct ls_variables *all = ls_variables_list();

    for (const struct ls_variable *v = all->list; v < all->list + all->count; v++) {
        if (v->kind == LS_SETTINGS_OF_STATEMENTS && ls_lexer_is(name, v->name)) {
            return !ls_settings_spare_new_table(v->name);
        }
    }
    return ls_lexer_is(
        name, "innodb_strict_mode|innodb_compression_default|innodb_default_encryption_key_id");
}

static bool may_be_read(const struct ls_lexer *name)
{
    const struct ls_variables *all = ls_variables_list();

    for (const struct ls_variable *v = all->list; v < all->list + all->count; v++) {
        if (v->kind == LS_SETTINGS_OF_EXPRESSIONS && ls_lexer_is(name, v->name)) {
            return true;
        }
    }
    /* An alias, and those of a server that cannot list its variables. */
    return ls_lexer_is(name, "old|old_mode|default_week_format");
}

static const struct ls_variable *path_variable(void)
{
    return ls_variables_find(ls_variables_list(), LS_SETTINGS_PATH);
}

static void note_name(void *ctx, const struct ls_lexer *name, enum ls_assignment_scope scope)
{
    struct reading *r = ctx;

    if ((scope & r->scopes) != 0 && ls_lexer_is(name, "max_statement_time")) {
        r->traits |= TIME_LIMIT;
    } else if ((scope & r->scopes) != 0 && ls_lexer_is(name, LS_SETTINGS_PATH)) {
        r->traits |= path_variable() != NULL ? NEW_PATH : 0;
    } else if ((scope & r->scopes) != 0) {
        const uint32_t kept = ls_formula_settings_trait_of(name);

        r->traits |= kept != 0               ? kept | KEPT
                     : may_be_read(name)     ? LS_TRAIT_SETTING_COLUMN
                     : may_shape_table(name) ? NEW_TABLE
                                             : 0;
    }
}

static uint32_t set_in(const char *text, size_t len, bool is_one, unsigned scopes)
{
    struct reading r = {.scopes = scopes};

    ls_assignments_each(&(struct ls_sql_text){text, len, 0}, is_one, note_name, &r);
    if ((r.traits & ~(NEW_TABLE | TIME_LIMIT | NEW_PATH)) != 0) {
        atomic_store(&was_any_set, true);
    }
    return r.traits;
}

static uint32_t set_for_statement(void)
{
    size_t len = 0;
    char *text = ls_client_text(&len);
    const uint32_t traits = text != NULL ? set_in(text, len, true, LS_SET_STATEMENT) : 0;

    free(text);
    return traits;
}

static void note_global(void *ctx, const struct ls_own_row *row)
{
    const struct ls_lexer name = ls_lexer_of(row->values[0] != NULL ? row->values[0] : "");

    note_name(ctx, &name, LS_SET_GLOBAL);
}

/* Any account can send a text that only looks like SET GLOBAL, so the server has the last word. */
static uint32_t confirm_globals(uint32_t traits)
{
    static const char head[] = "SELECT variable_name FROM information_schema.system_variables "
                               "WHERE global_value_origin = 'SQL' AND variable_name IN "
                               "('OLD', 'CHARACTER_SET_COLLATIONS'";
    struct reading r = {.scopes = LS_SET_GLOBAL};
    struct ls_edit query = {};

    if (ls_variables_list()->count == 0) {
        return traits;
    }
    ls_edit_append(&query, head, strlen(head));
    ls_variables_append_names(&query, ls_variables_list(), LS_SETTINGS_OF_SESSION);
    ls_edit_append(&query, ")", 1);
    const unsigned error = ls_local_sql_ask(query.text, LS_PATIENT, note_global, &r);
    free(query.text);
    return error == 0 ? traits & r.traits : traits;
}

/* ---- the connections ---- */

/* Returns the link to its entry, or the end of the list. The lock is held. */
static struct changer **find(unsigned long connection_id)
{
    struct changer **at = &changers;

    while (*at != NULL && (*at)->connection_id != connection_id) {
        at = &(*at)->next;
    }
    return at;
}

static void add_to_session(uint32_t traits)
{
    if (traits == 0) {
        return;
    }
    const unsigned long id = ls_server_connection_id();
    ls_mutex_lock(&lock);
    struct changer **at = find(id);
    if (*at == NULL) {
        *at = ls_alloc(sizeof(**at));
        (*at)->connection_id = id;
    }
    (*at)->traits |= traits;
    atomic_store(&has_changers, true);
    ls_mutex_unlock(&lock);
}

static uint32_t of_session(void)
{
    if (!atomic_load(&has_changers)) {
        return 0;
    }
    const unsigned long id = ls_server_connection_id();
    ls_mutex_lock(&lock);
    const struct changer *c = *find(id);
    const uint32_t traits = c != NULL ? c->traits : 0;
    ls_mutex_unlock(&lock);
    return traits;
}

void ls_changed_settings_forget(unsigned long connection_id)
{
    if (!atomic_load(&has_changers)) {
        return;
    }
    ls_mutex_lock(&lock);
    struct changer **at = find(connection_id), *c = *at;
    if (c != NULL) {
        *at = c->next;
        free(c->path);
        free(c);
    }
    atomic_store(&has_changers, changers != NULL);
    ls_mutex_unlock(&lock);
}

/* ---- the path ---- */

/* Returns a copy of the path that was last read, or NULL. */
static char *known_path(void)
{
    const unsigned long id = ls_server_connection_id();

    ls_mutex_lock(&lock);
    const struct changer *c = *find(id);
    char *path = c != NULL && c->path != NULL ? ls_strdup(c->path) : NULL;
    ls_mutex_unlock(&lock);
    return path;
}

/* After SET GLOBAL a session has the former value or the new one. */
static bool has_unread_path(void)
{
    if ((of_session() & NEW_PATH) != 0) {
        return true;
    }
    if ((atomic_load(&of_globals) & NEW_PATH) == 0) {
        return false;
    }
    char *path = known_path();
    const bool is_unread = path == NULL;
    free(path);
    return is_unread;
}

/* NULL marks it as unread. */
static void store_path(const char *path)
{
    const unsigned long id = ls_server_connection_id();

    add_to_session(NEW_PATH);
    ls_mutex_lock(&lock);
    struct changer *c = *find(id);
    free(c->path);
    c->path = path != NULL ? ls_strdup(path) : NULL;
    c->traits &= path != NULL ? ~NEW_PATH : UINT32_MAX;
    ls_mutex_unlock(&lock);
}

static void take_path(void *path, const struct ls_own_row *row)
{
    *(char **)path = ls_strdup(row->values[0] != NULL ? row->values[0] : "");
}

/* The server orders a view, routine or trigger while it holds locks, which a query would release.
 * So the session is read before its statement begins. That query begins a statement too. */
static void read_path(const char *text, size_t len)
{
    static const char query[] = "SET STATEMENT wsrep_sync_wait = 0 FOR "
                                "SELECT CAST(@@SESSION.`" LS_SETTINGS_PATH "` AS BINARY) LIMIT 1";
    struct ls_lexer s = ls_lexer_begin(&(struct ls_sql_text){text, len, 0});
    char *path = NULL;

    if (has_unread_path() && !ls_server_holds_table_locks() && ls_own_session_known() &&
        ls_lexer_seek(&s, "CREATE|ALTER|EXECUTE")) {
        (void)ls_own_session_query_here(query, take_path, (void *)&path);
        store_path(path);
        free(path);
    }
}

char *ls_changed_settings_path(void)
{
    const struct ls_variable *v = path_variable();
    struct ls_variable_values global = {};

    if (v == NULL || has_unread_path()) {
        return NULL;
    }
    char *path = known_path();
    if (path == NULL &&
        ls_variables_read(&(struct ls_variables){1, (struct ls_variable *)v}, LS_VARIABLES_GLOBAL,
                          v->kind, &global) &&
        global.count > 0) {
        path = ls_strdup(global.of[0]);
    }
    ls_variable_values_free(&global);
    return path;
}

/* ---- the events ---- */

void ls_changed_settings_note_failed_ddl(void)
{
    if (ls_server_gtid_mode() && ls_own_session_known() && !ls_description_is_of_replica()) {
        add_to_session(STALE_GTID);
    }
}

/* Does what ls_binlog_drop_gtid() does with patches. A query would clear the statement's error, so
 * this waits for the next one. Under LOCK TABLES it would reach another session. */
static void drop_gtid(void)
{
    if ((of_session() & STALE_GTID) == 0 || ls_server_holds_table_locks()) {
        return;
    }
    const unsigned long id = ls_server_connection_id();
    ls_mutex_lock(&lock);
    (*find(id))->traits &= ~STALE_GTID;
    ls_mutex_unlock(&lock);
    (void)ls_own_session_query_here("SET gtid_seq_no = 0, gtid_domain_id = DEFAULT", NULL, NULL);
}

void ls_changed_settings_catch_up(const char *text, size_t len)
{
    drop_gtid();
    read_path(text, len);
}

/* The mode may be set through a variable or a prepared text, so any statement counts. */
static bool names_invalid_dates(const char *text, size_t len)
{
    static const char before[] = "ALLOW", after[] = "_INVALID_DATES";

    for (const char *at = text, *end = text + len;
         (at = memchr(at, '_', (size_t)(end - at))) != NULL; at++) {
        if ((size_t)(at - text) >= strlen(before) && (size_t)(end - at) >= strlen(after) &&
            strncasecmp(at, after, strlen(after)) == 0 &&
            strncasecmp(at - strlen(before), before, strlen(before)) == 0) {
            return true;
        }
    }
    return false;
}

/* A program hides the text that has called it. Under LOCK TABLES no statement reports a lock. */
void ls_changed_settings_begin(const char *text, size_t len)
{
    const uint32_t for_any = set_in(text, len, false, LS_SET_PROGRAM | LS_SET_STATEMENT);

    statements.has_warned = false;
    add_to_session((for_any & TIME_LIMIT) | (names_invalid_dates(text, len) ? ODD_DATES : 0));
    if ((for_any & ~TIME_LIMIT) != 0) {
        struct ls_lexer s = ls_lexer_begin(&(struct ls_sql_text){text, len, 0});
        const bool may_lock =
            ls_server_holds_table_locks() || ls_lexer_seek(&s, "LOCK TABLE|LOCK TABLES");

        add_to_session(may_lock ? for_any : set_in(text, len, false, LS_SET_PROGRAM));
    }
}

bool ls_changed_settings_shape_table(void)
{
    return ((atomic_load(&of_globals) | of_session() | set_for_statement()) & NEW_TABLE) != 0;
}

void ls_changed_settings_note_timeout(void)
{
    add_to_session(TIME_LIMIT);
}

bool ls_changed_settings_may_time_out(void)
{
    return ls_mirror_had_time_limit() || (of_session() & TIME_LIMIT) != 0;
}

bool ls_changed_settings_may_allow_invalid_dates(void)
{
    return ls_mirror_had_invalid_dates() || (of_session() & ODD_DATES) != 0;
}

void ls_changed_settings_note_warning(void)
{
    statements.has_warned = true;
}

bool ls_changed_settings_has_warned(void)
{
    return statements.has_warned;
}

bool ls_changed_settings_concern_reads(void)
{
    return atomic_load(&was_any_set);
}

const char *ls_changed_settings_lock(unsigned long long query_id, uint32_t traits, bool writes)
{
    const uint32_t read = ls_formula_tables_settings(traits);

    statements.locker = query_id;
    if (read == 0) {
        return NULL;
    }
    const bool may_be_foreign = ls_formula_tables_note_use();
    const uint32_t for_statement = set_for_statement();
    const uint32_t changed = for_statement | of_session() | atomic_load(&of_globals);

    if (may_be_foreign || ((changed & KEPT) != 0 && (changed & read) != 0)) {
        statements.opener = query_id;
    }
    return !writes                       ? NULL
           : (for_statement & read) != 0 ? by_session
           : may_be_foreign              ? by_other
                                         : NULL;
}

/* Whether the statement is known to have opened no table that it has not locked. One that is only
 * prepared locks none. */
static bool has_reported_tables(unsigned long long query_id, const char *text, size_t len)
{
    struct ls_lexer s = ls_lexer_begin(&(struct ls_sql_text){text, len, 0});

    if (ls_lexer_is(&s, "BEGIN|START TRANSACTION|COMMIT|ROLLBACK|SAVEPOINT|RELEASE|USE|"
                        "SHOW GLOBAL|SHOW SESSION|SHOW STATUS|SHOW VARIABLES|SHOW WARNINGS")) {
        return true;
    }
    if (statements.locker < query_id) {
        return ls_lexer_is(&s, "SET|SELECT|DO") && !ls_lexer_seek(&s, "FROM|FOR");
    }
    return ls_lexer_is(&s, "SELECT|WITH|INSERT|REPLACE|UPDATE|DELETE") &&
           !ls_lexer_seek(&s, "information_schema|`information_schema`|sys|`sys`");
}

/* An open table keeps the settings of the session that has opened it, also for later ones and for
 * appliers (formula_settings.h). */
static void close_opened(unsigned long long query_id, const char *text, size_t len, bool has_failed)
{
    /* A trigger's statements have later ids. */
    const bool has_opened = statements.opener != 0 && query_id <= statements.opener;
    const uint32_t changed = atomic_load(&was_any_set)
                                 ? of_session() | atomic_load(&of_globals) |
                                       set_in(text, len, true, LS_SET_STATEMENT | LS_SET_PROGRAM)
                                 : 0;

    if (has_opened) {
        statements.opener = 0;
    }
    if (has_opened ||
        ((changed & KEPT) != 0 && (has_failed || !has_reported_tables(query_id, text, len)))) {
        ls_formula_tables_note_foreign();
    }
}

void ls_changed_settings_end(unsigned long long query_id, const char *text, size_t len,
                             bool has_failed)
{
    statements.has_warned = false;
    add_to_session(set_in(text, len, true, LS_SET_SESSION));
    const uint32_t global = has_failed ? 0 : set_in(text, len, true, LS_SET_GLOBAL);
    if ((global & ~TIME_LIMIT) != 0) {
        atomic_fetch_or(&of_globals, confirm_globals(global));
    }
    close_opened(query_id, text, len, has_failed);
}

const char *ls_changed_settings_refusal(uint32_t traits)
{
    return (atomic_load(&of_globals) & traits) != 0 ? by_global
           : (of_session() & traits) != 0           ? by_session
                                                    : NULL;
}
