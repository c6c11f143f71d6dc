/* Each check begins with the kind of statement, because it runs for every row. */
#include "plugin/provider/mariadb/server/checks/row_faults.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/server/constants.h"
#include "plugin/sql/misread.h"

#include <string.h>

#define REFUSED "Refused, and no node has changed. "

#define ROW_END_SIZE 7 /* TIMESTAMP(6) */

static bool is_replicated(void)
{
    void *connection = ls_server_connection();

    return ls_symbols.replicates != NULL && ls_symbols.is_local != NULL &&
           ls_symbols.replicates(connection) && ls_symbols.is_local(connection);
}

static bool writes_replicated_table(const void *handler, struct ls_piece name[2])
{
    return is_replicated() && ls_open_table_name(handler, name) == LS_OPEN_TABLE_PERMANENT;
}

static bool has_trait(const struct ls_piece name[2], uint32_t trait)
{
    struct ls_table_traits traits;
    struct ls_key_shape shape;

    return ls_table_traits_get_index(name[0], name[1], 0, &traits, &shape) &&
           ls_table_has(&traits, trait);
}

bool ls_row_faults_refuse_open(void)
{
    if (ls_session_action() != LS_ACTION_ALTER_TABLE || !ls_statement_session_is_known() ||
        !ls_statement_session_uses_toi()) {
        return false;
    }
    const struct ls_sql_text text = ls_statement_session_text();

    return ls_sql_swaps_tablespace(&text) &&
           ls_server_fail_statement(
               REFUSED "The server does not replicate DISCARD TABLESPACE and IMPORT TABLESPACE. "
                       "Load the table with SQL. Or stop all writes to it, and run these "
                       "statements on each node after SET SESSION wsrep_on=OFF");
}

/* InnoDB passes no keys for LOAD DATA in another format than ROW, and the server does not replicate
 * a transaction without keys. */
bool ls_row_faults_refuse_insert(const void *handler, bool has_generated_id)
{
    const enum ls_session_action action = ls_session_action();
    struct ls_piece name[2];

    if (action == LS_ACTION_LOAD && ls_symbols.binlog_format != NULL &&
        ls_symbols.binlog_format(ls_server_connection()) != LS_BINLOG_FORMAT_ROW &&
        writes_replicated_table(handler, name)) {
        return ls_server_fail_statement(
            REFUSED "With this binlog_format the server does not replicate LOAD DATA. Repeat it "
                    "after SET SESSION binlog_format=ROW");
    }
    return has_generated_id && (action == LS_ACTION_INSERT || action == LS_ACTION_REPLACE) &&
           writes_replicated_table(handler, name) && has_trait(name, LS_TRAIT_BY_TRANSACTION) &&
           ls_server_fail_statement(
               REFUSED "Each node would generate its own AUTO_INCREMENT value, because the table "
                       "is versioned by transaction ids. Give that column a value, or version the "
                       "table by timestamps");
}

/* Under READ COMMITTED, the server inserts a row before it checks keys USING HASH and periods. It
 * deletes a duplicate again through a second handler. A partition has one too, but no children. */
bool ls_row_faults_refuse_delete(const void *handler)
{
    struct ls_piece name[2];

    if (!ls_session_adds_rows() || ls_open_table_handler(handler) == handler ||
        !writes_replicated_table(handler, name) ||
        !has_trait(name, LS_TRAIT_HASH_KEY | LS_TRAIT_PERIOD)) {
        return false;
    }
    const struct ls_table_links links = ls_table_traits_get(name[0], name[1]).links;

    return (!links.known || links.from_children == LS_LINK_TO_MANY) &&
           ls_server_fail_statement(
               REFUSED "Under READ COMMITTED, this duplicate could stay in the table or delete "
                       "rows of a child table, on this node only. Repeat the transaction under "
                       "REPEATABLE READ");
}

/* MariaDB 11.8 replaces a system-versioned row by an update if its table has no children, and
 * InnoDB takes that update for a deletion. A real deletion changes the end of the row's version. */
bool ls_row_faults_update_skips_parents(const void *handler, const void *before, const void *after)
{
    const enum ls_session_action action = ls_session_action();
    struct ls_piece name[2];
    struct ls_frm frm;

    if ((action != LS_ACTION_REPLACE && action != LS_ACTION_LOAD) ||
        ls_open_table_handler(handler) != handler || !writes_replicated_table(handler, name) ||
        !has_trait(name, LS_TRAIT_VERSIONED) || has_trait(name, LS_TRAIT_BY_TRANSACTION)) {
        return false;
    }
    const struct ls_table_links links = ls_table_traits_get(name[0], name[1]).links;

    return (!links.known ||
            (links.to_parents != LS_LINK_NONE && links.from_children == LS_LINK_NONE)) &&
           ls_frm_read_named(name[0], name[1], 0, &frm) &&
           memcmp((const char *)before + frm.row_end_offset,
                  (const char *)after + frm.row_end_offset, ROW_END_SIZE) == 0;
}

/* LOAD DATA may ignore the error, and would then keep the deletion without logging it. */
int ls_row_faults_fail_replacement(int error)
{
    if (error != LS_HA_ERR_NO_REFERENCED_ROW || ls_session_action() != LS_ACTION_LOAD) {
        return error;
    }
    ls_server_fail_statement(REFUSED "A row that is to replace another one lacks its foreign key "
                                     "parent. Add the parent, or remove the row from the file");
    return LS_HA_ERR_INTERNAL_ERROR;
}

/* The server weakens its lock once the scan has begun. A request with another duration gets a lock
 * of its own, at once, which lasts until the statement ends. */
bool ls_row_faults_guard_copy(const void *handler)
{
    const struct ls_symbols *s = &ls_symbols;
    struct ls_server_request request = {};
    struct ls_piece name[2];

    if (ls_session_command() != LS_COMMAND_ALTER_TABLE || ls_server_holds_table_locks() ||
        s->lock_context == NULL || s->init_request == NULL || s->try_lock == NULL ||
        ls_open_table_name(handler, name) != LS_OPEN_TABLE_PERMANENT) {
        return true;
    }
    void *context = s->lock_context(ls_server_connection());
    if (!s->owns_lock(context, LS_MDL_KEY_TABLE, name[0].data, name[1].data,
                      LS_MDL_SHARED_NO_WRITE)) {
        return true;
    }
    s->init_request(&request, LS_MDL_KEY_TABLE, name[0].data, name[1].data, LS_MDL_SHARED_NO_WRITE,
                    LS_MDL_STATEMENT, __FILE__, __LINE__);
    return !s->try_lock(context, &request);
}
