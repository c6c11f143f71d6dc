/* The connection options. */
#ifndef LS_CTL_CLI_LOGIN_OPTIONS_H
#define LS_CTL_CLI_LOGIN_OPTIONS_H

#include "plugin/ctl/cli/command.h"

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

#endif
