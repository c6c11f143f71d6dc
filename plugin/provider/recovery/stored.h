/* A thread that learns how far the database is on disk, and reports that to the replication engine,
 * which purges its log by it (rule 20). Asking InnoDB can wait for the database's disk, which no
 * other thread of the provider may. */
#ifndef LS_PROVIDER_RECOVERY_STORED_H
#define LS_PROVIDER_RECOVERY_STORED_H

struct ls_provider;

void ls_stored_start(struct ls_provider *p);
void ls_stored_stop(struct ls_provider *p);

#endif
