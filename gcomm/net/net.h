/* Connections to the peers: dialling, handshakes, reconnects, sending and receiving.
 *
 * Everything runs on one loop thread (wsrep/os/loop.h), callbacks included. Two nodes have one main
 * connection (control messages and small entries, in order) and, while needed, one bulk connection
 * per direction (chunks of large payloads), by rule 1 (replication). Addresses come from the
 * configured list, from DNS (a name may give many), from handshakes (gossip) and from the
 * membership. Each is retried with a backoff of 100 ms to 1 s while it is wanted. A connection to
 * this node itself is detected and closed. When both sides dial at once, the node with the smaller
 * UUID chooses which connection is kept. peer_up is reported only after that choice, so the choice
 * loses no message.
 *
 * A stray connection, invalid or truncated data, another cluster's name or an incompatible version
 * has no effect except that the connection is closed and one warning is logged per remote address
 * and minute. The handshake (gcomm/wire/hello.h) carries the lowest and highest version, cluster
 * name, UUID, incarnation, node name, listen address and the addresses of known peers. Of two live
 * processes with the same UUID the later one is refused, with a message on both sides. A duplicate
 * node name only gets a warning.
 *
 * Call every function on the loop thread; create, listen and know may also be called before the
 * loop runs. All but ls_net_destroy() may be called from a callback. Callbacks are never
 * re-entrant: peer_down after a failed send or ls_net_drop() comes in a later turn of the loop. */
#ifndef LS_NET_NET_H
#define LS_NET_NET_H

#include "gcomm/core/message.h"
#include "gcomm/net/sst.h"
#include "gcomm/wire/frame.h"
#include "gcomm/wire/report.h"
#include "wsrep/base/error.h"
#include "wsrep/base/hash.h"
#include "wsrep/os/loop.h"
#include "wsrep/os/tls.h"

struct ls_net;

struct ls_net_options {
    const char *cluster_name;
    const char *node_name;
    struct ls_uuid id;
    uint64_t incarnation;
    const char *listen_addr; /* "tcp://host:port", port 0: any */
    bool listen_default;     /* listen_addr is the default: IPv6 is added when it is needed */
    const char *advertise;   /* host[:port] sent to peers; NULL: they use our source address */
    uint8_t segment;
    const char *site;             /* NULL: "" */
    bool compress;                /* what is sent to peers of other sites */
    int64_t connect_timeout_us;   /* gmcast.peer_timeout, default 3 s */
    int64_t handshake_timeout_us; /* default 3 s */
    size_t queue_limit_bytes;     /* per peer, see ls_net_send(); default 64 MiB */
    /* Checks a numeric host against the allow list. Called off the loop thread, until the loop is
     * destroyed. NULL allows every host. */
    bool (*allow)(void *ctx, const char *address);
    void *allow_ctx;
    struct ls_tls *tls;    /* owned by the caller, outlives the net; NULL: no TLS */
    bool tls_dynamic;      /* with tls: also accept plain connections, and fall back to them */
    struct ls_net_sst sst; /* zeroed: this node takes no part in SSTs */
};

/* Small messages between replication engines. Each carries one number, and its value here is its
 * frame type. */
enum ls_signal {
    LS_SIGNAL_FLOW = LS_FRAME_FLOW, /* enum ls_flow */
    LS_SIGNAL_WANT_APPLIED = LS_FRAME_WANT_APPLIED,
    LS_SIGNAL_APPLIED = LS_FRAME_APPLIED,
    LS_SIGNAL_EMPTY = LS_FRAME_EMPTY,
    LS_SIGNAL_EXPECTS = LS_FRAME_EXPECTS,
    LS_SIGNAL_ASK_ORDERED = LS_FRAME_ASK_ORDERED,
    LS_SIGNAL_ORDERED = LS_FRAME_ORDERED,
    LS_SIGNAL_ORDERED_BY = LS_FRAME_ORDERED_BY,
    LS_SIGNAL_PERIOD = LS_FRAME_PERIOD,
    LS_SIGNAL_URGENT = LS_FRAME_URGENT,
    LS_SIGNAL_HINT = LS_FRAME_HINT,
    LS_SIGNAL_ASK_COMMITTED = LS_FRAME_ASK_COMMITTED,
    LS_SIGNAL_COMMITTED = LS_FRAME_COMMITTED,
    LS_SIGNAL_COMMITTED_BY = LS_FRAME_COMMITTED_BY,
};

/* Why a node triggers flow control. An unknown reason also triggers it. */
enum ls_flow {
    LS_FLOW_GO = 0, /* no flow control */
    LS_FLOW_SLOW,   /* its receive queue is too long */
    LS_FLOW_DISK,   /* the disk of its write-set log is nearly full */
    LS_FLOW_BIG,    /* it has a backlog, and only big write-sets must wait */
};

struct ls_net_callbacks {
    /* The main connection is up and the handshake is complete; addr is where the peer can be
     * dialled. Never called twice for a peer without a peer_down in between. */
    void (*peer_up)(void *ctx, const struct ls_uuid *peer, uint64_t incarnation, const char *name,
                    const char *addr);
    /* The main connection is closed. A second call with `unreachable` follows if the reconnect
     * fails too, except after ls_net_drop() or while this node is isolated. */
    void (*peer_down)(void *ctx, const struct ls_uuid *peer, bool unreachable);
    /* One message. The entries' payloads point into the receive buffer and are valid only during
     * the call. Their hashes are verified. */
    void (*message)(void *ctx, const struct ls_uuid *peer, const struct ls_msg *msg);
    /* More bytes of an incomplete message of this type (enum ls_msg_type) have arrived on the main
     * connection. The peer's later messages are queued behind it. Called at most every 50 ms. */
    void (*arriving)(void *ctx, const struct ls_uuid *peer, uint8_t type);
    /* One chunk of a large payload. A submission's chunks come in order of offset; total > 0, and
     * the chunk lies within it. An interrupted transfer may restart at offset 0. The callee
     * verifies payload_hash once the payload is complete. */
    void (*chunk)(void *ctx, const struct ls_uuid *peer, const struct ls_sub_id *sub,
                  uint64_t total, uint64_t payload_hash, uint64_t offset, const void *data,
                  size_t len);
    void (*signal)(void *ctx, const struct ls_uuid *peer, enum ls_signal signal, uint64_t value);
    void (*report)(void *ctx, const struct ls_uuid *peer, const struct ls_report *report);
    /* Why a peer with these keys (ls_tcp_peer_keys()) is refused, or NULL. May be NULL. */
    const char *(*judge)(void *ctx, const struct ls_uuid *peer, const struct ls_key_id *chain,
                         size_t count);
    /* A listed or member address has refused this node with such a reason. May be NULL. */
    void (*refused)(void *ctx, const char *addr, const char *text);
    void *ctx;
};

enum ls_rc ls_net_create(struct ls_loop *loop, const struct ls_net_options *opt,
                         const struct ls_net_callbacks *cb, struct ls_net **out,
                         struct ls_error *err);
/* Closes all connections and the port, and stops the callbacks. */
void ls_net_destroy(struct ls_net *net);
/* Binds and listens. An error names the address and what to do. */
enum ls_rc ls_net_listen(struct ls_net *net, uint16_t *port, struct ls_error *err);
/* Stops listening until ls_net_listen() is called again. Connections and dialling go on. */
void ls_net_close_port(struct ls_net *net);

/* Adds an address from the user's list or from the configuration in the log: "host:port", or "host"
 * for port 4567. It is dialled until it is forgotten. An invalid address is logged and skipped. */
void ls_net_know(struct ls_net *net, const char *addr);
/* Forgets the addresses from ls_net_know(), and those that peers have told. */
void ls_net_forget_all(struct ls_net *net);
/* Whether the peer is the node that was last found at one of these addresses. */
bool ls_net_is_listed(const struct ls_net *net, const struct ls_uuid *peer);
/* Returns the node at such an address, if it is this node or a connected one. Zero if there is
 * none, or if the name may lead to several. */
struct ls_uuid ls_net_find_node(struct ls_net *net, const char *addr);
/* Whether every listed address and every member has been reached or has failed an attempt, and no
 * handshake is in flight. */
bool ls_net_has_tried(struct ls_net *net);
/* Writes the listed and member addresses where something other than a Lockstep node answered the
 * last attempt, separated by commas, and returns their number. *galera: one of them speaks Galera's
 * protocol. */
size_t ls_net_strangers(const struct ls_net *net, char *out, size_t size, bool *galera);
/* Returns a listed or member address that refuses this node repeatedly, with the reason; NULL if
 * there is none. Valid until the next turn of the loop. */
const char *ls_net_refusal(struct ls_net *net);
/* Whether no peer is connected and a listed or member address refuses this node repeatedly, as
 * another cluster or a node with another CA does. */
bool ls_net_is_refused(const struct ls_net *net);
/* Sets the lowest wire version of connections that are made from now on. */
void ls_net_set_lowest_version(struct ls_net *net, uint8_t version);
/* Returns the address of a node that has just failed to connect because its versions are too low,
 * or NULL. It is a listed or member address, or the node has this cluster's name. */
const char *ls_net_old_release(const struct ls_net *net);
/* Removes one address from the user's list. An open connection is kept. */
void ls_net_forget(struct ls_net *net, const char *addr);
/* Sets the current members (copied; this node's entry is ignored). A member is always redialled, at
 * the address where it was seen and at the one in the configuration. A former member is redialled
 * only while ls_net_know() or gossip names its address. */
void ls_net_set_members(struct ls_net *net, const struct ls_config *config);
/* Dials the missing nodes of this configuration that have an address, in place of those before.
 * Only a node of that name accepts. No wait depends on them, and failures are not logged. */
void ls_net_set_missing(struct ls_net *net, const struct ls_config *config);

/* Sends a message. Small messages are batched until ls_net_flush(), or until the batch is large. A
 * payload of 32 KiB or more is offered to the socket in place and only the remainder is copied, so
 * no memory of the caller is referenced after the call. For APPEND and ENTRIES, `entries` are those
 * of the range. For SUBMIT the payload is in the pieces if there are any, else in
 * msg->u.submit.payload.
 *
 * LS_E_BUSY: the send queue is not empty and would exceed queue_limit_bytes; nothing was queued. A
 * huge message (over half the limit) is accepted at any size if the queue is within the limit, and
 * does not count against the limit for later messages. Only a second huge one is LS_E_BUSY.
 *
 * LS_E_CLOSED: the peer is not up. */
struct ls_net_payload {
    const struct ls_entry *entries;
    uint32_t entry_count;
    const struct ls_piece *pieces;
    size_t piece_count;
    /* Not NULL: the payload of the one entry is not copied, and stays in place until this is
     * called with release_ctx. That happens whatever the result, possibly within the call. */
    void (*release)(void *ctx, const void *payload);
    void *release_ctx;
};
enum ls_rc ls_net_send(struct ls_net *net, const struct ls_uuid *to, const struct ls_msg *msg,
                       const struct ls_net_payload *payload);
constexpr uint32_t LS_NET_LONG_BYTES = 1 << 20;
/* Takes over the memory in which a payload lies, for ls_loop_free(). Returns NULL if it stays the
 * connection's. Call it within `message`, for one entry above LS_NET_LONG_BYTES. */
void *ls_net_take_buffer(struct ls_net *net, const void *payload);
/* Sends a signal to a peer. Returns LS_E_CLOSED if the peer is not up, or its connection breaks. */
enum ls_rc ls_net_send_signal(struct ls_net *net, const struct ls_uuid *to, enum ls_signal signal,
                              uint64_t value);
/* Queues a signal until ls_net_flush(). Nothing is sent if the peer is not up. */
void ls_net_queue_signal(struct ls_net *net, const struct ls_uuid *to, enum ls_signal signal,
                         uint64_t value);
/* Starts sending a large payload of at most 8 pieces, in chunks of 256 KiB on the bulk connection.
 * The pieces must stay valid until done() is called, with an error if the connection breaks. done()
 * runs on the loop thread and is not re-entrant, except that ls_net_destroy() fails all transfers
 * with LS_E_CLOSED. Unless the result is LS_OK, done() is not called. */
enum ls_rc ls_net_send_bulk(struct ls_net *net, const struct ls_uuid *to,
                            const struct ls_sub_id *sub, const struct ls_piece *pieces,
                            size_t piece_count, uint64_t payload_hash,
                            void (*done)(void *arg, enum ls_rc rc), void *arg);
/* Writes the batched small messages, with one writev per connection. Connections that
 * compress come last. */
void ls_net_flush(struct ls_net *net);

/* Whether the peer's connection has lost a packet, in either direction, since the last call. */
bool ls_net_has_resent(struct ls_net *net, const struct ls_uuid *to);
/* Whether the peer's machine answers. It is false if there is no connection, or if the peer's
 * machine has owed an acknowledgement for limit_us. A peer whose process is stopped counts as
 * reached. Call it at each tick while the answer matters: the time counts from the first call, and
 * an idle connection gets a PING. */
bool ls_net_reaches(struct ls_net *net, const struct ls_uuid *to, int64_t limit_us);
/* Starts a measurement of the round trip, and sends the report. */
void ls_net_send_report(struct ls_net *net, const struct ls_uuid *to, const struct ls_report *r);
struct ls_net_link {
    uint64_t received_bytes; /* on the main connection */
    int64_t round_trip_us;   /* the minimum of the last few; -1: not measured yet */
};
/* Gets the received bytes and the round-trip time of a peer's connection. Returns false if it is
 * not connected. */
bool ls_net_get_link(struct ls_net *net, const struct ls_uuid *peer, struct ls_net_link *out);
/* Returns the version agreed with a peer, or 0 if it is not connected. */
uint8_t ls_net_peer_version(struct ls_net *net, const struct ls_uuid *peer);

/* The connected process is probably the copy, so a later one with its UUID replaces it. */
void ls_net_set_gives_way(struct ls_net *net, const struct ls_uuid *peer, bool gives_way);
/* Closes the connections of a peer that was removed or broke the protocol; peer_down follows. For 1
 * s no new connection is made in either direction, because the cause may return with it. */
void ls_net_drop(struct ls_net *net, const struct ls_uuid *peer, const char *why);
/* Puts the allow list in force: this node is in a primary component, and allow() reads the server's
 * table. From then on dialled connections are checked too, and so are the open connections of
 * non-members; a peer that is not allowed is dropped. Before that the table may be empty or
 * outdated, so a node must be able to reach the members, and they decide. Each change from false to
 * true starts a new round of checks. */
void ls_net_guard(struct ls_net *net, bool on);
/* Whether the peer was found allowed in this round (always true without allow()). If not, a check
 * is started, and a later call returns its result. False while the list is not in force. */
bool ls_net_is_vetted(struct ls_net *net, const struct ls_uuid *peer);
/* Closes the connections of non-members that judge() now refuses. A member may have changed its key
 * since it connected. */
void ls_net_judge_again(struct ls_net *net);
/* Begins or ends node isolation, which closes all connections and refuses new ones until it is
 * turned off. */
void ls_net_isolate(struct ls_net *net, bool on);

struct ls_net_stats {
    uint64_t sent_bytes, received_bytes; /* on the sockets */
    uint64_t compression_input_bytes, compression_output_bytes;
    uint32_t connections;
};
/* Returns the port that ls_net_listen() opened; 0 before. */
uint16_t ls_net_port(const struct ls_net *net);
void ls_net_get_stats(const struct ls_net *net, struct ls_net_stats *out);

#endif
