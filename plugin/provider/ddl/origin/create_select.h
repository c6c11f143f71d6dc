/* Refuses a CREATE TABLE ... SELECT whose table the other nodes would get only in part, or not
 * at all. */
#ifndef LS_PROVIDER_DDL_ORIGIN_CREATE_SELECT_H
#define LS_PROVIDER_DDL_ORIGIN_CREATE_SELECT_H

/* `refuses` returns true, with the client's error set, on a node that takes no writes. */
void ls_create_select_watch(bool (*refuses)(void));

/* Checks this thread's CREATE TABLE before it begins. Returns true, with the client's error set, if
 * it must not run. */
bool ls_create_select_refuses(void);

#endif
