/* lockstepctl tls replace-ca. A function that returns an exit code has printed why it is not
 * LS_CTL_OK. */
#ifndef LS_CTL_CMD_TLS_REPLACE_CA_H
#define LS_CTL_CMD_TLS_REPLACE_CA_H

#include "plugin/ctl/host/local_member.h"

extern const struct ls_ctl_command ls_ctl_tls_replace_ca_command;

/* The command without its question and its JSON. The machine need not have a CA yet. */
enum ls_ctl_exit ls_setup_replace_ca(void);

/* A replacement was interrupted. */
bool ls_setup_is_replacing_ca(void);
enum ls_ctl_exit ls_setup_finish_replacing_ca(struct ls_setup_local *l);

#endif
