/* The token without which the health endpoint names no database, table or account. */
#ifndef LS_HEALTH_TOKEN_H
#define LS_HEALTH_TOKEN_H

#include "wsrep/base/error.h"

/* Where a confined server may read. */
#define LS_HEALTH_TOKEN_FILE "/etc/mysql/lockstep-health.token"
#define LS_HEALTH_TOKEN_MIN 16
#define LS_HEALTH_TOKEN_SIZE 257

/* What a request has shown. */
enum ls_token_state {
    LS_TOKEN_NONE,
    LS_TOKEN_WRONG,
    LS_TOKEN_UNSET, /* the endpoint has no valid file to compare with */
    LS_TOKEN_RIGHT,
};

/* Letters, digits and "-._~+/=", as a bearer token has, from LS_HEALTH_TOKEN_MIN on. */
bool ls_health_token_is_valid(const char *text);
/* Reads the first line that is not blank, without spaces and quotes around it. */
enum ls_rc ls_health_token_read(const char *path, char out[LS_HEALTH_TOKEN_SIZE],
                                struct ls_error *err);
/* given may be NULL. The file is read each time, so that a new token needs no restart. */
enum ls_token_state ls_health_token_check(const char *path, const char *given);

#endif
