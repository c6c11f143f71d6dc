/* The option file that `init` and `join` write. It is also their record of progress: a machine is a
 * node once the file exists, and `init` is unfinished while the file has wsrep_new_cluster. */
#ifndef LS_CTL_HOST_NODE_OPTIONS_H
#define LS_CTL_HOST_NODE_OPTIONS_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/option_place.h"

struct ls_setup_settings {
    bool exists, bootstraps;
    struct ls_setup_member member;
};

enum ls_rc ls_setup_settings_read(struct ls_setup_settings *out, struct ls_error *err);

/* The text of a new file, for free(). It keeps the provider options of the other files. */
char *ls_setup_settings_text(const struct ls_setup_member *m, const char *peers, bool bootstraps);
/* Its parts, for `adopt`. `options` come just before socket.ssl_key, each with its ';'. */
#define LS_SETUP_SCRIPT_GROUP "\n# The replication port encrypts and compresses an SST.\n[sst]\n"
void ls_setup_settings_add_heading(struct ls_ctl_buf *b);
void ls_setup_settings_add(struct ls_ctl_buf *b, const char *name, const char *value);
void ls_setup_settings_add_cluster(struct ls_ctl_buf *b, const struct ls_setup_member *m,
                                   const char *url, const char *provider, const char *options);
void ls_setup_settings_add_sst(struct ls_ctl_buf *b, const struct ls_setup_member *m);
void ls_setup_settings_add_access(struct ls_ctl_buf *b, const struct ls_setup_member *m,
                                  bool with_plugin);
/* The provider options that a new file takes over, each with its ';'; for free(). May get NULL. */
char *ls_setup_settings_keep_options(const char *options);

/* Removes wsrep_new_cluster. */
enum ls_rc ls_setup_settings_end_bootstrap(struct ls_error *err);

/* Adds "host:port" to a list with commas, unless that has it or is full. */
void ls_setup_peers_add(struct ls_ctl_buf *peers, const char *address);
/* Adds the data nodes among the node's members. */
void ls_setup_peers_add_members(struct ls_ctl_buf *peers, const struct ls_ctl_node *n);
/* Adds those of the file's wsrep_cluster_address. */
enum ls_rc ls_setup_peers_add_listed(struct ls_ctl_buf *peers, struct ls_error *err);
/* Adds peers to the file's wsrep_cluster_address; with --dry-run it only sets *changed. */
enum ls_rc ls_setup_settings_add_peers(const char *peers, bool *changed, struct ls_error *err);
/* Sets the node's address wherever the file has it, and the hosts of wsrep_cluster_address. */
enum ls_rc ls_setup_settings_move(const struct ls_address *to, const char *peers,
                                  struct ls_error *err);

#endif
