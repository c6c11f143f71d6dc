/* Runs an init_file that may write (mariadb/hooks/init_file.h) as a client of this node,
 * once that is Synced. The other clients come after it. */
#ifndef LS_PROVIDER_INIT_FILE_RUN_H
#define LS_PROVIDER_INIT_FILE_RUN_H

struct ls_provider;

/* Starts a thread if there is such a file. */
void ls_init_file_run_start(struct ls_provider *p);
void ls_init_file_run_stop(void);

#endif
