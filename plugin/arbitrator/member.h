/* The arbitrator as a member: consumes the ordered stream, reports its own state, and tracks the
 * other members for its log and status line. One thread. */
#ifndef LS_ARBITRATOR_MEMBER_H
#define LS_ARBITRATOR_MEMBER_H

#include "gcomm/engine/engine.h"

/* The state of an SST's donor, according to its reports in the ordered stream. */
enum ls_arbitrator_donor {
    LS_DONOR_NONE = 0,   /* none is chosen */
    LS_DONOR_CHOSEN,     /* no report since: a JOINED belongs to something older */
    LS_DONOR_SENDING,    /* its next JOINED gives the result */
    LS_DONOR_READMITTED, /* admitted again: its next report shows whether it still donates */
};

struct ls_arbitrator_member {
    struct ls_engine *engine;
    struct ls_uuid id;
    uint64_t incarnation;
    struct ls_config config; /* as of the last delivered entry */
    bool in_view;
    uint64_t known_upto; /* CONNECTED included the effect of the entries up to this index */
    struct ls_log_pos joined;
    uint64_t delivered;
    uint8_t asked_state; /* reported and not yet seen in the stream; 0: none */
    /* the requested SST and its progress */
    const char *sst; /* NULL: none */
    const char *donors;
    bool sst_sent, sst_over;
    enum ls_arbitrator_donor donor_state;
    struct ls_uuid donor;
    uint64_t donor_incarnation;
    uint64_t donor_joined; /* its joined_index, which changes when it is admitted again */
    int64_t sst_retry_us;  /* after "no donor available": when to ask again; 0: at once */
    enum ls_rc sst_result;
    char status[300]; /* one line, for systemd's status */
};

void ls_arbitrator_member_init(struct ls_arbitrator_member *m, struct ls_engine *e);

/* Handles one event of the stream and releases it. False: it was the last. */
bool ls_arbitrator_member_take(struct ls_arbitrator_member *m, struct ls_stream_event *ev);

/* Sends the reports and requests that are due. Called after events and about once a second. */
void ls_arbitrator_member_tick(struct ls_arbitrator_member *m);

#endif
