/* The settings of a node's option file that keep its data from outsiders: a certificate for SQL,
 * an SST that listens on loopback alone, and a key for the write-set log. */
#ifndef LS_CTL_HOST_NODE_SECRECY_H
#define LS_CTL_HOST_NODE_SECRECY_H

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/cluster/node.h"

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
