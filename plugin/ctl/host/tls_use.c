/* Reads a node's TLS settings from its provider options and status. */
#include "plugin/ctl/host/tls_use.h"

#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/os/x509.h"
#include "wsrep/base/options.h"

#include <math.h>

static char *read_file_of(const struct ls_ctl_node *n, const char *option)
{
    LS_AUTO char *path = ls_ctl_provider_option(n, option);
    char *text = NULL;

    if (path != NULL && path[0] != '\0') { /* the server runs in its data directory */
        text = ls_ctl_tls_read(path[0] == '/' ? NULL : ls_ctl_variable(n, "datadir"), path, NULL);
    }
    return text;
}

struct ls_ctl_node_tls ls_ctl_node_tls(const struct ls_ctl_node *n)
{
    struct ls_ctl_node_tls tls = {.on = ls_ctl_provider_option_is_on(n, "socket.ssl")};
    double days;

    if (!tls.on) {
        return tls;
    }
    tls.dynamic = ls_ctl_provider_option_is_on(n, "socket.dynamic");
    tls.transition = !tls.dynamic && ls_ctl_provider_option_is_on(n, "socket.transition") &&
                     !ls_ctl_status_is(n, "lockstep_admits_plain", "OFF");
    tls.dynamic = tls.dynamic || tls.transition;
    tls.days_known = ls_option_parse_double(ls_ctl_status(n, "lockstep_certificate_days"), &days) &&
                     fabs(days) < 1e9;
    if (tls.days_known) { /* "-0.0" has just expired */
        tls.days = signbit(days) ? -1 - (int64_t)-days : (int64_t)days;
    } else if (n->address[0] == '/') {
        LS_AUTO char *cert = read_file_of(n, "socket.ssl_cert");
        LS_AUTO char *ca = read_file_of(n, "socket.ssl_ca");
        struct ls_x509_info info;
        tls.days_known = cert != NULL && ls_x509_describe(cert, &info, NULL) == LS_OK;
        if (tls.days_known && ca != NULL) {
            (void)ls_x509_check_issuer(cert, ca, &info.not_after_s, NULL);
        }
        tls.days = tls.days_known ? ls_ctl_tls_days_until(info.not_after_s) : 0;
    }
    return tls;
}
