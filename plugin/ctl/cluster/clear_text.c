/* See clear_text.h. */
#include "plugin/ctl/cluster/clear_text.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/login.h"
#include "wsrep/os/address.h"

#include <mysqld_error.h>
#include <stdatomic.h>
#include <stdio.h>

#define CAUSE "uses TLS for replication, but its server offers none to clients"

static atomic_bool refuses, has_warned;

void ls_ctl_clear_text_refuse(void)
{
    atomic_store(&refuses, true);
}

static bool leaves_machine(const struct ls_ctl_node *n)
{
    struct ls_address to;

    return !ls_ctl_is_local(n) &&
           ls_address_parse(n->address, ls_ctl_login_port(), &to, NULL) == LS_OK &&
           !ls_address_is_loopback(to.host);
}

static const char *advise(const struct ls_ctl_node *n)
{
    return n->provider == LS_CTL_LOCKSTEP
               ? "Give that server ssl_cert and ssl_key, or upgrade Lockstep there if it is older"
               : "Give that server ssl_cert and ssl_key";
}

bool ls_ctl_clear_text_check(struct ls_ctl_node *n)
{
    const bool is_wanted = ls_ctl_login.ssl_given && !ls_ctl_login.ssl;

    if (is_wanted || mysql_get_ssl_cipher(n->mysql) != NULL || !leaves_machine(n) ||
        !ls_ctl_provider_option_is_on(n, "socket.ssl")) {
        return true;
    }
    if (atomic_load(&refuses)) {
        ls_ctl_disconnect(n);
        n->error_number = ER_NO_SECURE_TRANSPORTS_CONFIGURED;
        snprintf(n->error, sizeof(n->error),
                 "it " CAUSE ". %s. To send rows in clear text, give --skip-ssl", advise(n));
        return false;
    }
    if (!atomic_exchange(&has_warned, true)) {
        ls_ctl_warn_aside("%s " CAUSE ", so this command talks to it in clear text. %s. To end "
                          "this warning, give --skip-ssl",
                          n->name, advise(n));
    }
    return true;
}
