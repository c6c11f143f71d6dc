/* Parses wsrep_cluster_address and the arbitrator's --address. */
#include "gcomm/options/cluster_url.h"

#include "wsrep/base/logger.h"
#include "wsrep/os/address.h"

#include <stdio.h>
#include <string.h>

static const char scheme[] = "gcomm://";

/* What the entries of the list have given so far. */
struct hosts {
    struct ls_cluster_url *url;
    uint16_t default_port;
    struct ls_error skipped; /* why the first unusable entry was skipped */
};

/* Galera skips a host that it cannot resolve, such as a placeholder left in a template, and refuses
 * only a bad port or bracket. True if the entry would parse with a valid host name. */
static bool has_invalid_name(const char *text)
{
    char copy[LS_URL_PEER_SIZE];
    struct ls_address addr;
    size_t name_len = strcspn(text, ":[]");

    snprintf(copy, sizeof(copy), "x%s", text + name_len);
    return name_len > 0 && ls_address_parse_setting(copy, 1, &addr, NULL) == LS_OK;
}

static enum ls_rc skip(struct hosts *h, const char *text)
{
    if (h->skipped.code == LS_OK) {
        (void)ls_error_set(
            &h->skipped, LS_E_INVAL,
            "cluster address: '%.100s' is not the address of a node; write host or host:port",
            text);
    }
    return LS_OK;
}

static enum ls_rc add_peer(struct hosts *h, const char *text, struct ls_error *err)
{
    struct ls_cluster_url *out = h->url;
    char peer[LS_URL_PEER_SIZE];
    struct ls_address addr;

    if (ls_address_parse_setting(text, h->default_port, &addr, NULL) != LS_OK) {
        if (has_invalid_name(text)) {
            return skip(h, text);
        }
        (void)ls_address_parse_setting(text, h->default_port, &addr, err);
        return ls_error_wrap(err, LS_E_INVAL, "cluster address");
    }
    if (addr.host[0] == '\0' || strcmp(addr.host, "0.0.0.0") == 0) {
        return LS_OK; /* no host, as in Galera: gcomm://0.0.0.0 is the old form of gcomm:// */
    }
    if (ls_address_is_any(addr.host) || addr.port == 0 ||
        addr.host[strspn(addr.host, "0123456789")] == '\0' || /* a port without its host */
        !ls_address_format(addr.host, addr.port, peer, sizeof(peer))) {
        return skip(h, text);
    }
    for (size_t i = 0; i < out->count; i++) {
        if (strcmp(out->peers[i], peer) == 0) {
            return LS_OK;
        }
    }
    if (out->count == LS_URL_MAX_PEERS) {
        return ls_error_set(err, LS_E_TOOBIG,
                            "cluster address: more than %d hosts; list fewer, the other nodes are "
                            "found through them",
                            LS_URL_MAX_PEERS);
    }
    strcpy(out->peers[out->count++], peer);
    return LS_OK;
}

/* Copies [from, from + len) trimmed; false when it does not fit. */
static bool copy_trimmed(const char *from, size_t len, char *out, size_t size)
{
    static const char blanks[] = " \t\r\n";
    size_t skip = 0;

    while (skip < len && strchr(blanks, from[skip]) != NULL) {
        skip++;
    }
    while (len > skip && strchr(blanks, from[len - 1]) != NULL) {
        len--;
    }
    if (len - skip >= size) {
        return false;
    }
    memcpy(out, from + skip, len - skip);
    out[len - skip] = '\0';
    return true;
}

/* Entries are separated by commas or blanks. */
static enum ls_rc parse_hosts(const char *p, size_t len, struct hosts *h, struct ls_error *err)
{
    const char *end = p + len;

    while (p < end) {
        size_t n = strcspn(p, ", \t\r\n/?#");
        char item[LS_URL_PEER_SIZE];

        if (!copy_trimmed(p, n, item, sizeof(item))) {
            return ls_error_set(err, LS_E_INVAL,
                                "cluster address: a host name is longer than %d bytes",
                                LS_URL_PEER_SIZE - 1);
        }
        enum ls_rc rc = add_peer(h, item, err);
        if (rc != LS_OK) {
            return rc;
        }
        p += n + (p + n < end);
    }
    /* With no host left the address would bootstrap a new cluster. */
    if (h->url->count == 0 && h->skipped.code != LS_OK) {
        return ls_error_set(err, LS_E_INVAL, "%s", h->skipped.text);
    }
    return LS_OK;
}

static enum ls_rc parse_query(const char *p, size_t len, struct ls_cluster_url *out,
                              struct ls_error *err)
{
    if (!copy_trimmed(p, len, out->options, sizeof(out->options))) {
        return ls_error_set(
            err, LS_E_TOOBIG,
            "cluster address: more than %d bytes of options; move them to wsrep_provider_options",
            LS_URL_OPTIONS_SIZE - 1);
    }
    for (char *q = out->options; *q != '\0'; q++) {
        if (*q == '&') {
            *q = ';';
        }
    }
    return LS_OK;
}

/* A path after the hosts is ignored, as in Galera. But hosts that are in it by mistake must cause
 * an error: an address without hosts bootstraps a new cluster. */
static bool hides_hosts(const char *path, size_t len, bool has_others)
{
    return memchr(path, ',', len) != NULL || (len > 2 && strncmp(path, "//", 2) == 0) ||
           (len > 1 && !has_others);
}

static enum ls_rc parse(const char *url, struct hosts *h, struct ls_error *err)
{
    struct ls_cluster_url *out = h->url;
    const char *hosts, *query;
    size_t hosts_len;
    enum ls_rc rc;

    memset(out, 0, sizeof(*out));
    url += strspn(url, " \t\r\n");
    if (strncmp(url, scheme, sizeof(scheme) - 1) != 0) {
        return ls_error_set(err, LS_E_INVAL,
                            "cluster address '%.200s' does not begin with gcomm://, write "
                            "gcomm://host1,host2,host3 (or gcomm:// for a new cluster)",
                            url);
    }
    hosts = url + sizeof(scheme) - 1;
    hosts_len = strcspn(hosts, "/?#");
    rc = parse_hosts(hosts, hosts_len, h, err);
    if (rc != LS_OK) {
        return rc;
    }
    query = hosts + hosts_len;
    if (hides_hosts(query, strcspn(query, "?#"), out->count > 0)) {
        return ls_error_set(err, LS_E_INVAL,
                            "cluster address '%.200s' has a slash among its hosts, write "
                            "gcomm://host1:port,host2:port",
                            url);
    }
    query += strcspn(query, "?#");
    if (*query == '?') {
        query++;
        rc = parse_query(query, strcspn(query, "#"), out, err);
    }
    return rc;
}

enum ls_rc ls_cluster_url_parse(const char *url, struct ls_cluster_url *out, struct ls_error *err)
{
    struct hosts h = {.url = out, .default_port = LS_URL_DEFAULT_PORT};

    return parse(url, &h, err);
}

enum ls_rc ls_cluster_url_load(const char *url, struct ls_provider_options *options,
                               struct ls_cluster_url *out, struct ls_error *err)
{
    struct ls_provider_settings settings;
    enum ls_rc rc = ls_cluster_url_parse(url, out, err);

    if (rc == LS_OK) {
        rc = ls_provider_options_load_url(options, out->options, err);
    }
    if (rc != LS_OK) {
        return rc;
    }
    /* Parse again, because base_port may be among the address's own options. */
    ls_provider_options_get(options, &settings);
    struct hosts h = {.url = out, .default_port = settings.peer_port};
    rc = parse(url, &h, err);
    if (rc == LS_OK && h.skipped.code != LS_OK) {
        ls_warn("%s. The entry is skipped", h.skipped.text);
    }
    return rc;
}
