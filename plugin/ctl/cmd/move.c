/* lockstepctl move: gives the local node the address that its machine has now.
 *
 * At a new address a node cannot tell itself from a copy, and joins only where its list leads (rule
 * 34). The operator says here that it is the member, so the addresses in its log go into the list,
 * and it votes on another machine too (rule 16). Every step can be repeated.
 *
 * Where the operator keeps the settings, as in a container, it only confirms that. */
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/login.h"
#include "plugin/ctl/host/arbitrator.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/host/server.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/os/pinned.h"

#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

constexpr int64_t PROBE_US = 2'000'000;

static struct ls_ctl_list given_peers;

static const struct ls_ctl_option options[] = {
    {"address", "HOST[:PORT]",
     "Where the other nodes reach this one now. Default: the machine's only address, and the "
     "present port.",
     .text = &ls_setup_options.address},
    {"peer", "HOST[:PORT]", "Another node's present address, if this one knows no valid one.",
     .list = &given_peers},
    LS_SETUP_START_OPTION,
    LS_SETUP_STOP_OPTION,
    {0}};

static bool is_same(const struct ls_address *a, const struct ls_address *b)
{
    return strcmp(a->host, b->host) == 0 && a->port == b->port;
}

static enum ls_ctl_exit parse(const char *option, const char *text, uint16_t port,
                              struct ls_address *out)
{
    if (ls_address_parse_setting(text, port, out, NULL) != LS_OK || !ls_setup_is_host(out->host) ||
        out->port == 0) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "--%s: '%s' is not a host name or IP address, with or without a port",
                           option, text);
    }
    return LS_CTL_OK;
}

/* A host name stays: it is the name server that has a new address for it. */
static enum ls_ctl_exit choose_address(struct ls_setup_member *m)
{
    if (ls_setup_options.address != NULL) {
        return parse("address", ls_setup_options.address, m->address.port, &m->address);
    }
    if (ls_address_is_numeric(m->address.host)) {
        m->address.host[0] = '\0';
    }
    return ls_setup_find_host(m);
}

/* The running server answers at all addresses of its machine. Behind a name or NAT that cannot be
 * told from another node, except by stopping it. */
static enum ls_ctl_exit check_free(const struct ls_address *old, const struct ls_address *now)
{
    bool may_be_own = now->port == old->port && ls_local_server_runs();

    if (is_same(old, now) || (may_be_own && ls_setup_is_own_host(now->host)) ||
        ls_pinned_probe(now, PROBE_US, NULL) != LS_OK) {
        return LS_CTL_OK;
    }
    return ls_ctl_fail(LS_CTL_REFUSED,
                       "Something answers at %s already, and nothing was changed. Give an address "
                       "of this machine%s",
                       ls_setup_address(now).text,
                       may_be_own ? ". If it is one, stop the server and repeat this command" : "");
}

/* ---- the list ---- */

/* Skips the address that this node has left. */
static void add_peer(struct ls_ctl_buf *peers, const char *text, const struct ls_address *old)
{
    struct ls_address a;

    if (ls_address_parse_setting(text, LS_SETUP_PORT, &a, NULL) == LS_OK && !is_same(&a, old)) {
        ls_setup_peers_add(peers, text);
    }
}

/* The newest come first, because the list has a limit. */
static enum ls_rc collect_peers(const struct ls_address *old, const struct ls_address *now,
                                struct ls_ctl_buf *peers, struct ls_error *err)
{
    LS_AUTO char *datadir = ls_ctl_default_datadir();
    char *rest = NULL;
    json_auto_t *position = ls_ctl_position_read(datadir, err);
    json_t *address;
    LS_AUTO_BUF struct ls_ctl_buf listed = {};
    enum ls_rc rc = position != NULL ? ls_setup_peers_add_listed(&listed, err) : err->code;
    size_t i;

    ls_setup_peers_add(peers, ls_setup_address(now).text);
    for (i = 0; i < given_peers.count; i++) {
        ls_setup_peers_add(peers, given_peers.items[i]);
    }
    json_array_foreach(json_object_get(position, "peer_addresses"), i, address)
    {
        ls_setup_peers_add(peers, json_string_value(address));
    }
    for (char *entry = listed.text != NULL ? strtok_r(listed.text, ",", &rest) : NULL;
         entry != NULL; entry = strtok_r(NULL, ",", &rest)) {
        add_peer(peers, entry, old);
    }
    return rc;
}

/* ---- the certificate ---- */

/* The hosts of a certificate with `now` in place of `old`, for free(). */
static char *replace_host(char *hosts, const char *old, const char *now)
{
    struct ls_ctl_buf out = {};
    char *rest = NULL;

    for (char *host = strtok_r(hosts, ",", &rest); host != NULL;
         host = strtok_r(NULL, ",", &rest)) {
        if (strcmp(host, now) != 0 && (strcmp(host, old) != 0 || !ls_address_is_numeric(old))) {
            ls_ctl_buf_add(&out, "%s,", host);
        }
    }
    ls_ctl_buf_add(&out, "%s", now);
    return out.text;
}

static enum ls_rc reissue(const struct ls_setup_ca *ca, const char *old, const char *now,
                          struct ls_error *err)
{
    LS_AUTO char *key = ls_ctl_tls_read(LS_SETUP_NODE_TLS_DIR, LS_TLS_KEY, err), *cert = NULL;
    LS_AUTO char *former =
        key != NULL ? ls_ctl_tls_read(LS_SETUP_NODE_TLS_DIR, LS_TLS_CERT, err) : NULL;
    struct ls_x509_info info;
    enum ls_rc rc = former != NULL ? ls_x509_describe(former, &info, err) : err->code;
    LS_AUTO char *hosts = rc == LS_OK ? replace_host(info.hosts, old, now) : NULL;

    rc = rc != LS_OK ? rc : ls_setup_ca_issue(ca, key, info.name, hosts, &cert, err);
    if (rc == LS_OK) {
        rc = ls_setup_put(LS_SETUP_NODE_TLS_DIR, LS_TLS_CERT, 0644, NULL, cert, err);
    }
    return rc;
}

/* ---- the steps ---- */

/* The log is read after the stop, when it has the last members. The option file comes last, because
 * it has the old address, which the other steps need. */
static enum ls_rc carry_out(struct ls_ctl_node *n, const struct ls_setup_ca *ca,
                            const struct ls_address *old, const struct ls_setup_member *m,
                            struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf peers = {};
    LS_AUTO char *datadir = ls_ctl_default_datadir();

    LS_TRY(ls_local_server_stop(err));
    LS_TRY(collect_peers(old, &m->address, &peers, err));
    LS_TRY(ls_ctl_leave_mark(datadir, LS_MARK_MOVED, err));
    LS_TRY(reissue(ca, old->host, m->address.host, err));
    LS_TRY(ls_setup_settings_move(&m->address, peers.text, err));
    return ls_local_server_start(n, err);
}

static enum ls_ctl_exit show_plan(const struct ls_address *old, const struct ls_setup_member *m)
{
    LS_AUTO_BUF struct ls_ctl_buf peers = {};
    struct ls_error err;

    if (collect_peers(old, &m->address, &peers, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    ls_ctl_say(LS_CTL_BOLD, "Moving %s of cluster %s from %s to %s:", m->name, m->cluster,
               ls_setup_address(old).text, ls_setup_address(&m->address).text);
    if (ls_local_server_runs()) {
        ls_ctl_say(LS_CTL_PLAIN, "  - Stop the server");
    }
    ls_ctl_say(LS_CTL_PLAIN, "  - Issue a certificate for %s", m->address.host);
    ls_ctl_say(LS_CTL_PLAIN, "  - Write that address and the list %s to %s", peers.text,
               ls_setup_settings_path());
    ls_ctl_say(LS_CTL_PLAIN, "  - Start the server");
    if (!is_same(old, &m->address) && !ls_local_server_runs() &&
        ls_pinned_probe(old, PROBE_US, NULL) == LS_OK) {
        ls_ctl_warn("Something still answers at %s. If that is %s, this machine is a clone: do not "
                    "move it, but remove %s and run an invitation",
                    ls_setup_address(old).text, m->name, ls_setup_settings_path());
    }
    return LS_CTL_OK;
}

static enum ls_ctl_exit move(struct ls_ctl_node *n, const struct ls_setup_ca *ca,
                             const struct ls_address *old, const struct ls_setup_member *m)
{
    struct ls_error err;

    if (is_same(old, &m->address) && ls_ctl_connect(n) && ls_ctl_is_synced(n)) {
        ls_ctl_say(LS_CTL_GOOD, "%s is Synced at %s. Nothing was changed.", m->name,
                   ls_setup_address(old).text);
        ls_setup_print_result(m, ls_setup_settings_path(), false);
        return LS_CTL_OK;
    }
    ls_ctl_disconnect(n);
    enum ls_ctl_exit code = show_plan(old, m);
    if (code == LS_CTL_OK &&
        ls_ctl_confirm(&code, "Is this machine %s itself, and no copy of it?", m->name)) {
        enum ls_rc rc = carry_out(n, ca, old, m, &err);

        if (rc == LS_E_TIMEOUT) {
            return ls_ctl_fail(LS_CTL_PROBLEM,
                               "%s. Start the other nodes. If they have new addresses too, repeat "
                               "this command with --peer",
                               err.text);
        }
        if (rc != LS_OK) {
            return ls_setup_failed(&err);
        }
        ls_ctl_say(LS_CTL_GOOD,
                   "%s is Synced at %s. The other nodes need no change, but load balancers may.",
                   m->name, ls_setup_address(&m->address).text);
    }
    if (code == LS_CTL_OK) {
        ls_setup_print_result(m, ls_setup_settings_path(), true);
    }
    return code;
}

/* ---- a node that neither init nor join has set up ---- */

/* A server that waits in its start finds the mark, so nothing is stopped or started. */
static enum ls_ctl_exit confirm(struct ls_ctl_node *n, const char *datadir, const json_t *position)
{
    const char *name = ls_ctl_json_get(position, "node");
    const bool takes_sql = ls_ctl_connect(n) || ls_ctl_login_refused(n);
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err;

    if (ls_ctl_has_status(n) && ls_ctl_has_quorum(n)) {
        ls_ctl_say(LS_CTL_GOOD, "%s is in a primary component. Nothing was changed.", name);
        json_auto_t *result = json_pack("{s:s, s:b}", "name", name, "changed", false);
        ls_ctl_print_json(result);
        return LS_CTL_OK;
    }
    if (ls_ctl_login_refused(n)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", n->error);
    }
    ls_ctl_say(LS_CTL_PLAIN,
               "Plan: mark %s as the files of %s itself, which keeps its vote here. Its settings "
               "stay as they are.",
               datadir, name);
    if (!ls_ctl_confirm(&code, "Is this machine %s itself, and no copy of it?", name)) {
        return code;
    }
    if (ls_ctl_leave_mark(datadir, LS_MARK_MOVED, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "Cannot confirm the move: %s", err.text);
    }
    ls_ctl_say(LS_CTL_GOOD, "The move of %s is confirmed. %s, and check 'lockstepctl status'.",
               name,
               takes_sql                               ? "Restart its server"
               : ls_ctl_json_true(position, "running") ? "Do the same on each node that has moved"
                                                       : "Start its server");
    json_auto_t *result = json_pack("{s:s, s:b}", "name", name, "changed", true);
    ls_ctl_print_json(result);
    return LS_CTL_OK;
}

static enum ls_ctl_exit only_confirm(void)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();
    LS_AUTO char *datadir = ls_ctl_default_datadir();
    struct ls_error err;

    if (ls_setup_options.address != NULL || given_peers.count > 0) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "Neither 'init' nor 'join' has set this machine up, and nothing was "
                           "changed. Set wsrep_node_address and wsrep_cluster_address yourself, "
                           "and repeat the command without --address and --peer");
    }
    LS_TRY(ls_local_server_need_local(n));
    json_auto_t *position = ls_ctl_position_read(datadir, &err);
    if (position == NULL && ls_file_exists(datadir)) {
        return ls_ctl_fail(LS_CTL_FAILED, "Cannot read the position: %s", err.text);
    }
    if (!json_is_object(json_object_get(position, "log"))) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "%s has no member's write-set log, so there is no move to confirm. If "
                           "the data are elsewhere, give the server's --defaults-file",
                           datadir);
    }
    return confirm(n, datadir, position);
}

/* ---- the command ---- */

static enum ls_ctl_exit check(struct ls_setup_ca *ca)
{
    struct ls_error err;

    LS_TRY(ls_setup_begin());
    if (ls_setup_ca_open(LS_SETUP_NODE_TLS_DIR, ca, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "Cannot issue a certificate, and nothing was changed: %s",
                           err.text);
    }
    return LS_CTL_OK;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct ls_setup_settings s = {};
    LS_AUTO_BY(ls_setup_ca_free) struct ls_setup_ca ca = {};
    struct ls_address peer;
    struct ls_error err;

    for (size_t i = 0; i < given_peers.count; i++) {
        LS_TRY(parse("peer", given_peers.items[i], LS_SETUP_PORT, &peer));
    }
    if (ls_supervisor_is_container()) {
        return only_confirm();
    }
    if (ls_setup_settings_read(&s, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    if (!s.exists && ls_setup_is_arbitrator()) {
        return ls_ctl_fail(LS_CTL_REFUSED, "An arbitrator needs no move: restart it. If it then "
                                           "waits, its log names the option to set");
    }
    if (!s.exists || s.bootstraps) {
        return only_confirm();
    }
    enum ls_ctl_exit code = check(&ca);
    struct ls_setup_member m = s.member;

    code = code != LS_CTL_OK ? code : choose_address(&m);
    code = code != LS_CTL_OK ? code : check_free(&s.member.address, &m.address);
    code = code != LS_CTL_OK ? code : ls_setup_readdress_check(&s.member.address, &m.address);
    if (code == LS_CTL_OK) {
        LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();

        code = ls_local_server_need_local(n);
        code = code != LS_CTL_OK ? code : move(n, &ca, &s.member.address, &m);
    }
    return code;
}

const struct ls_ctl_command ls_ctl_move_command = {
    .name = "move",
    .summary = "Give this node the new address of its machine",
    .description =
        "Run it as root, after you have changed the machine's address. The command stops the "
        "server, and issues a certificate for the new address. It writes that address, and those "
        "of the other nodes, into `62-lockstep-node.cnf`. It then starts the server, and returns "
        "when the node is `Synced`. The node keeps its data and its vote, and the other nodes need "
        "no change. If the command is interrupted, repeat it.\n\n"
        "In a container, or on a machine that neither `init` nor `join` has set up, the command "
        "changes no setting. It only confirms that this is the node itself, and not a copy of its "
        "files. A server that is waiting for its cluster then gets its vote back without a "
        "restart.\n\n"
        "Never run the command on a copy of a node, because the copy would take that node's place.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
