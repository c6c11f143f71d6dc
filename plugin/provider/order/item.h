/* An item of the apply queue: one thing that the delivery thread has decided, for an applier to do.
 */
#ifndef LS_PROVIDER_ORDER_ITEM_H
#define LS_PROVIDER_ORDER_ITEM_H

#include "gcomm/engine/engine.h"

#include <stdint.h>

enum ls_item_type {
    LS_ITEM_APPLY = 1, /* a remote write-set, or a local one that no client waits for */
    LS_ITEM_CONNECTED, /* admitted; a state transfer may be needed */
    LS_ITEM_VIEW,      /* primary view */
    LS_ITEM_NONPRIMARY,
    LS_ITEM_DONATE, /* this node was chosen as donor */
    LS_ITEM_SYNCED,
    LS_ITEM_ROLES,     /* `mine`: this node is the only voter from now on; else it is no longer */
    LS_ITEM_RECOVERED, /* `origin` was the recovery source after interrupted DDL */
    LS_ITEM_LOST,      /* the overflow cannot be read; no later item is handed out */
    LS_ITEM_FINAL,     /* left: the last item */
};

/* What a CONNECTED item carries. */
struct ls_join {
    bool bootstrap;
    bool from_log;  /* the local log continues; else it starts at the leader's snapshot */
    bool proven;    /* the database lacks no write-set up to base, whatever its seqno (rule 31) */
    bool continues; /* the stream goes on behind what was delivered before */
    struct ls_log_pos base;
    struct ls_log_pos joined;
    struct ls_config config;
};

/* What a DONATE item carries. */
struct ls_donation {
    struct ls_uuid joiner;
    uint64_t joiner_incarnation;
    int64_t bypass_at; /* position of a joiner that needs no data; LS_SEQNO_UNDEFINED: it does */
    bool dumps;        /* the delivery thread is parked until it is sent, see node/gate.c */
    size_t size;
    uint8_t request[]; /* the server's bytes */
};

struct ls_item {
    uint8_t type;  /* enum ls_item_type */
    bool pass;     /* APPLY: certified */
    bool stream;   /* APPLY: a fragment of a streaming transaction */
    bool unwanted; /* APPLY: a filler, or an own fragment whose transaction was rolled back */
    bool change;   /* APPLY: a record of a schema change */
    bool mine;     /* VIEW: this node is a member */
    bool parting;  /* VIEW: the one that removed this node */
    bool marked;   /* RECOVERED: grastate.dat is, until this item is done */
    uint32_t size;
    int64_t seqno;      /* in force after it; its own for APPLY and VIEW */
    int64_t depends_on; /* APPLY */
    int64_t put_us;     /* the queue's: since when it waits */
    uint64_t index;
    /* APPLY: the entry's place in the log, valid as long as `pin`. Without it the overflow
     * keeps the item whole. */
    struct ls_log_held place;
    const void *payload; /* APPLY. NULL: this, size, origin and incarnation await ls_item_load() */
    struct ls_uuid origin;
    uint64_t incarnation;
    struct ls_log_pin *pin;
    struct ls_config *config;     /* VIEW, NONPRIMARY */
    struct ls_join *join;         /* CONNECTED, malloc'ed */
    struct ls_donation *donation; /* DONATE, malloc'ed */
};

/* An APPLY item, which owns the pin. */
struct ls_item ls_item_of_entry(const struct ls_entry *e, struct ls_log_pin *pin, bool pass,
                                int64_t depends_on);

/* Reads the entry of an APPLY item that has come from the overflow. False: it is corrupt. */
bool ls_item_load(struct ls_item *item, struct ls_log *log);
bool ls_item_is_barrier(const struct ls_item *item);

#endif
