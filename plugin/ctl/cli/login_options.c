/* See login_options.h. */
#include "plugin/ctl/cli/login_options.h"

struct ls_ctl_login ls_ctl_login;
#define L ls_ctl_login

/* An option without help is only named, as one of the mariadb client. */
const struct ls_ctl_option ls_ctl_login_options[] = {
    {"host", "HOST", "The server to connect to. Default: the local one, by its socket.",
     .text = &L.host, .letter = 'h'},
    {"port", "PORT", "Its TCP port. Default: 3306.", .number = &L.port, .letter = 'P'},
    {"socket", "FILE", "The socket of the local server.", .text = &L.socket, .letter = 'S'},
    {"protocol", "NAME", "`tcp` or `socket`.", .text = &L.protocol},
    {"user", "NAME", "The account, on all nodes. Default: the login name, and the admin login.",
     .text = &L.user, .letter = 'u'},
    {"password", "PASSWORD",
     "Its password. Without a value it is asked for, or read from standard input.",
     .text = &L.password, .letter = 'p'},
    {"node", "ADDRESS",
     "Use only the nodes given, each as `host[:port]` or a socket's path. A command for one node "
     "uses the first.",
     .list = &L.nodes},
    {"connect-timeout", "TIME", "How long a node may take to answer. Default: 5 s.",
     .duration_us = &ls_ctl_common.timeout_us},
    {"ssl", NULL, "Use TLS, which is the default if the server offers it. `--skip-ssl`: do not.",
     .flag = &L.ssl},
    {"ssl-verify-server-cert", NULL,
     "Require TLS over TCP, and check the server's certificate and name, even with `--skip-ssl`. "
     "With the client library of MariaDB 11.4 or later, this is the default for a password that "
     "leaves the machine.",
     .flag = &L.verify},
    {"ssl-ca", "FILE", "The CA of the servers' certificates.", .text = &L.ssl_ca},
    {"ssl-capath", "DIR", NULL, .text = &L.ssl_capath},
    {"ssl-cert", "FILE", NULL, .text = &L.ssl_cert},
    {"ssl-key", "FILE", NULL, .text = &L.ssl_key},
    {"ssl-cipher", "LIST", NULL, .text = &L.ssl_cipher},
    {"ssl-crl", "FILE", NULL, .text = &L.ssl_crl},
    {"ssl-crlpath", "DIR", NULL, .text = &L.ssl_crlpath},
    {"ssl-fp", "HASH", "Require a server certificate with this fingerprint.", .text = &L.ssl_fp},
    {"ssl-fplist", "FILE", NULL, .text = &L.ssl_fplist},
    {"enable-cleartext-plugin", NULL,
     "Send the password itself, as PAM needs it, even to a server that is not verified.",
     .flag = &L.cleartext},
    {"tls-version", "LIST", NULL, .text = &L.tls_version},
    {"plugin-dir", "DIR", NULL, .text = &L.plugin_dir},
    {"default-auth", "NAME", NULL, .text = &L.default_auth},
    {0}};
