/* See arbitrator.h. */
#include "plugin/ctl/host/arbitrator.h"

#include "gcomm/log/identity.h"
#include "gcomm/log/log.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/os/admin.h"
#include "plugin/ctl/os/child.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/os/file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define DROP_IN_DIR "/etc/systemd/system/garb.service.d"
#define DROP_IN DROP_IN_DIR "/lockstep-tls.conf"
#define KEY_COPY "/run/lockstep-garb/key.pem"
#define LOG_KEYS_COPY "/run/lockstep-garb/log.keys"
#define COPY_KEY                                                                                   \
    "install -m 400 " LS_SETUP_GARB_TLS_DIR "/key.pem " KEY_COPY                                   \
    " && chown -h --reference=/run/lockstep-garb " KEY_COPY
#define STATE_DIR "/var/lib/lockstep"
constexpr int64_t RELOAD_US = 60'000'000;
constexpr int64_t POLL_US = 300'000;

static const char drop_in[] =
    "# The service runs as a dynamic user, which gets a copy of the key at each start.\n"
    "# LoadCredential= delivers nothing in a container whose mounts are private.\n"
    "[Service]\nRuntimeDirectory=lockstep-garb\nRuntimeDirectoryMode=0700\n"
    "ExecStartPre=+/usr/bin/install -m 400 " LS_SETUP_GARB_TLS_DIR "/key.pem " KEY_COPY "\n"
    "ExecStartPre=+/bin/chown -h --reference=/run/lockstep-garb " KEY_COPY "\n";
static const char drop_in_for_log[] =
    "ExecStartPre=+/usr/bin/install -m 400 " LS_SETUP_GARB_LOG_KEYS " " LOG_KEYS_COPY "\n"
    "ExecStartPre=+/bin/chown -h --reference=/run/lockstep-garb " LOG_KEYS_COPY "\n";

bool ls_setup_is_arbitrator(void)
{
    LS_AUTO char *text = ls_ctl_tls_read(NULL, LS_SETUP_GARB_FILE, NULL);

    return text != NULL && strstr(text, LS_SETUP_GARB_MARK) != NULL;
}

static void take(const char *text, const char *before, char *out, size_t size)
{
    const char *at = strstr(text, before);

    at = at != NULL ? at + strlen(before) : "";
    snprintf(out, size, "%.*s", (int)strcspn(at, "\";\r\n"), at);
}

enum ls_ctl_exit ls_local_arbitrator_read(struct ls_setup_member *m)
{
    struct ls_error err;
    LS_AUTO char *text = ls_ctl_tls_read(NULL, LS_SETUP_GARB_FILE, &err);
    char port[8];

    if (text == NULL) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    take(text, "\nGALERA_GROUP=\"", m->cluster, sizeof(m->cluster));
    take(text, "\nGALERA_NAME=\"", m->name, sizeof(m->name));
    take(text, "base_host=", m->address.host, sizeof(m->address.host));
    take(text, "base_port=", port, sizeof(port));
    m->address.port = port[0] != '\0' ? (uint16_t)strtol(port, NULL, 10) : LS_SETUP_PORT;
    return ls_setup_check_same(m, LS_SETUP_GARB_FILE);
}

/* ---- the running arbitrator ---- */

/* Where garb-systemd has it keep its state; for free(). */
static char *state_dir(const char *cluster)
{
    LS_AUTO char *text = ls_ctl_tls_read(NULL, LS_SETUP_GARB_FILE, NULL);
    char group[LS_SETUP_NAME_SIZE] = "", dir[LS_HOST_SIZE] = "";

    if (text != NULL) {
        take(text, "\nGALERA_GROUP=\"", group, sizeof(group));
        take(text, strstr(text, "\nWORK_DIR=\"") != NULL ? "\nWORK_DIR=\"" : "\nWORK_DIR=", dir,
             sizeof(dir));
    }
    return dir[0] != '\0' ? ls_ctl_format("%s", dir)
                          : ls_ctl_format(STATE_DIR "/%s", cluster != NULL ? cluster : group);
}

static bool is_running(const char *dir)
{
    struct ls_identity identity;
    enum ls_rc state;
    bool in_use = false;

    return ls_identity_peek(dir, &identity, &state, &in_use, NULL) == LS_OK && in_use;
}

bool ls_local_arbitrator_keys(struct ls_arbitrator_keys *out)
{
    LS_AUTO char *dir = state_dir(NULL);
    LS_AUTO char *text = ls_ctl_tls_read(dir, LS_ARBITRATOR_KEYS_FILE, NULL);

    return text != NULL && is_running(dir) && ls_arbitrator_keys_parse(text, out);
}

/* A member confirms the reload. The pid in its file is checked, since that user may write any. */
enum ls_rc ls_local_arbitrator_reload(bool *runs, struct ls_error *err)
{
    struct ls_wait wait = ls_wait_begin(RELOAD_US, POLL_US);
    struct ls_arbitrator_keys keys = {};
    bool confirms = ls_local_arbitrator_keys(&keys) && keys.member;
    uint32_t pid = keys.pid, reloads = keys.reloads;
    enum ls_rc rc = ls_file_exists(KEY_COPY) ? ls_service_run_shell(COPY_KEY, err) : LS_OK;

    *runs = ls_supervisor_says(LS_UNIT_IS_ACTIVE, "garb");
    if (rc == LS_OK && *runs) {
        rc = ls_supervisor_do(LS_UNIT_RELOAD, "garb", err);
    } else if (rc == LS_OK) {
        int found =
            ls_host_is_process((int)pid, "garbd") ? (int)pid : ls_host_find_process("garbd", NULL);
        *runs = found > 0;
        if (*runs) {
            ls_child_hang_up(found);
        }
    }
    while (rc == LS_OK && confirms && ls_local_arbitrator_keys(&keys) && keys.pid == pid &&
           keys.reloads == reloads) {
        if (!ls_wait_again(&wait)) {
            rc = ls_error_set(err, LS_E_TIMEOUT, "it has not loaded them, and its log says why");
        }
    }
    return rc;
}

enum ls_rc ls_local_arbitrator_forget(const struct ls_setup_member *m, struct ls_error *err)
{
    LS_AUTO char *dir = state_dir(m->cluster);
    enum ls_rc rc = ls_identity_is_in(dir) ? ls_supervisor_do(LS_UNIT_STOP, "garb", err) : LS_OK;

    if (rc == LS_OK && is_running(dir)) {
        rc = ls_error_set(err, LS_E_BUSY, "An arbitrator uses %.300s. Stop it", dir);
    } else if (rc == LS_OK && ls_identity_is_in(dir)) {
        rc = ls_log_remove_all(dir, err);
        rc = rc != LS_OK ? rc : ls_identity_remove(dir, err);
    }
    return rc;
}

enum ls_rc ls_local_arbitrator_start(struct ls_setup_start *s, struct ls_error *err)
{
    const char *argv[] = {"garb-systemd", NULL};

    ls_ctl_say(LS_CTL_PLAIN, "Starting the arbitrator");

    LS_TRY(ls_supervisor_do(LS_UNIT_RESCAN, "", err));
    return ls_setup_start(s, "garb", argv, "/", err);
}

enum ls_rc ls_local_arbitrator_wait(struct ls_wait *wait, const char *what, struct ls_error *err)
{
    if (ls_wait_again(wait)) {
        return LS_OK;
    }
    LS_AUTO char *advice = ls_setup_log_advice("garb");

    return wait->end == LS_E_TIMEOUT
               ? ls_error_set(err, LS_E_TIMEOUT, "%s. %s, and fix the cause", what, advice)
               : ls_error_set(err, LS_E_INTERRUPTED, "interrupted");
}

/* ---- its files ---- */

/* The package's example has only comments. */
bool ls_setup_has_arbitrator(void)
{
    struct ls_error err;
    LS_AUTO char *text = ls_ctl_tls_read(NULL, LS_SETUP_GARB_FILE, &err);
    bool set = text == NULL && err.code != LS_E_NOTFOUND;

    for (const char *at = text; at != NULL && *at != '\0'; at += strcspn(at, "\n")) {
        at += strspn(at, " \t\r\n");
        set = set || (*at != '#' && *at != '\0');
    }
    return set;
}

static bool encrypts_log(const char *settings)
{
    return strstr(settings, LS_SETUP_GARB_LOG_OPTION) != NULL;
}

static char *drop_in_for(const char *settings)
{
    return ls_ctl_format("%s%s", drop_in, encrypts_log(settings) ? drop_in_for_log : "");
}

enum ls_rc ls_local_arbitrator_write(const char *settings, struct ls_error *err)
{
    LS_AUTO char *unit = drop_in_for(settings);
    enum ls_rc rc = encrypts_log(settings)
                        ? ls_setup_secrecy_make_log_key(LS_SETUP_GARB_LOG_KEYS, NULL, err)
                        : LS_OK;

    if (rc == LS_OK && ls_file_exists("/etc/systemd/system")) {
        rc = ls_host_make_dir(DROP_IN_DIR, 0755, NULL, err);
        rc = rc != LS_OK ? rc : ls_host_put_file(DROP_IN, 0644, NULL, unit, err);
    }
    return rc != LS_OK ? rc : ls_host_put_file(LS_SETUP_GARB_FILE, 0644, NULL, settings, err);
}

void ls_local_arbitrator_show_files(const char *settings)
{
    if (ls_file_exists("/etc/systemd/system")) {
        LS_AUTO char *unit = drop_in_for(settings);

        ls_ctl_say(LS_CTL_PLAIN, "  - Write " DROP_IN);
        ls_setup_show_file(unit);
    }
    ls_ctl_say(LS_CTL_PLAIN, "  - Write " LS_SETUP_GARB_FILE);
    ls_setup_show_file(settings);
}
