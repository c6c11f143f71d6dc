/* See option_file.h. */
#include "plugin/ctl/cmd/adopt/option_file.h"

#include "gcomm/options/cluster_url.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/host/node_secrecy.h"
#include "plugin/ctl/host/option_effect.h"
#include "plugin/ctl/host/server.h"
#include "plugin/ctl/host/tls_adoption.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

/* Donor and joiner must agree on these, and an invited node has the defaults. */
static const char *const script_defaults[][2] = {
    {"ssl-mode", "DISABLED"}, {"encrypt", "0"},          {"compressor", ""},
    {"decompressor", ""},     {"streamfmt", "mbstream"}, {"transferfmt", "socat"}};
#define SCRIPT_SETTINGS (sizeof(script_defaults) / sizeof(script_defaults[0]))

bool ls_adopt_keeps_sst_method(const struct ls_ctl_node *n)
{
    const char *method = ls_ctl_variable(n, "wsrep_sst_method");

    return strcmp(method, "mariabackup") == 0 || strcmp(method, "rsync") == 0 ||
           strcmp(method, "rsync_wan") == 0;
}

static void note_script_setting(const struct ls_ctl_setting *s, void *ctx)
{
    bool *differs = ctx;

    for (size_t i = 0; i < SCRIPT_SETTINGS && ls_ctl_group_is(s->group, "sst"); i++) {
        if (strcmp(s->name, script_defaults[i][0]) == 0) {
            differs[i] = strcmp(s->value != NULL ? s->value : "", script_defaults[i][1]) != 0;
        }
    }
}

/* The first is not the scripts' own default. */
static void add_script_group(struct ls_ctl_buf *b)
{
    bool differs[SCRIPT_SETTINGS] = {};

    (void)ls_ctl_option_files_read(note_script_setting, differs, NULL);
    differs[0] = true;
    ls_ctl_buf_add(b, LS_SETUP_SCRIPT_GROUP);
    for (size_t i = 0; i < SCRIPT_SETTINGS; i++) {
        if (differs[i]) {
            ls_setup_settings_add(b, script_defaults[i][0], script_defaults[i][1]);
        }
    }
    ls_setup_secrecy_add_sockopt(b);
}

/* An empty list would bootstrap at each start. For free(). */
static char *cluster_address(const struct ls_ctl_node *n)
{
    char *text = ls_ctl_server_setting("wsrep-cluster-address");
    LS_AUTO struct ls_cluster_url *url = ls_alloc(sizeof(*url));
    LS_AUTO_BUF struct ls_ctl_buf peers = {};

    if (text == NULL || ls_cluster_url_parse(text, url, NULL) != LS_OK || url->count == 0) {
        ls_setup_peers_add_members(&peers, n);
        free(text);
        text = ls_ctl_format("gcomm://%s", ls_ctl_buf_text(&peers));
    }
    return text;
}

static bool has_endpoint(const struct ls_ctl_node *n)
{
    return ls_ctl_json_number(n->variables, "lockstep_health_port", 0) > 0 ||
           ls_host_find_process("lockstep-health", NULL) != 0;
}

static char *compose(const struct ls_ctl_node *n, const struct ls_setup_member *m,
                     const char *tls_options)
{
    LS_AUTO char *address = cluster_address(n);
    struct ls_ctl_buf b = {};

    ls_setup_settings_add_heading(&b);
    add_script_group(&b);
    ls_ctl_buf_add(&b, "\n[mysqld]\n");
    ls_setup_settings_add_cluster(&b, m, address, ls_ctl_variable(n, "wsrep_provider"),
                                  tls_options);
    if (!ls_adopt_keeps_sst_method(n)) {
        ls_setup_settings_add_sst(&b, m);
    }
    ls_setup_secrecy_add_receiver(&b);
    if (strstr(tls_options, LS_ADOPT_PASSWORD) == NULL) { /* the server could not open the key */
        ls_setup_secrecy_add_certificate(&b);
    }
    ls_setup_settings_add_access(&b, m, !n->has_plugin);
    return b.text;
}

/* MariaDB 11 has a variable for each provider option. */
static void note_tls_variable(const struct ls_ctl_setting *s, void *ctx)
{
    static const char prefix[] = "wsrep-provider-socket-ssl";

    if (ls_ctl_is_server_group(s->group) && strncmp(s->name, prefix, strlen(prefix)) == 0) {
        ls_option_edits_set(ctx, s, NULL);
    }
}

/* A line that loads plugins may load that of the encryption keys, so it is left to the operator. */
static enum ls_ctl_exit find_overrides(struct ls_adopt_file *f)
{
    json_auto_t *lines = json_array();
    enum ls_ctl_exit code = ls_setup_effect_find_overrides(f->text, lines);

    ls_option_edits_free(&f->overrides);
    f->overrides.command = "adopt";
    LS_EACH_JSON (line, lines) {
        struct ls_ctl_setting s = {.path = ls_ctl_json_get(line, "path"),
                                   .line = (int)ls_ctl_json_number(line, "line", 0),
                                   .name = ls_ctl_json_get(line, "name")};

        if (code == LS_CTL_OK && strcmp(s.name, "plugin-load") == 0) {
            code = ls_setup_effect_refuse(line);
        }
        ls_option_edits_set(&f->overrides, &s, NULL);
    }
    (void)ls_ctl_option_files_read(note_tls_variable, &f->overrides, NULL);
    return code;
}

enum ls_ctl_exit ls_adopt_file_compose(struct ls_adopt_file *f, const struct ls_ctl_node *n,
                                       const struct ls_setup_member *m, const char *tls_options)
{
    if (has_endpoint(n)) {
        ls_setup_options.health_port = 0;
    }
    enum ls_ctl_exit code = ls_local_server_check_health_ports();
    if (code != LS_CTL_OK) {
        return code;
    }
    f->text = compose(n, m, tls_options);
    json_auto_t *lines = json_array();
    code = ls_setup_effect_find_overrides(f->text, lines);
    if (json_array_size(lines) > 0) {
        ls_setup_place_last();
    }
    return code != LS_CTL_OK ? code : find_overrides(f);
}

enum ls_ctl_exit ls_adopt_file_reread(struct ls_adopt_file *f)
{
    struct ls_error err;

    f->text = ls_ctl_tls_read(NULL, ls_setup_settings_path(), &err);
    return f->text != NULL ? find_overrides(f) : ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
}

void ls_adopt_file_show_plan(const struct ls_adopt_file *f, const struct ls_ctl_node *n)
{
    if (!ls_file_exists(ls_setup_settings_path())) {
        ls_ctl_say(LS_CTL_PLAIN, "  - Write %s, the place for wsrep_provider_options from then on",
                   ls_setup_settings_path());
        ls_setup_show_file(f->text);
    }
    for (size_t i = 0; i < f->overrides.count; i++) {
        const struct ls_option_edit *e = &f->overrides.items[i];

        ls_ctl_say(LS_CTL_PLAIN, "  - Comment out %s in %s, line %d", e->name, e->path, e->line);
    }
    if (!ls_adopt_keeps_sst_method(n)) {
        ls_ctl_say(LS_CTL_WARN,
                   "  - Replace the SST method %s, which TLS does not cover, with mariabackup",
                   ls_ctl_variable(n, "wsrep_sst_method"));
    }
    ls_ctl_say(LS_CTL_PLAIN,
               "  - Leave encryption and compression of an SST to the replication port");
    ls_local_server_show_exposure(f->text);
}

enum ls_rc ls_adopt_file_write(const struct ls_adopt_file *f, struct ls_error *err)
{
    const char *path = ls_setup_settings_path();

    LS_TRY(ls_file_exists(path) ? LS_OK : ls_host_put_file(path, 0644, NULL, f->text, err));
    return ls_option_edits_apply(&f->overrides, err);
}

void ls_adopt_file_free(struct ls_adopt_file *f)
{
    ls_option_edits_free(&f->overrides);
    free(f->text);
    f->text = NULL;
}
