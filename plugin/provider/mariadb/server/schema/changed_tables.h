/* Finds out which tables DDL has changed, whether it was replicated or not.
 *
 * Each CREATE and ALTER gives the table's .frm file a new random id. A table counts as changed
 * whenever that file is not the one that was last noted: when a transaction uses the table, and
 * when a replicated statement has named it.
 *
 * The kernel's reports (wsrep/os/watch.h) add the tables of other DDL, and come sooner. Their
 * absence proves nothing, since a mount or a link can lead away from a watch. So the watches are
 * renewed after DDL, and where one was missing, any table may have changed. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_CHANGED_TABLES_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_CHANGED_TABLES_H

#include <stddef.h>
#include <stdint.h>

struct ls_changed_table {
    char *path;      /* as in frm_file.h */
    uint64_t hash;   /* of the path */
    bool is_created; /* its file has last been created, and not renamed or removed */
};

/* A set of tables. All zero is the empty one. */
struct ls_table_set {
    struct ls_changed_table *at; /* in the order of their last change */
    size_t count;
};

/* Adds a copy of the path at the end, or moves it there. */
void ls_table_set_add(struct ls_table_set *set, const char *path, bool is_created);
bool ls_table_set_has(const struct ls_table_set *set, const char *path);
void ls_table_set_free(struct ls_table_set *set);

struct ls_table_changes {
    struct ls_table_set tables;
    /* The directories that are new. Tables may have come and gone there before their watch began.
     */
    struct ls_table_set schemas;
    bool are_incomplete; /* any other table may have changed too */
    uint64_t generation; /* up to which they reach */
};

/* Returns a number that rises with each change. It costs a system call, and takes a lock only if
 * there is news. The first call begins the watch, so an SST must be over by then. */
uint64_t ls_changed_tables_generation(void);
/* Returns the changes since the last call. */
struct ls_table_changes ls_changed_tables_take(void);
void ls_table_changes_free(struct ls_table_changes *changes);

/* Notes the table as changed, unless its file has the stamp (frm_file.h) that was last noted. */
void ls_changed_tables_note_stamp(const char *path, uint64_t stamp);
/* Reads the table's file, and notes its stamp. Call it after a replicated statement that names the
 * table. */
void ls_changed_tables_note_named(const char *schema, const char *table);
/* Notes a step of a statement that may change tables. Without a watch, all count as changed. */
void ls_changed_tables_note_ddl(void);
/* Declares that ls_changed_tables_note_sync() follows each sync of the server from now on. Without
 * that and without a watch, all tables count as changed at all times. hooks/sync_callback.c calls
 * it once, when it is installed. */
void ls_changed_tables_follow_syncs(void);
/* Notes DDL if this thread's statement, for which the server has just synced, can change a
 * table. */
void ls_changed_tables_note_sync(void);

/* Ends the watch, once no other thread calls these functions. */
void ls_changed_tables_stop(void);

#endif
