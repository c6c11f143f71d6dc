/* Rule 20 says what the log must keep (purge.c); this file sets what it keeps beyond that, and
 * reports to the core how far back that reaches (rule 30).
 *
 * Without gcache.size the limit is a share of the space that the log could have: what is free and
 * what it has already. It therefore shrinks as other files grow. A reserve stays free in any case,
 * so that the long log is never the reason for a full disk. With gcache.size the reserve is
 * smaller, but that size too gives way to it. */
#include "gcomm/engine/retention.h"

#include "gcomm/engine/actions.h"
#include "gcomm/engine/loop.h"
#include "gcomm/log/names.h"
#include "wsrep/os/file.h"

#include <string.h>

constexpr uint64_t MEBIBYTE = 1 << 20;
constexpr uint64_t RECENT_BYTES = 128 * MEBIBYTE;      /* stay open although they are not needed */
#define RESERVE_PERCENT 10                             /* of the file system, */
constexpr uint64_t RESERVE_BYTES = 1024 * MEBIBYTE;    /* and at least this */
constexpr uint64_t RECENT_LEAST_BYTES = 32 * MEBIBYTE; /* on a small disk, */
#define RECENT_PART 16                                 /* where they take this part of it */
constexpr uint64_t HEADROOM_BYTES = 192 * MEBIBYTE; /* above what makes writes wait, see purge.c */
constexpr int64_t LIMITS_US = 100'000;
constexpr int64_t REPORT_US = 1'000'000;
#define ROLLS 8 /* in one log.retention, where that is a strict limit */
#define ROLL_LEAST_S 10

static enum ls_rc check_key_file(const struct ls_engine *e, const char *path, struct ls_error *err)
{
    if (path != NULL && e->opt.database_dir != NULL &&
        ls_file_is_below(path, e->opt.database_dir)) {
        return ls_error_set(err, LS_E_INVAL,
                            "the key file %s (log.key_file) is inside the data directory, where an "
                            "SST would delete it. Move it elsewhere, best to another disk",
                            path);
    }
    return LS_OK;
}

/* The size of the recent segments, which also sets the size of each. total_bytes: of the disk. */
static uint64_t recent_bytes(const struct ls_engine *e, uint64_t total_bytes)
{
    uint64_t most = total_bytes / RECENT_PART;

    if (e->opt.no_data) {
        return e->opt.log_bytes;
    }
    most = most < RECENT_LEAST_BYTES ? RECENT_LEAST_BYTES : most;
    most = most > RECENT_BYTES ? RECENT_BYTES : most;
    return e->opt.log_bytes < most ? e->opt.log_bytes : most;
}

enum ls_rc engine_retention_options(const struct ls_engine *e, struct ls_log_options *opt,
                                    struct ls_error *err)
{
    uint64_t free_bytes, total_bytes;

    if (ls_file_space(e->opt.data_dir, &free_bytes, &total_bytes, NULL) != LS_OK) {
        total_bytes = UINT64_MAX;
    }
    /* An arbitrator never leads, so it has no use for an archive. */
    opt->recent_only =
        !e->opt.no_data && (e->opt.retention.by_disk || e->opt.log_bytes > RECENT_BYTES);
    opt->max_bytes = recent_bytes(e, total_bytes);
    opt->position = ls_uuid_is_zero(&e->position.uuid) ? LS_SEQNO_UNDEFINED : e->position.seqno;
    opt->key_file = e->opt.key_file;
    opt->decrypt_only = e->opt.decrypt_only;
    return check_key_file(e, opt->key_file, err);
}

enum ls_rc ls_engine_set_keys(struct ls_engine *e, const char *key_file, bool decrypt_only,
                              struct ls_error *err)
{
    enum ls_rc rc = check_key_file(e, key_file, err);

    if (rc == LS_OK) {
        rc = ls_log_set_keys(e->log, key_file, decrypt_only, err);
    }
    if (rc == LS_OK) {
        ls_info("Reloaded the keys of the write-set log");
    }
    return rc;
}

void ls_engine_set_retention(struct ls_engine *e, const struct ls_retention *retention)
{
    ls_mutex_lock(&e->mutex);
    e->retention.wanted = *retention;
    ls_mutex_unlock(&e->mutex);
}

uint64_t engine_retention_share(uint64_t log_bytes, uint64_t free_bytes, uint64_t total_bytes,
                                unsigned percent)
{
    uint64_t space = log_bytes + free_bytes;
    uint64_t reserve = total_bytes / 100 * RESERVE_PERCENT;
    uint64_t share = space / 100 * percent;

    reserve = reserve > RESERVE_BYTES ? reserve : RESERVE_BYTES;
    if (space <= reserve) {
        return 0;
    }
    return share < space - reserve ? share : space - reserve;
}

/* What stays free on the log's disk. Beside the database that is more, since a node disconnects
 * while the database still has some space. Equal sizes are taken for one disk, which also covers
 * subvolumes; a mistake only shortens the log sooner. */
static uint64_t headroom_bytes(const struct ls_engine *e, uint64_t total_bytes)
{
    uint64_t free_bytes, database_bytes;
    bool shared = e->opt.database_dir != NULL &&
                  ls_file_space(e->opt.database_dir, &free_bytes, &database_bytes, NULL) == LS_OK &&
                  database_bytes == total_bytes;

    return shared || total_bytes / 2 > HEADROOM_BYTES ? HEADROOM_BYTES : total_bytes / 2;
}

/* Lowers the limit to what the disk allows, but not below two segments: the commit cut may lie in
 * the one before the active one. Returns whether the disk is so full that even an IST in progress
 * must not hold the archive. */
static bool fit_to_disk(struct ls_engine *e, const struct ls_log_stats *log, unsigned percent,
                        struct ls_log_limits *limits)
{
    uint64_t free_bytes, total_bytes;

    if (ls_file_space(e->opt.data_dir, &free_bytes, &total_bytes, NULL) != LS_OK) {
        return false;
    }
    bool by_disk = e->opt.retention.by_disk && !e->opt.no_data;
    uint64_t recent = recent_bytes(e, total_bytes);
    uint64_t headroom = headroom_bytes(e, total_bytes);
    uint64_t space = log->bytes - log->spare_bytes + free_bytes;
    uint64_t least = 2 * log->segment_bytes;
    uint64_t fits = space > headroom + least ? space - headroom : least;

    if (by_disk) {
        uint64_t share = engine_retention_share(log->bytes, free_bytes, total_bytes, percent);

        limits->bytes = share > recent ? share : recent;
    }
    limits->tight = fits < limits->bytes;
    limits->bytes = limits->tight ? fits : limits->bytes;
    if (limits->tight && !by_disk && !e->retention.tight_logged) {
        e->retention.tight_logged = true;
        ls_warn(
            "The disk of the write-set log has no space for gcache.size (%llu MiB). The log "
            "keeps what fits, at present %llu MiB, so a node that was away needs an SST sooner. "
            "Free disk space, or lower gcache.size",
            (unsigned long long)(e->opt.log_bytes >> 20), (unsigned long long)(fits >> 20));
    }
    return free_bytes < (by_disk ? RESERVE_BYTES : headroom / 2);
}

static uint32_t seconds_before(uint32_t now_s, uint32_t seconds)
{
    return now_s > seconds ? now_s - seconds : 0;
}

/* Returns what fit_to_disk() does. */
static bool set_limits(struct ls_engine *e, const struct ls_log_stats *log, uint32_t now_s)
{
    struct ls_log_limits limits = {.bytes = e->opt.log_bytes};

    ls_mutex_lock(&e->mutex);
    struct ls_retention r = e->retention.wanted;
    ls_mutex_unlock(&e->mutex);
    bool urgent = fit_to_disk(e, log, r.percent, &limits);
    if (r.strict || e->opt.retention.by_disk) {
        limits.expired_s = seconds_before(now_s, r.seconds);
    }
    if (r.strict) {
        uint32_t period_s = r.seconds / ROLLS;

        limits.strict = true;
        limits.end_s = seconds_before(now_s, period_s > ROLL_LEAST_S ? period_s : ROLL_LEAST_S);
    }
    ls_log_set_limits(e->log, &limits);
    e->retention.limit_bytes = limits.bytes;
    return urgent;
}

/* Logs each change, because an arbitrator has no status variables. */
static void log_keys(struct ls_engine *e)
{
    char keys[sizeof(e->retention.keys)];

    ls_log_describe_keys(e->log, keys, sizeof(keys));
    if (strcmp(keys, e->retention.keys[0] != '\0' ? e->retention.keys : "none") != 0) {
        ls_info("Keys that the write-set log uses now: %s", keys);
    }
    memcpy(e->retention.keys, keys, sizeof(keys));
}

static void report(struct ls_engine *e, uint32_t now_s)
{
    struct ls_event ev = {.type = LS_EV_REACH};
    struct ls_log_stats log;

    ls_log_get_stats(e->log, &log);
    ev.u.reach.age_s = seconds_before(now_s, log.begun_s);
    ev.u.reach.archived = ls_log_recent_base(e->log).index;
    engine_step(e, &ev);
    log_keys(e);

    uint32_t window_s = ls_core_ist_window_s(e->core);
    ls_mutex_lock(&e->mutex);
    e->stats.log_seconds = ev.u.reach.age_s;
    e->stats.ist_window_seconds = window_s;
    e->stats.log_limit_bytes = e->retention.limit_bytes;
    ls_mutex_unlock(&e->mutex);
}

void engine_retention_tick(struct ls_engine *e)
{
    struct retention *r = &e->retention;
    struct ls_error err = {};

    if (!engine_actions_flush_log(e)) {
        return;
    }
    if (ls_log_tend(e->log, &err) != LS_OK) {
        engine_fail(e, "the write-set log cannot be written", &err);
        return;
    }
    if (!r->more && e->now_us < r->limits_us) {
        return;
    }
    uint32_t now_s = (uint32_t)(ls_clock_wall_ms() / 1000);
    struct ls_log_stats log;

    r->limits_us = e->now_us + LIMITS_US;
    ls_log_get_stats(e->log, &log);
    bool urgent = set_limits(e, &log, now_s);
    r->more = log.segments > log.recent_segments &&
              ls_log_purge_archive(e->log, urgent ? UINT64_MAX : ls_core_needed_index(e->core, 0));
    if (e->now_us >= r->report_us) {
        r->report_us = e->now_us + REPORT_US;
        report(e, now_s);
    }
}
