/* See supervisor.h. The container's side is in scripts/examples/container. */
#include "plugin/ctl/host/supervisor.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/os/admin.h"
#include "wsrep/os/file.h"
#include "wsrep/os/machine.h"

static const struct ls_supervisor systemd = {
    .program = "systemctl",
    .verbs = {[LS_UNIT_START] = "start",
              [LS_UNIT_STOP] = "stop",
              [LS_UNIT_RESTART] = "restart",
              [LS_UNIT_RELOAD] = "reload",
              [LS_UNIT_ENABLE] = "enable",
              [LS_UNIT_TURN_ON] = "enable --now",
              [LS_UNIT_TURN_OFF] = "disable --now",
              [LS_UNIT_RESCAN] = "daemon-reload",
              [LS_UNIT_IS_ACTIVE] = "is-active",
              [LS_UNIT_IS_ENABLED] = "is-enabled"},
    .bootstrap = "galera_new_cluster",
    .journal = "journalctl -u",
    .needs_root = true,
};

/* A new container starts every unit that its settings call for, so none has to be enabled. */
static const struct ls_supervisor container = {
    .program = "lockstep-service",
    .verbs = {[LS_UNIT_START] = "start",
              [LS_UNIT_STOP] = "stop",
              [LS_UNIT_RESTART] = "restart",
              [LS_UNIT_TURN_ON] = "start",
              [LS_UNIT_TURN_OFF] = "stop",
              [LS_UNIT_IS_ACTIVE] = "is-active"},
    .bootstrap = "lockstep-service bootstrap",
    .settings_dir = "/var/lib/lockstep",
};

const struct ls_supervisor *ls_supervisor(void)
{
    return ls_machine_is_container()               ? &container
           : ls_file_exists("/run/systemd/system") ? &systemd
                                                   : NULL;
}

bool ls_supervisor_is_container(void)
{
    return ls_supervisor() == &container;
}

/* LS_E_NOTFOUND: no supervisor has that verb. */
static enum ls_rc run(enum ls_unit_verb verb, const char *units, const char *redirection,
                      struct ls_error *err)
{
    const struct ls_supervisor *s = ls_supervisor();

    if (s == NULL || s->verbs[verb] == NULL) {
        return LS_E_NOTFOUND;
    }
    LS_AUTO char *command =
        ls_ctl_format("%s --quiet %s %s%s", s->program, s->verbs[verb], units, redirection);
    return ls_service_run_shell(command, err) == LS_OK ? LS_OK : LS_E_IO;
}

enum ls_rc ls_supervisor_do(enum ls_unit_verb verb, const char *units, struct ls_error *err)
{
    return run(verb, units, "", err) == LS_E_IO ? LS_E_IO : LS_OK;
}

bool ls_supervisor_says(enum ls_unit_verb question, const char *unit)
{
    return run(question, unit, " 2>/dev/null", NULL) == LS_OK;
}

static const struct ls_supervisor *for_advice(void)
{
    return ls_supervisor_is_container() ? &container : &systemd;
}

char *ls_supervisor_command(enum ls_unit_verb verb, const char *units)
{
    const struct ls_supervisor *s = for_advice();

    return ls_ctl_format("%s %s %s", s->program, s->verbs[verb], units);
}

const char *ls_supervisor_bootstrap_command(void)
{
    return for_advice()->bootstrap;
}

enum ls_ctl_exit ls_supervisor_need_machine(void)
{
    return !ls_supervisor_is_container()
               ? LS_CTL_OK
               : ls_ctl_fail(LS_CTL_REFUSED,
                             "A container gets its cluster, address and certificate when it is "
                             "created, so nothing was changed. Change the chart's values with "
                             "'helm upgrade', or else the container's variables and option files");
}

void ls_supervisor_warn_of_lost_settings(void)
{
    if (ls_file_exists(LS_CONTAINER_RUN_DIR "/no-settings-volume")) {
        ls_ctl_warn("%s is on no volume, so these settings will be lost with this container. "
                    "Mount a volume there, and repeat the command",
                    container.settings_dir);
    }
}
