/* See copied_events.h. */
#include "plugin/provider/transfer/copied_events.h"

#include "plugin/provider/mariadb/server/transparent/scheduled_events.h"
#include "plugin/provider/node/fatal.h"
#include "plugin/provider/node/node.h"

#include "sst/state/recovery_marks.h"
#include "wsrep/base/logger.h"

void ls_copied_events_note(struct ls_provider *p, const struct ls_uuid *cluster)
{
    struct ls_error err = {};

    if (ls_recovery_mark_set(ls_saved_state_dir(p->data.saved), LS_MARK_EVENTS,
                             &(struct ls_gtid){*cluster, 0}, &err) != LS_OK) {
        ls_fatal_unrecorded("that the SST has brought events", &err);
    }
}

/* The mark goes after a failure too: a later start would disable what the operator has enabled. */
void ls_copied_events_disable(struct ls_provider *p)
{
    const char *dir = ls_saved_state_dir(p->data.saved);
    struct ls_error err = {};
    unsigned count;

    if (!ls_recovery_mark_is_set(dir, LS_MARK_EVENTS)) {
        return;
    }
    unsigned error = ls_scheduled_events_disable(&count);
    if (error != 0) {
        ls_warn("Cannot disable the events that the SST has brought (error %u), so they may run "
                "here as well as on the donor. 'lockstepctl doctor' names them, and prints the fix",
                error);
    } else if (count > 0) {
        ls_info("Disabled the events that run on the donor of the SST: %u", count);
    }
    if (ls_recovery_mark_clear(dir, LS_MARK_EVENTS, &err) != LS_OK) {
        ls_fatal_unrecorded("that the donor's events are disabled", &err);
    }
}
