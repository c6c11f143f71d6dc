/* Renews this machine's certificate, and that of its own CA. */
#ifndef LS_CTL_HOST_TLS_RENEWAL_H
#define LS_CTL_HOST_TLS_RENEWAL_H

#include "plugin/ctl/cli/command.h"

#include <jansson.h>

/* Prints what it has renewed, or why it has failed. *result is the JSON of `tls renew`, if any. */
enum ls_ctl_exit ls_tls_renew(bool only_if_due, json_t **result);
/* For a machine that has just been set up: starts the timer for it, or says what to run in its
 * place. */
void ls_setup_start_upkeep(void);

#endif
