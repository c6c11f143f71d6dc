/* lockstepctl remove: evicts a node, changes the admin login's password, and has the cluster keep
 * the node and its key out (rule 52). Until that last step it is missing, so the command can be
 * repeated after an interruption. */
#include "gcomm/core/config.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/admin_login.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/cmd/remove/plan.h"
#include "plugin/ctl/host/drain.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/supervisor.h"
#include "plugin/ctl/host/tls_trust.h"
#include "plugin/problems/missing.h"
#include "plugin/records/job.h"

#include <mysqld_error.h>
#include <stdlib.h>
#include <string.h>

constexpr int64_t POLL_US = 100'000;
constexpr int64_t EVICT_US = 30'000'000;
constexpr int64_t FORGET_US = 10'000'000; /* the provider itself waits up to 5 s for the cluster */
#define NODE_UNITS                                                                                 \
    "mariadb lockstep-scrub lockstep-archive lockstep-backup.timer lockstep-health "               \
    "lockstep-renew.timer"

/* ---- the node's logins ---- */

/* Ends the logins that a removed node knows. */

enum [[nodiscard]] logins_result {
    LOGINS_NONE, /* the cluster has no admin login */
    LOGINS_ROTATED,
    LOGINS_KEPT,   /* the account in use may not change it; a warning has said so */
    LOGINS_FAILED, /* see agent->error */
};

constexpr int64_t DDL_TIMEOUT_US = 60'000'000;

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

/* Gives the admin login a new password, and closes its sessions from the node's host. `target` is
 * the node's row, which is no member any more. */
static enum logins_result logins_end(const struct ls_ctl_cluster *c, struct ls_ctl_node *agent,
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
        return LOGINS_KEPT;
    }
    if (rc != LS_OK) {
        return rc == LS_E_NOTFOUND ? LOGINS_NONE : LOGINS_FAILED;
    }
    if (keeps_file && ls_ctl_admin_write_file(LS_CTL_ADMIN_FILE, &admin, &err) != LS_OK) {
        ls_ctl_warn("%s. Write it again with 'lockstepctl admin-login --file' on a node", err.text);
    }
    for (size_t i = 0; i < c->count && !is_shared_host(agent, at.host); i++) {
        if (c->nodes[i]->mysql != NULL) {
            close_sessions(c->nodes[i], at.host, target->name);
        }
    }
    return LOGINS_ROTATED;
}

/* Warns if the account of wsrep_sst_auth, whose password every node has, works from other hosts. */
static void logins_check_sst_account(struct ls_ctl_node *agent)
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

/* ---- the command ---- */

static bool keep_login, site_is_gone;

static const struct ls_ctl_option options[] = {
    {"keep-login", NULL,
     "Keep the admin login's password, which the node knows, so that copies of `admin.cnf` stay "
     "valid.",
     .flag = &keep_login},
    {"site-is-gone", NULL,
     "Remove a missing node although its whole site is missing. If that site ever runs again, "
     "nothing stops it from taking writes of its own.",
     .flag = &site_is_gone},
    {0}};

struct outcome {
    bool barred;  /* it cannot rejoin */
    bool revoked; /* nor does its key admit anyone */
    struct ls_key_id key;
    enum logins_result logins;
};

static enum ls_ctl_exit refuse_word(const struct ls_ctl_members *nodes, const char *word,
                                    enum ls_ctl_exit code)
{
    LS_AUTO_BUF struct ls_ctl_buf names = {}, matches = {};

    LS_EACH_MEMBER (m, nodes) {
        ls_ctl_buf_add(&names, "%s%s", m > nodes->at ? ", " : "", m->name);
        if (ls_remove_names(word, m)) {
            ls_ctl_buf_add(&matches, "%s%s (%s, %s)", matches.size > 0 ? ", " : "", m->uuid,
                           m->group_address, m->missing ? "missing" : "a member");
        }
    }
    return matches.size == 0 ? ls_ctl_fail(code, "The cluster has no node '%s'. Its nodes are: %s",
                                           word, ls_ctl_buf_text(&names))
                             : ls_ctl_fail(code, "Several nodes are named '%s'. Give a UUID: %s",
                                           word, matches.text);
}

/* Prints why a plan with one target refuses, if it does. */
static enum ls_ctl_exit check_plan(const struct ls_remove_plan *p)
{
    const char *name = p->target->name;

    switch (p->verdict) {
    case LS_REMOVE_EVICT:
    case LS_REMOVE_FORGET:
        return LS_CTL_OK;
    case LS_REMOVE_LAST_DATA:
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Not removing %s: no other data node is Synced and votes", name);
    case LS_REMOVE_NO_QUORUM:
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Not removing %s: %d of the %d other nodes would run, which is no "
                           "quorum. Start or remove the missing nodes first",
                           name, p->working_voters, p->voters);
    default:
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Not removing %s: its whole site is missing, and may be running. After "
                           "a takeover by either site, both would then take writes for good. If "
                           "its servers will never start with their data again, add --site-is-gone",
                           name);
    }
}

/* A node does not evict itself. */
static struct ls_ctl_node *find_agent(const struct ls_ctl_cluster *c, const char *uuid)
{
    LS_EACH_NODE (n, c) {
        if (ls_ctl_is_synced(n) && ls_ctl_has_quorum(n) &&
            ls_ctl_status(n, "lockstep_expected_size")[0] != '\0' &&
            !ls_ctl_status_is(n, "wsrep_gcomm_uuid", uuid)) {
            return n;
        }
    }
    return NULL;
}

enum membership { GONE, MISSING, MEMBER };

static enum membership membership_of(const struct ls_ctl_node *n, const char *uuid)
{
    LS_AUTO_MEMBERS nodes = ls_ctl_expected(n);
    enum membership membership = GONE;

    LS_EACH_MEMBER (m, &nodes) {
        if (strcmp(m->uuid, uuid) == 0) {
            membership = !m->missing ? MEMBER : MISSING;
        }
    }
    return membership;
}

static enum ls_ctl_exit fail_on(const struct ls_ctl_node *n)
{
    return ls_ctl_fail(LS_CTL_FAILED, "%s: %s%s", n->name, n->error,
                       ls_ctl_provider_refused(n) ? ". Its error log says why" : "");
}

static enum ls_ctl_exit evict(struct ls_ctl_node *agent, const char *uuid)
{
    struct ls_wait wait = ls_wait_begin(EVICT_US, POLL_US);

    if (!ls_ctl_set_provider_option(agent, "evs.evict", uuid)) {
        return fail_on(agent);
    }
    while (membership_of(agent, uuid) == MEMBER) {
        if (!ls_wait_again(&wait)) {
            return ls_ctl_fail(ls_ctl_interrupted() ? LS_CTL_STOPPED : LS_CTL_PROBLEM,
                               "The node is still a member, and is evicted once a quorum confirms "
                               "that. See 'lockstepctl status', and repeat this command");
        }
        if (!ls_ctl_refresh(agent)) {
            return fail_on(agent);
        }
    }
    return LS_CTL_OK;
}

/* The key goes along for a node that was still joining, of which the cluster keeps no record. */
static enum ls_ctl_exit bar(struct ls_ctl_node *agent, const char *uuid, struct outcome *o)
{
    struct ls_tls_trust trust;
    LS_AUTO char *value = ls_ctl_format("%s%s%s", uuid, ls_key_id_is_zero(&o->key) ? "" : ":",
                                        ls_key_id_text(&o->key).text);

    o->barred = ls_ctl_set_provider_option(agent, "cluster.remove", value) && ls_ctl_refresh(agent);
    ls_tls_trust_read(agent, &trust);
    o->revoked = ls_key_list_has(&trust.keys.revoked, &o->key);
    return o->barred ? LS_CTL_OK : fail_on(agent);
}

static enum ls_ctl_exit take_out(const struct ls_ctl_cluster *c, struct ls_ctl_node *agent,
                                 const struct ls_ctl_member *target, struct outcome *o)
{
    const char *uuid = target->uuid;

    o->key = ls_tls_trust_key_of(agent, uuid);
    enum ls_ctl_exit code = !target->missing ? evict(agent, uuid) : LS_CTL_OK;
    if (code != LS_CTL_OK) {
        return code;
    }
    o->logins = keep_login ? LOGINS_KEPT : logins_end(c, agent, target);
    if (o->logins == LOGINS_FAILED) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "%s: cannot change the password of the admin login: %s. Repeat this "
                           "command as root on a node that stays",
                           agent->name, agent->error);
    }
    agent->timeout_us += FORGET_US;
    return bar(agent, uuid, o);
}

/* Only for what `status` says, so a failure changes nothing else. */
static void note_departure(struct ls_ctl_node *agent, const struct ls_ctl_member *target)
{
    (void)ls_ctl_job_set_listed(agent, LS_JOB_DEPARTED, LS_JOB_REMOVED, target->group_address,
                                true);
}

/* This command cannot reach that machine's services, which keep trying the cluster and the archive.
 */
static void print_leftovers(const struct ls_ctl_member *target)
{
    LS_AUTO char *command = ls_supervisor_command(
        LS_UNIT_TURN_OFF, target->arbitrator ? "garb lockstep-renew.timer" : NODE_UNITS);

    if (ls_supervisor_is_container()) {
        ls_ctl_say(LS_CTL_PLAIN, "If its container still runs, stop it.");
    } else {
        ls_ctl_say(LS_CTL_PLAIN, "If that machine still exists, stop its services there:");
        ls_ctl_say(LS_CTL_PLAIN, "  %s%s", command,
                   target->arbitrator ? "" : "; lockstepctl invite --cancel");
    }
    if (!target->arbitrator) {
        ls_proxy_advise_removal(target->name);
    }
}

static void print_outcome(struct ls_ctl_node *agent, const struct ls_ctl_member *target,
                          const struct outcome *o)
{
    const char *name = target->name;

    ls_ctl_say(LS_CTL_GOOD, "%s is removed.", name);
    ls_ctl_say(LS_CTL_PLAIN, "The cluster refuses it from now on%s.",
               !o->revoked                ? ""
               : ls_key_id_is_ca(&o->key) ? ", and its certificate and its CA too"
                                          : ", and its certificate too");
    if (!o->revoked && ls_ctl_node_tls(agent).on) {
        ls_ctl_warn("Its certificate stays valid, because %s. To end that, replace the CA",
                    ls_key_id_is_zero(&o->key) ? "the cluster has no record of its key"
                                               : "another node has the same key");
    }
    if (o->logins == LOGINS_ROTATED) {
        ls_ctl_say(LS_CTL_PLAIN, "The admin login has a new password.");
    }
    if (!target->arbitrator) {
        logins_check_sst_account(agent);
    }
}

/* The checks are made again after the question, which may have stood for long. */
static enum ls_ctl_exit check_again(struct ls_ctl_node *agent, const struct ls_ctl_member *target)
{
    if (!ls_ctl_refresh(agent)) {
        return fail_on(agent);
    }
    LS_AUTO_MEMBERS nodes = ls_ctl_expected(agent);
    struct ls_remove_plan now =
        ls_remove_plan(&nodes, target->uuid, site_is_gone || !target->missing);

    if (now.target == NULL || now.verdict == LS_REMOVE_AMBIGUOUS) {
        return refuse_word(&nodes, target->uuid, LS_CTL_REFUSED);
    }
    return target->missing && !now.target->missing
               ? ls_ctl_fail(LS_CTL_REFUSED, "The node has returned meanwhile")
               : check_plan(&now);
}

/* Such a node has been missing since before the cluster recorded keys. */
static void warn_of_invitees(const struct ls_ctl_node *agent, const struct ls_ctl_members *nodes,
                             const struct ls_ctl_member *target)
{
    struct ls_key_id key = ls_tls_trust_key_of(agent, target->uuid);

    LS_EACH_MEMBER (m, nodes) {
        struct ls_key_id other = ls_tls_trust_key_of(agent, m->uuid);

        if (ls_key_id_is_ca(&key) && ls_key_id_is_zero(&other)) {
            ls_ctl_warn("The cluster has no record of the key of %s. If its CA is below that of "
                        "%s, it will need a new invitation. To avoid that, start it first",
                        m->name, target->name);
        }
    }
}

static void print_plan(const struct ls_remove_plan *plan)
{
    const struct ls_ctl_member *target = plan->target;
    const char *name = target->name;

    ls_ctl_say(LS_CTL_PLAIN, "%s (%s) %s", name, target->group_address,
               !target->missing ? "is a member. It will be evicted, and take no more queries."
                                : "is missing. The cluster will stop expecting it.");
    if (!target->missing && plan->working_voters < 3) {
        ls_ctl_say(LS_CTL_WARN, "Without it, one failure can stop the cluster.");
    }
}

static enum ls_ctl_exit remove_target(const struct ls_ctl_cluster *c,
                                      const struct ls_ctl_members *nodes,
                                      const struct ls_remove_plan *plan)
{
    const struct ls_ctl_member *target = plan->target;
    const char *name = target->name;
    struct ls_ctl_node *agent = find_agent(c, target->uuid);
    enum ls_ctl_exit code = check_plan(plan);

    if (code != LS_CTL_OK) {
        return code;
    }
    if (agent == NULL) {
        ls_ctl_cluster_warn(c);
        return ls_ctl_fail(LS_CTL_FAILED,
                           "No Synced node other than %s answers. Run the command on one", name);
    }
    print_plan(plan);
    warn_of_invitees(agent, nodes, target);
    struct outcome o = {};
    bool removed = ls_ctl_confirm(&code, "Remove %s from the cluster?", name);
    if (removed) {
        code = check_again(agent, target);
        code = code == LS_CTL_OK ? take_out(c, agent, target, &o) : code;
    }
    if (code == LS_CTL_OK && removed) {
        note_departure(agent, target);
        print_outcome(agent, target, &o);
        print_leftovers(target);
    }
    if (code == LS_CTL_OK) {
        ls_ctl_print_json(json_pack("{s:o, s:s, s:b, s:b, s:b, s:b, s:b, s:b}", "node",
                                    ls_ctl_json_text(name), "uuid", target->uuid, "member",
                                    !target->missing, "removed", removed, "dry_run",
                                    ls_ctl_common.dry_run, "barred", o.barred, "key_revoked",
                                    o.revoked, "login_changed", o.logins == LOGINS_ROTATED));
    }
    return code;
}

static enum ls_ctl_exit remove_named(const struct ls_ctl_cluster *c, const char *word)
{
    const struct ls_ctl_node *witness = ls_ctl_missing_witness(c);

    if (witness == NULL || !ls_ctl_has_quorum(witness)) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Nothing can be removed without quorum. See 'lockstepctl status'");
    }
    struct ls_facts f = ls_ctl_facts(witness);
    if (ls_missing_limit(&f) != NULL) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Nothing was removed, because %s. Stop the node, and take it out of "
                           "wsrep_cluster_address on the other nodes",
                           ls_missing_limit(&f));
    }
    LS_AUTO_MEMBERS nodes = ls_ctl_expected(witness);
    struct ls_remove_plan plan = ls_remove_plan(&nodes, word, site_is_gone);

    return plan.target == NULL || plan.verdict == LS_REMOVE_AMBIGUOUS
               ? refuse_word(&nodes, word, LS_CTL_USAGE)
               : remove_target(c, &nodes, &plan);
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};

    if (!ls_ctl_cluster_open(&c)) {
        ls_ctl_cluster_warn(&c);
        return LS_CTL_FAILED;
    }
    return remove_named(&c, arguments->items[0]);
}

const struct ls_ctl_command ls_ctl_remove_command = {
    .name = "remove",
    .arguments = "NODE",
    .min_arguments = 1,
    .max_arguments = 1,
    .summary = "Take a node out of the cluster, whether it runs or not",
    .description =
        "`NODE` is the node's name, UUID or replication address. If the node is running, the "
        "command first evicts it. Its server stays up and keeps its data, but answers no "
        "queries.\n\n"
        "From then on the cluster refuses that node, its certificate and its CA. The nodes that it "
        "has invited are not affected. The admin login gets a new password. The command prints "
        "what is left for you to do on that machine and on the proxies.\n\n"
        "It refuses to evict a node if the rest would not be a quorum of the expected nodes, or if "
        "no `Synced` data node would be left. The account needs `SUPER`, and all privileges to "
        "change the password.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
