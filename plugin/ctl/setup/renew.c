/* lockstepctl tls renew: a new certificate from this machine's own CA. */
#include "plugin/ctl/setup/renew.h"

#include "plugin/ctl/frame/output.h"
#include "plugin/ctl/setup/arbitrator.h"
#include "plugin/ctl/setup/server.h"
#include "plugin/ctl/setup/service.h"
#include "plugin/ctl/tls/files.h"

static enum ls_ctl_exit reload(void)
{
    if (!ls_setup_server_runs()) {
        ls_ctl_say(LS_CTL_PLAIN, "The server uses it from its next start.");
        return LS_CTL_OK;
    }
    struct ls_ctl_node *n = ls_setup_server_new();
    if (n == NULL) {
        return LS_CTL_USAGE;
    }
    enum ls_ctl_exit code = LS_CTL_OK;
    if (ls_ctl_connect(n) && ls_ctl_exec(n, "FLUSH LOCAL SSL")) {
        ls_ctl_say(LS_CTL_PLAIN, "The server uses it for new connections.");
    } else {
        code = ls_ctl_fail(LS_CTL_FAILED, "The server still uses the old one: %s. Restart it",
                           n->error);
    }
    ls_ctl_node_free(n);
    return code;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    bool arbitrates = ls_setup_is_arbitrator();
    const char *dir = arbitrates ? LS_SETUP_GARB_TLS_DIR : LS_SETUP_NODE_TLS_DIR;
    struct ls_x509_info info;
    struct ls_setup_ca ca;
    struct ls_error err;

    if (ls_setup_need_root() != LS_CTL_OK) {
        return LS_CTL_FAILED;
    }
    enum ls_rc rc = ls_setup_ca_open(dir, &ca, &err);
    rc = rc != LS_OK ? rc : ls_setup_tls_renew(&ca, dir, &info, &err);
    ls_setup_ca_free(&ca);
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "Cannot renew: %s. For certificates that 'init' and 'join' have not "
                           "made, use 'lockstepctl tls issue --renew'",
                           err.text);
    }
    ls_ctl_say(LS_CTL_GOOD, "Renewed %s/" LS_TLS_CERT ", valid for %lld days.", dir,
               (long long)ls_ctl_tls_days_until(info.not_after_s + 60));
    if (arbitrates) {
        ls_ctl_say(LS_CTL_PLAIN, "Restart the arbitrator, so that it uses it.");
    }
    enum ls_ctl_exit code = arbitrates ? LS_CTL_OK : reload();
    if (code == LS_CTL_OK) {
        ls_ctl_print_json(
            json_pack("{s:s,s:I}", "dir", dir, "expires", (json_int_t)info.not_after_s));
    }
    return code;
}

const struct ls_ctl_command ls_ctl_tls_renew_command = {
    .name = "tls renew",
    .summary = "Renew the certificate of a machine that init or join has set up",
    .description = "Signs a certificate for 825 days with this machine's own CA, and has the "
                   "running server load it. It needs no other node, and interrupts nothing. Run it "
                   "as root on each node and arbitrator; restart an arbitrator afterwards.",
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
