/* See write_statement.h. */
#include "plugin/provider/mariadb/hooks/write_statement.h"

#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/server/abi/connection_fields.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/abi/table_use.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"

#include <string.h>

/* The server takes this value of a boolean for ON, and no SET stores it. */
constexpr char ON_FOR_PARAMETERS = 2;

static struct ls_parsed *parsed(void)
{
    return ls_parsed_find(ls_server_connection());
}

bool ls_write_statement_can_be_ordered(void)
{
    const struct ls_symbols *s = &ls_symbols;

    return s->begin_toi != NULL && s->end_toi != NULL && s->end_empty_transaction != NULL &&
           s->commit_aria != NULL && s->program_parse_table != NULL &&
           ls_statement_session_is_known() && parsed() != NULL;
}

bool ls_write_statement_runs_programs(void)
{
    return parsed()->routine_count > 0;
}

bool ls_write_statement_is_in_program(void)
{
    /* An object points past the first two words of its virtual table. */
    return parsed()->functions == (const void *)(ls_symbols.program_parse_table + 2);
}

bool ls_write_statement_may_be_prepared(void)
{
    const int command = ls_symbols.command(ls_server_connection());

    return command != LS_COM_STMT_BULK_EXECUTE &&
           !ls_parsed_is_outermost(parsed(), ls_server_connection());
}

bool ls_write_statement_reads_uncommitted(void)
{
    return ls_symbols.isolation(ls_server_connection()) == LS_ISO_READ_UNCOMMITTED;
}

uint64_t ls_write_statement_transaction(void)
{
    return ls_symbols.transaction_id(ls_server_connection());
}

/* The server's own path for wsrep_mode takes the same two steps. The first ends only the wsrep
 * transaction: InnoDB's keeps its snapshot, and the next statement begins another. */
void ls_write_statement_order(const char *db, const char *table)
{
    void *connection = ls_server_connection();

    ls_symbols.end_empty_transaction(connection, true);
    (void)ls_symbols.begin_toi(connection, db, table, parsed()->table, NULL, NULL, NULL);
}

void ls_write_statement_leave_order(void)
{
    ls_symbols.end_toi(ls_server_connection());
}

void ls_write_statement_commit_rows(void)
{
    (void)ls_symbols.commit_aria(ls_server_connection(), ls_server_holds_table_locks());
}

/* With log_bin the rows are also among the transaction's events, and its commit would send them to
 * the other nodes a second time. So the server's refusal must stay there. */
void ls_write_statement_leave_transaction(void)
{
    if (ls_symbols.emulates_binlog != NULL && *ls_symbols.emulates_binlog != 0 &&
        ls_session_is_in_transaction()) {
        ls_connection_forget_writes(ls_server_connection(),
                                    ls_symbols.find_engine(NULL, LS_DB_TYPE_ARIA));
    }
}

static bool may_be_ordered(void)
{
    const struct ls_server_table_use *t = (const void *)parsed()->table;

    for (; t != NULL; t = t->next) {
        const struct ls_table_use_names *n = ls_table_use_names(t);

        if (n != NULL && n->db.str != NULL && strcmp(n->db.str, "mysql") == 0) {
            return true;
        }
    }
    return ls_server_replicates_engine("MyISAM") || ls_server_replicates_engine("Aria");
}

/* The server decides that just after a preparation, and does it only for a log. The session's
 * slow_query_log is such a reason, and has no other effect without the global one. */
void ls_write_statement_show_parameters(bool was_prepared)
{
    static const char name[] = "slow_query_log";
    static const void *_Atomic variable;

    if (!ls_write_statement_can_be_ordered()) {
        return;
    }
    if (variable == NULL) {
        variable = ls_symbols.find_variable(name, strlen(name));
    }
    char *logs = (char *)ls_symbols.session_slot(variable, ls_server_connection(), NULL);
    if (*logs == 0 || *logs == ON_FOR_PARAMETERS) {
        *logs = was_prepared && ls_session_command() == LS_COMMAND_ROWS && may_be_ordered()
                    ? ON_FOR_PARAMETERS
                    : 0;
    }
}
