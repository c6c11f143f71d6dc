/* Handles an ordered entry that can no longer be read from the write-set log, because the disk
 * returns other bytes than were written. A follower may need the entry, and gets entries only
 * from the leader. This node therefore leaves the cluster; the other nodes have intact copies.
 * At the next start the log is found to be corrupt and is discarded.
 *
 * The node leaves at once if the other nodes have quorum without it. If they have it only once
 * this node is removed, the removal is ordered first. Otherwise it stays, and serves what it can
 * still read, until they can continue. */
#include "gcomm/engine/corruption.h"

#include "gcomm/engine/disk_full.h"
#include "gcomm/engine/internal.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/stream.h"
#include "gcomm/engine/submit.h"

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

bool engine_corruption_payload_ok(struct ls_engine *e, const struct ls_entry *entry)
{
    return ls_log_payload_is_whole(e->log, entry) || note_damage(e);
}

/* ---- leaving ---- */

bool engine_corruption_found(const struct ls_engine *e)
{
    return atomic_load(&e->log_damaged) || atomic_load(&e->consumer_failed);
}

static void leave(struct ls_engine *e)
{
    struct ls_error err = {.text = "an ordered entry cannot be read from it"};
    bool stuck = atomic_load(&e->consumer_failed); /* it serves nobody, whoever else goes on */
    bool in_order = engine_disk_full_others_have_quorum(e, true);

    if (engine_disk_full_others_have_quorum(e, false) || (stuck && !in_order)) {
        engine_fail(e, LOG_DAMAGED, &err);
        return;
    }
    if (in_order && e->leave_due_us == 0) {
        ls_engine_leave(e);
    }
    if (!e->damage_told) {
        e->damage_told = true;
        ls_error_log("%s: %s. This node leaves the cluster as soon as the other nodes have quorum "
                     "without it. Then check the disk and restart the server",
                     LOG_DAMAGED, err.text);
    }
}

void engine_corruption_tick(struct ls_engine *e)
{
    if (!engine_corruption_found(e)) {
        return;
    }
    if (!e->left) {
        leave(e);
    }
    if (e->left) { /* the way to the end of the stream may lead over what cannot be read */
        engine_stream_skip(e, 0);
        engine_submit_fail_all(e, true);
    }
}
