/* lockstepctl tls renew and tls replace-ca. */
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/tls_identity.h"
#include "plugin/ctl/host/tls_new_ca.h"
#include "plugin/ctl/host/tls_renewal.h"
#include "plugin/ctl/os/host.h"

static bool if_due;

static const struct ls_ctl_option options[] = {
    {"if-due", NULL,
     "Do and print nothing unless the machine has its own CA, and its certificate has under 550 "
     "days left.",
     .flag = &if_due},
    {0}};

static enum ls_ctl_exit run_replace_ca(const struct ls_ctl_list *arguments)
{
    return ls_setup_replace_ca(true);
}

const struct ls_ctl_command ls_ctl_tls_replace_ca_command = {
    .name = "tls replace-ca",
    .summary = "Give this machine a new CA and a new key, and revoke the old ones",
    .description = "Run it as root on each node and arbitrator that `init` or `join` has set up, "
                   "in any order. When it has run on the last one, the cluster accepts no earlier "
                   "key or certificate. The command needs no restart, asks no question, and "
                   "cancels this machine's invitations.\n\n"
                   "The machine must be a member of a cluster that has quorum. If the command is "
                   "interrupted, repeat it, or let the next `tls renew` finish the work.",
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run_replace_ca,
};

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    json_t *result = NULL;
    enum ls_ctl_exit code = LS_CTL_OK;

    if (if_due && ls_host_is_root() && !ls_setup_has_identity()) {
        result = json_pack("{s:b}", "renewed", false);
    } else {
        code = ls_tls_renew(if_due, &result);
    }
    if (result != NULL) {
        ls_ctl_print_json(result);
    }
    return code;
}

const struct ls_ctl_command ls_ctl_tls_renew_command = {
    .name = "tls renew",
    .summary = "Renew the certificate of a machine that init or join has set up",
    .description =
        "The command signs a new certificate for 825 days with this machine's own CA, and makes "
        "the running server or arbitrator load it. If the CA itself would expire before that, the "
        "command renews it first. It also copies the cluster's list of CA keys into `ca.pem`. It "
        "needs no other node, and interrupts no connection.\n\n"
        "`lockstep-renew.timer` runs it every five minutes as root, with `--if-due`.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
