/* See page_token.h. */
#include "plugin/ctl/host/page_token.h"

#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/host/machine.h"
#include "plugin/ctl/host/service.h"
#include "plugin/ctl/os/host.h"
#include "plugin/ctl/os/x509.h"

#include <stdio.h>

constexpr size_t RANDOM_BYTES = 16;

const char *ls_page_token_path(const struct ls_ctl_node *n)
{
    const char *path = ls_ctl_variable(n, "lockstep_health_token_file");

    return path[0] != '\0' ? path : LS_HEALTH_TOKEN_FILE;
}

enum ls_rc ls_page_token_store(const char *path, const char *token, struct ls_error *err)
{
    LS_AUTO char *user = ls_local_server_user();
    LS_AUTO_BUF struct ls_ctl_buf line = {};
    uint8_t bytes[RANDOM_BYTES];

    LS_TRY(token == NULL ? ls_x509_random(bytes, sizeof(bytes), err) : LS_OK);
    for (size_t i = 0; token == NULL && i < sizeof(bytes); i++) {
        ls_ctl_buf_add(&line, "%02x", bytes[i]);
    }
    ls_ctl_buf_add(&line, "%s\n", token != NULL ? token : "");
    LS_TRY(ls_host_make_dir("/etc/mysql", 0755, NULL, err));
    /* lockstep-health keeps only the group. */
    return ls_host_put_file(path, 0640, user, line.text, err);
}

/* A browser sends the fragment to no server, so no log has the token. */
char *ls_page_token_link(const struct ls_address *endpoint, const char *token)
{
    return ls_ctl_format("http://%s/ui%s%s", ls_setup_address(endpoint).text,
                         token[0] != '\0' ? "#token=" : "", token);
}
