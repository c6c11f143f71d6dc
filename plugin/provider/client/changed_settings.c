/* See changed_settings.h. A set of variables is kept as the traits of the tables that may read one.
 */
#include "plugin/provider/client/changed_settings.h"

#include "plugin/provider/mariadb/server/abi/mirror.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/client_text.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/mariadb/server/session/variable_list.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/sql/assignments.h"

#include "certification/traits/traits.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>

#define NEW_TABLE (UINT32_C(1) << 31)  /* stands for the table of a CREATE TABLE ... SELECT */
#define TIME_LIMIT (UINT32_C(1) << 30) /* stands for max_statement_time */
#define STALE_GTID (UINT32_C(1) << 29) /* the server has left it the GTID of failed DDL */

#define NO_CHANGE                                                                                  \
    "Refused, and no node has changed. A generated column may depend on a setting such as "        \
    "div_precision_increment or default_regex_flags, which "
#define CANNOT_SEND "Without patches (server.patches), this node cannot send it. "

static const char by_session[] = NO_CHANGE "this connection has set. " CANNOT_SEND
                                           "Write from a new connection that does not set it";
static const char by_global[] =
    NO_CHANGE "SET GLOBAL has changed. " CANNOT_SEND
              "Put its value into the option file of each node, and restart this one";

struct changer {
    struct changer *next;
    unsigned long connection_id;
    uint32_t traits;
};

static ls_mutex lock = LS_MUTEX_STATIC;
static struct changer *changers;
static atomic_bool has_changers;
/* Appliers, older sessions and open tables keep the former value, so this lasts. */
static _Atomic uint32_t of_globals;

static atomic_bool was_any_set; /* by any statement since the start */
/* The query id of this thread's statement, if its end must close a table. */
static thread_local unsigned long long opener;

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
    return ls_lexer_is(name, "old|old_mode|old_passwords|default_regex_flags|default_week_format");
}

static void note_name(void *ctx, const struct ls_lexer *name, enum ls_assignment_scope scope)
{
    struct reading *r = ctx;

    if ((scope & r->scopes) != 0 && ls_lexer_is(name, "max_statement_time")) {
        r->traits |= TIME_LIMIT;
    } else if ((scope & r->scopes) != 0) {
        r->traits |= ls_lexer_is(name, "div_precision_increment") ? LS_TRAIT_DIVIDING_COLUMN
                     : may_be_read(name)                          ? LS_TRAIT_SETTING_COLUMN
                     : may_shape_table(name)                      ? NEW_TABLE
                                                                  : 0;
    }
}

static uint32_t set_in(const char *text, size_t len, bool is_one, unsigned scopes)
{
    struct reading r = {.scopes = scopes};

    ls_assignments_each(&(struct ls_sql_text){text, len, 0}, is_one, note_name, &r);
    if ((r.traits & ~(NEW_TABLE | TIME_LIMIT)) != 0) {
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
                               "WHERE global_value_origin = 'SQL' AND variable_name IN ('OLD'";
    struct reading r = {.scopes = LS_SET_GLOBAL};
    struct ls_edit query = {};

    if (ls_variables_list()->count == 0) {
        return traits;
    }
    ls_edit_append(&query, head, strlen(head));
    ls_variables_append_names(&query, LS_SETTINGS_OF_SESSION);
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
        free(c);
    }
    atomic_store(&has_changers, changers != NULL);
    ls_mutex_unlock(&lock);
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

/* A program hides the text that has called it. Under LOCK TABLES no statement reports a lock. */
void ls_changed_settings_begin(const char *text, size_t len)
{
    const uint32_t for_any = set_in(text, len, false, LS_SET_PROGRAM | LS_SET_STATEMENT);

    drop_gtid();
    add_to_session(for_any & TIME_LIMIT);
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

bool ls_changed_settings_concern_reads(void)
{
    return atomic_load(&was_any_set);
}

const char *ls_changed_settings_lock(unsigned long long query_id, uint32_t traits, bool writes)
{
    if ((traits & (LS_TRAIT_DIVIDING_COLUMN | LS_TRAIT_SETTING_COLUMN)) == 0 ||
        (traits & (LS_TRAIT_STORED_COLUMN | LS_TRAIT_VIRTUAL_INDEX)) == 0) {
        return NULL;
    }
    const uint32_t for_statement = set_for_statement() & traits;

    if (((for_statement | of_session()) & traits) != 0) {
        opener = query_id;
    }
    return writes && for_statement != 0 ? by_session : NULL;
}

/* An open table keeps the precision and the compiled patterns of the session that has opened it,
 * also for later ones and for appliers. This FLUSH closes the unused tables, and waits for none. */
void ls_changed_settings_end(unsigned long long query_id, const char *text, size_t len,
                             bool has_failed)
{
    add_to_session(set_in(text, len, true, LS_SET_SESSION));
    const uint32_t global = has_failed ? 0 : set_in(text, len, true, LS_SET_GLOBAL);
    if ((global & ~TIME_LIMIT) != 0) {
        atomic_fetch_or(&of_globals, confirm_globals(global));
    }
    if (query_id <= opener && opener != 0) { /* a trigger's statements have later ids */
        opener = 0;
        (void)ls_local_sql_ask("FLUSH LOCAL TABLES", LS_HURRIED, NULL, NULL);
    }
}

const char *ls_changed_settings_refusal(uint32_t traits)
{
    return (atomic_load(&of_globals) & traits) != 0 ? by_global
           : (of_session() & traits) != 0           ? by_session
                                                    : NULL;
}
