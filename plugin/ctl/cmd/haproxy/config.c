/* See config.h. */
#include "plugin/ctl/cmd/haproxy/config.h"

#include "plugin/ctl/cli/text.h"
#include "wsrep/base/assert.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define WORD "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._:-"
#define SERVER "    server db"
#define DEFAULTS "    default-server"
#define PROXY_HEADER " send-proxy-v2"
#define SELF "abns@lockstep-"

static const char example_file[] = {
#embed "../../../../scripts/examples/haproxy-writer-follows.cfg" suffix(, 0)
};

/* As the example has them. */
static const char debian[] = "    # as in Debian's own file. These need a start as root\n"
                             "    user haproxy\n"
                             "    group haproxy\n"
                             "    chroot /var/lib/haproxy\n"
                             "    stats socket /run/haproxy/admin.sock mode 660 level admin\n"
                             "    log /dev/log local0 notice\n";
static const char rhel[] = "    # as in RHEL's own file. These need a start as root\n"
                           "    user haproxy\n"
                           "    group haproxy\n"
                           "    chroot /var/lib/haproxy\n"
                           "    stats socket /var/lib/haproxy/stats mode 600 level admin\n"
                           "    log 127.0.0.1 local2 notice\n";

const char *ls_haproxy_confinement(const char *distribution)
{
    return strcasecmp(distribution, "debian") == 0 ? debian
           : strcasecmp(distribution, "rhel") == 0 ? rhel
           : strcasecmp(distribution, "none") == 0 ? ""
                                                   : NULL;
}

bool ls_haproxy_is_word(const char *text)
{
    return text[0] != '\0' && text[strspn(text, WORD)] == '\0';
}

static int compare(const void *one, const void *other)
{
    const struct ls_haproxy_server *a = one, *b = other;
    int names = strverscmp(a->name, b->name), hosts = strcmp(a->sql.host, b->sql.host);

    return names != 0 ? names : hosts != 0 ? hosts : a->sql.port - b->sql.port;
}

static bool is_taken(const struct ls_haproxy_server *servers, size_t place)
{
    for (size_t i = 0; i < place; i++) {
        if (strcmp(servers[i].name, servers[place].name) == 0) {
            return true;
        }
    }
    return servers[place].name[0] == '\0';
}

static void order(struct ls_haproxy_server *servers, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        for (char *c = servers[i].name; *(c += strspn(c, WORD)) != '\0';) {
            *c = '_';
        }
    }
    qsort(servers, count, sizeof(*servers), compare);
    for (size_t i = 0; i < count; i++) {
        LS_AUTO char *name = ls_ctl_format("%s", servers[i].name);

        for (unsigned suffix = 2; is_taken(servers, i); suffix++) {
            snprintf(servers[i].name, sizeof(servers[i].name), "%.200s-%u", name, suffix);
        }
    }
}

static void add_servers(struct ls_ctl_buf *out, const struct ls_haproxy_server *servers,
                        size_t count)
{
    for (const struct ls_haproxy_server *s = servers; s < servers + count; s++) {
        char address[LS_HOST_SIZE + 8];

        (void)ls_address_format(s->sql.host, s->sql.port, address, sizeof(address));
        ls_ctl_buf_add(out, "    server %s %s", s->name, address);
        if (s->health_port != LS_HAPROXY_HEALTH_PORT) {
            ls_ctl_buf_add(out, " port %u", s->health_port);
        }
        ls_ctl_buf_add(out, "%s\n", s->gets_proxy_header ? PROXY_HEADER : "");
    }
}

static void add_line(struct ls_ctl_buf *out, const char *line, struct ls_haproxy_ports ports)
{
    const struct {
        const char *before, *usual;
        uint16_t port;
    } places[] = {{"bind :", "bind :3306", ports.writes},
                  {"bind :", "bind :3307", ports.reads},
                  {"bind :", "bind :8404", ports.stats},
                  {SELF, SELF "3306", ports.writes}};

    for (size_t i = 0; i < sizeof(places) / sizeof(places[0]); i++) {
        const char *at = strstr(line, places[i].usual);

        if (at != NULL) {
            ls_ctl_buf_add(out, "%.*s%s%u%s\n", (int)(at - line), line, places[i].before,
                           places[i].port, at + strlen(places[i].usual));
            return;
        }
    }
    ls_ctl_buf_add(out, "%s\n", line);
}

char *ls_haproxy_config(struct ls_haproxy_server *servers, size_t count,
                        struct ls_haproxy_ports ports, const char *confinement)
{
    const char *own = strstr(example_file, debian);

    LS_ASSERT(own != NULL);
    LS_AUTO char *example = ls_ctl_format("%.*s%s%s", (int)(own - example_file), example_file,
                                          confinement, own + strlen(debian));
    struct ls_ctl_buf out = {};
    bool in_list = false;

    order(servers, count);
    for (char *rest = example, *line; (line = strsep(&rest, "\n")) != NULL && rest != NULL;) {
        bool is_server = strncmp(line, SERVER, strlen(SERVER)) == 0;

        if (!is_server) {
            add_line(&out, line, ports);
        } else if (!in_list) {
            add_servers(&out, servers, count);
        }
        in_list = is_server;
    }
    return out.text;
}

/* HAProxy takes a new server for healthy until it has checked it, hence the weight 0. A server that
 * exists keeps its sessions. */
static void add_commands(struct ls_ctl_buf *out, const char *backend, const char *options,
                         const struct ls_haproxy_server *s, bool second_part)
{
    LS_AUTO char *id = ls_ctl_format("%s/%s", backend, s->name);
    char address[LS_HOST_SIZE + 8];

    if (second_part) {
        ls_ctl_buf_add(out, "set weight %s 1\n", id);
        return;
    }
    (void)ls_address_format(s->sql.host, s->sql.port, address, sizeof(address));
    ls_ctl_buf_add(out, "add server %s %s%s port %u weight 0%s\n", id, address, options,
                   s->health_port, s->gets_proxy_header ? PROXY_HEADER : "");
    ls_ctl_buf_add(out, "set server %s addr %s port %u\n", id, s->sql.host, s->sql.port);
    ls_ctl_buf_add(out, "enable health %s; enable server %s\n", id, id);
}

/* An added server inherits no default-server, so it gets those of the file's sections. */
char *ls_haproxy_commands(struct ls_haproxy_server *servers, size_t count, bool second_part)
{
    LS_AUTO char *example = ls_ctl_format("%s", example_file);
    const char *backend = NULL, *shared = "", *own = "";
    struct ls_ctl_buf out = {};

    order(servers, count);
    for (char *rest = example, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if (line[0] >= 'a' && strchr(line, ' ') != NULL) {
            backend = strchr(line, ' ') + 1;
            own = "";
        } else if (strncmp(line, DEFAULTS, strlen(DEFAULTS)) == 0) {
            *(backend == NULL ? &shared : &own) = line + strlen(DEFAULTS);
        } else if (strncmp(line, SERVER "1 ", strlen(SERVER "1 ")) == 0) {
            LS_AUTO char *options = ls_ctl_format("%s%s", shared, own);

            for (size_t i = 0; i < count; i++) {
                add_commands(&out, backend, options, &servers[i], second_part);
            }
        }
    }
    return out.text;
}
