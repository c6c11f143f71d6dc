/* Gives a thread of the provider a connection, which no list of the server shows. It looks like one
 * of InnoDB's background connections, but is freed after its job. */
#ifndef LS_PROVIDER_MARIADB_SERVER_ABI_OWN_CONNECTION_H
#define LS_PROVIDER_MARIADB_SERVER_ABI_OWN_CONNECTION_H

struct ls_own_connection {
    void *connection, *saved;
};

/* Whether this server has the symbols. Neither of the next two may be called otherwise. */
bool ls_own_connection_known(void);
void ls_own_connection_attach(struct ls_own_connection *c);
void ls_own_connection_detach(struct ls_own_connection *c);

/* Whether this thread has one. */
bool ls_own_connection_is_attached(void);

#endif
