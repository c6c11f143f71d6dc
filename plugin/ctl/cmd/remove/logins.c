/* See logins.h. */
#include "plugin/ctl/cmd/remove/logins.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/admin_login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/host/machine.h"

#include <mysqld_error.h>
#include <stdlib.h>
#include <string.h>

#define DDL_TIMEOUT_US 60000000

static struct ls_address address_of(const struct ls_ctl_member *row)
{
    struct ls_address a = {};

    (void)ls_address_parse_setting(row->group_address, 1, &a, NULL);
    return a;
}

static bool is_this_machine(const struct ls_ctl_cluster *c, const struct ls_ctl_member *target)
{
    return (ls_ctl_is_local(c->nodes[0]) &&
            ls_ctl_status_is(c->nodes[0], "wsrep_gcomm_uuid", target->uuid)) ||
           ls_setup_is_own_host(address_of(target).host);
}

/* This machine's file has the login of this cluster. */
static bool uses_file(struct ls_ctl_node *agent)
{
    struct ls_ctl_admin filed, used;

    if (!ls_ctl_admin_read_file(&filed) || !ls_ctl_admin_find(&used) ||
        strcmp(filed.password, used.password) != 0) {
        return false;
    }
    LS_AUTO char *user = ls_ctl_value(agent, "SELECT SUBSTRING_INDEX(CURRENT_USER(), '@', 1)");
    return ls_ctl_is_local(agent) || (user != NULL && strcmp(user, LS_CTL_ADMIN_USER) == 0);
}

static bool is_shared_host(const struct ls_ctl_node *agent, const char *host)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(agent);
    bool shared = false;

    LS_EACH_MEMBER (member, &members) {
        shared = shared || strcmp(address_of(member).host, host) == 0;
    }
    return shared;
}

/* The server shows a session's host by its name, unless skip_name_resolve is set. */
static void close_sessions(struct ls_ctl_node *n, const char *host, const char *name)
{
    json_auto_t *rows =
        ls_ctl_rows(n,
                    "SELECT ID AS id FROM information_schema.PROCESSLIST WHERE USER = "
                    "'" LS_CTL_ADMIN_USER "' AND ID != CONNECTION_ID() AND "
                    "(REGEXP_REPLACE(HOST, ':[0-9]+$', '') IN ('%s', '%s') OR "
                    "SUBSTRING_INDEX(HOST, '.', 1) = '%s')",
                    host, name, name);

    LS_EACH_JSON (row, rows) {
        (void)ls_ctl_exec(n, "KILL CONNECTION %lld", strtoll(ls_ctl_json_get(row, "id"), NULL, 10));
    }
}

static bool lacks_privilege(const struct ls_ctl_node *n)
{
    return n->error_number == ER_TABLEACCESS_DENIED_ERROR ||
           n->error_number == ER_SPECIFIC_ACCESS_DENIED_ERROR ||
           n->error_number == ER_DBACCESS_DENIED_ERROR ||
           n->error_number == ER_COLUMNACCESS_DENIED_ERROR ||
           n->error_number == ER_OPTION_PREVENTS_STATEMENT;
}

enum ls_logins_result ls_logins_end(const struct ls_ctl_cluster *c, struct ls_ctl_node *agent,
                                    const struct ls_ctl_member *target)
{
    bool keeps_file = !is_this_machine(c, target) && uses_file(agent);
    struct ls_address at = address_of(target);
    struct ls_ctl_admin admin;
    struct ls_error err;

    agent->timeout_us = DDL_TIMEOUT_US;
    enum ls_rc rc = ls_ctl_admin_rotate(agent, &admin);
    if (rc == LS_E_IO && lacks_privilege(agent)) {
        ls_ctl_warn("The node still knows the admin login, if there is one: %s. Run 'lockstepctl "
                    "admin-login --rotate' as root on a node",
                    agent->error);
        return LS_LOGINS_KEPT;
    }
    if (rc != LS_OK) {
        return rc == LS_E_NOTFOUND ? LS_LOGINS_NONE : LS_LOGINS_FAILED;
    }
    if (keeps_file && ls_ctl_admin_write_file(LS_CTL_ADMIN_FILE, &admin, &err) != LS_OK) {
        ls_ctl_warn("%s. Write it again with 'lockstepctl admin-login --file' on a node", err.text);
    }
    for (size_t i = 0; i < c->count && !is_shared_host(agent, at.host); i++) {
        if (c->nodes[i]->mysql != NULL) {
            close_sessions(c->nodes[i], at.host, target->name);
        }
    }
    return LS_LOGINS_ROTATED;
}

void ls_logins_check_sst_account(struct ls_ctl_node *agent)
{
    LS_AUTO char *auth = ls_ctl_server_setting("wsrep-sst-auth");
    char *colon = auth != NULL ? strchr(auth, ':') : NULL;

    if (colon != NULL && colon[1] != '\0') {
        *colon = '\0';
        LS_AUTO char *host =
            ls_ctl_value(agent,
                         "SELECT Host FROM mysql.global_priv WHERE User = '%s' AND Host "
                         "NOT IN ('localhost', '127.0.0.1', '::1')",
                         auth);
        if (host != NULL) {
            ls_ctl_warn("The node knows the password in wsrep_sst_auth, and '%s'@'%s' takes logins "
                        "from other hosts. An SST needs it only at localhost: change that "
                        "account's password, or drop it",
                        auth, host);
        }
    }
}
