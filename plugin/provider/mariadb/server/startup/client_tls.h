/* Gives a server that has no TLS for its clients the certificate of its node. The tools reach the
 * other nodes as clients, and MariaDB makes a certificate of its own only from 11.4 on. */
#ifndef LS_PROVIDER_MARIADB_SERVER_STARTUP_CLIENT_TLS_H
#define LS_PROVIDER_MARIADB_SERVER_STARTUP_CLIENT_TLS_H

/* Acts as the options ssl_key, ssl_cert and ssl_ca would. It does nothing without patches, if the
 * server has TLS or skip-ssl, or if it has already passed the point where it loads these files.
 * Call it at init, with a key that has no passphrase. */
void ls_client_tls_offer(const char *key, const char *cert, const char *ca);

#endif
