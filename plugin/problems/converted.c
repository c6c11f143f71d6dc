/* See converted.h. */
#include "plugin/problems/converted.h"

#define CURE                                                                                       \
    "The table was converted to InnoDB, so make the program commit, or turn its autocommit on"
#define OTHER_CURE                                                                                 \
    "If the program means its rollbacks, end this report with ALTER TABLE ... AVG_ROW_LENGTH=0"

void ls_problems_of_converted(struct ls_problems *p, const struct ls_facts *f)
{
    if (ls_facts_has(f, "lockstep_converted_open")) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_UNCOMMITTED, f->node,
                        "has rows of a client that has never committed");
        ls_problems_detail(p,
                           "in %s. No other connection sees them, and a conflict, KILL or a "
                           "restart loses them. " CURE,
                           ls_facts_text(f, "lockstep_converted_open"));
    }
    if (ls_facts_has(f, "lockstep_converted_lost")) {
        ls_problems_add(p, LS_LEVEL_WARNING, LS_PROBLEM_UNCOMMITTED, f->node,
                        "has lost rows of a client that never committed");
        ls_problems_detail(p, "in %s, within the last hour. " CURE ". " OTHER_CURE,
                           ls_facts_text(f, "lockstep_converted_lost"));
    }
    if (ls_facts_has(f, "lockstep_converted_undone")) {
        ls_problems_add(p, LS_LEVEL_NOTE, LS_PROBLEM_UNCOMMITTED, f->node,
                        "has rolled back rows that MyISAM would have kept");
        ls_problems_detail(p, "in %s, within the last day. " CURE ". " OTHER_CURE,
                           ls_facts_text(f, "lockstep_converted_undone"));
    }
}
