/* See late_conversion.h. */
#include "plugin/provider/ddl/origin/late_conversion.h"

#include "plugin/provider/ddl/origin/emptying.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"
#include "plugin/sql/engines.h"

#include "wsrep/base/logger.h"

#include <stdio.h>

#define ALTER_SIZE (4 * LS_TABLE_NAME_SIZE + 256)

static thread_local struct {
    char alter[ALTER_SIZE]; /* empty: none is planned */
    struct ls_table_name table;
} plan;

/* The name is spelt as in the statement, and so in the session's character set and sql_mode. */
bool ls_late_conversion_plan(const struct ls_statement *st, const struct ls_table_name *n)
{
    const struct ls_public_session *session = ls_public_session();
    const struct ls_lexer *db = &st->object.db, *name = &st->object.name;

    if (session == NULL || !session->was_queried || name->size == 0 ||
        ls_frm_has_file(n->db, n->table, "frm") || !ls_emptying_has_dropped(n)) {
        return false;
    }
    plan.table = *n;
    snprintf(plan.alter, sizeof(plan.alter), "ALTER TABLE %.*s%s%.*s " LS_ENGINES_CLAUSES,
             (int)db->size, db->size > 0 ? db->at : "", db->size > 0 ? "." : "", (int)name->size,
             name->at);
    return true;
}

/* The statement's own queries end while its session is open. */
void ls_late_conversion_run(void)
{
    if (plan.alter[0] == '\0' || ls_public_session() != NULL) {
        return;
    }
    const typeof(plan) due = plan;

    plan.alter[0] = '\0';
    if (ls_session_error() != 0 || !ls_frm_has_file(due.table.db, due.table.table, "frm")) {
        return;
    }
    const unsigned error = ls_own_session_execute_logged_here(due.alter);
    if (error != 0) {
        ls_warn("Cannot convert the new table %s.%s to InnoDB (error %u), so writes to it are "
                "refused. Correct its definition, and load it again",
                due.table.db, due.table.table, error);
    }
}
