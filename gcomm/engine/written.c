/* See written.h. */
#include "gcomm/engine/written.h"

#include "gcomm/engine/actions.h"
#include "gcomm/engine/early.h"
#include "gcomm/engine/loop.h"
#include "gcomm/engine/stream.h"
#include "gcomm/engine/watchdog.h"

uint64_t engine_written_index(struct ls_engine *e)
{
    return e->log_writing ? ls_log_last(e->log).index : e->last_appended;
}

void engine_written_commit(struct ls_engine *e, uint64_t index)
{
    uint64_t written = engine_written_index(e);

    e->commit_owed = index > written ? index : 0;
    index = index > written ? written : index;
    engine_actions_commit_own(e, index);
    engine_early_committed(e, index);
    engine_stream_limit(e);
    engine_stream_commit(e, index);
}

void engine_written_collect(struct ls_engine *e)
{
    if (!e->log_writing || e->left || !engine_actions_flush_log(e)) {
        return;
    }
    struct ls_event ev = {.type = LS_EV_LOG_WRITTEN, .u.index = engine_written_index(e)};
    if (e->commit_owed != 0) {
        engine_written_commit(e, e->commit_owed);
    }
    e->log_writing = ev.u.index < e->last_appended;
    engine_step(e, &ev);
}

bool engine_written_drain(struct ls_engine *e)
{
    struct ls_error err = {};

    if (e->log_writing) {
        engine_watchdog_disk_begin(e);
        enum ls_rc rc = ls_log_drain(e->log, &err);
        engine_watchdog_disk_end(e);
        if (rc != LS_OK) {
            engine_fail(e, "the write-set log cannot be written", &err);
        }
    }
    if (!e->failed && e->commit_owed != 0) {
        engine_written_commit(e, e->commit_owed);
    }
    return !e->failed;
}
