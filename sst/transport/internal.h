/* The state that tunnel.c and relay.c share. */
#ifndef LS_TRANSPORT_INTERNAL_H
#define LS_TRANSPORT_INTERNAL_H

#include "sst/transport/session.h"
#include "sst/transport/tunnel.h"
#include "wsrep/os/local.h"
#include "wsrep/os/thread.h"

/* What other threads give and take. Guarded by `mutex`. */
struct ls_tunnel_shared {
    struct ls_tunnel_status status;
    bool dial;                          /* for ls_tunnel_wants_connection() */
    struct ls_tcp_detached *connection; /* its results */
    bool not_connected, refused;
    char why[200];
    bool stop;
    bool end;     /* finish or abandon was called */
    bool ended;   /* and is through, */
    bool success; /* with this result */
};

/* relay.c: the script's side. */
struct ls_relay {
    struct ls_tcp_listener *listener; /* donor */
    struct ls_local_addresses script; /* joiner: where it may listen */
    size_t next_address;
    unsigned attempts;  /* joiner: to connect from the reserved port */
    bool warned;        /* donor: of a connection from another port */
    int64_t connect_us; /* joiner: the next attempt */
    int64_t hold_us;    /* joiner: the first stream is held back until then; 0: not begun */
    bool touched;       /* joiner: the script may have had a connection */
    bool draining;      /* joiner: waits for the script to close its connections */
    bool lost;          /* donor: bytes of the script will not arrive */
    uint8_t buffer[LS_SESSION_BLOCK];
};

struct ls_tunnel {
    struct ls_tunnel_options opt;
    ls_thread thread;
    struct ls_loop *loop;
    struct ls_async *async;
    ls_mutex mutex;
    ls_cond cond;
    struct ls_tunnel_shared shared;

    /* The rest belongs to the thread. */
    struct ls_session session;
    struct ls_relay relay;
    struct ls_tunnel_status status;
    struct ls_tcp *link; /* NULL: not connected */
    bool link_blocked;
    bool link_works; /* this connection has resumed the channel */
    int64_t heard_us, beat_us;
    int64_t down_us;    /* since when no connection has worked */
    int64_t refused_us; /* since when every attempt was refused; 0: the last one was not */
    int64_t dial_us;    /* the next attempt; 0: none is planned */
    char why[200];      /* of the last failure to connect */
    int64_t end_us;     /* when finish or abandon was noticed; 0: not yet */
    int64_t bye_us;
    uint64_t bye_number;
};

/* tunnel.c: ends the tunnel for good. The first reason counts. */
void ls_tunnel_fail(struct ls_tunnel *t, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));

/* relay.c */
enum ls_rc ls_relay_start(struct ls_tunnel *t, struct ls_address *listening, struct ls_error *err);
/* At the end of each turn: connects, writes, and decides what to wait for. */
void ls_relay_pump(struct ls_tunnel *t);
/* Joiner: ends its side of the script's connections. They go as the script closes them. */
void ls_relay_drain(struct ls_tunnel *t);
void ls_relay_close_streams(struct ls_tunnel *t);
/* The tunnel has failed. */
void ls_relay_halt(struct ls_tunnel *t);

#endif
