/* See tls_trust.h. */
#include "plugin/ctl/host/tls_trust.h"

#include "plugin/ctl/cluster/facts.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/host/arbitrator.h"
#include "plugin/ctl/host/tls_files.h"
#include "plugin/ctl/os/x509.h"
#include "plugin/records/arbitrator_keys.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/options.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

static json_t *key_row(const struct ls_ctl_node *n, unsigned number)
{
    char name[48];

    snprintf(name, sizeof(name), "lockstep_key_row_%02u", number);
    return ls_ctl_status_json(n, name);
}

static struct ls_key_id key_in(const char *text)
{
    struct ls_key_id key = {};

    (void)ls_key_id_parse(text, text != NULL ? strlen(text) : 0, &key);
    return key;
}

struct ls_key_id ls_tls_trust_key_of(const struct ls_ctl_node *n, const char *uuid)
{
    struct ls_key_id key = {};
    json_t *row;

    for (unsigned i = 0; (row = key_row(n, i)) != NULL; i++) {
        if (ls_ctl_json_is(row, "uuid", uuid)) {
            key = key_in(ls_ctl_json_get(row, "key"));
        }
        json_decref(row);
    }
    return key;
}

static void read_revoked(const struct ls_ctl_node *n, struct ls_key_list *out)
{
    json_t *row;

    for (unsigned i = 0; (row = key_row(n, i)) != NULL; i++) {
        LS_EACH_JSON (text, json_object_get(row, "revoked")) {
            struct ls_key_id key = key_in(json_string_value(text));

            ls_key_list_add(out, &key);
        }
        json_decref(row);
    }
}

void ls_tls_trust_read(const struct ls_ctl_node *n, struct ls_tls_trust *out)
{
    *out = (struct ls_tls_trust){.current = ls_ctl_has_status(n) && ls_ctl_has_quorum(n) &&
                                            ls_ctl_status_number(n, "lockstep_format", 0) > 0};
    if (!out->current) {
        return;
    }
    LS_AUTO_MEMBERS nodes = ls_ctl_expected(n);

    out->complete = true;
    LS_EACH_MEMBER (node, &nodes) {
        struct ls_key_id key = ls_tls_trust_key_of(n, node->uuid);

        out->missing += node->missing;
        out->unkeyed += ls_key_id_is_zero(&key);
        out->complete = out->complete && ls_key_id_is_ca(&key);
        if (ls_key_id_is_ca(&key)) {
            ls_key_list_add(&out->keys.trusted, &key);
        }
    }
    read_revoked(n, &out->keys.revoked);
}

void ls_tls_trust_read_arbitrator(struct ls_tls_trust *out)
{
    LS_AUTO struct ls_arbitrator_keys *a = ls_alloc(sizeof(*a));

    *out = (struct ls_tls_trust){.current = ls_local_arbitrator_keys(a) && a->member};
    if (out->current) {
        out->complete = a->with_ca == a->expected;
        out->missing = a->missing;
        out->unkeyed = a->expected - a->with_key;
        out->keys = a->keys;
    }
}

void ls_tls_trust_merge(struct ls_key_lines *lines, const struct ls_key_lines *more)
{
    uint32_t kept = 0;

    for (uint32_t i = 0; i < more->revoked.count; i++) {
        ls_key_list_add(&lines->revoked, &more->revoked.keys[i]);
    }
    for (uint32_t i = 0; i < more->trusted.count; i++) {
        ls_key_list_add(&lines->trusted, &more->trusted.keys[i]);
    }
    for (uint32_t i = 0; i < lines->trusted.count; i++) {
        if (!ls_key_list_has(&lines->revoked, &lines->trusted.keys[i])) {
            lines->trusted.keys[kept++] = lines->trusted.keys[i];
        }
    }
    lines->trusted.count = kept;
}

/* ---- how a node uses TLS ---- */

/* Reads a node's TLS settings from its provider options and status. */

static char *read_file_of(const struct ls_ctl_node *n, const char *option)
{
    LS_AUTO char *path = ls_ctl_provider_option(n, option);
    char *text = NULL;

    if (path != NULL && path[0] != '\0') { /* the server runs in its data directory */
        text = ls_ctl_tls_read(path[0] == '/' ? NULL : ls_ctl_variable(n, "datadir"), path, NULL);
    }
    return text;
}

struct ls_ctl_node_tls ls_ctl_node_tls(const struct ls_ctl_node *n)
{
    struct ls_ctl_node_tls tls = {.on = ls_ctl_provider_option_is_on(n, "socket.ssl")};
    double days;

    if (!tls.on) {
        return tls;
    }
    tls.dynamic = ls_ctl_provider_option_is_on(n, "socket.dynamic");
    tls.transition = !tls.dynamic && ls_ctl_provider_option_is_on(n, "socket.transition") &&
                     !ls_ctl_status_is(n, "lockstep_admits_plain", "OFF");
    tls.dynamic = tls.dynamic || tls.transition;
    tls.days_known = ls_option_parse_double(ls_ctl_status(n, "lockstep_certificate_days"), &days) &&
                     fabs(days) < 1e9;
    if (tls.days_known) { /* "-0.0" has just expired */
        tls.days = signbit(days) ? -1 - (int64_t)-days : (int64_t)days;
    } else if (n->address[0] == '/') {
        LS_AUTO char *cert = read_file_of(n, "socket.ssl_cert");
        LS_AUTO char *ca = read_file_of(n, "socket.ssl_ca");
        struct ls_x509_info info;
        tls.days_known = cert != NULL && ls_x509_describe(cert, &info, NULL) == LS_OK;
        if (tls.days_known && ca != NULL) {
            (void)ls_x509_check_issuer(cert, ca, &info.not_after_s, NULL);
        }
        tls.days = tls.days_known ? ls_ctl_tls_days_until(info.not_after_s) : 0;
    }
    return tls;
}
