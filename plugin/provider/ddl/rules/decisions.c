/* See decisions.h. */
#include "plugin/provider/ddl/rules/decisions.h"

static const struct ls_ddl_report executed = {LS_WORD_EXECUTE, LS_CLEARANCE_EXECUTE, true};

struct ls_ddl_report ls_ddl_conclude(const struct ls_ddl_ending *e)
{
    if (!e->refused) {
        return executed;
    }
    if (e->change == LS_CHANGE_DROPPED && e->claims) {
        return (struct ls_ddl_report){LS_WORD_DROP, LS_CLEARANCE_DROP, false};
    }
    /* No other node can do what this one may have done. It loses the vote on its error, and takes
     * an SST. If it has the only data it wins, and nodes that come later lose. */
    return (struct ls_ddl_report){LS_WORD_SKIP, LS_CLEARANCE_SKIP, e->change != LS_CHANGE_NOTHING};
}

void ls_ddl_report(struct ls_clearances *all, int64_t seqno, struct ls_ddl_report *report)
{
    if (!ls_clearances_say(all, &(struct ls_clearance){seqno, report->says}, 0)) {
        *report = executed;
    }
}

bool ls_ddl_repeats(enum ls_ddl_repeat repeat, uint64_t before, uint64_t now)
{
    return repeat == LS_REPEAT_ALWAYS ||
           (repeat == LS_REPEAT_IF_UNCHANGED && before != LS_FINGERPRINT_NONE && before == now);
}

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
