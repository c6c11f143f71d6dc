/* Creates and removes the disabled file of the local node. */
#include "plugin/ctl/host/drain.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/fenced.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/node_files.h"
#include "wsrep/base/disabled.h"
#include "wsrep/os/file.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/owner.h"

#include <string.h>

constexpr int64_t POLL_US = 200'000;
#define HEALTH_PORT 9200
constexpr int64_t REPORT_US = 3'000'000; /* members report once a second whether they are drained */

void ls_drain_add_file(json_t *files, const char *path)
{
    LS_EACH_JSON (known, files) {
        if (strcmp(json_string_value(known), path) == 0) {
            return;
        }
    }
    if (path[0] != '\0') {
        json_array_append_new(files, json_string_nocheck(path));
    }
}

/* Those of the provider and of the plugin's health endpoint. A server that takes no SQL can be
 * drained too, so that it comes up out of rotation: the option files name them then. */
json_t *ls_drain_files(const struct ls_ctl_node *n)
{
    bool sql = n->mysql != NULL;
    LS_AUTO char *own = sql ? ls_ctl_provider_option(n, "writer.disabled_file")
                            : ls_ctl_provider_setting("writer.disabled_file");
    LS_AUTO char *plugin = sql ? NULL : ls_ctl_server_setting("lockstep-health-disabled-file");
    json_t *files = json_array();

    ls_drain_add_file(files, own != NULL ? own : LS_DISABLED_FILE);
    if (plugin != NULL) {
        ls_drain_add_file(files, plugin);
    } else if (ls_ctl_json_number(n->variables, "lockstep_health_port", 0) > 0) {
        ls_drain_add_file(files, ls_ctl_variable(n, "lockstep_health_disabled_file"));
    }
    return files;
}

bool ls_drain_file_counts(const struct ls_ctl_node *n, const char *path)
{
    LS_AUTO char *configured = n->mysql == NULL ? ls_ctl_default_datadir() : NULL;
    const char *datadir = configured != NULL ? configured : ls_ctl_variable(n, "datadir");

    return path != NULL && ls_owner_is_trusted(path, ls_owner_of(datadir));
}

/* Any user may have put a file or a link of that name into /var/tmp. It drains nothing, and gives
 * way. LS_E_EXISTS: the node is drained already. */
static enum ls_rc create_file(const struct ls_ctl_node *n, const char *path, const char *text,
                              struct ls_error *err)
{
    int fd = -1;

    if (ls_drain_file_counts(n, path)) {
        return LS_E_EXISTS;
    }
    (void)ls_file_unlink(path, NULL);
    LS_TRY(ls_file_open(path, LS_FILE_WRITE | LS_FILE_CREATE | LS_FILE_NEW, &fd, err));
    enum ls_rc rc = ls_file_write_at(fd, text, strlen(text), 0, path, err);
    ls_file_close(fd);
    if (rc == LS_OK && !ls_drain_file_counts(n, path)) {
        rc = ls_error_set(err, LS_E_INVAL,
                          "%.300s counts only if root or the server's user owns it. Run the "
                          "command as root",
                          path);
    }
    if (rc != LS_OK) {
        (void)ls_file_unlink(path, NULL);
    }
    return rc;
}

/* text: of the files to create; NULL removes them. */
static enum ls_ctl_exit change_files(const struct ls_ctl_node *n, const json_t *files,
                                     const char *text)
{
    bool create = text != NULL;

    LS_EACH_JSON (file, files) {
        const char *path = json_string_value(file);
        struct ls_error err;

        if (ls_ctl_common.dry_run) {
            ls_ctl_say(LS_CTL_PLAIN, "Would %s %s.", create ? "create" : "remove", path);
            continue;
        }
        enum ls_rc rc = create ? create_file(n, path, text, &err) : ls_file_unlink(path, &err);
        if (rc != LS_OK && ls_drain_file_counts(n, path) != create) {
            return ls_ctl_fail(LS_CTL_FAILED, "Cannot %s the disabled file: %s",
                               create ? "create" : "remove", err.text);
        }
        ls_ctl_say(LS_CTL_PLAIN, "%s %s.",
                   rc == LS_OK ? (create ? "Created" : "Removed")
                               : (create ? "Found" : "There is no"),
                   path);
    }
    return LS_CTL_OK;
}

/* An older daemon, or clustercheck, is recognized by its usual port. */
bool ls_drain_is_heeded(const struct ls_ctl_node *n, const json_t *files)
{
    bool found = ls_ctl_json_number(n->variables, "lockstep_health_port", 0) > 0 ||
                 !ls_listen_is_unused("0.0.0.0", HEALTH_PORT);

    LS_EACH_JSON (file, files) {
        found = found || ls_listen_has_beacon(LS_DISABLED_BEACON, json_string_value(file));
    }
    if (!found) {
        ls_ctl_warn("No health endpoint runs for %s, so load balancers do not learn of the drain. "
                    "Take the node out of them yourself, or set lockstep_health_port",
                    n->name);
    }
    return found;
}

static bool shows_otherwise(const struct ls_ctl_node *n, bool drained)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    bool otherwise = false;

    LS_EACH_MEMBER (m, &members) {
        const json_t *shown = json_object_get(m->row, "drained");

        otherwise = otherwise || (m->self && shown != NULL && json_is_true(shown) != drained);
    }
    return otherwise;
}

/* The provider reports the file five times a second. Waiting for that makes the next command see
 * the change. */
static void await_provider(struct ls_ctl_node *n, bool drained)
{
    struct ls_wait wait = ls_wait_begin(REPORT_US, POLL_US / 4);

    while (n->mysql != NULL && !ls_ctl_common.dry_run && shows_otherwise(n, drained) &&
           ls_wait_for_node(&wait, n)) {
    }
}

enum ls_ctl_exit ls_drain_begin(struct ls_ctl_node *n, const json_t *files, const char *text)
{
    enum ls_ctl_exit code = change_files(n, files, text);

    if (code == LS_CTL_OK && json_array_size(files) > 0) {
        await_provider(n, true);
    }
    return code;
}

enum ls_ctl_exit ls_drain_end(struct ls_ctl_node *n, const json_t *files)
{
    enum ls_ctl_exit code = change_files(n, files, NULL);

    if (code == LS_CTL_OK) {
        await_provider(n, ls_ctl_rejects_queries(n));
    }
    return code;
}

/* ---- advice on a proxy ---- */

#define HOW                                                                                        \
    "For HAProxy, replace its file with the output of 'lockstepctl haproxy', and reload it. The "  \
    "manual's 'Load balancers' has a way that closes no session."

void ls_proxy_advise_addition(const struct ls_ctl_node *n, const char *host)
{
    ls_ctl_say(LS_CTL_PLAIN, "If clients connect through a proxy, add %s at %s to each one. " HOW,
               n->name, host);
}

void ls_proxy_advise_removal(const char *name)
{
    ls_ctl_say(LS_CTL_PLAIN, "If clients connect through a proxy, take %s out of each one. " HOW,
               name);
}
