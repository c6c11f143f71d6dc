/* Decides how a login is protected: its TLS, and the authentication plugins that it may use. */
#ifndef LS_CTL_CLUSTER_LOGIN_TLS_H
#define LS_CTL_CLUSTER_LOGIN_TLS_H

#include "plugin/ctl/cluster/admin_login.h"

struct ls_ctl_account {
    const char *user, *password;      /* NULL: the login name; no password */
    const struct ls_ctl_admin *admin; /* NULL unless this is the admin login */
    bool by_cluster_ca;               /* the cluster's servers have their nodes' certificates */
};

/* Before any login. */
void ls_ctl_login_tls_prepare(void);
/* The options are silent about verification, and the client library's default is to verify. */
bool ls_ctl_login_verifies_by_default(void);
/* The name under which the client library is to connect to host. */
const char *ls_ctl_login_host_name(const char *host);
/* Sets the options of a connection to host, which is NULL for a socket. Call
 * ls_cluster_login_end() after the attempt. */
void ls_ctl_login_secure(MYSQL *mysql, const char *host, const struct ls_ctl_account *account,
                         bool may_use_tls);
/* Returns the cluster's CA file if that verifies a server on another machine, or NULL. */
const char *ls_ctl_login_cluster_ca(const struct ls_ctl_account *account);

#endif
