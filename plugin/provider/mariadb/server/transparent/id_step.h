/* Gives AUTO_INCREMENT the step of a single server while cluster.transparent is on. */
#ifndef LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_ID_STEP_H
#define LS_PROVIDER_MARIADB_SERVER_TRANSPARENT_ID_STEP_H

/* Looks the variables up; at init. */
void ls_id_step_find(void);

/* Turns wsrep_auto_increment_control off, or on again if this function had turned it off. For one
 * thread at a time, with the storage engines up, and after the server has seen the last view. */
void ls_id_step_follow(bool is_transparent);
/* Returns the argument of the last such call. */
bool ls_id_step_is_one(void);

/* Whether SET INSERT_ID has chosen the id of this thread's statement. */
bool ls_id_step_is_forced(void);

#endif
