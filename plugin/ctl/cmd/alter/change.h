/* Reads the clauses of an ALTER TABLE statement, as far as the server's answer does not show them:
 * which columns are renamed or dropped, and which clauses must not run on a copy of the table. The
 * server checks the syntax. */
#ifndef LS_CTL_CMD_ALTER_CHANGE_H
#define LS_CTL_CMD_ALTER_CHANGE_H

#include "plugin/ctl/cli/text.h"

struct ls_alter_change {
    struct ls_ctl_buf text; /* all of it, without comments and with single blanks */
    /* The same without foreign keys, since an empty copy has none; whole, and in two parts. */
    struct ls_ctl_buf for_copy, index_drops, rest;
    json_t *columns;   /* [old name, new name], or [old name] if the column is dropped */
    json_t *parents;   /* of new foreign keys: [table] or [database, table] */
    bool partitions;   /* ends with PARTITION BY or REMOVE PARTITIONING */
    bool sets_counter; /* has the table option AUTO_INCREMENT */
    /* Set by steps.c: */
    const char *step_of; /* the text of the user's change; NULL: this is that change */
    bool sorts;          /* it numbers the rows in the order of their content */
};

enum ls_alter_reading { LS_ALTER_READ, LS_ALTER_INVALID, LS_ALTER_UNSUPPORTED };

/* *why is static text, unless the result is LS_ALTER_READ. Free the change in any case. */
enum ls_alter_reading ls_alter_change_read(const char *text, struct ls_alter_change *c,
                                           const char **why);
/* Returns what must stand before its clauses to keep writers out. From MariaDB 11.2 on, a node
 * without patches demands that for a partitioned table. */
const char *ls_alter_change_lock(const struct ls_alter_change *c);
void ls_alter_change_free(struct ls_alter_change *c);

#endif
