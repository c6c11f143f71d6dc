/* See node_secrecy.h. */
#include "plugin/ctl/host/node_secrecy.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/admin_login.h"
#include "plugin/ctl/cluster/tls_places.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/os/host.h"
#include "plugin/records/encryption.h"
#include "wsrep/os/cipher.h"
#include "wsrep/os/file.h"

#include <string.h>

#define LOOPBACK "127.0.0.1"
#define SOCKOPT_START "bind=" LOOPBACK ",reuseport,sourceport="
#define SST_PORT 4444

/* skip-ssl is a choice too. */
static void note_own_tls(const struct ls_ctl_setting *s, void *has_own)
{
    const bool is_off =
        strcmp(s->name, "skip-ssl") == 0 || strcmp(s->name, "disable-ssl") == 0 ||
        (strcmp(s->name, "ssl") == 0 && s->value != NULL && !ls_setting_is_on(s->value));
    const bool names_file = (strcmp(s->name, "ssl-cert") == 0 || strcmp(s->name, "ssl-key") == 0) &&
                            s->value != NULL && strstr(s->value, LS_SETUP_SQL_TLS_DIR) == NULL;

    *(bool *)has_own |= ls_ctl_is_server_group(s->group) && (is_off || names_file);
}

void ls_setup_secrecy_add_certificate(struct ls_ctl_buf *b)
{
    bool has_own = false;

    (void)ls_ctl_option_files_read(note_own_tls, &has_own, NULL);
    if (!has_own) {
        ls_ctl_buf_add(b, "\n# Clients can use TLS. lockstepctl verifies this certificate.\n");
        ls_setup_settings_add(b, "ssl_key", LS_SETUP_SQL_TLS_DIR "/key.pem");
        ls_setup_settings_add(b, "ssl_cert", LS_SETUP_SQL_CERT);
    }
}

/* The port that the operator has chosen for the joiner's script, or 0. */
static uint16_t own_sst_port(void)
{
    LS_AUTO char *own = ls_ctl_server_setting("wsrep-sst-receive-address");
    struct ls_address given = {};

    if (own != NULL) {
        (void)ls_address_parse_setting(own, 0, &given, NULL);
    }
    return given.port;
}

void ls_setup_secrecy_add_sockopt(struct ls_ctl_buf *b)
{
    const uint16_t own = own_sst_port();
    LS_AUTO char *value = ls_ctl_format(SOCKOPT_START "%u", own != 0 ? own : SST_PORT);

    ls_setup_settings_add(b, "sockopt", value);
}

void ls_setup_secrecy_add_receiver(struct ls_ctl_buf *b)
{
    const uint16_t own = own_sst_port();
    LS_AUTO char *address = own != 0 ? ls_ctl_format(LOOPBACK ":%u", own) : ls_ctl_format(LOOPBACK);

    ls_setup_settings_add(b, "wsrep_sst_receive_address", address);
}

bool ls_setup_secrecy_binds_sst(const struct ls_ctl_setting *s)
{
    if (s->value == NULL || !ls_file_is_same(s->path, ls_setup_settings_path())) {
        return false;
    }
    return strcmp(s->name, "sockopt") == 0
               ? strncmp(s->value, SOCKOPT_START, strlen(SOCKOPT_START)) == 0
               : strcmp(s->name, "wsrep-sst-receive-address") == 0 &&
                     strncmp(s->value, LOOPBACK, strlen(LOOPBACK)) == 0;
}

static void note_encryption(const struct ls_ctl_setting *s, void *encrypts)
{
    *(bool *)encrypts |=
        ls_ctl_is_server_group(s->group) && ls_setting_means_encryption(s->name, s->value);
}

const char *ls_setup_secrecy_log_option(void)
{
    LS_AUTO char *key_file = ls_ctl_provider_setting("log.key_file");
    LS_AUTO char *wanted = ls_ctl_provider_setting("log.encrypt");
    bool encrypts = false;

    (void)ls_ctl_option_files_read(note_encryption, &encrypts, NULL);
    return encrypts && (key_file == NULL || key_file[0] == '\0') && ls_setting_is_on(wanted)
               ? "log.key_file=" LS_SETUP_LOG_KEYS ";"
               : "";
}

enum ls_rc ls_setup_secrecy_make_log_key(const char *path, const char *owner, struct ls_error *err)
{
    LS_AUTO_BUF struct ls_ctl_buf text = {};
    uint8_t key[LS_CIPHER_KEY_BYTES];

    if (ls_file_exists(path)) {
        return LS_OK;
    }
    ls_cipher_random(key, sizeof(key));
    ls_ctl_buf_add(&text, "1;");
    for (size_t i = 0; i < sizeof(key); i++) {
        ls_ctl_buf_add(&text, "%02x", key[i]);
    }
    ls_ctl_buf_add(&text, "\n");
    LS_TRY(ls_host_put_file(path, 0600, owner, text.text, err));
    ls_ctl_say(LS_CTL_PLAIN, "The write-set log is encrypted with the key in %s. Back that up.",
               path);
    return LS_OK;
}

enum ls_rc ls_setup_secrecy_admit_server(struct ls_ctl_node *n, struct ls_error *err)
{
    struct ls_ctl_admin admin;

    if (ls_ctl_admin_has_node_certificate(n) ||
        ls_ctl_admin_read_datadir(ls_ctl_variable(n, "datadir"), &admin, NULL) != LS_OK ||
        !admin.verify_by_ca) {
        return LS_OK;
    }
    ls_ctl_warn("This server has its own TLS settings, so lockstepctl can no longer verify all "
                "servers by the cluster's CA. On each node, set ssl-ca and ssl-verify-server-cert "
                "in the group [lockstepctl]");
    return ls_ctl_admin_create(n, NULL, &admin, err);
}
