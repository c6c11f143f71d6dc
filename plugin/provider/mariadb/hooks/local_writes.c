/* Every row reaches its storage engine through a slot of the handler's virtual table, whether the
 * statement names the table or gets there by a view, a join or a trigger. So this wraps those slots
 * for each engine that keeps rows on the node. The server's internal temporary tables use the same
 * slots, so each wrapper begins with the kind of table.
 *
 * The server ignores a failure of the provider's desync, and executes the RSU statement anyway. So
 * RSU is refused where the variable is set. */
#include "plugin/provider/mariadb/hooks/local_writes.h"

#include "plugin/provider/mariadb/hooks/handler_slots.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/slot_table.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/checks/unreplicated.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/session/outsiders.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/server/constants.h"
#include "plugin/sql/local_writes.h"

#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/text.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <string.h>

constexpr size_t ENGINE_SIZE = 65;
constexpr size_t CLASSES_MAX = 256; /* a plugin that is installed again can add one */

/* What the handlers with this virtual table did before. */
struct usual {
    ls_slot_function **table;
    char engine[ENGINE_SIZE];
    int (*write)(void *handler, const void *row);
    int (*update)(void *handler, const void *before, const void *after);
    int (*remove)(void *handler, const void *row);
    int (*remove_all)(void *handler);
    int (*lock)(void *handler, void *thd, int type);
    int (*begin_statement)(void *handler, void *thd, int type);
};

static struct usual classes[CLASSES_MAX];
static _Atomic size_t class_count;
static ls_mutex lock = LS_MUTEX_STATIC; /* for wrapping */
static bool (*_Atomic cluster_refuses)(void);
static const struct ls_local_writes_follower *_Atomic follower;

static size_t writes_at;    /* the slot from which LS_TO_WRITE and its like count, in each table */
static size_t statement_at; /* that of start_stmt() */

static bool wrap_engines(void);

static const struct usual *usual_of(const void *handler)
{
    const void *table = ((const struct ls_server_handler *)handler)->functions;
    const struct usual *u = classes, *end = classes + atomic_load(&class_count);

    while (u < end && (const void *)u->table != table) {
        u++;
    }
    LS_ASSERT(u < end);
    return u;
}

static bool refuses_now(void)
{
    bool (*fn)(void) = atomic_load(&cluster_refuses);

    return fn != NULL && fn();
}

/* A TOI statement and an applier are not local. The provider's own sessions have the id 0. */
static bool is_client(void *connection)
{
    return connection != NULL && ls_symbols.replicates(connection) &&
           ls_symbols.is_local(connection) && ls_symbols.thread_id(connection) != 0;
}

/* A temporary MERGE table can have permanent parts, and writes them past their handlers. */
static ls_slot_function **_Atomic merge_table;

static bool is_refused(const void *handler, struct ls_piece name[2])
{
    const enum ls_open_table_kind kind = ls_open_table_name(handler, name);
    const bool lasts =
        kind == LS_OPEN_TABLE_PERMANENT ||
        (kind == LS_OPEN_TABLE_TEMPORARY && usual_of(handler)->table == atomic_load(&merge_table));

    return lasts && refuses_now() &&
           (is_client(ls_server_connection()) || ls_outsiders_include_me()) &&
           ls_local_write_is_refused(name[0].data, name[1].data,
                                     ls_session_command() == LS_COMMAND_ROWS);
}

static int fail(const struct ls_piece name[2])
{
    char text[LS_LOCAL_WRITE_TEXT_SIZE];

    ls_local_write_word(name[0].data, name[1].data, LS_LOCAL_WRITE_ROWS, text);
    (void)ls_server_fail_statement(text);
    return LS_HA_ERR_INTERNAL_ERROR;
}

/* Passes on the result of a change. A duplicate key leaves the table as it was. */
static int note_change(const struct ls_piece name[2], int result)
{
    const struct ls_local_writes_follower *f = atomic_load(&follower);

    if (f != NULL && name[1].len > 0 && result != LS_HA_ERR_FOUND_DUPP_KEY) {
        f->has_changed();
    }
    return result;
}

/* INSTALL PLUGIN writes its row when the plugin has started, on each node that executes it. */
static int write_row(void *handler, const void *row)
{
    ls_slot_note(LS_SLOT_OTHER_WRITE);
    struct ls_piece name[2] = {{"", 0}, {"", 0}};

    if (is_refused(handler, name)) {
        return fail(name);
    }
    if (name[1].len == strlen("plugin") && strcmp(name[1].data, "plugin") == 0 &&
        strcmp(name[0].data, "mysql") == 0) {
        (void)wrap_engines();
    }
    return note_change(name, usual_of(handler)->write(handler, row));
}

/* Returns the error for an update or a deletion, or 0. */
static int check_change(const void *handler, struct ls_piece name[2])
{
    if (is_refused(handler, name)) {
        return fail(name);
    }
    return ls_unreplicated_may_change(name[0].data, name[1].data) ? 0 : LS_HA_ERR_INTERNAL_ERROR;
}

static int update_row(void *handler, const void *before, const void *after)
{
    ls_slot_note(LS_SLOT_OTHER_UPDATE);
    struct ls_piece name[2] = {{"", 0}, {"", 0}};
    const int error = check_change(handler, name);

    return error != 0 ? error
                      : note_change(name, usual_of(handler)->update(handler, before, after));
}

static int delete_row(void *handler, const void *row)
{
    ls_slot_note(LS_SLOT_OTHER_DELETE);
    struct ls_piece name[2] = {{"", 0}, {"", 0}};
    const int error = check_change(handler, name);

    return error != 0 ? error : note_change(name, usual_of(handler)->remove(handler, row));
}

/* After this result the server deletes row by row, so an empty table gives no error. */
static int delete_all_rows(void *handler)
{
    ls_slot_note(LS_SLOT_OTHER_DELETE_ALL);
    struct ls_piece name[2] = {{"", 0}, {"", 0}};

    return is_refused(handler, name) ? LS_HA_ERR_WRONG_COMMAND
                                     : note_change(name, usual_of(handler)->remove_all(handler));
}

static bool may_write(const void *handler, bool was_locked)
{
    const struct ls_local_writes_follower *f = atomic_load(&follower);
    struct ls_piece name[2];
    struct ls_table_name n;

    if (f == NULL || ls_server_connection() == NULL ||
        ls_open_table_name(handler, name) != LS_OPEN_TABLE_PERMANENT) {
        return true;
    }
    ls_text_copy(n.db, sizeof(n.db), name[0].data);
    ls_text_copy(n.table, sizeof(n.table), name[1].data);
    return f->will_write(&n, usual_of(handler)->engine, was_locked);
}

static int begin_statement(void *handler, void *thd, int type)
{
    ls_slot_note(LS_SLOT_OTHER_STATEMENT);
    return type >= LS_TL_WRITE_ALLOW_WRITE && !may_write(handler, true)
               ? LS_HA_ERR_INTERNAL_ERROR
               : usual_of(handler)->begin_statement(handler, thd, type);
}

/* The client of INSERT DELAYED has its OK before another thread writes the row. But it waits until
 * that thread has locked the table, and gets its error. */
static int lock_table(void *handler, void *thd, int type)
{
    ls_slot_note(LS_SLOT_OTHER_LOCK);
    struct ls_piece name[2];

    if (ls_open_table_name(handler, name) == LS_OPEN_TABLE_PERMANENT && type == LS_F_WRLCK &&
        ls_symbols.command(thd) == LS_COM_DELAYED_INSERT && refuses_now() &&
        ls_local_write_is_refused(name[0].data, name[1].data, true)) {
        return fail(name);
    }
    return type == LS_F_WRLCK && !may_write(handler, false)
               ? LS_HA_ERR_INTERNAL_ERROR
               : usual_of(handler)->lock(handler, thd, type);
}

static bool wrap_class(ls_slot_function **table, const char *engine)
{
    ls_slot_function **at = table + writes_at;
    const size_t count = atomic_load(&class_count);
    struct usual *u = classes;

    if (at[LS_TO_WRITE] == (ls_slot_function *)write_row) {
        return true;
    }
    while (u < classes + count && u->table != table) {
        u++;
    }
    if (u == classes + CLASSES_MAX) {
        return false;
    }
    if (u == classes + count) {
        u->table = table;
        ls_text_copy(u->engine, sizeof(u->engine), engine);
        atomic_store(&class_count, count + 1);
    }
    return LS_HANDLER_WRAP(at + LS_TO_WRITE, u->write, write_row) &&
           LS_HANDLER_WRAP(at + LS_TO_UPDATE, u->update, update_row) &&
           LS_HANDLER_WRAP(at + LS_TO_DELETE, u->remove, delete_row) &&
           LS_HANDLER_WRAP(at + LS_TO_DELETE_ALL, u->remove_all, delete_all_rows) &&
           LS_HANDLER_WRAP(at + LS_TO_LOCK, u->lock, lock_table) &&
           LS_HANDLER_WRAP(table + statement_at, u->begin_statement, begin_statement);
}

static bool wrap_engine(const struct ls_server_plugin *plugin)
{
    ls_slot_function **table = ls_handler_table_of((void *)plugin->engine);

    if (strcmp(plugin->name.str, "MRG_MyISAM") == 0) {
        atomic_store(&merge_table, table);
    }
    if (table != NULL && !wrap_class(table, plugin->name.str)) {
        ls_warn("Writes to tables of storage engine %s cannot be refused, and stay on this node. "
                "Convert such tables to InnoDB",
                plugin->name.str);
        return false;
    }
    return true;
}

static bool wrap_engines(void)
{
    const size_t count = ls_symbols_size((const void *)ls_symbols.engines) / sizeof(void *);
    bool ok = true;

    ls_mutex_lock(&lock);
    for (size_t i = 0; i < count; i++) {
        const struct ls_server_plugin *plugin = ls_symbols.engines[i];

        if (plugin != NULL && plugin->declaration->type == LS_MYSQL_STORAGE_ENGINE_PLUGIN &&
            plugin->engine != NULL && ls_local_write_engine_keeps_rows(plugin->name.str)) {
            ok = wrap_engine(plugin) && ok;
        }
    }
    ls_mutex_unlock(&lock);
    return ok;
}

/* The server exports Aria's functions. All handlers derive from one class. */
static bool find_slots(void)
{
    static const int distances[] = {LS_TO_WRITE, LS_TO_UPDATE, LS_TO_DELETE, LS_TO_LOCK,
                                    LS_TO_DELETE_ALL};
    void *aria = ls_symbols.find_engine(NULL, LS_DB_TYPE_ARIA);
    ls_slot_function **table = ls_handler_table_of(aria);
    ls_slot_function **at = (ls_slot_function **)ls_slot_find(
        (const void *)table, LS_HANDLER_SLOTS_WITHIN * sizeof(void *), ls_symbols.among_writes);
    ls_slot_function **scans = (ls_slot_function **)ls_slot_find(
        (const void *)table, LS_HANDLER_SLOTS_WITHIN * sizeof(void *), ls_symbols.after_scans);
    bool ok = at != NULL && scans != NULL &&
              ls_symbols_is_named(*(void *const *)(scans + LS_TO_STATEMENT), LS_ARIA_METHODS);

    for (size_t i = 0; ok && i < sizeof(distances) / sizeof(distances[0]); i++) {
        ok = ls_symbols_is_named(*(void *const *)(at + distances[i]), LS_ARIA_METHODS);
    }
    writes_at = ok ? (size_t)(at - table) : 0;
    statement_at = ok ? (size_t)(scans + LS_TO_STATEMENT - table) : 0;
    return ok;
}

/* The server has stored the value. It is an enum in a long. */
static bool update_method(void *variable, void *thd, int scope)
{
    ls_slot_note(LS_SLOT_OSU_METHOD);
    if (scope == LS_SHOW_OPT_GLOBAL) {
        return false;
    }
    unsigned long *method = (unsigned long *)ls_symbols.session_slot(variable, thd, NULL);

    if (*method == LS_WSREP_OSU_TOI || !ls_symbols.lacks_privilege(thd, LS_SUPER_ACL, true)) {
        return false;
    }
    *method = LS_WSREP_OSU_TOI;
    ls_symbols.report_error(LS_ER_SPECIFIC_ACCESS_DENIED_ERROR, "%s", 0, LS_LOCAL_WRITE_RSU);
    return true;
}

/* Another variable has an exported update function, and so shows the place. */
static bool guard_method(void)
{
    static const char known_name[] = "wsrep_gtid_domain_id", name[] = "wsrep_osu_method";
    const char *known = ls_symbols.find_variable(known_name, strlen(known_name));
    char *variable = (char *)ls_symbols.find_variable(name, strlen(name));
    const char *place = ls_slot_find(known, LS_VARIABLE_UPDATE_WITHIN * sizeof(void *),
                                     (ls_slot_function *)ls_symbols.gtid_domain_changed);

    if (place == NULL || variable == NULL) {
        return false;
    }
    void **slot = (void **)(void *)(variable + (place - known));
    return *slot == NULL && ls_slot_replace((void *)slot, (ls_slot_function *)update_method);
}

bool ls_hook_local_writes(void)
{
    return find_slots() && wrap_engines() && guard_method();
}

void ls_local_writes_follow(bool (*refuses)(void))
{
    atomic_store(&cluster_refuses, refuses);
}

void ls_local_writes_report_to(const struct ls_local_writes_follower *to)
{
    atomic_store(&follower, to);
}
