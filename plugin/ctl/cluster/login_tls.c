/* Applies the --ssl options to a connection. Members announce the addresses that we log in at, so
 * the password itself goes only to a server that a CA or a fingerprint has identified. */
#include "plugin/ctl/cluster/login_tls.h"

#include "plugin/ctl/cli/login_options.h"
#include "plugin/ctl/cluster/tls_places.h"
#include "plugin/ctl/os/cluster_login.h"
#include "wsrep/os/address.h"
#include "wsrep/os/file.h"
#include "wsrep/service/sql_login.h"

#include <stdlib.h>
#include <string.h>

/* From this version on, Connector/C verifies a self-signed certificate with the password. */
#define LIBRARY_WITH_PROOF 30400
#define L ls_ctl_login

static bool has_text(const char *text)
{
    return text != NULL && text[0] != '\0';
}

static void set_text(MYSQL *mysql, enum mysql_option option, const char *value)
{
    if (has_text(value)) {
        mysql_options(mysql, option, value);
    }
}

void ls_ctl_login_tls_prepare(void)
{
    static const char override[] = "MARIADB_TLS_DISABLE_PEER_VERIFICATION";

    /* The library lets this variable override even a request to verify. */
    if (getenv(override) != NULL) {
        L.verify_given = true;
        unsetenv(override);
    }
}

bool ls_ctl_login_verifies_by_default(void)
{
    return !L.verify_given && (L.ssl || !L.ssl_given) &&
           mysql_get_client_version() >= LIBRARY_WITH_PROOF;
}

/* Without a CA, the password is the only proof. The admin login records whether its servers give
 * it, so that it keeps working during an upgrade from MariaDB 10.11. */
static bool must_verify(const char *host, const struct ls_ctl_account *account, bool has_ca)
{
    bool provable = account->admin != NULL ? account->admin->verify : has_text(account->password);

    return L.verify || (ls_ctl_login_verifies_by_default() &&
                        (has_ca || (provable && !ls_address_is_loopback(host))));
}

/* Without a CA, newer libraries accept any certificate at these names, even on a request to verify.
 * They verify the same address in another spelling. */
const char *ls_ctl_login_host_name(const char *host)
{
    if (!L.verify || has_text(L.ssl_ca) || has_text(L.ssl_capath) ||
        mysql_get_client_version() < LIBRARY_WITH_PROOF) {
        return host;
    }
    return strcmp(host, "127.0.0.1") == 0 || strcmp(host, "localhost") == 0 ? "127.1"
           : strcmp(host, "::1") == 0                                       ? "0::1"
                                                                            : host;
}

/* Options that verify in another way count first, and so do those that forbid it. */
const char *ls_ctl_login_cluster_ca(const struct ls_ctl_account *account)
{
    static const char node[] = LS_SETUP_NODE_TLS_DIR "/ca.pem",
                      arbitrator[] = LS_SETUP_GARB_TLS_DIR "/ca.pem";
    const bool has_own_way = (L.verify && (has_text(L.ssl_ca) || has_text(L.ssl_capath))) ||
                             has_text(L.ssl_fp) || has_text(L.ssl_fplist);
    const bool is_forbidden = !L.verify && (L.verify_given || (L.ssl_given && !L.ssl));

    if (!account->by_cluster_ca || has_own_way || is_forbidden) {
        return NULL;
    }
    return ls_file_exists(node) ? node : ls_file_exists(arbitrator) ? arbitrator : NULL;
}

/* A socket needs no verification. It gets TLS all the same, for an account with REQUIRE SSL. */
void ls_ctl_login_secure(MYSQL *mysql, const char *host, const struct ls_ctl_account *account,
                         bool may_use_tls)
{
    bool has_ca = has_text(L.ssl_ca) || has_text(L.ssl_capath);
    bool pinned = host != NULL && (has_text(L.ssl_fp) || has_text(L.ssl_fplist));
    my_bool verify = host != NULL && must_verify(host, account, has_ca);
    my_bool use = verify || pinned || (may_use_tls && (L.ssl || !L.ssl_given));

    if (use) {
        set_text(mysql, MYSQL_OPT_SSL_CERT, L.ssl_cert);
        set_text(mysql, MYSQL_OPT_SSL_KEY, L.ssl_key);
        set_text(mysql, MYSQL_OPT_SSL_CIPHER, L.ssl_cipher);
        set_text(mysql, MARIADB_OPT_TLS_VERSION, L.tls_version);
    }
    if (use && host != NULL) {
        set_text(mysql, MYSQL_OPT_SSL_CA, L.ssl_ca);
        set_text(mysql, MYSQL_OPT_SSL_CAPATH, L.ssl_capath);
        set_text(mysql, MYSQL_OPT_SSL_CRL, L.ssl_crl);
        set_text(mysql, MYSQL_OPT_SSL_CRLPATH, L.ssl_crlpath);
        set_text(mysql, MARIADB_OPT_TLS_PEER_FP, L.ssl_fp);
        set_text(mysql, MARIADB_OPT_TLS_PEER_FP_LIST, L.ssl_fplist);
    }
    mysql_options(mysql, MYSQL_OPT_SSL_ENFORCE, &use);
    mysql_options(mysql, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verify);
    set_text(mysql, MYSQL_PLUGIN_DIR, L.plugin_dir);
    if (host != NULL && ls_ctl_login_cluster_ca(account) != NULL) {
        ls_cluster_login_begin(mysql, ls_ctl_login_cluster_ca(account),
                               account->admin != NULL ? LS_SQL_SAFE_PLUGINS : NULL);
        return;
    }
    if (account->admin != NULL) {
        mysql_options(mysql, MARIADB_OPT_RESTRICTED_AUTH, LS_SQL_SAFE_PLUGINS);
        return;
    }
    set_text(mysql, MYSQL_DEFAULT_AUTH, L.default_auth);
    if (host != NULL && !L.cleartext && !pinned && !(verify && (has_ca || L.verify))) {
        mysql_options(mysql, MARIADB_OPT_RESTRICTED_AUTH, LS_SQL_SAFE_PLUGINS);
    }
}
