/* Only a statement with other rows is rolled back, because that takes longer than the drop. */
#include "plugin/provider/mariadb/hooks/failed_creation.h"

#include "plugin/provider/mariadb/hooks/failed_statement.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"

static thread_local unsigned depth;
static thread_local bool has_other_rows;

void ls_failed_creation_begin(void)
{
    has_other_rows = depth++ > 0 && has_other_rows;
}

void ls_failed_creation_end(void)
{
    depth--;
}

void ls_failed_creation_note_row(void)
{
    if (depth > 0 && !has_other_rows) {
        has_other_rows = !ls_session_creates_table();
    }
}

void ls_failed_creation_note_last_row(const void *handler)
{
    struct ls_piece name[2];

    if (depth > 0 && has_other_rows && (ls_session_error() != 0 || ls_server_is_killed()) &&
        ls_session_creates_table() && ls_statement_session_uses_toi() &&
        ls_open_table_name(handler, name) == LS_OPEN_TABLE_PERMANENT) {
        has_other_rows = false;
        ls_failed_statement_roll_back_early();
    }
}
