/* See examine.h. */
#include "plugin/provider/ddl/origin/examine.h"

#include "plugin/provider/client/changed_settings.h"
#include "plugin/provider/ddl/origin/emptying.h"
#include "plugin/provider/ddl/origin/to_innodb.h"
#include "plugin/provider/ddl/origin/unsafe.h"
#include "plugin/provider/ddl/rules/conversion.h"
#include "plugin/provider/ddl/unread_views.h"
#include "plugin/provider/mariadb/abilities.h"
#include "plugin/provider/mariadb/formats/rewrite.h"
#include "plugin/provider/mariadb/hooks/parsed.h"
#include "plugin/provider/mariadb/server/abi/server.h"
#include "plugin/provider/mariadb/server/checks/refuse.h"
#include "plugin/provider/mariadb/server/schema/frm_file.h"
#include "plugin/provider/mariadb/server/schema/objects.h"
#include "plugin/provider/mariadb/server/schema/table_traits.h"
#include "plugin/provider/mariadb/server/session/audited_parser.h"
#include "plugin/provider/mariadb/server/session/client_text.h"
#include "plugin/provider/mariadb/server/session/prepared.h"
#include "plugin/provider/mariadb/server/session/public_session.h"
#include "plugin/provider/mariadb/server/session/session.h"
#include "plugin/provider/mariadb/server/session/statement_session.h"
#include "plugin/provider/mariadb/server/session/variable_list.h"
#include "plugin/provider/mariadb/server/sql/local_sql.h"
#include "plugin/provider/mariadb/server/sql/nested_sql.h"
#include "plugin/provider/mariadb/server/sql/own_session.h"
#include "plugin/provider/mariadb/server/transparent/transparent.h"
#include "plugin/provider/node/abilities.h"
#include "plugin/provider/transparent/engine_choice.h"
#include "plugin/provider/transparent/event_statements.h"
#include "plugin/sql/assignments.h"
#include "plugin/sql/clauses.h"
#include "plugin/sql/command.h"
#include "plugin/sql/engines.h"
#include "plugin/sql/rewrite.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* See parse_mode.h. An event can have one sql_mode for its parser, and another in SET STATEMENT. No
 * other setting can be sent twice. */

#define REASON_SIZE 512

static bool refuse(const struct ls_parser_change *c, enum ls_parser_variable v)
{
    char reason[REASON_SIZE];

    snprintf(reason, sizeof(reason),
             "Refused, and no node has changed. The statement %s prepared under another %s, and "
             "the other nodes would read it differently. Prepare it again just before EXECUTE, or "
             "use EXECUTE IMMEDIATE",
             c->parsed.is_known && c->executed.is_known ? "was" : "may have been",
             ls_parser_variable_name(v));
    ls_server_fail_statement(reason);
    return false;
}

static bool find_change(struct ls_parser_change *out)
{
    void *connection = ls_server_connection();

    return connection != NULL &&
           (ls_audited_parser_find(out) || ls_prepared_find(ls_parsed_find(connection), out));
}

bool ls_parse_mode_restore(wsrep_buf_t *events, struct ls_parse_mode *out)
{
    struct ls_parser_change change;
    struct ls_rewrite_query q;
    size_t len = 0;

    *out = (struct ls_parse_mode){};
    if (!find_change(&change) || !ls_rewrite_read(events->ptr, events->len, &q)) {
        return true;
    }
    char *own = ls_client_text(&len);
    const struct ls_sql_text text =
        own != NULL ? (struct ls_sql_text){own, len, q.text.sql_mode} : q.text;
    /* The server writes the text of a view or a stored program itself, for the mode in force. */
    const bool can_send = change.parsed.is_known && own != NULL && len == q.text.len &&
                          memcmp(own, q.text.at, len) == 0;
    const uint64_t mode = change.parsed.of[LS_PARSER_SQL_MODE];
    bool ok = true;

    change.executed.of[LS_PARSER_SQL_MODE] = q.text.sql_mode;
    for (enum ls_parser_variable v = 0; ok && v < LS_PARSER_VARIABLES; v++) {
        ok = (v == LS_PARSER_SQL_MODE && can_send) ||
             !ls_parser_change_matters(&change, v, &text) || refuse(&change, v);
    }
    if (ok && can_send && mode != q.text.sql_mode) {
        out->mode_in_force = q.text.sql_mode;
        out->events = ls_rewrite_sql_mode(events->ptr, events->len, mode, &len);
        *events = (wsrep_buf_t){out->events, len};
    }
    free(own);
    free(q.memory);
    return ok;
}

#define TEXT_SIZE 512
#define UNPATCHED "Refused, and no node has changed. Without patches (server.patches), this node "

static bool writes_other_engine(const wsrep_key_t *keys, size_t count)
{
    struct ls_table_name n;
    struct ls_frm frm;

    return count == 0 || !ls_refuse_name_of(&keys[0], &n) || !ls_frm_read(n.db, n.table, 0, &frm) ||
           (frm.traits & LS_TRAIT_INNODB) == 0;
}

/* MariaDB 11.2 has brought both the online copy and that variable. The copy keeps the rows that a
 * partitioned table's writers roll back. */
static bool may_copy_partitions_online(const struct ls_statement *st, const wsrep_key_t *keys,
                                       size_t count)
{
    struct ls_table_name n;
    struct ls_frm frm;

    return ls_public_session_value("character_set_collations") != NULL && count > 0 &&
           ls_command_may_copy_online(st) &&
           ls_refuse_name_of(ls_divergence_table_key(keys, count), &n) &&
           ls_frm_read(n.db, n.table, 0, &frm) && frm.has_innodb_partitions;
}

static bool has_fulltext_index(const wsrep_key_t *keys, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        struct ls_table_name n;
        struct ls_frm frm;

        if (ls_refuse_name_of(&keys[i], &n) && ls_frm_read(n.db, n.table, 0, &frm) &&
            (frm.traits & LS_TRAIT_FULLTEXT) != 0) {
            return true;
        }
    }
    return false;
}

/* The server writes the text of a view itself, without the client's SET STATEMENT. */
static bool is_parsed_differently(const struct ls_public_session *s, const struct ls_statement *st)
{
    if (st->target == LS_ON_VIEW && st->verb != LS_VERB_DROP && s->text.str != NULL) {
        const struct ls_statement sent = ls_statement_of(s->text.str, s->text.length);

        return ls_command_changes_parsing(&sent);
    }
    return (ls_command_takes_settings(st) || st->target == LS_ON_DATABASE) &&
           ls_command_changes_parsing(st);
}

static const char *find_reason(const struct ls_public_session *s, const struct ls_rewrite_query *q,
                               const wsrep_key_t *keys, size_t count, bool has_printed_model)
{
    const struct ls_statement st = ls_statement_parse(&q->text);

    if (s->command == LS_COMMAND_ROWS && writes_other_engine(keys, count)) {
        return "cannot send the session of a write to MyISAM or Aria. Convert the table to InnoDB";
    }
    if (ls_command_names_own_account(&q->text)) {
        return "cannot tell the other nodes who CURRENT_USER or CURRENT_ROLE is. Write its name";
    }
    if (ls_command_sets_own_password(&st) && q->session.user[0] == '\0') {
        return "cannot tell the other nodes whose password that is. Use SET PASSWORD FOR";
    }
    if (ls_server_holds_table_locks() &&
        (ls_command_takes_settings(&st) ||
         (ls_command_recreates(&st) && has_fulltext_index(keys, count)))) {
        return "cannot read the settings of a session that holds LOCK TABLES. UNLOCK TABLES first";
    }
    if (is_parsed_differently(s, &st) && !has_printed_model) {
        return "cannot read the mode in which it has parsed the statement. Use SET SESSION in "
               "place of SET STATEMENT";
    }
    if (may_copy_partitions_online(&st, keys, count)) {
        return "cannot keep writers out of a partitioned table that is copied. Add LOCK=SHARED";
    }
    if (ls_command_takes_settings(&st) && ls_own_session_known() && s->variable_count == 0 &&
        s->error == 0) {
        return "cannot read the session's settings here. Send the statement on its own";
    }
    return NULL;
}

bool ls_unknown_session_refuses(const wsrep_key_t *keys, size_t count, wsrep_buf_t events)
{
    const struct ls_public_session *s = ls_public_session();
    struct ls_rewrite_query q;
    char text[TEXT_SIZE];

    if (s == NULL || !ls_rewrite_read(events.ptr, events.len, &q)) {
        return false;
    }
    const char *reason =
        find_reason(s, &q, keys, count, ls_rewrite_has_prelude(events.ptr, events.len));
    free(q.memory);
    if (reason != NULL) {
        snprintf(text, sizeof(text), UNPATCHED "%s", reason);
    } else if (s->error != 0) {
        snprintf(text, sizeof(text),
                 UNPATCHED "reads the session's settings by SQL, which has failed with error %u. "
                           "Repeat the statement in a new session",
                 s->error);
    } else {
        return false;
    }
    return ls_server_fail_statement(text);
}

/* Only these two can take long, and the server checks their account before that work. */
bool ls_unknown_session_may_fail_late(void)
{
    const struct ls_public_session *s = ls_public_session();

    return s != NULL &&
           (!s->was_queried || s->has_time_limit ||
            (s->command != LS_COMMAND_ALTER_TABLE && s->command != LS_COMMAND_MAINTAIN));
}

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

#define REFUSED "Refused, and no node has changed. "
#define QUERY_SIZE (4 * LS_SQL_LITERAL_SIZE + 128)

static void note_row(void *has_row, const struct ls_own_row *row)
{
    *(bool *)has_row = true;
}

/* Without an answer the statement runs, and a vote finds out whether it should have. */
static bool finds_nothing(const char *query)
{
    bool has_row = false;

    return ls_local_sql_ask(query, LS_HURRIED, note_row, &has_row) == 0 && !has_row;
}

static bool fits_literal(const char *name)
{
    return strlen(name) < LS_TABLE_NAME_SIZE;
}

/* The server finds the trigger's table before it replicates the statement. */
static bool has_lost_trigger(const struct ls_sql_text *text, const wsrep_key_t *keys, size_t count)
{
    struct ls_sql_text utf8 = *text;
    char *copy = ls_nested_to_utf8(text->at, text->len, &utf8.len);
    char trigger[LS_TABLE_NAME_SIZE];
    struct ls_table_name n;
    bool is_lost = false;

    utf8.at = copy;
    const struct ls_statement st = ls_statement_parse(&utf8);
    (void)ls_lexer_unquote(&st.object.name, trigger, sizeof(trigger));
    for (size_t i = 0; i < count; i++) {
        is_lost |=
            ls_refuse_name_of(&keys[i], &n) && ls_frm_has_lost_trigger(n.db, n.table, trigger);
    }
    free(copy);
    return is_lost;
}

/* The server has written this text, as in SET DEFAULT ROLE 'role' FOR 'user'@'host'. */
static bool has_lost_role(const struct ls_sql_text *text)
{
    struct ls_sql_text quoted = *text;
    char *copy = ls_sql_rewrite_default_role(text, &quoted.len);
    char names[3][LS_OBJECT_NAME_SIZE], literals[3][LS_SQL_LITERAL_SIZE], query[QUERY_SIZE];
    static const char *const before[] = {"SET DEFAULT ROLE", "FOR", "@"};
    bool is_read = true;

    quoted = copy != NULL ? (struct ls_sql_text){copy, quoted.len, 0} : *text;
    struct ls_lexer s = ls_lexer_begin(&quoted);
    for (size_t i = 0; i < 3 && is_read; i++, ls_lexer_next(&s)) {
        is_read = ls_lexer_skip(&s, before[i]);
        (void)ls_lexer_unquote(&s, names[i], sizeof(names[i]));
        is_read = is_read && fits_literal(names[i]);
    }
    free(copy);
    if (!is_read || strcasecmp(names[0], "NONE") == 0) {
        return false;
    }
    snprintf(query, sizeof(query),
             "SELECT 1 FROM mysql.roles_mapping WHERE Role = %s AND User = %s AND LOWER(Host) = "
             "LOWER(%s) COLLATE utf8mb3_bin",
             ls_sql_literal(names[0], literals[0]), ls_sql_literal(names[1], literals[1]),
             ls_sql_literal(names[2], literals[2]));
    return finds_nothing(query);
}

static void keep_last(void *last, const struct ls_object *o)
{
    *(struct ls_object *)last = *o;
}

/* A server gives the role to a later account of that name only when it reloads its privileges. A
 * name without a host may be a role's, whose host is empty. */
static bool lacks_admin(struct ls_lexer s, wsrep_buf_t events)
{
    char user[LS_SQL_LITERAL_SIZE], host[LS_SQL_LITERAL_SIZE], query[QUERY_SIZE];
    struct ls_object admin = {};

    if (!ls_lexer_seek(&s, "WITH ADMIN") ||
        ls_lexer_is(&s, "WITH ADMIN CURRENT_USER|WITH ADMIN CURRENT_ROLE")) {
        return false;
    }
    ls_objects_of_events(events.ptr, events.len, NULL, 0, keep_last, &admin);
    snprintf(query, sizeof(query),
             "SELECT 1 FROM mysql.global_priv WHERE User = %s AND (LOWER(Host) = LOWER(%s) COLLATE "
             "utf8mb3_bin OR Host = '' AND %d)",
             ls_sql_literal(admin.name, user), ls_sql_literal(admin.scope, host),
             strcmp(admin.scope, "%") == 0);
    return admin.kind == LS_OBJECT_ACCOUNT && fits_literal(admin.name) &&
           fits_literal(admin.scope) && finds_nothing(query);
}

static const char *find_fault(const struct ls_sql_text *text, const wsrep_key_t *keys, size_t count,
                              wsrep_buf_t events)
{
    const struct ls_statement st = ls_statement_parse(text);

    if (st.verb == LS_VERB_DROP && st.target == LS_ON_TRIGGER &&
        has_lost_trigger(text, keys, count)) {
        return REFUSED "The trigger's table was renamed meanwhile. Repeat the statement";
    }
    if (st.target == LS_ON_LOGIN && has_lost_role(text)) {
        return REFUSED "The account does not have that role any more. Grant it, and repeat the "
                       "statement";
    }
    if (st.verb == LS_VERB_CREATE && st.target == LS_ON_ROLE && lacks_admin(st.at_verb, events)) {
        return REFUSED "The role's admin does not exist, and would get the role on each node at "
                       "another time. Create that account first";
    }
    return ls_unread_views_are_dropped(events) ? REFUSED
               "This node cannot read the view's file, and would keep the view. Check "
               "the file's permissions and the server's limit of open files"
                                               : NULL;
}

bool ls_premises_refuse(const wsrep_key_t *keys, size_t count, wsrep_buf_t events)
{
    struct ls_rewrite_query query;

    if (!ls_server_has_tables() || !ls_rewrite_read(events.ptr, events.len, &query)) {
        return false;
    }
    const char *fault = find_fault(&query.text, keys, count, events);
    free(query.memory);
    if (fault != NULL) {
        (void)ls_server_fail_statement(fault);
    }
    return fault != NULL;
}
