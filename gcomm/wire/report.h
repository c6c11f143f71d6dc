/* The REPORT frame: what a node sends its peers about itself once a second. Except for the seqno
 * after the version, the statement and the abilities, it is only shown to operators and their
 * tools.
 *
 *   size
 *      8  seqno that the node has applied; -1: none. An arbitrator has one only while it stays out
 *         of the cluster: the last commit that it keeps (rule 35)
 *      4  mean time of a sync of its write-set log, in microseconds; 0: unknown
 *      2  its SQL port; 0: unknown
 *      2  its health port; 0: unknown
 *      2  the newest cluster format that it supports
 *      1  1 if it is drained, plus 2 if it runs no replica, plus 4 if an SST would be much faster
 *         than its IST, plus 8 if a proxy's clients commit on it beside the writer
 *         its version, a string
 *      8  a seqno at which no schema change was open (rule 39, schema changes on each node);
 *         0: none
 *     30  its SST or IST: the phase (1; 0: there is none), 1 if the node sends (1), the amounts
 *         done and in all and the rate a second (8 each), and the seconds since it began (4)
 *         the other node of that transfer, a string
 *         the status of a job, a string (plugin/provider/stats/jobs.h); empty: none
 *      8  a replica's lag, in microseconds; -1: none
 *    83+  the fields of struct ls_restart_statement, with one byte for the count (rule 55, restart
 *         after lost logs); all zeros: none
 *     1+  the count of its disks, and for each the fields of struct ls_report_disk
 *      4  the number of its client connections; 2^32 - 1: unknown
 *      1  what its server offers cluster.transparent, enum ls_report_hooks
 *      1  how its server is patched, enum ls_report_patching
 *      4  what that server can do (plugin/records/abilities.h). It counts only once the byte for
 *         cluster.transparent is known (rule 70, members whose servers differ)
 *     2+  the variables that show its problems, a string (plugin/problems/peers.h); empty: none
 *
 * A reader ignores further fields. Wire version 9 may leave out empty fields at the end. */
#ifndef LS_WIRE_REPORT_H
#define LS_WIRE_REPORT_H

#include "gcomm/core/restart.h"
#include "gcomm/wire/frame.h"

#define LS_REPORT_VERSION_SIZE 48
#define LS_REPORT_JOB_SIZE 2000
#define LS_REPORT_EXCERPT_SIZE 1900
#define LS_REPORT_DISKS 3
#define LS_REPORT_PATH_SIZE 96
#define LS_REPORT_FRAME_MAX                                                                        \
    (LS_FRAME_HEADER_SIZE + 29 + LS_REPORT_VERSION_SIZE + 32 + LS_NAME_SIZE + 2 +                  \
     LS_REPORT_JOB_SIZE + 8 + sizeof(struct ls_restart_statement) +                                \
     sizeof(struct ls_report_disks) + 4 + 1 + 5 + 2 + LS_REPORT_EXCERPT_SIZE)

enum { LS_DISK_DATA = 1, LS_DISK_LOG = 2, LS_DISK_BINLOG = 4 };

/* Whether the server has all that cluster.transparent needs (rule 65, the switch). */
enum ls_report_hooks { LS_HOOKS_UNKNOWN, LS_HOOKS_COMPLETE, LS_HOOKS_LACKING };

/* Which sets of patches the provider gives the server, and why. */
enum ls_report_patching {
    LS_PATCHING_UNKNOWN,
    LS_PATCHING_FULL,
    LS_PATCHING_DECLINED, /* none, because of server.patches=no */
    LS_PATCHING_UNTESTED, /* none, because the series is unknown */
    LS_PATCHING_ADMITTED, /* those that test-server has admitted on an unknown series */
    LS_PATCHING_FAILED,   /* none, because the safety patches do not fit this build */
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
    const char *excerpt; /* as the job, and below LS_REPORT_EXCERPT_SIZE */
    size_t excerpt_size;
};

/* Writes the whole frame, and returns its size. */
size_t ls_report_encode(const struct ls_report *r, uint8_t out[LS_REPORT_FRAME_MAX]);
/* Decodes the body of a REPORT. Returns false if it is invalid. */
bool ls_report_decode(const uint8_t *body, size_t size, struct ls_report *out);

#endif
