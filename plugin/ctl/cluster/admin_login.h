/* The admin login: one account with all privileges and a random password, with which root on any
 * node reaches all nodes.
 *
 * The password stands in a comment in the definition of the view mysql.lockstep_admin_login. DDL
 * and every SST take that definition to the other nodes, with Lockstep and with Galera. No SQL
 * statement shows the comment, whereas a table would give all privileges to every account with
 * SELECT ON *.*. Root reads it in the view's file, also while the server is down. */
#ifndef LS_CTL_CLUSTER_ADMIN_LOGIN_H
#define LS_CTL_CLUSTER_ADMIN_LOGIN_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cluster/node.h"
#include "wsrep/base/error.h"

#define LS_CTL_ADMIN_USER "lockstep_admin"
/* For a machine whose data directory lacks the view, as during an SST, or that has none. */
#define LS_CTL_ADMIN_FILE "/etc/lockstep/admin.cnf"

struct ls_ctl_admin {
    char password[80];
    /* The servers prove their certificates with this password, as MariaDB does from 11.4 on. */
    bool verify;
    /* Every server has its node's certificate, so the cluster's CA file verifies it. */
    bool verify_by_ca;
};

struct ls_ctl_admin_request {
    bool rotate;             /* choose a new password */
    struct ls_ctl_list from; /* host patterns of the account. None: those that it has, or '%' */
    bool all_have_node_certificates; /* the caller has asked every server */
};

/* Whether this server shows its clients the certificate of its node. */
bool ls_ctl_admin_has_node_certificate(const struct ls_ctl_node *n);

/* Creates the login for the whole cluster, or completes and returns the one that is there, so it
 * can be repeated. n is connected by its socket, with all privileges. request may be NULL.
 * LS_E_EXISTS: an account of this name has a password that is not stored; `rotate` replaces it. */
enum ls_rc ls_ctl_admin_create(struct ls_ctl_node *n, const struct ls_ctl_admin_request *request,
                               struct ls_ctl_admin *out, struct ls_error *err);

/* Gives it a new password, through any connection. LS_E_NOTFOUND: the cluster has no admin login.
 * LS_E_IO: see n->error; if a privilege is lacking, the login still works. */
enum ls_rc ls_ctl_admin_rotate(struct ls_ctl_node *n, struct ls_ctl_admin *out);

/* Reads it from a data directory. LS_E_NOTFOUND: there is none. */
enum ls_rc ls_ctl_admin_read_datadir(const char *datadir, struct ls_ctl_admin *out,
                                     struct ls_error *err);

/* LS_OK if the file is missing, empty or from ls_ctl_admin_write_file(), so that nothing is lost.
 */
enum ls_rc ls_ctl_admin_check_file(const char *path, struct ls_error *err);

/* Writes an option file that only its owner can read, atomically, and its directory if that is
 * missing. Every command reads LS_CTL_ADMIN_FILE; another path serves as --defaults-extra-file. */
enum ls_rc ls_ctl_admin_write_file(const char *path, const struct ls_ctl_admin *admin,
                                   struct ls_error *err);

/* Reads LS_CTL_ADMIN_FILE, unless --no-defaults or --defaults-file excludes it. */
bool ls_ctl_admin_read_file(struct ls_ctl_admin *out);

/* The login that this user can read on this machine: the data directory's, which is always current,
 * or else the file's. Any thread. */
bool ls_ctl_admin_find(struct ls_ctl_admin *out);
/* Names the data directory for that. Any thread. */
void ls_ctl_admin_set_datadir(const char *datadir);

#endif
