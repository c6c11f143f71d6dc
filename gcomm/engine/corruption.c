/* Handles an ordered entry that can no longer be read from the write-set log, because the disk
 * returns other bytes than were written. A follower may need the entry, and gets entries only
 * from the leader. This node therefore leaves the cluster; the other nodes have intact copies.
 * At the next start the log is found to be corrupt and is discarded.
 *
 * The node leaves at once if the other nodes have quorum without it. If they have it only once
 * this node is removed, the removal is ordered first. Otherwise it stays, and serves what it can
 * still read, until they can continue.
 *
 * Once a second the files are also checked for what other programs do to them. Removed ones are
 * written again; a shortened segment counts as corrupt. */
#include "gcomm/engine/corruption.h"

#include "gcomm/engine/actions.h"
#include "gcomm/engine/disk_full.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/stream.h"
#include "gcomm/engine/submit.h"
#include "gcomm/engine/watchdog.h"

/* ---- reading ---- */

static bool note_damage(struct ls_engine *e)
{
    atomic_store(&e->log_damaged, true);
    return false;
}

/* Corruption in the archive only shortens the log. */
static bool note_missing(struct ls_engine *e, uint64_t index)
{
    return index > ls_log_recent_base(e->log).index && index <= e->last_appended && note_damage(e);
}

bool engine_corruption_entry_get(struct ls_engine *e, uint64_t index, struct ls_entry *out)
{
    return ls_log_peek(e->log, index, out) || note_missing(e, index);
}

bool engine_corruption_payload_get(struct ls_engine *e, uint64_t index, struct ls_entry *out)
{
    return ls_log_get(e->log, index, out, NULL) || note_missing(e, index);
}

bool engine_corruption_find_seqno(struct ls_engine *e, int64_t seqno, struct ls_log_pos *out)
{
    if (ls_log_find_seqno(e->log, seqno, out)) {
        return true;
    }
    return ls_log_recent_base(e->log).seqno <= seqno && note_damage(e);
}

/* ---- other programs ---- */

constexpr int64_t FILES_WATCH_US = 1'000'000;

static enum ls_rc watch_identity(struct ls_engine *e, struct ls_error *err)
{
    if (!ls_identity_is_disturbed(e->identity_file)) {
        return LS_OK;
    }
    ls_mutex_lock(&e->identity_mutex);
    enum ls_rc rc = ls_identity_restore(e->identity_file, &e->identity, err);
    e->evidence.home.file = ls_identity_file_id(e->identity_file);
    ls_mutex_unlock(&e->identity_mutex);
    if (rc == LS_OK) {
        ls_warn(
            "The identity file in %s, or its link, was removed, replaced or shortened, and has "
            "been written again. Exclude lockstep-* from whatever rotates or deletes files there",
            e->opt.data_dir);
    }
    return rc;
}

static void watch_files(struct ls_engine *e)
{
    struct ls_error err = {};

    if (e->left || e->log_shortened || !engine_actions_flush_log(e)) {
        return;
    }
    engine_watchdog_disk_begin(e);
    enum ls_rc rc = watch_identity(e, &err);
    rc = rc == LS_OK ? ls_log_watch(e->log, &err) : rc;
    engine_watchdog_disk_end(e);
    e->files_watch_us = rc == LS_E_BUSY && err.code == LS_OK ? 0 : e->now_us + FILES_WATCH_US;
    if (rc == LS_E_CORRUPT) {
        e->log_shortened = true;
        (void)note_damage(e);
        ls_error_log("write-set log: %s by another program, and its write-sets are lost on this "
                     "node. The database is not affected. This node leaves the cluster once the "
                     "other nodes have quorum without it. Exclude lockstep-* from whatever rotates "
                     "files, then restart the server",
                     err.text);
    } else if (err.code != LS_OK && rc != LS_OK && !e->files_logged) {
        ls_error_log("write-set log: %s. This node tries again; until then, a crash loses its log "
                     "or its vote. Check the directory",
                     err.text);
    }
    e->files_logged = rc != LS_OK && err.code != LS_OK;
}

/* ---- leaving ---- */

bool engine_corruption_found(const struct ls_engine *e)
{
    return atomic_load(&e->log_damaged) || atomic_load(&e->consumer_failed);
}

static void leave(struct ls_engine *e)
{
    struct ls_error err = {.text = "an ordered entry cannot be read from it"};
    bool stuck = atomic_load(&e->consumer_failed); /* then staying serves no other node */
    bool in_order = engine_disk_full_others_have_quorum(e, true);

    if (engine_disk_full_others_have_quorum(e, false) || (stuck && !in_order)) {
        if (e->log_shortened) {
            engine_finish(e,
                          LOG_DAMAGED); /* the server runs on: it may hold a commit's only copy */
        } else {
            engine_fail(e, LOG_DAMAGED, &err);
        }
        return;
    }
    if (in_order && e->leave_due_us == 0) {
        ls_engine_leave(e);
    }
    if (!e->damage_logged && !e->log_shortened) {
        e->damage_logged = true;
        ls_error_log("%s: %s. This node leaves the cluster as soon as the other nodes have quorum "
                     "without it. Then check the disk and restart the server",
                     LOG_DAMAGED, err.text);
    }
}

void engine_corruption_tick(struct ls_engine *e)
{
    /* A reader may be the first to find that a file was shortened. */
    if (e->now_us >= e->files_watch_us || (engine_corruption_found(e) && !e->damage_logged)) {
        watch_files(e);
    }
    if (!engine_corruption_found(e)) {
        return;
    }
    if (!e->left) {
        leave(e);
    }
    if (e->left) { /* the entries before LEFT may be unreadable: skip them */
        engine_stream_skip(e, 0);
        engine_submit_fail_all(e, true);
    }
}
