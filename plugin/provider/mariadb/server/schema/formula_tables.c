/* With patches, a table that is opened under other settings is closed when its statement ends.
 * Without them, FLUSH TABLES closes all unused tables after such a statement. */
#include "plugin/provider/mariadb/server/schema/formula_tables.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/schema/table_cache.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/description.h"
#include "plugin/provider/mariadb/server/session/formula_settings.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/variables.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/server/constants.h"

#include "plugin/binlog/table_writes.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>

uint32_t ls_formula_tables_settings(uint32_t traits)
{
    return (traits & (LS_TRAIT_STORED_COLUMN | LS_TRAIT_VIRTUAL_INDEX)) != 0
               ? traits & LS_TRAITS_OF_SETTINGS
               : 0;
}

/* unread: the result for a table whose definition cannot be read. */
static uint32_t settings_of(const struct ls_piece name[2], uint32_t unread)
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    return ls_table_traits_get_index(name[0], name[1], 0, &traits, &shape)
               ? ls_formula_tables_settings(traits.has)
               : unread;
}

/* ---- with patches ---- */

/* The handlers that DDL or an unreplicated session has locked for LOCK TABLES, under other
 * settings. Their tables stay open for later statements. */
static ls_mutex lock = LS_MUTEX_STATIC;
static const void **held;
static _Atomic size_t held_count;

static void hold(const void *handler)
{
    ls_mutex_lock(&lock);
    held = (const void **)ls_resize_array((void *)held, held_count + 1, sizeof(*held));
    held[held_count++] = handler;
    ls_mutex_unlock(&lock);
}

static bool is_held(const void *handler, bool releases)
{
    bool is_found = false;

    if (held_count == 0) {
        return false;
    }
    ls_mutex_lock(&lock);
    for (size_t i = 0; i < held_count && !is_found; i++) {
        is_found = held[i] == handler;
        if (is_found && releases) {
            held[i] = held[--held_count];
        }
    }
    ls_mutex_unlock(&lock);
    return is_found;
}

void ls_formula_tables_note_open(void *handler)
{
    const uint32_t differing = ls_formula_settings_of_session(LS_TRAITS_OF_SETTINGS);
    struct ls_piece name[2];

    if (differing != 0 && ls_open_table_name(handler, name) == LS_OPEN_TABLE_PERMANENT &&
        (settings_of(name, LS_TRAITS_OF_SETTINGS) & differing) != 0) {
        ls_symbols.outdate_table(((const struct ls_server_handler *)handler)->table);
    }
}

/* DDL fills a table of its own, under the session's settings on all nodes. */
static bool writes_replicated_rows(void)
{
    const enum ls_command command = ls_session_command();

    return ls_guarded_session_is_client("") && command != LS_COMMAND_ALTER_TABLE &&
           command != LS_COMMAND_MAINTAIN && command != LS_COMMAND_TRUNCATE;
}

void ls_formula_tables_word(const char *table, uint32_t read, char out[LS_FORMULA_TABLES_TEXT_SIZE])
{
    struct ls_edit advice = {};

    ls_formula_settings_append_own(&advice, read, true);
    snprintf(out, LS_FORMULA_TABLES_TEXT_SIZE,
             "Refused, and no node has changed. A generated column of %s may depend on a setting "
             "that differs from this node's option file, and other nodes could compute another "
             "value. Repeat the statement after SET SESSION %s",
             table, advice.text);
    free(advice.text);
}

bool ls_formula_tables_refuse_lock(const void *handler, int type)
{
    struct ls_piece name[2];

    if (type == LS_F_UNLCK) {
        (void)is_held(handler, true);
    }
    if (type != LS_F_WRLCK || ls_open_table_name(handler, name) != LS_OPEN_TABLE_PERMANENT) {
        return false;
    }
    const uint32_t read = settings_of(name, 0);
    if (read == 0 || ls_formula_settings_of_session(read) == 0) {
        return false;
    }
    if (!writes_replicated_rows()) {
        if (ls_server_holds_table_locks() || ls_session_locks_tables()) {
            hold(handler);
        }
        return false;
    }
    char text[LS_FORMULA_TABLES_TEXT_SIZE];

    ls_formula_tables_word(name[1].data, read, text);
    return ls_server_fail_statement(text);
}

bool ls_formula_tables_refuse_statement(const void *handler, int type)
{
    return type >= LS_TL_WRITE_ALLOW_WRITE && is_held(handler, false) && writes_replicated_rows() &&
           ls_server_fail_statement(
               "Refused, and no node has changed. A generated column may depend on a setting such "
               "as div_precision_increment, and the locked table keeps the value with which this "
               "session has opened it. UNLOCK TABLES first");
}

/* ---- without patches ---- */

/* A node on which no statement uses such a table needs no FLUSH. */
static atomic_bool is_any_used, may_have_foreign;

/* It waits for no table. */
static void flush(void)
{
    atomic_store(&may_have_foreign, false);
    if (ls_local_sql_ask("FLUSH LOCAL TABLES", LS_HURRIED, NULL, NULL) != 0) {
        atomic_store(&may_have_foreign, true);
    }
}

void ls_formula_tables_note_foreign(void)
{
    atomic_store(&may_have_foreign, true);
    if (atomic_load(&is_any_used)) {
        flush();
    }
}

bool ls_formula_tables_note_use(void)
{
    atomic_store(&is_any_used, true);
    return atomic_load(&may_have_foreign);
}

/* ---- appliers ---- */

static void close_unused(const struct ls_piece name[2])
{
    char db[LS_IDENTIFIER_SIZE], table[LS_IDENTIFIER_SIZE];

    snprintf(db, sizeof(db), "%.*s", (int)name[0].len, (const char *)name[0].data);
    snprintf(table, sizeof(table), "%.*s", (int)name[1].len, (const char *)name[1].data);
    ls_table_cache_close_unused(db, table);
}

uint32_t ls_formula_tables_read_by(struct ls_piece events)
{
    struct ls_event_walk walk = ls_event_walk_begin(events);
    struct ls_row_event e;
    uint32_t read = 0;

    for (enum ls_walk_step step; (step = ls_event_walk_next(&walk, &e)) != LS_WALK_END;) {
        if (step == LS_WALK_MAP) {
            read |= settings_of((struct ls_piece[]){e.schema, e.table}, LS_TRAITS_OF_SETTINGS);
        }
    }
    return read;
}

/* While the cache is suspended, no session leaves a table in it. */
bool ls_formula_tables_begin_rows(struct ls_piece events, uint32_t differing)
{
    const bool has_patches = ls_variables_can_show();
    struct ls_event_walk walk = ls_event_walk_begin(events);
    struct ls_row_event e;
    bool has_begun = false, needs_flush = false;

    if (differing == 0 && has_patches) {
        return false;
    }
    for (enum ls_walk_step step; (step = ls_event_walk_next(&walk, &e)) != LS_WALK_END;) {
        if (step != LS_WALK_MAP) {
            continue;
        }
        const struct ls_piece name[2] = {e.schema, e.table};
        const uint32_t read = settings_of(name, LS_TRAITS_OF_SETTINGS);
        const bool reopens = (read & differing) != 0;

        if (!has_patches) {
            needs_flush |= read != 0 && (ls_formula_tables_note_use() || reopens);
        } else if (reopens) {
            if (!has_begun) {
                ls_table_cache_suspend();
            }
            close_unused(name);
        }
        has_begun |= reopens;
    }
    if (needs_flush) {
        flush();
    }
    return has_begun;
}

bool ls_formula_tables_begin_statement(uint32_t differing)
{
    return !ls_variables_can_show() && (differing != 0 || ls_formula_settings_have_collations());
}

void ls_formula_tables_end(bool has_begun)
{
    if (has_begun && ls_variables_can_show()) {
        ls_table_cache_resume();
    } else if (has_begun) {
        flush();
    }
}
