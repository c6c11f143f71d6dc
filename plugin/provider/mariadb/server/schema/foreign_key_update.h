/* Reads what has changed about foreign keys since a list was made, on a thread of the provider.
 *
 * An update has two steps. The first reads the definitions of the changed tables. Any table may
 * have become their parent, so all are outdated until it ends. The second reads their children,
 * which a rename of the parent or of its columns changes. It concerns only the changed tables'
 * children and ancestors. InnoDB's whole list is read instead where that is quicker, and wherever
 * a change or a definition is not known for certain. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SCHEMA_FOREIGN_KEY_UPDATE_H
#define LS_PROVIDER_MARIADB_SERVER_SCHEMA_FOREIGN_KEY_UPDATE_H

#include "plugin/provider/mariadb/server/schema/foreign_key_list.h"

/* A set of the names of tables (ls_foreign_keys_name()). All zero is the empty one. */
struct ls_name_set {
    uint64_t *slots;
    size_t count, capacity;
};

/* Adds the name, and returns whether it is new. */
bool ls_name_set_add(struct ls_name_set *set, uint64_t name);
bool ls_name_set_has(const struct ls_name_set *set, uint64_t name);
void ls_name_set_free(struct ls_name_set *set);

struct ls_fk_reading;

struct ls_fk_update {
    /* The caller sets these, and all else to zero. */
    struct ls_own_session *session;
    const struct ls_foreign_key_list *list; /* NULL: there is none yet */
    int64_t patience_us;                    /* for the lock of a table */
    void (*note_progress)(void);
    struct ls_table_set wanted; /* children whose columns the list lacks */
    /* Tables whose DDL may not have ended, such as a long CREATE ... SELECT. They keep their keys
     * meanwhile. The first step tries these, and leaves those that are still locked. */
    struct ls_table_set unfinished;
    bool reads_all; /* the caller may also set it between the steps */

    /* The results of the first step. */
    uint64_t generation; /* of changed_tables.h, up to which the update reaches */
    bool knows_outdated; /* else all tables are */
    struct ls_name_set outdated;

    /* Those of the second. */
    unsigned error;                    /* of the server; the list is then of no use any more */
    struct ls_foreign_key_list *whole; /* the list that replaces it, or NULL */

    struct ls_table_set children; /* that the second step must read */
    struct ls_fk_reading *readings;
    size_t reading_count;
};

/* Takes the first step: reads the changed tables, and finds out which others are outdated. */
void ls_fk_update_read_changed(struct ls_fk_update *u);
/* Takes the second step: reads the children and the wanted tables, or else InnoDB's whole list. */
void ls_fk_update_read_rest(struct ls_fk_update *u);
/* Puts the results into the list, if there is neither an error nor a whole one. */
void ls_fk_update_apply(struct ls_fk_update *u, struct ls_foreign_key_list *list);
/* Frees all but `whole`. */
void ls_fk_update_free(struct ls_fk_update *u);

#endif
