/* A table's definition, as information_schema shows it. */
#ifndef LS_CTL_CMD_ALTER_TABLE_H
#define LS_CTL_CMD_ALTER_TABLE_H

#include "plugin/ctl/cmd/alter/run.h"
#include "plugin/ctl/schema/columns.h"

struct ls_alter_part {
    const struct ls_table_column *column;
    int64_t length; /* of an indexed prefix; 0: the whole value */
};

struct ls_alter_key {
    const char *name;
    const struct ls_alter_part *parts;
    size_t count;
};

struct ls_alter_table {
    bool exists;
    const char *kind, *engine; /* TABLE_TYPE and ENGINE */
    int64_t rows, bytes;       /* estimates */
    char *definition;
    struct ls_columns columns;
    struct ls_alter_key *keys; /* the unique ones, the primary key first */
    size_t key_count;

    struct ls_alter_part *parts;
    json_t *facts, *indexes; /* own the strings */
};

/* The table `name` of the run's database. A missing one is no failure. Free it in any case. */
bool ls_alter_table_read(struct ls_alter_run *r, const char *name, struct ls_alter_table *t);
void ls_alter_table_free(struct ls_alter_table *t);
#define LS_AUTO_TABLE LS_AUTO_BY(ls_alter_table_free)
bool ls_alter_has_column(const struct ls_alter_table *t,
                         bool (*is)(const struct ls_table_column *c));
bool ls_alter_has_primary_key(const struct ls_alter_table *t);

/* SHOW CREATE TABLE without the name and the AUTO_INCREMENT counter, for free(); "" if the table is
 * missing. NULL after a failure. */
char *ls_alter_definition(struct ls_alter_run *r, const char *name);
/* The same as any node of this version prints it, once it has caught up. The table must exist. */
char *ls_alter_comparable_definition(struct ls_alter_run *r, const char *name);
#define LS_ALTER_SHOW_COMPARABLE                                                                   \
    "SET STATEMENT wsrep_sync_wait=15, sql_mode='', time_zone='+00:00', sql_quote_show_create=1 "  \
    "FOR SHOW CREATE TABLE `%s`.`%s`"
/* Those two from the rows of SHOW CREATE TABLE, which they free. NULL gives NULL. */
char *ls_alter_take_definition(json_t *rows);
char *ls_alter_take_comparable(json_t *rows);
bool ls_alter_exists(struct ls_alter_run *r, const char *name, bool *exists);

/* Counts the table's triggers that belong to the current copy, and names one that is not ours at
 * all (for free(); NULL if there is none). */
bool ls_alter_triggers(struct ls_alter_run *r, const char *name, int *ours, char **other);
/* All foreign keys, as schema/foreign_keys.h gives them. NULL after a failure. */
json_t *ls_alter_foreign_keys(struct ls_alter_run *r);
/* Describes a foreign key from or to the table, for free(); NULL if there is none. */
bool ls_alter_foreign_key(struct ls_alter_run *r, const char *name, char **found);

#endif
