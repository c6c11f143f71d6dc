/* Decides whether the writer moves, and where (rule 63, the writer). Pure functions: each node
 * keeps the history of moves, and the leader decides. A node's *write ability* says how well it can
 * serve writes now. A *move* gives the writer's role to another node. */
#ifndef LS_CORE_WRITER_RULE_H
#define LS_CORE_WRITER_RULE_H

#include "gcomm/core/config.h"

#include <stddef.h>

/* A writer keeps its role this long before a planned move. HAProxy holds a connection that arrives
 * between two writers for a fixed time, and closes it if the next move is in progress then. */
constexpr int64_t LS_WRITER_SETTLE_US = 3'000'000;
/* A node has been able for so long before it replaces a writer that still runs. Work that all
 * nodes do, such as DDL, ends a little earlier on some. */
constexpr int64_t LS_WRITER_STEADY_US = 2'000'000;
/* A proxy that starts or stops does not do so for all nodes at once. */
constexpr int64_t LS_WRITER_UNCHECKED_US = 3'000'000;
/* The default of writer.stall_timeout. A shorter wait costs clients less than their sessions. */
constexpr int64_t LS_WRITER_STALL_US = 3'000'000;
/* A writer's syncs have been slow for so long before it moves. */
constexpr int64_t LS_WRITER_SLOW_US = 10'000'000;
/* An unplanned move counts for so long, and the back-off falls by one step in that time. */
constexpr int64_t LS_WRITER_MEMORY_US = 300'000'000;
#define LS_WRITER_MOVES_KEPT 16

/* The numbers are sent to other nodes. */
enum ls_write_ability {
    LS_WRITE_ABILITY_NONE = 0, /* it has failed, or has not been Synced since its admission */
    LS_WRITE_ABILITY_ABLE = 1, /* a commit would get through now */
    LS_WRITE_ABILITY_LATE =
        2, /* it is paused, desynced or behind: no reason to move, nor a target */
    LS_WRITE_ABILITY_STALLED =
        3, /* its clients have been unable to commit, and a move would help */
    LS_WRITE_ABILITY_DRAINED = 4,
    LS_WRITE_ABILITY_REFUSES = 5, /* it is read-only, rejects queries, or does not vote */
    LS_WRITE_ABILITY_STOPPING = 6,
};
#define LS_WRITE_ABILITY_MAX LS_WRITE_ABILITY_STOPPING

struct ls_writer_node {
    enum ls_write_ability write_ability;
    bool checked;             /* by a proxy */
    int64_t write_ability_us; /* for how long each of the two has been so */
    int64_t checked_us;
    bool preferred;        /* by the operator (rule 54, the operator's plan) */
    bool limited;          /* cluster.transparent is on, and its server lacks a part of that */
    uint32_t weight;       /* 0 if it does not vote */
    uint8_t sync_grade;    /* see ls_sync_grade() */
    uint64_t joined_index; /* of its admission while the writer has the turn to restart; else 0 */
    bool leads;
    int64_t applied;
};

struct ls_writer_facts {
    bool has_writer;
    struct ls_writer_node writer;
    int64_t tenure_us;
    int64_t slow_us;  /* for how long ls_writer_is_slow() has held */
    int64_t stall_us; /* writer.stall_timeout */
    uint32_t backoff; /* see ls_writer_backoff() */
    uint32_t count;
    struct ls_writer_node others[LS_MAX_MEMBERS];
};

struct ls_writer_move {
    enum ls_move_reason reason; /* LS_MOVE_NONE: the writer stays */
    uint32_t to;                /* an index of `others` */
};

/* Chooses the best successor, and returns it with the reason to move there, if there is one. */
struct ls_writer_move ls_writer_decide(const struct ls_writer_facts *f);

/* Grades the typical duration of a node's syncs by its number of binary digits. The grade 0 means
 * that it is unknown. */
uint8_t ls_sync_grade(uint32_t sync_us);
/* Whether syncs of this grade are so slow that a move can pay, or nearly. */
bool ls_sync_grade_is_slow(uint8_t grade);
/* Whether the writer's syncs are slow, and about eight times slower than those of a quorum. */
bool ls_writer_is_slow(const struct ls_writer_facts *f);

/* The unplanned moves that a node has seen. All zero: none. */
struct ls_writer_history {
    int64_t moved_us[LS_WRITER_MOVES_KEPT]; /* a ring */
    uint32_t moves;
    uint32_t backoff;   /* right after the last move for a stall, */
    int64_t stalled_us; /* and when that was */
};

/* Adds a move to the history if it was unplanned. A move for a stall also raises the back-off. */
void ls_writer_note_move(struct ls_writer_history *h, enum ls_move_reason reason, int64_t now_us);
/* Returns the steps of the back-off. Each one triples the wait before a move for a stall. */
uint32_t ls_writer_backoff(const struct ls_writer_history *h, int64_t now_us);
/* Returns the number of recent unplanned moves if they are too frequent, and otherwise 0. */
uint32_t ls_writer_frequent_moves(const struct ls_writer_history *h, int64_t now_us);

/* What a node knows of a move beside the reason, which is all that the log has. */
enum ls_move_cause {
    LS_CAUSE_UNKNOWN,
    LS_CAUSE_SLOW_SYNCS,   /* of LS_MOVE_STALLED */
    LS_CAUSE_INCONSISTENT, /* of LS_MOVE_STOPPED or LS_MOVE_FAILED */
    LS_CAUSE_DISK_FULL,    /* of LS_MOVE_FAILED, like the next */
    LS_CAUSE_SILENT,       /* its process was still connected */
};

/* What a node knows of the last moves. */
struct ls_writer_moves {
    int64_t learned_us; /* when it learned of the last one; 0: it has not looked at it yet */
    bool witnessed;     /* else that move is older */
    enum ls_move_cause cause;
    struct ls_uuid former;      /* the writer before, if witnessed */
    uint32_t backoff, frequent; /* see ls_writer_backoff() and ls_writer_frequent_moves() */
};

#define LS_MOVE_TEXT_SIZE (LS_NAME_SIZE + 96)
/* Writes why the writer last moved, such as "db1 was drained", and returns `out`. */
const char *ls_move_text(const struct ls_appointment *a, enum ls_move_cause cause,
                         char out[LS_MOVE_TEXT_SIZE]);

#endif
