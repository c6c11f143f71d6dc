/* See lock_faults.h. The statement's text is read only for the few tables that have such a fault.
 */
#include "plugin/provider/mariadb/server/checks/lock_faults.h"

#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/abi/symbols.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/client_text.h"
#include "plugin/server/constants.h"
#include "plugin/sql/misread.h"
#include "plugin/sql/statement.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define REFUSED "Refused, and no node has changed. "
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

/* row_faults.c has the reasons. A trigger or a function can insert for any statement. */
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
