/* See metadata_waits.h. */
#include "plugin/provider/stats/metadata_waits.h"

#include "plugin/provider/client/held_tables.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/locks/lock_waits.h"
#include "plugin/provider/mariadb/server/locks/table_locks.h"
#include "plugin/records/activity.h"

#include <stdio.h>
#include <string.h>

#define HOLDERS_MAX 8   /* for one waiter; the server has the oldest first */
#define WAITERS_MAX 100 /* in one row */
#define TABLE_SIZE 400

static json_t *add_row(json_t *list, const char *kind, unsigned long holder, const char *table)
{
    json_t *row = json_pack("{s:s, s:I, s:o, s:[]}", "kind", kind, "holder", (json_int_t)holder,
                            "table", ls_rows_string(table), "waiters");

    json_array_append_new(list, row);
    return row;
}

static void add_waiter(json_t *list, unsigned long holder, const char *table, unsigned long waiter)
{
    json_t *name = ls_rows_string(table), *waiters = NULL, *row;
    size_t i;

    json_array_foreach(list, i, row)
    {
        if (json_integer_value(json_object_get(row, "holder")) == (json_int_t)holder &&
            json_equal(json_object_get(row, "table"), name)) {
            waiters = json_object_get(row, "waiters");
        }
    }
    json_decref(name);
    if ((waiters == NULL || json_array_size(waiters) == WAITERS_MAX) &&
        json_array_size(list) < LS_ACTIVITY_ROWS_MAX) {
        waiters = json_object_get(add_row(list, "metadata", holder, table), "waiters");
    }
    if (waiters != NULL && json_array_size(waiters) < WAITERS_MAX) {
        json_array_append_new(waiters, json_integer((json_int_t)waiter));
    }
}

/* Other locks get no name: that of GET_LOCK() is a literal. */
static void note_wait(void *list, const struct ls_table_lock *lock)
{
    unsigned long holders[HOLDERS_MAX];
    char table[TABLE_SIZE] = "";

    if (lock->granted) {
        return;
    }
    if (lock->table != NULL) {
        snprintf(table, sizeof(table), "%s.%s", lock->db, lock->table);
    }
    const size_t count = ls_lock_waits_holders(lock->connection, holders, HOLDERS_MAX);
    for (size_t i = 0; i < count; i++) {
        add_waiter(list, holders[i], table, lock->connection_id);
    }
}

static void note_locked(void *list, unsigned long holder, const char *db, const char *name)
{
    char table[TABLE_SIZE];

    if (json_array_size(list) < LS_ACTIVITY_ROWS_MAX) {
        snprintf(table, sizeof(table), "%s.%s", db, name);
        (void)add_row(list, "locked", holder, table);
    }
}

void ls_metadata_waits_add_rows(struct ls_status_rows *rows)
{
    json_t *list = json_array(), *row;
    size_t i;

    if (ls_server_connection() != NULL && ls_table_locks_known() && ls_lock_waits_known()) {
        ls_table_locks_each_as_client(note_wait, list);
    } else {
        json_array_append_new(list, json_pack("{s:s}", "kind", "unreadable"));
        ls_held_tables_each(note_locked, list);
    }
    json_array_foreach(list, i, row)
    {
        ls_rows_add(rows, json_incref(row));
    }
    json_decref(list);
}
