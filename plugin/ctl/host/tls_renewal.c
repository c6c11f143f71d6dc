/* See tls_renewal.h. */
#include "plugin/ctl/host/tls_renewal.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/local_member.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/host/tls_adoption.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/host/tls_new_ca.h"
#include "wsrep/base/alloc.h"

#define DUE_DAYS (LS_SETUP_CERT_DAYS * 2 / 3) /* so a machine can be off for that long */

/* The other nodes accept a self-signed CA only by its key. */
static enum ls_rc renew_ca_if_due(struct ls_setup_local *l, struct ls_setup_ca *ca,
                                  struct ls_error *err)
{
    struct ls_key_lines lines;
    LS_AUTO char *text = NULL;
    enum ls_rc rc = ls_setup_ca_file_read(l->dir, &text, &lines, err);

    if (rc != LS_OK || ls_ctl_tls_days_until(ca->end_s) > LS_SETUP_CERT_DAYS ||
        !ls_key_list_has(&lines.trusted, &ca->id)) {
        return rc;
    }
    rc = ls_setup_ca_renew(ca, err);
    rc = rc != LS_OK ? rc : ls_setup_local_update_ca_file(l, ca, NULL, err);
    if (rc == LS_OK) {
        ls_ctl_say(LS_CTL_GOOD, "Renewed this machine's CA, valid for %lld days.",
                   (long long)ls_ctl_tls_days_until(ca->end_s + 60));
    }
    return rc;
}

/* A certificate that the operator has installed is left alone. */
static enum ls_rc check_due(const char *dir, const struct ls_setup_ca *ca, bool *due,
                            struct ls_x509_info *info, struct ls_error *err)
{
    LS_AUTO char *cert = ls_ctl_tls_read(dir, LS_TLS_CERT, err);
    enum ls_rc rc = cert != NULL ? ls_x509_describe(cert, info, err) : err->code;

    *due = rc == LS_OK && ls_ctl_tls_days_until(info->not_after_s) < DUE_DAYS &&
           info->not_after_s < ca->end_s && ls_setup_ca_has_issued(ca, cert);
    return rc;
}

static enum ls_rc renew_files(struct ls_setup_local *l, bool only_if_due, bool *renewed,
                              struct ls_x509_info *info, struct ls_error *err)
{
    LS_AUTO_BY(ls_setup_ca_free) struct ls_setup_ca ca = {};
    enum ls_rc rc = ls_setup_ca_open(l->dir, &ca, err);

    if (rc == LS_OK && l->trust.current) {
        rc = ls_setup_local_update_ca_file(l, &ca, NULL, err);
    }
    rc = rc != LS_OK ? rc : renew_ca_if_due(l, &ca, err);
    rc = rc != LS_OK ? rc : check_due(l->dir, &ca, renewed, info, err);
    *renewed = rc == LS_OK && (*renewed || !only_if_due);
    if (*renewed) {
        rc = ls_setup_local_will_change(err);
        rc = rc != LS_OK ? rc : ls_setup_tls_renew(&ca, l->dir, info, err);
    }
    if (rc == LS_OK && ls_ctl_tls_days_until(ca.end_s) < DUE_DAYS) {
        ls_ctl_warn("The CA expires in %lld days. It renews itself once this machine is a member "
                    "of a cluster with quorum",
                    (long long)ls_ctl_tls_days_until(ca.end_s));
    }
    return rc;
}

static enum ls_ctl_exit renew(struct ls_setup_local *l, bool only_if_due, json_t **result)
{
    const char *what = l->server != NULL ? "server" : "arbitrator";
    struct ls_x509_info info = {};
    struct ls_error err;
    bool renewed, loaded;
    enum ls_rc rc = renew_files(l, only_if_due, &renewed, &info, &err);

    if (rc == LS_E_UNKNOWN && only_if_due) { /* the operator has changed to another CA */
        *result = json_pack("{s:b}", "renewed", false);
        return LS_CTL_OK;
    }
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "Cannot renew: %s. For certificates that 'init' and 'join' have not "
                           "made, use 'lockstepctl tls issue --renew'",
                           err.text);
    }
    if (renewed) {
        ls_ctl_say(LS_CTL_GOOD, "Renewed %s/" LS_TLS_CERT ", valid for %lld days.", l->dir,
                   (long long)ls_ctl_tls_days_until(info.not_after_s + 60));
    }
    enum ls_ctl_exit code = ls_setup_local_reload(l, &loaded);
    if (code == LS_CTL_OK && renewed) {
        ls_ctl_say(LS_CTL_PLAIN, "The %s uses it %s.", what,
                   loaded ? "for new connections" : "from its next start");
    }
    if (code == LS_CTL_OK) {
        *result = json_pack("{s:s,s:I,s:b}", "dir", l->dir, "expires", (json_int_t)info.not_after_s,
                            "renewed", renewed);
    }
    return code;
}

/* In an unfinished replacement, the CA's key and its certificate may not belong together. */
enum ls_ctl_exit ls_tls_renew(bool only_if_due, json_t **result)
{
    LS_AUTO struct ls_setup_local *l = ls_alloc(sizeof(*l));
    enum ls_ctl_exit code = ls_setup_local_open(l);

    if (code == LS_CTL_OK && ls_setup_is_replacing_ca()) {
        code = ls_setup_finish_replacing_ca(l);
    }
    code = code != LS_CTL_OK ? code : renew(l, only_if_due, result);
    if (code == LS_CTL_OK) {
        ls_adopt_tls_tidy(l);
    }
    ls_setup_local_close(l);
    return code;
}

static enum ls_ctl_exit renew_if_due(void)
{
    json_auto_t *result = NULL;

    return ls_tls_renew(true, &result);
}

void ls_setup_start_upkeep(void)
{
    struct ls_error err;

    (void)renew_if_due();
    if (ls_supervisor() == NULL) {
        ls_ctl_say(LS_CTL_PLAIN, "Have cron run 'lockstepctl tls renew --if-due' here each hour, "
                                 "so that the certificate renews itself.");
    } else if (ls_supervisor_do(LS_UNIT_START, "lockstep-renew.timer", &err) != LS_OK) {
        ls_ctl_warn("Cannot start the timer that renews the certificate: %s. Run 'systemctl start "
                    "lockstep-renew.timer'",
                    err.text);
    }
}
