/* Finds and replaces an IP address in settings; see address_options.h. */
#include "plugin/ctl/host/address_options.h"

#include "plugin/ctl/cli/option_file.h"
#include "plugin/ctl/cli/output.h"
#include "plugin/ctl/cli/text.h"
#include "plugin/ctl/host/option_place.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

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

bool ls_setup_may_hold_address(const char *name)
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

char *ls_setup_readdress(const char *text, const struct ls_address *from,
                         const struct ls_address *to)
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

static void note(const struct ls_ctl_setting *s, void *ctx)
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

    if (strcmp(from->host, to->host) != 0 && ls_ctl_option_files_read(note, &o, &err) != LS_OK) {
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
