/* Reads MariaDB's option files as its programs do: the default files or those that --defaults-file,
 * --defaults-extra-file and --no-defaults select, with !include and !includedir. */
#ifndef LS_CTL_CLI_OPTION_FILE_H
#define LS_CTL_CLI_OPTION_FILE_H

#include "wsrep/base/error.h"

/* --no-defaults, --defaults-file, --defaults-extra-file and --defaults-group-suffix. */
struct ls_ctl_file_choice {
    bool none;
    const char *only, *extra, *suffix;
};
extern struct ls_ctl_file_choice ls_ctl_file_choice;

struct ls_ctl_setting {
    const char *path;
    int line;
    const char *group; /* in lower case */
    const char *name;  /* in lower case, with '-' for '_', without "loose-" */
    const char *value; /* unquoted; NULL if the line has no '=' */
};
typedef void ls_ctl_setting_fn(const struct ls_ctl_setting *s, void *ctx);

/* Calls fn for each setting of every group, in the order in which later ones override. */
enum ls_rc ls_ctl_option_files_read(ls_ctl_setting_fn *fn, void *ctx, struct ls_error *err);
/* The same for one file and those that it includes. */
enum ls_rc ls_ctl_option_file_read(const char *path, ls_ctl_setting_fn *fn, void *ctx,
                                   struct ls_error *err);
/* Calls fn for each !includedir of that file and of those that it includes, in their order. */
void ls_ctl_option_file_dirs(const char *path, void (*fn)(const char *dir, void *ctx), void *ctx);
/* The group is the one of this name, without or with the group suffix. */
bool ls_ctl_group_is(const char *group, const char *name);
/* The installed mariadbd reads this group: [mysqld], [galera], [mariadb-10.11] and so on. */
bool ls_ctl_is_server_group(const char *group);
/* Takes NAME=VALUE from the server's command line, which overrides the option files. */
void ls_ctl_server_override(const char *option);
/* The server's setting, for free(); NULL if there is none. */
char *ls_ctl_server_setting(const char *name);
/* The name of a replication filter among those settings with which a node refuses to start, or
 * NULL.
 */
const char *ls_ctl_server_filter(void);
/* The same for one provider option, in wsrep_provider_options or a variable of MariaDB 11. */
char *ls_ctl_provider_setting(const char *name);

#endif
