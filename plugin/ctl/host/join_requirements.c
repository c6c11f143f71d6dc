/* See join_requirements.h. */
#include "plugin/ctl/host/join_requirements.h"

#include "gcomm/core/config.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/server_version.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/host/server.h"
#include "plugin/ctl/host/server_options.h"
#include "plugin/ctl/host/tls_files.h"
#include "wsrep/base/options.h"
#include "wsrep/base/text.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define FILE_PLUGIN "file_key_management"
#define ENCRYPTED_FILE "Salted__"
#define UNKNOWN "?"
#define KEY_ITEM_MAX_BYTES 32

struct digest {
    char text[16];
};

/* Of one key in the text of file_key_management's file: "" if it is absent, UNKNOWN if the file is
 * encrypted. Four bytes tell a wrong key from the right one, and give nothing away. */
static struct digest key_digest(const char *file, unsigned long id)
{
    struct digest d = {""};
    struct ls_ctl_buf key = {};
    uint8_t sum[LS_X509_DIGEST_SIZE];

    if (strncmp(file, ENCRYPTED_FILE, strlen(ENCRYPTED_FILE)) == 0) {
        return (struct digest){UNKNOWN};
    }
    for (const char *line = file; *line != '\0'; line += strcspn(line, "\n")) {
        char *at;

        line += strspn(line, " \t\r\n");
        if (strtoul(line, &at, 10) == id && *at == ';') {
            ls_ctl_buf_free(&key);
            for (at++; isxdigit((unsigned char)*at) || *at == ';'; at++) {
                ls_ctl_buf_add(&key, "%c", tolower((unsigned char)*at));
            }
        }
    }
    if (key.size > 0) {
        ls_x509_digest(key.text, key.size, sum);
        snprintf(d.text, sizeof(d.text), "%02x%02x%02x%02x", sum[0], sum[1], sum[2], sum[3]);
    }
    ls_ctl_buf_free(&key);
    return d;
}

/* ---- the inviter ---- */

static bool is_on(const struct ls_ctl_node *n, const char *variable)
{
    const char *value = ls_ctl_variable(n, variable);

    return value[0] != '\0' && strcmp(value, "OFF") != 0;
}

/* Everything but InnoDB's tables is encrypted with key 1, without which the plugin does not load.
 */
static json_t *keys_in_use(struct ls_ctl_node *n)
{
    bool other = is_on(n, "innodb_encrypt_log") || is_on(n, "aria_encrypt_tables") ||
                 is_on(n, "encrypt_binlog") || is_on(n, "innodb_encrypt_tables");

    return ls_ctl_rows(n,
                       "SELECT CURRENT_KEY_ID AS id FROM information_schema."
                       "INNODB_TABLESPACES_ENCRYPTION WHERE ENCRYPTION_SCHEME <> 0 AND "
                       "MIN_KEY_VERSION <> 0 UNION SELECT 1 FROM DUAL WHERE %d ORDER BY id",
                       other);
}

static bool describe_keys(struct ls_ctl_node *n, struct ls_ctl_buf *b, size_t size)
{
    LS_AUTO char *plugin =
        ls_ctl_value(n, "SELECT PLUGIN_NAME FROM information_schema.PLUGINS WHERE "
                        "PLUGIN_TYPE = 'ENCRYPTION' AND PLUGIN_STATUS = 'ACTIVE'");
    json_auto_t *ids = plugin != NULL ? keys_in_use(n) : NULL;
    bool ok = plugin != NULL ? ids != NULL : n->error_number == 0;

    if (plugin != NULL && json_array_size(ids) > 0) {
        const char *path = ls_ctl_variable(n, FILE_PLUGIN "_filename");
        LS_AUTO char *file = path[0] == '/' ? ls_ctl_tls_read(NULL, path, NULL) : NULL;

        ls_ctl_buf_add(b, "keys=%s;", plugin);
        for (size_t i = 0; i < json_array_size(ids) && b->size + KEY_ITEM_MAX_BYTES < size; i++) {
            unsigned long id = (unsigned long)ls_ctl_json_number(json_array_get(ids, i), "id", 1);
            struct digest d = file != NULL ? key_digest(file, id) : (struct digest){""};

            ls_ctl_buf_add(b, "key.%lu=%s;", id, d.text[0] != '\0' ? d.text : UNKNOWN);
        }
    }
    return ok;
}

/* Any node may become the donor. */
static void describe_series(struct ls_ctl_buf *b)
{
    LS_AUTO_BY(ls_ctl_cluster_close) struct ls_ctl_cluster c = {};
    char newest[16] = "", series[sizeof(newest)];

    (void)ls_ctl_cluster_open(&c);
    LS_EACH_NODE (n, &c) {
        ls_server_series_of(n->mysql != NULL ? ls_ctl_variable(n, "version") : "", series,
                            sizeof(series));
        if (ls_server_series_number(series) > ls_server_series_number(newest)) {
            memcpy(newest, series, sizeof(newest));
        }
    }
    if (newest[0] != '\0') {
        ls_ctl_buf_add(b, "newest=%s;", newest);
    }
}

enum ls_rc ls_setup_needs_describe(struct ls_ctl_node *n, char *out, size_t size,
                                   struct ls_error *err)
{
    bool by_rsync = strncmp(ls_ctl_variable(n, "wsrep_sst_method"), "rsync", strlen("rsync")) == 0;
    LS_AUTO_BUF struct ls_ctl_buf b = {};

    ls_ctl_buf_add(&b, "sst=%s;page=%s;", by_rsync ? "rsync" : "mariabackup",
                   ls_ctl_variable(n, "innodb_page_size"));
    if (ls_ctl_status(n, "lockstep_primary_site")[0] != '\0') {
        ls_ctl_buf_add(&b, "site=%s;", ls_ctl_status(n, "lockstep_primary_site"));
    }
    if (ls_ctl_status_is(n, "lockstep_log_encrypted", "ON")) {
        ls_ctl_buf_add(&b, "log-key=yes;");
    }
    describe_series(&b);
    bool ok = describe_keys(n, &b, size);
    ls_text_copy(out, size, b.text);
    return ok ? LS_OK
              : ls_error_set(err, LS_E_IO, "its server cannot list its keys: %.400s", n->error);
}

/* ---- the joiner ---- */

bool ls_setup_needs_log_key(const struct ls_enrol_answer *a)
{
    return strstr(a->needs, ";log-key=") != NULL;
}

static enum ls_ctl_exit check_series(const char *theirs)
{
    const char *own = ls_server_series();

    return ls_server_series_number(own) >= ls_server_series_number(theirs)
               ? LS_CTL_OK
               : ls_ctl_fail(
                     LS_CTL_REFUSED,
                     "The cluster has a node with MariaDB %s, whose files an SST may bring to this "
                     "machine's %s, and MariaDB supports no downgrade. Nothing was changed: "
                     "install %s or newer",
                     theirs, own, theirs);
}

static enum ls_ctl_exit check_same(const json_t *values, const char *name, const char *theirs)
{
    return strcmp(ls_ctl_json_get(values, name), theirs) == 0
               ? LS_CTL_OK
               : ls_ctl_fail(LS_CTL_REFUSED,
                             "The cluster has %s=%s, and nothing was changed. Set that here too",
                             name, theirs);
}

static enum ls_ctl_exit check_plugin(const json_t *values, const char *plugin)
{
    LS_AUTO char *option = ls_ctl_format("%s", plugin);

    for (char *mark = option; (mark = strchr(mark, '_')) != NULL;) {
        *mark = '-';
    }
    bool loaded = json_object_get(values, option) != NULL &&
                  strcmp(ls_ctl_json_get(values, option), "OFF") != 0;
    return loaded ? LS_CTL_OK
                  : ls_ctl_fail(LS_CTL_REFUSED,
                                "The cluster's data is encrypted with the keys of %s, which this "
                                "server does not load. Nothing was changed: copy that plugin's "
                                "settings and keys from a node",
                                plugin);
}

static enum ls_ctl_exit check_key(const json_t *values, const char *id, const char *theirs)
{
    const char *path = ls_ctl_json_get(values, "file-key-management-filename");
    struct ls_error err;

    if (json_object_get(values, "file-key-management") == NULL ||
        (path[0] != '/' && path[0] != '\0')) {
        return LS_CTL_OK;
    }
    LS_AUTO char *file = ls_ctl_tls_read(NULL, path, &err);
    if (file == NULL) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "The cluster's data is encrypted, and the file of "
                           "file_key_management_filename cannot be read: %s. Nothing was changed: "
                           "copy it from a node",
                           err.text);
    }
    struct digest own = key_digest(file, strtoul(id, NULL, 10));
    if (own.text[0] != '\0' && (strcmp(own.text, theirs) == 0 || strcmp(own.text, UNKNOWN) == 0 ||
                                strcmp(theirs, UNKNOWN) == 0)) {
        return LS_CTL_OK;
    }
    return ls_ctl_fail(LS_CTL_REFUSED,
                       "The cluster's data is encrypted with key %s, which %s %s. Nothing was "
                       "changed: copy that file from a node",
                       id, own.text[0] == '\0' ? "is missing from" : "differs in", path);
}

/* A node of another site than the primary one is admitted as a replica, so that must be a choice.
 */
static enum ls_ctl_exit check_site(const char *primary)
{
    LS_AUTO char *set = ls_ctl_provider_setting("node.site");
    bool chosen = ls_setup_options.site != NULL || ls_setup_options.replica || set != NULL;

    return chosen || strcmp(primary, ls_site_name("")) == 0
               ? LS_CTL_OK
               : ls_ctl_fail(
                     LS_CTL_REFUSED,
                     "Site %s has the votes, and nothing was changed. For a voter, add "
                     "--site %s. For a replica, add --replica, and --site with its own site",
                     primary, primary);
}

static enum ls_ctl_exit check_one(const struct ls_option_pair *need, const json_t *values,
                                  struct ls_setup_member *m)
{
    if (strcmp(need->name, "sst") == 0 && strcmp(need->value, "rsync") == 0) {
        ls_text_copy(m->sst_method, sizeof(m->sst_method), need->value);
    }
    return strcmp(need->name, "newest") == 0 ? check_series(need->value)
           : strcmp(need->name, "page") == 0 ? check_same(values, "innodb-page-size", need->value)
           : strcmp(need->name, "site") == 0 ? check_site(need->value)
           : strcmp(need->name, "keys") == 0 ? check_plugin(values, need->value)
           : strncmp(need->name, "key.", strlen("key.")) == 0
               ? check_key(values, need->name + strlen("key."), need->value)
               : LS_CTL_OK;
}

enum ls_ctl_exit ls_setup_needs_check(const struct ls_enrol_answer *a, struct ls_setup_member *m)
{
    struct ls_option_pair need;
    struct ls_error err;
    json_auto_t *values = ls_setup_ask_values(NULL, &err);
    char name_case[8];

    if (values == NULL) {
        return ls_ctl_fail(LS_CTL_REFUSED, "%s", err.text);
    }
    snprintf(name_case, sizeof(name_case), "%u", a->name_case);
    enum ls_ctl_exit code = check_series(a->series);
    code = code != LS_CTL_OK ? code : check_same(values, "lower-case-table-names", name_case);
    for (const char *at = a->needs;
         code == LS_CTL_OK && ls_options_next_pair(&at, &need, NULL) == LS_OK;) {
        code = check_one(&need, values, m);
    }
    return code != LS_CTL_OK ? code : ls_local_server_check_sst(ls_setup_sst_method(m));
}

void ls_setup_needs_show_plan(const struct ls_enrol_answer *a)
{
    const char *own = ls_server_series();

    if (ls_server_series_number(own) > ls_server_series_number(a->series)) {
        ls_ctl_say(
            LS_CTL_PLAIN,
            "  - Run mariadb-upgrade here, from %s to %s. Change no account meanwhile, on any node",
            a->series, own);
        ls_ctl_warn(
            "A node with MariaDB %s cannot use an SST from this one. Until all have %s, set "
            "wsrep_sst_donor on each of them to the other ones with %s",
            a->series, own, a->series);
    }
}
