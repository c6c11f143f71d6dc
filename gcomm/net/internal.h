/* Connections, peers and endpoints, shared by the files of this folder.
 *
 * A connection goes through these states:
 *
 *   dialled   CONNECTING -> CHECKING (allow list, while in force) -> HELLO -> settle
 *   accepted  CHECKING (allow list) -> HELLO -> settle
 *   settle    main: UP (this node has the smaller UUID, and chooses it by sending START)
 *                   WAIT_START (the peer has the smaller UUID) -> UP
 *                   PARKED (another connection of that UUID is up, and is probed with a PING)
 *             bulk: UP
 *             SST: CLOSED, and the socket goes to the SST's thread
 *   any       CLOSED, freed at the next tick
 *
 * While the replication engine's code is on the stack, a connection is only shut down
 * (ls_conn_break()). The event that follows closes it, so no callback is re-entrant. */
#ifndef LS_NET_INTERNAL_H
#define LS_NET_INTERNAL_H

#include "gcomm/net/net.h"
#include "gcomm/net/outq.h"
#include "gcomm/wire/frame.h"
#include "gcomm/wire/hello.h"
#include "gcomm/wire/message.h"
#include "wsrep/os/address.h"
#include "wsrep/os/dns.h"
#include "wsrep/os/tcp.h"

#define LS_NET_DEFAULT_PORT 4567
/* The longest backoff between two attempts at one address. gcomm/engine/bootstrap.c relies on
 * it. */
constexpr int64_t LS_NET_PAUSE_MAX_US = 1'000'000;
constexpr int64_t LS_NET_PAUSE_REFUSED_US = 3'000'000; /* after a refusal that is likely to last */
#define LS_NET_SHORT_ID_SIZE 14
#define ROUND_TRIPS 5

enum conn_state {
    CONN_CONNECTING,
    CONN_CHECKING,
    CONN_HELLO,
    CONN_WAIT_START,
    CONN_PARKED,
    CONN_UP,
    CONN_CLOSED,
};

/* What answered at an address where a node was expected. */
enum foreign {
    FOREIGN_NONE, /* a Lockstep node, or nothing */
    FOREIGN_OTHER,
    FOREIGN_GALERA,
};

struct peer;
struct endpoint;
struct allow_check;
struct compressed_in;
struct compressed_out;

/* What stall.c has seen of a main connection. */
struct stall {
    uint64_t acked_bytes;
    int64_t progress_us; /* acked_bytes last grew, or no acknowledgement was owed */
    int64_t transfer_us; /* start of the transfer that was in flight at progress_us */
    int64_t owed_us;     /* since when an acknowledgement is owed; 0: none is */
    int64_t active_us;   /* something was last in flight */
    bool stalled;
};

/* The frame at the head of a connection's buffer, while long_frame.c hashes it. */
struct long_frame {
    struct ls_hasher *hasher; /* NULL: there is none */
    size_t hashed;            /* up to this offset in the frame */
    size_t total;
};

struct conn {
    struct ls_net *net;
    struct conn *next;
    struct ls_tcp *tcp; /* NULL once closed */
    enum conn_state state;
    uint8_t purpose; /* enum ls_hello_purpose */
    uint8_t version; /* agreed */
    bool dialled;
    bool connected; /* dialled: the TCP handshake has succeeded */
    bool blocked;   /* writing goes on when the socket is writable */
    bool other_site;
    /* The peer refused it temporarily. That is no failed reconnect: the peer is alive. */
    bool refused_for_now;
    bool broken;    /* shut down by this node; the event that closes it is pending */
    bool dropped;   /* closed on purpose or refused for good: no immediate reconnect */
    bool started;   /* START was received */
    bool hello_due; /* parked before we answered its HELLO */
    bool quiet;     /* its closing is not logged */
    bool known;     /* accepted from a host where a node is known */
    bool fresh;     /* accepted, and nothing was read yet */
    bool waits;     /* fresh, has unread bytes, and is queued for a TLS handshake */
    bool detect;    /* accepted with socket.dynamic; its first byte has not arrived */
    /* How a dial with TLS ended before the peer's HELLO, or LS_OK. LS_E_PROTO: TLS itself refused,
     * by an alert or a failed verification. LS_E_CLOSED: an orderly close, which is how a node
     * without TLS answers. LS_E_IO: a reset, say, which tells nothing about the peer. */
    enum ls_rc tls_error;
    bool wants_tls;  /* it was plain, and the peer has answered with TLS */
    bool hello_sent; /* dialled: connected, and our HELLO was sent */
    enum foreign foreign;
    int64_t deadline_us;       /* of connecting or of the handshake */
    struct allow_check *check; /* in flight off the thread; may be shared */
    uint32_t vetted;           /* the round (net->guard) that allowed it; 0: none */
    struct endpoint *endpoint; /* dialled main connection: its target */
    struct peer *peer;         /* known from its HELLO; a dialled bulk or SST: from the start */
    uint64_t instance;         /* of the peer's process */
    uint64_t incarnation;
    char name[LS_NAME_SIZE];
    char addr[LS_TCP_ADDR_SIZE]; /* the remote end */
    char host[LS_TCP_ADDR_SIZE];
    char quota[LS_TCP_ADDR_SIZE]; /* accepted: the host or /64 whose quota it uses (admit.c) */
    char dial[LS_TCP_ADDR_SIZE];  /* numeric address where the peer listens; "": unknown */
    char shown[LS_ADDR_SIZE];     /* the same, or the address that the peer advertises */
    char why[160];                /* the reason given to ls_conn_break() */
    uint8_t *in;
    size_t in_capacity;
    size_t in_len;         /* bytes in `in` */
    size_t in_pos;         /* how many of them are handled */
    int64_t arriving_us;   /* time of the last `arriving` callback */
    uint32_t lost_packets; /* the highest count that ls_net_has_resent() has seen */
    uint64_t acked_bytes;  /* acknowledged by the peer's machine, for ls_net_reaches() */
    int64_t acked_us;      /* when that last grew, or an acknowledgement was first seen owed */
    bool awaited;          /* one was owed at the previous call */
    int64_t pinged_us;
    uint64_t received_bytes;
    int64_t round_trips_us[ROUND_TRIPS]; /* a ring, see report.c */
    size_t round_trip_count;
    uint32_t sst_methods;     /* of the peer's HELLO */
    struct ls_net_sst_id sst; /* with the purpose SST */
    struct stall stall;
    struct long_frame long_frame;
    struct ls_outq out;
    struct compressed_in *zin; /* stream.c; NULL: that direction is plain */
    struct compressed_out *zout;
};

struct bulk_job;

struct peer {
    struct peer *next;
    struct ls_uuid id;
    uint64_t instance;
    uint64_t incarnation;
    char name[LS_NAME_SIZE];
    char dial[LS_TCP_ADDR_SIZE]; /* as in struct conn */
    char shown[LS_ADDR_SIZE];
    bool member;
    bool gives_way; /* see ls_net_set_gives_way() */
    /* peer_down was reported, and the reconnect has not ended yet. If it fails, peer_down is called
     * again with `unreachable` (rule 13). Meanwhile the peer and the endpoint of `dial` are kept,
     * and that endpoint is dialled even if no source names it. */
    bool reconnecting;
    struct conn *main;
    struct conn *parked;
    int64_t refused_until_us; /* after ls_net_drop(): neither accepted nor dialled until then */
    uint64_t probe;           /* value of the PING that probes `main` for `parked`; 0: none */
    int64_t probe_deadline_us;
    struct conn *bulk; /* dialled by this node, for the payloads that it sends */
    uint32_t bulk_fails;
    bool bulk_by_main; /* the peer cannot be dialled: jobs use the main connection */
    int64_t jobs_since_us;
    int64_t bulk_retry_us;
    int64_t bulk_idle_us; /* when the bulk connection was last used */
    struct bulk_job *jobs;
    struct bulk_job **jobs_end;
};

enum endpoint_source {
    SOURCE_USER = 1,    /* ls_net_know() */
    SOURCE_MEMBER = 2,  /* ls_net_set_members() */
    SOURCE_GOSSIP = 4,  /* a peer's HELLO */
    SOURCE_MISSING = 8, /* ls_net_set_missing() */
};

/* A numeric address that may be dialled. */
struct endpoint {
    struct endpoint *next;
    char addr[LS_TCP_ADDR_SIZE];
    unsigned sources;     /* enum endpoint_source bits: the sources that gave this address */
    unsigned named;       /* the sources of the names that resolved to it */
    struct conn *conn;    /* dialling, or up */
    struct conn *spare;   /* a second attempt while conn's SYN gets no answer */
    int64_t dialled_us;   /* start of the later of the two */
    bool self;            /* this node reached itself there */
    bool plain;           /* socket.dynamic: TLS failed there, so the next attempt is plain */
    enum foreign foreign; /* at the last attempt */
    bool has_peer;
    struct ls_uuid peer; /* the node that was last found there, or is expected there */
    uint64_t meant_for;  /* with SOURCE_MISSING: the hash of that node's name */
    uint32_t fails;
    uint32_t refusals; /* consecutive failed attempts that were answered and refused */
    char refusal[LS_TCP_ADDR_SIZE + 200]; /* the address, and why */
    int64_t pause_us;
    int64_t next_us;        /* next attempt */
    int64_t named_until_us; /* `named` is cleared then, unless a name gives the address again */
    /* After this time gossip about the address is dropped, if its node is connected at another
     * one. */
    int64_t gossip_until_us;
};

/* A host name that resolves to endpoints. It is resolved periodically while it has a source. */
struct name {
    struct name *next;
    struct ls_net *net;
    char host[LS_HOST_SIZE];
    uint16_t port;
    unsigned sources;
    uint64_t meant_for; /* as in struct endpoint */
    struct ls_dns_query *query;
    uint32_t fails;             /* consecutive lookups that led to no connected node */
    bool timed_out;             /* the last lookup timed out */
    struct ls_dns_result found; /* result of the last lookup */
    int64_t next_us;
};

#define WARN_SLOTS 256 /* at most this many different warnings a minute */
struct warn_slot {
    char key[LS_HOST_SIZE];
    int64_t until_us;
    uint32_t suppressed;
};

struct ls_net {
    struct ls_loop *loop;
    struct ls_net_callbacks cb;
    struct ls_net_sst sst;
    char cluster[LS_CLUSTER_NAME_SIZE];
    char name[LS_NAME_SIZE];
    struct ls_uuid id;
    uint64_t incarnation;
    uint64_t instance;
    uint8_t segment;
    char site[LS_SITE_SIZE];
    bool compress;
    uint8_t lowest_version;
    bool is_current; /* the last configuration of ls_net_set_members() is not outdated */
    char old_release[LS_TCP_ADDR_SIZE]; /* see ls_net_old_release(), */
    int64_t old_release_until_us;       /* until this time */
    char listen_text[LS_ADDR_SIZE];
    struct ls_address listen;
    bool listen_default;
    char advertise_host[LS_ADDR_SIZE];
    uint16_t advertise_port; /* 0: the listening port */
    int64_t connect_timeout_us;
    int64_t handshake_timeout_us;
    size_t queue_limit_bytes;
    bool (*allow)(void *ctx, const char *address);
    void *allow_ctx;
    struct allow_check *checks; /* in flight */
    uint32_t guard;             /* the allow list's current round; 0: it is not in force */
    uint32_t guards;            /* rounds so far */
    struct ls_tls *tls;
    bool tls_dynamic;
    const char *scheme; /* for addresses in messages: "tcp" or "ssl" */
    struct ls_timer *tick;
    struct ls_async *more_input; /* runs ls_stream_resume() */
    struct ls_tcp_listener *listener;
    struct ls_tcp_listener *listener_ipv6; /* beside one at 0.0.0.0, see ipv6.c */
    char ipv6_host[LS_HOST_SIZE];          /* the host that makes it necessary; empty: none */
    struct ls_dns_query *own_query;        /* resolves advertise_host */
    int64_t own_lookup_us;                 /* when that lookup is due */
    uint16_t port;
    bool isolated;
    struct conn *conns;
    struct peer *peers;
    struct endpoint *endpoints;
    struct name *names;
    void *buffer; /* of the long frame that is being handled */
    size_t buffer_bytes;
    struct ls_wire_decoder decoder;
    struct warn_slot warns[WARN_SLOTS];
    /* Rate limit of TLS handshakes (admit.c): the time up to which unknown hosts [0] and the hosts
     * of nodes [1] have used their quota. */
    int64_t tls_until_us[2];
    char short_id[LS_NET_SHORT_ID_SIZE];
    struct ls_net_stats stats;
};

/* ---- net.c ---- */
struct peer *ls_peer_find(struct ls_net *net, const struct ls_uuid *id);
/* Finds or creates the peer. NULL if the table is full or memory is out. */
struct peer *ls_peer_get(struct ls_net *net, const struct ls_uuid *id);
void ls_peer_free(struct peer *p);
/* The first and fourth group of the UUID, as in Galera's log. */
void ls_short_id(const struct ls_uuid *id, char out[LS_NET_SHORT_ID_SIZE]);
/* Rate limit of warnings: true once per key and minute. *suppressed is the number of warnings that
 * were not logged since the last one. */
bool ls_net_may_warn(struct ls_net *net, const char *key, uint32_t *suppressed);
void ls_net_warn(struct ls_net *net, const char *key, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));

/* ---- conn.c: bytes of one connection ---- */
/* Takes ownership of tcp, also on failure (NULL). */
struct conn *ls_conn_create(struct ls_net *net, struct ls_tcp *tcp);
/* Closes the connection at once, updates its peer and endpoint, and runs the callbacks. Only for
 * the loop's own callbacks. */
void ls_conn_close(struct conn *c, const char *why);
/* Shuts the connection down. Safe from anywhere: the loop closes it later. */
void ls_conn_break(struct conn *c, const char *why);
/* The key for rate-limited warnings: the host, or an accepted connection's quota (admit.c). A
 * remote machine can use any number of ports and IPv6 addresses. */
const char *ls_conn_warn_key(const struct conn *c);
/* Frees the closed connections. */
void ls_conn_reap(struct ls_net *net);
void ls_conn_free(struct conn *c);
extern const struct ls_tcp_callbacks ls_conn_callbacks;
/* Handles the complete frames in the receive buffer. Also needed when a parked connection
 * resumes. */
void ls_conn_parse(struct conn *c);
void ls_conn_flush(struct conn *c);
/* Queues the bytes and writes what the socket takes. */
void ls_conn_send(struct conn *c, const void *data, size_t len);
void ls_conn_signal(struct conn *c, uint8_t type, uint64_t value);
enum ls_rc ls_conn_send_message(struct conn *c, const struct ls_msg *msg,
                                struct ls_net_payload *payload);

/* ---- stream.c: between a connection's frames and its socket ---- */
/* The connection is up: from now on it compresses, if it leads to another site. */
void ls_stream_start(struct conn *c);
/* The peer's COMPRESS ends at in_pos. False if memory is out. */
bool ls_stream_decompress(struct conn *c);
/* As ls_tcp_read(). LS_E_CORRUPT: the peer's compressed bytes are invalid. */
enum ls_rc ls_stream_read(struct conn *c, void *buf, size_t size, size_t *got,
                          struct ls_error *err);
/* As ls_tcp_write(). If ls_stream_has_unsent() then, call it again once the socket is writable. */
enum ls_rc ls_stream_write(struct conn *c, const struct ls_piece *pieces, size_t count,
                           size_t *taken, struct ls_error *err);
bool ls_stream_has_unsent(const struct conn *c);
void ls_stream_resume(void *ctx); /* ctx is the net */
void ls_stream_free(struct conn *c);

/* ---- handshake.c: from a connected socket to a peer that is up ---- */
void ls_handshake_accepted(void *ctx, struct ls_tcp *tcp); /* listener's callback, ctx is the net */
void ls_handshake_start(struct conn *c);                   /* dialled and connected */
void ls_handshake_send_hello(struct conn *c);              /* dialled and allowed: sends HELLO */
/* With socket.dynamic: starts TLS if an accepted connection begins with it. False if there is
 * nothing to read yet, or TLS cannot be started. */
bool ls_handshake_detect(struct conn *c);
/* For a connection that ends or breaks the protocol before it is up. Returns `why`, or a better
 * reason from its first bytes, and records in c->foreign if the other side is no Lockstep node. */
const char *ls_handshake_diagnose(struct conn *c, const char *why);
/* I/O has failed in the state HELLO. Logs that if it is worth a line, and returns the reason. */
const char *ls_handshake_lost(struct conn *c, enum ls_rc rc, const char *why);
void ls_handshake_frame(struct conn *c, const struct ls_frame *f, const uint8_t *body);
/* A HELLO on a connection that is up: the sender's current list of peers. */
void ls_handshake_gossip(struct conn *c, const uint8_t *body, size_t size);
void ls_handshake_pong(struct conn *c, uint64_t value);
/* The main connection is gone (peer->main is already NULL): resumes the parked one, if any. */
void ls_handshake_unpark(struct peer *p);
void ls_handshake_tick(struct ls_net *net, int64_t now_us);

/* ---- admit.c: limits on accepted connections ---- */
/* Admits a new connection. Over a limit it closes an older one. */
void ls_admit(struct conn *c);
/* The first bytes of a fresh connection have arrived. False: reading is off until the rate limit
 * allows its TLS handshake. */
bool ls_admit_first_bytes(struct conn *c);
void ls_admit_tick(struct ls_net *net);

/* ---- allow.c: the allow list ---- */
/* Checks a connection before any byte is exchanged. It goes on to HELLO, or is closed. */
void ls_allow_check(struct conn *c);
/* Whether this connection was allowed in the current round. If not, starts a check, which closes it
 * if it is not allowed. False while the list is not in force. */
bool ls_allow_vet(struct conn *c);
/* Detaches the checks in flight; their results are discarded. */
void ls_allow_destroy(struct ls_net *net);

/* ---- dial.c: addresses and when to try them ---- */
/* text is "host:port" or "host". Invalid addresses are skipped. */
void ls_dial_add(struct ls_net *net, const char *text, unsigned source,
                 const struct ls_uuid *expected);
struct endpoint *ls_dial_endpoint(struct ls_net *net, const char *numeric);
/* Dials a peer whose connection has closed, and reports it as unreachable if that fails. */
void ls_dial_reconnect(struct ls_net *net, struct peer *p);
/* This main connection is stalled: its peer is dialled as if it were not connected. */
void ls_dial_again(struct conn *c);
/* The TCP handshake of a dialled connection has succeeded. */
void ls_dial_connected(struct conn *c);
/* Records which node answered a dialled connection. */
void ls_dial_found(struct conn *c, const struct ls_uuid *id);
/* A dialled connection has ended: before it was up (for `why`), or after (was_up). */
void ls_dial_ended(struct conn *c, bool was_up, const char *why);
void ls_dial_tick(struct ls_net *net, int64_t now_us);
bool ls_dial_connect(struct ls_net *net, const char *addr, uint8_t purpose, struct conn **out,
                     struct ls_error *err);
void ls_dial_remove(struct ls_net *net, const char *text, unsigned source);
void ls_dial_forget(struct ls_net *net, unsigned source);
/* For the HELLO on this connection; see control.proto. */
uint64_t ls_dial_meant_for(const struct conn *c);
void ls_dial_free(struct ls_net *net);

/* ---- ipv6.c: the port for IPv6 ---- */
bool ls_ipv6_only(const struct ls_dns_result *result);
/* This configured host has only IPv6 addresses. */
void ls_ipv6_needed(struct ls_net *net, const char *host);
void ls_ipv6_tick(struct ls_net *net, int64_t now_us);
void ls_ipv6_destroy(struct ls_net *net);

/* ---- stall.c: main connections that a partition has left silent ---- */
void ls_stall_tick(struct ls_net *net, int64_t now_us);
/* A new main connection has brought this peer's HELLO: closes the old one if it is stalled. */
void ls_stall_replace(struct peer *p);

/* ---- report.c: reports and round trips ---- */
void ls_report_pong(struct conn *c, uint64_t value);
/* False if the frame is invalid. */
bool ls_report_frame(struct conn *c, const struct ls_frame *f, const uint8_t *body);

/* ---- sst.c: connections with the purpose SST ---- */
/* The peer's HELLO has arrived. LS_E_BUSY: refuse it temporarily; another error: for good. */
enum ls_rc ls_sst_check(struct conn *c, const struct ls_hello *h, struct ls_error *err);
void ls_sst_hand_over(struct conn *c);
void ls_sst_closed(struct conn *c, const char *why); /* a dialled one, before the hand-over */

/* ---- bulk.c ---- */
void ls_bulk_up(struct conn *c);
void ls_bulk_pump(struct conn *c);
void ls_bulk_closed(struct conn *c, const char *why);
void ls_bulk_fail(struct peer *p, enum ls_rc rc);
void ls_bulk_tick(struct ls_net *net, int64_t now_us);
void ls_bulk_chunk(struct conn *c, const struct ls_frame *f, const uint8_t *body);

/* long_frame.c. For each frame: as its bytes come, once in_pos is behind it, and after its use. */
void ls_long_frame_arriving(struct conn *c, const struct ls_frame *f);
void ls_long_frame_complete(struct conn *c);
void ls_long_frame_handled(struct ls_net *net);

#endif
