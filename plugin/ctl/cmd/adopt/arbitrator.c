/* The settings of garb.service are a shell script, so what they mean is taken from the arguments of
 * the running arbitrator. They are written again in the form that `join` gives them. */
#include "plugin/ctl/cmd/adopt/arbitrator.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/host/tls_adoption.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/host/tls_new_ca.h"
#include "plugin/ctl/host/tls_renewal.h"
#include "plugin/ctl/os/admin.h"
#include "plugin/ctl/os/child.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"

#include <stdlib.h>
#include <string.h>

#define FORMER_FILE LS_SETUP_GARB_FILE ".before-adopt"
constexpr int64_t POLL_US = 200'000;
constexpr int64_t WAIT_US = 120'000'000;

/* The running arbitrator. */
struct running {
    int pid; /* 0: there is none */
    json_t *arguments;
};

static void find_running(struct running *r)
{
    json_decref(r->arguments);
    r->pid = ls_host_find_process("garbd", NULL);
    r->arguments = ls_setup_arguments_of(r->pid);
}

/* As garb-systemd passes it; "" if it is absent. */
static const char *argument(const struct running *r, const char *flag)
{
    for (size_t i = 1; i + 1 < json_array_size(r->arguments); i += 2) {
        if (strcmp(json_string_value(json_array_get(r->arguments, i)), flag) == 0) {
            return json_string_value(json_array_get(r->arguments, i + 1));
        }
    }
    return "";
}

/* ---- the new settings ---- */

static void add_quoted(struct ls_ctl_buf *b, const char *text)
{
    for (; *text != '\0'; text++) {
        ls_ctl_buf_add(b, "%s%c", strchr("\\\"$`", *text) != NULL ? "\\" : "", *text);
    }
}

static void add_line(struct ls_ctl_buf *b, const char *name, const char *value)
{
    if (value[0] != '\0') {
        ls_ctl_buf_add(b, "%s=\"", name);
        add_quoted(b, value);
        ls_ctl_buf_add(b, "\"\n");
    }
}

static char *compose(const struct running *r, const struct ls_setup_member *m,
                     const struct ls_adopt_tls *tls)
{
    LS_AUTO char *kept = ls_setup_settings_keep_options(argument(r, "-o"));
    LS_AUTO char *own = ls_adopt_tls_options(tls, false);
    struct ls_ctl_buf b = {};

    ls_ctl_buf_add(&b, LS_SETUP_GARB_HEADING
                   "# 'lockstepctl adopt' has kept the former settings in " FORMER_FILE ".\n");
    add_line(&b, "GALERA_NODES", argument(r, "-a") + strlen("gcomm://"));
    add_line(&b, "GALERA_GROUP", m->cluster);
    add_line(&b, "GALERA_NAME", m->name);
    add_line(&b, "LOG_FILE", argument(r, "-l"));
    add_line(&b, "WORK_DIR", argument(r, "-w"));
    ls_ctl_buf_add(&b, "GALERA_OPTIONS=\"");
    add_quoted(&b, kept);
    add_quoted(&b, own);
    ls_ctl_buf_add(&b, LS_SETUP_GARB_TLS_OPTIONS "\"\n");
    return b.text;
}

static enum ls_ctl_exit describe(const struct running *r, struct ls_setup_member *m)
{
    LS_AUTO char *settings = ls_ctl_tls_read(NULL, LS_SETUP_GARB_FILE, NULL);
    const char *group = argument(r, "-g"), *name = argument(r, "-n");
    bool ours = settings != NULL && ls_setup_is_cluster_name(group) &&
                strstr(settings, group) != NULL &&
                strncmp(argument(r, "-a"), "gcomm://", strlen("gcomm://")) == 0;

    if (!ours) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "No arbitrator runs with the settings of " LS_SETUP_GARB_FILE
                           ", and nothing was changed. Start garb.service first");
    }
    ls_setup_options.name = ls_setup_options.name != NULL ? ls_setup_options.name
                            : name[0] != '\0'             ? name
                                                          : "garb";
    enum ls_ctl_exit code = ls_setup_choose(m);
    ls_text_copy(m->cluster, sizeof(m->cluster), group);
    ls_host_name(m->address.host, sizeof(m->address.host));
    return code;
}

/* ---- the steps ---- */

/* It leaves in order, so the other members keep their quorum. */
static enum ls_rc stop(int pid, struct ls_error *err)
{
    struct ls_wait wait = ls_wait_begin(WAIT_US, POLL_US);
    enum ls_rc rc = LS_OK;

    ls_ctl_say(LS_CTL_PLAIN, "Stopping the arbitrator");
    if (ls_setup_options.stop_command != NULL) {
        rc = ls_service_run_shell(ls_setup_options.stop_command, err);
    } else if (ls_supervisor() != NULL) {
        rc = ls_supervisor_do(LS_UNIT_STOP, "garb", err);
    } else {
        ls_child_terminate(pid);
    }
    while (rc == LS_OK && ls_host_is_process(pid, "garbd")) {
        rc = ls_local_arbitrator_wait(&wait, "The arbitrator has not stopped", err);
    }
    return rc;
}

/* With a CA of its own, it also waits until that is on record. */
static bool has_rejoined(struct ls_tls_trust *trust)
{
    LS_AUTO_BY(ls_setup_ca_free) struct ls_setup_ca ca = {};
    struct ls_error err;

    ls_tls_trust_read_arbitrator(trust);
    return trust->current && (ls_adopt_tls_is_foreign(LS_SETUP_GARB_TLS_DIR) ||
                              (ls_setup_ca_read(&ca, &err) == LS_OK &&
                               ls_key_list_has(&trust->keys.trusted, &ca.id)));
}

static enum ls_rc start(bool runs, struct ls_tls_trust *trust, struct ls_error *err)
{
    struct ls_wait wait = ls_wait_begin(WAIT_US, POLL_US);
    struct ls_setup_start s = {};
    enum ls_rc rc = runs ? LS_OK : ls_local_arbitrator_start(&s, err);

    /* A start also fails if that of an interrupted command has come first. */
    while (rc == LS_OK && !has_rejoined(trust)) {
        rc = ls_setup_start_check(&s, err);
        rc = rc != LS_OK && ls_host_find_process("garbd", NULL) == 0
                 ? rc
                 : ls_local_arbitrator_wait(&wait, "The arbitrator has not become a member", err);
    }
    return rc;
}

static enum ls_rc write_files(const struct ls_setup_member *m, const struct ls_adopt_tls *tls,
                              const char *settings, struct ls_error *err)
{
    LS_AUTO char *former = ls_ctl_tls_read(NULL, LS_SETUP_GARB_FILE, err);
    enum ls_rc rc =
        former != NULL ? ls_host_put_file(FORMER_FILE, 0644, NULL, former, err) : err->code;

    rc = rc != LS_OK ? rc : ls_adopt_tls_write(tls, m, LS_SETUP_GARB_TLS_DIR, NULL, err);
    return rc != LS_OK ? rc : ls_local_arbitrator_write(settings, err);
}

/* False: return *code. */
static bool begin(const struct running *r, struct ls_setup_member *m, enum ls_ctl_exit *code)
{
    LS_AUTO char *root = ls_ctl_format("/proc/%d/root", r->pid), *settings = NULL;
    LS_AUTO_BY(ls_adopt_tls_free) struct ls_adopt_tls tls = {};
    struct ls_error err;
    bool go = false;

    *code = describe(r, m);
    *code = *code != LS_CTL_OK ? *code : ls_adopt_tls_read(argument(r, "-o"), root, "", &tls);
    if (*code == LS_CTL_OK) {
        settings = compose(r, m, &tls);
        ls_ctl_say(LS_CTL_BOLD, "Adopting the arbitrator %s of cluster %s:", m->name, m->cluster);
        ls_adopt_tls_show_before(&tls, LS_SETUP_GARB_TLS_DIR);
        ls_ctl_say(LS_CTL_PLAIN,
                   "  - Write " LS_SETUP_GARB_FILE ", and keep the present one as " FORMER_FILE);
        ls_setup_show_file(settings);
        ls_ctl_say(LS_CTL_PLAIN, "  - Restart the arbitrator");
        ls_adopt_tls_show_after(&tls);
        go = ls_setup_go_ahead(code);
    }
    if (go && write_files(m, &tls, settings, &err) != LS_OK) {
        *code = ls_setup_failed(&err);
        go = false;
    }
    return go;
}

static bool runs_with_file(const struct running *r)
{
    return strstr(argument(r, "-o"), "socket.ssl_cert=" LS_SETUP_GARB_TLS_DIR "/" LS_TLS_CERT) !=
           NULL;
}

static enum ls_ctl_exit finish(const struct running *r, struct ls_tls_trust *trust)
{
    struct ls_error err;
    enum ls_rc rc = r->pid == 0 || runs_with_file(r) ? LS_OK : stop(r->pid, &err);

    rc = rc != LS_OK ? rc : start(runs_with_file(r), trust, &err);
    if (rc != LS_OK) {
        return ls_setup_failed(&err);
    }
    enum ls_ctl_exit code =
        ls_adopt_tls_is_foreign(LS_SETUP_GARB_TLS_DIR) ? ls_setup_replace_ca(false) : LS_CTL_OK;
    ls_tls_trust_read_arbitrator(trust);
    return code;
}

enum ls_ctl_exit ls_adopt_arbitrator(void)
{
    LS_AUTO struct ls_tls_trust *trust = ls_alloc(sizeof(*trust));
    struct ls_setup_member m = {};
    enum ls_ctl_exit code = LS_CTL_OK;
    struct running r = {};
    bool go, changed = true;

    find_running(&r);
    if (!ls_setup_is_arbitrator()) {
        go = begin(&r, &m, &code);
    } else {
        code = ls_local_arbitrator_read(&m);
        changed = !runs_with_file(&r) || ls_adopt_tls_is_foreign(LS_SETUP_GARB_TLS_DIR);
        if (code == LS_CTL_OK && changed) {
            ls_ctl_say(LS_CTL_BOLD, "Finishing the adoption of the arbitrator %s.", m.name);
        }
        go = code == LS_CTL_OK && ls_setup_go_ahead(&code);
    }
    if (go && (code = finish(&r, trust)) == LS_CTL_OK) {
        ls_ctl_say(LS_CTL_GOOD, "The arbitrator %s is adopted%s.", m.name,
                   changed ? "" : " already");
        ls_setup_start_upkeep();
        ls_ctl_say(
            trust->complete ? LS_CTL_GOOD : LS_CTL_PLAIN,
            trust->complete
                ? "All members are adopted. To add a node, run 'lockstepctl invite' on any of them."
                : "Next, run 'lockstepctl adopt' on the other members.");
    }
    if (code == LS_CTL_OK) {
        ls_setup_print_result(&m, LS_SETUP_GARB_FILE, changed);
    }
    json_decref(r.arguments);
    return code;
}
