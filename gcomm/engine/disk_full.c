/* Disconnects the node before a disk is full. A failed write is final for the write-set log, and
 * a storage engine that cannot write makes the node look inconsistent. The other nodes continue
 * without this one. Once there is space it rejoins with its data, normally by IST.
 *
 * A full log disk always disconnects the node. A full database disk does so only if the other
 * nodes have quorum without it, and one node at a time, because they may share the disk. In
 * both cases the log first shrinks as far as it can. */
#include "gcomm/engine/disk_full.h"

#include "gcomm/engine/disks.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/peers.h"
#include "gcomm/engine/purge.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"

constexpr uint64_t MEBIBYTE = 1 << 20;
constexpr uint64_t REJOIN_BYTES = 96 * MEBIBYTE;
constexpr uint64_t HUGE_BYTES = 16 * MEBIBYTE;  /* other files can take much while it is written */
constexpr uint64_t GROWTH_BYTES = 2 * MEBIBYTE; /* a segment grows in steps */
constexpr size_t ENTRY_BYTES = 256;             /* beside its payload, at most */
constexpr uint64_t AMPLE_BYTES = 2048 * MEBIBYTE; /* more than a disk writes */
constexpr int64_t AMPLE_US = 100'000;             /* in this time */
constexpr int64_t RECHECK_US = 500'000;
/* Delay between two nodes that may share a disk: the second must see that the first has left. */
constexpr int64_t TURN_US = 150'000;

/* Unknown free space counts as enough. */
static bool has_space(const char *dir, uint64_t least, uint64_t *free_bytes)
{
    return dir == NULL || ls_file_free_bytes(dir, free_bytes, NULL) != LS_OK ||
           *free_bytes >= least;
}

bool ls_engine_disk_is_low(const char *database_dir)
{
    uint64_t free_bytes;

    return !has_space(database_dir, DISK_LEAST_BYTES, &free_bytes);
}

/* Whether the disk has these bytes free, beside those that the log has yet to allocate. */
static bool log_can_grow(const struct ls_engine *e, uint64_t bytes, uint64_t largest)
{
    const uint64_t margin = largest >= HUGE_BYTES ? DISK_LEAST_BYTES : GROWTH_BYTES;
    uint64_t free_bytes;

    return has_space(e->opt.data_dir, bytes + ls_log_unallocated_bytes(e->log) + margin,
                     &free_bytes);
}

/* A failed write to the log stops the node, and would stop every node that receives this
 * write-set. */
bool engine_disk_full_log_fits(const struct ls_engine *e, uint64_t bytes)
{
    return e->opt.data_dir == NULL ||
           (bytes < HUGE_BYTES && bytes <= ls_log_allocated_room(e->log)) ||
           log_can_grow(e, bytes, bytes);
}

void engine_disk_full_count(struct ls_engine *e, uint64_t size, bool adds)
{
    _Atomic uint64_t *sum = &e->disk.in_flight[size > LS_LOG_LARGE_BYTES];

    if (adds) {
        atomic_fetch_add_explicit(sum, size + ENTRY_BYTES, memory_order_relaxed);
    } else {
        atomic_fetch_sub_explicit(sum, size + ENTRY_BYTES, memory_order_relaxed);
    }
}

/* A large write-set may not use what is allocated. The other nodes' disks are often as full, and
 * they would all give up their spare segments for it, and disconnect. */
bool engine_disk_full_admits(const struct ls_engine *e, uint64_t size)
{
    const uint64_t small = atomic_load_explicit(&e->disk.in_flight[0], memory_order_relaxed);

    if (size > LS_LOG_LARGE_BYTES) {
        return log_can_grow(e, small + atomic_load(&e->disk.in_flight[1]), size);
    }
    return small <= atomic_load_explicit(&e->disk.room, memory_order_relaxed) ||
           log_can_grow(e, small, size);
}

static bool has_full_database_disk(const struct engine_peer *p)
{
    const struct ls_report_disks *disks = &p->known.report.disks;
    bool full = false;

    for (size_t i = 0; i < disks->count; i++) {
        full |= disks->at[i].full && (disks->at[i].holds & LS_DISK_DATA) != 0;
    }
    return full;
}

/* yields: a member with a full disk whose turn comes earlier counts as gone. Otherwise two full
 * nodes would leave together when a third one returns. */
static bool have_quorum_in(struct ls_engine *e, const struct ls_config *config, bool smaller,
                           bool yields)
{
    uint32_t weight = ls_config_weight(config);
    uint32_t total = ls_config_votes(config);
    uint32_t here = 0;
    bool data = false;

    for (uint32_t i = 0; i < config->count; i++) {
        const struct ls_member *m = &config->members[i];
        const struct engine_peer *p = engine_peers_find(e, &m->id);
        yields = yields && !ls_uuid_equal(&m->id, &e->identity.id);
        if (m->role != LS_MEMBER_VOTER || (yields && p != NULL && has_full_database_disk(p))) {
            continue;
        }
        if (p != NULL && p->up) {
            here += ls_member_votes(m, weight);
            data |= !m->no_data && m->state == LS_NODE_SYNCED;
        } else if (smaller && ls_uuid_equal(&m->id, &e->identity.id)) {
            total -= ls_member_votes(m, weight);
        }
    }
    return data && 2 * here > total;
}

bool engine_disk_full_others_have_quorum(struct ls_engine *e, bool smaller)
{
    struct ls_core_status st;

    ls_core_get_status(e->core, &st);
    return have_quorum_in(e, st.config, smaller, false) &&
           have_quorum_in(e, st.old, smaller, false);
}

static bool is_own_turn(struct ls_engine *e)
{
    struct ls_core_status st;
    int index;

    if (e->disk.low_since_us == 0) {
        e->disk.low_since_us = e->now_us;
        engine_disks_announce(e);
    }
    ls_core_get_status(e->core, &st);
    index = st.config != NULL ? ls_config_index_of(st.config, &e->identity.id) : -1;
    return index >= 0 && e->now_us >= e->disk.low_since_us + index * TURN_US &&
           have_quorum_in(e, st.config, false, true) && have_quorum_in(e, st.old, false, true);
}

const char *engine_disk_full_name(const struct ls_engine *e)
{
    return e->disk.full == LS_DISK_LOG ? "write-set log" : "database";
}

static void disconnect(struct ls_engine *e, uint8_t disk, uint64_t free_bytes)
{
    e->disk.full = disk;
    e->disk.recheck_us = e->now_us + RECHECK_US;
    ls_warn("The disk of the %s is full (%llu KiB free). Disconnecting from the cluster. Free at "
            "least %llu MiB; the node rejoins automatically once there is enough space",
            engine_disk_full_name(e), (unsigned long long)(free_bytes >> 10),
            (unsigned long long)(REJOIN_BYTES / MEBIBYTE));
    engine_disks_announce(e);
}

/* Removes old segments, which serve only IST, until a write-set of this size fits. */
static bool archive_makes_space(struct ls_engine *e, uint64_t bytes)
{
    bool more = true;

    ls_log_set_limits(e->log, &(struct ls_log_limits){.tight = true}); /* until the next tick */
    e->retention.limits_us = 0;
    while (more && !engine_disk_full_log_fits(e, bytes)) {
        more = ls_log_purge_archive(e->log, ls_core_needed_index(e->core, 0));
    }
    return engine_disk_full_log_fits(e, bytes);
}

/* Returns the bytes that a message would add to the log. A leader orders a big write-set only once
 * it has buffered it, and must also leave room for the write-sets of its own clients. */
static uint64_t bytes_to_append(const struct ls_engine *e, const struct ls_msg *msg)
{
    uint64_t bytes = 0;

    if (msg->type == LS_MSG_SUBMIT && (msg->u.submit.entry_flags & LS_EF_BIG) == 0) {
        return msg->u.submit.size + ENTRY_BYTES +
               atomic_load_explicit(&e->disk.in_flight[0], memory_order_relaxed);
    }
    for (uint32_t i = 0; msg->type == LS_MSG_APPEND && i < msg->u.append.count; i++) {
        bytes += msg->u.append.entries[i].size + ENTRY_BYTES;
    }
    return bytes;
}

bool engine_disk_full_entries_fit(struct ls_engine *e, const struct ls_msg *msg)
{
    const uint64_t bytes = bytes_to_append(e, msg);
    uint64_t free_bytes = 0;

    if (bytes == 0 || engine_disk_full_log_fits(e, bytes) || archive_makes_space(e, bytes)) {
        return true;
    }
    if (e->disk.full == 0) {
        (void)ls_file_free_bytes(e->opt.data_dir, &free_bytes, NULL);
        e->disk.needed_bytes = bytes;
        ls_warn("A write-set of %llu MiB does not fit on the disk of the write-set log (%s). "
                "This node needs that much more free space to rejoin",
                (unsigned long long)(bytes < MEBIBYTE ? 1 : bytes >> 20), e->opt.data_dir);
        disconnect(e, LS_DISK_LOG, free_bytes);
    }
    return false;
}

static void check_reconnect(struct ls_engine *e)
{
    uint64_t free_bytes;

    if (e->now_us < e->disk.recheck_us) {
        return;
    }
    e->disk.recheck_us = e->now_us + RECHECK_US;
    if (has_space(e->opt.database_dir, REJOIN_BYTES, &free_bytes) &&
        engine_disk_full_log_fits(e, e->disk.needed_bytes) &&
        ls_log_reserve_next(e->log, true, NULL) != LS_E_NOSPC) {
        e->disk.full = 0;
        e->disk.needed_bytes = 0;
        e->disk.low_since_us = 0;
        e->disk.measure_us = 0;
        ls_info("There is enough disk space again. Rejoining the cluster");
    }
}

/* Runs at the end of each turn, not at a tick: a fast disk takes megabytes between two ticks. */
void engine_disk_full_check_log(struct ls_engine *e)
{
    uint64_t free_bytes = 0;

    if (e->open && e->disk.full == 0 && ls_log_reserve_next(e->log, false, NULL) == LS_E_NOSPC &&
        !engine_purge_all(e) && ls_log_reserve_next(e->log, false, NULL) == LS_E_NOSPC) {
        (void)ls_file_free_bytes(e->opt.data_dir, &free_bytes, NULL);
        disconnect(e, LS_DISK_LOG, free_bytes);
    }
    atomic_store_explicit(&e->disk.room, ls_log_allocated_room(e->log), memory_order_relaxed);
}

/* Purges the log as far as possible. What it must keep for a few more seconds also counts as free
 * while this node triggers flow control for it, unless the disk keeps filling. */
static bool log_makes_space(struct ls_engine *e, uint64_t *free_bytes)
{
    if (engine_purge_all(e) || has_space(e->opt.database_dir, DISK_LEAST_BYTES, free_bytes)) {
        return true;
    }
    return atomic_load(&e->purge.log_full) && atomic_load(&e->flow.requested) &&
           *free_bytes >= DISK_LEAST_BYTES / 2 &&
           *free_bytes + engine_purge_excess_bytes(e) >= DISK_LEAST_BYTES;
}

void engine_disk_full_tick(struct ls_engine *e)
{
    uint64_t free_bytes = 0;

    engine_disks_tick(e);
    if (e->disk.full != 0) {
        check_reconnect(e);
    } else if (!e->open || e->now_us < e->disk.ample_until_us) {
        return;
    } else if (has_space(e->opt.database_dir, DISK_LEAST_BYTES, &free_bytes)) {
        e->disk.low_since_us = 0;
        e->disk.ample_until_us = free_bytes >= AMPLE_BYTES ? e->now_us + AMPLE_US : 0;
    } else if (is_own_turn(e) && !log_makes_space(e, &free_bytes)) {
        disconnect(e, LS_DISK_DATA, free_bytes);
    }
}
