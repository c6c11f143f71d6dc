/* Follows wsrep_sst_mariabackup and wsrep_sst_rsync of MariaDB 10.11 to 12.3: see script.h. */
#include "sst/transport/script.h"

#include "wsrep/base/alloc.h"
#include "wsrep/base/assert.h"
#include "wsrep/os/file.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define HOST_PORT_SIZE (LS_HOST_SIZE + 16)
constexpr size_t VALUE_SIZE = 256; /* longer values are only tested for being set */

enum ls_script_method ls_script_method_of(const char *name)
{
    if (strcmp(name, "mariabackup") == 0 || strcmp(name, "mariadb-backup") == 0) {
        return LS_SCRIPT_MARIABACKUP;
    }
    return strcmp(name, "rsync") == 0 || strcmp(name, "rsync_wan") == 0 ? LS_SCRIPT_RSYNC
                                                                        : LS_SCRIPT_OTHER;
}

bool ls_script_parse(const void *request, size_t size, struct ls_script_request *out)
{
    const char *method = request;
    size_t n = size > 0 ? strnlen(method, size) : 0;
    char host_port[HOST_PORT_SIZE];

    *out = (struct ls_script_request){.method = LS_SCRIPT_OTHER};
    if (size < n + 2 || method[size - 1] != '\0' ||
        ls_script_method_of(method) == LS_SCRIPT_OTHER) {
        return false;
    }
    const char *at = strrchr(method + n + 1, '@');
    const char *host = at != NULL ? at + 1 : method + n + 1;
    size_t len = strcspn(host, "/");
    if (len >= sizeof(host_port)) {
        return false;
    }
    memcpy(host_port, host, len);
    host_port[len] = '\0';
    if (ls_address_parse(host_port, 0, &out->address, NULL) != LS_OK || out->address.port == 0) {
        return false;
    }
    out->method = ls_script_method_of(method);
    out->begin = (size_t)(host - method);
    out->end = out->begin + len;
    return true;
}

void *ls_script_redirect(const void *request, size_t size, const struct ls_script_request *parsed,
                         const char *host, uint16_t port, size_t *new_size)
{
    char host_port[HOST_PORT_SIZE];
    char *out = ls_alloc_raw(size + sizeof(host_port));
    bool fits = ls_address_format(host, port, host_port, sizeof(host_port));

    LS_ASSERT(fits);
    size_t len = strlen(host_port);
    memcpy(out, request, parsed->begin);
    memcpy(out + parsed->begin, host_port, len + 1);
    memcpy(out + parsed->begin + len, (const char *)request + parsed->end, size - parsed->end);
    *new_size = parsed->begin + len + size - parsed->end;
    return out;
}

/* ---- options ---- */

/* The value if the line is "--[loose-]name[=value]", where '_' stands for '-'; else NULL. */
static const char *value_in(const char *line, const char *name)
{
    static const char loose[] = "--loose";

    if (strncmp(line, loose, strlen(loose)) == 0 && line[strlen(loose)] != '\0') {
        line += strlen(loose) + 1;
    } else if (strncmp(line, "--", 2) == 0) {
        line += 2;
    } else {
        return NULL;
    }
    for (; *name != '\0' && (*line == *name || (*line == '_' && *name == '-')); name++) {
        line++;
    }
    return *name == '\0' && strchr("=\n", *line) != NULL ? line + (*line == '=') : NULL;
}

/* As the scripts read it: the last value in the first group that has one. False: it is not set. */
static bool find(const char *const *groups, const char *name, char out[VALUE_SIZE])
{
    out[0] = '\0';
    for (; *groups != NULL && out[0] == '\0'; groups++) {
        for (const char *line = *groups; *line != '\0'; line += *line == '\n') {
            const char *value = value_in(line, name);
            if (value != NULL) {
                value += strspn(value, " \t");
                snprintf(out, VALUE_SIZE, "%.*s", (int)strcspn(value, " \t\r\n"), value);
            }
            line += strcspn(line, "\n");
        }
    }
    return out[0] != '\0';
}

static bool is_set(const char *const *groups, const char *name)
{
    char value[VALUE_SIZE];

    return find(groups, name, value);
}

/* What the joiner's script listens with. */
struct files {
    bool ca, certificate, key;
};

/* Any of the t* options in [sst] hides all of the server's. by_role: the script is of MariaDB
 * 10.11.19 or later, and also reads ssl-server-*. */
static struct files files_of(const struct ls_script_options *o, const char *const *groups,
                             bool by_role)
{
    const char *const sst[] = {o->sst, NULL};
    struct files f = {is_set(sst, "tca") || is_set(sst, "tcapath"), is_set(sst, "tcert"),
                      is_set(sst, "tkey")};

    if (!f.ca && !f.certificate && !f.key) {
        f = (struct files){is_set(groups, "ssl-ca") || is_set(groups, "ssl-capath"),
                           is_set(groups, "ssl-cert"), is_set(groups, "ssl-key")};
    }
    if (by_role) {
        f.ca |= is_set(groups, "ssl-server-ca") || is_set(groups, "ssl-server-capath");
        f.certificate |= is_set(groups, "ssl-server-cert");
        f.key |= is_set(groups, "ssl-server-key");
    }
    return f;
}

/* Only socat has TLS. encrypt=1 is a shared key for the backup stream alone. */
static enum ls_script_tls mariabackup_tls(const struct ls_script_options *o, bool by_role)
{
    const char *const groups[] = {o->server, o->sst, o->xtrabackup, o->mariabackup, NULL};
    const char *const sst[] = {o->sst, NULL};
    struct files f = files_of(o, groups, by_role);
    char value[VALUE_SIZE];
    long encrypt = find(groups, "encrypt", value) ? strtol(value, NULL, 10) : 0;
    bool by_mode =
        encrypt == 0 && find(groups, "ssl-mode", value) && strcasecmp(value, "DISABLED") != 0;

    if (by_mode && !(f.certificate && f.key)) {
        return LS_SCRIPT_LACKS_KEY;
    }
    if ((!by_mode && encrypt < 2) ||
        (find(sst, "transferfmt", value) && strcmp(value, "nc") == 0)) {
        return LS_SCRIPT_PLAIN;
    }
    return f.certificate && (encrypt == 2 ? f.ca : f.key) ? LS_SCRIPT_ENCRYPTS
                                                          : LS_SCRIPT_LACKS_KEY;
}

/* Without ssl-mode, the server's own certificate is enough to ask for stunnel. */
static enum ls_script_tls rsync_tls(const struct ls_script_options *o, bool by_role)
{
    const char *const groups[] = {o->server, o->sst, NULL};
    struct files f = files_of(o, groups, by_role);
    char value[VALUE_SIZE];

    if (find(groups, "ssl-mode", value) ? strcasecmp(value, "DISABLED") == 0
                                        : !f.ca && !(f.certificate && f.key)) {
        return LS_SCRIPT_PLAIN;
    }
    if (!o->has_stunnel) {
        return LS_SCRIPT_LACKS_STUNNEL;
    }
    return f.certificate && f.key ? LS_SCRIPT_ENCRYPTS : LS_SCRIPT_LACKS_KEY;
}

/* The server's version does not prove that of a script, so both kinds of script must encrypt. */
enum ls_script_tls ls_script_tls(const struct ls_script_options *o, enum ls_script_method method)
{
    if (method != LS_SCRIPT_MARIABACKUP && method != LS_SCRIPT_RSYNC) {
        return LS_SCRIPT_PLAIN;
    }
    enum ls_script_tls (*tls_of)(const struct ls_script_options *, bool) =
        method == LS_SCRIPT_RSYNC ? rsync_tls : mariabackup_tls;
    enum ls_script_tls tls = tls_of(o, true);

    return tls == LS_SCRIPT_ENCRYPTS && tls_of(o, false) != LS_SCRIPT_ENCRYPTS
               ? LS_SCRIPT_OLD_IS_PLAIN
               : tls;
}

static uint32_t unless_encrypted(const struct ls_script_options *o, enum ls_script_method method)
{
    return ls_script_tls(o, method) == LS_SCRIPT_ENCRYPTS ? 0 : method;
}

uint32_t ls_script_plain_methods(const struct ls_script_options *o)
{
    return unless_encrypted(o, LS_SCRIPT_MARIABACKUP) | unless_encrypted(o, LS_SCRIPT_RSYNC);
}

uint16_t ls_script_source_port(const char *sst)
{
    static const char source[] = "sourceport=";
    const char *const groups[] = {sst, NULL};
    char value[VALUE_SIZE], *rest = value;
    unsigned long port = 0;
    bool shares = false;

    if (find(groups, "transferfmt", value) && strcmp(value, "nc") == 0) {
        return 0;
    }
    (void)find(groups, "sockopt", value);
    for (const char *option; (option = strsep(&rest, ",")) != NULL;) {
        shares = shares || strcmp(option, "reuseport") == 0;
        if (strncmp(option, source, strlen(source)) == 0) {
            port = strtoul(option + strlen(source), NULL, 10);
        }
    }
    return shares && port <= UINT16_MAX ? (uint16_t)port : 0;
}

static bool has_stunnel_in(const char *dirs)
{
    for (size_t size; dirs != NULL && *dirs != '\0'; dirs += size + (dirs[size] == ':')) {
        char path[PATH_MAX];

        size = strcspn(dirs, ":");
        snprintf(path, sizeof(path), "%.*s/stunnel", (int)size, dirs);
        if (size > 0 && ls_file_is_program(path)) {
            return true;
        }
    }
    return false;
}

/* The scripts append these directories to PATH, and an empty STUNNEL_BIN turns stunnel off. */
bool ls_script_finds_stunnel(void)
{
    const char *named = getenv("STUNNEL_BIN");

    return named != NULL
               ? named[0] != '\0'
               : has_stunnel_in(getenv("PATH")) ||
                     has_stunnel_in("/usr/local/bin:/usr/local/sbin:/bin:/sbin:/usr/bin:/usr/sbin");
}

static bool has_file(const char *dir, const char *name)
{
    char path[PATH_MAX];

    snprintf(path, sizeof(path), "%s/%s", dir, name);
    return ls_file_exists(path);
}

/* In this order, because the script removes the daemon's file before the donor's. */
bool ls_script_rsync_waits(const char *data_dir)
{
    return !has_file(data_dir, "rsync_sst_complete") && has_file(data_dir, "rsync_sst.pid");
}
