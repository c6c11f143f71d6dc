/* The variable of a server's environment that replaces server.patches=auto. */
#ifndef LS_RECORDS_PATCHES_VARIABLE_H
#define LS_RECORDS_PATCHES_VARIABLE_H

#define LS_PATCHES_VARIABLE "LOCKSTEP_SERVER_PATCHES"

#endif
