/* The builds that this node knows of (rule 62): its own part in each, and the other members'
 * reports. The record of a build's first seqno says whether it goes on. A node that has started
 * since then has none, and follows the origin's reports. */
#ifndef LS_PROVIDER_DDL_BUILD_BUILDS_H
#define LS_PROVIDER_DDL_BUILD_BUILDS_H

#include "plugin/provider/ddl/rules/builders.h"
#include "plugin/records/clearances.h"
#include "plugin/server/constants.h"
#include "plugin/sql/statement.h"

#include "wsrep/api/wsrep_api.h"
#include "wsrep/base/error.h"
#include "wsrep/os/thread.h"
#include "wsrep/writeset/writeset.h"

#include <stdatomic.h>

#define LS_BUILD_LOOK_US 20000
#define LS_BUILD_REASON_SIZE 400
#define LS_BUILD_DISK_FULL LS_ER_DISK_FULL

struct ls_provider;
struct ls_build_job;

/* Guarded by the provider's `lock`, but for what is constant or atomic. */
struct ls_build {
    /* Constant */
    int64_t seqno;
    struct ls_uuid origin;
    wsrep_buf_t note;
    struct ls_table_name name; /* the note's first */

    struct ls_build *next;
    unsigned users; /* threads that keep it from being freed */
    bool own;       /* a client of this process has sent the statement */
    bool has_ended; /* as far as a node without its record can tell */
    bool is_cancelled;
    int64_t second; /* the seqno that has set has_ended, and may yet be skipped; 0: none */
    uint8_t locks;  /* on its origin */
    char statement[LS_BUILD_TEXT_SIZE];
    int64_t begun_us, heard_us, report_us;
    struct ls_builders builders;

    /* This node's part */
    enum ls_build_part part;
    unsigned error;
    char message[LS_BUILD_TEXT_SIZE]; /* of that error */
    uint8_t own_locks;
    bool copies;
    bool is_held_up;  /* it is ready, but a session would keep it from locking its table */
    bool lacks_space; /* that is why it was dropped */
    void *connection; /* while its statement works outside the order */
    unsigned long connection_id;
    atomic_bool dropped; /* that statement is to fail; the next two are constant from then on */
    char reason[LS_BUILD_REASON_SIZE];
    unsigned reason_code; /* the error for its client; 0: that it was interrupted */
    _Atomic uint64_t rows;
    uint64_t backlog; /* rows that write-sets up to backlog_upto have changed beside a copy */
    int64_t backlog_upto;
    struct ls_build_job *job; /* of builder.c, while an applier runs the statement */
};

struct ls_builds {
    struct ls_build *first;
    atomic_uint count;
    uint64_t free_bytes;   /* of the database's disk at the last tick, or 0; [loop] */
    ls_mutex interrupting; /* keeps each `connection` alive; taken before the provider's `lock` */
    /* The local statement that is in the order, and why it cannot leave. */
    struct {
        int64_t seqno, report_us;
        const char *reason; /* static; NULL: there is none to report */
    } blocker;
};

void ls_builds_start(struct ls_provider *p);
void ls_builds_stop(struct ls_provider *p);
/* Before the last view. Returns when no applier builds any more. */
void ls_builds_halt(struct ls_provider *p);
/* Five times a second, [loop]: reports, and ends this node's part in what is over. */
void ls_builds_tick(struct ls_provider *p);

/* [D] These three follow the driver's calls for the same entry. */
void ls_builds_deliver_report(struct ls_provider *p, const struct ls_entry *e,
                              const struct ls_build_report *r);
void ls_builds_deliver_word(struct ls_provider *p, const struct ls_clearance *c);
void ls_builds_deliver_writeset(struct ls_provider *p, int64_t seqno,
                                const struct ls_ws_view *view);
/* [D] Whether this node may hold a build's locks once it has applied all that is delivered. */
bool ls_builds_outlast_delivery(struct ls_provider *p);

/* The option ddl.cancel. Returns LS_OK when the log has ended the build. */
enum ls_rc ls_builds_cancel(struct ls_provider *p, const char *value, struct ls_error *err);
/* Sets `blocker`. */
void ls_builds_note_blocker(struct ls_provider *p, int64_t seqno, const char *reason);

/* Returns false if the note names no table. */
bool ls_builds_table_of(wsrep_buf_t note, struct ls_table_name *out);
/* Returns the build with one more user, and adds it if need be. */
struct ls_build *ls_builds_use(struct ls_provider *p, int64_t seqno, const struct ls_uuid *origin,
                               wsrep_buf_t note);
void ls_builds_release(struct ls_provider *p, struct ls_build *b);
/* Sets this node's part, and reports it at once. The caller is a user. */
void ls_builds_report(struct ls_provider *p, struct ls_build *b, enum ls_build_part part);
/* Sets `is_held_up`, and reports a change at once if this node is ready. The caller is a user. */
void ls_builds_hold_up(struct ls_provider *p, struct ls_build *b, bool is_held_up);
/* Kills the statements of dropped builds. */
void ls_builds_interrupt(struct ls_provider *p);

/* For the rest, the caller holds the provider's `lock`. */
struct ls_build *ls_builds_find(struct ls_provider *p, int64_t seqno);
/* Whether the connection with this CONNECTION_ID() works on a build. */
bool ls_builds_have_connection(struct ls_provider *p, unsigned long id);
bool ls_builds_is_over(struct ls_provider *p, const struct ls_build *b);
/* Has this node's statement fail, unless it is finishing. `why` completes "interrupted, because".
 */
void ls_builds_drop(struct ls_provider *p, struct ls_build *b, const char *why);
/* Drops it if it is over, or if this node cannot finish it. Returns whether it goes on. */
bool ls_builds_review(struct ls_provider *p, struct ls_build *b);

#endif
