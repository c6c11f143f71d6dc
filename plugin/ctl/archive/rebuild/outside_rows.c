/* See outside_rows.h. */
#include "plugin/ctl/archive/rebuild/outside_rows.h"

#include "plugin/records/feed.h"

#include <stdlib.h>

#define OUTSIDE " WHERE ENGINE NOT IN (" LS_FEED_LOCAL_ENGINES ")"
#define REMOTE_ENGINES "'FEDERATED','SPIDER','S3','SPHINX'"

bool ls_outside_rows_may_move(const struct ls_statement *st)
{
    struct ls_lexer s = st->body;

    return st->verb == LS_VERB_ALTER && st->target == LS_ON_TABLE && ls_lexer_seek(&s, "ENGINE");
}

/* The second query reads every definition, which most servers can be spared. */
enum ls_rc ls_outside_rows_count_tables(struct ls_ctl_node *n, struct ls_outside_tables *count,
                                        struct ls_error *err)
{
    LS_AUTO char *engines =
        ls_ctl_value(n, "SELECT COUNT(*) FROM information_schema.ENGINES" OUTSIDE);

    LS_TRY(ls_check_query(engines != NULL, n, err));
    *count = (struct ls_outside_tables){};
    if (strtoll(engines, NULL, 10) > 0) {
        LS_AUTO_RESULT MYSQL_RES *result = ls_ctl_query(
            n, "SELECT ENGINE IN (" REMOTE_ENGINES ") FROM information_schema.TABLES" OUTSIDE);

        LS_TRY(ls_check_query(result != NULL, n, err));
        for (MYSQL_ROW row; (row = mysql_fetch_row(result)) != NULL; count->all++) {
            count->unplaced += row[0] == NULL || row[0][0] != '1';
        }
    }
    return LS_OK;
}
