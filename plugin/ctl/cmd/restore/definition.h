/* A table's definition in parts, from which it can be created under any name. The names of foreign
 * keys and triggers are unique in a database, so those are added apart from the table. */
#ifndef LS_CTL_CMD_RESTORE_DEFINITION_H
#define LS_CTL_CMD_RESTORE_DEFINITION_H

#include "plugin/ctl/schema/chunks.h"
#include "wsrep/base/error.h"

struct ls_blueprint {
    struct ls_ctl_layout layout;
    struct ls_ctl_buf body; /* what follows CREATE TABLE and the name, without foreign keys */
    char *db_collation;
    json_t *keys, *triggers;
};

/* Refuses all but an InnoDB table, and one that is versioned by transaction ids. Free it in any
 * case. */
enum ls_rc ls_blueprint_read(struct ls_ctl_node *n, const char *db, const char *name,
                             struct ls_blueprint *out, struct ls_error *err);
/* Leaves out the triggers of an `alter` that was in flight, whose copy is not restored. */
void ls_blueprint_drop_alter_triggers(struct ls_blueprint *b);
/* From now on, the triggers are created under the default collation that their database had then.
 */
void ls_blueprint_keep_db_collation(struct ls_blueprint *b);
void ls_blueprint_free(struct ls_blueprint *b);

/* These work on a table of n's default database. False: see n->error. */

/* Creates the table on `to`, without foreign keys and triggers. b was read from `from`. */
bool ls_blueprint_create(const struct ls_blueprint *b, struct ls_ctl_node *from,
                         struct ls_ctl_node *to, const char *table);
/* Adds the foreign keys and triggers, with names that suit a table called `named_for` and are
 * free. A key of the table to itself stays one; the others keep their parents. */
bool ls_blueprint_attach(struct ls_blueprint *b, struct ls_ctl_node *n, const char *table,
                         const char *named_for);
/* For the table that it was read from: gives the keys and triggers work names, so that another
 * table can have theirs. Each keeps working, and a trigger fires once for a row at every moment. */
bool ls_blueprint_yield_names(struct ls_blueprint *b, struct ls_ctl_node *n);
/* Takes that back, as far as it was done. */
bool ls_blueprint_reclaim_names(struct ls_blueprint *b, struct ls_ctl_node *n);
bool ls_blueprint_is_work_name(const char *name);
/* Drops what was attached. */
bool ls_blueprint_detach(const struct ls_blueprint *b, struct ls_ctl_node *n, const char *table);

#endif
