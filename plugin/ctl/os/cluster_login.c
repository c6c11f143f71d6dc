/* The library starts TLS when an authentication plugin sends its first answer. Ours sends an empty
 * one, and checks the server's chain. The server then asks for the account's own plugin. */
#include "plugin/ctl/os/cluster_login.h"

#include "wsrep/base/alloc.h"
#include "wsrep/os/file.h"
#include "wsrep/os/tls_keys.h"

#include <errmsg.h>
#include <ma_pvio.h>
#include <mysql/plugin_auth.h>
#include <openssl/err.h>
#include <pthread.h>
#include <stdlib.h>
#include <string.h>

#define PLUGIN_NAME "lockstep_verify"
constexpr size_t CA_FILE_MAX_BYTES = 1 << 20;

/* As in mysql/client_plugin.h, which needs a header that Connector/C 3.3 does not install. Version
 * 3.4 has added the last member. */
#define AUTHENTICATION_PLUGIN 2
#define AUTHENTICATION_INTERFACE 0x0101
struct authentication_plugin {
    MYSQL_CLIENT_PLUGIN_HEADER
    int (*authenticate_user)(MYSQL_PLUGIN_VIO *vio, MYSQL *mysql);
    void *hash_password;
};

/* The beginning of a MARIADB_TLS, as in ma_tls.h, which needs a header that 3.4 does not install.
 */
struct tls_session {
    void *unused[2];
    const SSL *ssl;
};

static thread_local struct {
    const char *ca_file, *plugins; /* NULL: this login is not verified here */
    bool is_verified;
    struct ls_error refusal;
} login;

/* From the server's certificate upwards, the first key that the file lists decides. */
static bool is_revoked(STACK_OF(X509) * chain, const struct ls_key_lines *lines)
{
    for (int i = 0; i < sk_X509_num(chain); i++) {
        const struct ls_key_id key = ls_tls_key_id(sk_X509_value(chain, i), i > 0);

        if (ls_key_list_has(&lines->revoked, &key)) {
            return true;
        }
        if (ls_key_list_has(&lines->trusted, &key)) {
            return false;
        }
    }
    return false;
}

static enum ls_rc check_chain(const SSL *ssl, const struct ls_key_lines *lines,
                              struct ls_error *err)
{
    X509_STORE *store = X509_STORE_new();
    X509_STORE_CTX *ctx = X509_STORE_CTX_new();
    enum ls_rc rc = LS_OK;

    if (store == NULL || ctx == NULL || X509_STORE_load_file(store, login.ca_file) != 1 ||
        X509_STORE_set_flags(store, X509_V_FLAG_PARTIAL_CHAIN) != 1 ||
        X509_STORE_CTX_init(ctx, store, SSL_get0_peer_certificate(ssl),
                            SSL_get_peer_cert_chain(ssl)) != 1) {
        rc = ls_error_set(err, LS_E_INVAL, "%s has no valid certificate", login.ca_file);
    } else if (ls_tls_verify_with(ctx, &lines->trusted) != 1) {
        rc = ls_error_set(err, LS_E_INVAL, "%s does not admit the server's certificate (%s)",
                          login.ca_file,
                          X509_verify_cert_error_string(X509_STORE_CTX_get_error(ctx)));
    } else if (is_revoked(X509_STORE_CTX_get0_chain(ctx), lines)) {
        rc = ls_error_set(err, LS_E_INVAL, "the cluster has revoked the server's key");
    }
    ERR_clear_error();
    X509_STORE_CTX_free(ctx);
    X509_STORE_free(store);
    return rc;
}

static enum ls_rc check_server(const MYSQL *mysql, struct ls_error *err)
{
    const struct tls_session *tls = mysql->net.pvio->ctls;
    char *text = NULL;
    size_t size;

    if (tls == NULL || tls->ssl == NULL) {
        return ls_error_set(err, LS_E_PROTO, "the server has no TLS");
    }
    enum ls_rc rc = ls_file_read_small(login.ca_file, CA_FILE_MAX_BYTES, &text, &size, err);
    if (rc == LS_OK) {
        struct ls_key_lines *lines = ls_alloc(sizeof(*lines));

        rc = ls_key_lines_parse(text, lines) == 0
                 ? check_chain(tls->ssl, lines, err)
                 : ls_error_set(err, LS_E_INVAL, "%s has a line that names no key", login.ca_file);
        free(lines);
    }
    free(text);
    return rc;
}

/* The library would go on to the plugin that the server asks for even after an error of this one.
 * So that is forbidden until here. */
static int authenticate(MYSQL_PLUGIN_VIO *vio, MYSQL *mysql)
{
    if (login.ca_file == NULL || login.is_verified ||
        vio->write_packet(vio, (const unsigned char *)"", 0) != 0 ||
        check_server(mysql, &login.refusal) != LS_OK) {
        return CR_ERROR;
    }
    login.is_verified = true;
    mysql_options(mysql, MARIADB_OPT_RESTRICTED_AUTH, login.plugins);
    return CR_OK;
}

static void register_plugin(void)
{
    static struct authentication_plugin plugin = {.type = AUTHENTICATION_PLUGIN,
                                                  .interface_version = AUTHENTICATION_INTERFACE,
                                                  .name = PLUGIN_NAME,
                                                  .authenticate_user = authenticate};
    MYSQL *mysql = mysql_init(NULL);

    if (mysql != NULL) {
        (void)mysql_client_register_plugin(mysql, (struct st_mysql_client_plugin *)&plugin);
        mysql_close(mysql);
    }
}

static bool shares_openssl(MYSQL *mysql)
{
    const char *library = NULL;

    return mariadb_get_infov(mysql, MARIADB_TLS_LIBRARY, (void *)&library) == 0 &&
           library != NULL && strcmp(library, OpenSSL_version(OPENSSL_VERSION)) == 0;
}

void ls_cluster_login_begin(MYSQL *mysql, const char *ca_file, const char *plugins)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    const my_bool on = 1, by_library = !shares_openssl(mysql);

    mysql_options(mysql, MYSQL_OPT_SSL_ENFORCE, &on);
    mysql_options(mysql, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &by_library);
    if (by_library) {
        mysql_options(mysql, MYSQL_OPT_SSL_CA, ca_file);
        mysql_options(mysql, MARIADB_OPT_RESTRICTED_AUTH, plugins);
        return;
    }
    (void)pthread_once(&once, register_plugin);
    login.ca_file = ca_file;
    login.plugins = plugins;
    mysql_options(mysql, MYSQL_DEFAULT_AUTH, PLUGIN_NAME);
    mysql_options(mysql, MARIADB_OPT_RESTRICTED_AUTH, PLUGIN_NAME);
}

enum ls_rc ls_cluster_login_end(MYSQL *mysql, bool is_connected, struct ls_error *err)
{
    enum ls_rc rc = LS_OK;

    if (login.refusal.code != LS_OK) {
        *err = login.refusal;
        rc = err->code;
    } else if (login.ca_file != NULL && !login.is_verified &&
               (is_connected || mysql_errno(mysql) == CR_PLUGIN_NOT_ALLOWED)) {
        rc = ls_error_set(err, LS_E_PROTO, "the server has shown no certificate");
    }
    memset(&login, 0, sizeof(login));
    return rc;
}
