/* The progress of one SST or IST: amounts, rate and time left, and the line that shows them. Pure:
 * the caller gives the time. */
#ifndef LS_TRANSPORT_METER_H
#define LS_TRANSPORT_METER_H

#include "gcomm/core/config.h"

#include <stdint.h>

#define LS_METER_TEXT_SIZE (LS_NAME_SIZE + 288)
#define LS_METER_BYTES_SIZE 24
#define LS_METER_METHOD_SIZE 32

enum ls_meter_phase {
    LS_METER_OFF = 0,
    LS_METER_WAITING,   /* SST: for a donor, or for the first bytes */
    LS_METER_COPYING,   /* SST */
    LS_METER_PREPARING, /* SST: all is sent; the joiner's script and server work on it */
    LS_METER_APPLYING,  /* IST, which counts write-sets in place of bytes */
};

struct ls_meter {
    enum ls_meter_phase phase;
    bool sends;              /* this node is the donor, or the leader in an IST */
    bool sst_faster;         /* IST: an SST would take much less time (rule 45) */
    char peer[LS_NAME_SIZE]; /* "": none */
    char method[LS_METER_METHOD_SIZE];
    const char *transport; /* static; "" while it is not known */
    uint64_t done;
    uint64_t total;      /* an estimate in an SST; 0: not known */
    uint64_t wire_bytes; /* after compression; 0 without the group transport */
    double rate;         /* a second, smoothed */
    int64_t started_us;
    int64_t sampled_us;
    uint64_t sampled; /* `done` at that time */
    int64_t logged_us;
};

void ls_meter_start(struct ls_meter *m, enum ls_meter_phase phase, int64_t now_us);
/* Updates the rate from `done`; about once a second. True: a log line is due. */
bool ls_meter_sample(struct ls_meter *m, int64_t now_us);
/* The total, raised to `done` where the estimate was too low; 0: not known. */
uint64_t ls_meter_total(const struct ls_meter *m);
/* -1: not known. */
int64_t ls_meter_seconds_left(const struct ls_meter *m);
const char *ls_meter_phase_name(enum ls_meter_phase phase);

/* "SST from db2: 1.2 GiB of about 2.0 GiB (60%), 45.0 MiB/s, 18 s left"; "" when it is off. */
const char *ls_meter_text(const struct ls_meter *m, char out[LS_METER_TEXT_SIZE]);
/* "1.2 GiB" */
const char *ls_meter_bytes(double bytes, char out[LS_METER_BYTES_SIZE]);

#endif
