/* See tls_adoption.h. */
#include "plugin/ctl/host/tls_adoption.h"

#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/host/arbitrator.h"
#include "plugin/ctl/host/option_edits.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/host/tls_new_ca.h"
#include "plugin/ctl/host/tls_trust.h"
#include "plugin/ctl/os/host.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/options.h"
#include "wsrep/os/file.h"

#include <stdlib.h>
#include <string.h>

/* The last value, for free(); NULL if there is none, or it is empty. */
static char *option_in(const char *options, const char *name)
{
    struct ls_option_pair pair;
    char *value = NULL;
    enum ls_rc rc;

    for (const char *from = NULL; from != options;) {
        from = options;
        rc = ls_options_next_pair(&options, &pair, NULL);
        if (rc == LS_OK && strcmp(pair.name, name) == 0) {
            free(value);
            value = pair.value[0] != '\0' ? ls_ctl_format("%s", pair.value) : NULL;
        }
    }
    return value;
}

static bool is_on(const char *options, const char *name, bool fallback)
{
    LS_AUTO char *value = option_in(options, name);
    bool on = fallback;

    if (value != NULL) {
        (void)ls_option_parse_bool(value, &on);
    }
    return on;
}

static enum ls_rc read_file(const char *options, const char *name, const char *root,
                            const char *dir, char **text, struct ls_error *err)
{
    LS_AUTO char *given = option_in(options, name);

    if (given == NULL) {
        return LS_OK;
    }
    LS_AUTO char *path =
        given[0] == '/' ? ls_ctl_format("%s", given) : ls_ctl_format("%s/%s", dir, given);
    *text = root[0] != '\0' ? ls_ctl_tls_read(root, path, NULL) : NULL;
    *text = *text != NULL ? *text : ls_ctl_tls_read(NULL, path, err);
    return *text != NULL ? LS_OK : ls_error_wrap(err, err->code, "%s", name);
}

enum ls_ctl_exit ls_adopt_tls_read(const char *options, const char *root, const char *dir,
                                   struct ls_adopt_tls *out)
{
    LS_AUTO char *key = option_in(options, "socket.ssl_key");
    bool on = is_on(options, "socket.ssl", key != NULL);
    int64_t end_s = INT64_MAX;
    struct ls_error err;

    *out = (struct ls_adopt_tls){};
    if (!on) {
        return LS_CTL_OK;
    }
    if (is_on(options, "socket.dynamic", false)) {
        return ls_ctl_fail(
            LS_CTL_REFUSED,
            "socket.dynamic is set, so the cluster is on its way to or from TLS, and "
            "nothing was changed. Finish or undo that change first");
    }
    enum ls_rc rc = read_file(options, "socket.ssl_key", root, dir, &out->key, &err);
    rc = rc != LS_OK ? rc : read_file(options, "socket.ssl_cert", root, dir, &out->cert, &err);
    rc = rc != LS_OK ? rc : read_file(options, "socket.ssl_ca", root, dir, &out->ca, &err);
    if (rc == LS_OK && (out->key == NULL || out->cert == NULL)) {
        rc = ls_error_set(&err, LS_E_INVAL, "the options name no key and certificate");
    }
    if (rc == LS_OK && out->ca == NULL) { /* all members share the certificate */
        struct ls_x509_list certs = ls_x509_split(out->cert);

        out->ca = ls_ctl_format("%s", certs.count > 0 ? certs.items[0].pem : "");
        ls_x509_list_free(&certs);
    }
    rc = rc != LS_OK ? rc : ls_x509_check_node(out->cert, out->ca, &end_s, &err);
    if (rc == LS_OK && ls_ctl_tls_days_until(end_s) < 0) {
        rc = ls_error_set(&err, LS_E_INVAL, "the certificate or its CA has expired");
    }
    if (rc == LS_OK && ls_x509_check_key(out->cert, out->key, &err) == LS_E_INVAL) {
        rc = LS_E_INVAL;
    }
    out->password_file = option_in(options, LS_ADOPT_PASSWORD);
    return rc == LS_OK ? LS_CTL_OK
                       : ls_ctl_fail(LS_CTL_REFUSED,
                                     "This member could not rejoin with its present TLS files: %s. "
                                     "Nothing was changed: correct them first",
                                     err.text);
}

void ls_adopt_tls_free(struct ls_adopt_tls *t)
{
    free(t->key);
    free(t->cert);
    free(t->ca);
    free(t->password_file);
    *t = (struct ls_adopt_tls){};
}

void ls_adopt_tls_show_before(const struct ls_adopt_tls *t, const char *dir)
{
    ls_ctl_say(LS_CTL_PLAIN,
               t->key != NULL ? "  - Copy the present key and certificates to %s"
                              : "  - Create keys and certificates in " LS_SETUP_CA_DIR " and %s",
               dir);
}

void ls_adopt_tls_show_after(const struct ls_adopt_tls *t)
{
    ls_ctl_say(LS_CTL_PLAIN, t->key != NULL
                                 ? "  - Change to a CA of this machine's own, in " LS_SETUP_CA_DIR
                                   ". The last member revokes the present CA for replication"
                                 : "  - Admit plain connections until the last member is adopted");
}

enum ls_rc ls_adopt_tls_write(const struct ls_adopt_tls *t, const struct ls_setup_member *m,
                              const char *dir, const char *owner, struct ls_error *err)
{
    struct ls_setup_ca ca = {};
    enum ls_rc rc;

    if (t->key != NULL) {
        rc = ls_host_make_dir(dir, 0755, NULL, err);
        rc = rc != LS_OK ? rc : ls_setup_put(dir, LS_TLS_KEY, 0400, owner, t->key, err);
        rc = rc != LS_OK ? rc : ls_setup_put(dir, LS_TLS_CERT, 0644, NULL, t->cert, err);
        rc = rc != LS_OK ? rc : ls_setup_tls_link_sql(dir, err);
        return rc != LS_OK ? rc : ls_setup_put(dir, LS_TLS_CA, 0644, NULL, t->ca, err);
    }
    rc = ls_setup_ca_read(&ca, err);
    rc = rc != LS_OK ? rc : ls_setup_ca_new_root(&ca, err);
    rc = rc != LS_OK ? rc : ls_setup_tls_create(&ca, dir, owner, m->name, m->address.host, err);
    ls_setup_ca_free(&ca);
    return rc;
}

char *ls_adopt_tls_options(const struct ls_adopt_tls *t, bool alone)
{
    return t->password_file != NULL   ? ls_ctl_format(LS_ADOPT_PASSWORD "=%s;", t->password_file)
           : t->key == NULL && !alone ? ls_ctl_format(LS_ADOPT_TRANSITION "=yes;")
                                      : ls_ctl_format("%s", "");
}

bool ls_adopt_tls_is_foreign(const char *dir)
{
    LS_AUTO char *cert = ls_ctl_tls_read(dir, LS_TLS_CERT, NULL);
    LS_AUTO_BY(ls_setup_ca_free) struct ls_setup_ca ca = {};
    struct ls_error err;
    bool own = ls_setup_ca_open(dir, &ca, &err) == LS_OK && cert != NULL &&
               ls_setup_ca_has_issued(&ca, cert);

    return !own || ls_setup_is_replacing_ca();
}

/* The line without the option, for free(); NULL unless that stands as `adopt` has written it, just
 * before the key. */
static char *without_option(const struct ls_option_line *line, const char *name)
{
    const char *start = strstr(line->text, name), *end = start != NULL ? strchr(start, ';') : NULL;

    if (end == NULL || strncmp(end, ";socket.ssl_key=", strlen(";socket.ssl_key=")) != 0) {
        return NULL;
    }
    return ls_ctl_format("%.*s%s%s", (int)(start - line->text), line->text, end + 1, line->ending);
}

struct obsolete {
    bool transition, password;
};

static char *tidy_line(const struct ls_option_line *line, void *ctx)
{
    const struct obsolete *o = ctx;
    char *edited = o->transition ? without_option(line, LS_ADOPT_TRANSITION "=") : NULL;

    return edited == NULL && o->password ? without_option(line, LS_ADOPT_PASSWORD "=") : edited;
}

/* An arbitrator does not show whether its transition has ended, but by then all members have its
 * key. */
void ls_adopt_tls_tidy(const struct ls_setup_local *l)
{
    const char *path = l->server != NULL ? ls_setup_settings_path() : LS_SETUP_GARB_FILE;
    bool ended = l->trust.complete && l->trust.missing == 0 &&
                 (l->server == NULL || ls_ctl_status_is(l->server, "lockstep_admits_plain", "OFF"));
    struct obsolete o = {.transition = ended, .password = !ls_adopt_tls_is_foreign(l->dir)};
    struct ls_error err;

    if (ls_file_exists(path) && ls_option_file_rewrite(path, tidy_line, &o, &err) != LS_OK) {
        ls_ctl_warn("Cannot remove an option that 'adopt' no longer needs: %s", err.text);
    }
}

char *ls_adopt_tls_remaining(const struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS nodes = ls_ctl_expected(n);
    struct ls_ctl_buf names = {};

    ls_ctl_buf_add(&names, "%s", "");
    LS_EACH_MEMBER (node, &nodes) {
        struct ls_key_id key = ls_tls_trust_key_of(n, node->uuid);

        if (!ls_key_id_is_ca(&key)) {
            ls_ctl_buf_add(&names, "%s%s", names.size > 0 ? ", " : "", node->name);
        }
    }
    return names.text;
}

/* A joiner trusts the recorded CAs and the root of its inviter's, and no other in ca.pem. */
bool ls_adopt_tls_is_half_way(const struct ls_ctl_node *n, const struct ls_setup_ca *ca)
{
    LS_AUTO char *text = ls_ctl_tls_read(LS_SETUP_NODE_TLS_DIR, LS_TLS_CA, NULL);
    struct ls_x509_list certs = ls_x509_split(text != NULL ? text : "");
    LS_AUTO struct ls_tls_trust *trust = ls_alloc(sizeof(*trust));

    ls_tls_trust_read(n, trust);
    bool half_way =
        trust->current && !trust->complete &&
        (ls_ctl_node_tls(n).transition ||
         (!ca->has_issuers && certs.count > 1 && ls_key_list_has(&trust->keys.trusted, &ca->id)));
    ls_x509_list_free(&certs);
    return half_way;
}
