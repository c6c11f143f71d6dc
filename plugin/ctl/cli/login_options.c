/* See login_options.h. */
#include "plugin/ctl/cli/login_options.h"

struct ls_ctl_login ls_ctl_login;
#define L ls_ctl_login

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
     "Use this node, given as `host[:port]` or the path of a socket, and do not look for the "
     "other members. Repeat it for each node. A command for one node uses the first.",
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
    {"ssl-capath", "DIR", "A directory of such CAs.", .text = &L.ssl_capath},
    {"ssl-cert", "FILE", "The client's certificate.", .text = &L.ssl_cert},
    {"ssl-key", "FILE", "The client's key.", .text = &L.ssl_key},
    {"ssl-cipher", "LIST", "The permitted ciphers.", .text = &L.ssl_cipher},
    {"ssl-crl", "FILE", "A list of revoked certificates.", .text = &L.ssl_crl},
    {"ssl-crlpath", "DIR", "A directory of such lists.", .text = &L.ssl_crlpath},
    {"ssl-fp", "HASH", "Require a server certificate with this fingerprint.", .text = &L.ssl_fp},
    {"ssl-fplist", "FILE", "The same for a file of fingerprints.", .text = &L.ssl_fplist},
    {"enable-cleartext-plugin", NULL,
     "Send the password itself, as PAM needs it, even to a server that is not verified.",
     .flag = &L.cleartext},
    {"tls-version", "LIST", "The permitted TLS versions.", .text = &L.tls_version},
    {"plugin-dir", "DIR", "The directory of the client's plugins.", .text = &L.plugin_dir},
    {"default-auth", "NAME", "The authentication plugin to try first.", .text = &L.default_auth},
    {0}};
