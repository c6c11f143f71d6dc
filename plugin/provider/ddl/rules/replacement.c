/* See replacement.h. */
#include "plugin/provider/ddl/rules/replacement.h"

#include "plugin/records/step.h"

enum ls_replace_action ls_ddl_after_replace(const struct ls_replace_ending *e)
{
    bool known = e->now != LS_FINGERPRINT_NONE;
    bool unchanged = known && e->before == e->now;

    if (e->linked && !unchanged) {
        return LS_REPLACE_LEAVE; /* the other table may differ, which no drop repairs */
    }
    if (e->superseded) {
        return LS_REPLACE_EQUAL;
    }
    /* Under the lock, another table of that name is the statement's own, which is about to go. */
    if (e->absent || (e->locked && known && !unchanged)) {
        return LS_REPLACE_DROP;
    }
    return unchanged || !e->failed ? LS_REPLACE_EQUAL : LS_REPLACE_LEAVE;
}
