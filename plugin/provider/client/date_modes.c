/* A date in a column is checked by its value. One that a formula makes of a text or a number shows
 * in no row, but NO_ZERO_DATE and NO_ZERO_IN_DATE reject it with a warning. */
#include "plugin/provider/client/date_modes.h"

#include "plugin/provider/mariadb/server/abi/series.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/variables.h"
#include "plugin/provider/order/trx.h"

#include "certification/traits/traits.h"
#include "plugin/binlog/row_changes.h"
#include "plugin/binlog/table_writes.h"

#include <stdlib.h>
#include <string.h>

#define NO_CHANGE "Rolled back, and no node has changed. A generated column "
#define IN_OTHER_MODE                                                                              \
    "and the other nodes would compute it without the sql_mode NO_ZERO_DATE, NO_ZERO_IN_DATE or "  \
    "ALLOW_INVALID_DATES. "

/* MariaDB 10.11 keeps the stored value of an event, except in a versioned table or one with a key
 * USING HASH. */
static bool is_computed_again(const struct ls_table_traits *table)
{
    return ls_table_has(table, LS_TRAIT_VIRTUAL_INDEX) ||
           (ls_table_has(table, LS_TRAIT_STORED_COLUMN) &&
            (ls_series_computes_stored_again() ||
             ls_table_has(table, LS_TRAIT_HASH_KEY | LS_TRAIT_VERSIONED)));
}

/* Returns it for free(); NULL without patches. */
static char *of_session(char *name)
{
    return ls_variables_can_show()
               ? ls_variables_show(&(struct ls_variable){.name = name}, LS_VARIABLES_SESSION)
               : NULL;
}

static bool has_warned(void)
{
    char *count = of_session("warning_count");
    const bool has = count == NULL || strcmp(count, "0") != 0;

    free(count);
    return has;
}

void ls_date_modes_note(struct ls_trx_rows *rows, const struct ls_table_traits *table)
{
    if (!ls_table_has(table, LS_TRAIT_DATED_COLUMN | LS_TRAIT_PARSING_COLUMN) ||
        !is_computed_again(table)) {
        return;
    }
    char *mode = of_session("sql_mode");
    const bool allows = mode != NULL && strstr(mode, "ALLOW_INVALID_DATES") != NULL;
    const bool rejects = mode != NULL && strstr(mode, "NO_ZERO_") != NULL;

    rows->may_have_date_mode |= mode == NULL || allows || rejects;
    free(mode);
    if (rows->unsent != NULL || !ls_table_has(table, LS_TRAIT_PARSING_COLUMN)) {
        return;
    }
    if (allows) {
        rows->unsent = NO_CHANGE "may take a text or a number for a date, " IN_OTHER_MODE
                                 "Take ALLOW_INVALID_DATES out of the session's sql_mode";
    } else if (rejects && has_warned()) {
        rows->unsent = NO_CHANGE "may have rejected a date with a warning, " IN_OTHER_MODE
                                 "Repeat the statement without those, or so that it has no warning";
    }
}

const char *ls_date_modes_refusal(const struct ls_trx_rows *rows,
                                  const struct ls_table_traits *table, const struct ls_row_event *e)
{
    struct ls_frm frm;

    if (!rows->may_have_date_mode || e->deletes || !ls_table_has(table, LS_TRAIT_DATED_COLUMN) ||
        !is_computed_again(table) ||
        !ls_new_rows_may_have_odd_date(&e->map, &e->event, LS_SET_ALL) ||
        (ls_frm_read_named(e->schema, e->table, 0, &frm) &&
         !ls_new_rows_may_have_odd_date(&e->map, &e->event, frm.dated))) {
        return NULL;
    }
    return ls_variables_can_show() ? NO_CHANGE
               "reads a zero or invalid date, " IN_OTHER_MODE
               "Give the row a valid date or NULL, or repeat the statement without those"
                                   : NO_CHANGE
               "reads a zero or invalid date, and without patches (server.patches) this "
               "node cannot see the session's sql_mode. Give the row a valid date or NULL";
}
