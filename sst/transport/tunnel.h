/* One side of an SST with sst.transport=group: a thread that relays between the local SST script
 * and a connection to the other node. The caller provides that connection, and another one after
 * it has broken. Any thread may call; only finish, abandon and destroy wait. */
#ifndef LS_TRANSPORT_TUNNEL_H
#define LS_TRANSPORT_TUNNEL_H

#include "gcomm/core/config.h"
#include "sst/transport/script.h"
#include "wsrep/base/error.h"
#include "wsrep/os/tcp.h"

#define LS_TUNNEL_TEXT_SIZE 320

struct ls_tunnel;

struct ls_tunnel_options {
    bool donor;
    struct ls_script_request request; /* the joiner's */
    char peer[LS_NAME_SIZE];          /* for the log */
    int64_t timeout_us;               /* donor: how long it may be without a connection */
    uint16_t reserved_port; /* the source of each connection to or from the script; 0: any */
};

struct ls_tunnel_status {
    bool connected; /* at some time */
    uint64_t plain_bytes, wire_bytes;
    char failure[LS_TUNNEL_TEXT_SIZE]; /* not empty: why the tunnel has ended */
};

/* On the donor, *listening is where its script has to connect. */
enum ls_rc ls_tunnel_create(const struct ls_tunnel_options *opt, struct ls_tunnel **out,
                            struct ls_address *listening, struct ls_error *err);
void ls_tunnel_destroy(struct ls_tunnel *t); /* NULL is allowed */
void ls_tunnel_get_status(struct ls_tunnel *t, struct ls_tunnel_status *out);

/* Donor. After true, the caller dials and then calls one of the next two. */
bool ls_tunnel_wants_connection(struct ls_tunnel *t);
/* Takes the connection over. */
void ls_tunnel_connected(struct ls_tunnel *t, struct ls_tcp_detached *connection);
/* refused: the joiner's machine has answered, so waiting is unlikely to help. */
void ls_tunnel_not_connected(struct ls_tunnel *t, const char *why, bool refused);

/* Donor, after its script has succeeded: waits until the joiner has all that the script has sent.
 * LS_OK, LS_E_CLOSED if some of it is lost, or LS_E_TIMEOUT, after which it may be called again. */
enum ls_rc ls_tunnel_finish(struct ls_tunnel *t, int64_t deadline_us);
/* Joiner, after its donor has failed. True: nothing more of that donor reaches the script, and
 * another donor may use it, provided that rsync still waits (ls_script_rsync_waits()). */
bool ls_tunnel_abandon(struct ls_tunnel *t);

#endif
