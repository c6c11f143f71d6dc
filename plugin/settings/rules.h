/* Which server variables and provider options all nodes may share, and with which values.
 *
 * lockstepctl asks before it stores a setting, and each node asks again before it uses one, because
 * any account with rights on the schema mysql can write the table. A name that is not listed is
 * refused. No listed setting names a file, holds SQL or a command, or is a secret. */
#ifndef LS_SETTINGS_RULES_H
#define LS_SETTINGS_RULES_H

#include "wsrep/base/error.h"

/* A server without a certificate refuses every login by TCP under this variable. */
#define LS_SHARED_NEEDS_TLS "require_secure_transport"

enum ls_shared_kind {
    LS_SHARED_UNLISTED,
    LS_SHARED_LIVE,       /* a running node takes it */
    LS_SHARED_AT_START,   /* it needs a restart */
    LS_SHARED_OF_MACHINE, /* an address, a file, an identity or a node's state */
    LS_SHARED_GUARANTEE,  /* a guarantee depends on it */
    LS_SHARED_RUNS_CODE,
};

/* Names are in lower case, and those of server variables have "_" for "-". */
enum ls_shared_kind ls_shared_kind_of(const char *name);
/* The kind is LS_SHARED_LIVE or LS_SHARED_AT_START. */
bool ls_shared_is_allowed(const char *name);
/* It is a provider option, and no server variable. */
bool ls_shared_is_option(const char *name);
/* Nodes may differ in it: it belongs to a machine, or is chosen by the machine's size. */
bool ls_shared_may_differ(const char *name);
/* It is shared although the server takes any text for it. */
bool ls_shared_is_text(const char *name);
/* The unit of a server variable that is a time; 0 for any other. */
double ls_shared_time_unit_us(const char *name);
/* The variable that holds what this one sets: a shorter or newer name for it has no row of its own.
 * Else `name`. */
const char *ls_shared_stored_name(const char *name);

/* Each fails with the reason, and what to do instead. Neither repeats a refused name's value. */
enum ls_rc ls_shared_check_name(const char *name, struct ls_error *err);
enum ls_rc ls_shared_check(const char *name, const char *value, struct ls_error *err);
/* Fails if a machine with that much memory is too small for the value. 0: unknown. */
enum ls_rc ls_shared_check_memory(const char *name, const char *value, unsigned long long bytes,
                                  struct ls_error *err);

/* Whether SQL takes the value without quotes. */
bool ls_shared_is_number(const char *value);
/* Whether both mean the same, as PT1M and PT60S do. */
bool ls_shared_is_same(const char *name, const char *a, const char *b);

#endif
