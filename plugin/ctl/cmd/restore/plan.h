/* Decides what a restore may do to its target. It reads and prints nothing. An error is a refusal.
 */
#ifndef LS_CTL_CMD_RESTORE_PLAN_H
#define LS_CTL_CMD_RESTORE_PLAN_H

#include "wsrep/base/error.h"

enum ls_restore_action {
    LS_RESTORE_CREATE = 1,
    LS_RESTORE_FILL,    /* an empty directory, which a failure empties again */
    LS_RESTORE_REPLACE, /* a table, whose rows are lost */
};

struct ls_restore_dir_facts {
    const char *path;
    bool exists;
    bool is_configured;          /* it is the datadir of the option files */
    bool has_files;              /* other than an empty lost+found */
    bool unfinished;             /* they are of an interrupted restore or SST */
    const char *external_option; /* not NULL: it puts a file outside, where this one exists: */
    char external_file[sizeof(((struct ls_error *)0)->text)];
};

struct ls_restore_table_facts {
    const char *db, *name;
    bool exists, is_view, named_twice;
    bool replace; /* --replace */
    bool suspect; /* the backup may have lost commits */
};

struct ls_restore_database_facts {
    const char *db;
    bool named_twice;      /* also if one of its tables is named beside it */
    bool replace, suspect; /* as above */
    const char *as;        /* not NULL: its new name, which is another */
    bool as_has_objects;   /* the cluster has a database of that name, which is not empty */
};

enum ls_rc ls_restore_plan_database(const struct ls_restore_database_facts *f,
                                    struct ls_error *err);
enum ls_rc ls_restore_plan_dir(const struct ls_restore_dir_facts *f, enum ls_restore_action *action,
                               struct ls_error *err);
enum ls_rc ls_restore_plan_table(const struct ls_restore_table_facts *f,
                                 enum ls_restore_action *action, struct ls_error *err);

#endif
