/* lockstepctl invite: records an invitation, makes sure that a listener honours it, and prints it.
 */
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/cmd/invite/listener.h"
#include "plugin/ctl/host/enrol.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/host/open_invitations.h"
#include "plugin/ctl/host/tls_adoption.h"
#include "plugin/ctl/host/tls_trust.h"
#include "plugin/ctl/os/child.h"
#include "plugin/ctl/os/host.h"
#include "plugin/ctl/os/pinned.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"
#include "wsrep/os/listen.h"

#include <string.h>

#define SECOND_US 1000000LL
constexpr int64_t VALID_MAX_US = 7 * 86'400 * SECOND_US;
constexpr int64_t START_US = 30 * SECOND_US;
constexpr int64_t POLL_US = 50'000;
#define LOG_FILE "/var/log/lockstep-invitations.log"

static int64_t valid_us = 3600 * SECOND_US, listen_port = 4568;
static bool arbitrator, cancel, serve;

static const struct ls_ctl_option options[] = {
    {"arbitrator", NULL, "Invite an arbitrator.", .flag = &arbitrator},
    {"valid", "TIME", "How long the invitation is valid, at most 7 days. Default: 1 h.",
     .duration_us = &valid_us},
    {"listen-port", "PORT", "The port to which the new machine connects. Default: 4568.",
     .number = &listen_port},
    {"cancel", NULL, "Cancel this node's invitations, which closes that port.", .flag = &cancel},
    {"serve", NULL, "Make no invitation, and run the background process in the foreground.",
     .flag = &serve},
    {0}};

static enum ls_ctl_exit cancel_all(void)
{
    struct ls_error err;
    size_t open = 0;
    int lock;
    enum ls_rc rc = ls_ledger_lock(&lock, &err);

    rc = rc != LS_OK ? rc : ls_ledger_sweep(true, &open, &err);
    ls_file_close(lock);
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    ls_ctl_say(LS_CTL_PLAIN, "Cancelled %zu invitation%s.", open, open == 1 ? "" : "s");
    ls_ctl_print_json(json_pack("{s:I}", "cancelled", (json_int_t)open));
    return LS_CTL_OK;
}

/* Returns once the port is taken. */
static enum ls_rc start_listener(uint16_t port, struct ls_error *err)
{
    LS_AUTO char *option = ls_ctl_format("--listen-port=%u", port), *self = ls_host_own_program();
    const char *const argv[] = {self, "invite", "--serve", option, NULL};
    struct ls_wait wait = ls_wait_begin(START_US, POLL_US);
    struct ls_address local = {.host = "127.0.0.1", .port = port};
    bool succeeded;
    int pid = 0;
    struct ls_child_plan plan = {.argv = argv, .output = LOG_FILE};
    enum ls_rc rc = self != NULL ? ls_child_start_daemon(&plan, "/", &pid, err)
                                 : ls_error_set(err, LS_E_IO, "Cannot find this program in /proc");

    while (rc == LS_OK && ls_pinned_probe(&local, SECOND_US, NULL) != LS_OK) {
        if (ls_child_has_ended(pid, &succeeded) || !ls_wait_again(&wait)) {
            rc = ls_error_set(err, LS_E_IO, "The listener has not started. Read " LOG_FILE);
        }
    }
    return rc;
}

/* Asks as a joiner would, with this node's own name and address. */
static enum ls_rc try_out(const struct ls_invitation *in, struct ls_setup_member *m,
                          struct ls_error *err)
{
    LS_AUTO struct ls_enrol_answer *answer = ls_alloc(sizeof(*answer));
    struct ls_invitation local = *in;
    struct ls_error cause;

    local.inviter = (struct ls_address){.host = "127.0.0.1", .port = in->inviter.port};
    answer->result = LS_ENROL_UNKNOWN;
    enum ls_rc rc =
        ls_setup_enrol(&local, LS_ENROL_ASK, &(struct ls_setup_ca){}, m, answer, &cause);
    if (answer->result == LS_ENROL_REFUSED) {
        (void)ls_error_set(err, rc, "%s cannot invite: %.400s", m->name, answer->reason);
    } else if (rc != LS_OK && ls_clock_wall_ms() / 1000 >= in->expires_s) {
        rc = LS_OK;
    } else if (rc != LS_OK) {
        (void)ls_error_set(err, rc, "Another program has port %u. Give --listen-port",
                           in->inviter.port);
    }
    return rc;
}

static enum ls_rc open_invitation(struct ls_invitation *in, struct ls_setup_member *m,
                                  struct ls_error *err)
{
    int lock;
    enum ls_rc rc = ls_ledger_lock(&lock, err);

    rc = rc != LS_OK ? rc : ls_x509_random(in->secret, sizeof(in->secret), err);
    rc = rc != LS_OK ? rc : ls_ledger_add(in, err);
    if (rc == LS_OK && ls_listen_is_unused("0.0.0.0", in->inviter.port)) {
        rc = start_listener(in->inviter.port, err);
    }
    ls_file_close(lock);
    rc = rc != LS_OK ? rc : try_out(in, m, err);
    if (rc != LS_OK) {
        ls_ledger_remove(in);
    }
    return rc;
}

static enum ls_ctl_exit check_all_adopted(const struct ls_setup_member *m,
                                          const struct ls_setup_ca *ca)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();
    enum ls_ctl_exit code = LS_CTL_OK;

    if (ls_ctl_connect(n) && ls_adopt_tls_is_half_way(n, ca)) {
        LS_AUTO char *names = ls_adopt_tls_remaining(n);

        code =
            ls_ctl_fail(LS_CTL_REFUSED,
                        "%s cannot invite yet, because a joiner would not reach every member. Run "
                        "'lockstepctl adopt' on %s first",
                        m->name, names);
    }
    return code;
}

static enum ls_ctl_exit invite(struct ls_setup_member *m)
{
    struct ls_invitation in = {.arbitrator = arbitrator,
                               .expires_s = (ls_clock_wall_ms() + valid_us / 1000 + 999) / 1000,
                               .inviter = m->address};
    LS_AUTO_BY(ls_setup_ca_free) struct ls_setup_ca ca = {};
    struct ls_error err;
    enum ls_rc rc = ls_setup_ca_open(LS_SETUP_NODE_TLS_DIR, &ca, &err);

    in.inviter.port = (uint16_t)listen_port;
    /* Not the root: a removed node can still show a certificate below that. */
    memcpy(in.fingerprint, ca.key_digest, sizeof(in.fingerprint));
    enum ls_ctl_exit code = rc == LS_OK ? check_all_adopted(m, &ca) : LS_CTL_OK;
    if (code != LS_CTL_OK) {
        return code;
    }
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s cannot invite: %s. Invite on another node", m->name,
                           err.text);
    }
    if (open_invitation(&in, m, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    /* In quotes, so that the shell passes on a line that a mail or a terminal has broken. As input,
     * because every user of a machine can read a command's arguments. */
    LS_AUTO char *word = ls_invitation_encode(&in);
    LS_AUTO char *line = ls_ctl_format("lockstepctl join - <<<'%s'", word);
    ls_ctl_say(LS_CTL_PLAIN, "%s", line);
    ls_ctl_print_json(json_pack("{s:s,s:s,s:I}", "command", line, "invitation", word, "expires",
                                (json_int_t)in.expires_s));
    return LS_CTL_OK;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    struct ls_setup_settings s;
    struct ls_error err;

    if (valid_us < SECOND_US || valid_us > VALID_MAX_US) {
        return ls_ctl_fail(LS_CTL_USAGE, "--valid must be between 1 s and 7 d");
    }
    if (listen_port < 1 || listen_port > UINT16_MAX) {
        return ls_ctl_fail(LS_CTL_USAGE, "--listen-port must be between 1 and 65535");
    }
    LS_TRY(ls_setup_need_root());
    if (cancel || serve) {
        return cancel ? cancel_all() : ls_setup_listen((uint16_t)listen_port);
    }
    if (ls_setup_settings_read(&s, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    if (!s.exists) {
        return ls_ctl_fail(
            LS_CTL_REFUSED,
            "Only a data node that lockstepctl has set up can invite, and this machine has "
            "no %s. In a cluster that runs, begin with 'lockstepctl adopt'",
            ls_setup_settings_path());
    }
    if (s.bootstraps) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "'lockstepctl init %s' has not finished. Repeat it first",
                           s.member.cluster);
    }
    return invite(&s.member);
}

const struct ls_ctl_command ls_ctl_invite_command = {
    .name = "invite",
    .summary = "Print the line with which one more node joins the cluster",
    .description = "Run it as root on any data node that `init`, `join` or `adopt` has set up. "
                   "Then run the printed line on the new machine. An invitation works once. Keep "
                   "it secret until then, because anyone who has it can join and read all data.\n\n"
                   "A background process answers the joining machines until the last invitation "
                   "has expired. It logs to `" LOG_FILE "`. A reboot cancels all invitations.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
