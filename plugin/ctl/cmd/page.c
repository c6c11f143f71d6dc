/* lockstepctl page. */
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cluster/cluster.h"
#include "plugin/ctl/cluster/members.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/page_token.h"
#include "plugin/ctl/host/server.h"
#include "plugin/ctl/os/input.h"
#include "wsrep/base/text.h"
#include "wsrep/os/file.h"

#include <string.h>

#define HEALTH_PORT 9200
constexpr size_t INPUT_MAX_BYTES = 4096;

static bool renews, takes_input;

static const struct ls_ctl_option options[] = {
    {"new-token", NULL, "First replace this node's token by a new one.", .flag = &renews},
    {"set-token", NULL,
     "First replace this node's token by the one on standard input, which may be a whole link.",
     .flag = &takes_input},
    {0}};

static enum ls_rc take_input(const char *path, struct ls_error *err)
{
    LS_AUTO char *text = NULL;
    size_t size;

    LS_TRY(ls_service_read_input("/dev/stdin", INPUT_MAX_BYTES, &text, &size, err));
    char *mark = strstr(text, "#token=");
    const char *token = ls_text_unquote(ls_text_trim(mark != NULL ? strchr(mark, '=') + 1 : text));
    if (!ls_health_token_is_valid(token)) {
        return ls_error_set(err, LS_E_INVAL,
                            "The input has no token, and nothing was changed. Give it the output "
                            "of 'lockstepctl page' on another node");
    }
    return ls_page_token_store(path, token, err);
}

/* A server that takes no SQL has its page too. */
static struct ls_address endpoint_of(const struct ls_ctl_node *n)
{
    int64_t port = ls_ctl_json_number(n->variables, "lockstep_health_port", 0);
    LS_AUTO_MEMBERS members = ls_ctl_members_of(n);
    struct ls_address at;

    LS_EACH_MEMBER (m, &members) { /* which has the port of a daemon */
        port = m->self && port == 0 ? ls_ctl_json_number(m->row, "health_port", 0) : port;
    }
    if (ls_address_parse_setting(ls_ctl_variable(n, "wsrep_node_address"), 0, &at, NULL) != LS_OK ||
        !ls_setup_is_host(at.host)) {
        ls_text_copy(at.host, sizeof(at.host), "localhost");
    }
    at.port = port > 0 ? (uint16_t)port : HEALTH_PORT;
    return at;
}

static enum ls_ctl_exit run(const struct ls_ctl_list *arguments)
{
    LS_AUTO_NODE struct ls_ctl_node *n = ls_ctl_first_node();
    char token[LS_HEALTH_TOKEN_SIZE];
    struct ls_error err;

    if (renews && takes_input) {
        return ls_ctl_fail(LS_CTL_USAGE, "Give either --new-token or --set-token");
    }
    LS_TRY(ls_local_server_need_local(n));
    (void)ls_ctl_connect(n);
    const char *path = ls_page_token_path(n);
    if (renews && ls_ctl_status_number(n, "wsrep_cluster_size", 1) > 1) {
        ls_ctl_warn("The other nodes keep their token, and show no names for the new one. Give "
                    "this command's output to 'lockstepctl page --set-token' on each");
    }
    if ((renews && ls_page_token_store(path, NULL, &err) != LS_OK) ||
        (takes_input && take_input(path, &err) != LS_OK)) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s", err.text);
    }
    const enum ls_rc rc = ls_health_token_read(path, token, &err);
    if (rc != LS_OK) {
        return ls_ctl_fail(LS_CTL_FAILED, "%s. %s", err.text,
                           rc == LS_E_NOTFOUND || rc == LS_E_INVAL
                               ? "Run 'lockstepctl page --new-token' on one node, and give its "
                                 "output to 'lockstepctl page --set-token' on each other"
                               : "Run this command as root");
    }
    const struct ls_address at = endpoint_of(n);
    LS_AUTO char *link = ls_page_token_link(&at, token);
    ls_ctl_say(LS_CTL_PLAIN, "%s", link);
    ls_ctl_print_json(
        json_pack("{s:s, s:s, s:o}", "link", link, "token", token, "file", ls_ctl_json_text(path)));
    return LS_CTL_OK;
}

const struct ls_ctl_command ls_ctl_page_command = {
    .name = "page",
    .summary = "Print the link to this node's live page, with its token",
    .description = "Run it as root on the node. Without the token, the health endpoint shows no "
                   "name of a database, table or account.\n\n"
                   "All nodes should have the same token, so `init` creates it and `join` copies "
                   "it. A new token takes effect at once. The JSON has `link`, `token` and `file`.",
    .options = options,
    .flags = LS_CTL_CONNECTS,
    .run = run,
};
