/* Changes the settings of a starting server that are wrong for a node. */
#ifndef LS_PROVIDER_MARIADB_SERVER_STARTUP_ADJUSTMENTS_H
#define LS_PROVIDER_MARIADB_SERVER_STARTUP_ADJUSTMENTS_H

/* ---- TLS for clients ---- */

/* Gives a server that has no TLS for its clients the certificate of its node. The tools reach the
 * other nodes as clients, and MariaDB makes a certificate of its own only from 11.4 on. */

/* Acts as the options ssl_key, ssl_cert and ssl_ca would. It does nothing without patches, if the
 * server has TLS or skip-ssl, or if it has already passed the point where it loads these files.
 * Call it at init, with a key that has no passphrase. */
void ls_client_tls_offer(const char *key, const char *cert, const char *ca);

/* ---- mariadb-upgrade ---- */

/* Keeps mariadb-upgrade from running after an SST that needs none. */

/* Makes the record of the last upgrade true of the files that an SST has brought. */
void ls_upgrade_after_sst(const char *data_dir);

#endif
