/* The state that this node keeps as a joiner or a donor. */
#ifndef LS_PROVIDER_TRANSFER_CONTEXT_H
#define LS_PROVIDER_TRANSFER_CONTEXT_H

#include "gcomm/net/sst.h"
#include "plugin/provider/transfer/sst_state.h"
#include "sst/state/outside.h"
#include "sst/transport/meter.h"
#include "sst/transport/tunnel.h"
#include "wsrep/base/uuid.h"
#include "wsrep/os/thread.h"

#include <stdatomic.h>
#include <stdint.h>

/* The joiner's wait for an SST. Guarded by `lock`. */
struct ls_sst_wait {
    enum ls_sst_state state;
    uint64_t granted_at;  /* index of the request */
    uint64_t missed_at;   /* index of a request that was ordered while this node was out; or 0 */
    struct ls_uuid donor; /* zero until it is granted */
    uint64_t donor_incarnation;
    char why[200];  /* REFUSED: why there is no donor */
    bool delivered; /* the donor has reported success, before or after sst_received */
    int rcode;      /* RECEIVED: the script's result, and what it received */
    struct ls_gtid position;
    char failure[400]; /* not empty: why the SST can no longer succeed */
    bool donor_failed; /* and all nodes know it, so a new request gets a new donor */
};

/* See watch.h. Guarded by `lock`. */
struct ls_sst_watch {
    struct ls_meter meter;
    struct ls_uuid peer; /* zero: no donor yet */
    int64_t since_ms;    /* joiner: files written after this wall-clock time belong to the SST */
    int64_t measure_us;  /* joiner: when its applier measures them next */
    bool tunnelled;      /* the tunnel counts the bytes */
    bool estimates;      /* donor: the thread has to be joined */
    ls_thread estimator;
};

/* See transport.h. Guarded by `lock`, except the atomic. */
struct ls_sst_transport {
    uint32_t methods;   /* that this node wants to receive by tunnel */
    atomic_bool active; /* the fields below describe an SST in flight */
    bool donor;
    struct ls_net_sst_id id;
    enum ls_script_method method;
    struct ls_net_sst_peer peer;
    bool peer_known;
    bool ending; /* a thread waits for the donor's tunnel, and will destroy it */
    struct ls_tunnel *tunnel;
    /* The scripts' source port, from the first SST on; 0: none. Of the thread that runs an SST. */
    uint16_t reserved_port;
    int reserved_fd;
};

/* See failed_donors.h. */
struct ls_failed_donors {
    struct ls_uuid ids[LS_MAX_MEMBERS];
    size_t count;
};

/* See watch.h. Guarded by `lock`. */
struct ls_ist_sent {
    struct ls_uuid id;
    uint64_t incarnation;
    int64_t base; /* the first applied seqno that the member reported */
    struct ls_meter meter;
};

struct ls_transfer_context {
    struct ls_sst_wait sst;
    struct ls_sst_watch watch;
    struct ls_sst_transport transport;
    struct ls_failed_donors failed;
    struct ls_ist_sent sent[LS_MAX_MEMBERS];
    /* See outside_tables.h: rsync or mariabackup is at work here, and the links from before. */
    bool replaces_files;
    struct ls_outside_files outside;
    char donor_list[512]; /* wsrep_sst_donor, as connect gave it */
    uint64_t copied_at;   /* index of the request for the last SST; 0: there was none */
    bool linked;          /* the database's files, by sst/state/kept.h */
    int kept_lock_fd;     /* while they are */
    bool donation_ended;  /* the latest donation. Guarded by `lock`. */
};

struct ls_transfer_context *ls_transfer_context_create(void);
/* Before each connection. `lock` is held. */
void ls_transfer_context_reset(struct ls_transfer_context *c, const char *donors);
void ls_transfer_context_destroy(struct ls_transfer_context *c);

#endif
