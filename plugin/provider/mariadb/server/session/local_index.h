/* Lets the provider answer the status variable wsrep_local_index.
 *
 * The server takes that from its last view, but neither a move of the writer nor a change of roles
 * brings a view. The server's own number stays as it is, because auto_increment_offset follows it,
 * and must differ between nodes at every moment. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_LOCAL_INDEX_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_LOCAL_INDEX_H

/* Has wsrep_local_index show the result of index(), which any client's thread calls for as long as
 * the process lives. If that result or the server's own number is negative, the server's is
 * shown. */
void ls_local_index_show(long (*index)(void));

#endif
