/* See outside_rows.h. */
#include "plugin/ctl/archive/rebuild/outside_rows.h"

#include "plugin/records/feed.h"

#include <stdlib.h>

#define OUTSIDE " WHERE ENGINE NOT IN (" LS_FEED_LOCAL_ENGINES ")"

bool ls_outside_rows_may_move(const struct ls_statement *st)
{
    struct ls_lexer s = st->body;

    return st->verb == LS_VERB_ALTER && st->target == LS_ON_TABLE && ls_lexer_seek(&s, "ENGINE");
}

/* The second query reads every definition, which most servers can be spared. */
enum ls_rc ls_outside_rows_count_tables(struct ls_ctl_node *n, int64_t *count, struct ls_error *err)
{
    LS_AUTO char *engines =
        ls_ctl_value(n, "SELECT COUNT(*) FROM information_schema.ENGINES" OUTSIDE);

    LS_TRY(ls_check_query(engines != NULL, n, err));
    *count = 0;
    if (strtoll(engines, NULL, 10) > 0) {
        LS_AUTO char *tables =
            ls_ctl_value(n, "SELECT COUNT(*) FROM information_schema.TABLES" OUTSIDE);

        LS_TRY(ls_check_query(tables != NULL, n, err));
        *count = strtoll(tables, NULL, 10);
    }
    return LS_OK;
}
