/* The option file that `init` and `join` write. It is also their record of progress: a machine is a
 * node once the file exists, and `init` is unfinished while the file has wsrep_new_cluster. */
#ifndef LS_CTL_HOST_NODE_OPTIONS_H
#define LS_CTL_HOST_NODE_OPTIONS_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/option_edits.h"
#include "wsrep/os/address.h"

struct ls_setup_settings {
    bool exists, bootstraps;
    struct ls_setup_member member;
};

enum ls_rc ls_setup_settings_read(struct ls_setup_settings *out, struct ls_error *err);

/* The text of a new file, for free(). It keeps the provider options of the other files. */
char *ls_setup_settings_text(const struct ls_setup_member *m, const char *peers, bool bootstraps);
/* That text has this line if it completes a binary log that the server has already. */
#define LS_SETUP_BINLOG_COMMENT "# The binary log also gets the commits of the other nodes.\n"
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

/* ---- settings with the node's address ---- */

/* The settings beside wsrep_node_address that may hold a node's own IP address. */

/* Refuses if such a setting has the old address and is in force, and cannot be rewritten: it is in
 * another file than the node's, or the new address is of another kind. */
enum ls_ctl_exit ls_setup_readdress_check(const struct ls_address *from,
                                          const struct ls_address *to);

/* ---- settings that keep the data from outsiders ---- */

/* The settings of a node's option file that keep its data from outsiders: a certificate for SQL,
 * an SST that listens on loopback alone, and a key for the write-set log. */

#define LS_SETUP_LOG_KEYS "/etc/mysql/lockstep-log.keys"

/* The line for [sst]. The provider reserves its source port for the server's user. */
void ls_setup_secrecy_add_sockopt(struct ls_ctl_buf *b);
/* Lines for [mysqld]. The first adds none if the server has a certificate of its own. */
void ls_setup_secrecy_add_certificate(struct ls_ctl_buf *b);
void ls_setup_secrecy_add_receiver(struct ls_ctl_buf *b);
/* Whether it is one of the settings with which only a tunnel reaches the joiner's script. */
bool ls_setup_secrecy_binds_sst(const struct ls_ctl_setting *s);

/* The provider option with its ';' if the server encrypts and nothing else is chosen, or "". */
const char *ls_setup_secrecy_log_option(void);
/* Creates a key file, unless it exists. owner: NULL is root. */
enum ls_rc ls_setup_secrecy_make_log_key(const char *path, const char *owner, struct ls_error *err);

/* After a join. A server with a certificate of its own ends the admin login's demand for the
 * cluster's. */
enum ls_rc ls_setup_secrecy_admit_server(struct ls_ctl_node *n, struct ls_error *err);

#endif
