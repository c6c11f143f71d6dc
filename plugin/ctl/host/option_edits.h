/* Changes the server's option files from one provider to the other. */
#ifndef LS_CTL_HOST_OPTION_EDITS_H
#define LS_CTL_HOST_OPTION_EDITS_H

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cluster/node.h"
#include "wsrep/base/error.h"

struct ls_migrate_edit {
    char *path;
    int line;
    char *name;
    char *value;          /* the new one; NULL: the line is only commented out */
    const char *added[2]; /* further lines behind it, or NULL */
    bool kept;            /* the line itself stays as it is */
};

/* migrate switch --tune */
enum ls_migrate_tune {
    LS_MIGRATE_TUNE_NONE,
    LS_MIGRATE_TUNE_SAFE,   /* InnoDB does not sync at commit */
    LS_MIGRATE_TUNE_GALERA, /* cluster.guarantees=galera */
};

struct ls_migrate_edits {
    struct ls_migrate_edit *items;
    size_t count;
    const char *command; /* named in the comments; NULL is "migrate" */
};

/* Finds the lines that must change so that the server loads `library`, and can start with it.
 * add_plugin: Lockstep is to get its status plugin. */
void ls_migrate_edits_find(struct ls_migrate_edits *edits, enum ls_ctl_provider target,
                           const char *library, bool add_plugin, enum ls_migrate_tune tune);
void ls_migrate_edits_comment_out(struct ls_migrate_edits *edits, const struct ls_ctl_setting *s);
/* Each file is replaced as a whole, and keeps each old line as a comment. */
enum ls_rc ls_migrate_edits_apply(const struct ls_migrate_edits *edits, struct ls_error *err);
void ls_migrate_edits_free(struct ls_migrate_edits *edits);

/* Adds a value as an option file needs it. */
void ls_migrate_add_value(struct ls_ctl_buf *out, const char *value);

/* Whether only a server with Lockstep has this variable. The name has dashes, and no "loose-". */
bool ls_migrate_is_own_variable(const char *name);

/* The text of wsrep_provider_options without the options that only Lockstep has, for free(). */
char *ls_migrate_strip_own_options(const char *options);

/* For a stand-alone server. They add the lines that make each commit durable, and those that take
 * replication and the status plugin away. */
void ls_migrate_edits_find_durable(struct ls_migrate_edits *edits);
void ls_migrate_edits_find_replication(struct ls_migrate_edits *edits);

#endif
