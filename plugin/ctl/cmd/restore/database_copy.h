/* What is special about a database that is restored under another name, beside the live one. */
#ifndef LS_CTL_CMD_RESTORE_DATABASE_COPY_H
#define LS_CTL_CMD_RESTORE_DATABASE_COPY_H

#include "plugin/ctl/cmd/restore/databases.h"
#include "plugin/ctl/cmd/restore/definition.h"

/* An error if no database can have that name. */
enum ls_rc ls_copy_check_target(struct ls_ctl_node *n, const char *db, bool *has_objects,
                                struct ls_error *err);
/* Makes the defaults, foreign keys and triggers of the object `table` lead into the copy. It leaves
 * out keys to other databases, which would restrict writes to their live parents, and triggers that
 * could still use the original. */
enum ls_rc ls_copy_adapt_table(const struct ls_databases *d, json_t *table, struct ls_blueprint *b,
                               struct ls_error *err);
/* Warns of what the copy lacks or shares with other databases, and adds that to the result. */
void ls_copy_report(const struct ls_databases *d, json_t *result);

#endif
