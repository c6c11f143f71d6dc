/* See local_member.h. */
#include "plugin/ctl/host/local_member.h"

#include "plugin/ctl/cli/interrupt.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/wait.h"
#include "plugin/ctl/host/arbitrator.h"
#include "plugin/ctl/host/server.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/os/file.h"

#include <errmsg.h>
#include <stdlib.h>
#include <string.h>

#define RELOAD_DUE LS_SETUP_CA_DIR "/reload-due"
constexpr int64_t POLL_US = 200'000;
constexpr int64_t CONNECT_US = 60'000'000;

static enum ls_rc take_lock(int *fd, struct ls_error *err)
{
    enum ls_rc rc = ls_host_make_dir(LS_SETUP_CA_DIR, 0700, NULL, err);

    rc = rc != LS_OK ? rc : ls_file_open_dir(LS_SETUP_CA_DIR, fd, err);
    while (rc == LS_OK && (rc = ls_file_lock(*fd, LS_SETUP_CA_DIR, err)) == LS_E_BUSY) {
        rc = ls_wait_pause(POLL_US, err);
    }
    return rc;
}

enum ls_ctl_exit ls_setup_local_open(struct ls_setup_local *l)
{
    bool arbitrates = ls_setup_is_arbitrator();
    struct ls_error err;

    *l = (struct ls_setup_local){.dir = arbitrates ? LS_SETUP_GARB_TLS_DIR : LS_SETUP_NODE_TLS_DIR,
                                 .lock = -1};
    LS_TRY(ls_setup_need_root());
    if (!ls_ctl_tls_exists(l->dir, LS_TLS_CERT)) {
        return ls_ctl_fail(LS_CTL_FAILED,
                           "This machine has no %s/" LS_TLS_CERT ". For certificates that 'init' "
                           "and 'join' have not made, use 'lockstepctl tls issue --renew'",
                           l->dir);
    }
    if (take_lock(&l->lock, &err) != LS_OK || ls_setup_tls_link_sql(l->dir, &err) != LS_OK) {
        return ls_setup_failed(&err);
    }
    if (!arbitrates) {
        l->owner = ls_local_server_user();
        l->server = ls_ctl_first_node();
        if (ls_local_server_need_local(l->server) != LS_CTL_OK) {
            return LS_CTL_USAGE;
        }
    }
    ls_setup_local_refresh(l);
    return LS_CTL_OK;
}

void ls_setup_local_close(struct ls_setup_local *l)
{
    ls_ctl_node_free(l->server);
    ls_file_close(l->lock);
    free(l->owner);
}

void ls_setup_local_refresh(struct ls_setup_local *l)
{
    if (l->server == NULL) {
        ls_tls_trust_read_arbitrator(&l->trust);
        return;
    }
    if (l->server->mysql == NULL || !ls_ctl_refresh(l->server)) {
        ls_ctl_connect(l->server);
    }
    ls_tls_trust_read(l->server, &l->trust);
}

/* ---- reloading ---- */

enum ls_rc ls_setup_local_will_change(struct ls_error *err)
{
    return ls_file_exists(RELOAD_DUE) ? LS_OK : ls_host_put_file(RELOAD_DUE, 0600, NULL, "", err);
}

/* A loaded host may take longer than any time-out, for the login too. */
static enum ls_rc reload_server(struct ls_ctl_node *n, bool *runs, struct ls_error *err)
{
    struct ls_wait wait = ls_wait_begin(CONNECT_US, POLL_US);

    while (n->mysql == NULL && ls_local_server_runs() && !ls_ctl_connect(n) &&
           n->error_number == CR_SERVER_LOST && ls_wait_again(&wait)) {
    }
    *runs = n->mysql != NULL || ls_local_server_runs();
    n->timeout_us = 0;
    return !*runs || (n->mysql != NULL && ls_ctl_exec(n, "FLUSH LOCAL SSL"))
               ? LS_OK
               : ls_error_set(err, LS_E_IO, "%.400s", n->error);
}

enum ls_ctl_exit ls_setup_local_reload(struct ls_setup_local *l, bool *loaded)
{
    bool runs = false;
    struct ls_error err;
    enum ls_rc rc = LS_OK;

    if (ls_file_exists(RELOAD_DUE)) {
        rc = l->server != NULL ? reload_server(l->server, &runs, &err)
                               : ls_local_arbitrator_reload(&runs, &err);
        rc = rc != LS_OK ? rc : ls_file_unlink(RELOAD_DUE, &err);
    }
    if (loaded != NULL) {
        *loaded = runs;
    }
    return rc == LS_OK ? LS_CTL_OK
                       : ls_ctl_fail(ls_ctl_interrupted() ? LS_CTL_STOPPED : LS_CTL_FAILED,
                                     "The %s still uses the old files: %s. Repeat this command, or "
                                     "restart it",
                                     l->server != NULL ? "server" : "arbitrator", err.text);
}

/* ---- ca.pem ---- */

/* The machine's own root stays although it is revoked, because its own chain ends there. */
static void add_certificates(struct ls_ctl_buf *out, const char *old, const char *root,
                             const struct ls_key_list *revoked)
{
    struct ls_x509_list certs = ls_x509_split(old);

    ls_ctl_buf_add(out, "%s", root);
    for (size_t i = 0; i < certs.count; i++) {
        if (strcmp(certs.items[i].pem, root) != 0 &&
            (root[0] == '\0' || !ls_key_list_has(revoked, &certs.items[i].key))) {
            ls_ctl_buf_add(out, "%s", certs.items[i].pem);
        }
    }
    ls_x509_list_free(&certs);
}

enum ls_rc ls_setup_local_update_ca_file(struct ls_setup_local *l, const struct ls_setup_ca *ca,
                                         const struct ls_key_lines *more, struct ls_error *err)
{
    uint8_t fingerprint[LS_X509_DIGEST_SIZE];
    LS_AUTO_BUF struct ls_ctl_buf text = {};
    struct ls_key_lines lines;
    LS_AUTO char *old = NULL, *root = NULL;
    enum ls_rc rc = ls_setup_ca_file_read(l->dir, &old, &lines, err);

    if (rc == LS_OK && ca->chain != NULL) {
        rc = ls_x509_root(ca->chain, &root, fingerprint, err);
    }
    if (rc == LS_OK) {
        ls_tls_trust_merge(&lines, &l->trust.keys);
        if (more != NULL) {
            ls_tls_trust_merge(&lines, more);
            lines.next = more->next;
        }
        add_certificates(&text, old, root != NULL ? root : "", &lines.revoked);
        ls_setup_add_key_lines(&text, &lines);
    }
    if (rc == LS_OK && strcmp(ls_ctl_buf_text(&text), old) != 0) {
        rc = ls_setup_local_will_change(err);
        rc = rc != LS_OK ? rc : ls_setup_put(l->dir, LS_TLS_CA, 0644, NULL, text.text, err);
    }
    return rc;
}
