/* Creates the admin login, and finds it in the data directory or in its file. */
#include "plugin/ctl/cluster/admin_login.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cluster/tls_places.h"
#include "plugin/ctl/os/secret.h"
#include "wsrep/base/text.h"
#include "wsrep/os/cipher.h"
#include "wsrep/os/file.h"
#include "wsrep/os/thread.h"

#include <mysqld_error.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define VIEW "lockstep_admin_login"
#define MARK "/* password:"
#define VERIFY_MARK " verify "
#define CA_MARK "by-ca "
#define FILE_HEADING "# The cluster's admin login, from 'lockstepctl admin-login'.\n"
constexpr size_t MAX_VIEW_BYTES = 65'536;
constexpr size_t RANDOM_BYTES = 24;
#define VIEW_TRIES 5
#define FIRST_VERSION_WITH_PROOF 110400

static ls_mutex datadir_lock = LS_MUTEX_STATIC;
static char *local_datadir;

/* The prefix satisfies the plugins that demand several kinds of characters. */
static void choose_password(struct ls_ctl_admin *admin)
{
    uint8_t bytes[RANDOM_BYTES];
    int at = snprintf(admin->password, sizeof(admin->password), "abcdABCD-+-+");

    ls_cipher_random(bytes, sizeof(bytes));
    for (size_t i = 0; i < sizeof(bytes); i++) {
        at +=
            snprintf(admin->password + at, sizeof(admin->password) - (size_t)at, "%02x", bytes[i]);
    }
}

enum ls_rc ls_ctl_admin_read_datadir(const char *datadir, struct ls_ctl_admin *out,
                                     struct ls_error *err)
{
    LS_AUTO char *path = ls_ctl_format("%s/mysql/" VIEW ".frm", datadir);
    LS_AUTO char *text = NULL;
    size_t size, length = 0;
    enum ls_rc rc = ls_file_read_small(path, MAX_VIEW_BYTES, &text, &size, err);
    const char *at = rc == LS_OK ? strstr(text, MARK) : NULL;

    at = at != NULL ? at + strlen(MARK) : "";
    while (ls_text_is_word(at[length], "-+")) {
        length++;
    }
    if (length > 0 && length < sizeof(out->password) && at[length] == ' ') {
        snprintf(out->password, sizeof(out->password), "%.*s", (int)length, at);
        out->verify = strncmp(at + length, VERIFY_MARK, strlen(VERIFY_MARK)) == 0;
        at += length + (out->verify ? strlen(VERIFY_MARK) : 1);
        out->verify_by_ca = strncmp(at, CA_MARK, strlen(CA_MARK)) == 0;
    } else if (rc == LS_OK) { /* a view that was restored from a dump */
        rc = ls_error_set(err, LS_E_NOTFOUND, "%.300s has no password", path);
    }
    return rc;
}

static enum ls_rc failed(const struct ls_ctl_node *n, struct ls_error *err)
{
    return ls_error_set(err, LS_E_IO, "cannot create the admin login: %.400s", n->error);
}

bool ls_ctl_admin_has_node_certificate(const struct ls_ctl_node *n)
{
    return strcmp(ls_ctl_variable(n, "have_ssl"), "YES") == 0 &&
           strcmp(ls_ctl_variable(n, "ssl_cert"), LS_SETUP_SQL_CERT) == 0;
}

/* Only the local server can end the demand: what another one shows may be forged. */
static bool may_demand_ca(const struct ls_ctl_node *n, bool is_known_of_others)
{
    return ls_ctl_admin_has_node_certificate(n) &&
           (is_known_of_others || ls_ctl_status_is(n, "lockstep_expected_size", "1"));
}

/* A certificate of the user's may name other addresses than those that the nodes announce. */
static bool proves_certificate(const struct ls_ctl_node *n)
{
    return mysql_get_server_version(n->mysql) >= FIRST_VERSION_WITH_PROOF &&
           strcmp(ls_ctl_variable(n, "have_ssl"), "YES") == 0 &&
           (ls_ctl_variable(n, "ssl_cert")[0] == '\0' || ls_ctl_admin_has_node_certificate(n));
}

static bool write_view(struct ls_ctl_node *n, bool replace, const struct ls_ctl_admin *admin)
{
    return ls_ctl_exec(n,
                       "CREATE %s SQL SECURITY INVOKER VIEW %s mysql." VIEW " AS SELECT " MARK
                       "%s%s%s*/ '" LS_CTL_ADMIN_USER "' AS user",
                       replace ? "OR REPLACE" : "", replace ? "" : "IF NOT EXISTS", admin->password,
                       admin->verify ? VERIFY_MARK : " ", admin->verify_by_ca ? CA_MARK : "");
}

/* The same command on another node may come first. Its statement can then abort this one, which is
 * safe to repeat, and its password counts, so the result is read back. */
static enum ls_rc store(struct ls_ctl_node *n, bool replace, struct ls_ctl_admin *admin,
                        struct ls_error *err)
{
    for (int tries = 1; !write_view(n, replace, admin); tries++) {
        if (tries == VIEW_TRIES ||
            (n->error_number != ER_ERROR_DURING_COMMIT && n->error_number != ER_LOCK_DEADLOCK)) {
            return failed(n, err);
        }
    }
    return ls_ctl_admin_read_datadir(ls_ctl_variable(n, "datadir"), admin, err);
}

static bool identify(struct ls_ctl_node *n, const char *verb, const char *host,
                     const char *password)
{
    return ls_ctl_exec(n,
                       "%s " LS_CTL_ADMIN_USER "@'%s' IDENTIFIED VIA mysql_native_password USING "
                       "PASSWORD('%s') PASSWORD EXPIRE NEVER",
                       verb, host, password);
}

static bool grant(struct ls_ctl_node *n, const char *host, const char *password)
{
    return identify(n, "CREATE USER IF NOT EXISTS", host, password) &&
           identify(n, "ALTER USER", host, password) &&
           ls_ctl_exec(n, "GRANT ALL ON *.* TO " LS_CTL_ADMIN_USER "@'%s' WITH GRANT OPTION", host);
}

static bool is_listed(const struct ls_ctl_list *list, const char *host)
{
    for (size_t i = 0; i < list->count; i++) {
        if (strcasecmp(list->items[i], host) == 0) {
            return true;
        }
    }
    return false;
}

/* A node's own services log in by the socket, which only '%' and 'localhost' match. */
static bool needs_local_account(const json_t *existing, const struct ls_ctl_list *from)
{
    bool has_all = is_listed(from, "%") || (from->count == 0 && json_array_size(existing) == 0);

    LS_EACH_JSON (row, existing) {
        has_all |= from->count == 0 && ls_ctl_json_is(row, "host", "%");
    }
    return !has_all;
}

static bool set_accounts(struct ls_ctl_node *n, const json_t *existing,
                         const struct ls_ctl_list *from, const char *password)
{
    bool ok = from->count > 0 || json_array_size(existing) > 0 || grant(n, "%", password);
    const bool is_local_kept = needs_local_account(existing, from);

    ok = ok && (!is_local_kept || grant(n, "localhost", password));
    for (size_t i = 0; ok && i < from->count; i++) {
        ok = grant(n, from->items[i], password);
    }
    for (size_t i = 0; ok && i < json_array_size(existing); i++) {
        const char *host = ls_ctl_json_get(json_array_get(existing, i), "host");

        if (from->count == 0) {
            ok = grant(n, host, password);
        } else if (!is_listed(from, host) && !(is_local_kept && strcmp(host, "localhost") == 0)) {
            ok = ls_ctl_exec(n, "DROP USER IF EXISTS " LS_CTL_ADMIN_USER "@'%s'", host);
        }
    }
    return ok;
}

/* The view comes first, so that an interruption never leaves an account without its password. */
enum ls_rc ls_ctl_admin_create(struct ls_ctl_node *n, const struct ls_ctl_admin_request *request,
                               struct ls_ctl_admin *out, struct ls_error *err)
{
    static const struct ls_ctl_admin_request defaults;
    enum ls_rc rc;

    request = request != NULL ? request : &defaults;
    if (!ls_ctl_is_local(n)) {
        return ls_error_set(err, LS_E_INVAL, "the admin login is created through a node's socket");
    }
    json_auto_t *existing = ls_ctl_rows(
        n, "SELECT Host AS host FROM mysql.global_priv WHERE User = '%s'", LS_CTL_ADMIN_USER);
    if (existing == NULL) {
        return failed(n, err);
    }
    rc = ls_ctl_admin_read_datadir(ls_ctl_variable(n, "datadir"), out, err);
    if (rc == LS_E_NOTFOUND && json_array_size(existing) > 0 && !request->rotate) {
        rc = ls_error_set(err, LS_E_EXISTS,
                          "the account " LS_CTL_ADMIN_USER " exists, but its password is not "
                          "stored. 'lockstepctl admin-login --rotate' gives it a new one");
    } else if (rc == LS_OK || rc == LS_E_NOTFOUND) {
        bool stored = rc == LS_OK, verify = proves_certificate(n);
        const bool by_ca =
            may_demand_ca(n, (stored && out->verify_by_ca) || request->all_have_node_certificates);

        if (!stored || request->rotate) {
            choose_password(out);
        }
        if (!stored || request->rotate || out->verify != verify || out->verify_by_ca != by_ca) {
            out->verify = verify;
            out->verify_by_ca = by_ca;
            rc = store(n, stored || request->rotate, out, err);
        }
        if (rc == LS_E_NOTFOUND) { /* the view was there, without a password */
            rc = store(n, true, out, err);
        }
    }
    if (rc == LS_OK && !set_accounts(n, existing, &request->from, out->password)) {
        rc = failed(n, err);
    }
    return rc;
}

/* The first statement changes nothing: it shows that the session may also alter the account. */
enum ls_rc ls_ctl_admin_rotate(struct ls_ctl_node *n, struct ls_ctl_admin *out)
{
    json_auto_t *hosts =
        ls_ctl_rows(n,
                    "SELECT Host AS host FROM mysql.global_priv WHERE User = '%s' AND "
                    "EXISTS (SELECT 1 FROM information_schema.TABLES WHERE "
                    "TABLE_SCHEMA = 'mysql' AND TABLE_NAME = '" VIEW "')",
                    LS_CTL_ADMIN_USER);
    size_t count = json_array_size(hosts);

    out->verify_by_ca = ls_ctl_admin_find(out) && out->verify_by_ca;
    choose_password(out);
    out->verify = proves_certificate(n);
    bool ok = count > 0 &&
              ls_ctl_exec(n, "ALTER USER " LS_CTL_ADMIN_USER "@'%s' PASSWORD EXPIRE NEVER",
                          ls_ctl_json_get(json_array_get(hosts, 0), "host")) &&
              write_view(n, true, out);
    for (size_t i = 0; ok && i < count; i++) {
        ok = identify(n, "ALTER USER", ls_ctl_json_get(json_array_get(hosts, i), "host"),
                      out->password);
    }
    return ok ? LS_OK : hosts != NULL && count == 0 ? LS_E_NOTFOUND : LS_E_IO;
}

enum ls_rc ls_ctl_admin_check_file(const char *path, struct ls_error *err)
{
    LS_AUTO char *text = NULL;
    size_t size;
    enum ls_rc rc = ls_file_read_small(path, MAX_VIEW_BYTES, &text, &size, err);

    if (rc == LS_OK && size > 0 && strncmp(text, FILE_HEADING, strlen(FILE_HEADING) - 1) != 0) {
        rc = ls_error_set(err, LS_E_EXISTS,
                          "%.300s exists, and admin-login has not written it. Choose another name",
                          path);
    }
    return rc == LS_E_NOTFOUND ? LS_OK : rc;
}

enum ls_rc ls_ctl_admin_write_file(const char *path, const struct ls_ctl_admin *admin,
                                   struct ls_error *err)
{
    LS_AUTO char *text = ls_ctl_format(FILE_HEADING "[lockstepctl]\nuser = " LS_CTL_ADMIN_USER
                                                    "\npassword = %s\n%s%s",
                                       admin->password, admin->verify ? "verify-by-password\n" : "",
                                       admin->verify_by_ca ? "verify-by-ca\n" : "");

    return ls_secret_replace(path, text, err);
}

static void take_setting(const struct ls_ctl_setting *s, void *ctx)
{
    struct ls_ctl_admin *admin = ctx;

    if (strcmp(s->name, "password") == 0 && s->value != NULL) {
        ls_text_copy(admin->password, sizeof(admin->password), s->value);
    }
    admin->verify |= strcmp(s->name, "verify-by-password") == 0;
    admin->verify_by_ca |= strcmp(s->name, "verify-by-ca") == 0;
}

bool ls_ctl_admin_read_file(struct ls_ctl_admin *out)
{
    *out = (struct ls_ctl_admin){};
    if (!ls_ctl_file_choice.none && ls_ctl_file_choice.only == NULL) {
        (void)ls_ctl_option_file_read(LS_CTL_ADMIN_FILE, take_setting, out, NULL);
    }
    return out->password[0] != '\0';
}

bool ls_ctl_admin_find(struct ls_ctl_admin *out)
{
    ls_mutex_lock(&datadir_lock);
    bool found =
        (local_datadir != NULL && ls_ctl_admin_read_datadir(local_datadir, out, NULL) == LS_OK) ||
        ls_ctl_admin_read_file(out);
    ls_mutex_unlock(&datadir_lock);
    return found;
}

void ls_ctl_admin_set_datadir(const char *datadir)
{
    ls_mutex_lock(&datadir_lock);
    free(local_datadir);
    local_datadir = ls_ctl_format("%s", datadir);
    ls_mutex_unlock(&datadir_lock);
}
