/* Reads the network interfaces and the control groups; see machine.h. */
#include "wsrep/os/machine.h"

#include "wsrep/base/hash.h"
#include "wsrep/os/address.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <limits.h>
#include <netpacket/packet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

bool ls_machine_is_container(void)
{
    return access(LS_CONTAINER_RUN_DIR, F_OK) == 0;
}

/* The kernel writes "max" for no limit. */
static uint64_t limit_in(const char *path)
{
    FILE *f = fopen(path, "re");
    char text[32] = "", *end;

    if (f == NULL) {
        return UINT64_MAX;
    }
    const bool is_read = fgets(text, sizeof(text), f) != NULL;
    fclose(f);
    const uint64_t limit = strtoull(text, &end, 10);
    return is_read && end != text ? limit : UINT64_MAX;
}

/* A container may see its own group as the root of the tree, so a missing folder is no end. */
static uint64_t lowest_limit(const char *root, const char *tree, char *group, const char *file)
{
    uint64_t lowest = UINT64_MAX;

    for (char *end = group + strlen(group); end != NULL; end = strrchr(group, '/')) {
        char path[PATH_MAX];

        *end = '\0';
        snprintf(path, sizeof(path), "%s/sys/fs/cgroup%s%s/%s", root, tree, group, file);
        const uint64_t limit = limit_in(path);
        lowest = limit < lowest ? limit : lowest;
    }
    return lowest;
}

uint64_t ls_machine_memory_limit(const char *root)
{
    char line[PATH_MAX / 2];
    uint64_t lowest = UINT64_MAX;

    snprintf(line, sizeof(line), "%s/proc/self/cgroup", root);
    FILE *f = fopen(line, "re");
    if (f == NULL) {
        return lowest;
    }
    while (fgets(line, sizeof(line), f) != NULL) {
        char *group = strstr(line, ":memory:");
        uint64_t limit = UINT64_MAX;

        line[strcspn(line, "\n")] = '\0';
        if (strncmp(line, "0::", strlen("0::")) == 0) {
            limit = lowest_limit(root, "", line + strlen("0::"), "memory.max");
        } else if (group != NULL) {
            limit =
                lowest_limit(root, "/memory", group + strlen(":memory:"), "memory.limit_in_bytes");
        }
        lowest = limit < lowest ? limit : lowest;
    }
    fclose(f);
    return lowest;
}

uint64_t ls_machine_memory(void)
{
    const long pages = sysconf(_SC_PHYS_PAGES), size = sysconf(_SC_PAGESIZE);
    const uint64_t physical = pages > 0 && size > 0 ? (uint64_t)pages * (uint64_t)size : 0;
    const uint64_t limit = ls_machine_memory_limit("");

    return limit < physical ? limit : physical;
}

/* False: it is no IP address, or one that says nothing of the machine. */
static bool text_of(const struct ifaddrs *a, char out[INET6_ADDRSTRLEN])
{
    const struct sockaddr_in *v4 = (const void *)a->ifa_addr;
    const struct sockaddr_in6 *v6 = (const void *)a->ifa_addr;
    int family = a->ifa_addr != NULL ? a->ifa_addr->sa_family : AF_UNSPEC;

    if (family != AF_INET && (family != AF_INET6 || IN6_IS_ADDR_LINKLOCAL(&v6->sin6_addr))) {
        return false;
    }
    const void *bytes = family == AF_INET ? (const void *)&v4->sin_addr : &v6->sin6_addr;
    return inet_ntop(family, bytes, out, INET6_ADDRSTRLEN) != NULL && !ls_address_is_loopback(out);
}

/* An address may have a label, such as eth0:1. */
static uint64_t hardware_of(const struct ifaddrs *all, const char *label)
{
    size_t length = strcspn(label, ":");

    for (const struct ifaddrs *a = all; a != NULL; a = a->ifa_next) {
        const struct sockaddr_ll *link = (const void *)a->ifa_addr;

        if (link != NULL && link->sll_family == AF_PACKET && strlen(a->ifa_name) == length &&
            strncmp(a->ifa_name, label, length) == 0) {
            return ls_hash64(link->sll_addr, link->sll_halen < sizeof(link->sll_addr)
                                                 ? link->sll_halen
                                                 : sizeof(link->sll_addr));
        }
    }
    return 0;
}

struct ls_machine ls_machine_fingerprint(const char *host)
{
    struct ifaddrs *all;
    struct ls_machine m = {};

    if (ls_address_is_loopback(host)) {
        m.place = ls_hash64(host, strlen(host)); /* its peers are on whichever machine it runs on */
        return m;
    }
    if (getifaddrs(&all) != 0) {
        return m;
    }
    for (const struct ifaddrs *a = all; a != NULL; a = a->ifa_next) {
        char text[INET6_ADDRSTRLEN];

        if (text_of(a, text) && (m.place == 0 || strcmp(text, host) == 0)) {
            m.hardware = hardware_of(all, a->ifa_name);
            m.place = ls_hash64(text, strlen(text)) ^ m.hardware;
        }
    }
    freeifaddrs(all);
    return m;
}
