/* Keeps the results of `test-server` on this machine, for `doctor`. They hold for one build of the
 * server with one version of the provider. */
#ifndef LS_CTL_HOST_TESTED_SERVERS_H
#define LS_CTL_HOST_TESTED_SERVERS_H

#include "plugin/ctl/cluster/node.h"

#define LS_TESTED_UNPATCHED "unpatched" /* the check of server.patches=no */

/* The file for the server and provider that this node runs, for free(). NULL: the user has no home.
 */
char *ls_tested_server_path(const struct ls_ctl_node *n);
/* An object that has "holds", "fails" or "untested" for each guarantee. It is empty if the file is
 * missing or invalid. path may be NULL. */
json_t *ls_tested_server_read(const char *path);
enum ls_rc ls_tested_server_write(const char *path, const json_t *results, struct ls_error *err);

/* Allows this host's providers to run the hook redo-write on the build with this ID. */
enum ls_rc ls_checked_build_add(const char *build, struct ls_error *err);
/* Takes that permission back. */
enum ls_rc ls_checked_build_remove(const char *build, struct ls_error *err);
/* Records for which guarantees this host's providers may patch that build. `lines` has one name a
 * line, or is "" for none. */
enum ls_rc ls_checked_build_admit(const char *build, const char *lines, struct ls_error *err);

#endif
