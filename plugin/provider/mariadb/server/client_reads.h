/* Notices that clients read users' tables on this node (rule 61). Monitoring does not: it reads
 * variables, and the server's own schemas. */
#ifndef LS_PROVIDER_MARIADB_SERVER_CLIENT_READS_H
#define LS_PROVIDER_MARIADB_SERVER_CLIENT_READS_H

/* `seen` is called on a client's thread, about once a second while there are such reads. NULL ends
 * that. */
void ls_client_reads_watch(void (*seen)(void *ctx), void *ctx);
/* When InnoDB commits a statement, which still has its tables' locks. */
void ls_client_reads_note(void);

#endif
