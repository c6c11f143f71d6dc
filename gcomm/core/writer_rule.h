/* Decides whether the writer moves, and where (rule 63). A pure function, which the leader calls.
 */
#ifndef LS_CORE_WRITER_RULE_H
#define LS_CORE_WRITER_RULE_H

#include "gcomm/core/config.h"

#include <stddef.h>

/* A writer keeps its role this long before a planned move. HAProxy holds a connection that arrives
 * between two writers for a fixed time, and closes it if the next move is in progress then. */
#define LS_WRITER_SETTLE_US 3000000
/* A node has been able for so long before it replaces a writer that still runs. Work that all
 * nodes do, such as DDL, ends a little earlier on some. */
#define LS_WRITER_STEADY_US 2000000
/* A proxy that starts or stops does not do so for all nodes at once. */
#define LS_WRITER_UNCHECKED_US 3000000

/* How well a node serves writes. The numbers are sent to other nodes. */
enum ls_standing {
    LS_STANDING_NONE = 0,    /* it has failed, or has not been Synced since its admission */
    LS_STANDING_ABLE = 1,    /* a commit would get through now */
    LS_STANDING_LATE = 2,    /* it is paused, desynced or behind: no reason to move, nor a target */
    LS_STANDING_STALLED = 3, /* its clients have been unable to commit for about 3 s */
    LS_STANDING_DRAINED = 4,
    LS_STANDING_REFUSES = 5, /* it is read-only, rejects queries, or does not vote */
    LS_STANDING_STOPPING = 6,
};
#define LS_STANDING_MAX LS_STANDING_STOPPING

struct ls_writer_node {
    enum ls_standing standing;
    bool checked;        /* by a proxy */
    int64_t standing_us; /* for how long each of the two has been so */
    int64_t checked_us;
    bool preferred; /* by the operator (rule 54) */
    bool weightless;
    bool leads;
    int64_t applied;
};

struct ls_writer_facts {
    bool has_writer;
    struct ls_writer_node writer;
    int64_t tenure_us;
    uint32_t count;
    struct ls_writer_node others[LS_MAX_MEMBERS];
};

struct ls_writer_move {
    enum ls_move_reason reason; /* LS_MOVE_NONE: the writer stays */
    uint32_t to;                /* an index of `others` */
};

struct ls_writer_move ls_writer_decide(const struct ls_writer_facts *f);

#define LS_MOVE_TEXT_SIZE (LS_NAME_SIZE + 64)
/* Why the writer last moved, such as "db1 was drained". Returns `out`. */
const char *ls_move_text(const struct ls_appointment *a, char out[LS_MOVE_TEXT_SIZE]);

#endif
