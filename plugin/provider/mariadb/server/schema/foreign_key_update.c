/* Never queues for a table's lock, but tries again: a transaction may wait for this thread. */
#include "plugin/provider/mariadb/server/schema/foreign_key_update.h"

#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/server/constants.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/thread.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t RETRY_US = 250;
constexpr size_t PASSES_MAX = 8;
/* One definition takes about as long as this many keys of the whole list. */
#define KEYS_PER_DEFINITION 64
#define DEFINITIONS_MIN 32
constexpr size_t UNFINISHED_MAX = 16;

struct ls_fk_reading {
    char *path;
    struct ls_foreign_key_array keys;
    bool has_failed;
};

/* ---- sets of names ---- */

/* 0 marks a free slot, so the name 0 counts as 1. */
static uint64_t *slot_of(const struct ls_name_set *set, uint64_t name)
{
    size_t i = name % set->capacity;

    while (set->slots[i] != 0 && set->slots[i] != name) {
        i = (i + 1) % set->capacity;
    }
    return &set->slots[i];
}

static void grow(struct ls_name_set *set)
{
    struct ls_name_set old = *set;

    set->capacity = old.capacity == 0 ? 16 : 2 * old.capacity;
    set->slots = ls_alloc_array(set->capacity, sizeof(*set->slots));
    for (size_t i = 0; i < old.capacity; i++) {
        if (old.slots[i] != 0) {
            *slot_of(set, old.slots[i]) = old.slots[i];
        }
    }
    ls_name_set_free(&old);
}

bool ls_name_set_add(struct ls_name_set *set, uint64_t name)
{
    if (ls_name_set_has(set, name)) {
        return false;
    }
    if (2 * ++set->count > set->capacity) {
        grow(set);
    }
    name += name == 0;
    *slot_of(set, name) = name;
    return true;
}

bool ls_name_set_has(const struct ls_name_set *set, uint64_t name)
{
    return set->capacity > 0 && *slot_of(set, name + (name == 0)) != 0;
}

void ls_name_set_free(struct ls_name_set *set)
{
    free(set->slots);
    *set = (struct ls_name_set){};
}

/* ---- one table ---- */

static void add_reading(struct ls_fk_update *u, const char *path, struct ls_foreign_key_array keys,
                        bool has_failed)
{
    u->readings = ls_resize(u->readings, (u->reading_count + 1) * sizeof(*u->readings));
    u->readings[u->reading_count] = (struct ls_fk_reading){ls_strdup(path), keys, has_failed};
    u->reading_count++;
}

static bool has_parents(const struct ls_fk_update *u, const char *path)
{
    size_t count;

    free(ls_foreign_key_list_relatives(u->list, ls_foreign_keys_name(path), true, &count));
    return count > 0;
}

/* Such a table is not opened, which could repair it or open each of its partitions. */
static bool cannot_be_child(const struct ls_fk_update *u, const char *path)
{
    struct ls_frm frm;

    return strstr(path, LS_FK_INTERMEDIATE) != NULL ||
           (!has_parents(u, path) && ls_frm_read_path(path, 0, &frm) &&
            ((frm.traits & LS_TRAIT_INNODB) == 0 || frm.has_innodb_partitions));
}

/* Adds a reading of the table, or returns the server's error number. */
static unsigned read_table(struct ls_fk_update *u, const char *path, int64_t deadline_us)
{
    struct ls_foreign_key_array keys = {};
    unsigned error = 0;

    if (strlen(path) >= LS_FK_PATH_KEPT) {
        return LS_ER_NOT_SUPPORTED_YET;
    }
    while (!cannot_be_child(u, path) &&
           (error = ls_foreign_keys_query_child(u->session, path, &keys)) != 0) {
        if (!ls_local_sql_has_met_lock(error) || ls_clock_us() >= deadline_us) {
            return error;
        }
        u->note_progress();
        ls_thread_sleep(RETRY_US);
    }
    u->note_progress();
    add_reading(u, path, keys, false);
    return 0;
}

/* ---- the first step ---- */

static size_t most_definitions(const struct ls_fk_update *u)
{
    return DEFINITIONS_MIN + ls_foreign_key_list_count(u->list) / KEYS_PER_DEFINITION;
}

/* CREATE TABLE makes the file before InnoDB has the foreign keys, and ALTER TABLE can remove it
 * before InnoDB drops them. Nothing reports those steps. So the tables whose DDL may still run are
 * tried again later, even if the whole list is read now. */
static void keep_newest(struct ls_fk_update *u, const struct ls_table_set *tables, size_t from)
{
    for (size_t i = tables->count; i > from && tables->count - i < UNFINISHED_MAX; i--) {
        ls_table_set_add(&u->unfinished, tables->at[i - 1].path, false);
    }
}

/* Returns false if a table stays unread, and is not just unfinished. */
static bool read_changes(struct ls_fk_update *u, const struct ls_table_set *tables,
                         int64_t deadline_us)
{
    for (size_t i = 0; i < tables->count; i++) {
        const struct ls_changed_table *t = &tables->at[i];
        const bool is_new = t->is_created && !has_parents(u, t->path);
        const unsigned error = read_table(u, t->path, is_new ? 0 : deadline_us);

        if (is_new && ls_local_sql_has_met_lock(error)) {
            ls_table_set_add(&u->unfinished, t->path, true);
        } else if (error != 0) {
            keep_newest(u, tables, ls_local_sql_has_met_lock(error) ? i : i + 1);
            return false;
        }
    }
    return true;
}

static bool retry_unfinished(struct ls_fk_update *u)
{
    struct ls_table_set tables = u->unfinished;
    bool are_read = true;

    u->unfinished = (struct ls_table_set){};
    for (size_t i = 0; i < tables.count; i++) {
        const unsigned error = read_table(u, tables.at[i].path, 0);

        if (ls_local_sql_has_met_lock(error)) {
            ls_table_set_add(&u->unfinished, tables.at[i].path, true);
        } else if (error != 0) {
            are_read = false;
        }
    }
    ls_table_set_free(&tables);
    return are_read;
}

/* A foreign key can name a missing parent. That may have been created and renamed unseen in a new
 * schema, which has changed the key. */
static bool are_complete(const struct ls_fk_update *u, const struct ls_table_changes *changes)
{
    for (size_t i = 0; i < changes->schemas.count; i++) {
        if (ls_foreign_key_list_may_enter(u->list, changes->schemas.at[i].path)) {
            return false;
        }
    }
    return !changes->are_incomplete;
}

/* Goes on until no change is left, so that it has all tables of a RENAME or none. */
static bool read_all_changes(struct ls_fk_update *u)
{
    const int64_t deadline_us = ls_clock_us() + u->patience_us;
    bool is_certain = u->list != NULL && retry_unfinished(u);

    for (size_t pass = 0, count = 1; count > 0; pass++) {
        struct ls_table_changes changes = ls_changed_tables_take();

        u->generation = changes.generation;
        count = changes.tables.count;
        if (!is_certain || !are_complete(u, &changes) || count > most_definitions(u) ||
            (count > 0 && pass == PASSES_MAX)) {
            keep_newest(u, &changes.tables, 0);
            is_certain = false;
        } else {
            is_certain = read_changes(u, &changes.tables, deadline_us);
        }
        ls_table_changes_free(&changes);
        count = is_certain ? count : 0;
    }
    return is_certain;
}

/* A table's traits include those of all tables that its cascades reach. */
static void outdate_with_ancestors(struct ls_fk_update *u, uint64_t name)
{
    uint64_t *stack = ls_alloc_raw(sizeof(*stack));
    size_t depth = 0, count;

    stack[depth++] = name;
    while (depth > 0) {
        name = stack[--depth];
        if (ls_name_set_add(&u->outdated, name)) {
            uint64_t *parents = ls_foreign_key_list_relatives(u->list, name, true, &count);

            stack = ls_resize(stack, (depth + count + 1) * sizeof(*stack));
            memcpy(stack + depth, parents, count * sizeof(*stack));
            depth += count;
            free(parents);
        }
    }
    free(stack);
}

static void outdate_children(struct ls_fk_update *u, uint64_t name)
{
    size_t count;
    uint64_t *children = ls_foreign_key_list_relatives(u->list, name, false, &count);

    for (size_t i = 0; i < count; i++) {
        (void)ls_name_set_add(&u->outdated, children[i]);
    }
    free(children);
    ls_foreign_key_list_add_children(u->list, name, most_definitions(u), &u->children);
}

void ls_fk_update_read_changed(struct ls_fk_update *u)
{
    u->knows_outdated = read_all_changes(u);
    if (!u->knows_outdated) {
        u->reads_all = true;
        return;
    }
    for (size_t i = 0; i < u->reading_count; i++) {
        const struct ls_fk_reading *r = &u->readings[i];

        outdate_with_ancestors(u, ls_foreign_keys_name(r->path));
        for (size_t k = 0; k < r->keys.count; k++) {
            outdate_with_ancestors(u, ls_foreign_keys_name(r->keys.at[k].parent));
        }
    }
    /* These come last, because the search above ends at a table that is in the set. */
    for (size_t i = 0; i < u->reading_count; i++) {
        outdate_children(u, ls_foreign_keys_name(u->readings[i].path));
    }
    u->reads_all |= u->children.count > most_definitions(u);
}

/* ---- the second step ---- */

static bool has_read(const struct ls_fk_update *u, size_t count, const char *path)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(u->readings[i].path, path) == 0) {
            return true;
        }
    }
    return false;
}

static bool is_referred_to(const struct ls_fk_update *u, const char *path)
{
    for (const struct ls_fk_reading *r = u->readings; r < u->readings + u->reading_count; r++) {
        for (size_t i = 0; i < r->keys.count; i++) {
            if (strcmp(r->keys.at[i].parent, path) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* ALTER TABLE with a RENAME removes the old table's file even if InnoDB refuses to drop a parent.
 * That table keeps its foreign keys, and only the whole list shows them. The first `changed`
 * readings are of changed tables, and the others of children, which should still exist. */
static bool may_have_orphan(const struct ls_fk_update *u, size_t changed)
{
    struct ls_frm frm;

    for (size_t i = 0; i < u->reading_count; i++) {
        const struct ls_fk_reading *r = &u->readings[i];

        if (r->keys.count == 0 && has_parents(u, r->path) && !ls_frm_read_path(r->path, 0, &frm) &&
            (i >= changed || is_referred_to(u, r->path))) {
            return true;
        }
    }
    return false;
}

void ls_fk_update_read_rest(struct ls_fk_update *u)
{
    const int64_t deadline_us = ls_clock_us() + u->patience_us;
    const size_t changed = u->reading_count;
    struct ls_foreign_key_array keys = {};

    for (size_t i = 0; i < u->children.count && !u->reads_all; i++) {
        const char *path = u->children.at[i].path;

        u->reads_all = !has_read(u, changed, path) && read_table(u, path, deadline_us) != 0;
    }
    for (size_t i = 0; i < u->wanted.count && !u->reads_all; i++) {
        const unsigned error = read_table(u, u->wanted.at[i].path, deadline_us);

        if (error != 0 && !ls_local_sql_has_met_lock(error)) {
            add_reading(u, u->wanted.at[i].path, keys, true);
        }
    }
    if (u->reads_all || may_have_orphan(u, changed)) {
        u->note_progress();
        u->error = ls_foreign_keys_query_all(u->session, &keys);
        u->whole = u->error == 0 ? ls_foreign_key_list_make(&keys) : NULL;
    }
}

void ls_fk_update_apply(struct ls_fk_update *u, struct ls_foreign_key_list *list)
{
    for (size_t i = 0; i < u->reading_count; i++) {
        struct ls_fk_reading *r = &u->readings[i];

        if (r->has_failed) {
            ls_foreign_key_list_note_unreadable(list, r->path);
        } else {
            ls_foreign_key_list_replace(list, r->path, &r->keys);
        }
    }
}

void ls_fk_update_free(struct ls_fk_update *u)
{
    for (size_t i = 0; i < u->reading_count; i++) {
        free(u->readings[i].path);
        ls_foreign_key_array_free(&u->readings[i].keys);
    }
    free(u->readings);
    ls_table_set_free(&u->wanted);
    ls_table_set_free(&u->unfinished);
    ls_table_set_free(&u->children);
    ls_name_set_free(&u->outdated);
}
