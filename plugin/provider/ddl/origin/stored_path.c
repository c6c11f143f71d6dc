/* See stored_path.h. */
#include "plugin/provider/ddl/origin/stored_path.h"

#include "plugin/provider/client/changed_settings.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/variable_list.h"
#include "plugin/sql/assignments.h"

#include <stdlib.h>

/* Gets the client's text. Returns whether its statement stores a path on this server. */
static bool stores_path(struct ls_sql_text *text)
{
    const struct ls_server_text *sent = ls_session_text();

    if (sent == NULL || sent->str == NULL) {
        return false;
    }
    *text = (struct ls_sql_text){sent->str, sent->length, 0};
    const struct ls_statement st = ls_statement_parse(text);
    return ls_settings_stores_path(&st) &&
           ls_variables_find(ls_variables_list(), LS_SETTINGS_PATH) != NULL;
}

static void note_path(void *is_set, const struct ls_lexer *name, enum ls_assignment_scope scope)
{
    *(bool *)is_set |= ls_lexer_is(name, LS_SETTINGS_PATH);
}

/* Under SET STATEMENT the server finds routines by the session's path, and stores the other one. */
bool ls_stored_path_refuses(void)
{
    struct ls_sql_text text;
    bool is_set = false;

    if (!stores_path(&text)) {
        return false;
    }
    ls_assignments_each(&text, true, note_path, &is_set);
    if (is_set) {
        return ls_server_fail_statement(
            "Refused, and no node has changed. This node has looked for routines in the session's "
            "path, and the other nodes would use that of SET STATEMENT. Use SET SESSION path");
    }
    if (ls_public_session() == NULL) {
        return false;
    }
    char *path = ls_changed_settings_path();
    const bool is_known = path != NULL;
    free(path);
    return !is_known &&
           ls_server_fail_statement(
               "Refused, and no node has changed. Without patches (server.patches), this node has "
               "not been able to read the session's new path. Send the statement on its own, "
               "outside LOCK TABLES");
}

char *ls_stored_path_to_send(void)
{
    struct ls_sql_text text;

    return ls_public_session() != NULL && stores_path(&text) ? ls_changed_settings_path() : NULL;
}
