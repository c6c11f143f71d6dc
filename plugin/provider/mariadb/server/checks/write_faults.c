/* See write_faults.h. */
#include "plugin/provider/mariadb/server/checks/write_faults.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/open_table.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/client_text.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"

#include "plugin/server/constants.h"
#include "plugin/sql/misread.h"
#include "plugin/sql/statement.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* ---- calls of the handler ---- */

/* Each check begins with the kind of statement, because it runs for every row. */

#define REFUSED "Refused, and no node has changed. "

constexpr size_t ROW_END_SIZE = 7; /* TIMESTAMP(6) */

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

/* ---- a statement's locks ---- */

/* The statement's text is read only for the few tables that have such a fault.. */

#define UNPATCHED REFUSED "Without patches (server.patches), "

#define SUSPECT (LS_TRAIT_SEQUENCE | LS_TRAIT_VERSIONED | LS_TRAIT_HASH_KEY | LS_TRAIT_PERIOD)

static bool inserts_into(const struct ls_statement *st, const char *table)
{
    char name[LS_TABLE_NAME_SIZE];

    (void)ls_lexer_unquote(&st->object.name, name, sizeof(name));
    return (st->verb == LS_VERB_INSERT || st->verb == LS_VERB_REPLACE) &&
           strcasecmp(name, table) == 0;
}

static bool may_replace(const struct ls_statement *st)
{
    struct ls_lexer s = st->body;

    return st->verb == LS_VERB_REPLACE ||
           (st->verb == LS_VERB_LOAD && ls_lexer_seek_outer(&s, "REPLACE INTO"));
}

static bool reads_committed(void)
{
    return ls_symbols.isolation(ls_server_connection()) < LS_ISO_REPEATABLE_READ;
}

/* The checks of the handler's calls have the reasons. A trigger or a function can insert for any
 * statement. */
static const char *find_for_links(const struct ls_statement *st, const char *db, const char *table)
{
    const struct ls_table_traits t = ls_table_traits_get((struct ls_piece){db, strlen(db)},
                                                         (struct ls_piece){table, strlen(table)});

    if (ls_table_has(&t, LS_TRAIT_HASH_KEY | LS_TRAIT_PERIOD) && reads_committed() &&
        st->verb != LS_VERB_DELETE && st->verb != LS_VERB_UPDATE &&
        !ls_lexer_is(&st->at_verb, "SELECT") &&
        (!t.links.known || t.links.from_children == LS_LINK_TO_MANY)) {
        return REFUSED
            "Under READ COMMITTED, a duplicate could stay in the table or delete rows of "
            "a child table, on this node only. Repeat the transaction under REPEATABLE "
            "READ";
    }
    if (ls_table_has(&t, LS_TRAIT_VERSIONED) && may_replace(st) &&
        (!t.links.known ||
         (t.links.to_parents != LS_LINK_NONE && t.links.from_children == LS_LINK_NONE))) {
        return UNPATCHED
            "REPLACE may skip the foreign keys of a system-versioned table. Use INSERT "
            "... ON DUPLICATE KEY UPDATE";
    }
    return NULL;
}

static const char *find(const struct ls_statement *st, const char *db, const char *table,
                        uint32_t traits)
{
    if ((traits & LS_TRAIT_INNODB) == 0) {
        return st->verb == LS_VERB_ALTER &&
                       (st->target == LS_ON_PROCEDURE || st->target == LS_ON_FUNCTION)
                   ? UNPATCHED "this statement would change one node only. Use CREATE OR REPLACE"
                   : NULL;
    }
    if ((traits & LS_TRAIT_SEQUENCE) != 0) {
        return inserts_into(st, table) ? REFUSED
                   "The other nodes would not get the sequence's new definition. Use "
                   "ALTER SEQUENCE"
                                       : NULL;
    }
    return find_for_links(st, db, table);
}

const char *ls_lock_faults_of_write(const char *db, const char *table, uint32_t traits)
{
    size_t len = 0;

    if ((traits & LS_TRAIT_BY_TRANSACTION) != 0) {
        return UNPATCHED "this node cannot replicate writes to a table that is versioned by "
                         "transaction ids. Version it by timestamps";
    }
    if ((traits & LS_TRAIT_INNODB) != 0 ? (traits & SUSPECT) == 0
                                        : strcmp(db, "mysql") != 0 || strcmp(table, "proc") != 0) {
        return NULL;
    }
    char *text = ls_client_text(&len);
    const struct ls_statement st = ls_statement_of(text != NULL ? text : "", len);
    const char *fault = find(&st, db, table, traits);

    free(text);
    return fault;
}

const char *ls_lock_faults_of_alter(void)
{
    struct ls_sql_text text = {};
    char *memory = ls_client_text(&text.len);

    text.at = memory;
    const bool swaps = memory != NULL && ls_sql_swaps_tablespace(&text);
    free(memory);
    return swaps ? REFUSED
               "The server does not replicate DISCARD TABLESPACE and IMPORT TABLESPACE. "
               "Load the table with SQL. Or stop all writes to it, and run these "
               "statements on each node after SET SESSION wsrep_on=OFF"
                 : NULL;
}
