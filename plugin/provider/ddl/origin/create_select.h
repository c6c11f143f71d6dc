/* Refuses a CREATE TABLE ... SELECT whose table the other nodes would get only in part. */
#ifndef LS_PROVIDER_DDL_ORIGIN_CREATE_SELECT_H
#define LS_PROVIDER_DDL_ORIGIN_CREATE_SELECT_H

#include <stdbool.h>

/* Checks this thread's CREATE TABLE before it begins. True: the client's error is set. */
bool ls_create_select_refuses(void);

#endif
