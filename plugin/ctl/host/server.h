/* What `init` and `join` check of the local MariaDB server, before and after they make it a node.
 * A function that returns an exit code has printed why it is not LS_CTL_OK. */
#ifndef LS_CTL_HOST_SERVER_H
#define LS_CTL_HOST_SERVER_H

#include "plugin/ctl/cluster/node.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/tls_identity.h"

/* The connection options, from which n was made, name the server of this machine. */
enum ls_ctl_exit ls_local_server_need_local(const struct ls_ctl_node *n);

/* The server and the provider are installed, its ports are free, and it is no node yet. Connects n
 * if the server runs and admits us. */
enum ls_ctl_exit ls_local_server_check(struct ls_ctl_node *n, const struct ls_setup_member *m);
enum ls_ctl_exit ls_local_server_check_health_ports(void);
/* The script of this SST method and its programs are installed. */
enum ls_ctl_exit ls_local_server_check_sst(const char *method);
/* Prints the steps that write the files. */
void ls_local_server_show_plan(const char *settings);
/* Prints the step that opens the SQL port, if the settings do that. */
void ls_local_server_show_exposure(const char *settings);
/* Writes the node's certificate, stops the server, and calls `stopped`, which may be NULL. Then
 * writes the option file, after which any start makes the server a node. */
enum ls_rc ls_local_server_configure(const struct ls_setup_ca *ca, const struct ls_setup_member *m,
                                     const char *settings,
                                     enum ls_rc (*stopped)(struct ls_error *err),
                                     struct ls_error *err);
/* The running node has what was asked for. */
enum ls_rc ls_local_server_verify(const struct ls_ctl_node *n, const struct ls_setup_member *m,
                                  struct ls_error *err);
/* Prints the address of its live page, if it has one. */
/* Makes the endpoint's token first, if there is none. */
void ls_local_server_show_page(const struct ls_ctl_node *n, const struct ls_setup_member *m);

#endif
