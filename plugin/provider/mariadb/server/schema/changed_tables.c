/* Watches the data directory for schemas, and each schema's directory for .frm files. */
#include "plugin/provider/mariadb/server/schema/changed_tables.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/session.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"
#include "wsrep/os/watch.h"

#include <limits.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

constexpr size_t TABLES_MAX = 1024;
constexpr size_t SPARE_STAMPS_MAX = 64;
constexpr size_t STAMPS_MAX = (size_t)1 << 20;
#define EXTENSION ".frm"

struct schema {
    int directory;
    char *name; /* of the directory */
};

struct stamp {
    uint64_t table; /* the hash of its path, which is never 0 */
    uint64_t value;
};

static _Atomic uint64_t generation;
static atomic_int queue = -1;
static atomic_bool is_watching, is_reading, follows_syncs;

static ls_mutex lock = LS_MUTEX_STATIC;
static struct {
    bool has_begun, has_lost_events;
    int root;
    struct schema *schemas; /* sorted by directory; links can give one several names */
    size_t schema_count;
    struct ls_table_changes changes;
    struct stamp *stamps; /* a hash table */
    size_t stamp_count, stamp_capacity;
} state;

/* ---- sets ---- */

static size_t find_in_set(const struct ls_table_set *set, const char *path)
{
    const uint64_t hash = ls_hash64(path, strlen(path));
    size_t i = 0;

    while (i < set->count && (set->at[i].hash != hash || strcmp(set->at[i].path, path) != 0)) {
        i++;
    }
    return i;
}

static void remove_from_set(struct ls_table_set *set, size_t i)
{
    free(set->at[i].path);
    memmove(&set->at[i], &set->at[i + 1], (--set->count - i) * sizeof(*set->at));
}

void ls_table_set_add(struct ls_table_set *set, const char *path, bool is_created)
{
    const struct ls_changed_table table = {ls_strdup(path), ls_hash64(path, strlen(path)),
                                           is_created};
    const size_t old = find_in_set(set, path);

    if (old < set->count) {
        remove_from_set(set, old);
    }
    set->at = ls_resize_array(set->at, set->count + 1, sizeof(*set->at));
    set->at[set->count++] = table;
}

bool ls_table_set_has(const struct ls_table_set *set, const char *path)
{
    return find_in_set(set, path) < set->count;
}

void ls_table_set_free(struct ls_table_set *set)
{
    for (size_t i = 0; i < set->count; i++) {
        free(set->at[i].path);
    }
    free(set->at);
    *set = (struct ls_table_set){};
}

void ls_table_changes_free(struct ls_table_changes *changes)
{
    ls_table_set_free(&changes->tables);
    ls_table_set_free(&changes->schemas);
}

/* ---- stamps ---- */

static struct stamp *slot_of(uint64_t table)
{
    size_t i = table % state.stamp_capacity;

    while (state.stamps[i].table != 0 && state.stamps[i].table != table) {
        i = (i + 1) % state.stamp_capacity;
    }
    return &state.stamps[i];
}

/* Forgets the tables that are gone, and all if they are too many. That only costs new readings. */
static void make_space_for_stamp(void)
{
    struct stamp *old = state.stamps;
    const size_t slots = state.stamp_capacity;
    size_t kept = 0;

    for (size_t i = 0; i < slots && state.stamp_count < STAMPS_MAX; i++) {
        if (old[i].value != LS_FRM_NO_STAMP) {
            old[kept++] = old[i];
        }
    }
    state.stamp_count = kept;
    state.stamp_capacity = SPARE_STAMPS_MAX + 4 * kept;
    state.stamps = ls_alloc_array(state.stamp_capacity, sizeof(*state.stamps));
    for (size_t i = 0; i < kept; i++) {
        *slot_of(old[i].table) = old[i];
    }
    free(old);
}

/* Returns whether the table had another stamp, or none. */
static bool replace_stamp(const char *path, uint64_t value)
{
    const struct stamp stamp = {ls_hash64(path, strlen(path)) | UINT64_C(1) << 63, value};

    if (2 * state.stamp_count >= state.stamp_capacity) {
        make_space_for_stamp();
    }
    struct stamp *slot = slot_of(stamp.table);
    const bool differs = slot->table == 0 || slot->value != value;

    state.stamp_count += slot->table == 0;
    *slot = stamp;
    return differs;
}

/* ---- the watch ---- */

static void note_all(void)
{
    state.changes.are_incomplete = true;
    atomic_fetch_add(&generation, 1);
}

static void note_in(struct ls_table_set *set, const char *path, bool is_created)
{
    ls_table_set_add(set, path, is_created);
    atomic_fetch_add(&generation, 1);
    if (set->count > TABLES_MAX) {
        remove_from_set(set, 0);
        note_all();
    }
}

static void note_file(const char *schema, const char *file, bool is_created)
{
    const size_t len = strlen(file) - strlen(EXTENSION);
    char path[LS_FRM_PATH_SIZE];

    if (strlen(file) <= strlen(EXTENSION) || strcmp(file + len, EXTENSION) != 0) {
        return;
    }
    snprintf(path, sizeof(path), "%s/%.*s", schema, (int)len, file);
    note_in(&state.changes.tables, path, is_created);
}

static size_t first_schema(int directory)
{
    size_t low = 0, high = state.schema_count;

    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        if (state.schemas[middle].directory < directory) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

static void add_schema(int directory, const char *name)
{
    const size_t i = first_schema(directory);

    state.schemas = ls_resize(state.schemas, (state.schema_count + 1) * sizeof(*state.schemas));
    memmove(&state.schemas[i + 1], &state.schemas[i],
            (state.schema_count++ - i) * sizeof(*state.schemas));
    state.schemas[i] = (struct schema){directory, ls_strdup(name)};
}

static void remove_schema(size_t i)
{
    free(state.schemas[i].name);
    memmove(&state.schemas[i], &state.schemas[i + 1],
            (--state.schema_count - i) * sizeof(*state.schemas));
}

static void forget_schemas(void)
{
    while (state.schema_count > 0) {
        remove_schema(state.schema_count - 1);
    }
}

static void give_up(const struct ls_error *err)
{
    if (atomic_exchange(&is_watching, false)) {
        ls_warn("Cannot watch the data directory for DDL: %s. Commits on this node will wait "
                "more often while it reads all foreign keys. Raise the sysctl settings "
                "fs.inotify.max_user_instances and fs.inotify.max_user_watches, and restart it",
                err->text);
    }
    note_all();
}

static bool has_schema(int directory, const char *name)
{
    size_t i = first_schema(directory);

    while (i < state.schema_count && state.schemas[i].directory == directory &&
           strcmp(state.schemas[i].name, name) != 0) {
        i++;
    }
    return i < state.schema_count && state.schemas[i].directory == directory;
}

/* Returns whether it has got a watch that it lacked. A new directory may have tables already. */
static bool watch_schema(const char *name, bool is_new)
{
    struct ls_error err = {};
    struct ls_file_list files = {};
    char path[PATH_MAX];
    int directory;

    snprintf(path, sizeof(path), "%s/%s", ls_symbols.data_dir, name);
    const enum ls_rc rc =
        ls_watch_add(atomic_load(&queue), path, LS_WATCH_OWN_MOVE, &directory, &err);
    if (rc != LS_OK && rc != LS_E_NOTFOUND) {
        give_up(&err);
    }
    if (rc != LS_OK || has_schema(directory, name)) {
        return false;
    }
    add_schema(directory, name);
    if (is_new && ls_file_list_dir(path, "", EXTENSION, &files, &err) != LS_OK) {
        note_all();
    }
    for (size_t i = 0; i < files.count; i++) {
        note_file(name, files.names[i], true);
    }
    ls_file_list_free(&files);
    return true;
}

static void renew_watch(const char *name)
{
    if (atomic_load(&is_watching) && watch_schema(name, false)) {
        note_all();
    }
}

static void renew_watches(void)
{
    struct ls_error err = {};
    struct ls_file_list entries = {};

    if (ls_watch_add(atomic_load(&queue), ls_symbols.data_dir, LS_WATCH_OWN_MOVE, &state.root,
                     &err) != LS_OK ||
        ls_file_list_dir(ls_symbols.data_dir, "", "", &entries, &err) != LS_OK) {
        give_up(&err);
    }
    for (size_t i = 0; i < entries.count; i++) {
        if (entries.names[i][0] != '.') { /* the server encodes a schema's dot */
            renew_watch(entries.names[i]);
        }
    }
    ls_file_list_free(&entries);
}

static void note_event(void *ctx, int directory, enum ls_watch_event event, const char *name,
                       bool is_directory)
{
    if (event == LS_WATCH_LOST) {
        state.has_lost_events = true;
        return;
    }
    if (directory == state.root && (event == LS_WATCH_CREATED || event == LS_WATCH_MOVED_IN)) {
        if (watch_schema(name, true) || is_directory) {
            note_in(&state.changes.schemas, name, true);
        }
    }
    for (size_t i = first_schema(directory);
         i < state.schema_count && state.schemas[i].directory == directory;) {
        if (event == LS_WATCH_ENDED) {
            remove_schema(i);
        } else {
            note_file(state.schemas[i++].name, name, event == LS_WATCH_CREATED);
        }
    }
}

static void begin_watch(void)
{
    struct ls_error err = {};
    int fd;

    state.has_begun = state.has_lost_events = true;
    atomic_store(&is_watching, true);
    if (ls_watch_open(&fd, &err) != LS_OK) {
        give_up(&err);
    }
    atomic_store(&queue, fd);
}

/* Reads the kernel's events, with the lock held. is_reading covers the time in which an event has
 * left the queue, and has not raised the generation yet. */
static void catch_up(void)
{
    atomic_store(&is_reading, true);
    if (!state.has_begun && ls_symbols.data_dir != NULL) {
        begin_watch();
    }
    if (atomic_load(&is_watching)) {
        ls_watch_read(atomic_load(&queue), note_event, NULL);
        if (state.has_lost_events) {
            state.has_lost_events = false;
            forget_schemas();
            renew_watches();
            note_all();
        }
    } else if (!atomic_load(&follows_syncs)) {
        note_all();
    }
    atomic_store(&is_reading, false);
}

uint64_t ls_changed_tables_generation(void)
{
    if (!atomic_load(&is_watching) || !ls_watch_is_empty(atomic_load(&queue)) ||
        atomic_load(&is_reading)) {
        ls_mutex_lock(&lock);
        catch_up();
        ls_mutex_unlock(&lock);
    }
    return atomic_load(&generation);
}

struct ls_table_changes ls_changed_tables_take(void)
{
    ls_mutex_lock(&lock);
    catch_up();
    struct ls_table_changes changes = state.changes;
    changes.generation = atomic_load(&generation);
    state.changes = (struct ls_table_changes){};
    ls_mutex_unlock(&lock);
    return changes;
}

/* A CREATE TABLE ... SELECT notes its own table, which is still locked. */
void ls_changed_tables_note_stamp(const char *path, uint64_t stamp)
{
    char schema[LS_FRM_PATH_SIZE];

    ls_mutex_lock(&lock);
    if (replace_stamp(path, stamp)) {
        catch_up();
        snprintf(schema, sizeof(schema), "%.*s", (int)strcspn(path, "/"), path);
        renew_watch(schema);
        if (!ls_table_set_has(&state.changes.tables, path)) {
            note_in(&state.changes.tables, path, stamp != LS_FRM_NO_STAMP);
        }
    }
    ls_mutex_unlock(&lock);
}

void ls_changed_tables_note_named(const char *schema, const char *table)
{
    char path[LS_FRM_PATH_SIZE];

    if (table[0] != '\0' && ls_frm_path(schema, table, path)) {
        ls_changed_tables_note_stamp(path, ls_frm_read_stamp(path));
    }
}

/* This also keeps the kernel's queue short while no transaction asks. */
static void note_ddl(bool is_named)
{
    ls_mutex_lock(&lock);
    catch_up();
    if (!atomic_load(&is_watching)) {
        note_all();
    } else if (!is_named) {
        renew_watches();
    }
    ls_mutex_unlock(&lock);
}

void ls_changed_tables_note_ddl(void)
{
    note_ddl(true);
}

void ls_changed_tables_follow_syncs(void)
{
    atomic_store(&follows_syncs, ls_symbols.counters != NULL && ls_symbols.command_kind != NULL &&
                                     ls_symbols.status != NULL);
}

/* DDL syncs the server's DDL log after its change. Commits sync too, so the command decides. These
 * are all that create, alter, rename or drop a table. */
void ls_changed_tables_note_sync(void)
{
    switch (ls_session_command()) {
    case LS_COMMAND_CREATE_TABLE:
    case LS_COMMAND_ALTER_TABLE:
    case LS_COMMAND_RENAME_TABLE:
    case LS_COMMAND_MAINTAIN:
    case LS_COMMAND_PLAIN:
        note_ddl(ls_symbols.replicates != NULL && ls_symbols.replicates(ls_server_connection()));
        break;
    default:
        break;
    }
}

void ls_changed_tables_stop(void)
{
    ls_mutex_lock(&lock);
    atomic_store(&is_watching, false);
    ls_file_close(atomic_exchange(&queue, -1));
    forget_schemas();
    free(state.schemas);
    free(state.stamps);
    ls_table_changes_free(&state.changes);
    memset(&state, 0, sizeof(state));
    ls_mutex_unlock(&lock);
}
