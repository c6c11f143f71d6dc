/* Warns when a crashed node's data directory is opened without replication. */
#ifndef LS_STATUS_CRASHED_H
#define LS_STATUS_CRASHED_H

/* Whether the server runs with wsrep_on=OFF or without a provider, on the files of a node that has
 * not stopped cleanly. Its database may then lack commits that only the write-set log has. */
int crashed_lacks_commits(void);

#endif
