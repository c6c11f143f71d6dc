/* The audit plugin lockstep_guard. It passes each query to Lockstep's provider, and a few further
 * events if that runs without patches. With any other provider the server sends it none. */
#ifndef LS_STATUS_GUARD_H
#define LS_STATUS_GUARD_H

extern struct st_mysql_audit guard_info;

int guard_start(void *unused);
int guard_stop(void *unused);

#endif
