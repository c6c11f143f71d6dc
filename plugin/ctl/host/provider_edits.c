/* Every line that names a provider or its options is changed, not only the last one, so that none
 * is left behind when another is removed. */
#include "plugin/ctl/host/provider_edits.h"
#include "plugin/ctl/cli/server_paths.h"
#include "plugin/ctl/host/node_options.h"

#include "gcomm/options/option_table.h"
#include "wsrep/os/file.h"

#include <string.h>
#include <strings.h>

#define STATUS_PLUGIN "lockstep_status"
#define DEFAULT_PLUGIN_DIR "/usr/lib/mysql/plugin"
#define VARIABLE_PREFIX "wsrep-provider-"
#define FLUSH_SETTING "innodb-flush-log-at-trx-commit"
#define GALERA_GUARANTEES "cluster.guarantees=galera"
#define PLUGIN_PREFIX "lockstep-"

struct search {
    struct ls_option_edits *edits;
    enum ls_ctl_provider target;
    const char *library;
    bool loads_plugin;
    char *plugin_path; /* the line behind which the plugin can be added */
    int plugin_line;
    enum ls_provider_tune tune;
    bool tuned; /* a line has the setting that tune changes */
};

/* The text of wsrep_provider_options without the options that only Lockstep has, for free(). */
static char *strip_own_options(const char *options)
{
    struct ls_ctl_buf kept = {};
    struct ls_option_pair pair;

    ls_ctl_buf_add(&kept, "%s", "");
    while (*options != '\0') {
        const char *end = options;

        while (*end != '\0' && *end != ';') {
            end += end[0] == '\\' && end[1] != '\0' ? 2 : 1;
        }
        end += *end == ';';
        LS_AUTO char *item = ls_ctl_format("%.*s", (int)(end - options), options);
        const char *cursor = item;
        if (ls_options_next_pair(&cursor, &pair, NULL) != LS_OK ||
            !ls_provider_option_is_own(pair.name)) {
            ls_ctl_buf_add(&kept, "%s", item);
        }
        options = end;
    }
    return kept.text;
}

/* The status plugin has variables, such as lockstep_health_port, and MariaDB 11 has one for each
 * option: wsrep_provider_log_sync. A server does not start with a variable that it lacks. */
bool ls_option_is_own_variable(const char *name)
{
    bool own = strncmp(name, PLUGIN_PREFIX, strlen(PLUGIN_PREFIX)) == 0;

    for (size_t i = 0; i < ls_provider_option_count && !own; i++) {
        const char *option = ls_provider_option_defs[i].name;
        LS_AUTO char *variable = ls_ctl_format(VARIABLE_PREFIX "%s", option);

        for (char *mark = variable; (mark = strpbrk(mark, "._")) != NULL;) {
            *mark = '-';
        }
        own = strcmp(name, variable) == 0 && ls_provider_option_is_own(option);
    }
    return own;
}

static void place_plugin(struct search *search, const struct ls_ctl_setting *s)
{
    free(search->plugin_path);
    search->plugin_path = ls_ctl_format("%s", s->path);
    search->plugin_line = s->line;
}

/* For free(). The server takes both ';' and ':' for separators. */
static char *other_plugins(const char *list)
{
    struct ls_ctl_buf kept = {};

    ls_ctl_buf_add(&kept, "%s", "");
    for (size_t size; *list != '\0'; list += size + (list[size] != '\0')) {
        size = strcspn(list, ";:");
        LS_AUTO char *item = ls_ctl_format("%.*s", (int)size, list);

        if (size > 0 && strstr(item, STATUS_PLUGIN) == NULL) {
            ls_ctl_buf_add(&kept, "%s%s", kept.size > 0 ? ";" : "", item);
        }
    }
    return kept.text;
}

/* plugin-load drops what earlier lines have added. */
static void check_plugin(struct search *search, const struct ls_ctl_setting *s)
{
    bool replaces = strcmp(s->name, "plugin-load") == 0;
    bool names_ours = strstr(s->value, STATUS_PLUGIN) != NULL;

    search->loads_plugin = names_ours || (search->loads_plugin && !replaces);
    if (replaces) {
        place_plugin(search, s);
    }
    if (search->target != LS_CTL_LOCKSTEP && names_ours) {
        char *others = other_plugins(s->value);

        if (others[0] == '\0' && !replaces) {
            free(others);
            others = NULL;
        }
        ls_option_edits_set(search->edits, s, others);
    }
}

/* Galera has no log that makes these values safe. */
static bool is_lazy_flush(const struct ls_ctl_setting *s)
{
    return strcmp(s->name, FLUSH_SETTING) == 0 &&
           (strcmp(s->value, "0") == 0 || strcmp(s->value, "2") == 0);
}

/* The last value of an option counts. */
static bool has_galera_guarantees(const char *options)
{
    struct ls_option_pair pair;
    bool has = false;

    while (ls_options_next_pair(&options, &pair, NULL) == LS_OK) {
        if (strcmp(pair.name, "cluster.guarantees") == 0) {
            has = strcasecmp(pair.value, "galera") == 0;
        }
    }
    return has;
}

static void tune_setting(struct search *search, const struct ls_ctl_setting *s)
{
    if (search->tune == LS_PROVIDER_TUNE_SAFE && strcmp(s->name, FLUSH_SETTING) == 0) {
        search->tuned = true;
        if (!is_lazy_flush(s)) {
            ls_option_edits_set(search->edits, s, ls_ctl_format("0"));
        }
    } else if (search->tune == LS_PROVIDER_TUNE_GALERA &&
               strcmp(s->name, "wsrep-provider-options") == 0) {
        size_t size = strlen(s->value);
        bool ended =
            size == 0 || (s->value[size - 1] == ';' && (size == 1 || s->value[size - 2] != '\\'));

        search->tuned = true;
        if (!has_galera_guarantees(s->value)) {
            ls_option_edits_set(
                search->edits, s,
                ls_ctl_format("%s%s" GALERA_GUARANTEES, s->value, ended ? "" : ";"));
        }
    }
}

static void check_setting(const struct ls_ctl_setting *s, void *ctx)
{
    struct search *search = ctx;

    if (search->target == LS_CTL_GALERA && ls_setup_secrecy_binds_sst(s)) {
        ls_option_edits_set(search->edits, s, NULL); /* Galera's donor connects to the script */
    }
    if (!ls_ctl_is_server_group(s->group)) {
        return;
    }
    if (search->target == LS_CTL_GALERA && ls_option_is_own_variable(s->name)) {
        ls_option_edits_set(search->edits, s, NULL);
    } else if (s->value == NULL) {
        return;
    } else if (strncmp(s->name, "plugin-load", strlen("plugin-load")) == 0) {
        check_plugin(search, s);
    } else if (search->target == LS_CTL_GALERA && is_lazy_flush(s)) {
        ls_option_edits_set(search->edits, s, ls_ctl_format("1"));
    } else if (strcmp(s->name, "wsrep-provider") == 0) {
        place_plugin(search, s);
        if (strcmp(s->value, search->library) != 0 && strcasecmp(s->value, "none") != 0) {
            ls_option_edits_set(search->edits, s, ls_ctl_format("%s", search->library));
        }
    } else if (search->target == LS_CTL_GALERA && strcmp(s->name, "wsrep-provider-options") == 0) {
        char *kept = strip_own_options(s->value);

        if (strcmp(kept, s->value) != 0) {
            ls_option_edits_set(search->edits, s, kept);
        } else {
            free(kept);
        }
    } else {
        tune_setting(search, s);
    }
}

/* Without sync_binlog, a crash rolls back the commits that the binary log has lost. */
static void check_durability(const struct ls_ctl_setting *s, void *ctx)
{
    struct search *search = ctx;
    bool binlog_sync = strcmp(s->name, "sync-binlog") == 0;

    if (!ls_ctl_is_server_group(s->group)) {
        return;
    }
    if (strcmp(s->name, "log-bin") == 0) {
        place_plugin(search, s);
    } else if (s->value != NULL && (binlog_sync ? strcmp(s->value, "1") != 0 : is_lazy_flush(s))) {
        ls_option_edits_set(search->edits, s, ls_ctl_format("1"));
    }
    search->tuned |= binlog_sync;
}

void ls_provider_edits_find_durable(struct ls_option_edits *edits)
{
    struct search search = {.edits = edits};

    (void)ls_ctl_option_files_read(check_durability, &search, NULL);
    if (search.plugin_path != NULL && !search.tuned) {
        ls_option_edits_at(edits, search.plugin_path, search.plugin_line)->added[0] =
            "sync_binlog=1";
    }
    free(search.plugin_path);
}

static void check_replication(const struct ls_ctl_setting *s, void *ctx)
{
    struct search *search = ctx;

    if (!ls_ctl_is_server_group(s->group)) {
        return;
    }
    if (strncmp(s->name, "wsrep-", strlen("wsrep-")) == 0 || ls_option_is_own_variable(s->name) ||
        strcmp(s->name, "plugin-wsrep-provider") == 0) {
        ls_option_edits_set(search->edits, s, NULL);
    } else if (s->value != NULL && strncmp(s->name, "plugin-load", strlen("plugin-load")) == 0) {
        check_plugin(search, s);
    }
}

void ls_provider_edits_find_replication(struct ls_option_edits *edits)
{
    struct search search = {.edits = edits, .target = LS_CTL_NO_PROVIDER};

    (void)ls_ctl_option_files_read(check_replication, &search, NULL);
    free(search.plugin_path);
}

static bool is_plugin_installed(void)
{
    LS_AUTO char *dir = ls_server_path("plugin-dir");
    LS_AUTO char *path =
        ls_ctl_format("%s/" STATUS_PLUGIN ".so", dir != NULL ? dir : DEFAULT_PLUGIN_DIR);

    return ls_file_exists(path);
}

void ls_provider_edits_find(struct ls_option_edits *edits, enum ls_ctl_provider target,
                            const char *library, bool add_plugin, enum ls_provider_tune tune)
{
    struct search search = {.edits = edits, .target = target, .library = library, .tune = tune};

    *edits = (struct ls_option_edits){.command = "migrate"};
    (void)ls_ctl_option_files_read(check_setting, &search, NULL); /* main() has reported errors */
    if (add_plugin && search.plugin_path != NULL && !search.loads_plugin && is_plugin_installed()) {
        ls_option_edits_at(edits, search.plugin_path, search.plugin_line)->added[0] =
            "plugin-load-add=" STATUS_PLUGIN;
    }
    if (tune != LS_PROVIDER_TUNE_NONE && !search.tuned && search.plugin_path != NULL) {
        ls_option_edits_at(edits, search.plugin_path, search.plugin_line)->added[1] =
            tune == LS_PROVIDER_TUNE_SAFE ? "innodb_flush_log_at_trx_commit=0"
                                          : "wsrep_provider_options=\"" GALERA_GUARANTEES "\"";
    }
    free(search.plugin_path);
}
