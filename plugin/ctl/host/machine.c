/* See machine.h. */
#include "plugin/ctl/host/machine.h"

#include "gcomm/core/config.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/host/supervisor.h"
#include "plugin/ctl/host/tls_identity.h"
#include "plugin/ctl/os/host.h"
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
     "The address at which the other nodes reach this one. Default: the machine's only address, or "
     "the one from which it reaches the inviting node, and port 4567.",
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
     "For `init`: first convert the tables of other storage engines to InnoDB, all or none. "
     "`--dry-run` tries that on a copy of each. Without `cluster.transparent`, also give sequences "
     "`INCREMENT BY 0`.",
     .flag = &O.fix_schema},
    {"other-engines", "VALUE",
     "For `init`: set `cluster.other_engines`. If the server has tables outside InnoDB, a script "
     "must give this option or `--fix-schema`.",
     .text = &O.other_engines},
    {"transparent", NULL,
     "For `init`: turn `cluster.transparent` on, even if restored data had it off, and fail if "
     "that is impossible. A joining node gets its cluster's value.",
     .flag = &O.transparent},
    {"separate", NULL,
     "For `init`: go on although another cluster tries to connect to this machine, as it does to a "
     "former node. `--yes` does not answer that question.",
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
