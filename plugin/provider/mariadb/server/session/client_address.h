/* Reads the address from which a client has connected. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_CLIENT_ADDRESS_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_CLIENT_ADDRESS_H

#define LS_CLIENT_IP_SIZE 48

/* Writes the IP address of any thread's connection, which must not end meanwhile; "" if it has not
 * used TCP. False: this server does not tell. */
bool ls_client_address(void *connection, char out[LS_CLIENT_IP_SIZE]);

#endif
