/* Refuses what a client could change on one node only: the rows of other storage engines than
 * InnoDB, and DDL under wsrep_OSU_method=RSU without the SUPER privilege. */
#ifndef LS_PROVIDER_MARIADB_HOOKS_LOCAL_WRITES_H
#define LS_PROVIDER_MARIADB_HOOKS_LOCAL_WRITES_H

bool ls_hook_local_writes(void);

/* Sets the function that says whether the cluster refuses such rows now. Any thread calls it. */
void ls_local_writes_follow(bool (*refuses)(void));

#endif
