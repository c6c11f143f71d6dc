/* The login with the connection options. */
#ifndef LS_CTL_CLUSTER_LOGIN_H
#define LS_CTL_CLUSTER_LOGIN_H

#include "plugin/ctl/cli/login_options.h"
#include "plugin/ctl/cluster/node.h"

/* After parsing: checks the options, asks for the password and starts the client library. */
enum ls_ctl_exit ls_ctl_login_prepare(void);

/* The address of the server that the options name. */
void ls_ctl_login_address(char *out, size_t size);
bool ls_ctl_login_is_scratch(const char *address);
/* The port for an address that has none. */
uint16_t ls_ctl_login_port(void);

/* Sets n->mysql, or else n->error and n->error_number, within --connect-timeout. */
bool ls_ctl_log_in(struct ls_ctl_node *n);
/* The server has refused the account, so that another attempt would only fill its log. */
bool ls_ctl_login_refused(const struct ls_ctl_node *n);

#endif
