/* The REPORT frame (wire version 3): what a node sends its peers about itself once a second. Except
 * for the seqno after the version and the statement, it is only shown to operators and their tools.
 *
 *   offset size
 *        0    8  seqno that the node has applied; -1: none
 *        8    4  mean time of a sync of its write-set log, in microseconds; 0: unknown
 *       12    2  its SQL port; 0: unknown
 *       14    2  its health port; 0: unknown
 *       16    2  the newest cluster format that it supports
 *       18    1  1 if it is drained; at cluster format 5, plus 2 if it runs no replica,
 *                plus 4 if an SST would be much faster than its IST, and plus 8 if a proxy's
 *                clients commit on it beside the writer (unknown to 0.6.0)
 *       19       its version, a string
 *             8  from wire version 4: a seqno at which no schema change was open, by rule 39
 *                (schema changes on each node); 0: none
 *
 * During an SST or IST there follow, unknown to 0a71a58: its phase (1 byte, not 0), 1 if the node
 * sends (1), the amounts done and in all and the rate a second (8 each), the seconds since it began
 * (4), and the other node's name.
 *
 * The status of a job may follow, as a string (plugin/provider/stats/jobs.h). It is unknown to
 * 0.2.0. Without an SST or IST, a transfer with the phase 0 stands before it.
 *
 * A replica's lag may follow, in microseconds (8). The status of a job is then empty if there is
 * none.
 *
 * A statement of rule 55 (restart after lost logs) may follow; it is unknown to 0.3.0. The lag is
 * then -1 if there is none. It has the fields of struct ls_restart_statement in their order, with
 * one byte for the count.
 *
 * The node's disks may follow; they are unknown to 0.4.0. The statement is then all zeros if there
 * is none. After their count (1), each has the fields of struct ls_report_disk in their order.
 *
 * The number of its client connections may follow (4); it is unknown to 0.5.0. The count of disks
 * is then 0 if there are none.
 *
 * What its server offers cluster.transparent may follow that number (1, enum ls_report_hooks). The
 * number is then 2^32 - 1 if it is unknown.
 *
 * How its server is patched may follow (1, enum ls_report_patching), and then what that server can
 * do (4, plugin/records/abilities.h). Both are unknown to 0.6.0. The abilities count only once the
 * byte for cluster.transparent is known (rule 70, members whose servers differ).
 *
 * A later release may append fields; a reader ignores them. */
#ifndef LS_WIRE_REPORT_H
#define LS_WIRE_REPORT_H

#include "gcomm/core/restart.h"
#include "gcomm/wire/frame.h"

#define LS_REPORT_WIRE_VERSION 3
#define LS_REPORT_VERSION_SIZE 48
#define LS_REPORT_JOB_SIZE 2000
#define LS_REPORT_DISKS 3
#define LS_REPORT_PATH_SIZE 96
#define LS_REPORT_FRAME_MAX                                                                        \
    (LS_FRAME_HEADER_SIZE + 29 + LS_REPORT_VERSION_SIZE + 32 + LS_NAME_SIZE + 2 +                  \
     LS_REPORT_JOB_SIZE + 8 + sizeof(struct ls_restart_statement) +                                \
     sizeof(struct ls_report_disks) + 4 + 1 + 5)

enum { LS_DISK_DATA = 1, LS_DISK_LOG = 2, LS_DISK_BINLOG = 4 };

/* Whether the server has all that cluster.transparent needs (rule 65, the switch). */
enum ls_report_hooks { LS_HOOKS_UNKNOWN, LS_HOOKS_COMPLETE, LS_HOOKS_LACKING };

/* For which guarantees the provider patches the server, and why. */
enum ls_report_patching {
    LS_PATCHING_UNKNOWN,
    LS_PATCHING_FULL,
    LS_PATCHING_DECLINED, /* for none, because of server.patches=no */
    LS_PATCHING_UNTESTED, /* for none, because the series is unknown */
    LS_PATCHING_ADMITTED, /* for those that test-server has admitted on an unknown series */
};

/* A file system on which the node has files. */
struct ls_report_disk {
    uint64_t free_bytes, size_bytes;
    uint32_t full_in_s; /* at the rate of the last hour; 0: it is not filling */
    uint8_t holds;      /* LS_DISK_* */
    bool full;          /* the node disconnects for it, unless quorum depends on the node */
    char path[LS_REPORT_PATH_SIZE];
};

struct ls_report_disks {
    uint8_t count;
    bool disconnected; /* for lack of space; not sent */
    struct ls_report_disk at[LS_REPORT_DISKS];
};

struct ls_report_transfer {
    uint8_t phase; /* enum ls_meter_phase; 0: there is none */
    bool sends, sst_faster;
    uint64_t done, total, rate;
    uint32_t elapsed_s;
    char peer[LS_NAME_SIZE];
};

struct ls_report {
    int64_t applied, calm_at;
    uint32_t sync_us;
    uint16_t sql_port, health_port;
    uint16_t format;
    bool drained, no_replica, split_writes;
    struct ls_restart_statement restart;
    char version[LS_REPORT_VERSION_SIZE];
    struct ls_report_transfer transfer;
    /* Not terminated, and below LS_REPORT_JOB_SIZE. When decoded, it points into the body. */
    const char *job;
    size_t job_size;
    bool has_lag;
    int64_t lag_us;
    struct ls_report_disks disks;
    bool has_connections;
    uint32_t connections;
    uint8_t hooks;   /* enum ls_report_hooks */
    uint8_t patches; /* enum ls_report_patching, or a later release's value */
    uint32_t abilities;
};

/* Writes the whole frame, and returns its size. */
size_t ls_report_encode(const struct ls_report *r, uint8_t out[LS_REPORT_FRAME_MAX]);
/* Decodes the body of a REPORT. Returns false if it is invalid. */
bool ls_report_decode(const uint8_t *body, size_t size, struct ls_report *out);

#endif
