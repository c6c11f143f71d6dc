/* Purges the write-set log (rule 20). An entry may go once no node needs it, and the storage engine
 * has it on disk (ls_engine_stored()). It also stays for 60 s, or 10 s when a burst fills the disk,
 * and for what the provider asks (ls_engine_keep()). That time alone protects a server that does
 * not show what it has on disk. On a nearly full disk it gives way to what is known. If space is
 * still low, new write-sets wait (flow.c) until a purge frees some.
 *
 * They wait only for what a purge can free. A log at its minimum size continues until the disk
 * refuses a write. Other files are filling the disk then, and the log needs hardly any more space:
 * the spare segment becomes the next one, and the oldest becomes the next spare. That is why the
 * spare counts as part of the log, and is released only if the active segment cannot be completed
 * otherwise. */
#include "gcomm/engine/purge.h"

#include "gcomm/engine/actions.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/retention.h"
#include "gcomm/engine/stream.h"
#include "wsrep/base/logger.h"
#include "wsrep/os/file.h"

#include <string.h>

constexpr int64_t DRAIN_US = 5'000'000; /* several flushes of the storage engine */
#define KEEP_SECONDS 60
#define KEEP_LEAST_SECONDS 10
#define SPACE_LEAST 2 /* free space, in multiples of what one node may have in flight */
#define SPACE_RESUME 3
constexpr int64_t WARN_AGAIN_US = 60'000'000;

static uint64_t mebibytes(uint64_t bytes)
{
    return bytes >> 20;
}

/* What a purge would free if no entry were needed. The spare and the active segment stay. */
uint64_t engine_purge_excess_bytes(const struct ls_engine *e)
{
    struct ls_log_stats stats;
    uint64_t held;

    ls_log_get_stats(e->log, &stats);
    held = stats.bytes - stats.spare_bytes;
    return stats.segments > 1 && held > e->retention.limit_bytes ? held - e->retention.limit_bytes
                                                                 : 0;
}

void ls_engine_keep(struct ls_engine *e, unsigned seconds)
{
    atomic_store(&e->purge.keep_s, seconds < KEEP_MAX_SECONDS ? seconds : KEEP_MAX_SECONDS);
}

void ls_engine_stored(struct ls_engine *e, const struct ls_stored *stored)
{
    atomic_store(&e->purge.stored_applied, stored->applied);
    atomic_store(&e->purge.stored_recorded, stored->recorded);
}

bool ls_engine_log_drains(struct ls_engine *e)
{
    return ls_clock_us() < atomic_load(&e->purge.drains_until_us);
}

void ls_engine_set_low_on_memory(struct ls_engine *e, bool on)
{
    atomic_store(&e->purge.low_on_memory, on);
}

static size_t seconds_to_keep(const struct ls_engine *e, bool is_low)
{
    unsigned least = atomic_load(&e->purge.keep_s);
    unsigned usual = is_low ? KEEP_LEAST_SECONDS : KEEP_SECONDS;

    return least > usual ? least : usual;
}

static void warn_of_short_log(struct ls_engine *e, uint64_t free_bytes)
{
    if (e->now_us >= e->purge.warned_us + WARN_AGAIN_US || e->purge.warned_us == 0) {
        e->purge.warned_us = e->now_us;
        ls_warn(
            "The write-set log has grown to %llu MiB and its disk has %llu MiB free. It now "
            "keeps only the last %zu s (or as little as %llu MiB), so a node that falls behind "
            "may need an SST. Free disk space",
            (unsigned long long)mebibytes(e->retention.limit_bytes + engine_purge_excess_bytes(e)),
            (unsigned long long)mebibytes(free_bytes), seconds_to_keep(e, true),
            (unsigned long long)mebibytes(e->retention.limit_bytes));
    }
}

/* Disk space is low when the part of the log that is kept only for its age exceeds the free
 * space. */
static bool is_low_on_disk(struct ls_engine *e, uint64_t free_bytes)
{
    uint64_t extra = engine_purge_excess_bytes(e);

    if (extra <= free_bytes && !atomic_load(&e->purge.log_full)) {
        return false;
    }
    warn_of_short_log(e, free_bytes);
    return true;
}

/* False: unknown. A full disk then shows in the log's own errors. */
static bool free_space(const struct ls_engine *e, uint64_t *bytes)
{
    return ls_file_free_bytes(e->opt.data_dir, bytes, NULL) == LS_OK;
}

/* An arbitrator has no storage engine and does not certify, so it keeps only what other nodes may
 * need. */
static void purge_arbitrator(struct ls_engine *e)
{
    uint64_t keep = ls_core_needed_index(e->core, 0);
    uint64_t cursor = engine_stream_taken(e).cursor;

    if (engine_actions_flush_log(e)) {
        e->purge.more = ls_log_purge(e->log, cursor < keep ? cursor : keep);
    }
}

/* The commit cut, capped at what the database had applied then and has on disk now (nothing,
 * during an SST). A node that is far behind does not hold the cut back (see lag_limit), and its log
 * is its only copy of the write-sets below the cut. */
static int64_t own_cut(const struct ls_engine *e, const struct taken *at)
{
    int64_t stored = atomic_load(&e->purge.stored_applied);
    int64_t cut = at->applied < at->cut ? at->applied : at->cut;

    return stored < cut ? stored : cut;
}

/* Removes what is needed neither by other nodes nor by a restart of this node from `at`.
 * A restart re-certifies the entries whose results were not stored, so it needs everything above
 * the cut in force there; the core's cut may be far ahead of what a lagging node has taken.
 * Nodes that need entries before `laggards_below` no longer hold the log. */
static void purge(struct ls_engine *e, const struct taken *at, uint64_t laggards_below)
{
    uint64_t keep = ls_core_needed_index(e->core, laggards_below);
    struct ls_log_pos cut;

    if (at->cursor == 0) {
        return;
    }
    if (at->cursor < keep) {
        keep = at->cursor;
    }
    if (!ls_log_find_segment(e->log, own_cut(e, at), &cut) ||
        cut.index < ls_log_recent_base(e->log).index) {
        return; /* the log starts after the cut: all of it is needed */
    }
    if (cut.index + 1 < keep) {
        keep = cut.index + 1;
    }
    if (engine_actions_flush_log(e) && ls_log_purge(e->log, keep)) {
        e->purge.more = true;
    }
}

/* The newest sample that is old enough. Its cursor is 0 if none is. */
static const struct taken *aged(const struct ls_engine *e, bool is_low)
{
    size_t back = KEEP_MAX_SECONDS - seconds_to_keep(e, is_low);

    return &e->purge.samples[(e->purge.next_sample + back) % (KEEP_MAX_SECONDS + 1)];
}

/* After a power cut the database would start behind this sample's cut entry, and the log would
 * still have that entry. */
static bool is_stored(struct ls_engine *e, const struct taken *at)
{
    return at->cut_at <= atomic_load(&e->purge.stored_recorded) &&
           (!e->sync_on || at->cursor <= ls_log_durable(e->log) + 1);
}

static void follow_stored(struct ls_engine *e)
{
    struct purge *p = &e->purge;
    struct taken now = engine_stream_taken(e);
    const struct taken *last =
        p->unstored_count > 0 ? &p->unstored[p->unstored_count - 1] : &p->stored;

    if (now.cursor < last->cursor) { /* the log was dropped */
        p->unstored_count = 0;
        p->stored = (struct taken){};
    } else if (now.cut != last->cut) {
        p->unstored_count -= p->unstored_count == UNSTORED_MAX;
        p->unstored[p->unstored_count++] = now;
    }
    while (p->unstored_count > 0 && is_stored(e, &p->unstored[0])) {
        p->stored = p->unstored[0];
        memmove(p->unstored, p->unstored + 1, --p->unstored_count * sizeof(p->unstored[0]));
    }
    p->stored.applied = atomic_load_explicit(&e->applied, memory_order_relaxed);
}

/* Removes what the database has on disk, however young. */
static void purge_stored(struct ls_engine *e, uint64_t laggards_below)
{
    uint64_t base = ls_log_recent_base(e->log).index;

    purge(e, &e->purge.stored, laggards_below);
    if (ls_log_recent_base(e->log).index > base) {
        atomic_store(&e->purge.drains_until_us, e->now_us + DRAIN_US);
    }
}

/* Reports low space to the core early: what the commit cut releases now can be purged only some
 * seconds later. */
static void report_low_space(struct ls_engine *e, bool is_low)
{
    if (is_low != e->purge.low_on_disk) {
        e->purge.low_on_disk = is_low;
        ls_mutex_lock(&e->mutex);
        e->new_params = true;
        ls_mutex_unlock(&e->mutex);
    }
}

void engine_purge_log(struct ls_engine *e)
{
    uint64_t free_bytes = UINT64_MAX;
    bool is_low;

    if (e->opt.no_data) {
        purge_arbitrator(e);
        return;
    }
    e->purge.samples[e->purge.next_sample] = engine_stream_taken(e);
    e->purge.samples[e->purge.next_sample].applied =
        atomic_load_explicit(&e->applied, memory_order_relaxed);
    e->purge.next_sample = (e->purge.next_sample + 1) % (KEEP_MAX_SECONDS + 1);
    free_space(e, &free_bytes);
    is_low = is_low_on_disk(e, free_bytes);
    report_low_space(e, is_low || atomic_load(&e->purge.low_on_memory));
    purge(e, aged(e, is_low), 0);
}

/* Thousands of files may become purgeable when a node has caught up. Each tick removes only a few,
 * because replication waits for the loop. */
void engine_purge_continue(struct ls_engine *e)
{
    if (!e->purge.more) {
        return;
    }
    e->purge.more = false;
    if (e->opt.no_data) {
        purge_arbitrator(e);
    } else {
        purge(e, aged(e, e->purge.low_on_disk), 0);
    }
}

/* Purges all that may go when disk space is low. */
static void purge_most(struct ls_engine *e)
{
    if (e->opt.no_data) {
        purge_arbitrator(e);
    } else {
        const struct taken *old = aged(e, true);

        purge(e, old, old->cursor);
        purge_stored(e, old->cursor);
    }
}

bool engine_purge_all(struct ls_engine *e)
{
    e->retention.limits_us = 0;
    engine_retention_tick(e);
    e->purge.more = false;
    purge_most(e);
    return e->purge.more || e->retention.more;
}

/* Makes new write-sets wait unless there is space for those in flight here and on other nodes,
 * which learn of the pause later. They wait only while a purge can still free space. */
void engine_purge_check_space(struct ls_engine *e)
{
    bool full = atomic_load(&e->purge.log_full);
    uint64_t needed_bytes = e->opt.max_pending_bytes * (full ? SPACE_RESUME : SPACE_LEAST);
    uint64_t free_bytes = UINT64_MAX;
    bool wait;

    follow_stored(e);
    /* A log at its minimum size has nothing to give, so the free space does not matter. */
    if (engine_purge_excess_bytes(e) > 0 && !free_space(e, &free_bytes)) {
        return;
    }
    if (free_bytes < e->opt.max_pending_bytes * SPACE_RESUME && e->purge.stored.cursor != 0) {
        warn_of_short_log(e, free_bytes);
        purge_stored(e, 0);
    }
    wait = free_bytes < needed_bytes && engine_purge_excess_bytes(e) > 0;
    if (wait) {
        purge_most(e);
        wait = engine_purge_excess_bytes(e) > 0;
    }
    if (full == wait) {
        return;
    }
    atomic_store(&e->purge.log_full, !full);
    if (full) {
        ls_info("The disk of the write-set log has enough space again; writes resume");
    } else {
        ls_warn("The disk of the write-set log is nearly full (%llu MiB free). New write-sets wait "
                "until the oldest part of the log can be purged. Free disk space, or reduce the "
                "write load",
                (unsigned long long)mebibytes(free_bytes));
    }
}
