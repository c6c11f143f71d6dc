/* Copies a value only if its type or its name is listed as safe, so a new one stays out. */
#include "plugin/ctl/cmd/diagnose/report.h"

#include "gcomm/options/option_table.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cmd/diagnose/gather.h"
#include "plugin/ctl/cmd/diagnose/logs.h"
#include "plugin/ctl/cmd/diagnose/tarball.h"
#include "plugin/problems/public.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/text.h"
#include "wsrep/os/clock.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define TOP "lockstep-report/"
#define TYPED                                                                                      \
    "SELECT LOWER(VARIABLE_NAME) AS name FROM information_schema.SYSTEM_VARIABLES "                \
    "WHERE VARIABLE_TYPE REGEXP '^((BIG)?INT( UNSIGNED)?|DOUBLE|BOOLEAN|ENUM|SET|FLAGSET)$'"

/* The settings that are text, and hold no secret. Each list has a blank at both ends. */
static const char safe_variables[] =
    " basedir bind_address character_set_server collation_server datadir default_storage_engine "
    "enforce_storage_engine hostname innodb_data_file_path innodb_log_group_home_dir "
    "log_bin_basename "
    "log_error plugin_dir socket ssl_ca ssl_cert system_time_zone time_zone tmpdir version "
    "version_comment version_compile_machine version_source_revision version_ssl_library "
    "wsrep_cluster_address wsrep_cluster_name wsrep_data_home_dir wsrep_node_address "
    "wsrep_node_incoming_address wsrep_node_name wsrep_provider wsrep_sst_donor wsrep_sst_method "
    "wsrep_sst_receive_address ";
static const char safe_options[] =
    " base_dir base_host gcache.dir gmcast.listen_addr node.site socket.ssl_ca socket.ssl_cert "
    "socket.ssl_cipher ";
static const char conflict_fields[] =
    " id time_ms kind table index loser_node loser_connection loser_seqno loser_account "
    "loser_statement winner_node winner_connection winner_seqno winner_ddl winner_account "
    "winner_statement ";

static bool is_among(const char *word, const char *list)
{
    LS_AUTO char *padded = ls_ctl_format(" %s ", word);

    return strstr(list, padded) != NULL;
}

/* ---- a node's parts ---- */

/* Returns the names of the variables that are no text, as keys. A number can be a password too, so
 * it is the type that counts. A server with a full tmpdir cannot tell, so the next is asked. */
static json_t *read_typed(const struct ls_ctl_cluster *c)
{
    json_t *is_typed = json_object();

    for (size_t i = 0; i < c->count && json_object_size(is_typed) == 0; i++) {
        json_auto_t *rows = c->nodes[i]->mysql != NULL ? ls_ctl_rows(c->nodes[i], TYPED) : NULL;

        LS_EACH_JSON (row, rows) {
            json_object_set_new(is_typed, ls_ctl_json_get(row, "name"), json_true());
        }
    }
    return is_typed;
}

static json_t *settings_of(const struct ls_ctl_node *n, const json_t *is_typed)
{
    json_t *settings = json_object(), *value;
    const char *name;

    json_object_foreach(n->variables, name, value)
    {
        const bool is_safe = json_string_length(value) == 0 || is_among(name, safe_variables) ||
                             json_object_get(is_typed, name) != NULL;

        json_object_set_new(settings, name,
                            is_safe ? json_incref(value) : json_string(LS_PUBLIC_HIDDEN));
    }
    for (size_t i = 0; i < ls_provider_option_count; i++) {
        const struct ls_option_def *def = &ls_provider_option_defs[i];
        LS_AUTO char *text = ls_ctl_provider_option(n, def->name);

        if (text != NULL) {
            const bool is_safe =
                def->type != LS_OPT_STRING || text[0] == '\0' || is_among(def->name, safe_options);

            json_object_set_new(settings, def->name,
                                ls_ctl_json_text(is_safe ? text : LS_PUBLIC_HIDDEN));
        }
    }
    return settings;
}

/* The cluster's variables as an outsider sees them, and the server's counters. */
static json_t *status_of(struct ls_ctl_node *n)
{
    json_auto_t *rows = n->mysql != NULL ? ls_ctl_rows(n, "SHOW GLOBAL STATUS") : NULL;
    json_t *status = json_object(), *value;
    const char *name;

    json_object_foreach(n->status, name, value)
    {
        LS_AUTO char *text = ls_public_value(name, json_string_value(value));

        json_object_set_new(status, name, ls_ctl_json_text(text));
    }
    LS_EACH_JSON (row, rows) {
        const char *text = ls_ctl_json_get(row, "Value");

        name = ls_ctl_json_get(row, "Variable_name");
        if (text[strspn(text, "0123456789.")] == '\0' && strncasecmp(name, "wsrep_", 6) != 0 &&
            strncasecmp(name, "lockstep_", 9) != 0) {
            json_object_set_new(status, name, json_string(text));
        }
    }
    return status;
}

static json_t *conflicts_of(struct ls_ctl_node *n)
{
    json_t *rows = ls_diagnose_read_list(n, "", "conflict"), *value;
    const char *field;
    void *next;

    LS_EACH_JSON (row, rows) {
        json_object_foreach_safe(row, next, field, value)
        {
            if (!is_among(field, conflict_fields)) {
                json_object_del(row, field);
            }
        }
    }
    return rows;
}

/* A part that fails is left out. */
static void read_parts(struct ls_ctl_node *n, size_t index, void *all)
{
    json_t *parts = json_array_get(all, index);

    json_object_set_new(parts, "status.json", status_of(n));
    (void)json_object_set_new(parts, "conflicts.json", conflicts_of(n));
    (void)json_object_set_new(parts, "events.json", ls_diagnose_read_list(n, "", "event"));
}

/* ---- the archive ---- */

static void add_file(struct ls_ctl_buf *tar, const char *folder, const char *name, const char *text)
{
    LS_AUTO char *path = ls_ctl_format(TOP "%s%s", folder, name);

    ls_tarball_add(tar, path, text);
}

static void add_json(struct ls_ctl_buf *tar, const char *folder, const char *name,
                     const json_t *value)
{
    LS_AUTO char *text = json_dumps(value, JSON_INDENT(1) | JSON_REAL_PRECISION(6));
    LS_AUTO char *lines = ls_ctl_format("%s\n", text != NULL ? text : "null");

    add_file(tar, folder, name, lines);
}

/* Two nodes can have one name, and a name can have any bytes. */
static char *folder_of(const struct ls_ctl_node *n, size_t index)
{
    char *folder = ls_ctl_format("%zu-%.40s/", index + 1, n->name);

    for (char *c = folder; c[1] != '\0'; c++) {
        *c = (char)(isalnum((unsigned char)*c) || *c == '-' || *c == '.' ? *c : '_');
    }
    return folder;
}

static void add_logs(struct ls_ctl_buf *tar, const char *folder, const struct ls_log_filter *filter,
                     const struct ls_ctl_node *n, const json_t *answer)
{
    LS_AUTO_BUF struct ls_ctl_buf own = {}, server = {};
    struct ls_error err;

    ls_report_logs_of_provider(filter, answer, &own);
    if (own.size > 0) {
        add_file(tar, folder, "lockstep.log", own.text);
    } else if (n->mysql != NULL) {
        ls_ctl_warn("The report lacks the log of %s, which needs the SUPER privilege, and this "
                    "release's provider and status plugin",
                    n->name);
    }
    if (!ls_ctl_is_local(n)) {
        return;
    }
    if (ls_report_logs_of_server(filter, n, &server, &err) == LS_OK) {
        add_file(tar, folder, "error.log", ls_ctl_buf_text(&server));
    } else {
        ls_ctl_warn("The report lacks the error log of %s: %s", n->name, err.text);
    }
}

/* The text of a node's wait may quote an error, and that a row. status.json has its safe part. */
static json_t *summary_of(const json_t *diagnosis)
{
    json_t *summary = json_deep_copy(diagnosis);

    LS_EACH_JSON (node, json_object_get(summary, "nodes")) {
        json_object_del(node, "waits");
    }
    json_object_set_new(summary, "lockstepctl", json_string(LS_VERSION));
    json_object_set_new(summary, "time_ms", json_integer(ls_clock_wall_ms()));
    return summary;
}

enum ls_rc ls_report_write(const char *path, struct ls_ctl_cluster *c, const json_t *answers,
                           const json_t *diagnosis, struct ls_error *err)
{
    LS_AUTO_BY(ls_log_filter_free) struct ls_log_filter *filter = ls_report_logs_filter(c);
    json_auto_t *summary = summary_of(diagnosis), *all = json_array(), *is_typed = read_typed(c);
    LS_AUTO_BUF struct ls_ctl_buf tar = {};

    LS_EACH_NODE (n, c) {
        json_array_append_new(all, n->mysql == NULL && n->status != NULL
                                       ? json_pack("{s:o}", "status.json", status_of(n))
                                       : json_object());
    }
    ls_ctl_cluster_each(c, read_parts, all);
    add_json(&tar, "", "diagnosis.json", summary);
    LS_EACH_NODE (n, c) {
        LS_AUTO char *folder = folder_of(n, n_index);
        const char *name;
        json_t *part;

        json_object_foreach(json_array_get(all, n_index), name, part)
        {
            add_json(&tar, folder, name, part);
        }
        if (n->variables != NULL) {
            json_auto_t *settings = settings_of(n, is_typed);

            add_json(&tar, folder, "settings.json", settings);
        }
        add_logs(&tar, folder, filter, n, json_array_get(answers, n_index));
    }
    return ls_tarball_write(&tar, path, err);
}
