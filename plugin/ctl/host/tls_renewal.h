/* Renews this machine's certificate and that of its own CA, or gives it a new CA. */
#ifndef LS_CTL_HOST_TLS_RENEWAL_H
#define LS_CTL_HOST_TLS_RENEWAL_H

#include "plugin/ctl/cli/command.h"
#include "plugin/ctl/host/local_member.h"

#include <jansson.h>

/* Prints what it has renewed, or why it has failed. *result is the JSON of `tls renew`, if any. */
enum ls_ctl_exit ls_tls_renew(bool only_if_due, json_t **result);
/* For a machine that has just been set up: starts the timer for it, or says what to run in its
 * place. */
void ls_setup_start_upkeep(void);

/* ---- a new CA ---- */

/* Gives this machine a new CA. A function that returns an exit code has printed why it is not
 * LS_CTL_OK. */

/* Only as_command does it ask, and print JSON. The machine need not have a CA yet. */
enum ls_ctl_exit ls_setup_replace_ca(bool as_command);

/* A replacement was interrupted. */
bool ls_setup_is_replacing_ca(void);

#endif
