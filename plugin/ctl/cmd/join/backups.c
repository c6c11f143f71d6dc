/* Between the two steps, the arguments of `backup setup` wait in a file. That command then runs as
 * a process of its own, with all its checks. */
#include "plugin/ctl/cmd/join/backups.h"

#include "plugin/ctl/archive/store/handover.h"
#include "plugin/ctl/archive/store/store.h"
#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/jobs.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/host/supervisor.h"
#include "plugin/ctl/os/host.h"
#include "plugin/records/job.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/capture.h"
#include "wsrep/os/file.h"

#include <stdlib.h>

#define DIRECTORY "/etc/lockstep"
#define PENDING DIRECTORY "/join-backups.json"
#define JOB_US 30000000
#define POLL_US 200000

/* A machine that has an archive in its option files keeps those. */
static enum ls_rc keep(const json_t *handover, struct ls_error *err)
{
    LS_AUTO char *user = ls_local_server_user(), *own = ls_store_configured();
    json_auto_t *arguments = json_array();

    LS_TRY(own == NULL ? ls_handover_accept(handover, DIRECTORY, user, arguments, err) : LS_OK);
    LS_AUTO char *text = json_dumps(arguments, 0);
    return ls_host_put_file(PENDING, 0600, NULL, text, err);
}

void ls_join_backups_fetch(const struct ls_invitation *in, const struct ls_setup_ca *ca,
                           struct ls_setup_member *m)
{
    LS_AUTO struct ls_enrol_answer *answer = ls_alloc(sizeof(*answer));
    struct ls_error err;
    enum ls_rc rc = ls_setup_enrol(in, LS_ENROL_ASK_FOR_BACKUPS, ca, m, answer, &err);
    json_auto_t *handover = rc == LS_OK ? json_loads(answer->chain, 0, NULL) : NULL;

    (void)ls_file_unlink(PENDING, NULL);
    if (rc != LS_OK || (handover != NULL && keep(handover, &err) != LS_OK)) {
        ls_ctl_warn("Cannot get the set-up of the backups: %s", err.text);
    }
}

bool ls_join_backups_are_pending(void)
{
    return ls_file_exists(PENDING);
}

/* A new node learns the status of jobs within seconds. Without it, `backup setup` would take the
 * empty mount point of a missing disk for a new archive. */
static bool cluster_has_backups(struct ls_ctl_node *n, bool patiently)
{
    struct ls_wait wait = ls_wait_begin(JOB_US, POLL_US);

    while ((ls_ctl_refresh(n) || ls_ctl_connect(n)) &&
           ls_ctl_job_number(n, LS_JOB_BACKUP, "every") == 0 && patiently && ls_wait_again(&wait)) {
    }
    return ls_ctl_job_number(n, LS_JOB_BACKUP, "every") > 0;
}

static bool run_setup(const json_t *arguments)
{
    LS_AUTO char *program = ls_host_own_program(), *output = NULL;
    LS_AUTO const char **argv = ls_alloc((json_array_size(arguments) + 5) * sizeof(*argv));
    size_t count = 0;

    argv[count++] = program;
    argv[count++] = "backup";
    argv[count++] = "setup";
    argv[count++] = "--yes";
    LS_EACH_JSON (word, arguments) {
        argv[count++] = json_string_value(word);
    }
    return program != NULL && ls_capture(argv, &output, NULL) == LS_OK;
}

static void report_lack(struct ls_ctl_node *n, const json_t *arguments, bool was_tried)
{
    LS_AUTO_BUF struct ls_ctl_buf command = {};

    (void)ls_ctl_job_set_listed(n, LS_JOB_BACKUP, LS_JOB_LACKING, n->name, true);
    ls_ctl_buf_add(&command, "lockstepctl backup setup");
    LS_EACH_JSON (word, arguments) {
        ls_ctl_buf_add(&command, " ");
        ls_ctl_buf_shell(&command, json_is_string(word) ? json_string_value(word) : "");
    }
    ls_ctl_warn("This node has no archiver and takes no backups yet. %s: %s",
                was_tried ? "Once the cause above is gone, run"
                          : "With the options and files of the other nodes, run",
                command.text);
}

void ls_join_backups_set_up(struct ls_ctl_node *n)
{
    json_auto_t *arguments = json_load_file(PENDING, 0, NULL);
    LS_AUTO char *own = ls_store_configured();
    bool is_known = json_array_size(arguments) > 0 || own != NULL;

    if (cluster_has_backups(n, arguments != NULL)) {
        if (is_known && run_setup(arguments)) {
            ls_ctl_say(LS_CTL_PLAIN, "It has the cluster's backups. %s",
                       ls_supervisor() != NULL
                           ? "Its archiver and its timer run."
                           : "Keep 'lockstepctl archive' running here, and run 'lockstepctl backup "
                             "run' every five minutes.");
        } else {
            report_lack(n, arguments, is_known);
        }
    }
    if (!ls_ctl_interrupted()) {
        (void)ls_file_unlink(PENDING, NULL);
    }
}
