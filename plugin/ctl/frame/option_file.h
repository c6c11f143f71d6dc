/* Reads MariaDB's option files as its programs do: the default files or those that --defaults-file,
 * --defaults-extra-file and --no-defaults select, with !include and !includedir. */
#ifndef LS_CTL_OPTION_FILE_H
#define LS_CTL_OPTION_FILE_H

#include "wsrep/base/error.h"

#include <stdbool.h>

/* --no-defaults, --defaults-file and --defaults-extra-file. */
struct ls_ctl_file_choice {
    bool none;
    const char *only, *extra;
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
/* mariadbd reads this group: [mysqld], [server], [galera], [mariadb-10.11] and so on. */
bool ls_ctl_is_server_group(const char *group);
/* The server's setting in the option files, for free(); NULL if there is none. */
char *ls_ctl_server_setting(const char *name);
/* The same for one provider option, in wsrep_provider_options or a variable of MariaDB 11. */
char *ls_ctl_provider_setting(const char *name);

#endif
