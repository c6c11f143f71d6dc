/* Loads, changes and shows the provider options, and derives the defaults that depend on others. */
#include "gcomm/options/provider_options.h"

#include "gcomm/options/mistakes.h"
#include "gcomm/options/option_table.h"
#include "wsrep/base/assert.h"
#include "wsrep/base/logger.h"
#include "wsrep/base/uuid.h"
#include "wsrep/os/address.h"
#include "wsrep/os/listen.h"
#include "wsrep/os/thread.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

struct ls_provider_options {
    ls_mutex change_lock; /* one change at a time, held over the hook; taken before lock */
    ls_mutex lock;        /* guards options */
    struct ls_options *options;
    ls_option_hook hook;
    void *hook_ctx;
    /* Under lock. The option base_port shows the listening port once the defaults are derived. */
    uint16_t given_port;     /* base_port as given, by the option or by wsrep_node_address */
    uint16_t node_port;      /* of wsrep_node_address; 0: none */
    uint16_t published_port; /* node_port, where it is forwarded to the listening port; 0: none */
    bool node_port_probed, node_port_unused;
    bool listen_default;
    /* Whether gcache.size was given at the start. A later setting does not count, because scripts
     * set all the options that they have read. */
    bool size_given;
    bool transparent_given, transparent; /* cluster.transparent at the start */
    enum ls_engine_policy other_engines; /* likewise */
};

/* ---- checks that need more than a type and a range ---- */

static enum ls_rc check_peer_addr(const char *value, struct ls_error *err)
{
    struct ls_address addr;

    if (strncmp(value, "add:", 4) != 0 && strncmp(value, "del:", 4) != 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "option gmcast.peer_addr: '%.100s' is invalid, expected "
                            "add:tcp://host:port or del:tcp://host:port",
                            value);
    }
    if (ls_address_parse(value + 4, 4567, &addr, err) != LS_OK) {
        return ls_error_wrap(err, LS_E_INVAL, "option gmcast.peer_addr");
    }
    if (addr.host[0] == '\0' || addr.port == 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "option gmcast.peer_addr: '%.100s' names no node, give a host and, "
                            "if it is not 4567, its port",
                            value);
    }
    return LS_OK;
}

static enum ls_rc check_evict(const char *value, struct ls_error *err)
{
    struct ls_uuid id;

    if (value[0] == '\0' || (strlen(value) == 36 && ls_uuid_parse(value, &id))) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_INVAL,
                        "option evs.evict: '%.100s' is not a node UUID (see wsrep_gcomm_uuid)",
                        value);
}

static enum ls_rc check_buf_size(const char *name, const char *value, struct ls_error *err)
{
    int64_t size;

    if (strcmp(value, "auto") == 0 || (ls_option_parse_size(value, &size) && size <= INT32_MAX)) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_INVAL,
                        "option %s: '%.100s' is invalid, expected auto or a size below 2G", name,
                        value);
}

static enum ls_rc check_addr(const char *name, const char *value, struct ls_error *err)
{
    struct ls_address addr;

    if (value[0] == '\0') {
        return LS_OK;
    }
    if (ls_address_parse_setting(value, 4567, &addr, err) != LS_OK) {
        return ls_error_wrap(err, LS_E_INVAL, "option %s", name);
    }
    return LS_OK;
}

/* Addresses are built from it, so it must be valid both as a host and as a setting of its own. */
static enum ls_rc check_host(const char *name, const char *value, struct ls_error *err)
{
    char text[LS_SETTING_ADDR_SIZE];
    struct ls_address addr;

    if (value[0] == '\0' || (ls_address_format(value, 1, text, sizeof(text)) &&
                             ls_address_parse(value, 1, &addr, NULL) == LS_OK && !addr.has_port &&
                             strcmp(addr.host, value) == 0 &&
                             ls_address_parse_setting(value, 1, &addr, NULL) == LS_OK)) {
        return LS_OK;
    }
    if (value[0] == '[' && ls_address_parse(value, 1, &addr, NULL) == LS_OK && !addr.has_port &&
        ls_address_is_numeric(addr.host)) {
        return LS_OK; /* as Galera shows it */
    }
    return ls_error_set(
        err, LS_E_INVAL,
        "option %s: '%.100s' is not a host name or an IP address; give one without a port", name,
        value);
}

static enum ls_rc check_switch(const char *name, const char *value, struct ls_error *err)
{
    bool on;

    return ls_option_parse_bool(value, &on)
               ? LS_OK
               : ls_error_set(err, LS_E_INVAL, "option %s: '%.100s' is invalid, expected yes or no",
                              name, value);
}

enum ls_rc ls_provider_options_check_value(const char *name, const char *value,
                                           struct ls_error *err)
{
    if (strcmp(name, "gmcast.peer_addr") == 0) {
        return check_peer_addr(value, err);
    }
    if (strcmp(name, "base_dir") == 0 && value[0] == '\0') {
        return ls_error_set(err, LS_E_INVAL, "option base_dir is empty, expected a directory");
    }
    if (strcmp(name, "evs.evict") == 0) {
        return check_evict(value, err);
    }
    if (strcmp(name, "socket.recv_buf_size") == 0 || strcmp(name, "socket.send_buf_size") == 0) {
        return check_buf_size(name, value, err);
    }
    if (strcmp(name, "gmcast.listen_addr") == 0 || strcmp(name, "ist.recv_addr") == 0) {
        return check_addr(name, value, err);
    }
    if (strcmp(name, "cluster.transparent") == 0) {
        return check_switch(name, value, err);
    }
    if (strcmp(name, LS_OTHER_ENGINES_OPTION) == 0 &&
        ls_engine_policy_parse(value) == LS_ENGINES_UNSET) {
        return ls_error_set(err, LS_E_INVAL,
                            "option %s: '%.100s' is invalid, expected convert, refuse or keep",
                            name, value);
    }
    if (strcmp(name, "base_host") == 0) {
        return check_host(name, value, err);
    }
    return LS_OK;
}

/* A user who asks for encryption must never get a plaintext cluster. As in Galera, a key or a
 * certificate alone also turns TLS on. */
static bool wants_tls(const struct ls_options *o)
{
    if (ls_options_is_set(o, "socket.ssl")) {
        return ls_options_get_bool(o, "socket.ssl");
    }
    return ls_options_get_text(o, "socket.ssl_key")[0] != '\0' ||
           ls_options_get_text(o, "socket.ssl_cert")[0] != '\0';
}

static enum ls_rc derive_tls(struct ls_options *o, struct ls_error *err)
{
    static const char *const needed[] = {"socket.ssl_key", "socket.ssl_cert"};
    enum ls_rc rc = LS_OK;

    if (!wants_tls(o)) {
        return LS_OK;
    }
    for (size_t i = 0; i < 2; i++) {
        if (ls_options_get_text(o, needed[i])[0] == '\0') {
            return ls_error_set(err, LS_E_INVAL,
                                "TLS between the nodes needs option %s: give a PEM file, or set "
                                "socket.ssl=no for plain connections in a network that only the "
                                "nodes can reach",
                                needed[i]);
        }
    }
    if (!ls_options_is_set(o, "socket.ssl")) {
        rc = ls_options_set_default(o, "socket.ssl", "YES", err);
    }
    /* FLUSH SSL looks for it in the string of options. */
    return rc == LS_OK ? ls_options_set_default(o, "socket.ssl_reload", "1", err) : rc;
}

/* ---- defaults that depend on other options ---- */

static enum ls_rc derive_listen_addr(struct ls_provider_options *po, struct ls_error *err)
{
    struct ls_options *o = po->options;
    char host_port[LS_SETTING_ADDR_SIZE], text[LS_SETTING_ADDR_SIZE + 8];
    const char *base_host = ls_options_get_text(o, "base_host");
    const char *given = ls_options_is_set(o, "gmcast.listen_addr")
                            ? ls_options_get_text(o, "gmcast.listen_addr")
                            : ""; /* else derived earlier, perhaps from another base_port */
    uint16_t base_port = (uint16_t)ls_options_get_int(o, "base_port");
    struct ls_address addr = {.port = base_port};

    if (ls_address_parse_setting(given, base_port, &addr, err) != LS_OK) {
        return ls_error_wrap(err, LS_E_INVAL, "option gmcast.listen_addr");
    }
    if (addr.ssl && !wants_tls(o)) {
        return ls_error_set(
            err, LS_E_INVAL,
            "option gmcast.listen_addr: '%.100s' asks for TLS: give socket.ssl_key, "
            "socket.ssl_cert and socket.ssl_ca, or write tcp://",
            given);
    }
    if (addr.host[0] == '\0') {
        strcpy(addr.host, strchr(base_host, ':') != NULL ? "::" : "0.0.0.0");
        po->listen_default = true;
    } else if (strcmp(addr.host, "0.0.0.0") != 0) {
        po->listen_default = false;
    }
    if (!ls_address_format(addr.host, addr.port, host_port, sizeof(host_port))) {
        return ls_error_set(err, LS_E_INVAL, "option gmcast.listen_addr is too long");
    }
    snprintf(text, sizeof(text), "%s://%s", wants_tls(o) ? "ssl" : "tcp", host_port);
    if (ls_options_set_default(o, "gmcast.listen_addr", text, err) != LS_OK) {
        return LS_E_NOMEM;
    }
    if (addr.port == 0) {
        return LS_OK; /* any free port: it is not known yet */
    }
    snprintf(text, sizeof(text), "%u", (unsigned)addr.port);
    return ls_options_set_default(o, "base_port", text, err);
}

static void read_base_host(const struct ls_options *o, struct ls_address *out)
{
    if (ls_address_parse_setting(ls_options_get_text(o, "base_host"), 0, out, NULL) != LS_OK) {
        out->host[0] = '\0';
    }
}

/* A port in wsrep_node_address that is not the listening port is a published one, as of a
 * container. Galera ignores it, so it may also be a leftover that leads nowhere: that shows when
 * the address is this machine's own and nothing listens there. */
static void derive_published_port(struct ls_provider_options *po)
{
    uint16_t port = po->node_port;
    struct ls_address base;

    read_base_host(po->options, &base);
    po->published_port = 0;
    if (port != 0 && port != ls_options_get_int(po->options, "base_port") &&
        !ls_options_is_set(po->options, "base_host") && base.host[0] != '\0') {
        /* Only once: later the server itself may listen there, if it is the SQL port. */
        if (!po->node_port_probed) {
            po->node_port_probed = true;
            po->node_port_unused = ls_listen_is_unused(base.host, port);
        }
        po->published_port = po->node_port_unused ? 0 : port;
    }
}

/* cluster.guarantees=galera stands for other options, which are then shown as if they were set. */
static enum ls_rc derive_guarantees(struct ls_options *o, struct ls_error *err)
{
    static const char *const implied[][2] = {{"log.sync", "none"}, {"read.mode", "lease"}};
    bool galera = strcasecmp(ls_options_get_text(o, "cluster.guarantees"), "galera") == 0;
    enum ls_rc rc = LS_OK;

    for (size_t i = 0; galera && rc == LS_OK && i < sizeof(implied) / sizeof(implied[0]); i++) {
        if (!ls_options_is_set(o, implied[i][0])) {
            rc = ls_options_set(o, implied[i][0], implied[i][1], LS_OPT_START, NULL, err);
        }
    }
    return rc;
}

static enum ls_rc check_site(const struct ls_options *o, struct ls_error *err)
{
    const char *text = ls_options_get_text(o, "node.site");
    char site[LS_SITE_SIZE];

    if (ls_site_parse(text, site)) {
        return LS_OK;
    }
    return ls_error_set(err, LS_E_INVAL,
                        "option node.site: '%.100s' is no name of a site. Use up to %d letters, "
                        "digits, dots, hyphens and underscores",
                        text, LS_SITE_SIZE - 1);
}

static enum ls_rc derive_defaults(struct ls_provider_options *po, struct ls_error *err)
{
    struct ls_options *o = po->options;
    enum ls_rc rc = derive_tls(o, err);

    if (rc == LS_OK) {
        rc = check_site(o, err);
    }
    if (rc == LS_OK) {
        rc = derive_guarantees(o, err);
    }
    if (rc == LS_OK) {
        rc = derive_listen_addr(po, err);
    }
    if (rc == LS_OK) {
        derive_published_port(po);
    }
    if (rc == LS_OK && !ls_options_has_value(o, "ist.recv_addr") &&
        ls_options_has_value(o, "base_host")) {
        rc = ls_options_set_default(o, "ist.recv_addr", ls_options_get_text(o, "base_host"), err);
    }
    if (rc == LS_OK) {
        ls_logger_set_level(ls_options_get_bool(o, "debug") ? LS_LOGGER_DEBUG : LS_LOGGER_INFO);
    }
    return rc;
}

static enum ls_rc take_node_address(struct ls_provider_options *po, const char *node_address,
                                    struct ls_error *err)
{
    struct ls_options *o = po->options;
    struct ls_address addr;
    char port[8];
    enum ls_rc rc;

    if (node_address == NULL || node_address[0] == '\0') {
        return LS_OK;
    }
    if (ls_address_parse_setting(node_address, 0, &addr, err) != LS_OK) {
        return ls_error_wrap(err, LS_E_INVAL, "wsrep_node_address");
    }
    if (addr.host[0] != '\0' && ls_address_is_any(addr.host)) {
        return ls_error_set(
            err, LS_E_INVAL,
            "wsrep_node_address '%.100s' is a wildcard address: give the address at which "
            "the other nodes reach this node",
            node_address);
    }
    rc = addr.host[0] != '\0' ? ls_options_set_default(o, "base_host", addr.host, err) : LS_OK;
    if (rc == LS_OK && addr.has_port && addr.port != 0) {
        po->node_port = addr.port;
        snprintf(port, sizeof(port), "%u", (unsigned)addr.port);
        rc = ls_options_set_default(o, "base_port", port, err);
    }
    return rc;
}

enum ls_rc ls_provider_options_create(const char *data_dir, const char *node_address,
                                      struct ls_provider_options **out, struct ls_error *err)
{
    struct ls_provider_options *po = calloc(1, sizeof(*po));
    enum ls_rc rc = LS_E_NOMEM;

    *out = NULL;
    if (po != NULL) {
        po->options = ls_options_create(ls_provider_option_defs, ls_provider_option_count);
    }
    if (po == NULL || po->options == NULL) {
        free(po);
        return ls_error_set(err, LS_E_NOMEM, "out of memory for the provider options");
    }
    ls_mutex_init(&po->lock);
    ls_mutex_init(&po->change_lock);
    data_dir = data_dir != NULL && data_dir[0] != '\0' ? data_dir : ".";
    rc = ls_options_set_default(po->options, "base_dir", data_dir, err);
    if (rc == LS_OK) {
        rc = ls_options_set_default(po->options, "gcache.dir", data_dir, err);
    }
    if (rc == LS_OK) {
        rc = take_node_address(po, node_address, err);
        po->given_port = (uint16_t)ls_options_get_int(po->options, "base_port");
    }
    if (rc != LS_OK) {
        ls_provider_options_destroy(po);
        return rc;
    }
    *out = po;
    return LS_OK;
}

void ls_provider_options_destroy(struct ls_provider_options *po)
{
    if (po == NULL) {
        return;
    }
    ls_options_destroy(po->options);
    ls_mutex_destroy(&po->lock);
    ls_mutex_destroy(&po->change_lock);
    free(po);
}

/* ---- loading at start ---- */

static void note_unused(const struct ls_options *o, const char *name, const char *value)
{
    const struct ls_option_def *def = ls_options_find(o, name);

    if (def != NULL && (def->flags & LS_OPT_UNUSED) != 0) {
        ls_info("option %s = %s is accepted and has no effect in Lockstep", name, value);
    }
}

/* One pair at start; unknown names do not end the loading, so that all of them get logged. */
static enum ls_rc load_pair(struct ls_options *o, const struct ls_option_pair *pair,
                            bool unknown_ok, struct ls_error *unknown, struct ls_error *err)
{
    const struct ls_option_def *def = ls_options_find(o, pair->name);
    struct ls_error why = {};
    enum ls_rc rc;

    if (def == NULL) {
        ls_option_describe_unknown(o, pair->name, &why);
        if (unknown_ok) {
            ls_warn("Ignoring an option of the cluster address: %s", why.text);
        } else {
            ls_error_log("Invalid provider options: %s", why.text);
            *unknown = unknown->code == LS_OK ? why : *unknown;
        }
        return LS_OK;
    }
    rc = ls_provider_options_check_value(pair->name, pair->value, &why);
    if (rc == LS_OK) {
        rc = ls_options_set(o, pair->name, pair->value, LS_OPT_START, NULL, &why);
    }
    if (rc == LS_OK) {
        note_unused(o, pair->name, pair->value);
    } else if (rc == LS_E_INVAL && ls_option_is_forgiven(def, pair->value)) {
        ls_warn("%s. The setting is ignored; correct or remove it", why.text);
    } else {
        return ls_error_set(err, rc, "%s", why.text);
    }
    return LS_OK;
}

static enum ls_rc load(struct ls_provider_options *po, const char *text, bool unknown_ok,
                       struct ls_error *err)
{
    struct ls_error unknown = {.code = LS_OK};
    struct ls_option_pair pair;
    enum ls_rc rc;

    text = text != NULL ? text : "";
    ls_mutex_lock(&po->change_lock);
    ls_mutex_lock(&po->lock);
    while ((rc = ls_options_next_pair(&text, &pair, err)) == LS_OK) {
        ls_option_warn_if_repeated(po->options, &pair, text);
        rc = load_pair(po->options, &pair, unknown_ok, &unknown, err);
        if (rc != LS_OK) {
            break;
        }
        po->size_given = po->size_given || strcmp(pair.name, "gcache.size") == 0;
        if (strcmp(pair.name, "cluster.transparent") == 0) {
            po->transparent_given = ls_option_parse_bool(pair.value, &po->transparent);
        }
        if (strcmp(pair.name, LS_OTHER_ENGINES_OPTION) == 0) {
            po->other_engines = ls_engine_policy_parse(pair.value);
        }
        if (strcmp(pair.name, "base_port") == 0 && ls_options_is_set(po->options, "base_port")) {
            po->given_port = (uint16_t)ls_options_get_int(po->options, "base_port");
        }
    }
    if (rc == LS_E_NOTFOUND) {
        rc = unknown.code == LS_OK ? derive_defaults(po, err)
                                   : ls_error_set(err, unknown.code, "%s", unknown.text);
    }
    ls_mutex_unlock(&po->lock);
    ls_mutex_unlock(&po->change_lock);
    return rc;
}

enum ls_rc ls_provider_options_load(struct ls_provider_options *po, const char *text,
                                    struct ls_error *err)
{
    return load(po, text, false, err);
}

enum ls_rc ls_provider_options_load_url(struct ls_provider_options *po, const char *text,
                                        struct ls_error *err)
{
    return load(po, text, true, err);
}

/* ---- changes on a running node ---- */

void ls_provider_options_set_hook(struct ls_provider_options *po, ls_option_hook hook, void *ctx)
{
    ls_mutex_lock(&po->change_lock);
    po->hook = hook;
    po->hook_ctx = ctx;
    ls_mutex_unlock(&po->change_lock);
}

static void restore_value(struct ls_provider_options *po, const char *name, const char *before)
{
    ls_mutex_lock(&po->lock);
    if ((ls_options_find(po->options, name)->flags & LS_OPT_TRIGGER) == 0) {
        /* The old value was valid, so this fails only if memory is out. */
        (void)ls_options_set(po->options, name, before, LS_OPT_START, NULL, NULL);
    }
    ls_mutex_unlock(&po->lock);
}

static enum ls_rc set_pair(struct ls_provider_options *po, const struct ls_option_pair *pair,
                           struct ls_error *err)
{
    bool changed = false;
    enum ls_rc rc;

    ls_mutex_lock(&po->lock);
    char *before = strdup(ls_options_get_text(po->options, pair->name));
    rc = before != NULL
             ? ls_options_set(po->options, pair->name, pair->value, LS_OPT_RUN, &changed, err)
             : ls_error_set(err, LS_E_NOMEM, "option %s: out of memory", pair->name);
    ls_mutex_unlock(&po->lock);

    if (rc == LS_OK && changed) {
        note_unused(po->options, pair->name, pair->value);
        if (strcmp(pair->name, "debug") == 0) {
            bool on = false;
            ls_option_parse_bool(pair->value, &on);
            ls_logger_set_level(on ? LS_LOGGER_DEBUG : LS_LOGGER_INFO);
        }
        if (po->hook != NULL) {
            rc = po->hook(po->hook_ctx, pair->name, pair->value, err);
        }
        if (rc != LS_OK) {
            restore_value(po, pair->name, before);
        }
    }
    free(before);
    return rc;
}

/* Checks all pairs before the first is set, so that an invalid one changes nothing. */
static enum ls_rc check_all(struct ls_provider_options *po, const char *text, struct ls_error *err)
{
    struct ls_option_pair pair;
    enum ls_rc rc = LS_OK, next = LS_OK;

    ls_mutex_lock(&po->lock);
    while (rc == LS_OK && (next = ls_options_next_pair(&text, &pair, err)) == LS_OK) {
        rc = ls_provider_options_check_value(pair.name, pair.value, err);
        if (rc == LS_OK) {
            rc = ls_options_check(po->options, pair.name, pair.value, LS_OPT_RUN, err);
        }
    }
    ls_mutex_unlock(&po->lock);
    return rc == LS_OK && next != LS_E_NOTFOUND ? next : rc; /* not a pair at all */
}

/* The status of a job exceeds a pair. It comes alone, has nothing to unescape, and is not stored;
 * the hook checks it. Returns the option's name and the size of its value, or NULL for any other
 * text. */
static const char *find_long_request(const char *text, size_t *size)
{
    static const char name[] = "job.status";
    const size_t len = strlen(name);

    if (strncmp(text, name, len) != 0 || text[len] != '=') {
        return NULL;
    }
    *size = strcspn(text + len + 1, ";");
    const char *rest = text + len + 1 + *size;
    return rest[strspn(rest, "; ")] == '\0' && *size >= LS_OPTION_MAX_BYTES ? name : NULL;
}

static enum ls_rc pass_long_request(struct ls_provider_options *po, const char *name,
                                    const char *value, size_t size, struct ls_error *err)
{
    char *request = strndup(value, size);

    if (request == NULL) {
        return ls_error_set(err, LS_E_NOMEM, "option %s: out of memory", name);
    }
    ls_mutex_lock(&po->change_lock);
    enum ls_rc rc = po->hook != NULL ? po->hook(po->hook_ctx, name, request, err) : LS_OK;
    ls_mutex_unlock(&po->change_lock);
    free(request);
    return rc;
}

enum ls_rc ls_provider_options_set(struct ls_provider_options *po, const char *text,
                                   struct ls_error *err)
{
    struct ls_option_pair pair;
    size_t size;
    const char *name = find_long_request(text, &size);
    enum ls_rc rc;

    if (name != NULL) {
        return pass_long_request(po, name, text + strlen(name) + 1, size, err);
    }
    ls_mutex_lock(&po->change_lock);
    rc = check_all(po, text, err);
    while (rc == LS_OK && ls_options_next_pair(&text, &pair, err) == LS_OK) {
        ls_option_warn_if_repeated(po->options, &pair, text);
        rc = set_pair(po, &pair, err);
    }
    ls_mutex_unlock(&po->change_lock);
    return rc;
}

/* ---- reading ---- */

char *ls_provider_options_format(struct ls_provider_options *po)
{
    char *text;

    ls_mutex_lock(&po->lock);
    text = ls_options_format(po->options);
    ls_mutex_unlock(&po->lock);
    return text;
}

static void copy_text(char *out, size_t size, const struct ls_options *o, const char *name)
{
    snprintf(out, size, "%s", ls_options_get_text(o, name));
}

/* For a count that Galera takes at any size, and where more than the limit changes nothing. */
static uint32_t get_at_most(const struct ls_options *o, const char *name, uint32_t limit)
{
    int64_t value = ls_options_get_int(o, name);

    return value < limit ? (uint32_t)value : limit;
}

static void read_addresses(const struct ls_provider_options *po, struct ls_provider_settings *s)
{
    const struct ls_options *o = po->options;
    struct ls_address base;

    read_base_host(o, &base);
    copy_text(s->base_dir, sizeof(s->base_dir), o, "base_dir");
    copy_text(s->gcache_dir, sizeof(s->gcache_dir), o, "gcache.dir");
    copy_text(s->disabled_file, sizeof(s->disabled_file), o, "writer.disabled_file");
    snprintf(s->base_host, sizeof(s->base_host), "%s", base.host);
    copy_text(s->listen_addr, sizeof(s->listen_addr), o, "gmcast.listen_addr");
    s->base_port = (uint16_t)ls_options_get_int(o, "base_port");
    s->peer_port = po->given_port;
    s->listen_default = po->listen_default;
    if (s->base_host[0] == '\0' ||
        !ls_address_format(s->base_host,
                           po->published_port != 0 ? po->published_port : s->base_port,
                           s->advertise, sizeof(s->advertise))) {
        s->advertise[0] = '\0';
    }
}

static void read_tls(const struct ls_options *o, struct ls_provider_settings *s)
{
    s->tls = wants_tls(o);
    s->tls_dynamic = ls_options_get_bool(o, "socket.dynamic");
    s->tls_transition = s->tls && !s->tls_dynamic && ls_options_get_bool(o, "socket.transition");
    s->tls_dynamic = s->tls_dynamic || s->tls_transition;
    copy_text(s->tls_key, sizeof(s->tls_key), o, "socket.ssl_key");
    copy_text(s->tls_cert, sizeof(s->tls_cert), o, "socket.ssl_cert");
    copy_text(s->tls_ca, sizeof(s->tls_ca), o, "socket.ssl_ca");
    copy_text(s->tls_cipher, sizeof(s->tls_cipher), o, "socket.ssl_cipher");
    copy_text(s->tls_password_file, sizeof(s->tls_password_file), o, "socket.ssl_password_file");
}

static void read_sst(const struct ls_options *o, struct ls_provider_settings *out)
{
    const char *transport = ls_options_get_text(o, "sst.transport");

    out->sst_transport = strcasecmp(transport, "group") == 0    ? LS_SST_TRANSPORT_GROUP
                         : strcasecmp(transport, "script") == 0 ? LS_SST_TRANSPORT_SCRIPT
                                                                : LS_SST_TRANSPORT_AUTO;
    out->sst_timeout_us = ls_options_get_period_us(o, "sst.timeout");
    out->rejoin_by_ist = strcasecmp(ls_options_get_text(o, "rejoin.method"), "ist") == 0;
    out->rejoin_by_sst = strcasecmp(ls_options_get_text(o, "rejoin.method"), "sst") == 0;
    out->rejoin_apply_rate = ls_options_get_int(o, "rejoin.apply_rate");
    out->rejoin_copy_rate = ls_options_get_int(o, "rejoin.copy_rate");
}

static void read_log(const struct ls_provider_options *po, struct ls_provider_settings *s)
{
    const struct ls_options *o = po->options;

    s->gcache_size = ls_options_get_int(o, "gcache.size");
    s->gcache_size_given = po->size_given;
    s->log_retention_us = ls_options_get_period_us(o, "log.retention");
    s->log_retention_given = ls_options_is_set(o, "log.retention");
    s->log_disk_share = (uint8_t)ls_options_get_int(o, "log.disk_share");
    copy_text(s->log_key_file, sizeof(s->log_key_file), o, "log.key_file");
    s->log_encrypt = ls_options_get_bool(o, "log.encrypt");
}

void ls_provider_options_get(struct ls_provider_options *po, struct ls_provider_settings *out)
{
    const struct ls_options *o = po->options;

    ls_mutex_lock(&po->lock);
    read_addresses(po, out);
    read_tls(o, out);
    read_sst(o, out);
    out->format = (uint16_t)ls_options_get_int(o, "cluster.format");
    out->bootstrap_expect = (uint32_t)ls_options_get_int(o, "cluster.bootstrap_expect");
    out->transparent_given = po->transparent_given;
    out->transparent = po->transparent;
    out->other_engines = po->other_engines;
    out->weight = (uint8_t)ls_options_get_int(o, "pc.weight");
    out->segment = (uint8_t)ls_options_get_int(o, "gmcast.segment");
    out->stateless = ls_options_get_bool(o, "gcs.stateless");
    out->replica = strcasecmp(ls_options_get_text(o, "node.role"), "replica") == 0;
    (void)ls_site_parse(ls_options_get_text(o, "node.site"), out->site);
    copy_text(out->moved_to, sizeof(out->moved_to), o, "node.moved_to");
    out->compress = ls_options_get_bool(o, "socket.compression");
    read_log(po, out);
    out->log_sync_majority = strcasecmp(ls_options_get_text(o, "log.sync"), "majority") == 0;
    out->log_discard = (struct ls_gtid){.seqno = LS_SEQNO_UNDEFINED};
    (void)ls_gtid_parse(ls_options_get_text(o, "log.discard"), &out->log_discard);
    out->read_lease = strcasecmp(ls_options_get_text(o, "read.mode"), "lease") == 0;
    out->read_auto = strcasecmp(ls_options_get_text(o, "read.mode"), "auto") == 0;
    /* With log.sync=none the rule would add a sync of InnoDB to every commit. */
    out->managed = ls_options_get_bool(o, "cluster.managed") &&
                   (out->log_sync_majority || ls_options_is_set(o, "cluster.managed"));
    const char *patches = ls_options_get_text(o, "server.patches");
    out->server_patches = strcasecmp(patches, "yes") == 0  ? LS_SERVER_PATCHES_YES
                          : strcasecmp(patches, "no") == 0 ? LS_SERVER_PATCHES_NO
                                                           : LS_SERVER_PATCHES_AUTO;
    out->redo_hook = ls_options_get_bool(o, "redo.hook");
    out->commit_batching = ls_options_get_bool(o, "commit.batching");
    out->commit_early = ls_options_get_bool(o, "commit.early");
    out->ack_all = strcasecmp(ls_options_get_text(o, "ack.level"), "all") == 0;
    out->ack_applied = strcasecmp(ls_options_get_text(o, "ack.level"), "applied") == 0;
    out->fc_limit = get_at_most(o, "gcs.fc_limit", INT32_MAX);
    out->fc_backlog_limit = get_at_most(o, "fc.backlog_limit", INT32_MAX);
    out->writer_stall_us = ls_options_get_period_us(o, "writer.stall_timeout");
    out->fc_time_limit_us = ls_options_get_period_us(o, "fc.time_limit");
    out->fc_factor = ls_options_get_double(o, "gcs.fc_factor");
    out->fc_single_primary = ls_options_get_bool(o, "gcs.fc_single_primary") ||
                             ls_options_get_bool(o, "gcs.fc_master_slave");
    out->suspect_us = ls_options_get_period_us(o, "evs.suspect_timeout");
    out->inactive_us = ls_options_get_period_us(o, "evs.inactive_timeout");
    out->keepalive_us = ls_options_get_period_us(o, "evs.keepalive_period");
    out->peer_timeout_us = ls_options_get_period_us(o, "gmcast.peer_timeout");
    out->tiebreaker_wait_us = ls_options_get_period_us(o, "pc.tiebreaker_wait");
    out->wait_arbitrator = ls_options_get_bool(o, "cluster.wait_arbitrator");
    out->wait_prim = ls_options_get_bool(o, "pc.wait_prim");
    out->wait_prim_timeout_us = ls_options_get_period_us(o, "pc.wait_prim_timeout");
    out->wait_prim_timeout_given = ls_options_is_set(o, "pc.wait_prim_timeout");
    out->ignore_quorum = ls_options_get_bool(o, "pc.ignore_quorum");
    out->ignore_sb = ls_options_get_bool(o, "pc.ignore_sb");
    out->max_ws_size = ls_options_get_int(o, "repl.max_ws_size");
    out->causal_read_timeout_us = ls_options_get_period_us(o, "repl.causal_read_timeout");
    out->vote_policy = get_at_most(o, "gcs.vote_policy", UINT8_MAX);
    out->vote_upto = ls_options_get_int(o, "recovery.vote_upto");
    out->ddl_build_ahead = ls_options_get_bool(o, "ddl.build_ahead");
    out->ddl_build_min_size = ls_options_get_int(o, "ddl.build_min_size");
    out->ddl_reports_unsafe = strcasecmp(ls_options_get_text(o, "ddl.unsafe"), "report") == 0;
    out->apply_groups = ls_options_get_bool(o, "apply.groups");
    out->cert_log_conflicts = ls_options_get_bool(o, "cert.log_conflicts");
    out->cert_optimistic_pa = ls_options_get_bool(o, "cert.optimistic_pa");
    out->debug = ls_options_get_bool(o, "debug");
    ls_mutex_unlock(&po->lock);
}

bool ls_provider_options_text(struct ls_provider_options *po, const char *name, char *out,
                              size_t size)
{
    bool there;

    LS_ASSERT(size > 0);
    ls_mutex_lock(&po->lock);
    there = ls_options_find(po->options, name) != NULL && ls_options_has_value(po->options, name);
    snprintf(out, size, "%s", there ? ls_options_get_text(po->options, name) : "");
    ls_mutex_unlock(&po->lock);
    return there;
}

void ls_provider_options_each(struct ls_provider_options *po,
                              bool (*fn)(void *ctx, const struct ls_option_def *def,
                                         const char *value),
                              void *ctx)
{
    ls_mutex_lock(&po->lock);
    for (size_t i = 0; i < ls_options_count(po->options); i++) {
        const struct ls_option_def *def = ls_options_at(po->options, i);
        const char *value = ls_options_has_value(po->options, def->name)
                                ? ls_options_get_text(po->options, def->name)
                                : NULL;
        if (!fn(ctx, def, value)) {
            break;
        }
    }
    ls_mutex_unlock(&po->lock);
}
