/* The REPORT frame: what a node sends its peers about itself once a second. Except for `calm_at`,
 * the statement and the abilities, it is only shown to operators and their tools.
 *
 * Its body is the protocol buffer of report.proto, which explains the fields. A connection of wire
 * version 10 has the fixed layout of report.c. */
#ifndef LS_WIRE_REPORT_H
#define LS_WIRE_REPORT_H

#include "gcomm/core/restart.h"
#include "gcomm/wire/frame.h"

constexpr size_t LS_REPORT_VERSION_SIZE = 48;
constexpr size_t LS_REPORT_JOB_SIZE = 2000;
constexpr size_t LS_REPORT_EXCERPT_SIZE = 1900;
constexpr size_t LS_REPORT_DISKS = 3;
constexpr size_t LS_REPORT_PATH_SIZE = 96;
/* Room for the largest report that this release writes. */
constexpr size_t LS_REPORT_FRAME_MAX = 6 << 10;
/* The largest body that is read. The rest is room for the fields of later releases. */
constexpr size_t LS_REPORT_BODY_MAX = 64 << 10;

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
    /* Not terminated, and below LS_REPORT_JOB_SIZE. */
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
    uint32_t server_release; /* such as 101119; 0: unknown */
    const char *excerpt;     /* as the job, and below LS_REPORT_EXCERPT_SIZE */
    size_t excerpt_size;
};

/* Holds the texts to which a decoded report points. */
struct ls_report_texts {
    char job[LS_REPORT_JOB_SIZE];
    char excerpt[LS_REPORT_EXCERPT_SIZE];
};

/* Writes the whole frame for a connection of this wire version, and returns its size. */
size_t ls_report_encode(const struct ls_report *r, uint8_t version,
                        uint8_t out[LS_REPORT_FRAME_MAX]);
/* Decodes the body of a REPORT from such a connection. Returns false if it is invalid. A part that
 * is only out of range counts as absent, because a later release may have a wider range. */
[[nodiscard]] bool ls_report_decode(const uint8_t *body, size_t size, uint8_t version,
                                    struct ls_report *out, struct ls_report_texts *texts);

#endif
