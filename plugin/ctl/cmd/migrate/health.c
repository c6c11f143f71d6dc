/* lockstepctl migrate health: sets lockstep-health up on a node that has been switched to Galera.
 */
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/cmd/migrate/endpoints.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/os/admin.h"
#include "plugin/ctl/os/host.h"
#include "plugin/health/probe.h"
#include "wsrep/base/hash.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"
#include "wsrep/os/file.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define CONFIG "/etc/lockstep/health.conf"
#define CONFIG_MAX (1 << 20)
constexpr int64_t SYNCED_US = 120'000'000;
constexpr int64_t POLL_US = 200'000;

static const char *config;

static const struct ls_ctl_option options[] = {
    {"config", "FILE",
     "The daemon's configuration file. With this option, the command enables no service. Default: "
     "`" CONFIG "`.",
     .text = &config},
    {0}};

static enum ls_ctl_exit take_setting(json_t *settings, const char *argument)
{
    size_t size = strcspn(argument, "=");
    LS_AUTO char *name = ls_ctl_format("%.*s", (int)size, argument);
    struct ls_error err;

    if (argument[size] != '=' || !ls_migrate_is_health_setting(name) ||
        strpbrk(argument, "\"\r\n") != NULL) {
        return ls_ctl_fail(LS_CTL_USAGE, "'%s' is no SETTING=VALUE that this command takes",
                           argument);
    }
    if (strcmp(name, "writer-after") == 0) {
        json_auto_t *list = ls_health_probe_list(argument + size + 1, &err);

        if (list == NULL) {
            return ls_ctl_fail(LS_CTL_USAGE, "%s", err.text);
        }
    }
    json_object_set_new(settings, name, json_string_nocheck(argument + size + 1));
    return LS_CTL_OK;
}

/* The setting of this line, as the daemon's options spell it. For free(). */
static char *name_in(const char *line)
{
    line += strspn(line, " \t-");
    char *name = ls_ctl_format("%.*s", (int)strcspn(line, " \t="), line);

    for (char *c = name; *c != '\0'; c++) {
        *c = (char)(*c == '_' ? '-' : tolower((unsigned char)*c));
    }
    return name;
}

/* For free(); NULL if the configuration does not set it. */
static char *value_in(const char *text, const char *wanted)
{
    LS_AUTO char *copy = ls_ctl_format("%s", text);
    const char *found = NULL;

    for (char *rest = copy, *line; (line = ls_text_next_line(&rest)) != NULL;) {
        line[strcspn(line, "#")] = '\0';
        LS_AUTO char *name = name_in(line);
        char *equals = strchr(line, '=');

        if (equals != NULL && strcmp(name, wanted) == 0) {
            found = ls_text_unquote(ls_text_trim(equals + 1));
        }
    }
    return found != NULL ? ls_ctl_format("%s", found) : NULL;
}

static enum ls_rc write_config(const char *path, char *text, json_t *settings, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf out = {};
    const char *key;
    const json_t *value;

    for (char *line; (line = ls_text_next_line(&text)) != NULL;) {
        LS_AUTO char *name = name_in(line);

        if (json_object_get(settings, name) == NULL) {
            ls_ctl_buf_add(&out, "%s\n", line);
        }
    }
    json_object_foreach(settings, key, value)
    {
        ls_ctl_buf_add(&out, "%s = \"%s\"\n", key, json_string_value(value));
    }
    return ls_service_edit_file(path, true, out.text, out.size, err);
}

/* Each node has an account of its own, so that no password has to reach another machine. */
static void plan_account(const struct ls_ctl_node *n, const char *text, json_t *settings)
{
    LS_AUTO char *host = value_in(text, "host");
    LS_AUTO char *node = ls_ctl_format("%s %s %s", n->name, ls_ctl_variable(n, "hostname"),
                                       ls_ctl_variable(n, "wsrep_node_address"));

    json_object_set_new(settings, "user",
                        json_sprintf(LS_MIGRATE_HEALTH_USER "_%08" PRIx32,
                                     (uint32_t)ls_hash64(node, strlen(node))));
    if (host == NULL) {
        json_object_set_new(settings, "socket", json_string_nocheck(n->address));
    }
}

/* The file comes last, because it shows a repeated run that the account is complete. */
static enum ls_rc create_account(struct ls_ctl_node *n, const char *user, const char *file,
                                 struct ls_error *err)
{
    /* The prefix is for plugins that demand each class of characters. */
    LS_AUTO char *password =
        ls_ctl_format("Ls-Hc.19%016" PRIx64 "%016" PRIx64, ls_os_random(), ls_os_random());
    LS_AUTO char *owner = ls_host_is_root() ? ls_local_server_user() : NULL;
    struct ls_wait wait = ls_wait_begin(SYNCED_US, POLL_US);

    while (!ls_ctl_status_is(n, "wsrep_ready", "ON") && ls_wait_for_node(&wait, n)) {
    }
    n->timeout_us = SYNCED_US;
    enum ls_rc rc = ls_check_query(
        ls_ctl_exec(
            n, "CREATE OR REPLACE USER '%s'@localhost IDENTIFIED BY '%s' PASSWORD EXPIRE NEVER",
            user, password),
        n, err);
    return rc != LS_OK ? rc : ls_host_put_file(file, 0400, owner, password, err);
}

static void print_plan(const char *path, json_t *settings, const char *new_password_file)
{
    const char *key;
    const json_t *value;

    json_object_foreach(settings, key, value)
    {
        ls_ctl_say(LS_CTL_PLAIN, "%s: %s becomes %s", path, key, json_string_value(value));
    }
    if (new_password_file != NULL) {
        ls_ctl_say(LS_CTL_PLAIN,
                   "That account is created without privileges, with its password in %s.",
                   new_password_file);
    }
}

static enum ls_ctl_exit set_up(struct ls_ctl_node *n, json_t *settings)
{
    const char *path = config != NULL ? config : CONFIG;
    LS_AUTO char *text = NULL;
    struct ls_error err;
    enum ls_ctl_exit code;
    size_t size;

    if (ls_file_read_small(path, CONFIG_MAX, &text, &size, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "Cannot read the daemon's configuration: %s", err.text);
    }
    LS_AUTO char *file = value_in(text, "password-file");
    bool needs_account = file != NULL && !ls_file_exists(file);
    if (needs_account) {
        plan_account(n, text, settings);
    }
    print_plan(path, settings, needs_account ? file : NULL);
    if (!ls_ctl_confirm(&code, "Set lockstep-health up on this node?")) {
        return code;
    }
    enum ls_rc rc = write_config(path, text, settings, &err);
    if (rc == LS_OK && needs_account) {
        rc = create_account(n, ls_ctl_json_get(settings, "user"), file, &err);
    }
    if (rc == LS_OK && config == NULL) {
        rc = ls_supervisor_do(LS_UNIT_ENABLE, "lockstep-health", &err);
    }
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "lockstep-health is not set up: %s. Fix that, and repeat this command",
                           err.text);
    }
    ls_ctl_say(LS_CTL_GOOD, "lockstep-health is set up. This takes effect with: systemctl restart "
                            "lockstep-health");
    ls_ctl_print_json(json_pack("{s:b}", "account_created", needs_account));
    return LS_CTL_OK;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    json_auto_t *settings = json_object();
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_node_new(NULL);

    for (size_t i = 0; i < arguments->count; i++) {
        LS_TRY(take_setting(settings, arguments->items[i]));
    }
    if (!ls_ctl_connect(n)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s: %s", n->name, n->error);
    }
    if (!ls_ctl_is_local(n) || n->provider != LS_CTL_GALERA) {
        return ls_ctl_fail(LS_CTL_REFUSED, "Run this on the node itself, once it has been started "
                                           "with Galera. Nothing was changed");
    }
    return set_up(n, settings);
}

const struct ls_ctl_command ls_ctl_migrate_health_command = {
    .name = "migrate health",
    .arguments = "SETTING=VALUE...",
    .min_arguments = 1,
    .max_arguments = SIZE_MAX,
    .summary = "Keep the health checks of this node working under Galera",
    .description =
        "Run it as root, with the arguments that `migrate fence --to galera` has printed. The "
        "command configures and enables the daemon `lockstep-health`. If that has no password "
        "file, the command creates one, and an account without privileges.\n\n"
        "A SETTING is `writer-after`, or one of the daemon's settings that the status plugin has "
        "too, such as `port`. You can repeat the command.",
    .options = options,
    .flags = LS_CTL_CONNECTS | LS_CTL_CHANGES,
    .run = run,
};
