/* Where `init`, `join` and `adopt` keep a machine's keys and certificates. */
#ifndef LS_CTL_CLUSTER_TLS_PLACES_H
#define LS_CTL_CLUSTER_TLS_PLACES_H

#define LS_SETUP_DIR "/etc/lockstep"
/* key.pem, cert.pem, and the root as ca.pem. AppArmor lets the server read /etc/mysql only. */
#define LS_SETUP_NODE_TLS_DIR "/etc/mysql/lockstep-tls"
#define LS_SETUP_GARB_TLS_DIR LS_SETUP_DIR "/tls"
/* The server's ssl_key and ssl_cert are below this link to LS_SETUP_NODE_TLS_DIR. The server does
 * not start with a pair that differs, so the link leads to copies while the key is replaced. */
#define LS_SETUP_SQL_TLS_DIR LS_SETUP_NODE_TLS_DIR "/sql"
#define LS_SETUP_SQL_CERT LS_SETUP_SQL_TLS_DIR "/cert.pem"

#endif
