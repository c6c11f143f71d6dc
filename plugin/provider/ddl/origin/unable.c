/* See unable.h. */
#include "plugin/provider/ddl/origin/unable.h"

#include "plugin/provider/ddl/origin/late_conversion.h"
#include "plugin/provider/ddl/origin/to_innodb.h"
#include "plugin/provider/ddl/rules/conversion.h"
#include "plugin/provider/mariadb/abilities.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/provider/node/abilities.h"
#include "plugin/provider/transparent/engine_choice.h"
#include "plugin/provider/transparent/event_statements.h"
#include "plugin/sql/clauses.h"
#include "plugin/sql/engines.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define TEXT_SIZE 512 /* the server cuts an error there */
#define REFUSED "Refused, and no node has changed. "
#define LACKS "lacks a patch for that (see lockstepctl status)"

static bool refuses_for_member(struct ls_provider *p, struct ls_piece events)
{
    struct ls_lacking_member m;
    char text[TEXT_SIZE];

    if (!ls_node_abilities_find_lacking(p, ls_abilities_needed(events), &m)) {
        return false;
    }
    if (m.abilities == 0) {
        snprintf(text, sizeof(text),
                 REFUSED "Node %.64s has not reported whether its server can apply this statement. "
                         "Check that node, and try again",
                 m.name);
    } else {
        const struct ls_ability_text *a = ls_ability_first(m.abilities);

        snprintf(text, sizeof(text), REFUSED "The server of %.64s cannot %s: it " LACKS ". %s",
                 m.name, a->lack, a->without);
    }
    (void)ls_server_fail_statement(text);
    return true;
}

static bool is_innodb(const char *db, const char *table)
{
    const struct ls_table_traits traits = ls_table_traits_get(
        (struct ls_piece){db, strlen(db)}, (struct ls_piece){table, strlen(table)});

    return ls_table_has(&traits, LS_TRAIT_INNODB);
}

/* Whether the statement would enable an event here that the writer runs too, or would leave one to
 * this node alone. Shared events outlast the switch. */
static bool needs_shared_events(const struct ls_statement *st)
{
    if (st->target != LS_ON_EVENT || (st->verb != LS_VERB_CREATE && st->verb != LS_VERB_ALTER)) {
        return false;
    }
    return ls_transparent_is_on() || ((st->verb == LS_VERB_ALTER || st->or_replace) &&
                                      !ls_frm_is_missing("mysql", LS_EVENT_TABLE));
}

/* Whether cluster.other_engines would convert or refuse the statement's table. That is its first
 * key, or for ALTER TABLE one of the first two. */
static bool needs_conversion(const struct ls_statement *st, const struct ls_sql_text *text,
                             const wsrep_key_t *keys, size_t count)
{
    bool is_converted = false;

    if (ls_engine_choice() == LS_ENGINES_KEEP || st->target != LS_ON_TABLE) {
        return false;
    }
    char *converted = ls_engines_convert(text, ls_session_default_engine()).text;
    for (size_t i = 0; converted != NULL && i < count && i < (st->verb == LS_VERB_ALTER ? 2U : 1U);
         i++) {
        struct ls_table_name n;

        is_converted |= ls_refuse_name_of(&keys[i], &n) && !ls_conversion_is_servers_schema(n.db) &&
                        (st->verb == LS_VERB_CREATE || is_innodb(n.db, n.table));
    }
    free(converted);
    return is_converted;
}

/* Whether ALTER TABLE gives a converted table a foreign key, which another node would leave out. */
static bool needs_ignored_key(const struct ls_sql_text *text, const wsrep_key_t *keys, size_t count)
{
    struct ls_lexer s = ls_lexer_begin(text);
    char table[LS_TABLE_NAME_SIZE];
    struct ls_table_name n;
    struct ls_alter alter;

    if (ls_engine_choice() != LS_ENGINES_CONVERT || !ls_clauses_read_alter(text, &alter) ||
        alter.asks_innodb_of_table || !ls_lexer_seek(&s, "REFERENCES")) {
        return false;
    }
    (void)ls_lexer_unquote(&alter.table.name, table, sizeof(table));
    for (size_t i = 0; i < count; i++) {
        if (ls_refuse_name_of(&keys[i], &n) && strcasecmp(n.table, table) == 0 &&
            ls_to_innodb_has_converted(&n)) {
            return true;
        }
    }
    return false;
}

/* Returns the message for the client, or NULL. The switch leaves the statements of an asynchronous
 * primary as they are. */
static const char *own_refusal(const wsrep_key_t *keys, size_t count,
                               const struct ls_sql_text *text)
{
    const struct ls_statement st = ls_statement_parse(text);

    if (ls_statement_session_follows_primary()) {
        return NULL;
    }
    if (ls_node_abilities_lack(LS_CAN_SHARE_EVENTS) && needs_shared_events(&st)) {
        return REFUSED "This node cannot share an event as cluster.transparent does: its "
                       "server " LACKS ". Use another node, or turn the switch off, drop the event "
                       "and create it again";
    }
    if (ls_node_abilities_lack(LS_CAN_CONVERT_ENGINES) &&
        needs_conversion(&st, text, keys, count)) {
        struct ls_table_name n;

        if (st.verb == LS_VERB_CREATE && ls_refuse_name_of(&keys[0], &n) &&
            ls_late_conversion_plan(&st, &n)) {
            return NULL;
        }
        if (ls_engine_choice() == LS_ENGINES_REFUSE) {
            return REFUSED "cluster.other_engines=refuse forbids a new MyISAM, Aria or MEMORY "
                           "table. Use ENGINE=InnoDB";
        }
        return REFUSED "This node cannot convert a table to InnoDB for cluster.other_engines: its "
                       "server " LACKS ". Give the table ENGINE=InnoDB, or use another node";
    }
    if (ls_node_abilities_lack(LS_CAN_CONVERT_ENGINES) && needs_ignored_key(text, keys, count)) {
        return REFUSED "This node cannot leave out a foreign key of a converted table: its "
                       "server " LACKS
                       ". Add ENGINE=InnoDB to enforce the key, or use another node";
    }
    return NULL;
}

bool ls_unable_refuses(struct ls_provider *p, const wsrep_key_t *keys, size_t count,
                       struct ls_piece events)
{
    struct ls_rewrite_query query;
    const char *refusal = NULL;

    if (ls_node_abilities_lack(LS_CAN_SHARE_EVENTS | LS_CAN_CONVERT_ENGINES) &&
        ls_rewrite_read(events.data, events.len, &query)) {
        refusal = own_refusal(keys, count, &query.text);
        free(query.memory);
    }
    if (refusal != NULL) {
        (void)ls_server_fail_statement(refusal);
        return true;
    }
    return refuses_for_member(p, events);
}
