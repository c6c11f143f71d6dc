/* See event_clauses.h. */
#include "plugin/sql/event_clauses.h"

bool ls_event_clauses_read(const struct ls_statement *st, struct ls_event_clauses *out)
{
    struct ls_lexer s = st->body;

    if (st->target != LS_ON_EVENT || (st->verb != LS_VERB_CREATE && st->verb != LS_VERB_ALTER)) {
        return false;
    }
    *out = (struct ls_event_clauses){.has_schedule = ls_lexer_is(&s, "ON SCHEDULE")};
    while (ls_lexer_seek_outer(&s, "RENAME TO|ENABLE|DISABLE|DO") &&
           ls_lexer_skip(&s, "RENAME TO")) {
        out->new_name = ls_lexer_take_name(&s);
    }
    out->status = ls_lexer_is(&s, "DISABLE ON") ? LS_EVENT_SLAVESIDE_DISABLED
                  : ls_lexer_is(&s, "DISABLE")  ? LS_EVENT_DISABLED
                  : ls_lexer_is(&s, "ENABLE") || st->verb == LS_VERB_CREATE ? LS_EVENT_ENABLED
                                                                            : LS_EVENT_STATUS_NONE;
    return true;
}
