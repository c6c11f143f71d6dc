/* What the group transport knows of MariaDB's SST scripts: which of them it can carry, their
 * addresses, and when they encrypt by themselves. */
#ifndef LS_TRANSPORT_SCRIPT_H
#define LS_TRANSPORT_SCRIPT_H

#include "wsrep/os/address.h"

#include <stddef.h>
#include <stdint.h>

/* Bits of HELLO's sst_methods. */
enum ls_script_method {
    LS_SCRIPT_OTHER = 0,
    LS_SCRIPT_MARIABACKUP = 1,
    LS_SCRIPT_RSYNC = 2,
    LS_SCRIPT_ALL = 3,
};

/* Of a wsrep_sst_method. */
enum ls_script_method ls_script_method_of(const char *name);

/* The server's SST request: "method", NUL, "[name:secret@]host:port[/path]", NUL. */
struct ls_script_request {
    enum ls_script_method method;
    struct ls_address address;
    size_t begin, end; /* of "host:port" in the request */
};

/* False: the transport cannot carry this method, or the address has another form. */
bool ls_script_parse(const void *request, size_t size, struct ls_script_request *out);
/* The request with another host and port, for free(). */
void *ls_script_redirect(const void *request, size_t size, const struct ls_script_request *parsed,
                         const char *host, uint16_t port, size_t *new_size);

/* What my_print_defaults prints for these groups. */
struct ls_script_options {
    const char *server; /* --mysqld */
    const char *sst;
    const char *xtrabackup;
    const char *mariabackup;
    bool has_stunnel; /* see ls_script_finds_stunnel() */
};

bool ls_script_finds_stunnel(void);

/* A script that lacks something for the TLS that its options ask for aborts. Those of MariaDB
 * 10.11.18 and before mostly send in clear text instead. */
enum ls_script_tls {
    LS_SCRIPT_PLAIN,
    LS_SCRIPT_ENCRYPTS,
    LS_SCRIPT_LACKS_KEY,
    LS_SCRIPT_LACKS_STUNNEL,
    LS_SCRIPT_OLD_IS_PLAIN, /* it rests on ssl-server-*, which those older scripts ignore */
};
enum ls_script_tls ls_script_tls(const struct ls_script_options *o, enum ls_script_method method);

/* The methods that do not provably encrypt with these options. */
uint32_t ls_script_plain_methods(const struct ls_script_options *o);

/* The port from which mariabackup's script connects, and the only one from which it accepts, if
 * `sockopt` lets a reservation of that port stand beside it. Otherwise 0. `sst` is that group. */
uint16_t ls_script_source_port(const char *sst);

/* The joiner's rsync daemon runs, and no donor has reported that the SST is complete. */
bool ls_script_rsync_waits(const char *data_dir);

#endif
