/* Refuses a CREATE TABLE ... SELECT whose table the other nodes would get only in part. */
#ifndef LS_PROVIDER_DDL_ORIGIN_CREATE_SELECT_H
#define LS_PROVIDER_DDL_ORIGIN_CREATE_SELECT_H

#include <stdbool.h>

/* Checks this thread's CREATE TABLE before it begins. Returns true, with the client's error set, if
 * it must not run. */
bool ls_create_select_refuses(void);

#endif
