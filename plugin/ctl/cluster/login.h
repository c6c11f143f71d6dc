/* The connection options, and the login with them. For the frame only. */
#ifndef LS_CTL_CLUSTER_LOGIN_H
#define LS_CTL_CLUSTER_LOGIN_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/cluster/node.h"

/* Which accounts a login tries. "Own" is the account of the connection options. */
enum ls_ctl_accounts {
    LS_CTL_OWN_ONLY,      /* the command line names it, or names the file that has it */
    LS_CTL_OWN_FIRST,     /* it is from [lockstepctl] */
    LS_CTL_ANY_ACCOUNT,   /* it is from a group that other programs read too, or there is none */
    LS_CTL_ADMIN_OVER_TCP /* the same by the socket, and otherwise only the admin login */
};

struct ls_ctl_login {
    enum ls_ctl_accounts accounts;
    const char *host, *socket, *protocol, *user, *password;
    int64_t port;
    bool ask_password;
    bool ssl, ssl_given, verify, verify_given, cleartext;
    const char *ssl_ca, *ssl_capath, *ssl_cert, *ssl_key, *ssl_cipher, *ssl_crl, *ssl_crlpath;
    const char *ssl_fp, *ssl_fplist, *tls_version, *plugin_dir, *default_auth;
    struct ls_ctl_list nodes;
    /* A server that this process has started, with the one account for it; NULL if there is none.
     */
    const char *scratch_socket, *scratch_user, *scratch_password;
};
extern struct ls_ctl_login ls_ctl_login;
extern const struct ls_ctl_option ls_ctl_login_options[];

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
