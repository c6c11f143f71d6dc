/* Notices that clients read users' tables on this node, for rule 61 (single sync). Monitoring does
 * not count: it reads variables, and the server's own schemas. */
#ifndef LS_PROVIDER_MARIADB_SERVER_SESSION_CLIENT_READS_H
#define LS_PROVIDER_MARIADB_SERVER_SESSION_CLIENT_READS_H

struct ls_read_watcher {
    /* Whether this thread's statement sees all earlier commits in any case. It then does not count.
     */
    bool (*is_current)(void);
    /* Called on a client's thread, about once a second while there are reads that count. */
    void (*seen)(void *ctx);
};

/* NULL ends the watch. */
void ls_client_reads_watch(const struct ls_read_watcher *watcher, void *ctx);
/* Checks whether this thread's statement is such a read. Call it when InnoDB commits a statement,
 * which still has its tables' locks then. */
void ls_client_reads_note(void);

#endif
