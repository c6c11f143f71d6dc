/* See machine.h. */
#include "plugin/ctl/host/machine.h"

#include "gcomm/core/config.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/tls_places.h"
#include "plugin/ctl/host/node_files.h"
#include "plugin/ctl/host/node_options.h"
#include "plugin/ctl/host/option_edits.h"
#include "plugin/ctl/host/option_effect.h"
#include "plugin/ctl/host/supervisor.h"
#include "plugin/ctl/host/tls_identity.h"
#include "plugin/ctl/os/host.h"
#include "plugin/ctl/schema/columns.h"
#include "plugin/records/feed.h"
#include "sst/state/grastate.h"
#include "sst/state/recovery_marks.h"
#include "wsrep/base/options.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"
#include "wsrep/os/listen.h"

#include <string.h>

#define ADDRESSES_SHOWN 8
#define ADDRESSES_MAX 64

struct ls_setup_options ls_setup_options = {.provider = "/usr/lib/lockstep/liblockstep.so",
                                            .health_port = 9200};
#define O ls_setup_options

const struct ls_ctl_option ls_setup_option_table[] = {
    {"name", "NAME", "This node's name. Default: the host name, up to the first dot.",
     .text = &O.name},
    {"address", "HOST[:PORT]",
     "Where the other nodes reach this one. Default: the machine's only address, or the one "
     "towards the inviter; port 4567.",
     .text = &O.address},
    {"site", "NAME",
     "This node's `node.site`. Traffic between sites is compressed, and an SST stays within a "
     "site. Default: `default`.",
     .text = &O.site},
    {"replica", NULL,
     "For `join`: make this node a replica, which serves reads but never votes or writes.",
     .flag = &O.replica},
    {"health-port", "PORT",
     "The port of the health endpoint and the live page; HAProxy's agent-check gets the next one. "
     "0 turns both off. Default: 9200.",
     .number = &O.health_port},
    {"fix-schema", NULL,
     "For `init`: first convert the tables of other storage engines to InnoDB, and give sequences "
     "`INCREMENT BY 0`.",
     .flag = &O.fix_schema},
    {"other-engines", "VALUE",
     "For `init`: set `cluster.other_engines`. Tables outside InnoDB need this, `--fix-schema` or "
     "an answer on a terminal.",
     .text = &O.other_engines},
    {"transparent", NULL,
     "For `init`: fail if `cluster.transparent` cannot be on, and turn it on also over restored "
     "data that had it off. A joiner follows its cluster.",
     .flag = &O.transparent},
    {"separate", NULL,
     "For `init`: go on although another cluster dials this machine, as it does a former node. "
     "`--yes` does not answer that question.",
     .flag = &O.separate},
    {"provider", "FILE", "The provider. Default: `/usr/lib/lockstep/liblockstep.so`.",
     .text = &O.provider},
    LS_SETUP_START_OPTION,
    LS_SETUP_STOP_OPTION,
    {0}};

struct ls_setup_address_text ls_setup_address(const struct ls_address *a)
{
    struct ls_setup_address_text out = {""};

    ls_address_format(a->host, a->port, out.text, sizeof(out.text));
    return out;
}

const char *ls_setup_sst_method(const struct ls_setup_member *m)
{
    return m->sst_method[0] != '\0' ? m->sst_method : "mariabackup";
}

enum ls_ctl_exit ls_setup_need_root(void)
{
    LS_TRY(ls_supervisor_need_machine());
    return ls_host_is_root() ? LS_CTL_OK : ls_ctl_fail(LS_CTL_FAILED, "Run this command as root");
}

enum ls_ctl_exit ls_setup_begin(void)
{
    struct ls_error err;
    int fd;

    LS_TRY(ls_setup_need_root());
    if (O.health_port >= UINT16_MAX) {
        return ls_ctl_fail(LS_CTL_USAGE, "--health-port must be at most 65534");
    }
    char site[LS_SITE_SIZE];
    if (O.site != NULL && (O.site[0] == '\0' || !ls_site_parse(O.site, site))) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "'%s' is invalid as a site's name. Use up to %d letters, digits, '.', "
                           "'_' and '-'",
                           O.site, LS_SITE_SIZE - 1);
    }
    if (ls_file_open_dir(LS_SETUP_DIR, &fd, &err) != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s. Install Lockstep first", err.text);
    }
    enum ls_rc rc = ls_file_lock(fd, LS_SETUP_DIR, &err);
    if (rc == LS_E_BUSY) {
        return ls_ctl_fail(LS_CTL_REFUSED, "Another 'lockstepctl init' or 'join' is running on "
                                           "this machine. Nothing was changed");
    }
    return rc == LS_OK ? LS_CTL_OK : ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
}

enum ls_ctl_exit ls_setup_choose(struct ls_setup_member *m)
{
    char host_name[LS_HOST_SIZE];
    const char *name = O.name != NULL ? O.name : host_name;

    ls_host_name(host_name, sizeof(host_name));
    if (!ls_setup_is_name(name)) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "'%s' is invalid as a node's name. Give --name with up to %d letters, "
                           "digits, '.', '_' and '-'",
                           name, LS_SETUP_NAME_SIZE - 1);
    }
    ls_text_copy(m->name, sizeof(m->name), name);
    m->address = (struct ls_address){.port = LS_SETUP_PORT};
    if (O.address != NULL &&
        (ls_address_parse_setting(O.address, LS_SETUP_PORT, &m->address, NULL) != LS_OK ||
         !ls_setup_is_host(m->address.host) || m->address.port == 0)) {
        return ls_ctl_fail(LS_CTL_USAGE,
                           "--address: '%s' is not a host name or IP address, with or without a "
                           "port, at which other nodes can reach this one",
                           O.address);
    }
    return LS_CTL_OK;
}

enum ls_ctl_exit ls_setup_need_voter(const char *what)
{
    return O.replica ? ls_ctl_fail(LS_CTL_USAGE, "%s cannot be a replica. Omit --replica", what)
                     : LS_CTL_OK;
}

bool ls_setup_is_own_host(const char *host)
{
    char hosts[ADDRESSES_MAX][LS_HOST_SIZE];
    size_t count = ls_host_addresses(hosts, ADDRESSES_MAX);

    for (size_t i = 0; i < count && i < ADDRESSES_MAX; i++) {
        if (strcmp(hosts[i], host) == 0) {
            return true;
        }
    }
    return false;
}

/* With several, a guess could put replication on a public network. */
enum ls_ctl_exit ls_setup_find_host(struct ls_setup_member *m)
{
    char hosts[ADDRESSES_SHOWN][LS_HOST_SIZE];
    LS_AUTO_BUF struct ls_ctl_buf list = {};

    if (m->address.host[0] != '\0') {
        return LS_CTL_OK;
    }
    size_t count = ls_host_addresses(hosts, ADDRESSES_SHOWN);
    if (count == 1) {
        memcpy(m->address.host, hosts[0], sizeof(hosts[0]));
        return LS_CTL_OK;
    }
    for (size_t i = 0; i < count && i < ADDRESSES_SHOWN; i++) {
        ls_ctl_buf_add(&list, "%s%s", i > 0 ? ", " : "several addresses: ", hosts[i]);
    }
    return ls_ctl_fail(
        LS_CTL_USAGE,
        "This machine has %s. Give --address with the one at which the other nodes reach it",
        count > 0 ? list.text : "no network address");
}

enum ls_ctl_exit ls_setup_check_same(const struct ls_setup_member *m, const char *path)
{
    struct ls_address given;

    if ((O.name != NULL && strcmp(O.name, m->name) != 0) ||
        (O.address != NULL &&
         (ls_address_parse_setting(O.address, LS_SETUP_PORT, &given, NULL) != LS_OK ||
          strcmp(given.host, m->address.host) != 0 || given.port != m->address.port))) {
        return ls_ctl_fail(LS_CTL_REFUSED,
                           "This machine is set up as %s at %s, and nothing was changed. For "
                           "another name, edit %s; for another address, run 'lockstepctl move'",
                           m->name, ls_setup_address(&m->address).text, path);
    }
    return LS_CTL_OK;
}

enum ls_ctl_exit ls_setup_check_port(uint16_t port, const char *advice)
{
    struct ls_error err;
    uint16_t bound;
    int fd = -1;
    enum ls_rc rc = ls_listen_open("", port, 1, &fd, &bound, &err);

    ls_listen_close(fd);
    if (rc == LS_E_EXISTS) {
        return ls_ctl_fail(LS_CTL_REFUSED, "Port %u is in use, and nothing was changed. %s", port,
                           advice);
    }
    return rc == LS_OK ? LS_CTL_OK : ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
}

enum ls_ctl_exit ls_setup_failed(const struct ls_error *err)
{
    if (err->code == LS_E_INTERRUPTED) {
        return ls_ctl_fail(LS_CTL_STOPPED, "Interrupted. Repeat the command to finish");
    }
    return ls_ctl_fail(err->code == LS_E_TIMEOUT ? LS_CTL_PROBLEM : LS_CTL_FAILED,
                       "%s. Then repeat this command", err->text);
}

bool ls_setup_go_ahead(enum ls_ctl_exit *code)
{
    ls_ctl_common.yes = true;
    return ls_ctl_confirm(code, "Go ahead?");
}

void ls_setup_show_file(const char *text)
{
    while (ls_ctl_common.dry_run && *text != '\0') {
        size_t size = strcspn(text, "\n");

        ls_ctl_say(LS_CTL_DIM, "%s%.*s", size > 0 ? "       " : "", (int)size, text);
        text += size + (text[size] == '\n');
    }
}

static json_t *schema_findings;

void ls_setup_add_findings(json_t *findings)
{
    schema_findings = findings;
}

void ls_setup_print_result(const struct ls_setup_member *m, const char *path, bool changed)
{
    ls_ctl_print_json(json_pack("{s:o,s:o,s:o,s:s,s:b,s:b,s:O*}", "cluster",
                                ls_ctl_json_text(m->cluster), "node", ls_ctl_json_text(m->name),
                                "address", ls_ctl_json_text(ls_setup_address(&m->address).text),
                                "file", path, "changed", changed, "dry_run", ls_ctl_common.dry_run,
                                "findings", schema_findings));
}

/* ---- the files of a former cluster ---- */

/* What is to stay is first written to a file that the server reads before the
 * node's own, so an interruption loses no setting. */

#define KEPT_NAME "61-lockstep-kept.cnf"
#define KEPT_BYTES_MAX (1 << 20)
#define SETTINGS                                                                                   \
    "wsrep-on wsrep-provider wsrep-provider-options wsrep-cluster-name "                           \
    "wsrep-cluster-address wsrep-node-name wsrep-node-address wsrep-node-incoming-address "        \
    "wsrep-sst-method wsrep-sst-auth wsrep-sst-donor wsrep-sst-receive-address"
#define PROVIDER_OPTIONS                                                                           \
    "base_host base_port gmcast.listen_addr ist.recv_addr ist.recv_bind log.discard node.role"

struct plan {
    char *kept_path;
    struct ls_ctl_buf kept;
    struct ls_option_edits edits;
};

static void free_plan(struct plan *p)
{
    free(p->kept_path);
    ls_ctl_buf_free(&p->kept);
    ls_option_edits_free(&p->edits);
}

bool ls_former_data_is_restored(void)
{
    LS_AUTO char *datadir = ls_ctl_default_datadir();
    struct ls_saved_state *saved = NULL;
    struct ls_saved_state_found found;
    struct ls_error ignored;
    bool is_new = ls_recovery_mark_is_set(datadir, LS_MARK_RESTORED) &&
                  !ls_grastate_sst_interrupted(datadir) &&
                  ls_saved_state_open(datadir, &saved, &found, &ignored) == LS_OK &&
                  found.state.safe_to_bootstrap && found.state.position.seqno == LS_FEED_NEW_SEQNO;

    ls_saved_state_close(saved);
    return is_new;
}

/* The node's own file goes as a whole, so its other settings are kept. */
static void sort_setting(const struct ls_ctl_setting *s, void *ctx)
{
    struct plan *p = ctx;
    bool is_own = ls_file_is_same(s->path, ls_setup_settings_path());

    if (!ls_ctl_is_server_group(s->group) || ls_file_is_same(s->path, p->kept_path)) {
        return;
    }
    if (ls_is_among(s->name, SETTINGS)) {
        if (!is_own) {
            ls_option_edits_set(&p->edits, s, NULL);
        }
    } else if (is_own && strncmp(s->name, "lockstep-", strlen("lockstep-")) != 0 &&
               (s->value == NULL || (strcmp(s->value, "lockstep_status") != 0 &&
                                     strstr(s->value, LS_SETUP_SQL_TLS_DIR) == NULL))) {
        ls_ctl_buf_add(&p->kept, "loose-%s%s", s->name, s->value != NULL ? " = " : "");
        if (s->value != NULL) {
            ls_option_add_value(&p->kept, s->value);
        }
        ls_ctl_buf_add(&p->kept, "\n");
    }
}

static void keep_provider_options(struct plan *p)
{
    LS_AUTO char *all = ls_ctl_server_setting("wsrep-provider-options");
    LS_AUTO char *options = ls_setup_settings_keep_options(all);
    LS_AUTO_BUF struct ls_ctl_buf kept = {};
    struct ls_option_pair pair;

    for (const char *at = options, *from = at; ls_options_next_pair(&at, &pair, NULL) == LS_OK;
         from = at) {
        if (!ls_is_among(pair.name, PROVIDER_OPTIONS)) {
            ls_ctl_buf_bytes(&kept, from, (size_t)(at - from));
        }
    }
    if (kept.size > 0) {
        ls_setup_settings_add(&p->kept, "wsrep_provider_options", kept.text);
    }
}

static enum ls_rc write_kept(const struct plan *p, struct ls_error *err)
{
    LS_AUTO char *before = NULL;
    size_t size;

    if (ls_file_exists(p->kept_path)) {
        LS_TRY(ls_file_read_small(p->kept_path, KEPT_BYTES_MAX, &before, &size, err));
    }
    LS_AUTO char *text = ls_ctl_format(
        "%s\n[mysqld]\n%s",
        before != NULL ? before : "# Settings that lockstepctl has kept from a former cluster.",
        p->kept.text);
    return ls_host_put_file(p->kept_path, 0644, NULL, text, err);
}

static void show(const struct plan *p, const char *own, const char *retired)
{
    ls_ctl_say(LS_CTL_BOLD, "The option files have the settings of a former cluster. First:");
    for (size_t i = 0; i < p->edits.count; i++) {
        const struct ls_option_edit *e = &p->edits.items[i];

        ls_ctl_say(LS_CTL_PLAIN, "  - Comment out %s in %s, line %d", e->name, e->path, e->line);
    }
    if (ls_file_exists(own)) {
        ls_ctl_say(LS_CTL_PLAIN, "  - Rename %s to %s", own, retired);
    }
    if (p->kept.size > 0) {
        ls_ctl_say(LS_CTL_PLAIN, "  - Keep what still applies in %s", p->kept_path);
        ls_setup_show_file(p->kept.text);
    }
}

bool ls_former_retire(const char *command, enum ls_ctl_exit *code)
{
    const char *own = ls_setup_settings_path();
    LS_AUTO char *retired = ls_ctl_format("%s.former", own);
    LS_AUTO_BY(free_plan)
    struct plan p = {.kept_path =
                         ls_ctl_format("%.*s/" KEPT_NAME, (int)(strrchr(own, '/') - own), own),
                     .edits.command = command};
    struct ls_error err;

    if ((*code = ls_setup_effect_check_others(true)) != LS_CTL_OK) {
        return false;
    }
    enum ls_rc rc = ls_ctl_option_files_read(sort_setting, &p, &err);
    if (rc == LS_OK && (p.edits.count > 0 || ls_file_exists(own))) {
        keep_provider_options(&p);
        show(&p, own, retired);
        if ((ls_ctl_common.dry_run || ls_setup_effect_is_node()) &&
            !ls_ctl_confirm(code, "Give that cluster up on this machine?")) {
            return false;
        }
        rc = p.kept.size > 0 ? write_kept(&p, &err) : LS_OK;
        rc = rc != LS_OK ? rc : ls_option_edits_apply(&p.edits, &err);
        rc = rc != LS_OK || !ls_file_exists(own) ? rc : ls_file_rename(own, retired, &err);
    }
    *code = rc != LS_OK ? ls_setup_failed(&err) : LS_CTL_OK;
    return rc == LS_OK;
}
