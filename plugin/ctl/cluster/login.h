/* The login with the connection options. */
#ifndef LS_CTL_CLUSTER_LOGIN_H
#define LS_CTL_CLUSTER_LOGIN_H

#include "plugin/ctl/cli/login_options.h"
#include "plugin/ctl/cluster/node.h"

#include <stddef.h>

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

/* ---- what earlier logins have shown ---- */

/* What this process has learned from its logins. A server logs each refusal, and may block the
 * account, so a service must not repeat one every few seconds. For any thread. */

/* From now on, a server that has refused all accounts is left alone for a time that grows with each
 * refusal. It is for services: a command may be waiting for an account to arrive. */
void ls_login_memory_back_off(void);
/* The accounts have changed, so that time ends for all servers. */
void ls_login_memory_retry(void);

#endif
