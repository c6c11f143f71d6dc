/* Takes the table's name from the CREATE TABLE, which the server has written in UTF-8. */
#include "plugin/provider/apply/leftover_table.h"

#include "plugin/binlog/ctas.h"
#include "plugin/binlog/events.h"
#include "plugin/provider/mariadb/server/schema/changed_tables.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/sql/rewrite.h"
#include "plugin/sql/statement.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static bool find_name(struct ls_piece events, struct ls_table_name *out)
{
    struct ls_reader r = ls_reader_init(events.data, events.len);
    struct ls_binlog_event e;
    struct ls_query q;
    bool found = false;

    while (!found && ls_events_next(&r, &e)) {
        found = ls_events_query(&e, &q) && ls_statement_created_name(q.text, q.len, out);
        if (found && out->db[0] == '\0') {
            snprintf(out->db, sizeof(out->db), "%.*s", (int)q.db_len, q.db);
        }
        free(q.inflated);
    }
    return found;
}

bool ls_leftover_table_drop(struct ls_piece events)
{
    static const char verb[] = "DROP TABLE IF EXISTS ";
    struct ls_table_name name;
    char text[sizeof(verb) + 2 * sizeof(name) + sizeof("``.``")];

    if (!ls_ctas_is_in(events.data, events.len)) {
        return true;
    }
    if (!find_name(events, &name)) {
        return false;
    }
    char *at = ls_sql_quote(stpcpy(text, verb), name.db, strlen(name.db));
    *at++ = '.';
    *ls_sql_quote(at, name.table, strlen(name.table)) = '\0';
    return ls_local_sql_ask(text, LS_PATIENT, NULL, NULL) == 0;
}

void ls_leftover_table_note(struct ls_piece events)
{
    struct ls_table_name name;

    if (ls_ctas_is_in(events.data, events.len) && find_name(events, &name)) {
        ls_changed_tables_note_named(name.db, name.table);
    }
}
