/* Lists the objects of a database, and copies one that is no table from server to server. An object
 * is a JSON object with `kind`, `db` and `name`. The kind is "database", "sequence", "table",
 * "trigger", "package", "package body", "function", "procedure", "view" or "event". `db` is
 * where it is to be, and `old_db` where it was listed. */
#ifndef LS_CTL_CMD_RESTORE_OBJECTS_H
#define LS_CTL_CMD_RESTORE_OBJECTS_H

#include "plugin/ctl/cmd/restore/stored_text.h"

/* In that order of kinds, and without work tables and their triggers. Empty if there is no such
 * database. For json_decref(); NULL: see n->error. */
json_t *ls_objects_list(struct ls_ctl_node *n, const char *db);
/* The one that has the name of `o`, where tables, sequences and views share their names; or NULL.
 */
json_t *ls_objects_find(const json_t *list, const json_t *o);
bool ls_object_is(const json_t *o, const char *kind);
/* Of a table or trigger of this command, or of `alter`. */
bool ls_object_is_work_name(const char *name);
/* DB.NAME, or DB for a database; for free(). */
char *ls_object_label(const json_t *o);

struct ls_object_servers {
    struct ls_ctl_node *from, *to;
    const struct ls_renaming *renaming; /* NULL: the objects keep their database */
};

/* These leave the cause of a failure in to->error. */

/* Whether `now` is defined as `then` is. False also if that cannot be read. A program whose
 * text has got the new name of its database `is_reworded`, and is not compared. */
bool ls_object_is_same(struct ls_object_servers s, const json_t *then, const json_t *now);
/* Not for a table or trigger. A sequence is never replaced. An event with `is_over` is created as
 * disabled, and with ON COMPLETION PRESERVE. Under another name every event is disabled, and the
 * keys of the object `uses` are the other databases that the text names. */
bool ls_object_create(struct ls_object_servers s, json_t *o, bool replaces);
/* Makes the sequence go on above the values that it had given out. It never goes back. */
bool ls_object_raise_sequence(struct ls_object_servers s, const json_t *o);

#endif
