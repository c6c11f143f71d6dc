/* Fills in scripts/examples/haproxy-writer-follows.cfg, which is compiled into the program. */
#ifndef LS_CTL_CMD_HAPROXY_CONFIG_H
#define LS_CTL_CMD_HAPROXY_CONFIG_H

#include "wsrep/os/address.h"

#define LS_HAPROXY_HEALTH_PORT 9200

struct ls_haproxy_server {
    char name[LS_HOST_SIZE];
    struct ls_address sql;
    uint16_t health_port;
    bool gets_proxy_header;
};

struct ls_haproxy_ports {
    uint16_t writes, reads, stats;
};

/* Returns the lines of `global` that a distribution's own file has for the user, the chroot and the
 * log: that of "debian" or "rhel", or "" for "none". NULL: there is no such name. */
const char *ls_haproxy_confinement(const char *distribution);

/* Whether the text can stand in the file as a server's name or host. */
bool ls_haproxy_is_word(const char *text);

/* Returns the file, for free(). The hosts must be words. It first makes the names distinct words,
 * and sorts the servers by them, so that all nodes print the same list of fallbacks. */
char *ls_haproxy_config(struct ls_haproxy_server *servers, size_t count,
                        struct ls_haproxy_ports ports, const char *confinement);

/* Returns commands for the admin socket of a proxy that runs such a file, for free(). The first
 * part adds the servers that it lacks, without clients, and corrects the addresses of the others.
 * The second gives them clients, and must wait until they are checked. The hosts must be numeric.
 */
char *ls_haproxy_commands(struct ls_haproxy_server *servers, size_t count, bool second_part);

#endif
