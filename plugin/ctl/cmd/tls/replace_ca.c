/* lockstepctl tls replace-ca. */
#include "plugin/ctl/host/tls_new_ca.h"

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    return ls_setup_replace_ca(true);
}

const struct ls_ctl_command ls_ctl_tls_replace_ca_command = {
    .name = "tls replace-ca",
    .summary = "Give this machine a new CA and a new key, and revoke the old ones",
    .description = "Run it as root on each node and arbitrator that `init` or `join` has set up, "
                   "in any order. After the last, no earlier key or certificate admits anyone. It "
                   "needs no restart, asks no question, and cancels this machine's invitations.\n\n"
                   "The machine must be a member with quorum. After an interruption, repeat the "
                   "command; otherwise the next `tls renew` finishes it.",
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
