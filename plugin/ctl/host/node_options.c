/* See node_options.h. */
#include "plugin/ctl/host/node_options.h"

#include "gcomm/options/cluster_url.h"
#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/admin_login.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/cluster/tls_places.h"
#include "plugin/ctl/host/option_edits.h"
#include "plugin/ctl/host/tls_identity.h"
#include "plugin/ctl/host/unpatched_settings.h"
#include "plugin/ctl/os/host.h"
#include "plugin/records/encryption.h"
#include "wsrep/base/alloc.h"
#include "wsrep/base/hash.h"
#include "wsrep/base/options.h"
#include "wsrep/base/text.h"
#include "wsrep/os/cipher.h"
#include "wsrep/os/file.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define LINE "%-32s = %s\n"

/* ---- settings with the node's address ---- */

/* Finds and replaces an IP address in settings. */

static const char *const names[] = {"wsrep-provider-options", "wsrep-node-incoming-address",
                                    "wsrep-sst-receive-address", "bind-address"};
#define NAME_COUNT (sizeof(names) / sizeof(names[0]))

static size_t index_of(const char *name)
{
    size_t i = 0;

    while (i < NAME_COUNT && strcmp(names[i], name) != 0) {
        i++;
    }
    return i;
}

/* name is as in struct ls_ctl_setting. */
static bool may_hold_address(const char *name)
{
    return index_of(name) < NAME_COUNT;
}

static bool is_ipv6(const char *host)
{
    return strchr(host, ':') != NULL;
}

static bool continues(char c, const char *host)
{
    return isalnum((unsigned char)c) || c == '.' || (c == ':' && is_ipv6(host));
}

/* The next place from `at` on where the whole IP address stands; NULL if there is none. */
static const char *find_host(const char *text, const char *at, const char *host)
{
    for (; ls_address_is_numeric(host) && (at = strstr(at, host)) != NULL; at++) {
        if ((at == text || !continues(at[-1], host)) && !continues(at[strlen(host)], host)) {
            return at;
        }
    }
    return NULL;
}

/* The text with the host of `to` for the IP address of `from`, and with its port where that of
 * `from` follows. For free(). */
static char *readdress(const char *text, const struct ls_address *from, const struct ls_address *to)
{
    const char *bracket = is_ipv6(from->host) ? "]" : "", *rest = text;
    LS_AUTO char *port = ls_ctl_format("%s:%u", bracket, from->port);
    struct ls_ctl_buf out = {};

    for (const char *at; (at = find_host(text, rest, from->host)) != NULL;) {
        ls_ctl_buf_add(&out, "%.*s%s", (int)(at - rest), rest, to->host);
        rest = at + strlen(from->host);
        if (strncmp(rest, port, strlen(port)) == 0 && !isdigit((unsigned char)rest[strlen(port)])) {
            ls_ctl_buf_add(&out, "%s:%u", bracket, to->port);
            rest += strlen(port);
        }
    }
    ls_ctl_buf_add(&out, "%s", rest);
    return out.text;
}

struct obstacles {
    const char *host;
    bool same_kind;
    char *places[NAME_COUNT];
};

static void note_address(const struct ls_ctl_setting *s, void *ctx)
{
    struct obstacles *o = ctx;
    size_t i = index_of(s->name);

    if (i < NAME_COUNT && ls_ctl_is_server_group(s->group)) {
        bool stays = s->value != NULL && find_host(s->value, s->value, o->host) != NULL &&
                     !(o->same_kind && strcmp(s->path, ls_setup_settings_path()) == 0);

        free(o->places[i]);
        o->places[i] = stays ? ls_ctl_format("%s in %s, line %d", s->name, s->path, s->line) : NULL;
    }
}

enum ls_ctl_exit ls_setup_readdress_check(const struct ls_address *from,
                                          const struct ls_address *to)
{
    struct obstacles o = {.host = from->host,
                          .same_kind = is_ipv6(from->host) == is_ipv6(to->host)};
    LS_AUTO_BUF struct ls_ctl_buf all = {};
    struct ls_error err;
    enum ls_ctl_exit code = LS_CTL_OK;

    if (strcmp(from->host, to->host) != 0 &&
        ls_ctl_option_files_read(note_address, &o, &err) != LS_OK) {
        code = ls_ctl_fail(LS_CTL_USAGE, "%s", err.text);
    }
    for (size_t i = 0; i < NAME_COUNT; i++) {
        if (o.places[i] != NULL) {
            ls_ctl_buf_add(&all, "%s%s", all.size > 0 ? "; " : "", o.places[i]);
        }
        free(o.places[i]);
    }
    if (code == LS_CTL_OK && all.size > 0) {
        code = ls_ctl_fail(LS_CTL_REFUSED,
                           "Nothing was changed, because the old address %s is also set by %s. Put "
                           "the new one there, and repeat this command",
                           from->host, all.text);
    }
    return code;
}

/* ---- reading ---- */

struct found {
    struct ls_setup_settings settings;
    char *cluster_address;
    int address_line, node_address_line, bootstrap_line;
    int holders[16]; /* other lines that may have the node's address */
    size_t holder_count;
    /* What edit_line() changes: */
    bool ends_bootstrap;
    const char *new_peers;
    const struct ls_address *new_address;
};

static void free_found(struct found *f)
{
    free(f->cluster_address);
}

static void note(const struct ls_ctl_setting *s, void *ctx)
{
    struct found *f = ctx;
    struct ls_setup_member *m = &f->settings.member;
    const char *value = s->value != NULL ? s->value : "";

    if (strcmp(s->path, ls_setup_settings_path()) != 0) {
        return;
    }
    if (may_hold_address(s->name) && f->holder_count < sizeof(f->holders) / sizeof(f->holders[0])) {
        f->holders[f->holder_count++] = s->line;
    }
    if (!ls_ctl_is_server_group(s->group)) {
        return;
    }
    if (strcmp(s->name, "wsrep-cluster-name") == 0) {
        ls_text_copy(m->cluster, sizeof(m->cluster), value);
    } else if (strcmp(s->name, "wsrep-node-name") == 0) {
        ls_text_copy(m->name, sizeof(m->name), value);
    } else if (strcmp(s->name, "wsrep-node-address") == 0) {
        (void)ls_address_parse_setting(value, LS_SETUP_PORT, &m->address, NULL);
        f->node_address_line = s->line;
    } else if (strcmp(s->name, "wsrep-cluster-address") == 0) {
        free(f->cluster_address);
        f->cluster_address = ls_ctl_format("%s", value);
        f->address_line = s->line;
    } else if (strcmp(s->name, "wsrep-new-cluster") == 0) {
        f->settings.bootstraps = true;
        f->bootstrap_line = s->line;
    }
}

static enum ls_rc find(struct found *f, struct ls_error *err)
{
    const char *path = ls_setup_settings_path();
    const struct ls_setup_member *m = &f->settings.member;

    f->settings.exists = true;
    enum ls_rc rc = ls_ctl_option_file_read(path, note, f, err);
    if (rc == LS_OK && (m->cluster[0] == '\0' || m->name[0] == '\0' || m->address.host[0] == '\0' ||
                        f->cluster_address == NULL)) {
        return ls_error_set(err, LS_E_INVAL,
                            "%s must set wsrep_cluster_name, wsrep_cluster_address, "
                            "wsrep_node_name and wsrep_node_address",
                            path);
    }
    return rc;
}

enum ls_rc ls_setup_settings_read(struct ls_setup_settings *out, struct ls_error *err)
{
    LS_AUTO_BY(free_found) struct found f = {};
    enum ls_rc rc = ls_file_exists(ls_setup_settings_path()) ? find(&f, err) : LS_OK;

    *out = f.settings;
    return rc;
}

/* ---- a new file ---- */

void ls_setup_settings_add(struct ls_ctl_buf *b, const char *name, const char *value)
{
    ls_ctl_buf_add(b, "%-32s = ", name);
    ls_option_add_value(b, value);
    ls_ctl_buf_add(b, "\n");
}

void ls_setup_settings_add_heading(struct ls_ctl_buf *b)
{
    ls_ctl_buf_add(
        b, "# Do not move this file aside or delete it: the server would start without the "
           "commits that only\n"
           "# the write-set log has. To leave the cluster, run 'lockstepctl standalone'.\n#\n");
    ls_ctl_buf_add(b, "# Makes this server a node of a Lockstep cluster. Written by lockstepctl, "
                      "which keeps your changes.\n"
                      "# The settings are explained in "
                      "/usr/share/doc/lockstep/docs/operating/install.md.\n");
}

char *ls_setup_settings_keep_options(const char *options)
{
    struct ls_ctl_buf kept = {};
    struct ls_option_pair pair;

    ls_ctl_buf_add(&kept, "%s", "");
    for (const char *at = options, *from = at;
         at != NULL && ls_options_next_pair(&at, &pair, NULL) == LS_OK; from = at) {
        if (strncmp(pair.name, "socket.ssl", strlen("socket.ssl")) == 0 ||
            strcmp(pair.name, "socket.dynamic") == 0 || strcmp(pair.name, "sst.transport") == 0 ||
            strcmp(pair.name, "socket.transition") == 0 ||
            (strcmp(pair.name, "cluster.transparent") == 0 && ls_setup_options.transparent) ||
            (strcmp(pair.name, "node.role") == 0 && ls_setup_options.replica) ||
            (strcmp(pair.name, "node.site") == 0 && ls_setup_options.site != NULL)) {
            continue;
        }
        from += strspn(from, "; ");
        ls_ctl_buf_add(&kept, "%.*s%s", (int)(at - from), from, at[-1] != ';' ? ";" : "");
    }
    return kept.text;
}

static char *provider_options(const char *own)
{
    LS_AUTO char *others = ls_ctl_server_setting("wsrep-provider-options");
    LS_AUTO char *kept = ls_setup_settings_keep_options(others);
    struct ls_ctl_buf all = {};

    ls_ctl_buf_add(&all, "%s", kept);
    if (ls_setup_options.replica) {
        ls_ctl_buf_add(&all, "node.role=replica;");
    }
    if (ls_setup_options.site != NULL) {
        ls_ctl_buf_add(&all, "node.site=%s;", ls_setup_options.site);
    }
    ls_ctl_buf_add(&all,
                   "%ssocket.ssl_key=" LS_SETUP_NODE_TLS_DIR "/key.pem;"
                   "socket.ssl_cert=" LS_SETUP_NODE_TLS_DIR "/cert.pem;"
                   "socket.ssl_ca=" LS_SETUP_NODE_TLS_DIR "/ca.pem;sst.transport=group",
                   own);
    return all.text;
}

/* The value of wsrep_node_address, which leaves the default port out. */
static struct ls_setup_address_text node_address(const struct ls_address *address)
{
    struct ls_setup_address_text own = ls_setup_address(address);

    if (address->port == LS_SETUP_PORT) {
        *strrchr(own.text, ':') = '\0';
    }
    return own;
}

void ls_setup_settings_add_cluster(struct ls_ctl_buf *b, const struct ls_setup_member *m,
                                   const char *url, const char *provider, const char *options)
{
    LS_AUTO char *all = provider_options(options);

    ls_setup_settings_add(b, "wsrep_cluster_name", m->cluster);
    ls_setup_settings_add(b, "wsrep_cluster_address", url);
    ls_setup_settings_add(b, "wsrep_node_name", m->name);
    ls_setup_settings_add(b, "wsrep_node_address", node_address(&m->address).text);
    ls_ctl_buf_add(b, "\n# Replication and SST use TLS, on one port.\n" LINE, "wsrep_on", "ON");
    ls_setup_settings_add(b, "wsrep_provider", provider);
    ls_setup_settings_add(b, "wsrep_provider_options", all);
}

void ls_setup_settings_add_sst(struct ls_ctl_buf *b, const struct ls_setup_member *m)
{
    ls_ctl_buf_add(b, LINE LINE, "wsrep_sst_method", ls_setup_sst_method(m), "wsrep_sst_auth",
                   "mysql:");
}

void ls_setup_settings_add_access(struct ls_ctl_buf *b, const struct ls_setup_member *m,
                                  bool with_plugin)
{
    LS_AUTO char *bound = ls_ctl_server_setting("bind-address");

    if (bound != NULL && ls_address_is_loopback(bound)) {
        ls_ctl_buf_add(b, "\n# For clients, and for lockstepctl on the other nodes.\n" LINE,
                       "bind_address", strchr(m->address.host, ':') != NULL ? "*" : "0.0.0.0");
    }
    if (with_plugin || ls_setup_options.health_port > 0) {
        ls_ctl_buf_add(b, "\n# Status variables, health checks and the live page.\n");
    }
    if (with_plugin) {
        ls_ctl_buf_add(b, LINE, "plugin_load_add", "lockstep_status");
    }
    if (ls_setup_options.health_port > 0) {
        ls_ctl_buf_add(b, "%-32s = %d\n%-32s = %d\n", "loose_lockstep_health_port",
                       (int)ls_setup_options.health_port, "loose_lockstep_health_agent_port",
                       (int)ls_setup_options.health_port + 1);
    }
}

/* At its start, a node disables the events that were created under another server_id. With a binary
 * log the id is part of each GTID, and is left to the operator. */
static void add_server_id(struct ls_ctl_buf *b, const struct ls_setup_member *m)
{
    LS_AUTO char *id = ls_ctl_server_setting("server-id");
    LS_AUTO char *binlog = ls_ctl_server_setting("log-bin");
    const struct ls_setup_address_text own = ls_setup_address(&m->address);

    if (id == NULL && binlog == NULL) {
        uint64_t hash = ls_hash128_seeded(own.text, strlen(own.text), 0).lo;
        ls_ctl_buf_add(
            b, "\n# Its own, so that it does not run the events of its donor too.\n%-32s = %u\n",
            "server_id", (unsigned)(2 + hash % (INT32_MAX - 2)));
    }
}

/* What makes a node behave as a single server does, unless the operator has chosen. */
static void add_single_server(struct ls_ctl_buf *b)
{
    LS_AUTO char *waits = ls_ctl_server_setting("wsrep-sync-wait");
    LS_AUTO char *trusts = ls_ctl_server_setting("log-bin-trust-function-creators");
    LS_AUTO char *binlog = ls_ctl_server_setting("log-bin");

    if (waits == NULL) {
        ls_ctl_buf_add(b, "\n# A read sees the commits of all nodes.\n" LINE, "wsrep_sync_wait",
                       "1");
    }
    if (trusts == NULL && binlog == NULL) {
        ls_ctl_buf_add(b, "\n# A trigger needs no SUPER, as on any server without log_bin.\n" LINE,
                       "log_bin_trust_function_creators", "ON");
    }
}

static void add_complete_binlog(struct ls_ctl_buf *b)
{
    LS_AUTO char *binlog = ls_ctl_server_setting("log-bin");
    LS_AUTO char *updates = ls_ctl_server_setting("log-slave-updates");

    if (binlog != NULL && (updates == NULL || !ls_setting_is_on(updates))) {
        ls_ctl_buf_add(b, "\n" LS_SETUP_BINLOG_COMMENT LINE, "log_slave_updates", "ON");
    }
}

char *ls_setup_settings_text(const struct ls_setup_member *m, const char *peers, bool bootstraps)
{
    LS_AUTO char *url = ls_ctl_format("gcomm://%s", peers);
    struct ls_ctl_buf b = {};

    ls_setup_settings_add_heading(&b);
    ls_ctl_buf_add(&b, LS_SETUP_SCRIPT_GROUP LINE, "ssl-mode", "DISABLED");
    ls_setup_secrecy_add_sockopt(&b);
    ls_ctl_buf_add(&b, "\n[mysqld]\n");
    if (bootstraps) {
        ls_ctl_buf_add(&b, "wsrep_new_cluster # until 'lockstepctl init' has finished\n");
    }
    ls_setup_settings_add_cluster(&b, m, url, ls_setup_options.provider,
                                  ls_setup_secrecy_log_option());
    ls_setup_settings_add_sst(&b, m);
    ls_setup_secrecy_add_receiver(&b);
    ls_ctl_buf_add(&b, "\n" LINE LINE LINE LINE, "binlog_format", "ROW", "default_storage_engine",
                   "InnoDB", "innodb_autoinc_lock_mode", "2", "wsrep_ignore_apply_errors", "3");
    if (!ls_unpatched_add_settings(&b)) {
        ls_ctl_buf_add(&b, "\n# The write-set log makes commits durable.\n" LINE,
                       "innodb_flush_log_at_trx_commit", "0");
    }
    add_complete_binlog(&b);
    add_single_server(&b);
    if (!bootstraps) {
        add_server_id(&b, m);
    }
    LS_AUTO char *appliers = ls_ctl_server_setting("wsrep-slave-threads");
    if (appliers == NULL) {
        ls_ctl_buf_add(&b, "\n# Appliers.\n" LINE, "wsrep_slave_threads", "4");
    }
    ls_setup_secrecy_add_certificate(&b);
    ls_setup_settings_add_access(&b, m, true);
    return b.text;
}

/* ---- edits ---- */

static char *edit_line(const struct ls_option_line *l, void *ctx)
{
    const struct found *f = ctx;

    if (f->ends_bootstrap && l->number == f->bootstrap_line) {
        return ls_ctl_format("%s", "");
    }
    if (f->new_peers != NULL && l->number == f->address_line) {
        return ls_ctl_format("%-32s = gcomm://%s%s%s", "wsrep_cluster_address", f->new_peers,
                             f->cluster_address + strcspn(f->cluster_address, "?"), l->ending);
    }
    if (f->new_address != NULL && l->number == f->node_address_line) {
        return ls_ctl_format("%-32s = %s%s", "wsrep_node_address",
                             node_address(f->new_address).text, l->ending);
    }
    for (size_t i = 0; f->new_address != NULL && i < f->holder_count; i++) {
        if (l->number == f->holders[i]) {
            LS_AUTO char *moved = readdress(l->text, &f->settings.member.address, f->new_address);

            return ls_ctl_format("%s%s", moved, l->ending);
        }
    }
    return NULL;
}

enum ls_rc ls_setup_settings_end_bootstrap(struct ls_error *err)
{
    LS_AUTO_BY(free_found) struct found f = {};
    enum ls_rc rc = find(&f, err);

    f.ends_bootstrap = true;
    return rc != LS_OK ? rc : ls_option_file_rewrite(ls_setup_settings_path(), edit_line, &f, err);
}

void ls_setup_peers_add(struct ls_ctl_buf *peers, const char *address)
{
    struct ls_address a;
    size_t count = 0;

    if (ls_address_parse_setting(address, LS_SETUP_PORT, &a, NULL) != LS_OK ||
        !ls_setup_is_host(a.host)) {
        return;
    }
    LS_AUTO char *list = ls_ctl_format(",%s,", ls_ctl_buf_text(peers));
    LS_AUTO char *entry = ls_ctl_format(",%s,", ls_setup_address(&a).text);
    for (const char *at = list + 1; (at = strchr(at, ',')) != NULL; at++) {
        count++;
    }
    if (strstr(list, entry) == NULL && count < LS_URL_MAX_PEERS) {
        ls_ctl_buf_add(peers, "%s%s", peers->size > 0 ? "," : "", ls_setup_address(&a).text);
    }
}

void ls_setup_peers_add_members(struct ls_ctl_buf *peers, const struct ls_ctl_node *n)
{
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);

    LS_EACH_MEMBER (member, &members) {
        if (!member->arbitrator) {
            ls_setup_peers_add(peers, member->group_address);
        }
    }
}

static enum ls_rc add_url(struct ls_ctl_buf *peers, const char *text, struct ls_error *err)
{
    LS_AUTO struct ls_cluster_url *url = ls_alloc(sizeof(*url));
    enum ls_rc rc = ls_cluster_url_parse(text, url, err);

    for (size_t i = 0; rc == LS_OK && i < url->count; i++) {
        ls_setup_peers_add(peers, url->peers[i]);
    }
    return rc;
}

enum ls_rc ls_setup_peers_add_listed(struct ls_ctl_buf *peers, struct ls_error *err)
{
    LS_AUTO_BY(free_found) struct found f = {};

    LS_TRY(find(&f, err));
    return add_url(peers, f.cluster_address, err);
}

enum ls_rc ls_setup_settings_add_peers(const char *peers, bool *changed, struct ls_error *err)
{
    LS_AUTO char *more = ls_ctl_format("gcomm://%s", peers);
    LS_AUTO_BUF struct ls_ctl_buf all = {};
    LS_AUTO_BY(free_found) struct found f = {};
    enum ls_rc rc = find(&f, err);

    rc = rc != LS_OK ? rc : add_url(&all, f.cluster_address, err);
    size_t before = all.size;
    rc = rc != LS_OK ? rc : add_url(&all, more, err);
    *changed = rc == LS_OK && all.size != before;
    f.new_peers = all.text;
    return *changed && !ls_ctl_common.dry_run
               ? ls_option_file_rewrite(ls_setup_settings_path(), edit_line, &f, err)
               : rc;
}

enum ls_rc ls_setup_settings_move(const struct ls_address *to, const char *peers,
                                  struct ls_error *err)
{
    LS_AUTO_BY(free_found) struct found f = {.new_peers = peers, .new_address = to};

    LS_TRY(find(&f, err));
    return ls_option_file_rewrite(ls_setup_settings_path(), edit_line, &f, err);
}

/* ---- settings that keep the data from outsiders ---- */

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
