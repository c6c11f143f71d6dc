/* Writes the settings of garb.service, last of all its files, and starts it. */
#include "plugin/ctl/cmd/join/arbitrator.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/enrol.h"
#include "plugin/ctl/host/join_requirements.h"
#include "plugin/ctl/host/option_edits.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/host/tls_renewal.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/listen.h"

constexpr int64_t POLL_US = 300'000;
constexpr int64_t JOIN_US = 120'000'000;
/* One that the cluster refuses listens until it hears that. */
constexpr int64_t STEADY_US = 8'000'000;

static char *settings_text(const struct ls_setup_member *m, const char *peers, bool encrypts)
{
    const char *site = ls_setup_options.site;

    return ls_ctl_format(
        LS_SETUP_GARB_HEADING
        "GALERA_NODES=\"%s\"\nGALERA_GROUP=\"%s\"\nGALERA_NAME=\"%s\"\n"
        "GALERA_OPTIONS=\"base_host=%s;base_port=%u;%s%s%s%s" LS_SETUP_GARB_TLS_OPTIONS "\"\n",
        peers, m->cluster, m->name, m->address.host, m->address.port,
        site != NULL ? "node.site=" : "", site != NULL ? site : "", site != NULL ? ";" : "",
        encrypts ? LS_SETUP_GARB_LOG_OPTION : "");
}

static enum ls_ctl_exit check_unused(void)
{
    return !ls_setup_has_arbitrator()
               ? LS_CTL_OK
               : ls_ctl_fail(LS_CTL_REFUSED, LS_SETUP_GARB_FILE
                             " has the settings of an arbitrator, and nothing was changed. To "
                             "replace that one, stop it and remove the file; to keep it, see "
                             "'lockstepctl adopt'");
}

static bool listens(const struct ls_setup_member *m)
{
    return !ls_listen_is_unused("0.0.0.0", m->address.port);
}

/* The arbitrator has no status of its own, so the inviter is asked. *confirmed stays false if the
 * invitation is no longer valid. */
static enum ls_rc await_member(const struct ls_invitation *in, const struct ls_setup_ca *ca,
                               struct ls_setup_member *m, struct ls_setup_start *s, bool *confirmed,
                               struct ls_error *err)
{
    LS_AUTO struct ls_enrol_answer *answer = ls_alloc(sizeof(*answer));
    int64_t closed_us = ls_clock_us();
    struct ls_wait wait = ls_wait_begin(JOIN_US, POLL_US);
    enum ls_rc rc;

    /* A start also fails if that of an interrupted command has come first. */
    while ((rc = ls_setup_start_check(s, err)) == LS_OK || listens(m)) {
        rc = LS_OK;
        if (listens(m)) {
            bool answered =
                in != NULL && ls_setup_enrol(in, LS_ENROL_ASK, ca, m, answer, NULL) == LS_OK;

            *confirmed = answered && answer->synced;
            if (*confirmed || (!answered && ls_clock_us() - closed_us > STEADY_US)) {
                break;
            }
        } else {
            closed_us = ls_clock_us();
        }
        rc = ls_local_arbitrator_wait(&wait, "The arbitrator has not become a member", err);
        if (rc != LS_OK) {
            break;
        }
    }
    return rc;
}

static enum ls_ctl_exit finish(const struct ls_invitation *in, const struct ls_setup_ca *ca,
                               struct ls_setup_member *m)
{
    struct ls_setup_start s = {};
    struct ls_error err;
    bool confirmed = false, runs = listens(m);
    enum ls_rc rc = runs ? LS_OK : ls_local_arbitrator_start(&s, &err);

    rc = rc != LS_OK ? rc : await_member(in, ca, m, &s, &confirmed, &err);
    if (rc != LS_OK) {
        return ls_setup_failed(&err);
    }
    if (confirmed) {
        ls_ctl_say(LS_CTL_GOOD, "%s has joined cluster %s as an arbitrator.", m->name, m->cluster);
    } else {
        ls_ctl_say(LS_CTL_PLAIN,
                   "The arbitrator %s is running. Whether it is a member of cluster %s shows in "
                   "'lockstepctl status' on a data node.",
                   m->name, m->cluster);
    }
    ls_setup_start_upkeep();
    ls_setup_print_result(m, LS_SETUP_GARB_FILE, !runs);
    return LS_CTL_OK;
}

static enum ls_rc write_files(const struct ls_setup_ca *ca, const struct ls_setup_member *m,
                              const char *peers, bool encrypts, struct ls_error *err)
{
    LS_AUTO char *settings = settings_text(m, peers, encrypts);

    LS_TRY(ls_setup_tls_create(ca, LS_SETUP_GARB_TLS_DIR, NULL, m->name, m->address.host, err));
    return ls_local_arbitrator_write(settings, err);
}

static void show_plan(const struct ls_setup_member *m, const char *peers, bool encrypts)
{
    LS_AUTO char *settings = settings_text(m, peers, encrypts);

    ls_ctl_say(LS_CTL_BOLD, "Joining cluster %s as the arbitrator %s at %s:", m->cluster, m->name,
               ls_setup_address(&m->address).text);
    ls_ctl_say(LS_CTL_PLAIN, "  - Create keys and certificates in " LS_SETUP_CA_DIR
                             " and " LS_SETUP_GARB_TLS_DIR);
    ls_local_arbitrator_show_files(settings);
    ls_ctl_say(LS_CTL_PLAIN, "  - Start the arbitrator");
    if (ls_ctl_common.dry_run) {
        ls_setup_print_result(m, LS_SETUP_GARB_FILE, true);
    }
}

static enum ls_ctl_exit begin(const struct ls_invitation *in, struct ls_setup_ca *ca)
{
    LS_AUTO struct ls_enrol_answer *answer = ls_alloc(sizeof(*answer));
    struct ls_setup_member m = {};
    struct ls_error err;
    enum ls_ctl_exit code = ls_setup_need_voter("An arbitrator");

    code = code != LS_CTL_OK ? code : ls_setup_choose(&m);
    code = code != LS_CTL_OK ? code : check_unused();
    if (code == LS_CTL_OK) {
        code = ls_setup_check_port(m.address.port, "Give --address with another port");
    }
    code = code != LS_CTL_OK ? code : ls_setup_enrol_check(in, ca, &m, answer);
    const bool encrypts = ls_setup_needs_log_key(answer); /* the next answer lacks that */
    if (code == LS_CTL_OK) {
        show_plan(&m, answer->peers, encrypts);
    }
    if (code == LS_CTL_OK && ls_setup_go_ahead(&code)) {
        enum ls_rc rc = ls_setup_enrol_redeem(in, ca, &m, answer, &err);

        rc = rc != LS_OK ? rc : ls_local_arbitrator_forget(&m, &err);
        rc = rc != LS_OK ? rc : write_files(ca, &m, answer->peers, encrypts, &err);
        code = rc != LS_OK ? ls_setup_failed(&err) : finish(in, ca, &m);
    }
    return code;
}

static char *list_peers(const struct ls_option_line *l, void *peers)
{
    return strncmp(l->text, "GALERA_NODES=", strlen("GALERA_NODES=")) == 0
               ? ls_ctl_format("GALERA_NODES=\"%s\"%s", (const char *)peers, l->ending)
               : NULL;
}

/* The certificate is written last, so a repeated command comes here again until then. */
static enum ls_ctl_exit come_back(const struct ls_invitation *in, struct ls_setup_ca *ca,
                                  struct ls_setup_member *m)
{
    enum ls_ctl_exit code = LS_CTL_OK;
    struct ls_error err;

    ls_ctl_say(LS_CTL_BOLD, "%s was removed from cluster %s, and joins as a new arbitrator.",
               m->name, m->cluster);
    if (!ls_setup_go_ahead(&code)) {
        ls_setup_print_result(m, LS_SETUP_GARB_FILE, true);
        return code;
    }
    LS_AUTO struct ls_enrol_answer *answer = ls_alloc(sizeof(*answer));
    enum ls_rc rc = ls_local_arbitrator_forget(m, &err);

    rc = rc != LS_OK ? rc : ls_setup_enrol_redeem(in, ca, m, answer, &err);
    if (rc == LS_OK) {
        rc = ls_option_file_rewrite(LS_SETUP_GARB_FILE, list_peers, answer->peers, &err);
    }
    if (rc == LS_OK) {
        rc = ls_setup_tls_create(ca, LS_SETUP_GARB_TLS_DIR, NULL, m->name, m->address.host, &err);
    }
    return rc != LS_OK ? ls_setup_failed(&err) : finish(in, ca, m);
}

/* For one that has lost its log. */
static enum ls_rc learn_keys(const struct ls_invitation *in, const struct ls_setup_ca *ca,
                             struct ls_setup_member *m, struct ls_error *err)
{
    LS_AUTO struct ls_enrol_answer *answer = ls_alloc(sizeof(*answer));
    bool changed = false, runs;
    enum ls_rc rc = in != NULL && ls_setup_enrol(in, LS_ENROL_ASK, ca, m, answer, NULL) == LS_OK
                        ? ls_setup_enrol_learn_keys(answer, LS_SETUP_GARB_TLS_DIR, &changed, err)
                        : LS_OK;

    return rc == LS_OK && changed ? ls_local_arbitrator_reload(&runs, err) : rc;
}

enum ls_ctl_exit ls_setup_join_arbitrator(const struct ls_invitation *in, struct ls_setup_ca *ca)
{
    struct ls_setup_member m = {};

    if (!ls_setup_is_arbitrator()) {
        return begin(in, ca);
    }
    enum ls_ctl_exit code = ls_local_arbitrator_read(&m);
    if (code != LS_CTL_OK) {
        return code;
    }
    enum ls_enrol_status enrolment =
        in != NULL ? ls_setup_enrol_status(in, ca, LS_SETUP_GARB_TLS_DIR, &m) : LS_ENROL_KNOWN;
    if (enrolment != LS_ENROL_KNOWN) {
        return enrolment == LS_ENROL_REVOKED ? come_back(in, ca, &m)
                                             : ls_setup_enrol_refuse_stranger(LS_SETUP_GARB_FILE);
    }
    ls_ctl_say(LS_CTL_PLAIN, "%s is set up as an arbitrator of cluster %s.", m.name, m.cluster);
    if (ls_ctl_common.dry_run) {
        ls_setup_print_result(&m, LS_SETUP_GARB_FILE, !listens(&m));
    }
    if (!ls_setup_go_ahead(&code)) {
        return code;
    }
    struct ls_error err;
    return learn_keys(in, ca, &m, &err) == LS_OK ? finish(in, ca, &m) : ls_setup_failed(&err);
}
